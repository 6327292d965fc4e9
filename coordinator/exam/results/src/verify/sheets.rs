//! Checks the editions of the sheets: that each is the one that was signed, and that an exception changes only what it says.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    chain::{Chain, ChainFault},
    edition::Scope,
    sheet::Sheet,
};
use protocol::{
    ids::{CandidateId, SittingId},
    limits::ITEMS_MAX,
};
use serde::Deserialize;

use super::{
    edition::{Edition, EditionFiles, lines},
    report::{FaultKind, Report},
};
use crate::{
    Decisions, Error,
    listed::sheets::{differences, differences_beside_attempts, is_routine},
    publication::{ListedEdition, Manifest, parse},
};

type Lines<'a> = BTreeMap<CandidateId, &'a [u8]>;

/// The report's line about one replaced sheet. The variant decides where in the report it goes.
enum Change {
    /// A change that the edition's purpose does not explain.
    Unusual(String),
    /// A change that the edition may make, but that people must judge sheet by sheet.
    Single(String),
    /// A change that late logs or a resit make to many sheets alike.
    Routine(String),
}

/// Returns the editions that the manifest lists, and checks that they form an unbroken chain under its key.
pub(super) fn editions<'a>(
    report: &mut Report,
    manifest: &Manifest,
    files: &'a [EditionFiles],
) -> Result<Vec<Edition<'a>>, Error> {
    let mut found = Edition::all(files, "an edition of the sheets")?;
    found.dedup_by(|one, before| one.proof == before.proof);
    let mut all = Vec::new();
    for (number, listed) in (1..).zip(&manifest.editions) {
        let exact = found
            .iter()
            .position(|one| ListedEdition::of(&one.proof) == *listed);
        let missing = || {
            Error(format!(
                "the folder lacks edition {number} of the sheets; take a complete copy"
            ))
        };
        let place = exact
            .or_else(|| found.iter().position(|one| one.number() == number))
            .ok_or_else(missing)?;
        if exact.is_none() {
            let text = format!("edition {number} of the sheets is not the one that the publication lists");
            report.fault(FaultKind::ChangedSheet, text);
        }
        all.push(found.remove(place));
    }
    for one in found {
        let text = format!(
            "the folder has an edition {} of the sheets that the publication does not list",
            one.number()
        );
        report.fault(FaultKind::UnlistedException, text);
    }
    let Some(last) = all.last().map(|one| &one.proof.manifest) else {
        return Err(Error("the publication lists no closing".into()));
    };
    if (&last.title, &last.board) != (&manifest.title, &manifest.board) {
        report.fault(
            FaultKind::UnlistedChange,
            "the exam's title or its board is not the closing's".into(),
        );
    }
    check_chain(report, manifest, &all);
    Ok(all)
}

