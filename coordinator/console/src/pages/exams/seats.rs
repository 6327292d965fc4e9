//! An exam's seats: how full its venues are, the draw with its preview, and taking seats back.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    SittingRow,
    operations::{
        exams::{
            AllotSeats, Allotment, Draw, ExamAction, ExamDetail, GetExam, PreviewAllotment, SPARE_PERCENT,
            Unseat, UnseatCandidates, VenueFill,
        },
        venues::ListVenues,
    },
};

use crate::{
    chart::{self, Segment},
    prelude::*,
};

/// Up to so many rows, the districts are shown unfolded.
const UNFOLDED_ROWS_MAX: usize = 12;

#[derive(Template)]
#[template(path = "exams/seats.html")]
struct Seats<'a> {
    cx: &'a Context,
    detail: &'a ExamDetail,
    fill: Fill<'a>,
    has_venues: bool,
    seed: u32,
}

#[derive(Template)]
#[template(path = "exams/draw.html")]
struct Preview<'a> {
    exam: &'a str,
    allotment: &'a Allotment,
    fill: Fill<'a>,
    unseated: usize,
}

/// How full the venues are, by district.
#[derive(Template)]
#[template(path = "exams/fill.html")]
struct Fill<'a> {
    districts: Vec<District<'a>>,
    sittings: &'a [SittingRow],
    is_unfolded: bool,
    /// The address of the seating plan, where the seats are given already.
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

    /// Empty where the exam has only one.
    fn sitting(&self, venue: &VenueFill) -> String {
        let is_its =
            |row: &&SittingRow| self.sittings.len() > 1 && venue.sitting.is_some_and(|id| id.0 == row.id);
        let found = self.sittings.iter().find(is_its);
        found
            .map(|row| format!("{}, {}", row.title, row.opens.moment()))
            .unwrap_or_default()
    }
}

impl District<'_> {
    /// A venue has a row for each sitting, and stands here once.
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

pub(crate) async fn page(cx: Context) -> Outcome {
    let detail = &cx
        .call(GetExam {
            exam: cx.form.text("exam"),
        })
        .await?;
    let plan = format!("/exams/{}/files/seating", detail.exam.name);
    let seats = Seats {
        cx: &cx,
        detail,
        fill: Fill::of(&detail.venues, &detail.exam.sittings, Some(plan)),
        has_venues: !cx.call(ListVenues {}).await?.is_empty(),
        seed: 100_000_000 + rand::random::<u32>() % 900_000_000,
    };
    Reply::page(t("seats.seats_of_exam").with("exam", &detail.exam.title), &seats)
}

pub(crate) async fn draw(cx: Context) -> Outcome {
    let body = Draw {
        seed: cx.form.get("seed")?,
        spare_percent: cx
            .form
            .get::<Option<u16>>("spare")?
            .map(|share| share.try_into().unwrap_or(u8::MAX)),
    };
    let row = super::named(&cx).await?;
    let exam = row.name.clone();
    if cx.form.has("confirmed") {
        let drawn = cx.call(AllotSeats { exam, body }).await?;
        let done = t("seats.count_got_seat").count(drawn.seated.grouped());
        return Ok(Reply::done(format!("/exams/{}", row.name), done));
    }
    let allotment = &cx.call(PreviewAllotment { exam, body }).await?;
    Reply::fragment(&Preview {
        exam: &row.name,
        allotment,
        fill: Fill::of(&allotment.venues, &row.sittings, None),
        unseated: allotment
            .unseated
            .iter()
            .map(|group| group.candidates.count)
            .sum(),
    })
}

pub(crate) async fn take_back(cx: Context) -> Outcome {
    // A form that names nobody must never mean everybody.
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
