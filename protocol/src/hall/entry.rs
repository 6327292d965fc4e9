//! Hall entries: what happened in a hall, as records in the node's log. An entry is an [`Event::Incident`] whose note
//! is JSON, so every version can store, copy and merge it. Entries are never changed: a correction is another entry.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::HallId;
use crate::{
    epoch::Epoch,
    ids::{AttemptKey, CandidateId, DeviceTag, GrantId, SittingId},
    limits::NOTE_CHARS_MAX,
    merge::MergedAttempt,
    record::Event,
    time::Instant,
};

/// The maximum length of the invigilator's name in an entry.
pub const NAME_CHARS_MAX: usize = 60;
/// The two high bytes of an entry's record id. They are stored in logs, so never change them.
const PREFIX: [u8; 2] = *b"HA";

/// Identifies an entry within one attempt. The hall page chooses it at random, which makes a retried request
/// idempotent, even at another node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct EntryId(#[serde(with = "hex::serde")] pub [u8; 6]);

/// One action or measurement in a hall. Its JSON names are a stored format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// When it happened, in district time.
    pub at: Instant,
    /// The name that the invigilator signed in with. Empty if a node or one of its commands wrote the entry.
    pub by: String,
    /// What happened. Its fields are flattened into the entry's JSON object.
    #[serde(flatten)]
    pub act: Act,
}

/// What an entry records. A variant with a `hall` field is stored under [`hall_key`]. All others are stored in their
/// candidate's attempt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "kebab-case")]
#[allow(missing_docs, reason = "the wording below describes the variants")]
pub enum Act {
    SignedIn {
        hall: HallId,
    },
    SignedOut {
        hall: HallId,
    },
    Ready {
        hall: HallId,
    },
    /// Something that concerns all halls of the node, such as a telephone code.
    ForNode {
        hall: HallId,
        what: String,
    },
    /// The candidate is marked present. Attendance is stored under the planned sitting, even if a reserve sitting
    /// replaces it.
    Present,
    Absent,
    Reseated {
        seat: String,
    },
    /// Allows the attempt to move once from the epoch `from`: to `device`, or to the first device that asks if that is
    /// `None`. Only the latest unlock counts, and only for a limited time.
    Unlocked {
        from: Epoch,
        device: Option<DeviceTag>,
    },
    MoreTime {
        minutes: u16,
        entitled: bool,
        why: String,
    },
    HandedIn,
    Reopened {
        why: String,
    },
    AnswersFile,
    ComputerChecked,
    Incident {
        kind: IncidentKind,
    },
    CrossedOut {
        entry: EntryId,
    },
    CodeGiven,
    CodeUsed,
    /// The node had no contact with the candidate's page from `from` until the entry's time.
    Silence {
        from: Instant,
    },
}

/// The kinds of incident that an invigilator can record with one tap.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[allow(missing_docs, reason = "the names say it")]
pub enum IncidentKind {
    Power,
    Network,
    Computer,
    Illness,
    Conduct,
}

impl EntryId {
    /// Derives an id by hashing `from`, so that every node computes the same id.
    pub fn derived(from: &[u8]) -> Self {
        let mut id = [0; 6];
        blake3::Hasher::new().update(from).finalize_xof().fill(&mut id);
        Self(id)
    }

    /// Returns the id of the entry that ends this entry, such as the sign-out for a sign-in, or the use of a code that
    /// was given.
    #[must_use]
    pub fn ending(self) -> Self {
        Self::derived(&self.0)
    }

    /// Converts a record id back to an entry id, reversing [`Self::record_id`]. Returns `None` for the id of another
    /// kind of note.
    pub fn of_record(id: GrantId) -> Option<Self> {
        Some(Self(id.0.to_be_bytes().strip_prefix(&PREFIX)?.try_into().ok()?))
    }

    /// Returns the id that the entry has in the log and in the merged attempt.
    pub fn record_id(self) -> GrantId {
        GrantId(
            PREFIX
                .iter()
                .chain(&self.0)
                .fold(0, |id, byte| id << 8 | u64::from(*byte)),
        )
    }
}

/// Formats the reference that is printed on a slip, such as `5E1C-A07B`.
impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}-{}",
            hex::encode_upper(&self.0[..2]),
            hex::encode_upper(&self.0[2..4])
        )
    }
}

impl Entry {
    /// Encodes the entry as a log event. A long reason is truncated to fit into a note, whereas
    /// [`super::FullEntry::events`] truncates nothing.
    pub fn event(mut self, id: EntryId) -> Event {
        loop {
            let note = serde_json::to_string(&self).expect("an entry has no map with keys that JSON lacks");
            let excess = note.chars().count().saturating_sub(NOTE_CHARS_MAX);
            match &mut self.act {
                Act::MoreTime { why, .. } | Act::Reopened { why } | Act::ForNode { what: why, .. }
                    if excess > 0 && !why.is_empty() =>
                {
                    *why = why
                        .chars()
                        .take((why.chars().count() - 1).min(NOTE_CHARS_MAX))
                        .collect();
                }
                _ => {
                    return Event::Incident {
                        id: id.record_id(),
                        note,
                    };
                }
            }
        }
    }

    /// Parses an incident note as an entry. Returns `None` for any other note, and for an act that a later version
    /// added.
    pub fn parse(id: GrantId, note: &str) -> Option<(EntryId, Self)> {
        Some((EntryId::of_record(id)?, serde_json::from_str(note).ok()?))
    }

