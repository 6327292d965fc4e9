//! Differences: the changes made to an exam after anybody could begin it. The state records each [`Difference`], both
//! officers read them before the closing, and the closing signs a [`Summary`] of their list.

use std::{collections::BTreeMap, fmt};

use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The field names that rules depend on. They are stored and signed, so they must never change.
pub mod field {
    pub const NAME: &str = "name";
    /// Whether the candidate is registered and not removed.
    pub const IN_EXAM: &str = "in the exam";
    /// The candidate's access code, or a hall's one-time code. The recorded values never reveal the code.
    pub const ACCESS_CODE: &str = "access code";
    /// The sitting that the registration names.
    pub const SITTING: &str = "sitting";
    /// The extra time in the registration.
    pub const EXTRA_TIME: &str = "extra minutes an hour";
    /// The time that a node has added to an attempt.
    pub const ADDED_TIME: &str = "added time";
    /// Whether an attempt is handed in, paused or reopened.
    pub const ATTEMPT: &str = "attempt";
    /// The photo by which the hall recognises the candidate.
    pub const PHOTO: &str = "photo";
    /// A marker added when a candidate's personal details change after a withholding or similar order has named them.
    pub const ORDER: &str = "named in an earlier order";
}

/// The candidate fields whose values appear in the signed list. The auditor's files must not identify anybody, but
/// their sheets contain the category, disability and date of birth anyway.
const DISCLOSED: [&str; 18] = [
    field::PHOTO,
    field::ORDER,
    field::IN_EXAM,
    field::ACCESS_CODE,
    field::EXTRA_TIME,
    field::ADDED_TIME,
    field::ATTEMPT,
    "time left at least",
    "district",
    field::SITTING,
    "venue",
    "hall",
    "seat",
    "medium",
    "electives",
    "category",
    "disability",
    "date of birth",
];

/// What one command or one record of a node changed about a candidate, a sitting or the exam itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Difference {
    /// The time of the command, or of the node's record.
    pub at: Instant,
    /// The caller as the audit log names them, or the invigilator and the node.
    pub by: String,
    pub origin: Origin,
    /// The candidate concerned, or `None` for a change to a sitting or to the exam.
    pub candidate: Option<CandidateId>,
    /// The sitting whose plan or whose attempt changed.
    pub sitting: Option<SittingId>,
    /// The names of the districts or venues that a change to a sitting is limited to.
    pub places: Vec<String>,
    /// The changed fields. Never empty.
    pub changes: Vec<FieldChange>,
}

/// How a [`Difference`] came about.
#[numbered::numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Origin {
    /// One person or token gave the command.
    Alone = 0,
    /// Two officers approved the command.
    Officers = 1,
    /// A node recorded the change.
    Hall = 2,
}

/// One field before and after a change. Both values are empty where the signed list withholds them.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FieldChange {
    /// The field's name, such as `name`, `seat` or `access code`.
    pub field: String,
    /// The value before the change; empty for none.
    pub old: String,
    /// The value after the change; empty for none.
    pub new: String,
}

/// How closely a change should be checked, from most to least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Attention {
    /// The change was made after the candidate had begun.
    AfterStart,
    /// The candidate may have begun: their exam centre has not delivered its answers yet.
    StartUnknown,
    /// The candidate began after getting a new access code, name, photo or registration. Or their details changed after
    /// an order, such as a withholding, had named them.
    NewIdentity,
    /// A sitting or the exam itself changed.
    Exam,
    /// A hall granted time, or corrected a seat or a medium.
    Hall,
    /// The candidate began after the change, or not at all.
    Routine,
}

/// What is known about when a candidate first began any of the sittings of one closing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FirstStart {
    At(Instant),
    /// The log that would contain the candidate's start has not arrived.
    Unknown,
    Never,
}

/// The summary of a closing's differences that its manifest contains. It names no candidate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Summary {
    pub count: u64,
    /// The number of differences that change each field.
    pub fields: BTreeMap<String, u64>,
    /// The SHA-256 of the list's lines, each ended by LF.
    pub hash: Hash,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ListError {
    /// The line with this number, counted from 1, is not a difference.
    #[error("line {0} of the list of changes cannot be read: {1}")]
    Malformed(usize, String),
    /// The hash or a count differs from the manifest's.
    #[error("the list of changes is not the one that the closing signed")]
    Altered,
}

