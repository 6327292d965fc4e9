//! The pages for one candidate: finding them, seeing what happened in their exams, and helping them.

pub(crate) mod person;
mod registration;

use ops_api::{
    DistrictRow, Download, Reopen, SittingRow,
    access::approvals::Reason,
    download::JSON,
    exam_day::overview::GetOverview,
    machines::districts::ListDistricts,
    prepare::{
        candidate_data::ExportCandidate,
        candidates::{
            CandidateExam, CandidateRecord, CandidatesFound, ExamEventKind, ExamStatus, FindCandidates,
            GetCandidate, RemoveCandidate, RestoreCandidate,
        },
        exams::{ExamAction, ExamRow, ExamStep, ListExams},
        registrations::{CorrectRegistration, Correction},
        sittings::ReopenAttempt,
        slips::RenewSlip,
    },
};
use protocol::{
    choices::{Elective, Electives},
    ids::CandidateId,
    language::Language,
    record::SubmittedBy,
    roster::access_code,
};

use self::registration::Registration;
use super::exams::{has_closing, medium};
use crate::{
    form::unreadable,
    naming::Named,
    pages::{exam_day::problems, labels},
    prelude::*,
};

#[derive(Template)]
#[template(path = "prepare/candidates/find.html")]
struct Find<'a> {
    cx: &'a Context,
    /// The number of the board's candidates. `None` where the page searches only the people of tests.
    registered: Option<u64>,
    found: Option<CandidatesFound>,
    sittings: Vec<&'a SittingRow>,
}

#[derive(Template)]
#[template(path = "prepare/candidates/page.html")]
struct Candidate<'a> {
    cx: &'a Context,
    record: &'a CandidateRecord,
    registrations: Vec<Registration<'a>>,
    exams: &'a [ExamRow],
    districts: Vec<DistrictRow>,
    not_known: Option<Text>,
}

#[derive(Template)]
#[template(path = "prepare/candidates/code.html")]
struct NewCode {
    code: String,
    outdates_card: bool,
}

impl Find<'_> {
    /// Returns whether any found candidate has this field, so that the table needs its column.
    fn has(&self, field: &str) -> bool {
        let mut all = self.found.iter().flat_map(|found| &found.candidates);
        all.any(|row| match field {
            "id" => !row.id.is_empty(),
            "roll" => row.roll != row.id,
            "group" => !(row.trainer.is_empty() && row.batch.is_empty()),
            _ => {
                !(row.owner.is_empty()
                    || [self.cx.name(), &self.cx.form.text("programme")].contains(&row.owner.as_str()))
            }
        })
    }

    /// Returns whether the page speaks of roll numbers, and not of admit cards and applications.
    fn is_for_class(&self) -> bool {
        match &self.found {
            Some(found) if !found.candidates.is_empty() => found.candidates.iter().any(|row| row.has_slip),
            Some(_) | None => self.registered.is_none() || self.cx.installation().one_pc,
        }
    }
}

