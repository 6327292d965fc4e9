//! Gives groups their slots. A batch takes the slot that its name contains, or else any, on the first day on which its
//! trainer has that slot free. Groups without a trainer are spread evenly.

use std::collections::{BTreeMap, BTreeSet};

use exams::fold;
use ops_api::programmes::planning::NewSlot;
use protocol::{hall::Day, ids::DistrictId, time::Instant, zone::Zone};
use state::{
    examiners::ExaminerId,
    programme_lists::Group,
    rounds::{Round, SLOTS_MAX},
};

use crate::prepare::class_tests::batches::day_part;

/// The slots of a first round, in the order of [`day_part`].
const USUAL_SLOTS: [(&str, &str); 3] = [("Morning", "09:00"), ("Afternoon", "14:00"), ("Evening", "18:00")];
/// A slot takes new tests for at least this long after it has opened, so that a round can start at once.
const JUST_OPENED_MS: i64 = 5 * 60_000;

/// A trainer, or the district of groups that have none.
type Host = Result<ExaminerId, DistrictId>;

/// How many groups each trainer has in each slot on each day.
pub(super) struct Placement<'a> {
    round: &'a Round,
    zone: &'a Zone,
    now: Instant,
    taken: BTreeMap<(Host, u8, Day), usize>,
}

impl<'a> Placement<'a> {
    pub(super) fn new(round: &'a Round, zone: &'a Zone, now: Instant) -> Self {
        let taken = BTreeMap::new();
        Self {
            round,
            zone,
            now,
            taken,
        }
    }

    pub(super) fn occupy(&mut self, group: &Group, slot: u8, opens: Instant) {
        *self
            .taken
            .entry((host(group), slot, self.zone.day(opens)))
            .or_default() += 1;
    }

    /// Finds and occupies a time for a group, in the slot `only` if that is given.
    pub(super) fn place(&mut self, group: &Group, only: Option<u8>) -> Option<(u8, Instant)> {
        let slots = (0..self.round.slots.len() as u8).filter(|slot| only.is_none_or(|only| only == *slot));
        let all = slots.flat_map(|slot| {
            let days = self.round.opens(group.district, slot).iter();
            days.map(move |opens| (*opens, slot))
        });
        let uses = |(opens, slot)| {
            self.taken
                .get(&(host(group), slot, self.zone.day(opens)))
                .copied()
                .unwrap_or(0)
        };
        let (uses, (opens, slot)) = all
            .filter(|(opens, _)| is_in_time(self.round, *opens, self.now))
            .map(|one| (uses(one), one))
            .min()?;
        if uses > 0 && group.trainer.is_some() && !self.round.is_unsupervised {
            return None;
        }
        self.occupy(group, slot, opens);
        Some((slot, opens))
    }
}

fn host(group: &Group) -> Host {
    group.trainer.ok_or(group.district)
}

/// Whether somebody could still be sent to a slot that opens at `opens`.
pub(super) fn is_in_time(round: &Round, opens: Instant, now: Instant) -> bool {
    now.since_ms(opens)
        < i64::from(round.grace_ms)
            .max(JUST_OPENED_MS)
            .min(round.window_ms())
}

/// Whether any slot is still to come in any district.
pub(super) fn has_time_left(round: &Round, now: Instant) -> bool {
    let moved = round.moved.values().flat_map(|(_, times)| times);
    let mut all = round.slots.iter().map(|slot| &slot.opens).chain(moved).flatten();
    !round.is_cancelled && all.any(|opens| is_in_time(round, *opens, now))
}

/// Returns the slot that a batch's name contains as whole words, or else the one for the same part of the day.
pub(super) fn named_slot(round: &Round, batch: &str) -> Option<u8> {
    let words = |text: &str| {
        format!(
            " {} ",
            fold(&text.replace(|sign: char| sign.is_ascii_punctuation(), " "))
        )
    };
    let (own, part) = (words(batch), day_part(batch));
    let mut all = (0..).zip(&round.slots);
    let named = all.clone().filter(|(_, slot)| own.contains(&words(&slot.name)));
    let found = named.max_by_key(|(_, slot)| slot.name.len());
    let found = found.or_else(|| all.find(|(_, slot)| part.is_some() && day_part(&slot.name) == part));
    found.map(|(index, _)| index)
}

/// Returns the one slot of an unsupervised round, which all groups share.
pub(super) fn only_slot() -> NewSlot {
    NewSlot {
        name: "Any time".into(),
        time: USUAL_SLOTS[0].1.into(),
    }
}

/// Returns the slots of a first round: the parts of the day that batches name, and as many more as a trainer needs.
pub(super) fn usual_slots(groups: &BTreeSet<&Group>, days: usize, window_ms: i64) -> Vec<NewSlot> {
    let mut batches = BTreeMap::<_, usize>::new();
    for trainer in groups.iter().filter_map(|group| group.trainer) {
        *batches.entry(trainer).or_default() += 1;
    }
    let needed = batches.into_values().max().unwrap_or(1).div_ceil(days.max(1));
    let mut parts: BTreeSet<_> = groups.iter().filter_map(|group| day_part(&group.batch)).collect();
    if parts.is_empty() && needed > USUAL_SLOTS.len() {
        let minutes = (window_ms as usize).div_ceil(15 * 60_000) * 15;
        let starts = (0..needed.min(SLOTS_MAX)).map(|index| (index + 1, 9 * 60 + index * minutes));
        let slot = |(number, start): (usize, usize)| NewSlot {
            name: format!("Slot {number}"),
            time: format!("{:02}:{:02}", start / 60, start % 60),
        };
        return starts.filter(|(_, start)| *start < 22 * 60).map(slot).collect();
    }
    for part in 0..USUAL_SLOTS.len() {
        if parts.len() < needed {
            parts.insert(part);
        }
    }
    let slot = |part: usize| NewSlot {
        name: USUAL_SLOTS[part].0.into(),
        time: USUAL_SLOTS[part].1.into(),
    };
    parts.into_iter().map(slot).collect()
}
