//! Gathers the inputs of an exam's result from the state: keys, marks, rules and orders. Everything here blocks the
//! thread.
//!
//! [`State::result_fingerprint`] must cover whatever is read here, or a change after the final result goes unnoticed.

use std::{collections::BTreeMap, sync::Arc};

use papers::{AnswerKey, Key, KeySet};
use protocol::{
    amendment::Replacement,
    exam::ExamId,
    hash::Hash,
    ids::{AttemptKey, CandidateId, ItemNo, KeyVersion, PaperRef, SittingId},
    merge::LatePolicy,
    site::Site,
};
use results::{
    Adjustment, Adjustments, Decisions, Effect, Inputs, Mark, Order, Points, RulesVersion, Ruling,
    SittingFacts, keys,
};
use state::{
    State,
    results::{AdjustmentEffect, Approved},
};

use super::{sheets::Sheets, stored};
use crate::{
    Service, ServiceError, lookup, mark::scripts::Scripts, prepare::questions, query::CANDIDATES_AT_ONCE,
};

type Rulings = BTreeMap<(CandidateId, SittingId, ItemNo), Ruling>;

/// The version number of a key that the state does not have. No publication may contain one.
pub(super) const UNSTORED: u16 = u16::MAX;

/// Returns the current inputs, with the rulings that are not written into a test's keys yet. If `instead` is given, it
/// replaces its paper's answer key, and manual marks are scaled to it.
pub(crate) fn current(
    service: &Service,
    sheets: &Sheets,
    instead: Option<&KeySet>,
) -> Result<Inputs, ServiceError> {
    let exam = sheets.exam;
    let mut inputs = decided(service, exam)?;
    let closed = sheets.manifest().sittings.iter();
    inputs.decisions.sittings = service.centre.read(|state| {
        closed
            .map(|(id, one)| (*id, facts(state, sheets, *id, &one.paper)))
            .collect()
    });
    let previous = stored::last(service, exam)?;
    // These are read before the stored keys, so that a key which the leader writes in between is not missed.
    let ruled = questions::rulings::unwritten(service, exam)?.into_iter();
    inputs.keys = key_versions(service, sheets, previous.as_ref().map(|one| &one.inputs))?;
    let unstored = ruled.map(|one| one.keys).chain(instead.cloned());
    inputs.keys.extend(unstored.map(|set| keys::KeyVersion {
        paper: set.common.paper.to_string(),
        version: UNSTORED,
        at: service.now(),
        line: String::new(),
        set,
    }));
    let mut rulings = Rulings::new();
    for (sitting, facts) in &inputs.decisions.sittings {
        if let Some(set) = inputs.key(&facts.paper) {
            add_rulings(service, sheets, (*sitting, &set.common), &mut rulings)?;
        }
    }
    let mark = |((candidate, sitting, item), ruling)| Mark {
        candidate,
        sitting,
        item,
        ruling,
        was: None,
    };
    inputs.marks = rulings.into_iter().map(mark).collect();
    if let Some(previous) = &previous {
        inputs.continue_from(&previous.inputs);
    }
    super::scale::add(
        service,
        sheets,
        previous.as_ref().map(|one| &one.inputs),
        &mut inputs,
    )?;
    let (closed_at, orders) = (sheets.editions[0].manifest.edition.at, &inputs.decisions.orders);
    let has_earlier =
        orders.iter().any(|one| one.at < closed_at) && service.centre.read(State::current_format) >= 2;
    inputs.decisions.closed_at = (has_earlier || inputs.signed_scale().is_some()).then_some(closed_at);
    super::undelivered::add(service, sheets, &mut inputs.decisions)?;
    Ok(inputs)
}

/// Returns only the rules and the orders, which are available even while the exam is open.
pub(super) fn rules_and_orders(
    service: &Service,
    exam: ExamId,
) -> Result<(Vec<RulesVersion>, Decisions), ServiceError> {
    let mut inputs = decided(service, exam)?;
    if let Some(previous) = stored::last(service, exam)? {
        inputs.continue_from(&previous.inputs);
    }
    Ok((inputs.rules, inputs.decisions))
}

/// Returns an exam's annulments, awards of marks and revocations, even before it is closed. Published ones come first,
/// so that a centre restored from a backup keeps them and their numbers.
pub(crate) fn adjustments_of(service: &Service, exam: ExamId) -> Result<Adjustments, ServiceError> {
    let published = stored::last(service, exam)?.map(|one| one.inputs.decisions.adjustments.clone());
    let own: Vec<_> = service
        .centre
        .read(|state| state.adjustments_of(exam).cloned().collect());
    continued(published.unwrap_or_default(), own)
}

fn continued(
    mut all: Adjustments,
    own: Vec<Approved<state::results::Adjustment>>,
) -> Result<Adjustments, ServiceError> {
    for one in own {
        let one = signed_form(&all, one)?;
        if !all.as_slice().contains(&one) {
            all.push(one).map_err(ServiceError::fault)?;
        }
    }
    Ok(all)
}

