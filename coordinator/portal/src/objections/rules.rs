//! How a request changes a candidate's list. Pure.
//!
//! A request that changes nothing succeeds even after the closing time: its sender may have missed the first reply.

use exams::portal::Objection;
use protocol::{ids::ItemNo, time::Instant};

use crate::api::{Objecting, Refusal};

/// Of one candidate, for one publication.
const FILES_PER_ROUND_MAX: usize = 20;

/// A checked request to store an objection.
pub(crate) struct Draft {
    /// Its `at` is the present time.
    pub(crate) objection: Objection,
    /// Whether the held version's evidence takes the place of its own.
    pub(crate) keeps_evidence: bool,
    pub(crate) replaces: Option<Instant>,
}

/// Gives the version that the list then has.
pub(crate) fn put(
    list: &mut Vec<Objection>,
    draft: Draft,
    objecting: Objecting,
) -> Result<Objection, Refusal> {
    let mut new = draft.objection;
    let held = list.iter().find(|one| one.place() == new.place());
    let standing = held.filter(|one| !one.is_withdrawn);
    if draft.keeps_evidence {
        new.evidence = standing.and_then(|one| one.evidence);
    }
    if let Some(same) = standing.filter(|one| {
        **one
            == Objection {
                at: one.at,
                ..new.clone()
            }
    }) {
        return Ok(same.clone());
    }
    if objecting != Objecting::Open {
        return Err(Refusal::Closed);
    }
    if draft.replaces != standing.map(|one| one.at) {
        return Err(Refusal::Changed);
    }
    let others = list
        .iter()
        .filter(|one| one.publication == new.publication && one.place() != new.place());
    if new.evidence.is_some() && others.filter(|one| one.evidence.is_some()).count() >= FILES_PER_ROUND_MAX {
        return Err(Refusal::TooMany);
    }
    if let Some(held) = held {
        new.at = later(held.at, new.at);
    }
    list.retain(|one| one.place() != new.place());
    list.push(new.clone());
    list.sort_by_key(Objection::place);
    Ok(new)
}

pub(crate) fn withdraw(
    list: &mut [Objection],
    place: (u32, ItemNo),
    objecting: Objecting,
    now: Instant,
) -> Result<(), Refusal> {
    match list.iter_mut().find(|one| one.place() == place) {
        Some(held) if held.is_withdrawn => Ok(()),
        _ if objecting != Objecting::Open => Err(Refusal::Closed),
        None => Err(Refusal::NotFound),
        Some(held) => {
            (held.is_withdrawn, held.evidence, held.at) = (true, None, later(held.at, now));
            Ok(())
        }
    }
}

/// The centre keeps the later of two versions, so a clock that was set back must not make a new one look old.
fn later(held: Instant, now: Instant) -> Instant {
    now.max(held.plus_ms(1))
}

#[cfg(test)]
mod tests {
    use exams::portal::{Evidence, EvidenceKind, Ground, Question};
    use protocol::hash::Hash;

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
                    keeps_evidence: false,
                    replaces: None,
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
