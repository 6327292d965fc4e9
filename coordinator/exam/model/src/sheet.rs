//! An answer sheet: all that one registration's result can depend on, without a name.
//!
//! A sheet is stored, hashed and exported as one line of JSON, and is never encoded again. `docs/reference/closing.md` has the format.

use std::collections::BTreeMap;

use protocol::{
    choices::{self, Choices, Electives},
    hall::{self, EntryId, FullEntry, Hall, Seat},
    hash::Hash,
    ids::{CandidateId, DeviceTag, DistrictId, ItemNo, OptionId, PaperRef, ResponseSeq, SittingId},
    limits::ITEMS_MAX,
    merge::{Content, ItemState, LatePolicy, MergedAttempt, Register, Start, Submitted, Version},
    record::{Event, Submission, SubmittedBy},
    response::Response,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{Patch, Registration};

/// Options up to 35 take one character.
const RADIX: u32 = 36;
const NO_CHOICE: char = '-';

/// One registration in a closed exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sheet {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// Keeps others from guessing this sheet by its hash in a proof.
    pub salt: Hash,
    /// [`Identity::hash`].
    pub name_hash: Hash,
    /// The manifest has its name; 0 for none.
    pub district: DistrictId,
    /// The sitting that they were to attend, if they had one.
    pub sitting: Option<SittingId>,
    /// The registered venue, hall and seat, each empty if there was none. An attempt may have been sat elsewhere.
    pub seat: [String; 3],
    /// In the board's own words.
    pub category: String,
    /// Whether they have a disability.
    pub disability: bool,
    /// Such as `1980-01-31`, or empty.
    pub date_of_birth: String,
    /// The code of a language.
    pub medium: String,
    /// Whether they had been taken out of the exam, or were never in it.
    pub removed: bool,
    /// By sitting. An absentee has none, and a resit adds one.
    pub attempts: Vec<SheetAttempt>,
}

/// What somebody gave in one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetAttempt {
    /// The manifest has its paper.
    pub sitting: SittingId,
    /// Those that the attempt began with.
    pub electives: Electives,
    /// The start, and the deadline with all extra time. `None` if the log with the start had not arrived.
    pub time: Option<[Instant; 2]>,
    /// `None` if it was not handed in.
    pub receipt: Option<SheetReceipt>,
    /// One character for each item from 1 on: the chosen option in base 36, or `-`.
    pub choices: String,
    /// Every other answer. Several, where devices disagree; `None` is a cleared one.
    pub other: BTreeMap<ItemNo, Vec<Option<Response>>>,
    /// Whether it was opened again after a hand-in.
    pub reopened: bool,
    /// Whether answers count that were saved after the end.
    pub counts_late: bool,
    /// How many items have a late answer that differs from the one in time.
    pub late_items: u16,
    /// From the start to the last answer. `None` where trouble may have distorted it: see [`working_seconds`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub working_seconds: Option<u32>,
    /// Where it was sat. Format 1 has only the sheet's own district and seat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<SheetPlace>,
}

/// Where an attempt was sat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetPlace {
    /// The manifest has its name.
    pub district: DistrictId,
    /// Venue, hall and seat, each empty if there was none.
    pub seat: [String; 3],
}

/// The hand-in that stands, as the candidate's receipt names it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetReceipt {
    /// When a node recorded it.
    pub at: Instant,
    /// Whether a person or the deadline ended the attempt.
    pub by: SubmittedBy,
    /// The digest of the answers on the receipt.
    pub digest: Hash,
}

/// Who a sheet belongs to. The board keeps these lines apart from the sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// Keeps a reader of the sheets from trying names.
    pub salt: Hash,
    /// As the exam's list had it.
    pub name: String,
    /// The application site's number.
    pub application: String,
    /// A roll number other than that.
    pub roll: String,
    /// In the board's own words.
    pub gender: String,
    /// As their certificate prints it.
    pub mothers_name: String,
}

/// The two salts of one registration.
#[derive(Debug, Clone, Copy)]
pub struct Salts {
    /// Stands in the sheet.
    pub sheet: Hash,
    /// Stands only beside the name.
    pub name: Hash,
}

/// Whether a change leaves alone all that says who somebody is, and which rules apply to them.
pub fn is_same_person(one: &Registration, other: &Registration) -> bool {
    (
        &one.name,
        &one.application,
        &one.roll,
        &one.details,
        &one.choices.medium,
    ) == (
        &other.name,
        &other.application,
        &other.roll,
        &other.details,
        &other.choices.medium,
    )
}

impl Identity {
    /// SHA-256 over the salt in hexadecimal and the five texts, each as a netstring.
    pub fn hash(&self) -> Hash {
        let salt = self.salt.to_string();
        let texts = [
            &salt,
            &self.name,
            &self.application,
            &self.roll,
            &self.gender,
            &self.mothers_name,
        ];
        Hash::sha256(
            texts
                .map(|text| format!("{}:{text},", text.len()))
                .concat()
                .as_bytes(),
        )
    }
}

