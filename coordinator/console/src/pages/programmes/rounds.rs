//! The forms that move, cancel and repeat a round, and what they share with the form of a [`new`] one.

pub(crate) mod new;

use ops_api::{
    machines::districts::ListDistricts,
    programmes::{
        charter::{GetProgramme, ProgrammeRow},
        planning::{CancelRound, MoveRound, NewRepeat, NewRound, NewSlot, RepeatRound, RoundMove, RoundPlan},
    },
};
use protocol::{hall::Day, time::Instant};

use crate::prelude::*;

const DAY_MS: i64 = 24 * 3_600_000;
/// One more than a round may have, so that the service refuses a longer period.
const DAYS_READ_MAX: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Move,
    Cancel,
    Repeat,
}

#[derive(Template)]
#[template(path = "programmes/rounds/change.html")]
struct Change {
    action: Action,
    heading: Text,
    /// The address of the round's page.
    base: String,
    /// What a cancellation would do. It also has the round's title and slots.
    plan: RoundPlan,
    districts: Vec<String>,
    tomorrow: String,
}

#[derive(Template)]
#[template(path = "programmes/rounds/changed.html")]
struct Changed {
    action: Action,
    plan: RoundPlan,
    is_at_once: bool,
}

/// Call it only once an operation has found the programme, whose short name then needs no encoding.
fn base(form: &Form) -> String {
    format!("/programmes/{}/rounds", form.text("programme"))
}

fn tomorrow(cx: &Context) -> String {
    (cx.now() + DAY_MS).formatted("%Y-%m-%d")
}

/// Returns the programme, and the names of the districts in which it may hold tests.
async fn programme(cx: &Context) -> Result<(ProgrammeRow, Vec<String>), ServiceError> {
    let programme = cx.form.text("programme");
    let row = cx.call(GetProgramme { programme }).await?;
    let mut districts = row.districts.clone();
    if districts.is_empty() {
        districts.extend(cx.call(ListDistricts {}).await?.into_iter().map(|one| one.name));
    }
    Ok((row, districts))
}

/// Returns every day from the field `day` to the field `last_day`.
fn days(form: &Form) -> Result<Vec<String>, ServiceError> {
    let day = |field| {
        let noon = zone().parse(&format!("{}T12:00", form.text(field)));
        noon.ok().map(|at: Instant| zone().date(at).0)
    };
    match (day("day"), day("last_day")) {
        (Some(first), Some(last)) if first <= last => Ok((first..=last)
            .take(DAYS_READ_MAX)
            .map(|day| Day(day).to_string())
            .collect()),
        (_, Some(_)) => Err(ServiceError::bad_request(t("rounds.days_in_order"))),
        (_, None) => Ok(Vec::from_iter(form.get::<Option<String>>("day")?)),
    }
}

/// Returns the fields that a new round and a repeat share. A slot whose name was emptied is left out.
fn request(cx: &Context) -> Result<NewRound, ServiceError> {
    let form = &cx.form;
    let slots = form.with_prefix("slot_").map(|(index, name)| NewSlot {
        name: name.to_owned(),
        time: form.text(&format!("time_{index}")),
    });
    Ok(NewRound {
        title: form.text("title"),
        days: if form.has("at_once") {
            vec![tomorrow(cx)]
        } else {
            days(form)?
        },
        slots: slots.collect(),
        minutes: form.get("minutes")?,
        grace_minutes: form.get("late")?,
        unsupervised: form
            .has("unsupervised")
            .then(|| form.text("unsupervised") == "true"),
        open_days: form.get("open_days")?,
        ..NewRound::default()
    })
}

/// Makes all slots open now. They are those that the same request has for tomorrow.
fn open_at_once(round: &mut NewRound, tomorrows: RoundPlan) {
    let now = |slot: NewSlot| NewSlot {
        time: "now".into(),
        ..slot
    };
    (round.days, round.slots) = (Vec::new(), tomorrows.slots.into_iter().map(now).collect());
}

fn done(form: &Form, plan: &RoundPlan, message: Text) -> Reply {
    Reply::done(
        format!("{}/{}", base(form), plan.round),
        message.with("round", &plan.round),
    )
}

fn cancellation(form: &Form, confirmed: bool) -> CancelRound {
    CancelRound {
        programme: form.text("programme"),
        round: form.text("round"),
        confirmed,
    }
}

async fn page(cx: Context, action: Action, heading: Text) -> PageResult {
    let plan = cx.call(cancellation(&cx.form, false)).await?;
    let heading = heading.with("round", &plan.round);
    let page = Change {
        action,
        heading: heading.clone(),
        base: format!("{}/{}", base(&cx.form), plan.round),
        plan,
        districts: programme(&cx).await?.1,
        tomorrow: tomorrow(&cx),
    };
    Reply::page(heading, &page)
}

pub(crate) async fn move_page(cx: Context) -> PageResult {
    page(cx, Action::Move, t("rounds.move_round")).await
}

pub(crate) async fn cancel_page(cx: Context) -> PageResult {
    page(cx, Action::Cancel, t("rounds.cancel_round")).await
}

pub(crate) async fn repeat_page(cx: Context) -> PageResult {
    page(cx, Action::Repeat, t("rounds.repeat_round")).await
}

pub(crate) async fn cancel(cx: Context) -> PageResult {
    let plan = cx.call(cancellation(&cx.form, true)).await?;
    Ok(done(&cx.form, &plan, t("rounds.is_cancelled")))
}

pub(crate) async fn move_round(cx: Context) -> PageResult {
    let form = &cx.form;
    let edited = form.with_prefix("slot_").filter_map(|(index, name)| {
        let time = form.edited(&format!("time_{index}"))?;
        let name = name.to_owned();
        Some(NewSlot { name, time })
    });
    let request = MoveRound {
        programme: form.text("programme"),
        round: form.text("round"),
        confirmed: form.has("confirmed"),
        body: RoundMove {
            districts: form.all("district"),
            days: days(form)?,
            slots: edited.collect(),
        },
    };
    let plan = cx.call(request).await?;
    if plan.is_done {
        return Ok(done(form, &plan, t("rounds.is_moved")));
    }
    Reply::fragment(&Changed {
        action: Action::Move,
        plan,
        is_at_once: false,
    })
}

pub(crate) async fn repeat(cx: Context) -> PageResult {
    let (form, is_at_once) = (&cx.form, cx.form.has("at_once"));
    let below_percent = form.get::<Option<u16>>("below")?;
    let mut asked = RepeatRound {
        programme: form.text("programme"),
        round: form.text("round"),
        confirmed: false,
        body: NewRepeat {
            absent: form.has("absent"),
            below_percent: below_percent.map(|percent| percent.try_into().unwrap_or(u8::MAX)),
            round: request(&cx)?,
        },
    };
    if is_at_once {
        let tomorrows = cx.call(asked.clone()).await?;
        open_at_once(&mut asked.body.round, tomorrows);
    }
    asked.confirmed = form.has("confirmed");
    let plan = cx.call(asked).await?;
    if plan.is_done {
        return Ok(done(form, &plan, t("rounds.is_planned")));
    }
    Reply::fragment(&Changed {
        action: Action::Repeat,
        plan,
        is_at_once,
    })
}
