//! When the portals show a publication, and whether they have it.

use ops_api::{
    prepare::{
        board::GetBoard,
        exams::{ExamRow, ListExams},
    },
    publish::{
        portal::{
            GetSchedule, ListPortals, NewTiming, PortalFileState, PortalRow, SchedulePublication,
            ScheduledPublication,
        },
        publications::Stage,
    },
};

use crate::{
    naming::Named,
    pages::prepare::exams::{self, has_closing},
    prelude::*,
};

/// An exam's publications with their times, the oldest first.
pub(crate) struct Schedule {
    pub(crate) exam: ExamRow,
    pub(crate) rounds: Vec<ScheduledPublication>,
}

#[derive(Template)]
#[template(path = "publish/portal/schedule.html")]
struct Timing<'a> {
    cx: &'a Context,
    exam: ExamRow,
    round: ScheduledPublication,
    /// A message that names the details which the board has yet to enter about itself, if any.
    board_lacks: Option<String>,
}

#[derive(Template)]
#[template(path = "publish/portal/scheduled.html")]
struct Doubts {
    exam: String,
    done: Text,
    warnings: Vec<String>,
}

#[derive(Template)]
#[template(path = "publish/portal/waiting.html")]
struct Waiting<'a> {
    cx: &'a Context,
    schedules: Vec<Schedule>,
}

impl Schedule {
    /// Loads the schedule of the exam named in the request's URL.
    pub(crate) async fn named(cx: &Context) -> Result<Self, ServiceError> {
        Self::of(cx, exams::named(cx).await?).await
    }

    /// Loads the schedule of every closed exam, the newest first.
    pub(crate) async fn all(cx: &Context) -> Result<Vec<Self>, ServiceError> {
        let mut all = Vec::new();
        for exam in cx
            .call(ListExams { recent: false })
            .await?
            .into_iter()
            .filter(has_closing)
        {
            all.push(Self::of(cx, exam).await?);
        }
        Ok(all)
    }

    async fn of(cx: &Context, exam: ExamRow) -> Result<Self, ServiceError> {
        let rounds = cx
            .call(GetSchedule {
                exam: exam.name.clone(),
            })
            .await?;
        Ok(Self { exam, rounds })
    }

    pub(crate) fn round(&self, number: impl std::borrow::Borrow<u32>) -> Option<&ScheduledPublication> {
        self.rounds.iter().find(|one| one.number == *number.borrow())
    }

    /// Returns whether a publication later than `round` is live.
    pub(crate) fn is_followed(&self, round: &ScheduledPublication, now: i64) -> bool {
        self.rounds
            .iter()
            .any(|other| other.number > round.number && is_live(other, now))
    }

    /// Returns the unscheduled publications, except those that a later scheduled publication supersedes on the portals.
    pub(crate) fn waiting(&self) -> Vec<&ScheduledPublication> {
        let is_overtaken = |one: &ScheduledPublication| {
            let mut later = self.rounds.iter().filter(|other| other.number > one.number);
            later.any(|other| {
                other.live_at.is_some() && (other.stage.has_results() || !one.stage.has_results())
            })
        };
        let all = self.rounds.iter();
        all.filter(|one| one.live_at.is_none() && !is_overtaken(one))
            .collect()
    }
}

/// Returns the exam and the publication named in the request's URL.
pub(crate) async fn round(cx: &Context) -> Result<(ExamRow, ScheduledPublication), ServiceError> {
    let (number, schedule) = (cx.form.get::<u32>("number")?, Schedule::named(cx).await?);
    let round = schedule.round(number).cloned();
    let lacks = || ServiceError::not_found(t("publications.there_is_none").with("number", number));
    Ok((schedule.exam, round.ok_or_else(lacks)?))
}

pub(crate) fn is_live(round: &ScheduledPublication, now: i64) -> bool {
    round.live_at.is_some_and(|at| at <= now)
}

/// Describes a publication's deadline for objections, and whether it has passed.
pub(crate) fn closing(round: &ScheduledPublication, now: i64) -> Text {
    match round.objections_until {
        None => t("portal.takes_no_objections"),
        Some(until) if until > now => t("portal.objections_until").with("time", until.moment()),
        Some(until) => t("portal.objections_closed").with("time", until.moment()),
    }
}

/// Queries the portals. While nothing is scheduled it returns an empty list instead, so that an unresponsive portal
/// does not delay the page needlessly.
pub(crate) async fn portals(cx: &Context, schedule: &Schedule) -> Result<Vec<PortalRow>, ServiceError> {
    if schedule.rounds.iter().all(|one| one.live_at.is_none()) {
        return Ok(Vec::new());
    }
    cx.call(ListPortals {}).await
}

/// Returns the icon name and the text that show whether `portal` has the publication. The portal also needs the files
/// common to the whole exam, so the worst state among all these files is shown.
pub(crate) fn delivery(portal: &PortalRow, exam: &str, round: &ScheduledPublication) -> (&'static str, Text) {
    if portal.is_offline || portal.version.is_none() {
        return super::status(portal);
    }
    let of_exam = portal
        .files
        .iter()
        .filter(|row| row.file.exam.as_deref() == Some(exam));
    let needed = of_exam.filter(|row| row.file.publication.is_none_or(|number| number == round.number));
    let worst = needed.map(|row| row.state).max_by_key(|state| match state {
        PortalFileState::Held => 0,
        PortalFileState::Sending => 1,
        PortalFileState::Ahead => 2,
        PortalFileState::Refused => 3,
    });
    super::file_status(worst.unwrap_or(PortalFileState::Sending))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (exam, round) = round(&cx).await?;
    let title = t("portal.number_on_portal")
        .with("number", round.number)
        .with("title", &exam.title);
    let board_lacks = cx.call(GetBoard {}).await?.missing();
    Reply::page(
        title,
        &Timing {
            cx: &cx,
            exam,
            round,
            board_lacks,
        },
    )
}

pub(crate) async fn set(cx: Context) -> PageResult {
    let (form, exam, number) = (&cx.form, cx.form.text("exam"), cx.form.get("number")?);
    let time = |name| form.has(name).then(|| form.time(name)).transpose();
    let body = NewTiming {
        live_at: if form.text("when") == "now" {
            Some(cx.now())
        } else {
            time("live")?
        },
        objections_until: time("until")?,
    };
    let set = cx
        .call(SchedulePublication {
            exam: exam.clone(),
            number,
            body,
        })
        .await?;
    let done = t("portal.times_are_set").with("number", number);
    if set.warnings.is_empty() {
        return Ok(Reply::done(format!("/exams/{exam}"), done));
    }
    Reply::fragment(&Doubts {
        exam,
        done,
        warnings: set.warnings,
    })
}

/// Lists the publications that are not scheduled yet. This fragment reads every exam, so it is loaded once, separately
/// from the polled page.
pub(crate) async fn waiting(cx: Context) -> PageResult {
    let schedules = Schedule::all(&cx).await?;
    Reply::fragment(&Waiting { cx: &cx, schedules })
}
