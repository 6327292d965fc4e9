//! Hall entries with all their details. A [`Deed`] is an [`Act`] or one of the further kinds of entry.
//!
//! **No text is truncated.** An entry that is too long for one note is stored in parts, followed by a short head note
//! that names the parts.

#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, fmt};

use serde::{Deserialize, Serialize};

use super::{Act, Correction, Day, EntryId, HallId, IncidentKind};
use crate::{
    computer::Computer,
    ids::{DeviceTag, GrantId},
    limits::NOTE_CHARS_MAX,
    record::Event,
    time::Instant,
};

/// The maximum length of each text in an entry, which is about two typed pages.
pub const TEXT_CHARS_MAX: usize = 4_000;
/// The maximum number of witnesses in one report.
pub const WITNESSES_MAX: usize = 10;
/// The maximum length of one witness's name and position together.
pub const WITNESS_CHARS_MAX: usize = 200;

/// The prefix of a note that contains one part of a long entry. It is stored in logs, so never change it.
const PART: &str = "continued: ";
/// The number of characters of a reason that a long entry's head note keeps, in case its parts are lost. This fits
/// into a note even if JSON escapes every character.
const HEAD_CHARS_MAX: usize = 30;

/// One action or measurement in a hall, with all its details. Its JSON names are a stored format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FullEntry {
    /// When it happened, in district time.
    pub at: Instant,
    /// The name that the invigilator signed in with. Empty if a node or one of its commands wrote the entry.
    pub by: String,
    /// What happened. Its fields are flattened into the entry's JSON object.
    #[serde(flatten)]
    pub deed: Deed,
}

/// What a [`FullEntry`] records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "kebab-case")]
pub enum Deed {
    /// An incident. Every incident is parsed as this variant, never as [`Act::Incident`].
    Incident {
        /// The kind of incident, which is [`IncidentKind::Conduct`] if there is a report.
        kind: IncidentKind,
        /// What happened; may be empty.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        text: String,
        /// The report that makes the incident a case of unfair means (cheating).
        #[serde(default, skip_serializing_if = "Option::is_none")]
        report: Option<Report>,
    },
    /// An [`Act::MoreTime`] that also records how much time the candidate gained.
    #[serde(rename = "more-time")]
    TimeAdded {
        /// The candidate's new total of this kind of time (entitled or lost), rounded down to minutes.
        minutes: u16,
        /// Whether the time is for a disability rather than for lost time.
        entitled: bool,
        /// Why the time was given.
        why: String,
        /// How far the deadline moved.
        added_ms: u32,
    },
    /// A correction of the registration. It is stored under the planned sitting, even if a reserve sitting replaces it.
    Corrected(Correction),
    /// Somebody signed in with a hall's replacement code, which invalidates its earlier codes for that day. It is
    /// stored under [`super::hall_key`].
    CodeReplaced {
        /// The hall that the code is for.
        hall: HallId,
        /// The day that the code is for.
        day: Day,
        /// The generation of the code that was used.
        generation: u32,
    },
    /// The attempt was begun at this computer, moved to it, or reloaded at it.
    ComputerUsed(Computer),
    /// This computer was refused, because the exam requires kiosk software and the computer reported none that is
    /// accepted.
    ComputerRefused(Computer),
    /// Staff allowed one device to run this attempt without kiosk software.
    LockWaived {
        /// The only device that the waiver applies to.
        device: DeviceTag,
        /// Why the lock was waived.
        why: String,
    },
    /// The page reports that it lost the screen or the keyboard focus for some seconds. A system dialogue can also
    /// cause this.
    PageLeft,
    /// Staff have replaced the photo by which they recognise the candidate. It is stored under the planned sitting,
    /// even if a reserve sitting replaces it.
    PhotoReplaced,
    /// Any other kind of entry, as an [`Act`].
    #[serde(untagged)]
    Act(Act),
}

/// The details of a report of unfair means, in addition to the incident's text.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// What was found or taken from the candidate.
    pub found: String,
    /// The candidate's statement, or a note that they refused to make one.
    pub statement: String,
    /// The name and position of each witness.
    pub witnesses: Vec<String>,
}

/// The error for an entry that exceeds its limits. It is refused, because texts are never truncated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "a text has at most {TEXT_CHARS_MAX} characters, and a report at most {WITNESSES_MAX} witnesses of {WITNESS_CHARS_MAX} characters each; \
     shorten it, or write a second entry"
)]
pub struct TooLong;