impl Difference {
    pub fn has(&self, field: &str) -> bool {
        self.changes.iter().any(|one| one.field == field)
    }

    /// Classifies the difference, given the candidate's first start. The result is never stored, because a start can
    /// reach the centre days after the change.
    pub fn attention(&self, start: FirstStart) -> Attention {
        let gives_access = self.has(field::ACCESS_CODE) || self.has(field::IN_EXAM) || self.has(field::PHOTO);
        let is_another = gives_access || self.has(field::NAME);
        match start {
            _ if self.candidate.is_none() => Attention::Exam,
            _ if self.has(field::ATTEMPT) => Attention::AfterStart,
            _ if self.origin == Origin::Hall && !gives_access => Attention::Hall,
            FirstStart::At(start) if start <= self.at => Attention::AfterStart,
            _ if self.has(field::ORDER) => Attention::NewIdentity,
            FirstStart::At(_) if is_another => Attention::NewIdentity,
            FirstStart::Unknown => Attention::StartUnknown,
            FirstStart::At(_) | FirstStart::Never => Attention::Routine,
        }
    }

    /// Describes what was changed, such as `candidate 7` or `sitting 1 in Pune`.
    pub fn subject(&self) -> String {
        match (self.candidate, self.sitting) {
            (Some(candidate), _) => format!("candidate {candidate}"),
            (None, Some(sitting)) if self.places.is_empty() => format!("sitting {sitting}"),
            (None, Some(sitting)) => format!("sitting {sitting} in {}", self.places.join(", ")),
            (None, None) => "the exam".into(),
        }
    }

    /// Returns the title under which the difference is grouped. It includes amounts of time, so that one large grant is
    /// not hidden among many small ones.
    pub fn group_title(&self) -> String {
        if self.has(field::IN_EXAM) {
            return "added, removed or restored".into();
        }
        let title = |one: &FieldChange| match one.field.as_str() {
            field::EXTRA_TIME | field::ADDED_TIME => format!("{}: {}", one.field, one.new),
            other => other.to_owned(),
        };
        self.changes.iter().map(title).collect::<Vec<_>>().join(", ")
    }

    fn redacted(mut self) -> Self {
        for one in &mut self.changes {
            if self.candidate.is_some() && !DISCLOSED.contains(&one.field.as_str()) {
                (one.old, one.new) = Default::default();
            }
        }
        self
    }
}

impl FieldChange {
    /// Returns the fields whose values differ, in the order of `after`. A missing field counts as empty.
    pub fn between(before: &[(&str, String)], after: &[(&str, String)]) -> Vec<Self> {
        let value = |all: &[(&str, String)], field: &str| {
            let found = all.iter().find(|(name, _)| *name == field);
            found.map(|(_, value)| value.clone())
        };
        let gone = before.iter().filter(|(field, _)| value(after, field).is_none());
        let all = after.iter().chain(gone).map(|(field, _)| Self {
            field: (*field).to_owned(),
            old: value(before, field).unwrap_or_default(),
            new: value(after, field).unwrap_or_default(),
        });
        all.filter(|one| one.old != one.new).collect()
    }

    pub fn joined(all: &[Self]) -> String {
        all.iter().map(Self::to_string).collect::<Vec<_>>().join("; ")
    }
}

impl fmt::Display for FieldChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let field = &self.field;
        match (self.old.as_str(), self.new.as_str()) {
            ("", "") => write!(f, "{field} changed"),
            ("", new) => write!(f, "{field}: {new}"),
            (old, "") => write!(f, "{field}: {old} → none"),
            (old, new) => write!(f, "{field}: {old} → {new}"),
        }
    }
}

impl Attention {
    /// Returns whether reports may group changes of this kind. All others are listed individually, and never truncated.
    pub fn is_grouped(self) -> bool {
        matches!(self, Self::Hall | Self::Routine)
    }
}

impl fmt::Display for Attention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::AfterStart => "changed after the candidate had begun",
            Self::StartUnknown => "changed while the candidate may have been writing",
            Self::NewIdentity => "may be another person than before",
            Self::Exam => "changed for everybody there",
            Self::Hall => "done in the halls, or by their exam servers",
            Self::Routine => "changed for people who had not begun",
        })
    }
}

