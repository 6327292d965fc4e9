//! The answer sheets that count, in memory and with only the fields that a result depends on. They are parsed once, and
//! can be scored again each time somebody previews a correction.

use std::{
    borrow::{Borrow, Cow},
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use protocol::{
    choices::Electives,
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, OptionId, SittingId},
    record::SubmittedBy,
    response::Response,
};
use serde::Deserialize;

use crate::{Error, parallel::map_chunks};

/// The value for an unanswered question (`-` in a sheet's `choices`), after the options 0 to 35.
pub(crate) const NO_CHOICE: u8 = 36;

/// An exam's answer sheets, sorted by candidate number.
#[derive(Debug, Default)]
pub struct Table {
    entries: Vec<Entry>,
    /// How the sheets spell each venue's name, keyed by the district and the name as normalised by [`exams::fold`].
    venue_names: BTreeMap<(DistrictId, Arc<str>), Box<str>>,
    titles: BTreeMap<SittingId, String>,
}

/// The fields of one answer sheet that a result depends on. `docs/reference/closing.md` explains them.
#[derive(Debug, Clone)]
pub struct Entry {
    pub candidate: CandidateId,
    /// The SHA-256 hash of the sheet's line. The line is salted, so the hash reveals nothing.
    pub sheet: Hash,
    pub registered: Location,
    /// The sitting that the candidate was to attend.
    pub sitting: Option<SittingId>,
    /// The candidate's category, in the board's own words.
    pub category: Arc<str>,
    pub disability: bool,
    /// Such as `1980-01-31`, or empty.
    pub date_of_birth: Box<str>,
    /// The candidate's medium, which decides which key scores their answers.
    pub medium: Arc<str>,
    /// Whether the candidate had been removed from the exam when it was closed.
    pub removed: bool,
    /// The candidate's attempts, in the order of their sittings. An absentee has none.
    pub attempts: Box<[Attempt]>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Location {
    /// The district's number, or 0 for none.
    pub district: DistrictId,
    /// The venue's name, as normalised by [`exams::fold`].
    pub venue: Arc<str>,
    /// The hall's name, as normalised by [`exams::fold`].
    pub(crate) hall: Arc<str>,
}

#[derive(Debug, Clone)]
pub struct Attempt {
    /// The attempt's sitting. The edition's manifest names its paper.
    pub sitting: SittingId,
    pub(crate) electives: Arc<Electives>,
    /// The chosen option of each item, starting with item 1, or [`NO_CHOICE`].
    choices: Box<[u8]>,
    pub(crate) other: BTreeMap<ItemNo, Vec<Option<Response>>>,
    pub(crate) working_seconds: Option<u32>,
    /// Whether a person handed the attempt in, and not the deadline. If so, no later answers can exist.
    pub is_handed_in_by_person: bool,
    /// Whether late answers may exist that do not count. A sheet does not tell whether some came after an invigilator's
    /// hand-in.
    pub may_lack_late_answers: bool,
    /// Where the attempt was sat. `None` in format 1.
    pub place: Option<Location>,
}

/// Parses sheets, and interns the strings that they repeat.
#[derive(Debug, Default)]
pub struct TableBuilder {
    entries: Vec<Entry>,
    words: BTreeSet<Arc<str>>,
    /// A cache of each venue's name as normalised by [`exams::fold`], keyed by district and then by spelling.
    venues: BTreeMap<DistrictId, BTreeMap<Box<str>, Arc<str>>>,
    electives: BTreeSet<Arc<Electives>>,
}

/// The fields of [`exams::sheet::Sheet`] that a result needs. Skipping the hashes halves the parsing time.
#[derive(Deserialize)]
struct Line<'a> {
    candidate: CandidateId,
    district: DistrictId,
    sitting: Option<SittingId>,
    #[serde(borrow)]
    seat: SeatLine<'a>,
    #[serde(borrow)]
    category: Cow<'a, str>,
    disability: bool,
    date_of_birth: Box<str>,
    #[serde(borrow)]
    medium: Cow<'a, str>,
    removed: bool,
    #[serde(borrow)]
    attempts: Vec<AttemptLine<'a>>,
}