impl Sheet {
    /// The sheet of a registration, still without attempts and not removed.
    pub fn new(candidate: CandidateId, one: &Registration, salts: Salts) -> (Self, Identity) {
        let identity = Identity {
            candidate,
            salt: salts.name,
            name: one.name.clone(),
            application: one.application.clone(),
            roll: one.roll.clone(),
            gender: one.details.gender.clone(),
            mothers_name: one.details.mothers_name.clone(),
        };
        let sheet = Self {
            candidate,
            salt: salts.sheet,
            name_hash: identity.hash(),
            district: one.district.unwrap_or_default(),
            sitting: one.sitting,
            seat: [&one.seat.hall.centre, &one.seat.hall.name, &one.seat.label].map(String::clone),
            category: one.details.category.clone(),
            disability: one.details.disability,
            date_of_birth: one.details.date_of_birth.clone(),
            medium: one.choices.medium.clone(),
            removed: false,
            attempts: Vec::new(),
        };
        (sheet, identity)
    }

    /// Makes a registration name the person of this sheet. It leaves their seat and time alone.
    pub fn patch(&self, identity: &Identity, extra_permille: u16) -> Patch {
        Patch {
            name: Some(identity.name.clone()),
            application: Some(identity.application.clone()),
            roll: Some(identity.roll.clone()),
            gender: Some(identity.gender.clone()),
            mothers_name: Some(identity.mothers_name.clone()),
            category: Some(self.category.clone()),
            disability: Some(self.disability),
            date_of_birth: Some(self.date_of_birth.clone()),
            medium: Some(self.medium.clone()),
            extra_permille: Some(extra_permille),
            ..Patch::default()
        }
    }

    /// Takes the seat and the medium from a hall's entries. An attempt has the electives that it began with.
    pub fn correct(&mut self, entries: &[(EntryId, FullEntry)]) {
        let [centre, name, label] = std::mem::take(&mut self.seat);
        let (hall, mut chosen) = (Hall { centre, name }, Choices::default());
        chosen.medium = std::mem::take(&mut self.medium);
        let (Seat { hall, label }, chosen) = hall::corrected(Seat { hall, label }, chosen, entries);
        (self.seat, self.medium) = ([hall.centre, hall.name, label], chosen.medium);
    }

    /// Their attempt in one sitting.
    pub fn attempt(&self, sitting: SittingId) -> Option<&SheetAttempt> {
        self.attempts.iter().find(|one| one.sitting == sitting)
    }

    /// Gives each attempt of format 1 the place that the sheet implies, so that a later seat does not move it.
    pub fn fix_places(&mut self) {
        for attempt in &mut self.attempts {
            attempt.place.get_or_insert_with(|| SheetPlace {
                district: self.district,
                seat: self.seat.clone(),
            });
        }
    }

    /// Replaces or removes their attempt in one sitting.
    pub fn set_attempt(&mut self, sitting: SittingId, attempt: Option<SheetAttempt>) {
        self.attempts.retain(|one| one.sitting != sitting);
        self.attempts.extend(attempt);
        self.attempts.sort_by_key(|one| one.sitting);
    }
}

impl SheetPlace {
    /// A seat after the hall's entries, which may have moved the candidate.
    pub fn new(district: DistrictId, seat: Seat, entries: &[(EntryId, FullEntry)]) -> Self {
        let (Seat { hall, label }, _) = hall::corrected(seat, Choices::default(), entries);
        Self {
            district,
            seat: [hall.centre, hall.name, label],
        }
    }
}

impl SheetAttempt {
    /// What counts of an attempt. `None` for somebody who only signed in.
    pub fn new(sitting: SittingId, attempt: &MergedAttempt, policy: LatePolicy) -> Option<Self> {
        if attempt.started.is_none() && attempt.items.is_empty() {
            return None;
        }
        let mut new = Self {
            sitting,
            electives: choices::fixed(attempt),
            time: attempt
                .started
                .zip(attempt.deadline())
                .map(|(start, end)| [start.at, end]),
            receipt: attempt.submission().map(|one| SheetReceipt {
                at: one.at,
                by: one.submission.by,
                digest: one.submission.digest,
            }),
            choices: String::new(),
            other: BTreeMap::new(),
            reopened: !attempt.reopened.is_empty(),
            counts_late: policy == LatePolicy::CountLate,
            late_items: 0,
            working_seconds: working_seconds(attempt),
            place: None,
        };
        let [in_time, late] =
            [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|one| attempt.counting(one));
        for (item, state) in &attempt.items {
            let [in_time, late] = [in_time, late].map(|counting| counting.register_in(*item, state));
            new.late_items += u16::from(!responses(in_time).eq(responses(late)));
            new.put(*item, if new.counts_late { late } else { in_time });
        }
        Some(new)
    }