impl Candidate<'_> {
    fn is_frozen(&self, exam: &str) -> bool {
        self.exams.iter().any(|row| row.name == exam && has_closing(row))
    }

    fn has_slips(&self, exam: &str) -> bool {
        self.exams.iter().any(|row| row.name == exam && row.has_slips())
    }

    /// Returns whether the candidate has only ever been in class tests (exams with sign-in slips).
    fn is_student(&self) -> bool {
        !self.record.in_roster
            && self
                .record
                .registrations
                .iter()
                .all(|row| self.has_slips(&row.exam))
    }

    fn has_begun(&self, exam: &str) -> bool {
        let mut all = self.record.exams.iter();
        all.any(|one| one.exam.as_deref() == Some(exam) && one.deadline.is_some())
    }

    /// Returns whether one of the candidate's sittings in `exam` has opened. Unlike [`Self::has_begun`], it is also
    /// true if the record of their start has not reached the centre, or is archived.
    fn may_have_begun(&self, exam: &str) -> bool {
        let mut all = self.record.exams.iter();
        all.any(|one| one.exam.as_deref() == Some(exam) && one.opens <= self.cx.now())
    }

    fn needs_cards(&self, exam: &str) -> bool {
        let mut all = self.exams.iter();
        all.any(|row| row.name == exam && row.can(ExamAction::Cards))
    }

    /// Returns whether the candidate has an unclosed sitting in `exam`. After a closing, only a candidate with a resit
    /// can get another seat.
    fn has_open_sitting(&self, exam: &str) -> bool {
        let mut own = self.record.exams.iter();
        own.any(|one| one.exam.as_deref() == Some(exam) && !self.is_closed(one))
    }

    fn is_closed(&self, sat: &CandidateExam) -> bool {
        let mut all = self.exams.iter().flat_map(|exam| &exam.sittings);
        all.any(|row| row.id == sat.sitting.0 && row.is_closed)
    }

    fn is_coming(&self, exam: &str) -> bool {
        self.exams
            .iter()
            .any(|row| row.name == exam && row.step < ExamStep::Over)
    }
}

fn is_registered(record: &CandidateRecord) -> bool {
    record.registrations.iter().any(|row| row.removed.is_none())
}

/// Converts extra time from thousandths of the duration to whole minutes per hour. One thousandth is exactly 0.06
/// minutes an hour.
fn extra_minutes(permille: impl std::borrow::Borrow<u16>) -> u32 {
    (u32::from(*permille.borrow()) * 60 + 500) / 1_000
}

/// The inverse of [`extra_minutes`].
fn permille(minutes: u16) -> u16 {
    (u32::from(minutes) * 1_000)
        .div_ceil(60)
        .try_into()
        .unwrap_or(u16::MAX)
}

/// Merges an attempt's events and the entries made in the hall, as `(time, kind, text)` in time order. Only the hall's
/// entries have a text, and their kind is `HallEntry`.
fn timeline(exam: &CandidateExam) -> Vec<(i64, ExamEventKind, &str)> {
    let steps = exam.events.iter().map(|event| (event.at, event.kind, ""));
    let entries = exam
        .hall_entries
        .iter()
        .map(|entry| (entry.at, ExamEventKind::HallEntry, entry.what.as_str()));
    let mut all: Vec<_> = steps.chain(entries).collect();
    all.sort_by_key(|(at, ..)| *at);
    all
}

pub(crate) async fn find(cx: Context) -> PageResult {
    let programme: Option<String> = cx.form.get("programme")?;
    let overview = if cx.is_examiner() || programme.is_some() {
        None
    } else {
        Some(cx.call(GetOverview { recent: true }).await?)
    };
    let found = match cx.form.get("q")? {
        Some(text) => Some(
            cx.call(FindCandidates {
                text,
                programme,
                skip: None,
                limit: None,
            })
            .await?,
        ),
        None => None,
    };
    let registered = overview.as_ref().map(|all| {
        let districts = all.status.districts.iter();
        districts.map(|row| row.candidates.registered).sum()
    });
    let opened = overview.iter().flat_map(|all| {
        let newest = all.sittings.iter().rev();
        newest.filter(|row| row.reserve_of.is_none() && row.opens <= all.at)
    });
    let sittings = opened.take(10).collect();
    Reply::page(
        t("common.candidates"),
        &Find {
            cx: &cx,
            registered,
            found,
            sittings,
        },
    )
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let mut record = cx
        .call(GetCandidate {
            candidate: cx.form.get("candidate")?,
            sitting: cx.form.get("sitting")?,
        })
        .await?;
    // The board's staff read a sitting's steps, and open an attempt again, on the page that the board's candidates have.
    if let Some(one) = &record.person
        && (cx.is_examiner() || !cx.form.has("sitting"))
    {
        return person::page(&cx, &record.candidate, one);
    }
    let (overview, exams) = (
        cx.call(GetOverview { recent: false }).await?,
        &cx.call(ListExams { recent: false }).await?,
    );
    for exam in &mut record.exams {
        labels::relabel(&mut exam.title, exam.sitting.0, &overview.sittings);
    }
    let not_known = overview
        .not_known_at(&record.candidate.district, &record.centre)
        .map(|since| problems::not_known(*since, overview.at));
    Reply::page(
        &record.candidate.name,
        &Candidate {
            cx: &cx,
            record: &record,
            registrations: record
                .registrations
                .iter()
                .map(|row| Registration::of(row, exams))
                .collect(),
            exams,
            districts: cx.call(ListDistricts {}).await?,
            not_known,
        },
    )
}

