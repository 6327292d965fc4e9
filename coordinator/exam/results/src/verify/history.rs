//! Checks that keys, sittings, rules, orders and marks begin with what the board had signed before, and that each change since is listed.

use exams::Stage;
use protocol::hash::Hash;

use super::{
    edition::Edition,
    report::{FaultKind, Report},
};
use crate::{
    Inputs, Mark, Ruling, Table, keys,
    publication::{ListedKey, Manifest, Publication},
};

pub(super) fn check_keys(report: &mut Report, publication: &Publication, editions: &[Edition<'_>]) {
    let (manifest, versions) = (&publication.manifest, &publication.inputs.keys);
    let closed = || {
        editions
            .iter()
            .flat_map(|one| one.proof.manifest.sittings.values())
    };
    let all = keys::with_previous(versions)
        .zip(ListedKey::all(versions))
        .zip(&manifest.keys);
    for (((before, one), found), listed) in all {
        let (paper, version) = (&one.paper, one.version);
        let unlisted = found
            .changes
            .iter()
            .filter(|change| !listed.changes.contains(change));
        let unlisted: Vec<_> = unlisted.map(|change| change.place.to_string()).collect();
        let at_closing = closed().find(|sitting| sitting.paper == *paper);
        let mut whole = [&one.set.common].into_iter().chain(one.set.mediums.values());
        let why = match before {
            None if at_closing.is_none_or(|sitting| sitting.key_hash != found.hash) => {
                "is not the key that the closing signed, and no key correction is listed".to_owned()
            }
            Some(before) if !whole.all(|key| keys::has_same_shape(&before.set.common, key)) => {
                "has other questions, sections or electives".to_owned()
            }
            _ if !unlisted.is_empty() => format!("changes {}, which is not listed", unlisted.join(", ")),
            _ if found != *listed => "is not what the manifest says of it".to_owned(),
            _ if manifest.papers.get(paper) != at_closing.map(|sitting| &sitting.sealed) => {
                "is for another sealed paper than the closing's".to_owned()
            }
            _ => continue,
        };
        report.fault(
            FaultKind::UnlistedKeyChange,
            format!("key {version} of paper {paper} {why}"),
        );
    }
    report
        .checked
        .push("each answer key is the closing's, with only the listed key corrections".into());
}

/// Puts each removed candidate whom an order reinstates at the top of the report. They would be easy to overlook in a
/// long reinstatement order.
pub(super) fn list_readmitted(report: &mut Report, inputs: &Inputs, table: &Table) {
    let reinstated = inputs.decisions.readmitted();
    for one in table
        .entries()
        .iter()
        .filter(|one| one.removed && reinstated.contains(&one.candidate))
    {
        report.list_first(format!(
            "candidate {} was taken out of the exam or was never in it, and an order reinstates them",
            one.candidate
        ));
    }
}

pub(super) fn check_sittings(report: &mut Report, inputs: &Inputs, editions: &[Edition<'_>]) {
    let closed_at = editions.first().map(|one| one.proof.manifest.edition.at);
    if inputs
        .decisions
        .closed_at
        .is_some_and(|said| Some(said) != closed_at)
    {
        report.fault(
            FaultKind::UnlistedChange,
            "the time of the closing is not the one that edition 1 signed".into(),
        );
    }
    let own = inputs.decisions.sittings.iter().map(|(id, one)| (id, &one.paper));
    // Check against every edition, because the observer may have only the first.
    let fits = |edition: &Edition<'_>| {
        let mut closed = edition.proof.manifest.sittings.iter();
        closed.all(|(id, one)| {
            inputs
                .decisions
                .sittings
                .get(id)
                .is_some_and(|own| own.paper == one.paper)
        })
    };
    let last = editions
        .last()
        .into_iter()
        .flat_map(|one| &one.proof.manifest.sittings);
    if !own.eq(last.map(|(id, one)| (id, &one.paper))) || !editions.iter().all(fits) {
        report.fault(
            FaultKind::UnlistedChange,
            "the sittings or their papers are not those that were closed".into(),
        );
    }
}

/// Lists the sites that an edition signed as undelivered and the publication counts as delivered. Only the board's logs
/// can show that their answers arrived.
pub(super) fn check_deliveries(report: &mut Report, publication: &Publication, editions: &[Edition<'_>]) {
    let mut listed = crate::Decisions::default();
    for edition in editions {
        let (number, signed) = (edition.number(), &edition.proof.manifest);
        if signed.format > publication.manifest.format {
            let text = format!(
                "edition {number} of the sheets has a newer format than the publication, which so hides what it adds"
            );
            report.fault(FaultKind::UnlistedChange, text);
        }
        for one in &signed.undelivered {
            if !publication.inputs.decisions.lists_site_of(one) && !listed.lists_site_of(one) {
                let then = crate::listed::undelivered(one, &signed.districts);
                report.listed.push(format!(
                    "at edition {number}, {then}. The publication counts it as delivered"
                ));
                listed.undelivered.push(one.clone());
            }
        }
    }
}

/// Compares the chains of two publications, and reports any fork. Returns whether `other` is a predecessor of `own`.
pub(super) fn check_chain(report: &mut Report, own: &Manifest, (other, its_root): (&Manifest, Hash)) -> bool {
    let (number, its_number) = (own.heading.number, other.heading.number);
    if (&own.exam, &own.key) != (&other.exam, &other.key) {
        report.fault(
            FaultKind::Signature,
            "the other publication is of another exam or key".into(),
        );
        return false;
    }
    let roots = |manifest: &Manifest, root| [manifest.heading.previous.as_slice(), &[root]].concat();
    let (roots, its_roots) = (roots(own, report.root), roots(other, its_root));
    let fork = (1..)
        .zip(roots.iter().zip(&its_roots))
        .find(|(_, (one, other))| one != other);
    if roots.len() != number as usize || its_roots.len() != its_number as usize {
        report.fault(
            FaultKind::SameNumber,
            "a publication does not name all that came before it".into(),
        );
    } else if let Some((number, (one, other))) = fork {
        let text = format!(
            "the board has signed two publications with the number {number}: the roots {one} and {other}. Keep both"
        );
        report.fault(FaultKind::SameNumber, text);
    } else if its_number < number {
        report
            .checked
            .push(format!("it continues publication {its_number}"));
        return true;
    } else {
        report.unchecked.push(format!(
            "whether it continues an earlier publication: the other one has the number {its_number}"
        ));
    }
    false
}

pub(super) fn check_previous(report: &mut Report, own: &Publication, (previous, root): (&Publication, Hash)) {
    if !check_chain(report, &own.manifest, (&previous.manifest, root)) {
        return;
    }
    let (now, then, number) = (&own.inputs, &previous.inputs, previous.manifest.heading.number);
    let keeps_sitting = |(id, then): (_, &crate::SittingFacts)| {
        now.decisions
            .sittings
            .get(id)
            .is_some_and(|now| now.continues(then))
    };
    for (is_kept, kind, what) in [
        (
            own.manifest.editions.starts_with(&previous.manifest.editions),
            FaultKind::UnlistedException,
            "editions of the sheets",
        ),
        (
            own.manifest.keys.starts_with(&previous.manifest.keys),
            FaultKind::UnlistedKeyChange,
            "answer keys",
        ),
        (
            now.rules.starts_with(&then.rules),
            FaultKind::UnlistedChange,
            "rules",
        ),
        (
            now.decisions.orders.starts_with(&then.decisions.orders),
            FaultKind::UnlistedChange,
            "orders to withhold, disqualify or reinstate",
        ),
        (
            now.decisions
                .adjustments
                .as_slice()
                .starts_with(then.decisions.adjustments.as_slice()),
            FaultKind::UnlistedChange,
            "annulments, awards and revocations",
        ),
        (
            then.decisions.sittings.iter().all(keeps_sitting),
            FaultKind::UnlistedChange,
            "resits and cancellations",
        ),
    ] {
        if !is_kept {
            report.fault(
                kind,
                format!(
                    "the {what} of publication {number} were changed or left out, and that is not listed"
                ),
            );
        }
    }
    let is_final = |manifest: &Manifest| matches!(manifest.heading.stage, Stage::Final | Stage::Correction);
    if is_final(&previous.manifest) && matches!(own.manifest.heading.stage, Stage::Interim | Stage::Final) {
        let text = format!(
            "publication {number} was final, and this one replaces it without calling itself a revised result"
        );
        report.fault(FaultKind::UnlistedChange, text);
    }
    check_marks(report, (now, then), number);
}

/// Checks that every manual mark that changed since publication `number` is listed. A mark's `was` refers only to the
/// immediately preceding publication. So if `number` is older than that, the differences are added to the report
/// instead.
fn check_marks(report: &mut Report, (now, then): (&Inputs, &Inputs), number: u32) {
    let is_next = number + 1 == report.number;
    if !is_next {
        report
            .unchecked
            .push("whether all changed marks are listed: that takes the publication just before it".into());
    }
    for then in then.marks.iter().filter(|one| one.ruling != Ruling::default()) {
        let found = now
            .marks
            .binary_search_by_key(&then.place(), Mark::place)
            .ok()
            .map(|place| &now.marks[place]);
        let (id, item, ruling) = (then.candidate, then.item, found.map_or_default(|now| now.ruling));
        let words = || {
            format!(
                "candidate {id} had {} for question {item} and has {ruling}",
                then.ruling
            )
        };
        if is_next && found.map(|now| now.was.unwrap_or(now.ruling)) != Some(then.ruling) {
            report.fault(
                FaultKind::UnlistedChange,
                format!("{}, and that is not listed", words()),
            );
        } else if !is_next && ruling != then.ruling {
            report
                .listed
                .push(format!("since publication {number}: {}", words()));
        }
    }
}
