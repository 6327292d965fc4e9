//! The list of debarred people, which two officers change together. Being on the list blocks nothing automatically, and
//! the list appears in no feed or publication.
//!
//! A long list does not fit into one command, so its parts are staged first, and the officers approve their hashes.
//! Names are kept out of the audit log, because nothing can be erased from it.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use exams::{Debarment, Hold};
use numbered::numbered;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::tests::golden;
use crate::{
    model::{
        bounds::{
            NAME_BYTES_MAX, REASON_BYTES_MAX, TITLE_BYTES_MAX, count_within, optional_text, room, text,
        },
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Offset, table::Table},
    subjects::results::Approved,
    tables::registry::APPROVAL_LIFE_MS,
};

/// The maximum number of entries in one staged part. With the longest texts they take 240 KB.
pub const PART_ENTRIES_MAX: usize = 200;
/// The maximum number of entries that one approved command adds or deletes.
pub const ACT_ENTRIES_MAX: usize = 10_000;
/// The maximum number of candidate numbers that one command's audit entry lists.
pub const NAMED_MAX: usize = 20;
/// The maximum length of the list. For comparison, the state's examination council has debarred 7,880 people.
const ENTRIES_MAX: usize = 100_000;
const STAGED_PARTS_MAX: usize = 500;

tables! {
    pub(crate) struct Debarments {
        entries: Table<Offset, Approved<Debarment>> = Table::new(161_u8),
        /// The number of the newest entry. No number is given out twice.
        last: Table<(), u32> = Table::new(162_u8),
        /// The staged parts of long lists by hash, each with the time at which it was staged. Every debarment command
        /// deletes the parts that are older than an approval request's lifetime.
        staged: Table<Hash, (Instant, Vec<Debarment>)> = Table::new(163_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DebarmentCommand {
    /// Stages entries for a later [`Self::Add`], under the hash that the proposer computed from them.
    Stage(Hash, Vec<Debarment>) = 0,
    /// Adds the entries of these staged parts, with two officers' approval. Entries that are already on the list are
    /// skipped.
    Add(Vec<Hash>, Caption) = 1,
    /// Deletes the entries with these numbers, with two officers' approval.
    Lift(BTreeSet<u32>, Caption) = 2,
}

/// The summary of a change to the list, for the approval request and the audit entry. The command carries it, because
/// the affected rows are already deleted when the audit entry is written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caption {
    /// How many entries the command adds or deletes.
    pub count: u32,
    /// The entries' candidate numbers, unless there are more than [`NAMED_MAX`].
    pub candidates: BTreeSet<CandidateId>,
    /// The officer's reason. It is empty for an imported file whose rows have their own reasons.
    pub reason: String,
}

impl State {
    /// Returns the list of the debarred with each entry's number, the oldest first.
    pub fn debarments(&self) -> impl DoubleEndedIterator<Item = (u32, &Approved<Debarment>)> {
        self.subjects
            .debarments
            .entries
            .iter()
            .map(|(entry, row)| (entry.0, row))
    }

    /// Returns the entry with this number, unless it was lifted.
    pub fn debarment(&self, entry: u32) -> Option<&Approved<Debarment>> {
        self.subjects.debarments.entries.get(&Offset(entry))
    }

    /// Returns the entries that were staged under these hashes, skipping unknown hashes.
    pub fn staged_debarments(&self, parts: &[Hash]) -> impl Iterator<Item = &Debarment> {
        let found = parts
            .iter()
            .filter_map(|hash| self.subjects.debarments.staged.get(hash));
        found.flat_map(|(_, entries)| entries)
    }

    /// Returns the reason of each disqualification that is in force in an exam.
    pub fn disqualifications(&self, exam: ExamId) -> BTreeMap<CandidateId, &str> {
        let standing = self.standing_orders(exam);
        let orders = self
            .orders_of(exam)
            .filter(|one| one.value.kind == Hold::Disqualify);
        orders
            .flat_map(|one| &one.value.candidates)
            .filter(|id| standing.kind(**id) == Some(Hold::Disqualify))
            .filter_map(|id| Some((*id, standing.get(*id)?.order.value.reason.as_str())))
            .collect()
    }

    /// Returns a counter that grows with each change to the list of debarred people, and with each order on results
    /// (such as a disqualification) in any exam.
    pub fn sanctions_version(&self) -> usize {
        let tables = &self.subjects.debarments;
        let added = tables.last.get(&()).map_or(0, |last| *last as usize);
        let lifted = added - tables.entries.len();
        let orders = self
            .exams_with_orders()
            .into_iter()
            .flat_map(|exam| self.orders_of(exam));
        added + lifted + orders.count()
    }
}

/// Refuses an entry that names nobody, lacks its reason, or has a text or a date that cannot be stored.
pub fn check_entry(one: &Debarment) -> Result<(), Rejection> {
    if one.number.is_none() && one.application.is_empty() && one.name.is_empty() {
        return Err(Rejection::Invalid(
            "give a candidate number, an application number or a name".into(),
        ));
    }
    optional_text("the application number", &one.application, NAME_BYTES_MAX)?;
    optional_text("the name", &one.name, TITLE_BYTES_MAX)?;
    optional_text("the mother's name", &one.mothers_name, TITLE_BYTES_MAX)?;
    for (what, date) in [("date of birth", &one.date_of_birth), ("last day", &one.until)] {
        if !date.is_empty() && (date.len() != 10 || date.parse::<jiff::civil::Date>().is_err()) {
            return Err(Rejection::Invalid(format!(
                "write the {what} as year, month and day: YYYY-MM-DD"
            )));
        }
    }
    text("the reason", &one.reason, REASON_BYTES_MAX)
}

impl Debarments {
    fn lapsed_parts(&self, at: Instant) -> Vec<Hash> {
        let lapsed = self
            .staged
            .iter()
            .filter(|(_, (since, _))| at.since_ms(*since) >= APPROVAL_LIFE_MS);
        lapsed.map(|(hash, _)| *hash).collect()
    }

    fn add(&mut self, parts: &[Hash], by: &str, at: Instant, changes: &mut Changes) {
        let mut known: BTreeSet<_> = self.entries.values().map(|row| &row.value).collect();
        let staged = parts
            .iter()
            .filter_map(|hash| self.staged.get(hash))
            .flat_map(|(_, all)| all);
        let new: Vec<_> = staged.filter(|one| known.insert(*one)).cloned().collect();
        let mut last = self.last.get(&()).copied().unwrap_or_default();
        for value in new {
            last += 1;
            let by = by.to_owned();
            self.entries
                .put(changes, Offset(last), Approved { value, by, at });
        }
        self.last.put(changes, (), last);
        for hash in parts {
            self.staged.remove(changes, hash);
        }
    }
}

impl Rules for DebarmentCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Stage(..) => CommandSpec::new("stage debarments", 10, Idempotent, Unaudited),
            Self::Add(..) => CommandSpec::new("debar", 10, AtMostOnce, Audited),
            Self::Lift(..) => CommandSpec::new("lift debarment", 10, AtMostOnce, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        !matches!(self, Self::Stage(..))
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let tables = &state.subjects.debarments;
        let (caption, is_current) = match self {
            Self::Stage(_, entries) => {
                count_within("debarments in one part", entries.len(), PART_ENTRIES_MAX)?;
                let waiting = tables.staged.len() - tables.lapsed_parts(at).len();
                room(
                    "unapproved parts of the debarred in one day",
                    waiting,
                    STAGED_PARTS_MAX,
                )?;
                return entries.iter().try_for_each(check_entry);
            }
            Self::Add(parts, caption) => {
                let count = state.staged_debarments(parts).count();
                count_within("debarments", tables.entries.len() + count, ENTRIES_MAX)?;
                (caption, count == caption.count as usize)
            }
            Self::Lift(entries, caption) => {
                text("the reason", &caption.reason, REASON_BYTES_MAX)?;
                (
                    caption,
                    entries.iter().all(|entry| state.debarment(*entry).is_some()),
                )
            }
        };
        if !is_current {
            return Err(Rejection::NotPossible(
                "the list of the debarred has changed meanwhile; ask again".into(),
            ));
        }
        count_within("debarments at once", caption.count as usize, ACT_ENTRIES_MAX)?;
        count_within("named candidates", caption.candidates.len(), NAMED_MAX)?;
        optional_text("the reason", &caption.reason, REASON_BYTES_MAX)
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let tables = &mut state.subjects.debarments;
        match self {
            Self::Stage(hash, entries) => tables.staged.put(changes, *hash, (at, entries.clone())),
            Self::Add(parts, _) => tables.add(parts, by, at, changes),
            Self::Lift(entries, _) => {
                for entry in entries {
                    tables.entries.remove(changes, &Offset(*entry));
                }
            }
        }
        for hash in tables.lapsed_parts(at) {
            tables.staged.remove(changes, &hash);
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        let (
            what,
            Caption {
                count, candidates, ..
            },
        ) = match self {
            Self::Stage(..) => return String::new(),
            Self::Add(_, caption) => ("the debarment", caption),
            Self::Lift(_, caption) => ("lifting the debarment", caption),
        };
        // The export of a candidate's data finds audit entries by the words `candidate 7`.
        let named = list(candidates.iter().map(|id| format!("candidate {id}")));
        match (count, candidates.len()) {
            (1, 0) => format!("{what} of 1 person"),
            (1, _) => format!("{what} of {named}"),
            (_, 0) => format!("{what} of {count} people"),
            (..) => format!("{what} of {count} people, among them {named}"),
        }
    }

    fn reason(&self) -> Option<&str> {
        match self {
            Self::Stage(..) => None,
            Self::Add(_, caption) | Self::Lift(_, caption) => Some(&caption.reason),
        }
    }
}
