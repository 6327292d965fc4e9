//! Answers where a question has been, and what the board decided about it. Draws, the warnings of repeats and the
//! comparison of keys all ask here. A question is its words, so it is found in whichever paper it was sealed.
//!
//! `fingerprints` and `spelling` recognise a question, and `index` caches what each paper and draw contains. `uses`
//! finds the papers and draws that had a question. `decisions` reads the key corrections, and `carry` fits one to
//! another copy. All of them stay within one [`Pool`]. Only `crossing` looks from the board's at the others.
//!
//! Nothing here is stored, and everything blocks the thread. No reply may depend on [`History::complete`].

mod carry;
pub(crate) mod crossing;
mod decisions;
pub(crate) mod fingerprints;
mod index;
mod known;
pub(crate) mod late_corrections;
mod spelling;
mod uses;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use papers::ItemKey;
use protocol::ids::{ItemNo, PaperRef};
use state::test_banks::CorrectionId;

use self::decisions::{Decision, Verdict};
pub(crate) use self::{
    carry::{KeyedCopy, Translation, accept_the_same},
    index::Index,
    uses::{in_common, repeats, sharing},
};
use crate::{Service, ServiceError, prepare::pools::Pool};

/// Gives each question one number, which is the same for questions that share their words in any language.
#[derive(Default)]
pub(crate) struct Identities(HashMap<u64, u64>);

impl Identities {
    /// Returns the number of each question of `paper`, and remembers its fingerprints for later papers.
    pub(crate) fn of_paper(&mut self, service: &Service, paper: PaperRef) -> BTreeMap<ItemNo, u64> {
        let each = prints_by_item(service, paper).into_iter().map(|(item, prints)| {
            let known = prints.iter().find_map(|print| self.0.get(print));
            let number = *known.unwrap_or(&prints[0]);
            for print in prints {
                self.0.entry(print).or_insert(number);
            }
            (item, number)
        });
        each.collect()
    }
}

/// Returns each question's fingerprints, one for each of its languages.
pub(crate) fn prints_by_item(service: &Service, paper: PaperRef) -> BTreeMap<ItemNo, Vec<u64>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for print in index::of_paper(service, paper).iter() {
        all.entry(print.item).or_default().push(print.hash);
    }
    all
}

/// The past of some questions, by their fingerprints.
pub(crate) struct History {
    used: HashSet<u64>,
    /// The decisions that concern these questions, the oldest first.
    decisions: Vec<Arc<Decision>>,
    /// For each fingerprint, its indices in `decisions`.
    decided: HashMap<u64, Vec<usize>>,
}

/// What all key corrections together mean for one copy of a question.
#[derive(Default)]
pub(crate) struct Ruling {
    /// Whether a correction cancelled the question, or found one of its translations faulty.
    pub(crate) is_faulty: bool,
    /// Whether corrections gave it different keys, or a key that cannot be fitted to this copy.
    pub(crate) is_disputed: bool,
    /// The latest corrected key, for this copy's options and marks.
    pub(crate) key: Option<ItemKey>,
    /// The corrections that this ruling follows from.
    pub(crate) corrections: Vec<CorrectionId>,
}

/// Who learns the result. A reply must reveal neither a sealed key nor which questions a sealed paper was dealt.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Staff,
    Dealer,
}

impl History {
    /// Returns the history on which a reply may depend. A secret draw counts with its rehearsal instead of its deal,
    /// and the corrections of sealed keys are left out.
    pub(crate) fn visible(service: &Service, pool: Pool, asked: &HashSet<u64>) -> Result<Self, ServiceError> {
        Self::read(service, pool, asked, Reader::Staff)
    }

    /// Returns the true history, which only an approved draw may use.
    pub(crate) fn complete(
        service: &Service,
        pool: Pool,
        asked: &HashSet<u64>,
    ) -> Result<Self, ServiceError> {
        Self::read(service, pool, asked, Reader::Dealer)
    }

    fn read(
        service: &Service,
        pool: Pool,
        asked: &HashSet<u64>,
        reader: Reader,
    ) -> Result<Self, ServiceError> {
        // Nothing of an examiner's own papers is secret from her.
        let reader = if pool == Pool::Board {
            reader
        } else {
            Reader::Dealer
        };
        let decisions = decisions::about(service, pool, asked, reader);
        let mut decided = HashMap::<u64, Vec<usize>>::new();
        for (index, decision) in decisions.iter().enumerate() {
            for print in &decision.prints {
                decided.entry(*print).or_default().push(index);
            }
        }
        Ok(Self {
            used: uses::used(service, pool, asked, reader)?,
            decisions,
            decided,
        })
    }

    /// Whether the question was drawn before, or stood in a paper that was released or sat.
    pub(crate) fn is_used(&self, prints: &[u64]) -> bool {
        prints.iter().any(|print| self.used.contains(print))
    }

    /// Applies the key corrections to the copy `item` of `paper`, which has the fingerprints `prints` and the key
    /// `own`. The `overruled` corrections are skipped.
    pub(crate) fn ruling(
        &self,
        prints: &[u64],
        (paper, item, own): KeyedCopy<'_>,
        overruled: &BTreeSet<CorrectionId>,
    ) -> Ruling {
        let indices = prints
            .iter()
            .filter_map(|print| self.decided.get(print))
            .flatten();
        let in_order: BTreeMap<_, _> = indices.map(|index| (*index, &self.decisions[*index])).collect();
        let mut ruling = Ruling::default();
        for decision in in_order.into_values().filter(|one| !overruled.contains(&one.id)) {
            ruling.corrections.push(decision.id);
            match &decision.verdict {
                Verdict::Faulty => ruling.is_faulty = true,
                Verdict::Corrected(correction) => match correction.carry_to(paper, item, own) {
                    Some(key) => {
                        let earlier = ruling.key.as_ref();
                        ruling.is_disputed |= earlier.is_some_and(|earlier| !accept_the_same(earlier, &key));
                        ruling.key = Some(key);
                    }
                    None => ruling.is_disputed = true,
                },
            }
        }
        ruling
    }
}
