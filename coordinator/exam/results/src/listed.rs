//! English descriptions of what people changed after the closing. No computation can judge these changes, so the second
//! officer and the auditor both read them. The lists group similar changes, and never leave a candidate out.

pub mod adjustments;
pub mod manifests;
mod normalisation;
pub mod sheets;

use std::{collections::BTreeMap, fmt::Display};

use exams::{
    Hold, StandingOrders,
    edition::{Edition, Manifest, Scope, Undelivered, UndeliveredSite},
};
use papers::plural;
use protocol::{
    ids::{CandidateId, DistrictId},
    india,
    time::Instant,
    wording::first_few,
};

use crate::{Decisions, Inputs, keys, publication::Publication};

/// The maximum number of candidates that a refusal or a warning names.
const NAMED_MAX: usize = 20;

pub type DistrictNames = BTreeMap<DistrictId, String>;

/// Returns one line for each change since the publication `previous`. `editions` are all of the exam's editions, the
/// oldest first.
pub fn changes(inputs: &Inputs, editions: &[&Manifest], previous: Option<&Publication>) -> Vec<String> {
    let none = Inputs::default();
    let (previous, published) = previous.map_or((&none, 0), |one| (&one.inputs, one.manifest.editions.len()));
    let districts = &editions.iter().flat_map(|one| one.districts.clone()).collect();
    let mut lines = Vec::new();
    for pair in editions.windows(2).skip(published.saturating_sub(1)) {
        let (number, outside) = (pair[1].edition.number, &pair[1].outside_scope);
        lines.push(edition(&pair[1].edition));
        lines.extend((!outside.is_empty()).then(|| {
            format!(
                "edition {number} reaches outside that district, to {}",
                all_of(outside.iter())
            )
        }));
        let differences = manifests::differences(pair[0], pair[1]);
        lines.extend(differences.iter().map(|what| format!("edition {number}: {what}")));
    }
    lines.extend(corrections(inputs, previous));
    for one in inputs.rules.iter().skip(previous.rules.len()) {
        lines.push(format!("rules, by {}, {}: {}", one.by, day(one.at), one.rules));
    }
    lines.extend(normalisation::changes(inputs, previous, editions));
    for (id, facts) in &inputs.decisions.sittings {
        let before = previous.decisions.sittings.get(id);
        if let (None, Some(original)) = (before, facts.reserve_of) {
            lines.push(format!(
                "sitting {id} is a reserve of sitting {original}, on paper {}",
                facts.paper
            ));
        }
        if before.is_none() && !facts.resit.is_empty() {
            lines.push(format!(
                "sitting {id} is a resit on paper {} for {}",
                facts.paper,
                all_of(facts.resit.iter())
            ));
        }
        let is_new = |district| before.is_none_or(|before| !before.cancelled.contains_key(district));
        for (district, reason) in facts.cancelled.iter().filter(|(district, _)| is_new(*district)) {
            lines.push(format!(
                "sitting {id} is cancelled in district {district}: {reason}"
            ));
        }
        lines.extend(venue_changes(*id, facts, before));
    }
    lines.extend(orders(&inputs.decisions, previous.decisions.orders.len()));
    lines.extend(adjustments::since(&inputs.decisions, &previous.decisions));
    lines.extend(marks(inputs, previous));
    lines.extend(deliveries(&inputs.decisions, &previous.decisions, districts));
    lines
}

/// Describes the orders after the first `published`. A reinstatement that lifts disqualifications is preceded by a line
/// that names those candidates.
fn orders(decisions: &Decisions, published: usize) -> Vec<String> {
    let (mut lines, mut standing) = (Vec::new(), StandingOrders::default());
    for (place, one) in decisions.orders.iter().enumerate() {
        if place >= published {
            let approval = format!("by {}, {}: {}", one.by, day(one.at), one.reason);
            let lifted: Vec<_> = one
                .candidates
                .iter()
                .filter(|id| one.kind == Hold::Reinstate && standing.kind(**id) == Some(Hold::Disqualify))
                .collect();
            if !lifted.is_empty() {
                lines.push(format!(
                    "a reinstatement lifts the disqualification of {}, {approval}",
                    all_of(lifted.iter())
                ));
            }
            lines.push(format!(
                "{} of {}, {approval}",
                one.kind,
                all_of(one.candidates.iter())
            ));
        }
        standing.add(one.kind, &one.candidates, ());
    }
    lines
}

