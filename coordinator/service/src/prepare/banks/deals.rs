//! Stores the questions that each draw chose (its deal), and reads the history that a later draw must take into
//! account.
//!
//! A count of the unused questions with a rare tag would tell their setter whether one was drawn. So each draw is also
//! rehearsed with a fixed seed. Previews count the rehearsal's questions as used until all the draw's papers are
//! released. Only an approved draw reads the real ones.

use std::collections::{HashMap, HashSet, hash_map::Entry};

use cluster::keys::cluster_key::Secret;
use papers::{ItemKey, answer_key::ItemStatus};
use protocol::ids::{ItemNo, KeyVersion, PaperRef, PaperVersion};
use serde::{Deserialize, Serialize};
use state::banks::Draw;

use super::bank::{Bank, Origin};
use crate::{
    Service, ServiceError,
    prepare::papers::{answer_key, fingerprints, publish, repeats},
};

/// The questions that a draw has assigned to each paper.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Deal {
    /// Each paper's questions, in the paper's order.
    pub(super) hands: Vec<Vec<Origin>>,
    /// Each paper's questions in a rehearsal with a fixed seed. No paper is ever sealed from these.
    pub(super) rehearsed: Vec<Vec<Origin>>,
    /// The size to which all papers are padded. It is derived from `rehearsed`, and so reveals nothing about the real
    /// questions.
    pub(super) gzip_bytes: usize,
}

/// What earlier draws and sittings imply for a bank's questions. The sets contain question fingerprints.
#[derive(Default)]
pub(super) struct History {
    pub(super) used: HashSet<u64>,
    /// The questions that a preview treats as used. For draws that are still secret, these come from the rehearsal.
    pub(super) seems_used: HashSet<u64>,
    pub(super) faulty: HashSet<u64>,
    pub(super) corrected: HashMap<(PaperRef, ItemNo), ItemKey>,
}

impl Deal {
    pub(super) fn read(service: &Service, number: u32) -> Result<Option<Self>, ServiceError> {
        let Some(wrapped) = service.centre.read(|state| state.wrapped_deal(number).cloned()) else {
            return Ok(None);
        };
        let json = service
            .cluster_key
            .unwrap(Secret::Deal(number), &wrapped)
            .map_err(ServiceError::fault)?;
        serde_json::from_slice(&json).map_err(ServiceError::fault)
    }

    pub(super) fn wrap(&self, service: &Service, number: u32) -> Result<Vec<u8>, ServiceError> {
        let json = serde_json::to_vec(self).map_err(ServiceError::fault)?;
        service
            .cluster_key
            .wrap(Secret::Deal(number), &json)
            .map_err(ServiceError::fault)
    }
}

/// Returns the source paper and question number of each question in `hand`, which is one drawn paper.
pub(super) fn origins(draw: &Draw, hand: &[Origin]) -> Vec<(PaperRef, ItemNo)> {
    let sources: Vec<_> = draw.sources.iter().collect();
    hand.iter()
        .map(|(place, item)| (*sources[usize::from(*place)], *item))
        .collect()
}

impl History {
    /// Builds the history from the earlier draws that share a source with `bank`, and from all other papers whose keys
    /// are unsealed. Blocks the thread.
    pub(super) fn read(service: &Service, bank: &Bank) -> Result<Self, ServiceError> {
        let (draws, mut open): (Vec<_>, _) = service.centre.read(|state| {
            let related = state
                .paper_draws()
                .filter(|(_, draw)| bank.sources.iter().any(|one| draw.sources.contains(&one.paper)));
            let is_secret = |draw: &Draw| {
                state.has_officers()
                    && draw
                        .papers
                        .iter()
                        .any(|paper| state.is_drawn_and_unreleased(*paper))
            };
            (
                related
                    .map(|(number, draw)| (number, is_secret(draw), draw.clone()))
                    .collect(),
                repeats::papers_with_open_keys(state, service.now()),
            )
        });
        let (mut history, mut others) = (Self::default(), HashMap::new());
        let mut prints = |(source, no): (PaperRef, ItemNo)| {
            if let Some(known) = bank.prints.get(&(source, no)) {
                return Ok(known.clone());
            }
            let paper = match others.entry(source) {
                Entry::Occupied(held) => held.into_mut(),
                Entry::Vacant(place) => place.insert(publish::opened(service, source)?),
            };
            let item = paper.items.iter().find(|item| item.no == no);
            Ok::<_, ServiceError>(
                item.map(|item| fingerprints::of_question(paper, item))
                    .unwrap_or_default(),
            )
        };
        for (number, is_secret, draw) in draws {
            let deal = Deal::read(service, number)?.unwrap_or_default();
            let seeming = if is_secret { &deal.rehearsed } else { &deal.hands };
            for (set, hands) in [
                (&mut history.used, &deal.hands),
                (&mut history.seems_used, seeming),
            ] {
                for origin in origins(&draw, &hands.concat()) {
                    set.extend(prints(origin)?);
                }
            }
            for (paper, hand) in draw
                .papers
                .iter()
                .zip(&deal.hands)
                .filter(|(paper, _)| open.contains(paper))
            {
                for origin in history.note_corrections(service, *paper, origins(&draw, hand))? {
                    history.faulty.extend(prints(origin)?);
                }
            }
            open.retain(|paper| {
                !draw.papers.contains(&PaperRef {
                    version: PaperVersion(1),
                    ..*paper
                })
            });
        }
        for paper in open {
            for set in [&mut history.used, &mut history.seems_used] {
                set.extend(repeats::questions(service, paper).iter().flatten());
            }
        }
        // Questions whose duplicates have different keys are avoided only in the real draw, because a preview must not
        // depend on a sealed key.
        history.used.extend(&bank.disputed);
        Ok(history)
    }

    /// Records the key corrections of a paper that was sat, and returns the questions that must not be asked again.
    fn note_corrections(
        &mut self,
        service: &Service,
        paper: PaperRef,
        hand: Vec<(PaperRef, ItemNo)>,
    ) -> Result<Vec<(PaperRef, ItemNo)>, ServiceError> {
        let (first, newest) = (
            answer_key::of_version(service, paper, KeyVersion(1))?,
            answer_key::newest(service, paper)?,
        );
        let mut faulty = Vec::new();
        for ((no, key), origin) in newest.common.items.iter().zip(hand) {
            if key.standing != ItemStatus::Counts
                || newest.mediums.values().any(|own| own.items.get(no) != Some(key))
            {
                faulty.push(origin);
            } else if first.items.get(no) != Some(key) {
                self.corrected.insert(origin, key.clone());
            }
        }
        Ok(faulty)
    }
}