/// Converts a stored order to the form in which a publication lists it after the `earlier` orders. A revocation is
/// resolved to the number that its target has in `earlier`.
pub(super) fn signed_form(
    earlier: &Adjustments,
    order: Approved<state::results::Adjustment>,
) -> Result<Adjustment, ServiceError> {
    let effect = match order.value.effect {
        AdjustmentEffect::Annul {
            sitting,
            place,
            candidates,
        } => Effect::Annul {
            sitting,
            place,
            candidates,
        },
        AdjustmentEffect::Award(each) => {
            Effect::Award(each.into_iter().map(|(id, steps)| (id, Points(steps))).collect())
        }
        AdjustmentEffect::Revoke { number, digest } => {
            let mut likeliest_first = earlier.get(number).into_iter().chain(earlier.all());
            let ended = likeliest_first.find(|one| one.order.digest() == digest);
            Effect::Revoke(
                ended
                    .ok_or_else(|| ServiceError::fault("a revocation names an order that the exam lacks"))?
                    .number,
            )
        }
    };
    Ok(Adjustment {
        effect,
        reason: order.value.reason,
        by: order.by,
        at: order.at,
    })
}

fn decided(service: &Service, exam: ExamId) -> Result<Inputs, ServiceError> {
    let (rules, orders): (Vec<_>, Vec<_>) = service.centre.read(|state| {
        (
            state.rules_of(exam).cloned().collect(),
            state.orders_of(exam).cloned().collect(),
        )
    });
    let rules = rules.into_iter().map(|one| {
        Ok(RulesVersion {
            rules: serde_json::from_str(&one.value).map_err(ServiceError::fault)?,
            by: one.by,
            at: one.at,
        })
    });
    let orders = orders.into_iter().map(|one| Order {
        kind: one.value.kind,
        candidates: one.value.candidates,
        reason: one.value.reason,
        by: one.by,
        at: one.at,
    });
    Ok(Inputs {
        rules: rules.collect::<Result<_, ServiceError>>()?,
        decisions: Decisions {
            salt: Hash(
                service
                    .cluster_key
                    .mac("pariksha decisions salt v1", &exam.0.to_string())
                    .into(),
            ),
            orders: orders.collect(),
            adjustments: adjustments_of(service, exam)?,
            ..Decisions::default()
        },
        ..Inputs::default()
    })
}

fn facts(state: &State, sheets: &Sheets, id: SittingId, paper: &str) -> SittingFacts {
    let terms = || {
        state
            .sitting(id)
            .into_iter()
            .flat_map(|one| state.district_terms(one))
    };
    let cancelled = terms().filter_map(|terms| Some((terms.district, terms.amendment.cancelled.clone()?)));
    let place = |site: Site| {
        (
            site.district,
            exams::fold(state.venue_name(site).unwrap_or_default()),
        )
    };
    let venues = state
        .sitting(id)
        .into_iter()
        .flat_map(|one| state.venue_terms(one));
    let cancelled_at = venues.filter_map(|terms| {
        let (own, district) = (
            &terms.amendment.cancelled,
            &state.terms(terms.planned, terms.district).amendment.cancelled,
        );
        own.clone()
            .filter(|_| own != district)
            .map(|why| (place(terms.site), why))
    });
    let mut facts = SittingFacts {
        paper: paper.to_owned(),
        reserve_of: state.replacement(id).and_then(Replacement::reserve_of),
        resit: state
            .replacement(id)
            .and_then(Replacement::candidates)
            .cloned()
            .unwrap_or_default(),
        cancelled: cancelled.collect(),
        cancelled_at: cancelled_at.collect(),
        began_at: BTreeMap::new(),
    };
    if facts.cancelled.is_empty() && facts.cancelled_at.is_empty() {
        return facts;
    }
    let original = state.original_of(id).map_or(id, |one| one.id);
    let mut serving = BTreeMap::new();
    for entry in sheets
        .table
        .entries()
        .iter()
        .filter(|entry| entry.attempt(id).is_some_and(|one| one.place.is_none()))
    {
        let (district, venue) = (entry.registered.district, &entry.registered.venue);
        let seat = serving.entry((district, venue));
        let seat = *seat.or_insert_with(|| state.site_serving(Some(sheets.exam), district, venue));
        let began = state
            .began_at(original, entry.candidate)
            .filter(|began| *began != seat);
        let is_cancelled = |district, venue: &str| facts.cancellation(district, venue).is_some();
        let differs =
            |began: &results::VenueKey| is_cancelled(began.0, &began.1) != is_cancelled(district, venue);
        if let Some(began) = began.map(place).filter(differs) {
            facts.began_at.insert(entry.candidate, began);
        }
    }
    facts
}

