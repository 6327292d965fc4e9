//! The sheets for invigilators, their codes, and what the halls report.

use ops_api::{
    DistrictRow, SittingRow,
    exam_day::{
        halls::{
            Attendance, ExportAttendance, GetAttendance, HallReport, HallSheets, MakeHallSheets, NewHallCode,
            ReplaceHallCode,
        },
        overview::GetProgress,
    },
    machines::districts::ListDistricts,
};

use super::problems;
use crate::{naming::Named, prelude::*};

#[derive(Template)]
#[template(path = "exam_day/halls/choose.html")]
struct Choose<'a> {
    cx: &'a Context,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "exam_day/halls/sheets.html")]
struct Sheets {
    /// The name of the exam that the page links back to; may be empty.
    exam: String,
    made: HallSheets,
}

#[derive(Template)]
#[template(path = "exam_day/halls/page.html")]
struct Halls<'a> {
    cx: &'a Context,
    sitting: &'a SittingRow,
    district: &'a str,
    reports: &'a [HallReport],
    totals: Totals,
    not_known: Option<Text>,
}

#[derive(Template)]
#[template(path = "exam_day/halls/code.html")]
struct CodeForm<'a> {
    cx: &'a Context,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "exam_day/halls/new_code.html")]
struct NewCode {
    made: HallSheets,
}

#[derive(Template)]
#[template(path = "exam_day/halls/attendance.html")]
struct AttendancePage<'a> {
    sitting: &'a SittingRow,
    found: Attendance,
}

/// The totals over a district's halls, as phrases for display.
pub(crate) struct Totals {
    pub(crate) ready: Text,
    pub(crate) attendance: Text,
    /// The phrase about candidates who began without being marked present, or `None` if there are none.
    pub(crate) unchecked: Option<Text>,
}

impl Totals {
    pub(crate) fn of(halls: &[HallReport]) -> Self {
        let sum = |count: fn(&HallReport) -> u32| halls.iter().map(count).sum::<u32>().grouped();
        let unchecked: u32 = halls
            .iter()
            .map(|hall| hall.begun_absent + hall.begun_unmarked)
            .sum();
        Self {
            unchecked: (unchecked > 0).then(|| t("halls.count_unchecked").count(unchecked.grouped())),
            ready: t("halls.ready_of_count_halls")
                .with("ready", sum(|hall| hall.ready.is_some().into()))
                .count(halls.len().grouped()),
            attendance: t("halls.present_present_absent_absent")
                .with("present", sum(|hall| hall.present))
                .with("absent", sum(|hall| hall.absent))
                .with("others", sum(|hall| hall.not_marked)),
        }
    }
}

pub(crate) async fn choose(cx: Context) -> PageResult {
    let districts = cx.call(ListDistricts {}).await?;
    Reply::page(t("common.print_hall_sheets"), &Choose { cx: &cx, districts })
}

pub(crate) async fn sheets(cx: Context) -> PageResult {
    let (district, day) = (cx.form.get("district")?, cx.form.get("day")?);
    let made = cx.call(MakeHallSheets { district, day }).await?;
    let exam = cx.form.text("exam");
    blocking::run(move || Reply::fragment(&Sheets { exam, made })).await?
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let progress = cx
        .call(GetProgress {
            sitting: cx.form.get("sitting")?,
        })
        .await?;
    let (overview, wanted) = (
        crate::lookup::overview_with(&cx, cx.form.get("sitting")?).await?,
        cx.form.text("district"),
    );
    let found = progress
        .halls
        .iter()
        .find(|(name, _)| wanted.is_empty() || **name == wanted);
    let (district, reports) = found.ok_or_else(|| ServiceError::not_found(t("halls.this_sitting_has_no")))?;
    let not_known = overview
        .not_known
        .get(district)
        .map(|since| problems::not_known(*since, overview.at));
    Reply::page(
        t("halls.halls"),
        &Halls {
            cx: &cx,
            sitting: &progress.detail.sitting,
            district,
            reports,
            totals: Totals::of(reports),
            not_known,
        },
    )
}

pub(crate) async fn code(cx: Context) -> PageResult {
    let districts = cx.call(ListDistricts {}).await?;
    Reply::page(t("halls.replace_code"), &CodeForm { cx: &cx, districts })
}

pub(crate) async fn replace_code(cx: Context) -> PageResult {
    let (form, district) = (&cx.form, cx.form.get("district")?);
    let body = NewHallCode {
        hall: form.text("hall"),
        day: form.get("day")?,
        reason: form.text("reason"),
    };
    let made = cx.call(ReplaceHallCode { district, body }).await?;
    Reply::fragment(&NewCode { made })
}

pub(crate) async fn attendance(cx: Context) -> PageResult {
    let sitting = cx.form.get("sitting")?;
    let progress = cx.call(GetProgress { sitting }).await?;
    let page = AttendancePage {
        sitting: &progress.detail.sitting,
        found: cx.call(GetAttendance { sitting }).await?,
    };
    Reply::page(t("halls.at_the_door"), &page)
}

pub(crate) async fn attendance_file(cx: Context) -> PageResult {
    let sitting = cx.form.get("sitting")?;
    let file = cx.call(ExportAttendance { sitting }).await?;
    Ok(Reply::File(format!("attendance {sitting}.csv"), file))
}