/// The head note of a long entry, stored under the entry's own id.
#[derive(Serialize)]
struct Head<'a> {
    at: Instant,
    by: &'a str,
    #[serde(flatten)]
    act: Option<Act>,
    #[serde(flatten)]
    parts: Parts,
}

/// Identifies the parts of a long entry. Their ids derive from a hash of the whole text, so parts cannot get mixed if
/// two nodes accepted different texts under one entry id.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Parts {
    whole: EntryId,
    parts: usize,
}

// === impl FullEntry ===

impl FullEntry {
    /// Creates an entry.
    pub fn new(at: Instant, by: String, deed: impl Into<Deed>) -> Self {
        Self {
            at,
            by,
            deed: deed.into(),
        }
    }

    /// Encodes the entry as log events, which must be logged in this order. A long entry becomes several parts and then
    /// a head note that names them, so a log that has the head also has all parts.
    pub fn events(&self, id: EntryId) -> Vec<Event> {
        let record = |id: EntryId, note| Event::Incident {
            id: id.record_id(),
            note,
        };
        let whole = json(self);
        let letters: Vec<char> = whole.chars().collect();
        if letters.len() <= NOTE_CHARS_MAX {
            return vec![record(id, whole)];
        }
        let pieces = letters.chunks(NOTE_CHARS_MAX - PART.len());
        let parts = Parts {
            whole: EntryId::derived(whole.as_bytes()),
            parts: pieces.len(),
        };
        let head = Head {
            at: self.at,
            by: &self.by,
            act: self.deed.short_act(),
            parts,
        };
        let notes = pieces.map(|piece| PART.chars().chain(piece.iter().copied()).collect());
        let all = parts.ids().zip(notes).chain([(id, json(&head))]);
        all.map(|(id, note)| record(id, note)).collect()
    }

    /// Returns the entries among an attempt's `incidents`, oldest first.
    pub fn all_in(incidents: &BTreeMap<GrantId, String>) -> Vec<(EntryId, Self)> {
        let ids = incidents.keys().copied().filter_map(EntryId::of_record);
        let mut all: Vec<_> = ids
            .filter_map(|id| Some((id, Self::read(incidents, id)?)))
            .collect();
        all.sort_by_key(|(id, entry)| (entry.at, *id));
        all
    }

    /// Reads the entry `id` from an attempt's `incidents`. If the parts of a long entry were lost, it returns the short
    /// form from the head note.
    pub fn read(incidents: &BTreeMap<GrantId, String>, id: EntryId) -> Option<Self> {
        let note = incidents.get(&id.record_id())?;
        let whole = serde_json::from_str::<Parts>(note).ok().and_then(|parts| {
            let pieces = parts
                .ids()
                .map(|id| incidents.get(&id.record_id())?.strip_prefix(PART));
            serde_json::from_str(&pieces.collect::<Option<String>>()?).ok()
        });
        whole.or_else(|| serde_json::from_str(note).ok())
    }

    /// Returns whether a note is an entry or a part of an entry. Such a note must never be shown in its stored form.
    pub fn owns(id: GrantId, note: &str) -> bool {
        EntryId::of_record(id).is_some() && (note.starts_with(PART) || note.starts_with(r#"{"at":"#))
    }
}

/// Formats the entry for the board, such as `incident: illness (fainted), by Meera Kale`. For a report, it shows only
/// the incident's text.
impl fmt::Display for FullEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.deed {
            Deed::Incident { kind, text, report } => {
                match report {
                    Some(_) => f.write_str("report of unfair means")?,
                    None => write!(f, "incident: {}", format!("{kind:?}").to_lowercase())?,
                }
                if !text.is_empty() {
                    write!(f, " ({text})")?;
                }
            }
            Deed::TimeAdded {
                entitled,
                why,
                added_ms,
                ..
            } => {
                let kind = if *entitled { "a disability" } else { "lost time" };
                let added = super::time_parts::Span(*added_ms);
                write!(f, "{added} added for {kind} ({why})")?;
            }
            Deed::Corrected(correction) => correction.fmt(f)?,
            Deed::CodeReplaced { generation, .. } => {
                write!(f, "signed in with replacement code {generation}")?;
            }
            Deed::ComputerUsed(computer) => write!(f, "at computer {computer}")?,
            Deed::ComputerRefused(computer) => write!(f, "not let in at computer {computer}")?,
            Deed::LockWaived { why, .. } => write!(f, "computer without a lock allowed ({why})")?,
            Deed::PageLeft => f.write_str("the exam page was out of view for a while")?,
            Deed::PhotoReplaced => f.write_str("photo replaced")?,
            Deed::Act(act) => {
                let (at, by, act) = (self.at, String::new(), act.clone());
                super::Entry { at, by, act }.fmt(f)?;
            }
        }
        if self.by.is_empty() {
            Ok(())
        } else {
            write!(f, ", by {}", self.by)
        }
    }
}

