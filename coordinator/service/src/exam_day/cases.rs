//! Lists and dismisses cases: matters from a sitting that the board must decide, such as unfair means or a power cut.
//! The state derives the cases. This module adds names and seats, and restricts each caller to their districts.

use std::collections::{BTreeMap, BTreeSet};

use exams::Hold;
use ops_api::{
    Decided, Paging, Permission,
    exam_day::cases::{
        self as api, CASES_AT_ONCE, CaseDecision, CaseKind, CaseList, CaseOutcome, CasePerson, CaseReport,
        DismissCases, GetCase, ListCases, OpenCases,
    },
};
use papers::plural;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::{
    Act, Command, State, SubjectCommand,
    cases::{Case, CaseCommand, CaseId, INCIDENTS_MAX, Kind, Resolution, Source},
};

use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    blocking,
    caller::Scope,
    lookup,
    query::{district_name, halls::Corrections},
};

/// How long after its close a sitting counts as recent. Cases of older sittings are listed only when their exam or
/// sitting is named.
const RECENT_MS: i64 = 180 * 86_400_000;
const PEOPLE_LISTED_MAX: usize = 3;
const PEOPLE_SHOWN_MAX: usize = 200;

impl Handler for ListCases {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (scope, now) = (caller.scope(Permission::Candidates), service.now());
        let paging = Paging::new(self.skip, self.limit, CASES_AT_ONCE)?;
        let exam = self
            .exam
            .as_ref()
            .map(|name| lookup::exam(&service, name))
            .transpose()?;
        let named = service.centre.read(|state| {
            self.sitting
                .map(|id| state.original_of(id).map(|one| one.id))
                .transpose()
        })?;
        let is_wanted = move |state: &State, one: &Sitting| match (&exam, named) {
            (None, None) => is_recent(state, one, now),
            _ => {
                named.is_none_or(|id| id == one.id)
                    && exam.as_ref().is_none_or(|exam| one.exam() == Some(exam.id()))
            }
        };
        blocking::run(move || {
            service.centre.read(|state| {
                let sittings: Vec<_> = originals(state).filter(|one| is_wanted(state, one)).collect();
                list(state, &sittings, &self, paging, &scope, now)
            })
        })
        .await
    }
}

impl Handler for GetCase {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now) = (case_id(&self.case)?, service.now());
        if !caller.scope(Permission::Candidates).sees(id.district) {
            return Err(ServiceError::forbidden(format!(
                "case {id} is not of your districts"
            )));
        }
        let found = service.centre.read(|state| {
            let case = state
                .case(id, now)
                .filter(|_| !state.is_examiners_sitting(id.sitting))?;
            Some(shown(
                state,
                case,
                &Corrections::of(state, id.sitting),
                PEOPLE_SHOWN_MAX,
            ))
        });
        found.ok_or_else(|| {
            ServiceError::not_found(format!("there is no case {id}; the hall may have crossed it out"))
        })
    }
}

impl Handler for DismissCases {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let ids = self.body.cases.iter().map(|text| case_id(text));
        let (ids, now) = (ids.collect::<Result<BTreeSet<_>, _>>()?, service.now());
        let first = ids.first().copied();
        let command = SubjectCommand::Cases(CaseCommand::Dismiss(ids, self.body.reason.trim().to_owned()));
        let act = Act::Subject(command.clone());
        let command = Command::Subject(command);
        let needs = service
            .centre
            .read(|state| state.approval_needed(&command, &caller.audit_name(), now))?;
        if needs == state::Needs::TwoOfficers {
            return approvals::decide(&service, &caller, act).await;
        }
        service.propose(&caller, command).await?;
        let what = service.wait_until_applied(|state| {
            let is_applied = state.case(first?, now).is_none_or(|case| case.decision.is_some());
            is_applied.then(|| crate::query::describe_act(state, &act))
        });
        Ok(Decided {
            also: Vec::new(),
            kind: ops_api::ActKind::Dismissal,
            paper: None,
            what: what.await?,
            done: true,
            changed: true,
            first: None,
            request: None,
        })
    }
}