/// Returns the versions of each unsealed answer key, starting from the version that was signed at the closing. The key
/// of an unused reserve paper is omitted even after a later exam has unsealed it, unless it is already in this exam's
/// `published` inputs.
fn key_versions(
    service: &Service,
    sheets: &Sheets,
    published: Option<&Inputs>,
) -> Result<Vec<keys::KeyVersion>, ServiceError> {
    let mut papers = BTreeMap::<PaperRef, (KeyVersion, u32)>::new();
    for one in sheets
        .editions
        .iter()
        .flat_map(|one| one.manifest.sittings.values())
    {
        papers
            .entry(lookup::paper_ref(&one.paper)?)
            .or_insert((one.key_version, 0))
            .1 += one.attempts;
    }
    let mut versions = Vec::new();
    for (paper, (first, attempts)) in papers {
        let owner = service
            .centre
            .read(|state| state.exam_of_paper(paper).map(ExamId::of));
        let was_published = published.is_some_and(|inputs| inputs.key(&paper.to_string()).is_some());
        if attempts == 0 && owner != Some(sheets.exam) && !was_published {
            continue;
        }
        match service.centre.read(|state| state.sealed_by_exam(paper)) {
            Some(why) if attempts > 0 => return Err(ServiceError::forbidden(why)),
            Some(_) => continue,
            None => {}
        }
        let row = |number| {
            service
                .centre
                .read(|state| Some((number, state.answer_key(paper, KeyVersion(number))?.clone())))
        };
        for (number, row) in (first.0..=u16::MAX).map_while(row) {
            let line = service
                .cluster_key
                .key_line(paper, &row.wrapped)
                .map_err(ServiceError::fault)?;
            versions.push(keys::KeyVersion::new(number, row.since, line).map_err(ServiceError::fault)?);
        }
    }
    Ok(versions)
}

/// Adds one sitting's manual marks and review decisions to `rulings`.
fn add_rulings(
    service: &Service,
    sheets: &Sheets,
    (sitting, key): (SittingId, &AnswerKey),
    rulings: &mut Rulings,
) -> Result<(), ServiceError> {
    const POLICY: LatePolicy = LatePolicy::InTimeOnly;
    let decided = service.centre.read(|state| state.decided_candidates(sitting));
    if decided.is_empty() && !key.items.values().any(|item| matches!(item.key, Key::ByHand)) {
        return Ok(());
    }
    let loaded = Arc::new(service.centre.load_counted_blocking(sitting)?);
    let scripts = Scripts::new(&loaded, &service.cluster_key, key);
    for some in sheets.table.entries().chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            for (id, attempt) in some
                .iter()
                .filter_map(|one| Some((one.candidate, one.attempt(sitting)?)))
            {
                for (item, _) in scripts.items() {
                    if let [Some(response)] = &*attempt.answers(item)
                        && let Some(marks) = scripts.mark_of(state, id, item, response)
                    {
                        rulings.entry((id, sitting, item)).or_default().marks = Some(marks.normalize());
                    }
                }
            }
        });
    }
    for candidate in decided
        .into_iter()
        .filter(|id| sheets.table.place_of(*id).is_some())
    {
        loaded.read(|state, attempts| {
            let (given, resolved) = (attempts.get(candidate)?, attempts.counting(candidate, POLICY)?);
            let of = AttemptKey { sitting, candidate };
            for item in state.decided_items(of) {
                let made = given
                    .counting(POLICY)
                    .register(item)
                    .and_then(|held| state.decision(of, item, held));
                if let Some(state::Ruling::Answer(place)) = made.map(|made| &made.decision.ruling) {
                    rulings.entry((candidate, sitting, item)).or_default().answer = Some(*place);
                }
            }
            for (item, marks) in scripts.marks(state, candidate, &resolved, POLICY) {
                rulings.entry((candidate, sitting, item)).or_default().marks = Some(marks.normalize());
            }
            Some(())
        });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use protocol::time::Instant;

    use super::*;

    fn order(effect: AdjustmentEffect) -> Approved<state::results::Adjustment> {
        let value = state::results::Adjustment {
            effect,
            reason: "Court".into(),
        };
        Approved {
            value,
            by: "ops".into(),
            at: Instant(1),
        }
    }

    #[test]
    fn a_revocation_keeps_its_order_when_a_restored_centre_takes_a_publication_back() {
        let award = |id| order(AdjustmentEffect::Award([(CandidateId(id), 10_000)].into()));
        let revoke = |all: &Adjustments, number| {
            order(AdjustmentEffect::Revoke {
                number,
                digest: all.get(number).unwrap().order.digest(),
            })
        };
        let awarded = |all: &Adjustments| [1, 2, 3].map(|id| all.marks_for(CandidateId(id)).is_some());
        let published = continued(Adjustments::default(), vec![award(1), award(2)]).unwrap();

        // The backup has only the first award, so the restored centre assigns the number 2 again.
        let mut own = vec![award(1), award(3)];
        own.push(revoke(
            &continued(Adjustments::default(), own.clone()).unwrap(),
            2,
        ));
        let taken_back = continued(published, own.clone()).unwrap();
        assert_eq!(awarded(&taken_back), [true, true, false]);
        assert_eq!(taken_back.as_slice()[3].effect, Effect::Revoke(3));

        own.push(revoke(&taken_back, 2));
        let next = continued(taken_back, own).unwrap();
        assert_eq!((awarded(&next), next.as_slice().len()), ([true, false, false], 5));
    }
}