/// Returns one line for each site that is newly undelivered, is undelivered for another reason, or has delivered since
/// `before`.
pub fn site_changes(
    now: &[UndeliveredSite],
    before: &[UndeliveredSite],
    districts: &DistrictNames,
) -> Vec<String> {
    let new = now.iter().filter(|one| !before.contains(one));
    let mut lines: Vec<_> = new.map(|one| undelivered(one, districts)).collect();
    let received = before
        .iter()
        .filter(|one| !now.iter().any(|other| other.is_same_site(one)));
    lines.extend(received.map(|one| {
        format!(
            "sitting {}: {} has delivered its answers",
            one.sitting,
            site(one, districts)
        )
    }));
    lines
}

fn deliveries(now: &Decisions, before: &Decisions, districts: &DistrictNames) -> Vec<String> {
    let mut lines = site_changes(&now.undelivered, &before.undelivered, districts);
    if !now.not_received.is_empty() && now.not_received != before.not_received {
        lines.push(format!(
            "the sheets have no answers of {}, who may have sat there",
            all_of(now.not_received.iter())
        ));
    }
    lines.extend(incomplete(now).filter(|_| now.incomplete != before.incomplete));
    lines
}

/// Returns a line that names the candidates whose marks may be too low because their last answers may not have arrived,
/// or `None` if there are none.
pub fn incomplete(decisions: &Decisions) -> Option<String> {
    let whom = all_of(decisions.incomplete.iter());
    (!decisions.incomplete.is_empty()).then(|| {
        format!("the sheets may lack the last answers of {whom}, who began there or had a resit there")
    })
}

/// Describes an undelivered site, such as
/// `sitting 1: Modern College (Pune) has not confirmed that it has delivered all answers`.
pub fn undelivered(one: &UndeliveredSite, districts: &DistrictNames) -> String {
    let what = match &one.state {
        Undelivered::Waiting => "has not confirmed that it has delivered all answers".to_owned(),
        Undelivered::WrittenOff { reason, by, at } => {
            format!("is written off, by {by}, {}: {reason}", day(*at))
        }
        Undelivered::NotAdmitted => {
            "delivered attempts after the closing, which no exception has admitted".to_owned()
        }
    };
    format!("sitting {}: {} {what}", one.sitting, site(one, districts))
}

fn site(one: &UndeliveredSite, districts: &DistrictNames) -> String {
    let district = districts.get(&one.district).cloned();
    let district = district.unwrap_or_else(|| format!("district {}", one.district));
    match one.venue.as_str() {
        "" => district,
        venue => format!("{venue} ({district})"),
    }
}

fn corrections(inputs: &Inputs, previous: &Inputs) -> Vec<String> {
    let mut lines = Vec::new();
    for (before, after) in keys::with_previous(&inputs.keys).skip(previous.keys.len()) {
        let Some(before) = before else { continue };
        let lead = format!(
            "key {} of paper {}, {}",
            after.version,
            after.paper,
            day(after.at)
        );
        for change in keys::changes(&before.set, &after.set) {
            let common = change.mediums.is_empty().then_some(None);
            for medium in change.mediums.iter().map(|one| Some(one.as_str())).chain(common) {
                let keys = [before, after]
                    .map(|one| medium.map_or(one.set.common_rules(), |own| one.set.rules_of(own)));
                let [old, new] = keys.map(|key| change.place.words(key));
                let whom = match medium {
                    None => String::new(),
                    Some("") => " without a medium".into(),
                    Some(medium) => format!(" in medium {medium}"),
                };
                lines.push(format!("{lead}: {}{whom} was {old}, and is {new}", change.place));
            }
        }
    }
    lines
}

fn edition(one: &Edition) -> String {
    let what = match &one.exception {
        None => {
            let sittings: Vec<_> = one.sittings.iter().map(ToString::to_string).collect();
            format!("the closing of sitting {}", sittings.join(", "))
        }
        Some(exception) => {
            let admitted = match &exception.scope {
                Scope::Logs(district) => format!("the late logs of district {district}"),
                Scope::Attempts(all) => format!("the attempts of {}", all_of(all.iter())),
                Scope::LateAnswers(all) => format!("the late answers of {}", all_of(all.iter())),
                Scope::Details(all) => format!("other personal details of {}", all_of(all.iter())),
            };
            format!("an exception for {admitted}: {}", exception.reason)
        }
    };
    format!(
        "edition {} of the sheets, by {}, {}: {what}",
        one.number,
        one.by,
        day(one.at)
    )
}

