//! Finds what a reader of a sitting's stored scores must know: what has changed since they were computed, and what the
//! board decided about the sitting.

use ops_api::{ScoreWarning, WarningKind};
use papers::plural;
use protocol::{
    amendment::Replacement,
    ids::{AttemptKey, ItemNo, SittingId},
    merge::LatePolicy,
    sitting::Sitting,
    time::Instant,
};
use state::{
    ScoreSetKey, ScriptId, State, Terms,
    irregularities::{Irregularity, Kind},
};

use crate::{
    Service, ServiceError, blocking,
    query::{CANDIDATES_AT_ONCE, shortfalls},
};

/// Returns all warnings about a set, starting with those that make it out of date.
pub(crate) async fn of_set(service: &Service, set: ScoreSetKey) -> Result<Vec<ScoreWarning>, ServiceError> {
    let worker = service.clone();
    let found = async {
        let mut warnings = Vec::from_iter(blocking::run(move || other_answers(&worker, set)).await??);
        service.centre.read(|state| {
            warnings.extend(changed_inputs(state, set));
            warnings.extend(of_board(state, set.sitting));
            warnings.extend(irregular(state, set));
            warnings.extend(undelivered(state, set.sitting, service.now()));
        });
        warnings.sort_by_key(|warning| warning.kind);
        Ok(warnings)
    };
    let version = service.report_version([set.sitting]);
    Ok(service.caches.warnings.get(set, version, found).await?.to_vec())
}

/// Returns a warning if answers count now that are not the scored ones. Blocks the thread.
fn other_answers(service: &Service, set: ScoreSetKey) -> Result<Option<ScoreWarning>, ServiceError> {
    let (sitting, mut count) = (set.sitting, 0);
    let have_logs_grown = service.centre.read(|state| {
        let record = state.score_record(set);
        record.is_none_or(|then| then.inputs.logs != state.score_inputs(sitting).logs)
    });
    let _scores = service.centre.load_scores(sitting)?;
    let loaded = service.centre.load_counted_blocking(sitting)?;
    for some in loaded
        .read(|_, attempts| attempts.candidates())
        .chunks(CANDIDATES_AT_ONCE)
    {
        count += loaded.read(|state, attempts| {
            let mut all = attempts.counting_of(some, set.policy);
            all.retain(|(candidate, attempt)| {
                let candidate = *candidate;
                let digest = state.score(set, candidate).map(|row| row.digest);
                // A decision on an answer under review changes the scored digest too. For such an attempt, it is only
                // known whether the sitting's logs have grown since.
                let is_decided = state
                    .decided_items(AttemptKey { sitting, candidate })
                    .next()
                    .is_some();
                attempt.started.is_some()
                    && digest != Some(attempt.digest(set.policy))
                    && (digest.is_none() || !is_decided || have_logs_grown)
            });
            all.len()
        });
    }
    Ok((count > 0).then(|| {
        let who = plural::counted(count, "candidate has", "candidates have");
        ScoreWarning::new(
            WarningKind::Answers,
            format!("{who} other answers than were scored"),
        )
    }))
}

/// Returns warnings about the answer key, marks, tolerances and decisions that have changed since the scoring.
fn changed_inputs(state: &State, set: ScoreSetKey) -> impl Iterator<Item = ScoreWarning> + use<> {
    let paper = state.sitting(set.sitting).and_then(|one| state.paper(one.paper));
    let now = state.score_inputs(set.sitting);
    let recorded = state.score_record(set).map(|record| record.inputs);
    let has_other_marks =
        recorded.map_or_else(|| is_marked_later(state, set), |then| then.marks != now.marks);
    let then = recorded.unwrap_or(now);
    let changes = [
        (
            paper.is_some_and(|paper| set.key_version < paper.key_version),
            WarningKind::Key,
            "its answer key was corrected",
        ),
        (has_other_marks, WarningKind::Marks, "markers' marks have changed"),
        (
            then.tolerances != now.tolerances,
            WarningKind::Tolerance,
            "a tolerance has changed",
        ),
        (
            then.decisions != now.decisions,
            WarningKind::Decisions,
            "an answer under review was decided",
        ),
    ];
    changes
        .into_iter()
        .filter(|(has_changed, ..)| *has_changed)
        .map(|(_, kind, text)| ScoreWarning::new(kind, text))
}

