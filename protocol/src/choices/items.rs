//! Which items of a paper belong to an elective. Like the paper's outline, this reveals nothing of the items' text, and
//! nodes receive it before the paper is released.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{Elective, Electives};
use crate::ids::ItemNo;

/// The maximum number of electives in one paper, which is the number of bits in an [`ElectiveMask`].
pub const PAPER_ELECTIVES_MAX: usize = 64;

/// The items of each elective. Items that belong to no elective are for everybody.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ElectiveItems(pub BTreeMap<Elective, BTreeSet<ItemNo>>);

/// A subset of a paper's electives, small enough for a token: one bit for each elective, in the order of their names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ElectiveMask(u64);

impl ElectiveItems {
    /// Returns whether the paper has no electives, so that everybody gets all items.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the elective that `item` belongs to, or `None` if everybody gets it.
    pub fn elective_of(&self, item: ItemNo) -> Option<&Elective> {
        self.0
            .iter()
            .find(|(_, items)| items.contains(&item))
            .map(|(elective, _)| elective)
    }

    /// Returns whether a candidate with the electives `chosen` gets `item`.
    pub fn includes(&self, chosen: &Electives, item: ItemNo) -> bool {
        self.elective_of(item)
            .is_none_or(|elective| chosen.contains(elective))
    }

    /// Encodes `chosen` as a mask, ignoring electives that the paper does not have.
    pub fn mask(&self, chosen: &Electives) -> ElectiveMask {
        ElectiveMask(
            self.bits()
                .filter(|(elective, _)| chosen.contains(elective))
                .map(|(_, bit)| bit)
                .sum(),
        )
    }

    /// Decodes a mask that [`Self::mask`] returned.
    pub fn unmask(&self, mask: ElectiveMask) -> Electives {
        self.bits()
            .filter(|(_, bit)| mask.0 & bit != 0)
            .map(|(elective, _)| elective.clone())
            .collect()
    }

    fn bits(&self) -> impl Iterator<Item = (&Elective, u64)> {
        self.0
            .keys()
            .zip((0..PAPER_ELECTIVES_MAX).map(|place| 1 << place))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mask_holds_the_first_and_the_last_elective_and_no_unknown_one() {
        let name = |number: u16| format!("{number:02}").parse().unwrap();
        let items = ElectiveItems((1..=64).map(|no| (name(no), [ItemNo(no)].into())).collect());
        let chosen = items.unmask(items.mask(&[1, 64, 99].map(name).into()));
        assert_eq!(chosen, [1, 64].map(name).into());
        let own: Vec<_> = (1..=65)
            .filter(|no| items.includes(&chosen, ItemNo(*no)))
            .collect();
        assert_eq!(own, [1, 64, 65]);
    }
}