/// Counts the open cases of all recent sittings by sitting, kind and district, for the console's Today page.
pub(crate) fn open(state: &State, now: Instant) -> Vec<OpenCases> {
    let recent = originals(state).filter(|one| is_recent(state, one, now));
    let mut counts = BTreeMap::new();
    for case in recent.flat_map(|one| open_in(state, one, now)) {
        let key = (case.id.sitting, case.kind, case.id.district);
        let (count, last) = counts.entry(key).or_insert((0, case.at));
        (*count, *last) = (*count + 1, case.at.max(*last));
    }
    let row = |((sitting, of_kind, district), (count, last)): (_, (u64, Instant))| OpenCases {
        sitting,
        district: district_name(state, district),
        kind: kind(of_kind),
        count,
        last: last.0,
    };
    counts.into_iter().map(row).collect()
}

/// Returns a warning about an exam's open cases, for the officers who close or publish it. Open cases block neither
/// step, because results can be withheld only after the closing.
pub(crate) fn warning(state: &State, exam: ExamId, now: Instant) -> Option<String> {
    let own = state
        .originals_in(exam)
        .filter(|_| !state.is_examiners_exam(Some(exam)));
    let kinds: Vec<_> = own
        .flat_map(|one| open_in(state, one, now))
        .map(|case| case.kind)
        .collect();
    let reports = match kinds.iter().filter(|kind| **kind == Kind::UnfairMeans).count() {
        0 => String::new(),
        count => format!(" ({count} about unfair means)"),
    };
    match kinds.len() {
        0 => None,
        count => Some(format!(
            "the board has not decided {} from the halls{reports}",
            plural::counted(count, "open case", "open cases")
        )),
    }
}

fn open_in<'a>(state: &'a State, sitting: &'a Sitting, now: Instant) -> impl Iterator<Item = Case<'a>> {
    state
        .cases(sitting, now)
        .into_iter()
        .filter(|case| case.decision.is_none())
}

/// Returns the sittings that can have cases. The board decides nothing in an examiner's test.
fn originals(state: &State) -> impl Iterator<Item = &Sitting> {
    state.board_originals()
}

fn is_recent(state: &State, sitting: &Sitting, now: Instant) -> bool {
    now.since_ms(state.last_close(sitting)) < RECENT_MS
}

fn case_id(text: &str) -> Result<CaseId, ServiceError> {
    text.parse::<CaseId>()
        .map_err(|error| ServiceError::bad_request(error.to_string()))
}

fn list(
    state: &State,
    sittings: &[&Sitting],
    asked: &ListCases,
    paging: Paging,
    scope: &Scope,
    now: Instant,
) -> CaseList {
    let mut all: Vec<_> = sittings.iter().flat_map(|one| state.cases(one, now)).collect();
    all.retain(|case| {
        scope.sees(case.id.district) && asked.candidate.is_none_or(|id| case.candidates.contains(&id))
    });
    all.sort_by_key(|case| (case.decision.is_some(), case.kind, case.at, case.id));
    let open = all.partition_point(|case| case.decision.is_none());
    let decided = all.len() - open;
    all.truncate(if asked.all { all.len() } else { open });
    let mut corrections = BTreeMap::<SittingId, Corrections>::new();
    let cases = paging.rows(all).map(|case| {
        let sitting = case.id.sitting;
        let corrections = corrections
            .entry(sitting)
            .or_insert_with(|| Corrections::of(state, sitting));
        shown(state, case, corrections, PEOPLE_LISTED_MAX)
    });
    let places = sittings
        .iter()
        .flat_map(|one| one.districts.iter().map(|district| (one.id, *district)));
    let full = places.filter(|(sitting, district)| {
        scope.sees(*district) && state.has_too_many_incidents(*sitting, *district)
    });
    let warning = |(sitting, district)| {
        let district = district_name(state, district);
        format!(
            "{district} wrote {INCIDENTS_MAX} incidents in sitting {sitting}; further ones stand only with their candidates"
        )
    };
    CaseList {
        open: open as u64,
        decided: decided as u64,
        cases: cases.collect(),
        warnings: full.map(warning).collect(),
    }
}

