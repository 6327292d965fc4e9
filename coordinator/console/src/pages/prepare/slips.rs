//! The sign-in slips of a class test, including the invigilator's slip, and the form for adding a latecomer.

pub(crate) mod printed;
mod words;

use std::collections::BTreeSet;

use exams::Patch;
use export::slips::SlipTable;
use lists::names_file::NamesFile;
use ops_api::{
    SittingRow,
    exam_day::halls::{HallSheet, MakeHallSheets, MakeTestSheets, ReplaceTestCode},
    machines::districts::ListDistricts,
    prepare::{
        class_tests::{AddLatecomers, ListedName},
        exams::{ExamAction, ExamRow},
        registrations::{CorrectRegistration, Correction},
        slips::{ListSlips, RenewSlip, RenewSlips, Slip},
    },
    publish::class_marks::roll_order,
};
use protocol::{
    ids::{DistrictId, SittingId},
    zone::Zone,
};

use self::printed::{Choice, Printed};
use super::exams::named;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "prepare/slips/page.html")]
struct Slips<'a> {
    /// Whether this is an examiner's test, whose invigilator's code acts only on its own people.
    is_examiners: bool,
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: Vec<SittingRow>,
    now: i64,
    all: Vec<Slip>,
    choice: Choice,
    /// The candidate numbers whose slips are shown; empty for all.
    only: Vec<String>,
    halls: Vec<HallSheet>,
    /// Why an invigilator's slip may not work.
    warnings: Vec<String>,
}

#[derive(Template)]
#[template(path = "prepare/slips/timetable.html")]
struct Timetable<'a> {
    exam: &'a ExamRow,
    batches: Vec<(Vec<&'a Slip>, SittingRow)>,
}

impl Slips<'_> {
    fn printed<'b>(&'b self, slip: &'b Slip) -> Printed<'b> {
        let own = self.sittings.iter().find(|row| is_for(slip, row));
        let batch = own.filter(|_| self.sittings.len() > 1);
        Printed::new(slip, &self.exam.board, batch.map_or("", |row| row.title.as_str()))
    }

    /// Returns the fields of the page's address that choose the slips.
    fn filters(&self) -> Vec<(&'static str, String)> {
        vec![("only", self.only.join(","))]
    }

    /// Returns the sittings of the batches that can still accept a candidate. There are none if the class is not
    /// divided into batches.
    fn open_batches(&self) -> Vec<&SittingRow> {
        let batches = self.sittings.iter().filter(|row| row.resit_of.is_none());
        batches
            .filter(|row| self.sittings.len() > 1 && row.admits_after(self.now))
            .collect()
    }

    fn lacks_codes(&self) -> bool {
        self.is_examiners && self.all.iter().any(|slip| slip.access_code.is_none())
    }

    fn takes_ids(&self) -> bool {
        self.is_examiners || self.all.iter().any(|slip| !slip.id.is_empty())
    }

    fn shows(&self, slip: &Slip) -> bool {
        self.only.is_empty() || self.only.contains(&slip.number.to_string())
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let exam = &named(&cx).await?;
    if !exam.has_slips() {
        return Ok(Reply::Moved(format!("/exams/{}/cards", exam.name)));
    }
    let choice = Choice::read(&cx.form)?;
    let all = cx
        .call(ListSlips {
            exam: exam.name.clone(),
            language: choice.language.clone(),
            qr: choice.qr(),
        })
        .await?;
    let mut slips = Slips {
        cx: &cx,
        is_examiners: crate::lookup::is_examiners(&cx, &exam.name).await,
        exam,
        sittings: exam.joined_sittings(),
        choice: choice.among(&all),
        all,
        only: cx
            .form
            .text("only")
            .split_terminator(',')
            .map(str::to_owned)
            .collect(),
        halls: Vec::new(),
        warnings: Vec::new(),
        now: cx.now(),
    };
    if slips.choice.is_table() {
        let shown: Vec<_> = slips
            .all
            .iter()
            .filter(|slip| slips.shows(slip))
            .cloned()
            .collect();
        let table = move |zone: &Zone| SlipTable::of_test(&shown, zone);
        return slips.choice.download(&exam.name, table).await;
    }
    if slips.only.is_empty() && !slips.is_examiners {
        slips.halls = invigilators(&cx, &slips).await?;
    } else if slips.only.is_empty() && slips.sittings.iter().any(|row| !row.is_closed && !row.cancelled) {
        let exam = exam.name.clone();
        let made = cx.call(MakeTestSheets { exam }).await?;
        (slips.halls, slips.warnings) = (made.sheets, made.warnings);
    }
    Reply::page(t("slips.slips_of").with("title", &exam.title), &slips)
}

