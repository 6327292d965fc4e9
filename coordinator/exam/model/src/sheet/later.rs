//! Finds a candidate's last answer to an item where the merge counts another one, and puts both on the sheet for review.
//!
//! That happens only if a node lacked what another node had acknowledged: after a restore, or while they were cut off
//! from each other. The merge keeps too little to tell, so this module reads the records. It never chooses an answer.
//! Decision 15 gives the rule and its reasons.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    digest,
    hash::Hash,
    ids::{DeviceTag, ItemNo, LogId, ResponseSeq},
    merge::{ItemState, LatePolicy, MergedAttempt, Register},
    record::{Event, Record},
    response::Response,
    time::Instant,
};

use super::{NO_CHOICE, SheetAttempt, responses};

/// An epoch's number and a sequence number, by which the merge orders an item's answers.
type Rank = (u16, ResponseSeq);

/// One answer that was acknowledged in time. A device may have sent it to several nodes.
struct Saved<'a> {
    rank: Rank,
    device: DeviceTag,
    response: Option<&'a Response>,
    /// When a node first recorded it.
    at: Instant,
    logs: BTreeSet<LogId>,
}

/// Returns whether the attempt's records may have a later answer than one that counts. It is false for an ordinary
/// attempt, also after moves and failovers, so its records need not be read.
pub fn may_have_later_answer(attempt: &MergedAttempt) -> bool {
    let numbers = || attempt.epochs.iter().map(|epoch| epoch.number);
    // Two nodes gave out the same epoch number, so the ranks of their answers say nothing about the order.
    let is_forked = numbers().zip(numbers().skip(1)).any(|(one, next)| one == next);
    let counting = attempt.counting(LatePolicy::InTimeOnly);
    let is_doubtful = |(item, state): (&ItemNo, &ItemState)| {
        let Some(highest) = &state.in_time else {
            return false;
        };
        let recorded = |register: &Register| register.versions.iter().map(|one| one.at).max();
        counting.register_in(*item, state).map(rank) != Some(rank(highest))
            || state.left.values().any(|left| recorded(left) > recorded(highest))
    };
    is_forked || attempt.items.iter().any(is_doubtful)
}

impl SheetAttempt {
    /// Appends the candidate's last answer, given in time and before their hand-in, to each item for which another
    /// answer counts. The answer that the merge counts stays first. `records` must have all of `attempt`'s answers.
    pub fn add_later_answers(&mut self, attempt: &MergedAttempt, records: &[(LogId, Record)]) {
        let [in_time, late] =
            [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|one| attempt.counting(one));
        let mut answers = self.answers();
        for (item, later) in later_answers(attempt, records) {
            // A late answer that an exception has admitted is later still.
            if self.counts_late && late.register(item).map(rank) != in_time.register(item).map(rank) {
                continue;
            }
            let mut all = answers.remove(&item).unwrap_or_else(|| vec![None]);
            all.push(later.cloned());
            self.other.insert(item, all);
        }
        let choice = |(item, digit)| {
            if self.other.contains_key(&ItemNo(item)) {
                NO_CHOICE
            } else {
                digit
            }
        };
        let choices: String = (1..u16::MAX).zip(self.choices.chars()).map(choice).collect();
        choices.trim_end_matches(NO_CHOICE).clone_into(&mut self.choices);
    }

    /// Returns the items that have several answers.
    pub fn disputed_items(&self) -> impl Iterator<Item = ItemNo> {
        let disputed = self.other.iter().filter(|(_, answers)| answers.len() > 1);
        disputed.map(|(item, _)| *item)
    }

    /// Returns the digest of the responses that count if each item in `chosen` keeps only the answer with that index.
    pub fn digest_choosing(&self, chosen: &BTreeMap<ItemNo, usize>) -> Hash {
        let answers = self.answers();
        let counted = answers.iter().filter_map(|(item, all)| {
            let index = chosen.get(item).copied().or((all.len() == 1).then_some(0))?;
            Some((*item, all.get(index)?.as_ref()?))
        });
        digest::of_responses(counted)
    }
}