/// Encodes the list that a closing signs. Its first line is a salt, so that nobody can guess a short list from the hash
/// in the observer's file.
pub fn write_list(salt: Hash, all: impl IntoIterator<Item = Difference>) -> Vec<u8> {
    let mut list = format!("{{\"salt\":\"{salt}\"}}\n").into_bytes();
    for one in all {
        serde_json::to_writer(&mut list, &one.redacted()).expect("a difference has no map");
        list.push(b'\n');
    }
    list
}

/// Parses the output of [`write_list`], even if another program has changed its line endings.
pub fn read_list(list: &[u8]) -> Result<(Summary, Vec<Difference>), ListError> {
    let list = list.strip_prefix("\u{feff}".as_bytes()).unwrap_or(list);
    let lines = list.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii_end);
    let (mut hashed, mut all) = (Vec::with_capacity(list.len()), Vec::<Difference>::new());
    for (number, line) in (1..).zip(lines).filter(|(_, line)| !line.is_empty()) {
        if !hashed.is_empty() {
            let one = serde_json::from_slice(line);
            all.push(one.map_err(|error| ListError::Malformed(number, error.to_string()))?);
        }
        hashed.extend_from_slice(line);
        hashed.push(b'\n');
    }
    let mut fields = BTreeMap::new();
    for change in all.iter().flat_map(|one| &one.changes) {
        *fields.entry(change.field.clone()).or_default() += 1;
    }
    let (count, hash) = (all.len() as u64, Hash::sha256(&hashed));
    Ok((Summary { count, fields, hash }, all))
}

impl Summary {
    /// Parses `list`, and returns its differences if it is the list that this summary was made from.
    pub fn check(&self, list: &[u8]) -> Result<Vec<Difference>, ListError> {
        let (found, all) = read_list(list)?;
        (found == *self).then_some(all).ok_or(ListError::Altered)
    }
}

/// Formats as, for example, `3 (name 2, seat 1)`.
impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fields = self
            .fields
            .iter()
            .map(|(field, count)| format!("{field} {count}"));
        write!(f, "{} ({})", self.count, fields.collect::<Vec<_>>().join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changed(field: &str) -> Difference {
        Difference {
            at: Instant(10),
            by: "user asha".into(),
            origin: Origin::Alone,
            candidate: Some(CandidateId(7)),
            sitting: None,
            places: Vec::new(),
            changes: FieldChange::between(&[(field, "A".into())], &[(field, "B".into())]),
        }
    }

    #[test]
    fn the_signed_list_has_no_names_and_survives_only_other_line_ends() {
        let list = write_list(Hash::ZERO, [changed("name"), changed("category")]);
        let (summary, _) = read_list(&list).unwrap();
        assert_eq!(summary.to_string(), "2 (category 1, name 1)");
        assert_eq!(summary.hash, Hash::sha256(&list));
        let text = String::from_utf8(list).unwrap();
        assert_eq!(
            text.lines().nth(1).unwrap(),
            r#"{"at":10,"by":"user asha","origin":"alone","candidate":7,"sitting":null,"places":[],"changes":[{"field":"name","old":"","new":""}]}"#
        );
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        assert_eq!(summary.check(windows.as_bytes()).unwrap()[1], changed("category"));
        for altered in [text.replace("asha", "bala"), String::new()] {
            assert_eq!(summary.check(altered.as_bytes()), Err(ListError::Altered));
        }
    }

    #[test]
    fn only_a_change_before_the_start_that_lets_nobody_else_sit_is_routine() {
        use Attention::{AfterStart, NewIdentity, Routine, StartUnknown};
        let [before, after] = [10, 11].map(|at| FirstStart::At(Instant(at)));
        let starts = [before, after, FirstStart::Unknown, FirstStart::Never];
        let of = |field| starts.map(|start| changed(field).attention(start));
        assert_eq!(of(field::NAME), of(field::ACCESS_CODE));
        assert_eq!(of("seat"), [AfterStart, Routine, StartUnknown, Routine]);
        assert_eq!(
            of(field::ACCESS_CODE),
            [AfterStart, NewIdentity, StartUnknown, Routine]
        );
    }
}
