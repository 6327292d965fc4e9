//! Scores final hand-ins of unsupervised tests for the nodes that ask ([`protocol::total`]). It is the only reader of an
//! open test's answer key that replies to anybody, and it must never give more than a total.
//!
//! Any coordinator answers from its own state, and nothing is stored. One task serves all nodes, so totals take one
//! core at most.

use std::collections::BTreeMap;

use cluster::gateway::TotalsRequest;
use exams::sheet::{Salts, Sheet, SheetAttempt};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{AttemptKey, CandidateId, PaperRef, SittingId},
    merge::LatePolicy,
    site::Site,
    total::{HandIn, ProvisionalMarks, Total},
};
use results::{Inputs, Scorer, SittingFacts, Table, keys::KeyVersion};
use state::State;

use crate::{Service, ServiceError, blocking, prepare::questions::rulings::Rulings};

/// One sitting of an unsupervised test.
#[derive(Clone, Copy)]
struct Batch {
    exam: ExamId,
    sitting: SittingId,
    paper: PaperRef,
}

/// Answers the nodes' requests until the task is dropped.
pub(crate) async fn run(service: Service) {
    while let Some(TotalsRequest {
        site,
        attempts,
        reply,
    }) = service.gateway.next_totals_request().await
    {
        let worker = service.clone();
        if !reply.is_closed()
            && let Ok(totals) = blocking::run(move || of_attempts(&worker, site, &attempts)).await
        {
            // The node may have gone in the meantime.
            let _ = reply.send(totals);
        }
    }
}

/// Blocks the thread.
fn of_attempts(service: &Service, site: Site, attempts: &[AttemptKey]) -> Vec<Total> {
    let mut by_sitting = BTreeMap::<_, BTreeMap<_, _>>::new();
    let mut totals = BTreeMap::new();
    service.centre.read(|state| {
        for &key in attempts {
            match hand_in_to_score(state, site, key) {
                Ok(id) => {
                    by_sitting
                        .entry(key.sitting)
                        .or_default()
                        .insert(key.candidate, id);
                }
                Err(instead) => {
                    totals.insert((key.sitting, key.candidate), instead);
                }
            }
        }
    });
    for (sitting, hand_ins) in by_sitting {
        match of_sitting(service, sitting, &hand_ins) {
            Ok(found) => totals.extend(found.into_iter().map(|(id, total)| ((sitting, id), total))),
            Err(error) => tracing::warn!(%sitting, why = error.message, "totals cannot be computed yet"),
        }
    }
    let total = |key: &AttemptKey| totals.get(&(key.sitting, key.candidate)).cloned();
    attempts
        .iter()
        .map(|key| total(key).unwrap_or(Total::Waiting))
        .collect()
}

/// Returns the attempt's final hand-in, or else the answer that the node gets without any scoring.
fn hand_in_to_score(state: &State, site: Site, key: AttemptKey) -> Result<HandIn, Total> {
    let sitting = state.sitting(key.sitting).ok_or(Total::Waiting)?;
    let registered = sitting
        .exam()
        .and_then(|exam| state.registered(exam, key.candidate));
    let is_listed = registered.is_some_and(|row| row.removed.is_none());
    if !(is_listed
        && state.site_of_candidate(sitting.exam(), key.candidate) == Some(site)
        && state.is_unsupervised_sitting(key.sitting))
    {
        return Err(Total::None);
    }
    let may_come =
        || state.closing_of(key.sitting).is_none() && !state.all_terms(sitting).any(|one| one.is_cancelled());
    match state.final_hand_in(key) {
        Some(one)
            if one.sitting == key.sitting && one.may_be_scored(state.was_restored_during(key.sitting)) =>
        {
            Ok(one.hand_in)
        }
        None if may_come() => Err(Total::Waiting),
        _ => Err(Total::None),
    }
}

