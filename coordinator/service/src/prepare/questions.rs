//! Answers where a question has been, and what the board decided about it. Draws, the warnings of repeats and the
//! comparison of keys all ask here. A question is its words, so it is found in whichever paper it was sealed.
//!
//! `fingerprints` and `spelling` recognise a question, and `index` caches what each paper and draw contains. `uses`
//! finds the papers and draws that had a question. `decisions` reads the key corrections, and `carry` fits one to
//! another copy. All of them stay within one [`Pool`]. Only `crossing` looks from the board's at the others.
//!
//! For tests, `rulings` applies what their owner decided, `wordings` follows a question through a bank's files, and
//! `disagreements` finds what she has yet to decide.
//!
//! No fingerprint is stored, and everything blocks the thread. No reply may depend on [`History::complete`].

mod carry;
mod compared;
pub(crate) mod crossing;
mod decisions;
pub(crate) mod disagreements;
pub(crate) mod fingerprints;
mod index;
mod known;
pub(crate) mod late_corrections;
mod ruled;
pub(crate) mod rulings;
mod spelling;
mod uses;
mod wordings;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use papers::ItemKey;
use protocol::ids::{ItemNo, PaperRef};
use state::{examiners::ExaminerId, rulings::Reach, test_banks::CorrectionId};

use self::{
    carry::Correction,
    decisions::{Decision, Verdict},
    rulings::Rulings,
};
pub(crate) use self::{
    carry::{KeyedCopy, Translation, accept_the_same},
    index::{Index, original, prints_by_item},
    known::was_sat_by,
    uses::{in_common, repeats, sharing},
    wordings::Wordings,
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

/// The past of some questions, by their fingerprints.
pub(crate) struct History {
    used: HashSet<u64>,
    /// The decisions that concern these questions, the oldest first.
    decisions: Vec<Arc<Decision>>,
    /// For each fingerprint, its indices in `decisions`.
    decided: HashMap<u64, Vec<usize>>,
    /// The rulings of whoever owns this pool's tests.
    rulings: Rulings,
}

/// What all key corrections together mean for one copy of a question.
#[derive(Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about the question"
)]
pub(crate) struct Decided {
    /// Whether a correction cancelled the question, or found one of its translations faulty.
    pub(crate) is_faulty: bool,
    /// Whether corrections gave it different keys, or a key that cannot be fitted to this copy. Only the board has that.
    pub(crate) is_disputed: bool,
    /// Whether a test's last correction cannot be fitted to this copy, which makes it faulty too.
    pub(crate) is_unfit: bool,
    /// The latest corrected key, for this copy's options and marks.
    pub(crate) key: Option<ItemKey>,
    /// Whether any correction concerns it.
    pub(crate) is_corrected: bool,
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
            rulings: match pool {
                Pool::Board => Rulings::of_owner(service, ExaminerId::OFFICER, |_| true)?,
                Pool::Examiner(owner) => Rulings::of_owner(service, owner, |_| true)?,
                Pool::Shared => Rulings::default(),
            },
        })
    }

    /// Whether the question was drawn before, or stood in a paper that was released or sat.
    pub(crate) fn is_used(&self, prints: &[u64]) -> bool {
        prints.iter().any(|print| self.used.contains(print))
    }

    /// Applies the key corrections to a copy of the question with the fingerprints `prints`, by the board's rules.
    pub(crate) fn for_board(&self, prints: &[u64], (paper, item, own): KeyedCopy<'_>) -> Decided {
        let mut decided = Decided::default();
        for decision in self.decisions_on(prints) {
            decided.is_corrected = true;
            match &decision.verdict {
                Verdict::Faulty => decided.is_faulty = true,
                Verdict::Corrected(correction) => match correction.carry_to(paper, item, own) {
                    Some(key) => {
                        let earlier = decided.key.as_ref();
                        decided.is_disputed |= earlier.is_some_and(|earlier| !accept_the_same(earlier, &key));
                        decided.key = Some(key);
                    }
                    None => decided.is_disputed = true,
                },
            }
        }
        decided
    }

    /// Like [`Self::for_board`], except that the last correction wins, and rulings come after all others. The `overruled`
    /// corrections are skipped.
    pub(crate) fn for_test(
        &self,
        prints: &[u64],
        (paper, item, own): KeyedCopy<'_>,
        overruled: &BTreeSet<CorrectionId>,
    ) -> Decided {
        let mut decided = Decided::default();
        let (mut is_cancelled, mut has_faulty_translation) = (false, false);
        let carry = |decided: &mut Decided, correction: &Correction| {
            decided.key = correction.carry_to(paper, item, own);
            decided.is_unfit = decided.key.is_none();
        };
        for decision in self
            .decisions_on(prints)
            .filter(|one| !overruled.contains(&one.id))
        {
            decided.is_corrected = true;
            match &decision.verdict {
                Verdict::Faulty => is_cancelled = true,
                Verdict::Corrected(correction) => carry(&mut decided, correction),
            }
        }
        for ruled in self.rulings.on_question(prints) {
            let copy = (paper, item, decided.key.as_ref().unwrap_or(own));
            if matches!(*ruled.reach, Reach::Only(_)) || ruled.only_looks_like(copy) {
                continue;
            }
            decided.is_corrected = true;
            has_faulty_translation = ruled.faults_translation(paper, item);
            if ruled.decides_status {
                is_cancelled = !ruled.counts();
            }
            if ruled.decides_answers {
                carry(&mut decided, &ruled.after);
            }
        }
        decided.is_faulty = is_cancelled || has_faulty_translation || decided.is_unfit;
        decided
    }

    /// Returns the decisions on a question, the oldest first.
    fn decisions_on(&self, prints: &[u64]) -> impl Iterator<Item = &Decision> {
        let each = prints.iter().filter_map(|print| self.decided.get(print));
        let indices: BTreeSet<_> = each.flatten().collect();
        indices.into_iter().map(|index| &*self.decisions[*index])
    }
}
