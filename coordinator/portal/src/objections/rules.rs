//! The pure rules for how a request changes a candidate's list of objections.
//!
//! A request that changes nothing succeeds even after the closing time, because its sender may have missed the first
//! reply.

use exams::portal::{Evidence, Objection};
use portal_format::objections::{ListEntry, PromisedFile};
use protocol::{hash::Hash, ids::ItemNo, time::Instant};

use crate::api::{Objecting, Refusal};

/// The maximum number of evidence files that one candidate may attach in objections to one publication.
const FILES_PER_ROUND_MAX: usize = 20;

/// A validated request to store an objection.
pub(crate) struct Draft {
    /// The objection, with `at` set to the current time.
    pub(crate) objection: Objection,
    pub(crate) promised: Option<PromisedFile>,
    /// Whether the stored version's evidence is kept, instead of the evidence in `objection`.
    pub(crate) keeps_evidence: bool,
    pub(crate) replaces: Option<Instant>,
    /// A keyed hash of the access code that the request used.
    pub(crate) code: Hash,
}

/// Adds or replaces an objection, and returns the stored version. A delayed duplicate of the first request stores the
/// objection again even after its withdrawal. The candidate sees that, and can withdraw it again.
pub(crate) fn put(
    list: &mut Vec<ListEntry>,
    draft: Draft,
    objecting: Objecting,
) -> Result<ListEntry, Refusal> {
    let (mut new, mut promised) = (draft.objection, draft.promised);
    let held = list.iter().find(|one| one.objection.place() == new.place());
    let standing = held.filter(|one| !one.objection.is_withdrawn);
    // The announced evidence file need not be uploaded again if it has already arrived, for this objection or another.
    let with_same_file = list
        .iter()
        .find(|one| promised.is_some() && one.promised == promised);
    if let Some(source) = standing.filter(|_| draft.keeps_evidence).or(with_same_file) {
        (new.evidence, promised) = (source.objection.evidence, source.promised);
    }
    if let Some(same) = standing.filter(|one| {
        let at = one.objection.at;
        one.promised == promised && one.objection == Objection { at, ..new.clone() }
    }) {
        return Ok(same.clone());
    }
    if objecting != Objecting::Open {
        return Err(Refusal::Closed);
    }
    if draft.replaces != standing.map(ListEntry::slip_time) {
        return Err(Refusal::Changed);
    }
    let mut earlier_evidence = Vec::new();
    if let Some(held) = held {
        new.at = later(held.objection.at, new.at);
        let anothers = held
            .objection
            .evidence
            .filter(|_| held.sent_with != Some(draft.code));
        earlier_evidence.extend(
            held.earlier_evidence
                .iter()
                .copied()
                .chain(anothers.map(|file| file.id)),
        );
    }
    let (place, new) = (
        new.place(),
        ListEntry {
            promised,
            sent_with: Some(draft.code),
            earlier_evidence,
            ..ListEntry::from(new)
        },
    );
    let others = list
        .iter()
        .filter(|one| one.objection.publication == place.0 && one.objection.place() != place);
    if has_file(&new) && others.filter(|one| has_file(one)).count() >= FILES_PER_ROUND_MAX {
        return Err(Refusal::TooMany);
    }
    list.retain(|one| one.objection.place() != place);
    list.push(new.clone());
    list.sort_by_key(|one| one.objection.place());
    Ok(new)
}

/// Attaches `evidence` to the objections that await it, even after the closing time. Their `at` advances by a
/// millisecond, so that the centre collects them again.
pub(crate) fn attach(list: &mut [ListEntry], promised: PromisedFile, evidence: Evidence) {
    for one in list.iter_mut().filter(|one| one.awaited() == Some(promised)) {
        one.sent_at = Some(one.objection.at);
        one.objection.at = one.objection.at.plus_ms(1);
        one.objection.evidence = Some(evidence);
    }
}

/// Marks an objection as withdrawn; `place` is its publication and item. Its text and evidence are kept, but an
/// unfinished upload is abandoned.
pub(crate) fn withdraw(
    list: &mut [ListEntry],
    place: (u32, ItemNo),
    objecting: Objecting,
    now: Instant,
) -> Result<(), Refusal> {
    match list.iter_mut().find(|one| one.objection.place() == place) {
        Some(held) if held.objection.is_withdrawn => Ok(()),
        _ if objecting != Objecting::Open => Err(Refusal::Closed),
        None => Err(Refusal::NotFound),
        Some(held) => {
            held.objection.is_withdrawn = true;
            held.objection.at = later(held.objection.at, now);
            (held.promised, held.sent_at) = (None, None);
            Ok(())
        }
    }
}

fn has_file(entry: &ListEntry) -> bool {
    entry.promised.is_some() || entry.objection.evidence.is_some()
}

/// Returns the timestamp for an objection's new version, which is always after the stored version's time, `held`. The
/// centre keeps the later of two versions, so a clock that was set back must not make the new one look older.
fn later(held: Instant, now: Instant) -> Instant {
    now.max(held.plus_ms(1))
}

#[cfg(test)]
mod tests {
    use exams::portal::{EvidenceKind, Ground, Question};

    use super::*;

    #[test]
    fn a_round_takes_only_so_many_files_of_one_candidate() {
        let mut list = Vec::new();
        let mut refusal = |publication, item, evidence| {
            let objection = Objection {
                publication,
                question: Some(Question {
                    paper: "1v1".into(),
                    item: ItemNo(item),
                }),
                medium: String::new(),
                ground: Ground::Other,
                proposed: None,
                text: "why".into(),
                evidence,
                at: Instant(0),
                is_withdrawn: false,
            };
            put(
                &mut list,
                Draft {
                    objection,
                    promised: None,
                    keeps_evidence: false,
                    replaces: None,
                    code: Hash::ZERO,
                },
                Objecting::Open,
            )
            .err()
        };
        let some = Some(Evidence {
            id: Hash::ZERO,
            kind: EvidenceKind::Pdf,
            bytes: 1,
        });
        assert!((1..=FILES_PER_ROUND_MAX as u16).all(|item| refusal(1, item, some).is_none()));
        assert_eq!(
            [refusal(1, 99, some), refusal(1, 99, None), refusal(2, 99, some)],
            [Some(Refusal::TooMany), None, None]
        );
    }
}