/// Returns each item's last answer if it differs from the answer that counts. `None` is a cleared answer.
fn later_answers<'a>(
    attempt: &MergedAttempt,
    records: &'a [(LogId, Record)],
) -> Vec<(ItemNo, Option<&'a Response>)> {
    let (saved, counting) = (saved_by_item(records), attempt.counting(LatePolicy::InTimeOnly));
    let counted = |item: ItemNo, one: &Saved<'_>| {
        counting.register(item).is_some_and(|register| {
            let mut contents = register.versions.iter().map(|version| &version.content);
            rank(register) == one.rank
                && contents.any(|it| (it.device, it.response.as_ref()) == (one.device, one.response))
        })
    };
    let handed_in = attempt.handed_in().map(|handed_in| handed_in.at);
    // A hand-in that is dated before one of its own answers proves that the nodes' clocks differ.
    let is_clock_wrong = saved.iter().any(|(item, all)| {
        let mut own = all.iter().filter(|one| counted(*item, one));
        own.any(|one| handed_in.is_some_and(|at| at < one.at))
    });
    let later = saved.iter().filter_map(|(item, all)| {
        let last = if is_clock_wrong {
            all.iter().max_by_key(|one| one.rank)?
        } else {
            let before = all.iter().filter(|one| handed_in.is_none_or(|at| one.at <= at));
            last_by_clock(&before.collect::<Vec<_>>())?
        };
        let register = counting.register(*item);
        let is_same = match register {
            Some(_) => responses(register).any(|response| response == last.response),
            None => last.response.is_none(),
        };
        // If only the hand-in has the answer that counts, its time is unknown, and its rank must decide.
        let is_later = register.map(rank) < Some(last.rank) || all.iter().any(|one| counted(*item, one));
        (is_later && !is_same).then_some((*item, last.response))
    });
    later.collect()
}

fn saved_by_item(records: &[(LogId, Record)]) -> BTreeMap<ItemNo, Vec<Saved<'_>>> {
    let mut distinct = BTreeMap::new();
    for (log, record) in records {
        if let Event::Answered {
            item,
            epoch,
            seq,
            response,
            late: false,
            ..
        } = &record.event
        {
            let saved = distinct.entry((*item, *epoch, *seq, response)).or_insert(Saved {
                rank: (epoch.number, *seq),
                device: epoch.device,
                response: response.as_ref(),
                at: record.when.at,
                logs: BTreeSet::new(),
            });
            saved.at = saved.at.min(record.when.at);
            saved.logs.insert(*log);
        }
    }
    let mut by_item = BTreeMap::<_, Vec<_>>::new();
    for ((item, ..), saved) in distinct {
        by_item.entry(item).or_default().push(saved);
    }
    by_item
}

/// Returns the last of one item's answers. Within one device and within one log, the rank gives the true order. The
/// clocks decide only among the answers that remain.
fn last_by_clock<'a, 'r>(all: &[&'a Saved<'r>]) -> Option<&'a Saved<'r>> {
    let (mut of_device, mut of_log) = (BTreeMap::new(), BTreeMap::new());
    for one in all {
        let highest = of_device.entry(one.device).or_insert(one.rank);
        *highest = one.rank.max(*highest);
        for log in &one.logs {
            let highest = of_log.entry(*log).or_insert(one.rank);
            *highest = one.rank.max(*highest);
        }
    }
    let remaining = all.iter().copied().filter(|one| {
        of_device[&one.device] == one.rank && one.logs.iter().all(|log| of_log[log] == one.rank)
    });
    remaining.max_by_key(|one| (one.at, one.rank))
}

fn rank(register: &Register) -> Rank {
    (register.epoch, register.seq)
}

#[cfg(test)]
mod tests;