/// Downloads all data that the centre stores about the candidate, as JSON.
pub(crate) async fn export(cx: Context) -> PageResult {
    let candidate = cx.form.get("candidate")?;
    let data = cx.call(ExportCandidate { candidate }).await?;
    let json = serde_json::to_vec_pretty(&data).map_err(ServiceError::fault)?;
    let file = Download::new(JSON, std::iter::once(Ok(json)));
    Ok(Reply::File(format!("candidate-{candidate}.json"), file))
}

pub(crate) async fn change(cx: Context) -> PageResult {
    let (form, candidate) = (&cx.form, cx.form.get::<CandidateId>("candidate")?);
    let exam = form.get("exam")?;
    let message = match form.text("do").as_str() {
        "correct-registration" => return registration::correct(&cx, candidate).await,
        "code" => return new_code(&cx, candidate).await,
        "remove" => {
            cx.call(RemoveCandidate {
                candidate,
                exam,
                body: Reason {
                    reason: form.text("reason"),
                },
            })
            .await?;
            t("candidates.candidate_is_out_of_exam")
        }
        "restore" => {
            cx.call(RestoreCandidate { candidate, exam }).await?;
            t("candidates.candidate_is_in_exam")
        }
        "reopen" => {
            let body = Reopen {
                candidate: candidate.0,
                minutes: form.get("minutes")?,
                why: form.text("reason"),
            };
            let order = cx
                .call(ReopenAttempt {
                    sitting: form.get("sitting")?,
                    body,
                })
                .await?;
            order.deadline.map_or(
                t("candidates.district_has_not_confirmed").with("time", order.lapses.clock()),
                |at| t("candidates.exam_is_open_until").with("time", at.clock()),
            )
        }
        other => return Err(unreadable(other)),
    };
    Ok(Reply::done("", message))
}

async fn new_code(cx: &Context, candidate: CandidateId) -> PageResult {
    let code = access_code(rand::random());
    let access_code = Some(code.clone());
    let record = cx
        .call(GetCandidate {
            candidate,
            sitting: None,
        })
        .await?;
    if let Some(newest) = record
        .registrations
        .iter()
        .rfind(|row| row.removed.is_none() && row.application.is_empty() && row.card_is_right.is_none())
        && cx
            .call(ListExams { recent: false })
            .await?
            .iter()
            .any(|one| one.name == newest.exam && one.has_slips())
        && cx.call(RenewSlip { candidate }).await?.is_some()
    {
        return Ok(Reply::done(
            format!("/exams/{}/slips?only={candidate}", newest.exam),
            t("slips.is_renewed"),
        ));
    }
    let body = Correction {
        access_code,
        ..Correction::default()
    };
    let outdates_card = cx
        .call(CorrectRegistration { candidate, body })
        .await?
        .outdates_card;
    let code = export::cards::in_groups(&code.replace('-', ""));
    Reply::fragment(&NewCode { code, outdates_card })
}

fn parse_electives(names: &str) -> Result<Electives, ServiceError> {
    let names = names.split([',', ';']).filter(|name| !name.trim().is_empty());
    names
        .map(|name| {
            name.parse::<Elective>()
                .map_err(|error| ServiceError::bad_request(error.to_string()))
        })
        .collect()
}