    /// Returns the entries of an attempt, oldest first.
    pub fn all_of(attempt: &MergedAttempt) -> Vec<(EntryId, Self)> {
        let mut all: Vec<_> = attempt
            .incidents
            .iter()
            .filter_map(|(id, note)| Self::parse(*id, note))
            .collect();
        all.sort_by_key(|(id, entry)| (entry.at, *id));
        all
    }
}

/// Formats the entry for the board, such as `marked present, by Meera Kale`.
impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.act {
            Act::SignedIn { .. } => f.write_str("signed in to the hall"),
            Act::SignedOut { .. } => f.write_str("signed out of the hall"),
            Act::Ready { .. } => f.write_str("hall reported ready"),
            Act::ForNode { what, .. } => f.write_str(what),
            Act::Present => f.write_str("marked present"),
            Act::Absent => f.write_str("marked absent"),
            Act::Reseated { seat } => write!(f, "moved to seat {seat}"),
            Act::Unlocked { .. } => f.write_str("another computer allowed"),
            Act::MoreTime {
                minutes,
                entitled: false,
                why,
            } => write!(f, "{minutes} min of lost time given in all ({why})"),
            Act::MoreTime {
                minutes,
                entitled: true,
                why,
            } => write!(f, "{minutes} min of entitled time given in all ({why})"),
            Act::HandedIn => f.write_str("handed in for the candidate"),
            Act::Reopened { why } => write!(f, "opened again ({why})"),
            Act::AnswersFile => f.write_str("answers file brought in"),
            Act::ComputerChecked => f.write_str("no more answers can be had from the computer"),
            Act::Incident { kind } => write!(f, "incident: {}", format!("{kind:?}").to_lowercase()),
            Act::CrossedOut { entry } => write!(f, "incident {entry} crossed out"),
            Act::CodeGiven => f.write_str("code for one sign-in given"),
            Act::CodeUsed => f.write_str("signed in with the code for one sign-in"),
            Act::Silence { from } => write!(
                f,
                "the computer was silent for {} s",
                self.at.since_ms(*from) / 1000
            ),
        }?;
        if self.by.is_empty() {
            Ok(())
        } else {
            write!(f, ", by {}", self.by)
        }
    }
}

/// Returns the attempt key under which a sitting's entries about whole halls are stored. It uses the candidate number
/// 0, which nobody has.
pub fn hall_key(original: SittingId) -> AttemptKey {
    AttemptKey {
        sitting: original,
        candidate: CandidateId(0),
    }
}

/// Returns whether the latest attendance entry marks the candidate present, or `None` if there is none. `entries` must
/// be sorted oldest first.
pub fn is_present(entries: &[(EntryId, Entry)]) -> Option<bool> {
    let (_, last) = entries
        .iter()
        .rfind(|(_, entry)| matches!(entry.act, Act::Present | Act::Absent))?;
    Some(last.act == Act::Present)
}

/// Returns the total time for which a candidate's computer was silent. A period that two nodes recorded counts once.
/// `entries` must be sorted oldest first.
pub fn silent_ms(entries: &[(EntryId, Entry)]) -> i64 {
    let (mut sum, mut counted_from) = (0i64, Instant(i64::MAX));
    for (_, entry) in entries.iter().rev() {
        if let Act::Silence { from } = entry.act {
            sum = sum.saturating_add(entry.at.min(counted_from).since_ms(from).max(0));
            counted_from = counted_from.min(from);
        }
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: EntryId = EntryId([1, 2, 3, 4, 5, 6]);

    #[test]
    fn stored_entries_are_read_and_written_alike() {
        for act in [
            r#""signed-in","hall":"0a0b0c0d0e0f""#,
            r#""signed-out","hall":"0a0b0c0d0e0f""#,
            r#""ready","hall":"0a0b0c0d0e0f""#,
            r#""for-node","hall":"0a0b0c0d0e0f","what":"x""#,
            r#""present""#,
            r#""absent""#,
            r#""reseated","seat":"A6""#,
            r#""unlocked","from":{"number":1,"device":7},"device":8"#,
            r#""more-time","minutes":4,"entitled":false,"why":"power""#,
            r#""handed-in""#,
            r#""reopened","why":"x""#,
            r#""answers-file""#,
            r#""computer-checked""#,
            r#""incident","kind":"illness""#,
            r#""crossed-out","entry":"010203040506""#,
            r#""code-given""#,
            r#""code-used""#,
            r#""silence","from":2"#,
        ] {
            let (id, note) = (
                GrantId(0x4841_0102_0304_0506),
                format!(r#"{{"at":5,"by":"मीरा","act":{act}}}"#),
            );
            let (read, entry) = Entry::parse(id, &note).unwrap();
            assert_eq!(Entry::parse(GrantId(6), &note), None);
            assert_eq!((read, entry.event(ID)), (ID, Event::Incident { id, note }));
        }
    }

    #[test]
    fn a_long_reason_is_cut_and_the_entry_stays_readable() {
        let entry = Entry {
            at: Instant(5),
            by: "\"".repeat(NAME_CHARS_MAX),
            act: Act::Reopened {
                why: "\"क\n".repeat(3_000),
            },
        };
        let Event::Incident { id, note } = entry.event(ID) else {
            unreachable!()
        };
        assert!(note.chars().count() <= NOTE_CHARS_MAX);
        assert!(Entry::parse(id, &note).unwrap().1.to_string().contains('क'));
    }

    #[test]
    fn overlapping_silences_count_once() {
        let silence = |(from, to)| {
            (
                ID,
                Entry {
                    at: Instant(to),
                    by: String::new(),
                    act: Act::Silence { from: Instant(from) },
                },
            )
        };
        assert_eq!(
            silent_ms(&[(20, 30), (0, 60), (10, 70), (100, 110)].map(silence)),
            80
        );
    }
}