fn check_chain(report: &mut Report, manifest: &Manifest, all: &[Edition<'_>]) {
    let mut chain = Chain::new(&manifest.exam, &manifest.key);
    for (number, one) in (1u32..).zip(all) {
        for fault in chain.append(&one.proof) {
            let (kind, text) = match fault {
                ChainFault::OtherKey | ChainFault::OtherExam => (
                    FaultKind::Signature,
                    format!("edition {number} of the sheets is of another exam or key"),
                ),
                ChainFault::NotNext => (
                    FaultKind::UnlistedException,
                    format!(
                        "edition {} of the sheets does not continue the one listed before it: an exception is left out",
                        one.number()
                    ),
                ),
                ChainFault::ClosedAgain(sitting) => (
                    FaultKind::UnlistedException,
                    format!(
                        "edition {number} closes sitting {sitting} again, which is an exception that is not listed as one"
                    ),
                ),
            };
            report.fault(kind, text);
        }
    }
}

/// Checks each edition's sheets, lists what later editions change, and returns each candidate's latest sheet as its
/// line.
pub(super) fn counting<'a>(
    report: &mut Report,
    (editions, kept): (&[Edition<'a>], &[Edition<'_>]),
    decisions: &Decisions,
) -> Result<Vec<&'a [u8]>, Error> {
    let mut counting = Lines::new();
    for (place, one) in editions.iter().enumerate() {
        let number = one.number();
        let missing = || {
            Error(format!(
                "the sheets of edition {number} are missing; take a complete copy"
            ))
        };
        let text = one.sheets.ok_or_else(missing)?;
        let (own, fits) = (
            by_number(text)?,
            one.proof.check_sheets(lines(text).map(<[u8]>::to_vec)),
        );
        if let Err(why) = &fits {
            let kind = match own.len().cmp(&(one.proof.manifest.sheets as usize)) {
                std::cmp::Ordering::Greater => FaultKind::AddedCandidate,
                std::cmp::Ordering::Less => FaultKind::MissingCandidate,
                std::cmp::Ordering::Equal => FaultKind::ChangedSheet,
            };
            report.fault(kind, format!("edition {number}: {why}"));
        }
        let other = kept.iter().find(|other| other.number() == number);
        if let Some(other) = other.filter(|other| fits.is_err() || other.proof.root != one.proof.root) {
            compare_with_kept(report, &own, other)?;
        }
        // From format 2 on, an edition's manifest must list the candidates outside its scope. A board that has once
        // used format 2 cannot escape that by going back to format 1.
        let must_sign = editions[..=place]
            .iter()
            .any(|one| one.proof.manifest.format >= 2);
        let signed: BTreeSet<_> = one.proof.manifest.outside_scope.iter().collect();
        let mut routine = Vec::new();
        for (id, line) in own {
            let before = counting.insert(id, line);
            if place > 0 {
                let (mut before, after) = (before.map(sheet).transpose()?, sheet(line)?);
                if let Some(before) = before.as_mut().filter(|_| one.proof.manifest.format >= 2) {
                    before.fix_places();
                }
                check_admitted(report, one, before.clone(), &after);
                if must_sign && !signed.contains(&id) {
                    check_within_scope(report, one, before.as_ref(), &after);
                }
                match change(one, decisions, before.as_ref(), &after) {
                    Some(Change::Unusual(line)) => report.list_first(line),
                    Some(Change::Single(line)) => report.listed.push(line),
                    Some(Change::Routine(line)) => routine.push(line),
                    None => {}
                }
            }
        }
        report.list(
            routine,
            &format!("sheets have routine changes in edition {number}"),
        );
    }
    report.checked.push(format!(
        "all {} sheets are those that were signed",
        counting.len()
    ));
    Ok(counting.into_values().collect())
}

pub(super) fn by_number(text: &[u8]) -> Result<Lines<'_>, Error> {
    #[derive(Deserialize)]
    struct Numbered {
        candidate: CandidateId,
    }
    let mut all = Lines::new();
    for line in lines(text) {
        let Numbered { candidate } = parse("a sheet", line)?;
        if all.insert(candidate, line).is_some() {
            return Err(Error(format!(
                "candidate {candidate} has two sheets in one edition"
            )));
        }
    }
    Ok(all)
}

/// Reports whose sheets differ from the observer's copy from the closing day, if `kept` includes the sheets.
fn compare_with_kept(report: &mut Report, own: &Lines<'_>, kept: &Edition<'_>) -> Result<(), Error> {
    let is_signed = |text: &&[u8]| kept.proof.check_sheets(lines(text).map(<[u8]>::to_vec)).is_ok();
    let Some(text) = kept.sheets.filter(is_signed) else {
        let number = kept.number();
        report.unchecked.push(format!(
            "whose sheets differ in edition {number}: that takes the sheets of the closing day"
        ));
        return Ok(());
    };
    let then = by_number(text)?;
    for id in own.keys().chain(then.keys()).collect::<BTreeSet<_>>() {
        match (then.get(id), own.get(id)) {
            (Some(then), Some(now)) if then == now => {}
            (Some(then), Some(now)) => {
                let what = differences(&sheet(then)?, &sheet(now)?);
                report.fault(
                    FaultKind::ChangedSheet,
                    format!("the sheet of candidate {id} was changed: {what}"),
                );
            }
            (None, _) => report.fault(
                FaultKind::AddedCandidate,
                format!("candidate {id} was added after the closing"),
            ),
            (_, None) => report.fault(
                FaultKind::MissingCandidate,
                format!("the sheet of candidate {id} is missing"),
            ),
        }
    }
    Ok(())
}

/// Parses a sheet. Refuses `choices` that no centre writes, because readers could differ on which question a character
/// stands for.
fn sheet(line: &[u8]) -> Result<Sheet, Error> {
    let sheet: Sheet = parse("a sheet", line)?;
    if sheet
        .attempts
        .iter()
        .any(|one| !one.choices.is_ascii() || one.choices.len() > ITEMS_MAX)
    {
        return Err(Error(format!(
            "the choices of candidate {} cannot be read",
            sheet.candidate
        )));
    }
    Ok(sheet)
}