    /// Items must come in ascending order.
    fn put(&mut self, item: ItemNo, register: Option<&Register>) {
        let place = usize::from(item.0);
        match register.map_or(&[][..], |register| &register.versions) {
            [] => {}
            [only] if only.content.response.is_none() => {}
            [
                Version {
                    content:
                        Content {
                            response: Some(Response::Choice(option)),
                            ..
                        },
                    ..
                },
            ] if u32::from(option.0) < RADIX && (1..=ITEMS_MAX).contains(&place) => {
                self.choices
                    .extend(std::iter::repeat_n(NO_CHOICE, place - 1 - self.choices.len()));
                self.choices.extend(char::from_digit(option.0.into(), RADIX));
            }
            _ => drop(self.other.insert(
                item,
                responses(register).map(Option::<&Response>::cloned).collect(),
            )),
        }
    }

    /// Each answered item with its answers: one, unless devices disagree.
    pub fn answers(&self) -> BTreeMap<ItemNo, Vec<Option<Response>>> {
        let chosen = (1..u16::MAX)
            .zip(self.choices.chars())
            .filter_map(|(item, digit)| {
                let option = OptionId(digit.to_digit(RADIX)? as u8);
                Some((ItemNo(item), vec![Some(Response::Choice(option))]))
            });
        chosen.chain(self.other.clone()).collect()
    }

    /// The responses that count, by item. It leaves out cleared items, and items on which devices disagree.
    pub fn responses(&self) -> Vec<(ItemNo, Response)> {
        let mut all = Vec::with_capacity(self.choices.len() + self.other.len());
        for (item, digit) in (1..u16::MAX).map(ItemNo).zip(self.choices.chars()) {
            if let Some(option) = digit.to_digit(RADIX)
                && !self.other.contains_key(&item)
            {
                all.push((item, Response::Choice(OptionId(option as u8))));
            }
        }
        for (item, answers) in &self.other {
            if let [Some(only)] = answers.as_slice() {
                all.push((*item, only.clone()));
            }
        }
        all.sort_by_key(|(item, _)| *item);
        all
    }

    /// Whether devices disagree on any item.
    pub fn is_disputed(&self) -> bool {
        self.other.values().any(|answers| answers.len() > 1)
    }

    /// As scoring takes it, with the same answers under either policy. A sheet has no devices, and no time of each answer: that is 0.
    pub fn merged(&self, paper: PaperRef) -> MergedAttempt {
        let state = |answers: Vec<Option<Response>>| {
            let version = |(device, response)| Version {
                content: Content {
                    device: DeviceTag(device),
                    response,
                    marked: false,
                },
                at: Instant(0),
            };
            let register = Some(Register {
                epoch: 1,
                seq: ResponseSeq(1),
                versions: (1..).zip(answers).map(version).collect(),
            });
            ItemState {
                latest: register.clone(),
                in_time: register,
                left: BTreeMap::new(),
            }
        };
        let mut attempt = MergedAttempt {
            started: self.time.map(|[at, deadline]| Start { at, deadline, paper }),
            items: self
                .answers()
                .into_iter()
                .map(|(item, answers)| (item, state(answers)))
                .collect(),
            ..MergedAttempt::default()
        };
        if let Event::Incident { id, note } = choices::note(&self.electives, Instant(0)) {
            attempt.incidents.insert(id, note);
        }
        if let Some(SheetReceipt { at, by, digest }) = self.receipt {
            let submission = Submission {
                id: [0; 16],
                by,
                digest,
                answered: attempt.items.len() as u16,
            };
            attempt
                .submissions
                .insert(submission.id, Submitted { at, submission });
        }
        attempt
    }
}

/// Only of an attempt that ran undisturbed: on one device, with no time added, never paused or reopened, and with no late answer.
pub fn working_seconds(attempt: &MergedAttempt) -> Option<u32> {
    let is_disturbed = attempt.epochs.len() > 1
        || attempt.extensions.values().any(|extra_ms| *extra_ms > 0)
        || !attempt.pauses.is_empty()
        || !attempt.reopened.is_empty()
        || attempt.items.values().any(|item| item.latest != item.in_time);
    let start = attempt.started.filter(|_| !is_disturbed)?;
    let answers = attempt.items.values().flat_map(|item| &item.in_time);
    let last = answers
        .flat_map(|register| &register.versions)
        .map(|one| one.at)
        .max()?;
    u32::try_from((last.0 - start.at.0).div_euclid(1000)).ok()
}

fn responses(register: Option<&Register>) -> impl Iterator<Item = Option<&Response>> {
    let versions = register.into_iter().flat_map(|register| &register.versions);
    versions.map(|version| version.content.response.as_ref())
}

#[cfg(test)]
mod tests;
