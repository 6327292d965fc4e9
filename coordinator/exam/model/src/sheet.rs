//! An answer sheet: everything that one registration's result can depend on, without the candidate's name.
//!
//! A sheet is stored, hashed and exported as one line of JSON, and is never re-encoded. `docs/reference/closing.md`
//! describes the format.

mod later;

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

pub use self::later::may_have_later_answer;
use crate::{Patch, Registration};

/// The base in which `choices` encodes options, so that ids up to 35 take one character.
const RADIX: u32 = 36;
const NO_CHOICE: char = '-';

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sheet {
    pub candidate: CandidateId,
    /// Prevents others from guessing this sheet's contents from its hash in a proof.
    pub salt: Hash,
    /// The result of [`Identity::hash`], which binds the sheet to the candidate's name.
    pub name_hash: Hash,
    /// The candidate's district, or 0 for none. Its name is in the manifest.
    pub district: DistrictId,
    /// The sitting that the candidate was assigned to, if any.
    pub sitting: Option<SittingId>,
    /// The registered venue, hall and seat, each empty if there was none. An attempt may have been sat elsewhere.
    pub seat: [String; 3],
    /// The candidate's category, in the board's own words.
    pub category: String,
    pub disability: bool,
    /// The date of birth, such as `1980-01-31`, or empty.
    pub date_of_birth: String,
    /// The language code of the candidate's medium.
    pub medium: String,
    /// Whether the candidate had been removed from the exam, or was never registered in it.
    pub removed: bool,
    /// The candidate's attempts, sorted by sitting. An absentee has none, and a resit adds one.
    pub attempts: Vec<SheetAttempt>,
}

/// A candidate's answers in one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetAttempt {
    /// The sitting. Its paper is named in the manifest.
    pub sitting: SittingId,
    /// The electives that the attempt began with.
    pub electives: Electives,
    /// The start time, and the deadline including all extra time. `None` if the log with the start had not arrived.
    pub time: Option<[Instant; 2]>,
    pub receipt: Option<SheetReceipt>,
    /// One character for each item from 1 on: the chosen option in base 36, or `-`.
    pub choices: String,
    /// All answers that `choices` cannot encode. An item has several if it needs a review, and `None` is a cleared
    /// answer.
    pub other: BTreeMap<ItemNo, Vec<Option<Response>>>,
    /// Whether the attempt was reopened after a hand-in.
    pub reopened: bool,
    /// Whether answers that were saved after the end count.
    pub counts_late: bool,
    /// The number of items with a late answer that differs from the one saved in time.
    pub late_items: u16,
    /// The time from the start to the last answer. `None` if a disturbance may have distorted it: see
    /// [`working_seconds`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub working_seconds: Option<u32>,
    /// Where the attempt was sat. `None` in format 1, which has only the sheet's own district and seat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<SheetPlace>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetPlace {
    /// The district's id. Its name is in the manifest.
    pub district: DistrictId,
    /// Venue, hall and seat, each empty if there was none.
    pub seat: [String; 3],
}

/// The hand-in that is in force, as it appears on the candidate's receipt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetReceipt {
    /// When a node recorded the hand-in.
    pub at: Instant,
    pub by: SubmittedBy,
    /// The digest of the answers on the receipt.
    pub digest: Hash,
}

/// The identity of a sheet's candidate. The board keeps these lines separate from the sheets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    pub candidate: CandidateId,
    /// Prevents a reader of the sheets from finding a name by hashing guesses.
    pub salt: Hash,
    pub name: String,
    /// The application number from the application website.
    pub application: String,
    /// A roll number that differs from the application number, if any.
    pub roll: String,
    /// The candidate's gender, in the board's own words.
    pub gender: String,
    /// The mother's name, as it is printed on the certificate.
    pub mothers_name: String,
}

#[derive(Debug, Clone, Copy)]
pub struct Salts {
    /// The salt that is stored in the [`Sheet`].
    pub sheet: Hash,
    /// The salt that is stored only in the [`Identity`].
    pub name: Hash,
}