/// Leaves out a candidate whose hand-in lies in a log that has not arrived. Blocks the thread.
fn of_sitting(
    service: &Service,
    sitting: SittingId,
    hand_ins: &BTreeMap<CandidateId, HandIn>,
) -> Result<Vec<(CandidateId, Total)>, ServiceError> {
    let found = service.centre.read(|state| {
        let one = state.sitting(sitting)?;
        let (exam, paper) = (one.exam()?, one.paper);
        Some((Batch { exam, sitting, paper }, state.is_closed(sitting)))
    });
    let (batch, is_closed) = found.ok_or_else(|| crate::lookup::unknown_sitting(sitting))?;
    let sheets: Vec<Sheet> = if is_closed {
        // The attempts may be evicted, and the signed sheets have the same answers.
        let signed = |state: &State, id| state.sheet(batch.exam, id)?.sheet().ok();
        let all = |state: &State| hand_ins.keys().filter_map(|id| signed(state, *id)).collect();
        service.centre.read(all)
    } else {
        service.centre.load_blocking(sitting)?.read(|state, attempts| {
            let draft = |(id, hand_in): (&CandidateId, &HandIn)| {
                let attempt = attempts.get(*id)?.as_handed_in(*hand_in)?;
                let attempt = SheetAttempt::new(sitting, &attempt, LatePolicy::InTimeOnly)?;
                draft_sheet(state, batch, *id, attempt)
            };
            hand_ins.iter().filter_map(draft).collect()
        })
    };
    // A person decides between answers under review, so they could still change the total.
    let (settled, disputed): (Vec<_>, Vec<_>) = sheets
        .into_iter()
        .partition(|sheet| sheet.attempt(sitting).is_some_and(|one| !one.is_disputed()));
    let mut totals = score(service, batch, &settled, hand_ins)?;
    totals.extend(disputed.iter().map(|sheet| (sheet.candidate, Total::None)));
    Ok(totals)
}

fn draft_sheet(state: &State, batch: Batch, id: CandidateId, attempt: SheetAttempt) -> Option<Sheet> {
    // The draft is never stored, so it needs no secret salts.
    let salts = Salts {
        sheet: Hash::ZERO,
        name: Hash::ZERO,
    };
    let (mut sheet, _) = Sheet::new(id, &state.registration_for_sheet(batch.exam, id)?, salts);
    let corrections = state.door_corrections(state.original_of(batch.sitting).ok()?.id);
    let own = corrections.into_iter().filter(|one| one.candidate == id);
    sheet.correct(&own.map(|one| one.entry).collect::<Vec<_>>());
    sheet.set_attempt(batch.sitting, Some(attempt));
    Some(sheet)
}

/// Scores the sheets as a result does, by the newest key with all rulings. Blocks the thread.
fn score(
    service: &Service,
    Batch { exam, sitting, paper }: Batch,
    sheets: &[Sheet],
    hand_ins: &BTreeMap<CandidateId, HandIn>,
) -> Result<Vec<(CandidateId, Total)>, ServiceError> {
    let ruled = Rulings::of_test(service, exam)?.keys_of(service, exam, paper)?;
    let mut inputs = Inputs::default();
    inputs.keys.push(KeyVersion {
        paper: paper.to_string(),
        version: ruled.follows.0,
        at: service.now(),
        line: String::new(),
        set: ruled.keys,
    });
    let facts = SittingFacts {
        paper: paper.to_string(),
        ..SittingFacts::default()
    };
    inputs.decisions.sittings.insert(sitting, facts);
    let lines: Result<Vec<_>, _> = sheets.iter().map(serde_json::to_vec).collect();
    let lines = lines.map_err(ServiceError::fault)?;
    let table = Table::from_lines(lines.iter().map(Vec::as_slice)).map_err(ServiceError::fault)?;
    let (mut scorer, mut totals) = (Scorer::new(&inputs), Vec::new());
    for entry in table.entries() {
        if let Some((attempt, hand_in)) = entry.attempt(sitting).zip(hand_ins.get(&entry.candidate)) {
            let found = scorer.score(entry, attempt).map_err(ServiceError::fault)?;
            let marks = ProvisionalMarks {
                hand_in: *hand_in,
                marks: found.marks.total.to_string(),
                maximum: found.marks.max.to_string(),
                unmarked: found.undecided,
            };
            totals.push((entry.candidate, Total::Ready(marks)));
        }
    }
    Ok(totals)
}
