//! The draw of a resit's seats, with its preview.

use std::collections::BTreeMap;

use ops_api::{
    SittingRow,
    prepare::{
        allotment::{AllotResitSeats, Allotment, PreviewResitSeats, ResitDraw, SPARE_PERCENT},
        exams::ExamRow,
        venues::ListVenues,
    },
};

use super::{Fill, count_unseated};
use crate::{pages::prepare::exams::named, prelude::*};

#[derive(Template)]
#[template(path = "prepare/exams/resit_seats.html")]
struct ResitSeats<'a> {
    exam: &'a ExamRow,
    resit: &'a SittingRow,
    /// The venues in each of the resit's districts, with their numbers of computers.
    venues: BTreeMap<String, Vec<(String, u32)>>,
}

#[derive(Template)]
#[template(path = "prepare/exams/resit_draw.html")]
struct ResitDrawPreview<'a> {
    allotment: &'a Allotment,
    fill: Fill<'a>,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (exam, id) = (&named(&cx).await?, cx.form.get::<u32>("resit")?);
    let resit = exam
        .sittings
        .iter()
        .find(|row| row.id == id && row.resit_of.is_some());
    let resit = resit.ok_or_else(|| ServiceError::not_found(t("seats.no_such_resit")))?;
    let mut venues = BTreeMap::<_, Vec<_>>::new();
    for row in cx.call(ListVenues {}).await? {
        if resit.districts.contains(&row.district_name) {
            let seats = row.venue.seats();
            venues
                .entry(row.district_name)
                .or_default()
                .push((row.venue.name, seats));
        }
    }
    Reply::page(
        t("seats.seats_of_exam").with("exam", &resit.title),
        &ResitSeats { exam, resit, venues },
    )
}

pub(crate) async fn draw(cx: Context) -> PageResult {
    let (exam, sitting) = (named(&cx).await?.name, cx.form.get("resit")?);
    let body = ResitDraw {
        seed: None,
        spare_percent: cx
            .form
            .get::<Option<u16>>("spare")?
            .map(|share| share.try_into().unwrap_or(u8::MAX)),
        venues: cx.form.all("venue"),
    };
    if cx.form.has("confirmed") {
        let drawn = cx.call(AllotResitSeats { exam, sitting, body }).await?;
        let done = t("seats.count_got_seat").count(drawn.seated.grouped());
        return Ok(Reply::done(
            format!("/exams/{}/cards?sitting={sitting}", drawn.exam),
            done,
        ));
    }
    let allotment = &cx.call(PreviewResitSeats { exam, sitting, body }).await?;
    Reply::fragment(&ResitDrawPreview {
        allotment,
        fill: Fill::of(&allotment.venues, &[], None),
    })
}
