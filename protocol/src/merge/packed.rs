//! The packed form in which nodes and coordinators keep an attempt's items in memory: 24 bytes each, where
//! [`MergedAttempt::items`] takes 300.
//!
//! The rest of the attempt stays in a [`MergedAttempt`] without items, the *remainder*. An ordinary answer and an
//! ordinary hand-in are merged in place. For any other answer or hand-in, the items are unpacked, merged by
//! [`MergedAttempt::apply`], and packed again. The result must always equal that of the unpacked merge, which a
//! property test checks.

mod plain;

use self::plain::{Inline, Plain, SpilledResponse};
use super::{HandedIn, ItemMap, ItemState, LatePolicy, MergedAttempt, Register};
use crate::{
    epoch::Epoch,
    ids::{ItemNo, ResponseSeq},
    record::{Event, HandedInAnswer, HandedInPart, Record},
    response::Response,
    time::Instant,
};

/// The packed items of one attempt. The rest of the attempt is the *remainder*, a [`MergedAttempt`] without items.
/// Every record of the attempt must go through [`Self::apply`], always with the same remainder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PackedItems {
    /// The answered items. `None` means that the item's state is in [`Spilled::states`].
    items: ItemMap<Option<Plain>>,
    /// `None` rather than empty, so that equal attempts compare equal.
    spilled: Option<Box<Spilled>>,
    /// The attempt's greatest epoch while nothing has been handed in, and otherwise [`Epoch::UNPROVED`]. An answer from
    /// this epoch is merged without reading the rest of the attempt. That avoids a cache miss, since consecutive
    /// answers come from different candidates.
    open_epoch: Epoch,
}

/// The responses and item states that do not fit into a [`Plain`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Spilled {
    responses: ItemMap<SpilledResponse>,
    states: ItemMap<ItemState>,
}

impl Default for PackedItems {
    fn default() -> Self {
        Self {
            items: ItemMap::default(),
            spilled: None,
            open_epoch: Epoch::UNPROVED,
        }
    }
}

// === merging ===

impl PackedItems {
    /// Moves the items out of `attempt` and packs them. Pass `attempt` as `remainder` to the other methods.
    pub fn take_from(attempt: &mut MergedAttempt) -> Self {
        let mut packed = Self::default();
        packed.pack(attempt);
        packed
    }

    /// Merges one record, with the same result as [`MergedAttempt::apply`].
    pub fn apply(&mut self, remainder: &mut MergedAttempt, record: &Record) {
        match &record.event {
            Event::Answered {
                item,
                epoch,
                seq,
                response,
                marked,
                late,
            } => {
                let plain = Plain {
                    at: record.when.at,
                    seq: *seq,
                    device: epoch.device,
                    epoch: epoch.number,
                    response: Inline::of(response.as_ref()),
                    marked: *marked,
                    late: *late,
                };
                let is_open = *epoch == self.open_epoch && *epoch != Epoch::UNPROVED;
                if is_open && self.try_answer(*item, plain, response.as_ref()) {
                    return;
                }
                remainder
                    .items
                    .extend(self.get(*item).map(|state| (*item, state)));
                remainder.apply(record);
            }
            Event::HandedIn(part) if remainder.handed_in.is_empty() && self.holds_all_of(part) => {
                remainder
                    .handed_in
                    .insert((part.submission, part.digest), HandedIn::all_as_held(part));
            }
            Event::HandedIn(_) => {
                remainder.items = self.states().collect();
                remainder.apply(record);
            }
            Event::SignedIn { .. }
            | Event::Started { .. }
            | Event::Submitted(_)
            | Event::Extended { .. }
            | Event::Paused { .. }
            | Event::Resumed { .. }
            | Event::Reopened { .. }
            | Event::Moved { .. }
            | Event::Incident { .. } => remainder.apply(record),
        }
        self.pack(remainder);
    }