/// Returns the invigilators' slips: one for each day that has an unclosed sitting, and each hall in which somebody
/// sits.
async fn invigilators(cx: &Context, slips: &Slips<'_>) -> Result<Vec<HallSheet>, ServiceError> {
    let mut days = BTreeSet::new();
    for row in slips
        .sittings
        .iter()
        .filter(|row| !row.is_closed && !row.cancelled)
    {
        let day = row.opens.max(cx.now()).hall_day();
        days.extend(
            row.districts
                .iter()
                .map(|district| (day.clone(), district.clone())),
        );
    }
    let mut sheets = Vec::new();
    for (day, district) in days {
        sheets.extend(
            cx.call(MakeHallSheets {
                district: Some(district),
                day: Some(day),
            })
            .await?
            .sheets,
        );
    }
    sheets.retain(|sheet| {
        slips
            .all
            .iter()
            .any(|slip| slip.hall.each_ref() == [&sheet.centre, &sheet.hall])
    });
    Ok(sheets)
}

/// Renders the timetable for the notice board. It shows no access codes.
pub(crate) async fn timetable(cx: Context) -> PageResult {
    let exam = &named(&cx).await?;
    let mut all = cx.call(ListSlips::new(exam.name.clone())).await?;
    all.sort_by_cached_key(|slip| roll_order(&slip.roll));
    let mut sittings = exam.joined_sittings();
    sittings.retain(|row| row.admits_after(cx.now()));
    sittings.sort_by_key(|row| row.opens);
    let with_people = |row: SittingRow| (all.iter().filter(|slip| is_for(slip, &row)).collect(), row);
    Reply::page(
        t("slips.who_comes_when"),
        &Timetable {
            exam,
            batches: sittings.into_iter().map(with_people).collect(),
        },
    )
}

pub(crate) async fn change_batch(cx: Context) -> PageResult {
    let patch = Patch {
        sitting: Some(cx.form.get("sitting")?),
        ..Patch::default()
    };
    let body = Correction {
        exam: Some(cx.form.text("exam")),
        patch,
        ..Correction::default()
    };
    cx.call(CorrectRegistration {
        candidate: cx.form.get("candidate")?,
        body,
    })
    .await?;
    Ok(Reply::done("", t("slips.is_moved")))
}

/// Gives a candidate of an examiner's test a new access code. The board's staff do so on the candidate's page.
pub(crate) async fn renew(cx: Context) -> PageResult {
    let (exam, candidate) = (named(&cx).await?, cx.form.get("candidate")?);
    let code = cx.call(RenewSlip { candidate }).await?;
    code.ok_or_else(|| ServiceError::bad_request(t("tests.slip_cannot_be_renewed")))?;
    let to = format!("/exams/{}/slips?only={candidate}", exam.name);
    Ok(Reply::done(to, t("slips.is_renewed")))
}

pub(crate) async fn renew_all(cx: Context) -> PageResult {
    let exam = named(&cx).await?.name;
    let renewed = cx.call(RenewSlips { exam: exam.clone() }).await?;
    let done = t("tests.count_have_new_codes").count(renewed.len());
    Ok(Reply::done(format!("/exams/{exam}/slips"), done))
}

pub(crate) async fn replace_hall_code(cx: Context) -> PageResult {
    cx.call(ReplaceTestCode {
        exam: cx.form.text("exam"),
        day: cx.form.get("day")?,
    })
    .await?;
    Ok(Reply::done("", t("tests.hall_code_is_replaced")))
}

/// Says how many minutes a share of extra time adds to an attempt, if there is a share.
pub(crate) fn extra_time(duration_ms: u32, permille: u16) -> Option<Text> {
    let minutes = u64::from(duration_ms) * u64::from(permille) / 60_000_000;
    (permille > 0).then(|| t("slips.extra_time").with("minutes", minutes))
}

fn is_for(slip: &Slip, row: &SittingRow) -> bool {
    slip.resit.or(slip.sitting) == Some(SittingId(row.id))
}

pub(crate) async fn add(cx: Context) -> PageResult {
    let (exam, districts) = (named(&cx).await?, cx.call(ListDistricts {}).await?);
    // Guard against a repeated request by comparing the number of registered candidates. Names cannot be used for that,
    // because two people may share one.
    if exam.registered != cx.form.get::<u64>("registered")? {
        return Err(ServiceError::bad_request(t("slips.list_has_changed")));
    }
    let sitting: Option<SittingId> = cx.form.get("sitting")?;
    let district = exam
        .sittings
        .iter()
        .find(|row| sitting.is_none_or(|id| id.0 == row.id))
        .and_then(|row| districts.iter().find(|one| row.districts.contains(&one.name)))
        .ok_or_else(|| ServiceError::bad_request(t("exams.it_has_no_sitting")))?;
    let (names, district) = (cx.form.text("names"), DistrictId(district.id));
    let list = blocking::run(move || NamesFile::read(names.as_bytes(), district, &exam.electives)).await?;
    let people = list.map_err(ServiceError::input)?.people.into_iter();
    let id = cx.form.text("id");
    let listed = |one| ListedName {
        person: Patch { sitting, ..one },
        id: id.clone(),
        ..ListedName::default()
    };
    let body = people.map(listed).collect();
    let numbers = cx
        .call(AddLatecomers {
            exam: exam.name.clone(),
            body,
        })
        .await?;
    let numbers: Vec<_> = numbers.iter().map(ToString::to_string).collect();
    let to = format!("/exams/{}/slips?only={}", exam.name, numbers.join(","));
    Ok(Reply::done(to, t("slips.count_are_added").count(numbers.len())))
}