#[derive(Deserialize)]
struct AttemptLine<'a> {
    sitting: SittingId,
    electives: Electives,
    #[serde(borrow)]
    choices: Cow<'a, str>,
    other: BTreeMap<ItemNo, Vec<Option<Response>>>,
    working_seconds: Option<u32>,
    receipt: Option<ReceiptLine>,
    counts_late: bool,
    late_items: u16,
    #[serde(borrow)]
    place: Option<PlaceLine<'a>>,
}

#[derive(Deserialize)]
struct ReceiptLine {
    by: SubmittedBy,
}

#[derive(Deserialize)]
struct PlaceLine<'a> {
    district: DistrictId,
    #[serde(borrow)]
    seat: SeatLine<'a>,
}

#[derive(Deserialize)]
struct SeatLine<'a>(
    #[serde(borrow)] Cow<'a, str>,
    #[serde(borrow)] Cow<'a, str>,
    serde::de::IgnoredAny,
);

impl Table {
    /// Merges the builders `parts`, which may be in any order. Fails if a candidate appears twice.
    pub fn new(parts: impl IntoIterator<Item = TableBuilder>) -> Result<Self, Error> {
        let (mut entries, mut venue_names) = (Vec::new(), BTreeMap::new());
        for part in parts {
            entries.extend(part.entries);
            for (district, venues) in part.venues {
                venue_names.extend(
                    venues
                        .into_iter()
                        .map(|(name, folded)| ((district, folded), name)),
                );
            }
        }
        entries.sort_by_key(|one| one.candidate);
        match entries
            .windows(2)
            .find(|pair| pair[0].candidate == pair[1].candidate)
        {
            Some(pair) => Err(Error(format!("candidate {} has two sheets", pair[0].candidate))),
            None => Ok(Self {
                entries,
                venue_names,
                titles: BTreeMap::new(),
            }),
        }
    }

    /// Parses the sheets' lines, which must not include line endings. A large input is parsed on several threads.
    pub fn from_lines<'a>(lines: impl IntoIterator<Item = &'a [u8]>) -> Result<Self, Error> {
        let lines: Vec<_> = lines.into_iter().collect();
        Self::new(map_chunks(&lines, |chunk| {
            let mut builder = TableBuilder::default();
            chunk.iter().try_for_each(|line| builder.push(line))?;
            Ok(builder)
        })?)
    }

    /// Copies the sittings' titles from `edition`. They are only for display, and change no result.
    #[must_use]
    pub fn with_titles(self, edition: &exams::edition::Manifest) -> Self {
        Self {
            titles: edition
                .sittings
                .iter()
                .map(|(id, one)| (*id, one.title.clone()))
                .collect(),
            ..self
        }
    }

    /// Returns the title of `sitting`, if [`Self::with_titles`] has supplied it.
    pub fn title(&self, sitting: SittingId) -> Option<&str> {
        self.titles.get(&sitting).map(String::as_str)
    }

    /// Returns a copy in which each candidate's sheet is replaced by their sheet in `newer`, if any. Nobody is added,
    /// so all indices stay the same.
    #[must_use]
    pub fn with_replaced(&self, newer: &Self) -> Self {
        let newest = |one: &Entry| {
            newer
                .place_of(one.candidate)
                .map_or(one, |place| &newer.entries[place])
                .clone()
        };
        Self {
            entries: self.entries.iter().map(newest).collect(),
            venue_names: self.venue_names.clone(),
            titles: self.titles.clone(),
        }
    }

    /// Returns all sheets, sorted by candidate number.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Returns the name of a location's venue as the sheets spell it. It is empty for a candidate without a seat.
    pub fn venue_name(&self, location: &Location) -> &str {
        let name = self.venue_names.get(&(location.district, location.venue.clone()));
        name.map_or("", |name| name)
    }

    /// Returns the index of `candidate` in [`Self::entries`], which is also their index in the rows of a result.
    pub fn place_of(&self, candidate: CandidateId) -> Option<usize> {
        self.entries
            .binary_search_by_key(&candidate, |one| one.candidate)
            .ok()
    }
}