    /// Merges an answer in place if the item remains a [`Plain`]. Returns `false` if it needs the full merge.
    fn try_answer(&mut self, item: ItemNo, plain: Plain, response: Option<&Response>) -> bool {
        let is_greatest = match self.items.get(item) {
            None => true,
            Some(Some(held)) if held.is_ordered_with(plain) => plain.rank() > held.rank(),
            Some(_) => return false,
        };
        if is_greatest {
            self.set_plain(item, plain, response);
        }
        true
    }

    /// Returns whether `part` lists its items in strictly ascending order, each with exactly the answer that is already
    /// stored.
    fn holds_all_of(&self, part: &HandedInPart) -> bool {
        let is_held = |answer: &HandedInAnswer| {
            let plain = self.items.get(answer.item).copied().flatten();
            plain.is_some_and(|plain| part.at >= { plain.at } && self.answer(answer.item, plain) == *answer)
        };
        part.answers.is_sorted_by(|one, next| one.item < next.item) && part.answers.iter().all(is_held)
    }

    /// Moves any unpacked items from `remainder` back into the packed form. It takes the whole map, because an emptied
    /// `BTreeMap` still owns a leaf node of 1 KB.
    fn pack(&mut self, remainder: &mut MergedAttempt) {
        for (item, state) in std::mem::take(&mut remainder.items) {
            if let Some((plain, response)) = Plain::of(&state) {
                self.set_plain(item, plain, response);
            } else {
                self.items.insert(item, None);
                let spilled = self.spilled.get_or_insert_default();
                spilled.responses.remove(item);
                spilled.states.insert(item, state);
            }
        }
        let open_epoch = remainder.epoch().filter(|_| remainder.handed_in.is_empty());
        self.open_epoch = open_epoch.unwrap_or(Epoch::UNPROVED);
    }

    fn set_plain(&mut self, item: ItemNo, plain: Plain, response: Option<&Response>) {
        let was_inline = self.spilled.is_none()
            || self
                .items
                .get(item)
                .is_none_or(|held| held.is_some_and(|held| held.response != Inline::Spilled));
        self.items.insert(item, Some(plain));
        if let (Inline::Spilled, Some(response)) = (plain.response, response) {
            let spilled = self.spilled.get_or_insert_default();
            spilled.states.remove(item);
            spilled.responses.insert(item, SpilledResponse::of(response));
        } else if !was_inline && let Some(spilled) = &mut self.spilled {
            spilled.states.remove(item);
            spilled.responses.remove(item);
            if spilled.states.is_empty() && spilled.responses.is_empty() {
                self.spilled = None;
            }
        }
    }
}

// === reading ===

impl PackedItems {
    /// Returns whether no item has an answer, not even a cleared one.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Unpacks one item.
    pub fn get(&self, item: ItemNo) -> Option<ItemState> {
        self.state(item, *self.items.get(item)?)
    }

    /// Returns the greatest (epoch number, seq) of an item's answers, without allocating.
    pub fn latest_rank(&self, item: ItemNo) -> Option<(u16, ResponseSeq)> {
        if let Some(plain) = self.items.get(item)? {
            return Some(plain.rank());
        }
        let latest = self.spilled_state(item)?.latest.as_ref()?;
        Some((latest.epoch, latest.seq))
    }

    /// Returns the latest answer to each item, in item order. If devices disagree, it returns the first of their
    /// contents.
    pub fn latest(&self) -> impl Iterator<Item = HandedInAnswer> {
        self.items.iter().filter_map(|(item, plain)| {
            if let Some(plain) = plain {
                return Some(self.answer(item, *plain));
            }
            let state = self.spilled_state(item)?;
            let latest = state.latest.as_ref()?;
            let content = &latest.versions.first()?.content;
            Some(HandedInAnswer {
                item,
                epoch: Epoch {
                    number: latest.epoch,
                    device: content.device,
                },
                seq: latest.seq,
                response: content.response.clone(),
                marked: content.marked,
                late: state.is_late(),
            })
        })
    }

