//! Finds the causes of a status change that do not involve marks: orders, cancellations, resits, and missing answers.

use portal_format::publication::{OwnEffect, OwnOrder};
use protocol::ids::SittingId;
use results::Status;

use super::side::Side;
use crate::api::Cause;

/// Returns why the status differs, if at least one of `was` and `is` declares no marks.
pub(super) fn causes(was: &Side<'_>, is: &Side<'_>) -> Vec<Cause> {
    // A candidate who was removed from the exam is disqualified without an order, but only while their sitting is not
    // cancelled. If that disqualification lapses, it is not reported as a reinstatement.
    let was_removed = was.sheet.removed && was.record.reason.is_empty() && is.marks.is_none();
    let mut found = match (was.status, is.status) {
        (_, Some(Status::Withheld)) => return vec![Cause::Withheld],
        (_, Some(Status::Disqualified)) => return vec![Cause::Disqualified],
        (Some(Status::Withheld | Status::Disqualified), _) if !was_removed => vec![Cause::Reinstated],
        (Some(Status::NotReceived), _) if is.marks.is_none() => vec![Cause::Delivered],
        _ => other_attempt(was, is),
    };
    if is.status == Some(Status::NotReceived) {
        found.push(Cause::Undelivered);
    } else if is.status == Some(Status::Cancelled) {
        found.push(annulment(is).map_or(Cause::Cancelled, |_| Cause::Annulled));
    } else if is.status == Some(Status::Absent) {
        found.extend(absence(was, is));
    }
    // The only remaining explanation is that the sheet names a different sitting or place than before.
    if found.is_empty() {
        found.push(Cause::Details);
    }
    found
}

/// Returns why a different attempt counts than before, or why none counts now.
pub(super) fn other_attempt(was: &Side<'_>, is: &Side<'_>) -> Vec<Cause> {
    let gained = is.record.sitting.and_then(|new| {
        if was.sheet.attempt(new).is_some() {
            is_annulled(was, new).then_some(Cause::AnnulmentRevoked)
        } else if was.live.file.head.sittings.contains_key(&new) {
            Some(Cause::Answers)
        } else {
            Some(Cause::Resit)
        }
    });
    let lost = was.record.sitting.and_then(|old| {
        if is_annulled(is, old) {
            Some(Cause::Annulled)
        } else if is.sheet.attempt(old).is_none() {
            Some(Cause::Answers)
        } else {
            gained.is_none().then_some(Cause::Cancelled)
        }
    });
    lost.into_iter().chain(gained).collect()
}

/// Returns why the candidate now counts as absent: they missed a resit, or their sitting's annulment was revoked.
/// `None` if neither applies.
fn absence(was: &Side<'_>, is: &Side<'_>) -> Option<Cause> {
    let is_revoked = |old: &OwnOrder| {
        is.record
            .orders
            .iter()
            .any(|one| one.number == old.number && one.revoked.is_some())
    };
    let has_new_sitting = is.live.file.head.sittings.len() > was.live.file.head.sittings.len();
    if !is.sheet.attempts.is_empty() {
        Some(Cause::MissedResit)
    } else if annulment(was).is_some_and(is_revoked) {
        Some(Cause::AnnulmentRevoked)
    } else {
        (was.status == Some(Status::Cancelled) && has_new_sitting).then_some(Cause::MissedResit)
    }
}

fn is_annulled(side: &Side<'_>, sitting: SittingId) -> bool {
    side.record.orders.iter().any(|one| one.annuls(sitting))
}

/// Returns the annulment in force that the record gives as the reason for its status.
fn annulment<'a>(side: &'a Side<'_>) -> Option<&'a OwnOrder> {
    let mut standing = side.record.orders.iter().filter(|one| one.revoked.is_none());
    standing.find(|one| matches!(one.effect, OwnEffect::Annul(_)) && one.given.reason == side.record.reason)
}
