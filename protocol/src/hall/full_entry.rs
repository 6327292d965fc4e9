//! Entries with everything that belongs to them. [`Act`] is released and cannot grow, so later acts are [`Deed`]s. An older program reads
//! the fields that it knows, and keeps the rest as it keeps any note.
//!
//! **No text is cut.** An entry that is longer than a note is stored whole in parts, followed by a short head that names them.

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

/// Of each text in an entry: about two typed pages.
pub const TEXT_CHARS_MAX: usize = 4_000;
/// Of one report.
pub const WITNESSES_MAX: usize = 10;
/// Of a witness's name and position.
pub const WITNESS_CHARS_MAX: usize = 200;

/// Begins the note of a part. It stands in logs: never change it.
const PART: &str = "continued: ";
/// What a head keeps of a reason, for older programs. It fits even if JSON escapes every character.
const HEAD_CHARS_MAX: usize = 30;

/// One thing that was done or measured. The names in its JSON are a stored format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FullEntry {
    /// In district time.
    pub at: Instant,
    /// The name that the invigilator signed in with; empty where a node or one of its commands wrote the entry.
    pub by: String,
    /// Its fields stand beside the others.
    #[serde(flatten)]
    pub deed: Deed,
}

/// What a [`FullEntry`] says.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Deed {
    /// Every incident is read as this, never as [`Act::Incident`].
    Incident {
        /// [`IncidentKind::Conduct`] where there is a report.
        kind: IncidentKind,
        /// What happened; may be empty.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        text: String,
        /// Makes it a case of unfair means.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        report: Option<Report>,
    },
    /// An [`Act::MoreTime`] that also says what the candidate gained.
    #[serde(rename = "more-time")]
    TimeAdded {
        /// The total of its kind afterwards, rounded down.
        minutes: u16,
        /// For a disability, and not for lost time.
        entitled: bool,
        /// The reason.
        why: String,
        /// By how much the deadline moved.
        added_ms: u32,
    },
    /// It stands with the original sitting, as attendance does.
    Corrected(Correction),
    /// Somebody signed in with a replacement code, which ends all lower ones. It stands under [`super::hall_key`].
    CodeReplaced {
        /// Whose code it is.
        hall: HallId,
        /// The day that the code is for.
        day: Day,
        /// Of the code that was used.
        generation: u32,
    },
    /// An exam was begun at this computer, or moved there.
    ComputerUsed(Computer),
    /// The exam needs a lock, and this computer asked for it without one.
    ComputerRefused(Computer),
    /// A device may have this attempt without a lock.
    LockWaived {
        /// No other may.
        device: DeviceTag,
        /// The reason.
        why: String,
    },
    /// The page says that something else had the screen or the keyboard for some seconds. A system's message does that too.
    PageLeft,
    /// Staff have replaced the photo by which the hall recognises the candidate. It stands with the original sitting.
    PhotoReplaced,
    /// Any other.
    #[serde(untagged)]
    Act(Act),
}

/// What a report of unfair means says beside what happened.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Report {
    /// What was found or taken from the candidate.
    pub found: String,
    /// What the candidate says, or that they refuse to say anything.
    pub statement: String,
    /// Each one's name and position.
    pub witnesses: Vec<String>,
}

/// A text that is refused, because nothing is ever cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "a text has at most {TEXT_CHARS_MAX} characters, and a report at most {WITNESSES_MAX} witnesses of {WITNESS_CHARS_MAX} characters each; \
     shorten it, or write a second entry"
)]
#[non_exhaustive]
pub struct TooLong;

/// Stands under the id of a long entry.
#[derive(Serialize)]
struct Head<'a> {
    at: Instant,
    by: &'a str,
    #[serde(flatten)]
    act: Option<Act>,
    #[serde(flatten)]
    parts: Parts,
}

/// Names the parts by their content, so that two nodes which took different texts under one id cannot mix them.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Parts {
    whole: EntryId,
    parts: usize,
}

// === impl FullEntry ===

impl FullEntry {
    /// The struct is non-exhaustive, so other crates build it here.
    pub fn new(at: Instant, by: String, deed: impl Into<Deed>) -> Self {
        Self {
            at,
            by,
            deed: deed.into(),
        }
    }

    /// Its records, in the order in which they must be logged: whoever has the last one has them all.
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

    /// The entries among an attempt's `incidents`, the oldest first.
    pub fn all_in(incidents: &BTreeMap<GrantId, String>) -> Vec<(EntryId, Self)> {
        let ids = incidents.keys().copied().filter_map(EntryId::of_record);
        let mut all: Vec<_> = ids
            .filter_map(|id| Some((id, Self::read(incidents, id)?)))
            .collect();
        all.sort_by_key(|(id, entry)| (entry.at, *id));
        all
    }

    /// One of them. Of a long entry whose parts were lost, it gives what the head says.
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

    /// Whether a note is an entry or a part of one. Such a note is never shown as it is stored.
    pub fn owns(id: GrantId, note: &str) -> bool {
        EntryId::of_record(id).is_some() && (note.starts_with(PART) || note.starts_with(r#"{"at":"#))
    }
}

/// For the board, such as `incident: illness (fainted), by Meera Kale`. Of a report it gives what happened, not the rest.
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
    /// Gives the characters of all its texts together, if each is within its bound.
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

    /// What an older program can read of it.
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
    /// The struct is non-exhaustive, so other crates build it here.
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

/// The incidents that nobody has crossed out.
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
