//! Caches the fingerprints of each paper and each deal, so that a paper is decrypted once. Papers, deals and versions
//! of keys never change, and the state bounds their number. A question takes 16 bytes for each language.
//!
//! Known gap: the cache is in memory, so the first plan, release or draw after a start opens the papers of all years.

use std::{
    collections::{BTreeMap, HashSet},
    ops::Range,
    sync::{Arc, Mutex, PoisonError},
};

use papers::answer_key::ItemStatus;
use protocol::ids::{ItemNo, KeyVersion, PaperRef};
use state::examiners::ExaminerId;

use super::{
    decisions::Decision,
    fingerprints::{self, Fingerprints},
    ruled::RuledQuestion,
};
use crate::{
    Service, ServiceError,
    prepare::{
        deals::{self, Deal},
        papers::publish,
    },
};

#[derive(Default)]
pub(crate) struct Index {
    papers: Memo<PaperRef, [Print]>,
    deals: Memo<u32, Dealt>,
    pub(super) decisions: Memo<(PaperRef, KeyVersion), [Arc<Decision>]>,
    /// Keyed by the ruling's number.
    pub(super) rulings: Memo<u32, [Arc<RuledQuestion>]>,
    pub(super) keys: Memo<(PaperRef, KeyVersion), [KeyedPrints]>,
    /// The papers by which each programme's closed tests are compared, with the monotonic time of their listing.
    pub(super) compared: Mutex<BTreeMap<ExaminerId, (u64, super::compared::Papers)>>,
}

/// The fingerprints of one question of a paper, and of its right answers.
pub(super) struct KeyedPrints {
    pub(super) item: ItemNo,
    pub(super) prints: Fingerprints,
    pub(super) exact: Fingerprints,
    pub(super) answer: Fingerprints,
    pub(super) status: ItemStatus,
}

/// One fingerprint of a paper's question.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Print {
    pub(super) hash: u64,
    pub(super) item: ItemNo,
    pub(super) is_marked_by_hand: bool,
}

/// The fingerprints of the questions in all papers of one draw.
#[derive(Default)]
pub(super) struct Dealt {
    pub(super) real: Vec<u64>,
    pub(super) rehearsed: Vec<u64>,
}

type Slot<V> = Arc<Mutex<Option<Arc<V>>>>;

/// Values that never change. Concurrent callers with the same key wait for one computation, and a failure is not kept.
pub(super) struct Memo<K, V: ?Sized>(Mutex<BTreeMap<K, Slot<V>>>);

impl<K, V: ?Sized> Default for Memo<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, V: ?Sized> Memo<K, V> {
    /// Frees values that nobody will ask for again.
    pub(super) fn forget(&self, keys: Range<K>) {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        slots.extract_if(keys, |_, _| true).for_each(drop);
    }

    pub(super) fn get(
        &self,
        key: K,
        compute: impl FnOnce() -> Result<Arc<V>, ServiceError>,
    ) -> Result<Arc<V>, ServiceError> {
        let slot = {
            let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            slots.entry(key).or_default().clone()
        };
        let mut held = slot.lock().unwrap_or_else(PoisonError::into_inner);
        match &*held {
            Some(value) => Ok(value.clone()),
            None => Ok(held.insert(compute()?).clone()),
        }
    }
}

/// Returns the paper of which a round's test has a copy, and otherwise `paper`. Both have the same questions and tags.
pub(crate) fn original(service: &Service, paper: PaperRef) -> PaperRef {
    service
        .centre
        .read(|state| state.source_of_copy(paper))
        .unwrap_or(paper)
}

/// Returns a paper's fingerprints in the order of its questions. A paper that cannot be decrypted has none, so that an
/// old paper cannot block today's release.
pub(super) fn of_paper(service: &Service, paper: PaperRef) -> Arc<[Print]> {
    let paper = original(service, paper);
    let read = || {
        let texts = publish::opened(service, paper)?;
        let each = texts.items.iter().flat_map(|item| {
            fingerprints::of_question(&texts, item)
                .into_iter()
                .map(|hash| Print {
                    hash,
                    item: item.no,
                    is_marked_by_hand: item.is_marked_by_hand,
                })
        });
        Ok(each.collect())
    };
    service
        .caches
        .questions
        .papers
        .get(paper, read)
        .unwrap_or_else(|error| {
            tracing::warn!(%error, %paper, "a paper is not checked for repeated questions");
            Arc::default()
        })
}

/// Returns each question's fingerprints, one for each of its languages.
pub(crate) fn prints_by_item(service: &Service, paper: PaperRef) -> BTreeMap<ItemNo, Vec<u64>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for print in of_paper(service, paper).iter() {
        all.entry(print.item).or_default().push(print.hash);
    }
    all
}

/// Returns the fingerprints of a draw's questions, or none while it has no deal. They are taken from its sources,
/// because its papers may not be sealed yet.
pub(super) fn of_draw(service: &Service, number: u32) -> Result<Arc<Dealt>, ServiceError> {
    let has_deal = |state: &state::State| {
        let draw = state.paper_draw(number);
        draw.is_some_and(|draw| !draw.papers.is_empty()) || state.wrapped_deal(number).is_some()
    };
    if !service.centre.read(has_deal) {
        return Ok(Arc::default());
    }
    service.caches.questions.deals.get(number, || {
        let draw = service.centre.read(|state| state.paper_draw(number).cloned());
        let (draw, deal) = draw
            .zip(Deal::read(service, number)?)
            .ok_or_else(|| ServiceError::fault("a draw's deal is not held"))?;
        let sources: Vec<_> = draw
            .sources
            .iter()
            .map(|paper| (*paper, of_paper(service, *paper)))
            .collect();
        let prints = |hands: Vec<(PaperRef, ItemNo)>| {
            let (chosen, mut found) = (hands.into_iter().collect::<HashSet<_>>(), Vec::new());
            for (paper, all) in &sources {
                let own = all.iter().filter(|one| chosen.contains(&(*paper, one.item)));
                found.extend(own.map(|one| one.hash));
            }
            found
        };
        Ok(Arc::new(Dealt {
            real: prints(deals::origins(&draw, &deal.hands.concat())),
            rehearsed: prints(deals::origins(&draw, &deal.rehearsed.concat())),
        }))
    })
}
