//! An exam's seats: how full its venues are, the draw with its preview, and clearing seats.

pub(crate) mod resit;

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    SittingRow,
    prepare::{
        allotment::{
            AllotJointly, Allotment, JointDraw, PreviewJointAllotment, SPARE_PERCENT, Unseat,
            UnseatCandidates,
        },
        exams::{ExamAction, ExamDetail, ExamRow, GetExam, ListExams, VenueFill},
        venues::ListVenues,
    },
};

use crate::{
    chart::{self, Segment},
    prelude::*,
};

/// The maximum number of rows for which the districts are shown expanded.
const UNFOLDED_ROWS_MAX: usize = 12;

#[derive(Template)]
#[template(path = "prepare/exams/seats.html")]
struct Seats<'a> {
    cx: &'a Context,
    detail: &'a ExamDetail,
    fill: Fill<'a>,
    has_venues: bool,
    /// The other exams whose seats can be drawn together with this one's.
    others: Vec<ExamRow>,
}

#[derive(Template)]
#[template(path = "prepare/exams/draw.html")]
struct SeatsPreview<'a> {
    exam: &'a str,
    exams: Vec<(&'a ExamRow, &'a Allotment, Fill<'a>)>,
    seated: u64,
    unseated: usize,
}

/// How full the venues are, by district.
#[derive(Template)]
#[template(path = "prepare/exams/fill.html")]
struct Fill<'a> {
    districts: Vec<District<'a>>,
    sittings: &'a [SittingRow],
    is_unfolded: bool,
    /// The address of the seating plan, or `None` in a preview, whose seats are not allotted yet.
    plan: Option<String>,
}

#[derive(Default)]
struct District<'a> {
    name: &'a str,
    venues: Vec<&'a VenueFill>,
    seated: u32,
    seats: u32,
}

impl<'a> Fill<'a> {
    fn of(venues: &'a [VenueFill], sittings: &'a [SittingRow], plan: Option<String>) -> Self {
        let mut districts = BTreeMap::<_, District<'_>>::new();
        for venue in venues {
            let district = districts.entry(venue.district.to_lowercase()).or_default();
            district.name = &venue.district;
            district.venues.push(venue);
            district.seated += venue.seated;
            district.seats += venue.seats.max(venue.seated);
        }
        Self {
            districts: districts.into_values().collect(),
            sittings,
            is_unfolded: venues.len() <= UNFOLDED_ROWS_MAX,
            plan,
        }
    }

    /// Returns the title and time of the sitting of the row `venue`. It is empty if the exam has only one sitting.
    fn sitting(&self, venue: &VenueFill) -> String {
        let is_its =
            |row: &&SittingRow| self.sittings.len() > 1 && venue.sitting.is_some_and(|id| id.0 == row.id);
        let found = self.sittings.iter().find(is_its);
        found.map_or_default(|row| format!("{}, {}", row.title, row.opens.moment()))
    }
}

impl District<'_> {
    /// Returns the distinct names of the district's venues. `venues` has one row for each venue and sitting.
    fn names(&self) -> BTreeSet<&str> {
        self.venues.iter().map(|venue| venue.venue.as_str()).collect()
    }

    fn bar(&self) -> Vec<Segment> {
        chart::split(&[
            ("sitting", self.seated.into()),
            ("unknown", (self.seats - self.seated).into()),
        ])
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let detail = &cx
        .call(GetExam {
            exam: cx.form.text("exam"),
        })
        .await?;
    let plan = format!("/exams/{}/files/seating", detail.exam.name);
    let mut others = cx.call(ListExams { recent: true }).await?;
    others.retain(|other| detail.draw_with.contains(&other.name));
    let seats = Seats {
        others,
        cx: &cx,
        detail,
        fill: Fill::of(&detail.venues, &detail.exam.sittings, Some(plan)),
        has_venues: !cx.call(ListVenues {}).await?.is_empty(),
    };
    Reply::page(t("seats.seats_of_exam").with("exam", &detail.exam.title), &seats)
}

pub(crate) async fn draw(cx: Context) -> PageResult {
    let exam = super::named(&cx).await?.name;
    let mut venues = cx.form.lines("venues");
    if venues.is_empty() && cx.form.has("had-venues") {
        venues.push("all".into());
    }
    let body = JointDraw {
        venues,
        exams: [vec![exam.clone()], cx.form.all("with")].concat(),
        seed: None,
        spare_percent: cx
            .form
            .get::<Option<u16>>("spare")?
            .map(|share| share.try_into().unwrap_or(u8::MAX)),
    };
    let seated = |all: &[Allotment]| all.iter().map(|one| one.seated).sum::<u64>();
    if cx.form.has("confirmed") {
        let drawn = cx.call(AllotJointly { body }).await?;
        let done = t("seats.count_got_seat").count(seated(&drawn).grouped());
        return Ok(Reply::done(format!("/exams/{exam}"), done));
    }
    let all = cx.call(PreviewJointAllotment { body }).await?;
    let rows = cx.call(ListExams { recent: true }).await?;
    let exams = all.iter().filter_map(|one| {
        let row = rows.iter().find(|row| row.name == one.exam)?;
        Some((row, one, Fill::of(&one.venues, &row.sittings, None)))
    });
    Reply::fragment(&SeatsPreview {
        exam: &exam,
        exams: exams.collect(),
        seated: seated(&all),
        unseated: all.iter().map(count_unseated).sum(),
    })
}

fn count_unseated(allotment: &Allotment) -> usize {
    allotment
        .unseated
        .iter()
        .map(|group| group.candidates.count)
        .sum()
}

pub(crate) async fn take_back(cx: Context) -> PageResult {
    // Require the field, so that a form without it never clears everybody's seats.
    cx.form.get::<String>("whose")?;
    let (district, venue) = cx.form.place("whose");
    let body = Unseat { district, venue };
    let taken = cx
        .call(UnseatCandidates {
            exam: cx.form.text("exam"),
            body,
        })
        .await?;
    let done = t("seats.count_are_taken_back").count(taken.unseated.grouped());
    Ok(Reply::done(
        "",
        match taken.outdated_cards.count {
            0 => done.into(),
            count => format!(
                "{done} {}",
                t("seats.count_cards_are_wrong").count(count.grouped())
            ),
        },
    ))
}