/// Returns whether two registrations agree in everything that identifies the person or decides which rules apply to
/// them.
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
    /// Returns the SHA-256 of the salt in hexadecimal and the five texts, each encoded as a netstring.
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
    /// Creates the sheet and the identity of a registration. The sheet has no attempts yet, and is not marked as
    /// removed.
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

    /// Returns a patch that gives a registration this sheet's personal details. It leaves the seat alone, and sets the
    /// extra time to `extra_permille`.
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

    /// Applies the corrections of seat and medium that hall staff recorded in `entries`. Electives are not corrected
    /// here, because each attempt records those that it began with.
    pub fn correct(&mut self, entries: &[(EntryId, FullEntry)]) {
        let [centre, name, label] = std::mem::take(&mut self.seat);
        let (hall, mut chosen) = (Hall { centre, name }, Choices::default());
        chosen.medium = std::mem::take(&mut self.medium);
        let (Seat { hall, label }, chosen) = hall::corrected(Seat { hall, label }, chosen, entries);
        (self.seat, self.medium) = ([hall.centre, hall.name, label], chosen.medium);
    }

    pub fn attempt(&self, sitting: SittingId) -> Option<&SheetAttempt> {
        self.attempts.iter().find(|one| one.sitting == sitting)
    }

    /// Copies the sheet's district and seat into each attempt that has no `place`, as in format 1. A later change of
    /// seat then leaves the attempt where it was sat.
    pub fn fix_places(&mut self) {
        for attempt in &mut self.attempts {
            attempt.place.get_or_insert_with(|| SheetPlace {
                district: self.district,
                seat: self.seat.clone(),
            });
        }
    }

    /// Replaces the attempt in `sitting`, or removes it if `attempt` is `None`.
    pub fn set_attempt(&mut self, sitting: SittingId, attempt: Option<SheetAttempt>) {
        self.attempts.retain(|one| one.sitting != sitting);
        self.attempts.extend(attempt);
        self.attempts.sort_by_key(|one| one.sitting);
    }
}

impl SheetPlace {
    /// Starts from the registered `seat`, and applies any change of seat that hall staff recorded in `entries`.
    pub fn new(district: DistrictId, seat: Seat, entries: &[(EntryId, FullEntry)]) -> Self {
        let (Seat { hall, label }, _) = hall::corrected(seat, Choices::default(), entries);
        Self {
            district,
            seat: [hall.centre, hall.name, label],
        }
    }
}

impl SheetAttempt {
    /// Builds the sheet's record of a merged attempt, with the answers that count under `policy`. Returns `None` for a
    /// candidate who only signed in. If [`may_have_later_answer`], complete it with [`Self::add_later_answers`].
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

    /// Stores an item's answer in `choices` if it can be encoded there, and otherwise in `other`. Items must be added
    /// in ascending order.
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

    /// Returns each answered item with its answers. There is exactly one answer unless devices disagree.
    pub fn answers(&self) -> BTreeMap<ItemNo, Vec<Option<Response>>> {
        let chosen = (1..u16::MAX)
            .zip(self.choices.chars())
            .filter_map(|(item, digit)| {
                let option = OptionId(digit.to_digit(RADIX)? as u8);
                Some((ItemNo(item), vec![Some(Response::Choice(option))]))
            });
        chosen.chain(self.other.clone()).collect()
    }

    /// Returns the responses that count, sorted by item. It omits cleared items, and items on which devices disagree.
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

    /// Returns whether any item has several answers.
    pub fn is_disputed(&self) -> bool {
        self.disputed_items().next().is_some()
    }

    /// Returns the policy under which the answers were put on the sheet.
    pub fn policy(&self) -> LatePolicy {
        if self.counts_late {
            LatePolicy::CountLate
        } else {
            LatePolicy::InTimeOnly
        }
    }

    /// Converts the attempt to the form that scoring takes, with the same answers under either late policy. A sheet
    /// records neither devices nor the times of answers, so device tags are made up and times are 0.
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

/// Returns the seconds from an attempt's start to its last answer. Returns `None` unless it ran undisturbed: on one
/// device, with no time added, never paused or reopened, and with no late answer.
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
