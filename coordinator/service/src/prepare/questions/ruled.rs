//! One question of one ruling, and how it changes the key of another copy of that question. Everything here is pure.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use papers::{Cancellation, ItemKey, KeySet, answer_key::ItemStatus};
use protocol::paper::{Item, Paper};
use state::rulings::{Reach, Ruling};

use super::{
    carry::{Correction, KeyedCopy, accept_the_same},
    fingerprints::{self, Fingerprints},
};

pub(crate) struct RuledQuestion {
    pub(super) reach: Arc<Reach>,
    pub(super) prints: Fingerprints,
    /// The fingerprints of its words with their capitals and punctuation.
    pub(super) exact: Fingerprints,
    /// The fingerprints of the right answers after the ruling.
    pub(super) answer: Fingerprints,
    pub(super) decides_answers: bool,
    pub(super) decides_status: bool,
    before: Correction,
    pub(super) after: Correction,
    cancellation: Option<Cancellation>,
    /// The mediums with a key of their own, each with the fingerprint of its translation if the paper has one.
    mediums: BTreeMap<String, (Option<u64>, Correction)>,
}

impl RuledQuestion {
    /// Returns the questions of a ruling on `paper`, whose key it changed from `before` to `after`.
    pub(crate) fn of_ruling(
        ruling: &Ruling,
        paper: &Paper,
        (before, after): (&KeySet, &KeySet),
    ) -> Vec<Self> {
        let reach = Arc::new(ruling.reach.clone());
        let each = paper.items.iter().filter_map(|item| {
            let [decides_answers, decides_status] =
                [&ruling.answers, &ruling.statuses].map(|items| items.contains(&item.no));
            let rule = after
                .common_rules()
                .item(item.no)
                .filter(|_| decides_answers || decides_status)?;
            let mediums = after.mediums.iter().filter_map(|(medium, keys)| {
                let own = keys.items.get(&item.no).filter(|own| *own != rule.key)?;
                let print = fingerprints::in_language(paper, item, medium);
                Some((medium.clone(), (print, Correction::new(paper, item, own))))
            });
            let mut rules = after
                .mediums
                .keys()
                .filter_map(|own| after.rules_of(own).item(item.no));
            Some(Self {
                reach: reach.clone(),
                prints: fingerprints::of_question(paper, item),
                exact: fingerprints::of_exact_words(paper, item),
                answer: fingerprints::of_key(paper, item, rule.key),
                decides_answers,
                decides_status,
                before: Correction::new(paper, item, before.common.items.get(&item.no)?),
                after: Correction::new(paper, item, rule.key),
                cancellation: rule
                    .cancellation
                    .or_else(|| rules.find_map(|own| own.cancellation)),
                mediums: mediums.collect(),
            })
        });
        each.collect()
    }

    /// Whether the ruling found one of the translations that `item` has at fault.
    pub(super) fn faults_translation(&self, paper: &Paper, item: &Item) -> bool {
        let mut mediums = self.mediums.keys();
        mediums.any(|medium| self.of_medium(paper, item, medium).is_some())
    }

    /// Whether a copy has the right answers that the ruling's own paper had before or after it. If its words differ only
    /// a little, as `CO` from `Co`, this tells the same question from another.
    pub(super) fn had_key_of(&self, (paper, item, own): KeyedCopy<'_>) -> bool {
        [&self.before, &self.after].iter().any(|one| {
            let carried = one.carry_to(paper, item, own);
            carried.is_some_and(|key| accept_the_same(&key, own))
        })
    }

    /// Whether a copy differs in capitals or punctuation and in its key, so that it may well be another question.
    pub(super) fn only_looks_like(&self, copy @ (paper, item, _): KeyedCopy<'_>) -> bool {
        fingerprints::share_any(&fingerprints::of_question(paper, item), &self.prints)
            && !fingerprints::share_any(&fingerprints::of_exact_words(paper, item), &self.exact)
            && !self.had_key_of(copy)
    }

    /// Gives `item` what was decided, in all mediums. Returns `None` and changes nothing if the right answers cannot be
    /// matched to its options.
    pub(super) fn apply(&self, paper: &Paper, item: &Item, keys: &mut KeySet) -> Option<()> {
        // Whoever sits a paper in one language reads that translation, whatever their medium.
        let only = paper.languages.first().filter(|_| paper.languages.len() == 1);
        let ruled = |medium: Option<&String>, own: &ItemKey| {
            let decided = only.or(medium).and_then(|one| self.of_medium(paper, item, one));
            self.ruled_key(decided.unwrap_or(&self.after), (paper, item, own))
        };
        let common = ruled(None, keys.common.items.get(&item.no)?)?;
        let mut mediums = BTreeMap::new();
        for medium in keys
            .mediums
            .keys()
            .chain(self.mediums.keys())
            .collect::<BTreeSet<_>>()
        {
            let own = keys.of_medium(medium).items.get(&item.no)?;
            mediums.insert(medium.clone(), ruled(Some(medium), own)?);
        }
        for (medium, key) in mediums {
            let own = keys.mediums.entry(medium).or_insert_with(|| keys.common.clone());
            own.items.insert(item.no, key);
        }
        keys.common.items.insert(item.no, common);
        keys.mediums.retain(|_, own| *own != keys.common);
        if self.decides_status {
            keys.cancellations.remove(item.no);
            if let Some(cancellation) = self.cancellation {
                keys.cancellations.insert(item.no, cancellation);
            }
        }
        Some(())
    }

    /// Returns the key of one medium, unless `item` has another translation than the one that was ruled on.
    fn of_medium(&self, paper: &Paper, item: &Item, medium: &str) -> Option<&Correction> {
        let (print, key) = self.mediums.get(medium)?;
        (*print == fingerprints::in_language(paper, item, medium)).then_some(key)
    }

    fn ruled_key(&self, decided: &Correction, (paper, item, own): KeyedCopy<'_>) -> Option<ItemKey> {
        let mut key = if self.decides_answers {
            decided.carry_to(paper, item, own)?
        } else {
            own.clone()
        };
        if self.decides_status {
            key.standing = decided.status();
        }
        Some(key)
    }

    pub(super) fn counts(&self) -> bool {
        self.after.status() == ItemStatus::Counts
    }
}