fn undelivered(state: &State, sitting: SittingId, now: Instant) -> Option<ScoreWarning> {
    let shortfalls = shortfalls::ended(state, state.original_of(sitting).ok()?, now);
    let text = "not all exam servers have delivered it, so there may be more answers";
    (!shortfalls.is_empty()).then(|| ScoreWarning::new(WarningKind::Unheard, text))
}

/// Returns whether a mark was given after the set was finished. It serves sets that have no record of their inputs.
fn is_marked_later(state: &State, set: ScoreSetKey) -> bool {
    let mut sets = state.score_sets(set.sitting);
    let finished = sets
        .find(|(key, _)| *key == set)
        .and_then(|(_, held)| held.finished);
    let mut scripts = state.marked_scripts_from(set.sitting, ItemNo(0), ScriptId(0));
    scripts.any(|(_, _, marks)| marks.given.iter().any(|mark| finished < Some(mark.at)))
}

/// Returns warnings about the board's decisions on a sitting: a withdrawn paper, cancellations, reserves and resits.
pub(crate) fn of_board(state: &State, id: SittingId) -> Vec<ScoreWarning> {
    let Some(sitting) = state.sitting(id) else {
        return Vec::new();
    };
    let places = |of: &Sitting, is_so: fn(&Terms<'_>) -> bool| {
        let names: Vec<String> = state
            .all_terms(of)
            .filter(|terms| {
                is_so(terms) && (terms.site.venue.is_none() || !is_so(&state.terms(of, terms.district)))
            })
            .map(|terms| state.site_name(terms.site))
            .collect();
        (!names.is_empty()).then(|| names.join(", "))
    };
    let mut warnings = Vec::from_iter(withdrawal(state, id));
    let mut warn = |kind, text: String| warnings.push(ScoreWarning::new(kind, text));
    if let Some(places) = places(sitting, |terms| {
        terms.is_cancelled() && (terms.is_selected() || terms.original == terms.planned.id)
    }) {
        warn(WarningKind::Cancelled, format!("it was cancelled in {places}"));
    }
    for reserve in state.reserves_of(id) {
        if let Some(places) = places(reserve, |terms| terms.amendment.reserve == Some(terms.planned.id)) {
            warn(
                WarningKind::Reserve,
                format!(
                    "{places} got the reserve paper {}; who began on it has their results under sitting {}",
                    reserve.paper, reserve.id
                ),
            );
        }
    }
    let own = state.original_of(id).map_or(id, |original| original.id);
    for other in state.sittings_in(state.sitting(own).and_then(Sitting::exam)) {
        match state.replacement(other.id) {
            Some(Replacement::Resit { original, .. }) if other.id == own => warn(
                WarningKind::Resit,
                format!("sitting {own} is a resit of sitting {original}"),
            ),
            Some(Replacement::Resit { original, candidates })
                if *original == own && state.all_terms(other).any(|terms| !terms.is_cancelled()) =>
            {
                warn(
                    WarningKind::Resit,
                    format!(
                        "sitting {} is a resit for {} of its candidates",
                        other.id,
                        candidates.len()
                    ),
                );
            }
            Some(_) | None => {}
        }
    }
    warnings
}

fn withdrawal(state: &State, sitting: SittingId) -> Option<ScoreWarning> {
    let planned = state.sitting(sitting).filter(|one| {
        state
            .all_terms(one)
            .all(|terms| state.ended_early(&terms).is_none())
    });
    let paper = planned?.paper;
    let text = format!(
        "its paper {paper} was withdrawn: {}",
        state.withdrawal(paper)?.reason
    );
    Some(ScoreWarning::new(WarningKind::Withdrawn, text))
}

/// Returns warnings about irregularities that may have affected these scores. In an exam, irregularities from before
/// the latest edition (closing or exception) count as settled.
fn irregular(state: &State, set: ScoreSetKey) -> Vec<ScoreWarning> {
    let exam = state.sitting(set.sitting).and_then(Sitting::exam);
    let settled = exam.and_then(|exam| Some(state.editions(exam).next_back()?.edition.at));
    let matters = |one: &&Irregularity| {
        one.sitting == set.sitting
            && settled.is_none_or(|at| at < one.last)
            && (one.kind != Kind::LateAfterKey || set.policy == LatePolicy::CountLate)
    };
    let all = state.irregularities().filter(matters);
    all.map(|one| ScoreWarning::new(WarningKind::Irregular, one.text()))
        .collect()
}