fn shown(state: &State, case: Case<'_>, corrections: &Corrections, people_max: usize) -> api::Case {
    let (id, sitting) = (case.id, state.sitting(case.id.sitting));
    let person = |number: &CandidateId| {
        let (seat, _) = corrections.apply(state, *number, id.district);
        CasePerson {
            number: *number,
            name: state
                .person(id.sitting, *number)
                .map_or("", |one| one.name)
                .to_owned(),
            hall: seat.hall.to_string(),
            seat: seat.label,
        }
    };
    let report = case.account.filter(|_| case.kind == Kind::UnfairMeans);
    api::Case {
        id: id.to_string(),
        kind: kind(case.kind),
        sitting: id.sitting,
        title: sitting.map_or_default(|one| one.title.clone()),
        exam: sitting.and_then(Sitting::exam_name).map(str::to_owned),
        district: district_name(state, id.district),
        at: case.at.0,
        by: case.by.to_owned(),
        reference: match id.source {
            Source::Incident(entry) => Some(entry.to_string()),
            Source::NotBegun(_) | Source::SatTwice(_) | Source::SatElsewhere(_) | Source::Lead(_) => None,
        },
        text: case
            .account
            .map(|one| one.text.clone())
            .or_else(|| both_places(state, id))
            .unwrap_or_default(),
        report: report.map(|one| CaseReport {
            found: one.found.clone(),
            statement: one.statement.clone(),
            witnesses: one.witnesses.clone(),
            crossed_out_by: case.crossed_out_by.map(str::to_owned),
        }),
        people: case.candidates.iter().take(people_max).map(person).collect(),
        decision: case.decision.map(decision),
        candidates: case.candidates,
        unsettled: case.unsettled,
    }
}

fn both_places(state: &State, id: CaseId) -> Option<String> {
    if let Source::SatElsewhere(who) = id.source {
        let (began, registered) = (
            state.began_at(id.sitting, who)?,
            state.was_registered_at(id.sitting, who)?,
        );
        let [began, registered] = [began, registered].map(|site| state.site_name(site));
        return Some(format!(
            "Began at {began} while registered at {registered}. The attempt counts; ask the two halls who sat."
        ));
    }
    let Source::SatTwice(who) = id.source else {
        return None;
    };
    let [one, other] = state
        .began_twice(id.sitting, who)?
        .map(|site| state.site_name(site));
    Some(format!(
        "Began at {one} and at {other}. Both delivered answers to one sitting; ask the two halls who sat."
    ))
}

pub(crate) fn decision(decision: Resolution<'_>) -> CaseDecision {
    let (outcome, resit, made) = match decision {
        Resolution::Resit(id) => (CaseOutcome::Resit, Some(id), None),
        Resolution::Dismissed(one) => (CaseOutcome::Dismissed, None, Some((&one.value, &one.by, one.at))),
        Resolution::Order(one) => {
            let outcome = match one.value.kind {
                Hold::Withhold => CaseOutcome::Withheld,
                Hold::Disqualify => CaseOutcome::Disqualified,
                Hold::Reinstate => CaseOutcome::Reinstated,
            };
            (outcome, None, Some((&one.value.reason, &one.by, one.at)))
        }
    };
    CaseDecision {
        outcome,
        resit,
        reason: made.map(|(reason, ..)| reason.clone()),
        by: made.map(|(_, by, _)| by.clone()),
        at: made.map(|(.., at)| at.0),
    }
}

pub(crate) fn kind(kind: Kind) -> CaseKind {
    match kind {
        Kind::UnfairMeans => CaseKind::UnfairMeans,
        Kind::Conduct => CaseKind::Conduct,
        Kind::Illness => CaseKind::Illness,
        Kind::Power => CaseKind::Power,
        Kind::Network => CaseKind::Network,
        Kind::Computer => CaseKind::Computer,
        Kind::SatTwice => CaseKind::SatTwice,
        Kind::NotBegun => CaseKind::NotBegun,
        Kind::Agreement => CaseKind::Agreement,
        Kind::Speed => CaseKind::Speed,
        Kind::Unlocked => CaseKind::Unlocked,
        Kind::SatElsewhere => CaseKind::SatElsewhere,
    }
}