/// Describes and classifies what a later edition does to one sheet. Returns `None` if it only adds the attempt in a
/// resit for which the candidate was entered, because the report already lists the resit.
fn change(
    edition: &Edition<'_>,
    decisions: &Decisions,
    before: Option<&Sheet>,
    after: &Sheet,
) -> Option<Change> {
    let (approved, id) = (&edition.proof.manifest.edition, after.candidate);
    let lead = format!(
        "edition {}, candidate {id} of district {}",
        approved.number, after.district
    );
    let Some(before) = before else {
        return Some(Change::Unusual(format!(
            "{lead}: gets a sheet, and was never registered"
        )));
    };
    let is_named = |sitting: &SittingId| {
        let own = decisions.sittings.get(sitting);
        let original = own.and_then(|one| decisions.sittings.get(&one.reserve_of?));
        after.attempt(*sitting).is_none()
            || own.into_iter().chain(original).any(|one| one.resit.contains(&id))
    };
    let line = || format!("{lead}: {}", differences(before, after));
    Some(match approved.exception.as_ref().map(|one| &one.scope) {
        Some(scope) if scope.is_outside(Some(before.district)) => Change::Unusual(format!(
            "{}. The exception is for the logs of another district",
            line()
        )),
        Some(scope) if is_routine(scope, before, after) => Change::Routine(line()),
        Some(_) => Change::Single(line()),
        None if !approved.sittings.iter().all(is_named) => Change::Unusual(line()),
        None if (before.district, &before.medium) != (after.district, &after.medium) => {
            Change::Single(line())
        }
        None => return differences_beside_attempts(before, after).map(|_| Change::Routine(line())),
    })
}

/// Checks that an exception for a district's logs writes only the sheets of that district's candidates. The caller
/// skips the candidates in the manifest's `outside_scope`.
fn check_within_scope(report: &mut Report, edition: &Edition<'_>, before: Option<&Sheet>, after: &Sheet) {
    let exception = edition.proof.manifest.edition.exception.as_ref();
    if exception.is_some_and(|one| one.scope.is_outside(before.map(|sheet| sheet.district))) {
        let (kind, verb) = match before {
            Some(_) => (FaultKind::ChangedSheet, "changes"),
            None => (FaultKind::AddedCandidate, "adds"),
        };
        let (number, id) = (edition.number(), after.candidate);
        report.fault(kind, format!("edition {number} {verb} candidate {id}, who was not registered in the district of its logs, and does not sign that number"));
    }
}

/// Checks that a later edition changes only the parts of a sheet that its scope admits.
fn check_admitted(report: &mut Report, edition: &Edition<'_>, before: Option<Sheet>, after: &Sheet) {
    let approved = &edition.proof.manifest.edition;
    let (id, number) = (after.candidate, approved.number);
    let Some(mut admitted) = before else {
        // A late log can have an attempt under a number that was never registered. That gets no result unless it is reinstated.
        let named = approved.exception.as_ref().and_then(|one| one.scope.candidates());
        if !after.removed || named.is_some_and(|named| !named.contains(&id)) {
            report.fault(
                FaultKind::AddedCandidate,
                format!("edition {number} adds candidate {id}, who had no sheet at the closing"),
            );
        }
        return;
    };
    match approved.exception.as_ref().map(|one| &one.scope) {
        None => {
            // Changing a sheet's district could undo a cancellation, so only candidates who sat the resit may move.
            if approved
                .sittings
                .iter()
                .any(|sitting| after.attempt(*sitting).is_some())
            {
                (admitted.district, admitted.seat) = (after.district, after.seat.clone());
                admitted.medium.clone_from(&after.medium);
            }
            for sitting in &approved.sittings {
                admitted.set_attempt(*sitting, after.attempt(*sitting).cloned());
            }
        }
        Some(scope) if scope.candidates().is_some_and(|named| !named.contains(&id)) => {}
        Some(Scope::Logs(_) | Scope::Attempts(_) | Scope::LateAnswers(_)) => {
            admitted.attempts.clone_from(&after.attempts);
            // The admitted records may include corrections of seat or medium by hall staff.
            (admitted.seat, admitted.medium) = (after.seat.clone(), after.medium.clone());
        }
        Some(Scope::Details(_)) => {
            (admitted.name_hash, admitted.disability) = (after.name_hash, after.disability);
            admitted.category.clone_from(&after.category);
            admitted.date_of_birth.clone_from(&after.date_of_birth);
            admitted.medium.clone_from(&after.medium);
        }
    }
    if admitted != *after {
        let what = differences(&admitted, after);
        report.fault(
            FaultKind::ChangedSheet,
            format!("edition {number} changes more of candidate {id} than it admits: {what}"),
        );
    }
}