fn marks(inputs: &Inputs, previous: &Inputs) -> Vec<String> {
    let changed = inputs.marks.iter().filter_map(|one| {
        let what = format!(
            "question {} in sitting {}: had {}, and has {}",
            one.item, one.sitting, one.was?, one.ruling
        );
        Some((one.candidate, what))
    });
    let mut lines: Vec<_> = grouped(changed)
        .map(|(whom, what)| format!("{whom}, {what}"))
        .collect();
    let is_new = |one: &&crate::Mark| {
        let published = previous
            .marks
            .binary_search_by_key(&one.place(), crate::Mark::place);
        one.was.is_none() && !published.is_ok_and(|place| previous.marks[place].ruling == one.ruling)
    };
    if let new @ 1.. = inputs.marks.iter().filter(is_new).count() {
        lines.push(format!(
            "people have marked or decided {}; marks.jsonl has each",
            plural::counted(new, "answer", "answers")
        ));
    }
    lines
}

/// Groups the candidates by change, and returns pairs of the formatted candidates and the change. The smallest groups
/// come first, because a rare change is the most likely to be unusual.
pub fn grouped(
    changes: impl IntoIterator<Item = (CandidateId, String)>,
) -> impl Iterator<Item = (String, String)> {
    let mut groups = BTreeMap::<String, Vec<CandidateId>>::new();
    for (id, what) in changes {
        groups.entry(what).or_default().push(id);
    }
    let mut groups = Vec::from_iter(groups);
    groups.sort_by_key(|(_, whom)| whom.len());
    groups.into_iter().map(|(what, whom)| (all_of(whom.iter()), what))
}

/// Formats a complete list of candidates, such as `candidate 7` or `3 candidates (7, 8, 9)`.
pub fn all_of(all: impl ExactSizeIterator<Item: Display>) -> String {
    candidates(all, usize::MAX)
}

/// Formats a shortened list of candidates for a refusal or a warning, such as `candidate 7` or
/// `300 candidates (7, 8, … and 280 more)`.
pub fn some_of(all: impl ExactSizeIterator<Item: Display>) -> String {
    candidates(all, NAMED_MAX)
}

fn candidates(all: impl ExactSizeIterator<Item: Display>, named_max: usize) -> String {
    let count = all.len();
    let named = first_few(all, named_max);
    match count {
        1 => format!("candidate {named}"),
        _ => format!("{count} candidates ({named})"),
    }
}

/// Describes the cancellations at single venues, and the entries of `began_at`, that `facts` has and `before` lacks.
fn venue_changes(
    id: protocol::ids::SittingId,
    facts: &crate::SittingFacts,
    before: Option<&crate::SittingFacts>,
) -> Vec<String> {
    let cancelled = facts
        .cancelled_at
        .iter()
        .skip(before.map_or(0, |before| before.cancelled_at.len()));
    let cancelled = cancelled.map(|((district, venue), reason)| {
        format!("sitting {id} is cancelled at {venue} in district {district}: {reason}")
    });
    let moved = facts
        .began_at
        .iter()
        .filter(|(who, _)| before.is_none_or(|before| !before.began_at.contains_key(who)));
    let moved = moved.map(|(who, (district, venue))| {
        let venue = if venue.is_empty() {
            "the district's exam servers"
        } else {
            venue
        };
        format!(
            "candidate {who} began sitting {id} at {venue} in district {district}, and has another seat since"
        )
    });
    cancelled.chain(moved).collect()
}

/// Formats the date of `at` in Indian time, such as `29 December 2026`.
pub fn day(at: Instant) -> String {
    let offset = jiff::tz::Offset::from_seconds(india::OFFSET_SECONDS).unwrap_or(jiff::tz::Offset::UTC);
    let at = jiff::Timestamp::from_millisecond(at.0).unwrap_or_default();
    offset.to_datetime(at).strftime("%-d %B %Y").to_string()
}
