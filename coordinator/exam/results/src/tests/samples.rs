//! Sheets and answer keys to build an exam from.

use std::collections::{BTreeMap, BTreeSet};

use exams::sheet::{Identity, Sheet, SheetAttempt};
use papers::{AnswerKey, ItemKey, Key, KeySet, answer_key::ItemStatus};
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, OptionId, SittingId},
    time::Instant,
};

use crate::keys::{self, KeyVersion};

/// So many days after 23 November 2025.
pub(super) fn day(days: i64) -> Instant {
    Instant(1_763_899_200_000 + days * 86_400_000)
}

pub(super) fn ids(numbers: &[u32]) -> BTreeSet<CandidateId> {
    numbers.iter().copied().map(CandidateId).collect()
}

pub(super) fn identity(number: u32) -> Identity {
    Identity {
        candidate: CandidateId(number),
        salt: Hash::sha256(format!("name {number}").as_bytes()),
        name: format!("परीक्षार्थी {number}"),
        application: format!("A{number}"),
        roll: String::new(),
        gender: String::new(),
        mothers_name: String::new(),
    }
}

pub(super) fn attempt(sitting: u32, choices: &str) -> SheetAttempt {
    SheetAttempt {
        sitting: SittingId(sitting),
        electives: BTreeSet::new(),
        time: Some([day(0), Instant(day(0).0 + 9_000_000)]),
        receipt: None,
        choices: choices.into(),
        other: BTreeMap::new(),
        reopened: false,
        counts_late: false,
        late_items: 0,
        working_seconds: None,
        place: None,
    }
}

pub(super) fn absentee(number: u32, sitting: u32) -> Sheet {
    Sheet {
        candidate: CandidateId(number),
        salt: Hash::sha256(format!("sheet {number}").as_bytes()),
        name_hash: identity(number).hash(),
        district: DistrictId(1),
        sitting: Some(SittingId(sitting)),
        seat: Default::default(),
        category: "OPEN".into(),
        disability: false,
        date_of_birth: String::new(),
        medium: "mr".into(),
        removed: false,
        attempts: Vec::new(),
    }
}

pub(super) fn sheet(number: u32, sitting: u32, choices: &str) -> Sheet {
    with(absentee(number, sitting), |one| {
        one.attempts.push(attempt(sitting, choices));
    })
}

/// With so many right answers under a [`plain_key`].
pub(super) fn scoring(number: u32, sitting: u32, right: usize) -> Sheet {
    sheet(number, sitting, &"1".repeat(right))
}

pub(super) fn with<T>(mut value: T, change: impl FnOnce(&mut T)) -> T {
    change(&mut value);
    value
}

/// Option 1 is right everywhere, and brings one mark.
pub(super) fn plain_key(paper: &str, items: u16) -> AnswerKey {
    let item = ItemKey::new(Key::Choice(OptionId(1)), papers::Marks::ONE, papers::Marks::ZERO);
    AnswerKey {
        paper: paper.parse().unwrap(),
        items: (1..=items).map(|no| (ItemNo(no), item.clone())).collect(),
        sections: Vec::new(),
        layout: None,
        electives: protocol::choices::ElectiveItems::default(),
    }
}

pub(super) fn item(key: &mut AnswerKey, no: u16) -> &mut ItemKey {
    key.items.get_mut(&ItemNo(no)).unwrap()
}

pub(super) fn drop_in(set: &mut KeySet, medium: &str, items: impl IntoIterator<Item = u16>) {
    let key = set.mediums.entry(medium.into()).or_insert(set.common.clone());
    for no in items {
        item(key, no).standing = ItemStatus::Dropped;
    }
}

pub(super) fn key_version(version: u16, at: Instant, set: &KeySet) -> KeyVersion {
    let salt = Hash::sha256(format!("key {} {version}", set.common.paper).as_bytes());
    KeyVersion::new(version, at, keys::line(salt, &set.to_bytes().unwrap()).unwrap()).unwrap()
}