    /// Returns the times at which the items' latest answers were recorded, in no particular order.
    pub fn latest_times(&self) -> impl Iterator<Item = Instant> {
        let states = self.spilled.iter().flat_map(|spilled| spilled.states.iter());
        let versions = states
            .flat_map(|(_, state)| &state.latest)
            .flat_map(|latest| &latest.versions);
        let plain = self
            .items
            .iter()
            .filter_map(|(_, plain)| plain.map(|plain| plain.at));
        plain.chain(versions.map(|version| version.at))
    }

    /// Returns the responses that count, in item order, for the common case: every item has a single answer that was
    /// not late and, after a hand-in, was handed in unchanged. Both late policies then agree, and nothing needs review.
    /// Returns `None` for any other attempt, which the caller must unpack.
    pub fn ordinary_responses(&self, remainder: &MergedAttempt) -> Option<Vec<(ItemNo, Response)>> {
        let handed_in = remainder.handed_in();
        let mut responses = Vec::new();
        for (item, plain) in self.items.iter() {
            let plain = (*plain)?;
            if plain.late || handed_in.is_some_and(|handed_in| !handed_in.is_as_held(item)) {
                return None;
            }
            responses.extend(self.response(item, plain).map(|response| (item, response)));
        }
        Some(responses)
    }

    /// Rebuilds the complete attempt from these items and `remainder`.
    pub fn unpack(&self, remainder: &MergedAttempt) -> MergedAttempt {
        MergedAttempt {
            items: self.states().collect(),
            ..remainder.clone()
        }
    }

    /// Like [`Self::unpack`] at half the cost, but correct only under `policy`. Answers that count only under the other
    /// policy may be missing.
    pub fn unpack_under(&self, remainder: &MergedAttempt, policy: LatePolicy) -> MergedAttempt {
        let handed_in = remainder.handed_in();
        let items = self.items.iter().filter_map(|(item, plain)| {
            if handed_in.is_some_and(|handed_in| !handed_in.is_as_held(item)) {
                // The hand-in decides which register counts, so unpack the item's full state.
                return Some((item, self.state(item, *plain)?));
            }
            let register = match plain {
                Some(plain) if plain.late && policy == LatePolicy::InTimeOnly => None,
                Some(plain) => Some(self.register(item, *plain)),
                None => self.spilled_state(item)?.register(policy).cloned(),
            };
            let mut state = ItemState::default();
            match policy {
                LatePolicy::InTimeOnly => state.in_time = register,
                LatePolicy::CountLate => state.latest = register,
            }
            Some((item, state))
        });
        MergedAttempt {
            items: items.collect(),
            ..remainder.clone()
        }
    }

    fn states(&self) -> impl Iterator<Item = (ItemNo, ItemState)> {
        self.items
            .iter()
            .filter_map(|(item, plain)| Some((item, self.state(item, *plain)?)))
    }

    fn state(&self, item: ItemNo, plain: Option<Plain>) -> Option<ItemState> {
        let Some(plain) = plain else {
            return self.spilled_state(item).cloned();
        };
        let register = self.register(item, plain);
        Some(ItemState {
            in_time: (!plain.late).then(|| register.clone()),
            latest: Some(register),
            ..ItemState::default()
        })
    }

    fn spilled_state(&self, item: ItemNo) -> Option<&ItemState> {
        self.spilled.as_ref()?.states.get(item)
    }

    fn register(&self, item: ItemNo, plain: Plain) -> Register {
        plain.register(self.response(item, plain))
    }

    fn answer(&self, item: ItemNo, plain: Plain) -> HandedInAnswer {
        plain.answer(item, self.response(item, plain))
    }

    fn response(&self, item: ItemNo, plain: Plain) -> Option<Response> {
        plain.response.unpack(|| {
            self.spilled
                .as_ref()?
                .responses
                .get(item)
                .map(SpilledResponse::unpack)
        })
    }
}
