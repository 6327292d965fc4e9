//! Reconstructs the order in which a candidate saw the items, to distinguish items not reached from items omitted.

use std::collections::BTreeMap;

use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
    order,
    outline::{ItemOutline, KindOf, Outline},
    paper::{Paper, PaperOrder},
};

/// The order of one paper's items in one sitting.
#[derive(Debug)]
pub struct ItemOrder {
    secret: Hash,
    order: PaperOrder,
    /// The items in the paper's order, each with the index of its section.
    items: Vec<(ItemNo, usize)>,
    /// The paper's outline without options. Their order is not needed here, and computing it costs time.
    outline: Outline,
    /// Each item's block. Lower blocks come first for every candidate, and items are shuffled within a block.
    blocks: BTreeMap<ItemNo, usize>,
}

impl ItemOrder {
    /// Builds the order from the unsealed paper and the sitting's secret.
    pub fn of(paper: &Paper, secret: Hash) -> Self {
        let mut sections: Vec<&str> = Vec::new();
        let mut items = Vec::with_capacity(paper.items.len());
        for item in &paper.items {
            let known = sections.iter().position(|section| *section == item.section);
            let place = known.unwrap_or_else(|| {
                sections.push(&item.section);
                sections.len() - 1
            });
            items.push((item.no, place));
        }
        let bare = items.iter().map(|(no, _)| {
            let kind = KindOf::Number;
            (*no, ItemOutline { no: *no, kind })
        });
        let blocks = items
            .iter()
            .enumerate()
            .map(|(place, (no, section))| match paper.order {
                PaperOrder::Fixed => (*no, place),
                PaperOrder::Sections => (*no, *section),
                PaperOrder::Shuffled => (*no, 0),
            });
        Self {
            blocks: blocks.collect(),
            secret,
            order: paper.order,
            outline: Outline {
                paper: paper.paper,
                items: bare.collect(),
            },
            items,
        }
    }

    /// Returns the items in `omitted` that came after all items in `answered` for this candidate, keeping their order.
    /// It agrees with [`Self::of_candidate`], but hashes only as many items as necessary.
    pub fn not_reached(
        &self,
        candidate: CandidateId,
        omitted: &[ItemNo],
        answered: impl DoubleEndedIterator<Item = ItemNo>,
    ) -> Vec<ItemNo> {
        let block = |no: ItemNo| self.blocks.get(&no).copied().unwrap_or_default();
        let rank = |no: ItemNo| order::rank_of_item(&self.secret, candidate, no);
        let mut left: Vec<_> = omitted.iter().map(|no| (*no, block(*no), None)).collect();
        for no in answered.rev() {
            if left.is_empty() {
                break;
            }
            let (its_block, mut its_rank) = (block(no), None);
            left.retain_mut(|(own, own_block, own_rank)| {
                *own_block > its_block
                    || (*own_block == its_block
                        && *own_rank.get_or_insert_with(|| rank(*own))
                            > *its_rank.get_or_insert_with(|| rank(no)))
            });
        }
        left.into_iter().map(|(no, ..)| no).collect()
    }

    /// Returns the items in the order in which `candidate` saw them.
    pub fn of_candidate(&self, candidate: CandidateId) -> Vec<ItemNo> {
        let shuffled = || {
            let places = order::of_candidate(&self.secret, candidate, &self.outline);
            places.into_iter().map(|place| place.item).collect::<Vec<_>>()
        };
        match self.order {
            PaperOrder::Fixed => self.items.iter().map(|(no, _)| *no).collect(),
            PaperOrder::Shuffled => shuffled(),
            PaperOrder::Sections => {
                let sections: BTreeMap<ItemNo, usize> = self.items.iter().copied().collect();
                let mut items = shuffled();
                // The sort is stable, so the candidate's own order is kept within each section.
                items.sort_by_key(|no| sections.get(no).copied());
                items
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use protocol::{
        ids::{PaperId, PaperRef, PaperVersion},
        paper::{Item, ItemKind, Text},
    };

    use super::*;

    fn paper(sections: impl Iterator<Item = u8>, order: PaperOrder) -> Paper {
        let item = |(no, section): (u16, u8)| Item {
            section: section.to_string(),
            ..Item::plain(ItemNo(no), ItemKind::Number, Text::new())
        };
        Paper {
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            title: Text::new(),
            languages: vec!["en".to_owned()],
            items: (1..).zip(sections).map(item).collect(),
            order,
            stimuli: Vec::new(),
            pictures: BTreeMap::new(),
        }
    }

    proptest! {
        /// Each generated item has a section, and is answered (0), omitted (1) or part of another elective (2).
        #[test]
        fn not_reached_is_what_follows_the_last_answer_in_the_candidates_order(
            items in prop::collection::vec((0..3_u8, 0..3_u8), 1..24),
            secret: [u8; 32],
            candidate: u32,
        ) {
            let those = |wanted: u8| -> Vec<ItemNo> {
                let all = (1..).map(ItemNo).zip(&items);
                all.filter(|(_, item)| item.1 == wanted).map(|(no, _)| no).collect()
            };
            let (answered, omitted, candidate) = (those(0), those(1), CandidateId(candidate));
            for order in [PaperOrder::Fixed, PaperOrder::Sections, PaperOrder::Shuffled] {
                let order = ItemOrder::of(&paper(items.iter().map(|item| item.0), order), Hash(secret));
                let met = order.of_candidate(candidate);
                let reached = met.iter().rposition(|no| answered.contains(no)).map_or(0, |last| last + 1);
                let mut expected = omitted.clone();
                expected.retain(|no| met[reached..].contains(no));
                prop_assert_eq!(order.not_reached(candidate, &omitted, answered.iter().copied()), expected);
            }
        }
    }
}
