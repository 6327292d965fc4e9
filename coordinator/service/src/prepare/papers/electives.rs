//! Checks the electives of a sitting's candidates against its paper. This happens when the sitting is planned and
//! repeatedly afterwards, because registrations and papers change.

use std::collections::BTreeMap;

use ops_api::{Alarm, AlarmKind, AlarmPlace, OtherMaximum, PlanWarning};
use papers::AnswerKey;
use protocol::{
    choices::{Elective, Electives},
    ids::{CandidateId, KeyVersion, PaperRef},
    sitting::Sitting,
};
use rust_decimal::Decimal;

use super::answer_key;
use crate::{Service, ServiceError};

/// The maximum number of unknown electives that are reported. A list with more has an underlying fault, which the
/// first ones already show.
const UNKNOWN_NAMED_MAX: usize = 10;

/// The candidates who chose each combination of electives.
type Groups = BTreeMap<Electives, Vec<CandidateId>>;

pub(crate) fn plan_warnings(service: &Service, plan: &Sitting) -> Result<Vec<PlanWarning>, ServiceError> {
    let groups = groups(service, plan);
    let offered = service
        .centre
        .read(|state| state.electives(plan.paper).cloned().unwrap_or_default());
    let mut unknown: BTreeMap<&Elective, Vec<CandidateId>> = BTreeMap::new();
    for (chosen, candidates) in &groups {
        for elective in chosen.iter().filter(|elective| !offered.0.contains_key(elective)) {
            unknown.entry(elective).or_default().extend(candidates);
        }
    }
    let unknown = unknown.into_iter().take(UNKNOWN_NAMED_MAX);
    let mut warnings: Vec<_> = unknown
        .map(|(elective, all)| PlanWarning::UnknownElective {
            elective: elective.to_string(),
            candidates: all.into(),
        })
        .collect();
    if !offered.is_empty() {
        warnings
            .extend(other_maximum(&first_key(service, plan.paper)?, groups).map(PlanWarning::OtherMaximum));
    }
    Ok(warnings)
}

/// Returns an alarm for each upcoming or open sitting in which electives give some candidates unusual maximum marks. An
/// unknown elective alone raises none, because it may be meant for another paper.
pub(crate) async fn alarms(service: &Service) -> Vec<Alarm> {
    let now = service.now();
    let sittings: Vec<Sitting> = service.centre.read(|state| {
        let is_ahead = |sitting| {
            state
                .all_terms(sitting)
                .any(|terms| now < terms.closes() && !terms.is_cancelled() && !terms.is_withdrawn)
        };
        state
            .sittings()
            .filter(|sitting| state.electives(sitting.paper).is_some() && is_ahead(sitting))
            .filter(|sitting| !state.is_examiners_exam(sitting.exam()))
            .cloned()
            .collect()
    });
    let mut alarms = Vec::new();
    for sitting in sittings {
        let compared = async {
            Ok(other_maximum(
                &first_key(service, sitting.paper)?,
                groups(service, &sitting),
            ))
        };
        let place = AlarmPlace::CENTRE.with_sitting(sitting.id.0, &sitting.title);
        match service
            .caches
            .maxima
            .get(sitting.id, service.feed_version(), compared)
            .await
        {
            Ok(found) => alarms
                .extend(Option::clone(&found).map(|other| Alarm::new(AlarmKind::OtherMaximum(other), place))),
            Err(error) => {
                tracing::warn!(sitting = %sitting.id, error = error.message, "electives could not be compared");
            }
        }
    }
    alarms
}

/// Returns the answer key's first version. Later corrections may drop items and so change the maxima, which no list
/// could fix.
fn first_key(service: &Service, paper: PaperRef) -> Result<AnswerKey, ServiceError> {
    answer_key::of_version(service, paper, KeyVersion(1))
}

/// Groups a sitting's candidates by their electives. It reads the state in chunks, because this is repeated after every
/// release or change on exam day.
fn groups(service: &Service, sitting: &Sitting) -> Groups {
    let (exam, mut groups) = (sitting.exam(), Groups::new());
    for piece in service
        .centre
        .read(|state| state.rostered(sitting))
        .chunks(crate::query::CANDIDATES_AT_ONCE)
    {
        service.centre.read(|state| {
            for one in piece.iter().filter_map(|id| state.entrant(exam, *id)) {
                let chosen = &state.choices_of(&one).electives;
                match groups.get_mut(chosen) {
                    Some(all) => all.push(one.id),
                    None => groups.extend([(chosen.clone(), vec![one.id])]),
                }
            }
        });
    }
    groups
}

/// Returns the candidates whose maximum marks differ from the usual maximum. The usual one is the most frequent among
/// the candidates whose electives add marks to the common sections.
fn other_maximum(key: &AnswerKey, groups: Groups) -> Option<OtherMaximum> {
    let mut by_max: BTreeMap<Decimal, Vec<CandidateId>> = BTreeMap::new();
    for (chosen, candidates) in groups {
        by_max
            .entry(key.max_for(&chosen).normalize())
            .or_default()
            .extend(candidates);
    }
    let common = key.max_for(&Electives::new());
    let usual = by_max
        .iter()
        .filter(|(max, _)| **max > common)
        .max_by_key(|(_, all)| all.len())
        .map(|(max, _)| *max);
    by_max.retain(|max, _| Some(*max) != usual);
    (!by_max.is_empty()).then(|| OtherMaximum {
        maxima: by_max.keys().map(ToString::to_string).collect(),
        candidates: by_max.into_values().flatten().collect::<Vec<_>>().into(),
        usual: usual.map(|max| max.to_string()),
    })
}