// === impl Deed ===

impl Deed {
    /// Checks each text against its limit, and returns their total number of characters.
    pub fn check(&self) -> Result<usize, TooLong> {
        let within = |text: &String, max| Some(text.chars().count()).filter(|n| *n <= max).ok_or(TooLong);
        match self {
            Self::Incident {
                text,
                report: Some(report),
                ..
            } if report.witnesses.len() <= WITNESSES_MAX => {
                let texts = [text, &report.found, &report.statement].map(|one| within(one, TEXT_CHARS_MAX));
                let witnesses = report.witnesses.iter().map(|one| within(one, WITNESS_CHARS_MAX));
                witnesses.chain(texts).sum()
            }
            Self::Incident { report: Some(_), .. } => Err(TooLong),
            Self::Incident { text, .. }
            | Self::TimeAdded { why: text, .. }
            | Self::LockWaived { why: text, .. }
            | Self::Act(
                Act::MoreTime { why: text, .. }
                | Act::Reopened { why: text }
                | Act::ForNode { what: text, .. },
            ) => within(text, TEXT_CHARS_MAX),
            Self::Corrected(_)
            | Self::CodeReplaced { .. }
            | Self::ComputerUsed(_)
            | Self::ComputerRefused(_)
            | Self::PhotoReplaced
            | Self::PageLeft
            | Self::Act(_) => Ok(0),
        }
    }

    /// Returns the shortened [`Act`] for a long entry's head note, or `None` if the deed has no short form.
    fn short_act(&self) -> Option<Act> {
        let mut act = match self.clone() {
            Self::Incident { kind, .. } => Act::Incident { kind },
            Self::TimeAdded {
                minutes,
                entitled,
                why,
                ..
            } => Act::MoreTime {
                minutes,
                entitled,
                why,
            },
            Self::Corrected(_)
            | Self::CodeReplaced { .. }
            | Self::ComputerUsed(_)
            | Self::ComputerRefused(_)
            | Self::LockWaived { .. }
            | Self::PhotoReplaced
            | Self::PageLeft => return None,
            Self::Act(act) => act,
        };
        if let Act::MoreTime { why, .. } | Act::Reopened { why } | Act::ForNode { what: why, .. } = &mut act {
            *why = why.chars().take(HEAD_CHARS_MAX).chain(['…']).collect();
        }
        Some(act)
    }
}

impl From<Act> for Deed {
    fn from(act: Act) -> Self {
        match act {
            Act::Incident { kind } => Self::Incident {
                kind,
                text: String::new(),
                report: None,
            },
            other => Self::Act(other),
        }
    }
}

impl Report {
    /// Creates a report.
    pub fn new(found: String, statement: String, witnesses: Vec<String>) -> Self {
        Self {
            found,
            statement,
            witnesses,
        }
    }
}

impl Parts {
    fn ids(self) -> impl Iterator<Item = EntryId> {
        (0..self.parts as u64)
            .map(move |place| EntryId::derived(&[&self.whole.0[..], &place.to_be_bytes()].concat()))
    }
}

/// Returns the incidents that have not been crossed out.
pub fn standing_incidents(entries: &[(EntryId, FullEntry)]) -> impl Iterator<Item = &(EntryId, FullEntry)> {
    entries.iter().filter(|(id, entry)| {
        let crossed_out = Deed::Act(Act::CrossedOut { entry: *id });
        matches!(entry.deed, Deed::Incident { .. })
            && entries.iter().all(|(_, other)| other.deed != crossed_out)
    })
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("an entry has no map with keys that JSON lacks")
}