impl TableBuilder {
    /// Parses and adds one sheet's line, which must not include a line ending.
    pub fn push(&mut self, line: &[u8]) -> Result<(), Error> {
        let sheet: Line<'_> = serde_json::from_slice(line)
            .map_err(|error| Error(format!("a sheet cannot be read: {error}")))?;
        let digit = |sign: u8| {
            char::from(sign)
                .to_digit(NO_CHOICE.into())
                .map_or(NO_CHOICE, |digit| digit as u8)
        };
        let mut word = |text: &str| shared(&mut self.words, text, || text.into());
        let mut locate = |district, seat: &SeatLine<'_>| Location {
            district,
            venue: folded(self.venues.entry(district).or_default(), &seat.0),
            hall: word(&exams::fold(&seat.1)),
        };
        let registered = locate(sheet.district, &sheet.seat);
        let attempts = sheet.attempts.into_iter().map(|one| Attempt {
            sitting: one.sitting,
            electives: shared(&mut self.electives, &one.electives, || {
                one.electives.clone().into()
            }),
            choices: one.choices.bytes().map(digit).collect(),
            other: one.other,
            working_seconds: one.working_seconds,
            may_lack_late_answers: !one.counts_late
                && (one.late_items > 0
                    || one.receipt.as_ref().map(|receipt| receipt.by) == Some(SubmittedBy::Invigilator)),
            is_handed_in_by_person: one
                .receipt
                .is_some_and(|receipt| receipt.by != SubmittedBy::Deadline),
            place: one.place.map(|PlaceLine { district, seat }| {
                // Nearly everybody sat where they were registered, and normalising names is slow.
                let is_registered =
                    (district, &seat.0, &seat.1) == (sheet.district, &sheet.seat.0, &sheet.seat.1);
                if is_registered {
                    registered.clone()
                } else {
                    locate(district, &seat)
                }
            }),
        });
        let attempts = attempts.collect();
        self.entries.push(Entry {
            candidate: sheet.candidate,
            sheet: Hash::sha256(line),
            registered,
            sitting: sheet.sitting,
            category: word(&sheet.category),
            disability: sheet.disability,
            date_of_birth: sheet.date_of_birth,
            medium: word(&sheet.medium),
            removed: sheet.removed,
            attempts,
        });
        Ok(())
    }
}

impl Entry {
    pub fn attempt(&self, sitting: SittingId) -> Option<&Attempt> {
        self.attempts.iter().find(|one| one.sitting == sitting)
    }

    /// Returns where the candidate sat `sitting`. Falls back to where they were registered if they have no attempt in
    /// it, and in format 1.
    pub fn location(&self, sitting: Option<SittingId>) -> &Location {
        let own = sitting.and_then(|id| self.attempt(id)?.place.as_ref());
        own.unwrap_or(&self.registered)
    }
}

impl Attempt {
    #[inline]
    pub(crate) fn choice(&self, item: ItemNo) -> u8 {
        let place = usize::from(item.0).wrapping_sub(1);
        self.choices.get(place).copied().unwrap_or(NO_CHOICE)
    }

    /// Returns the answers to `item`: none, one, or several if devices disagree.
    pub fn answers(&self, item: ItemNo) -> Cow<'_, [Option<Response>]> {
        let other = self.other.get(&item).map(|answers| answers.as_slice().into());
        other.unwrap_or_else(|| answers_of(self.choice(item)).into())
    }
}

/// Converts one value of `choices` to a list of answers, which is empty for [`NO_CHOICE`].
pub(crate) fn answers_of(choice: u8) -> Vec<Option<Response>> {
    let chosen = (choice < NO_CHOICE).then_some(Some(Response::Choice(OptionId(choice))));
    chosen.into_iter().collect()
}

/// Normalises `name` with [`exams::fold`], and caches the result in `known`.
fn folded(known: &mut BTreeMap<Box<str>, Arc<str>>, name: &str) -> Arc<str> {
    let found = known.get(name).cloned();
    found.unwrap_or_else(|| {
        known
            .entry(name.into())
            .or_insert(exams::fold(name).into())
            .clone()
    })
}

fn shared<T: Ord + ?Sized>(all: &mut BTreeSet<Arc<T>>, value: &T, new: impl FnOnce() -> Arc<T>) -> Arc<T>
where
    Arc<T>: Borrow<T>,
{
    all.get(value).cloned().unwrap_or_else(|| {
        let new = new();
        all.insert(new.clone());
        new
    })
}
