//! A programme's one list of people. It says who belongs where, and the programme's tests follow it. One ID is one
//! candidate number for good, which the person gets when the list first names them.

mod command;
#[cfg(test)]
mod golden;
mod members;
mod staging;
#[cfg(test)]
mod tests;

use std::fmt;

use protocol::ids::{CandidateId, DistrictId};
use serde::{Deserialize, Serialize};

pub use self::command::{ListCommand, ListImport, StagedMember};
#[cfg(test)]
pub(crate) use self::golden::{golden, member as golden_member};
use super::{class_lists::ListRow, examiner_id::ExaminerId};
use crate::{
    model::{
        bounds::{TITLE_BYTES_MAX, count_within, optional_text, text},
        rejection::Rejection,
    },
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
};

/// The maximum number of people on a list, not counting removed ones.
pub const MEMBERS_MAX: usize = 100_000;
/// The maximum length of a batch's name: 40 Devanagari letters.
pub const BATCH_BYTES_MAX: usize = 120;
/// The maximum extra time in minutes.
pub const EXTRA_MINUTES_MAX: u16 = 360;

/// One person on a programme's list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub name: String,
    /// The ID, which is never empty, and the further columns.
    pub row: ListRow,
    pub group: Group,
    pub extra_time: ExtraTime,
    /// Whether the list no longer names them. The row stays for their marks, and for their number if they return.
    pub is_removed: bool,
}

/// The people who sit a round together: one trainer's batch in one district.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Group {
    pub district: DistrictId,
    pub trainer: Option<ExaminerId>,
    /// Empty if the list names none.
    pub batch: String,
}

/// A person's extra time. Minutes stay minutes, because rounds differ in length.
#[numbered::numbered]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExtraTime {
    #[default]
    None = 0,
    Minutes(u16) = 1,
    /// Thousandths of the test's duration.
    Permille(u16) = 2,
}

/// The size and the version of a list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListHead {
    /// Rises with each change of the list. It is 0 before the first import.
    pub revision: u64,
    /// The number of its people, not counting removed ones.
    pub people: u32,
}

tables! {
    pub(crate) struct ProgrammeLists {
        heads: Table<Number, ListHead> = Table::new(174_u8),
        members: PagedTable<(Number, CandidateId), Member> = PagedTable::new(177_u8),
        /// The ranges of candidate numbers that were reserved for a programme: the first number, then the count.
        numbers: Table<CandidateId, (u32, ExaminerId)> = Table::new(178_u8),
        /// The import that each programme is staging.
        drafts: Table<Number, staging::Draft> = Table::new(193_u8),
        /// The rows of those imports, in pieces that are keyed by the programme and their first index.
        staged: PagedTable<(Number, Offset), Vec<StagedMember>> = PagedTable::new(194_u8),
    }
}

impl Member {
    /// Checks the lengths of the texts, and the extra time. An error never quotes them.
    pub fn check(&self) -> Result<(), Rejection> {
        text("the name", &self.name, TITLE_BYTES_MAX)?;
        self.row.check()?;
        text("the ID", &self.row.id, usize::MAX)?;
        optional_text("the batch", &self.group.batch, BATCH_BYTES_MAX)?;
        match self.extra_time {
            ExtraTime::None => Ok(()),
            ExtraTime::Minutes(minutes) => {
                count_within("minutes of extra time", minutes.into(), EXTRA_MINUTES_MAX.into())
            }
            ExtraTime::Permille(share) => count_within("thousandths of extra time", share.into(), 1000),
        }
    }
}

/// Writes the extra time as a list's cell has it, such as `20 min` or `33.4%`.
impl fmt::Display for ExtraTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::None => Ok(()),
            Self::Minutes(minutes) => write!(f, "{minutes} min"),
            Self::Permille(share) if share.is_multiple_of(10) => write!(f, "{}%", share / 10),
            Self::Permille(share) => write!(f, "{}.{}%", share / 10, share % 10),
        }
    }
}

impl ExtraTime {
    /// Returns the extra time in thousandths of `duration_ms`, rounded up. It is at most the duration itself.
    pub fn permille(self, duration_ms: u32) -> u16 {
        match self {
            Self::None => 0,
            Self::Minutes(minutes) => {
                let share = (u64::from(minutes) * 60_000_000).div_ceil(u64::from(duration_ms.max(1)));
                share.min(1000) as u16
            }
            Self::Permille(share) => share.min(1000),
        }
    }
}

impl State {
    pub fn list_head(&self, programme: ExaminerId) -> ListHead {
        let head = self.subjects.programme_lists.heads.get(&Number(programme.0));
        head.copied().unwrap_or_default()
    }

    /// Returns a person of a programme's list, even if they were removed.
    pub fn member(&self, programme: ExaminerId, id: CandidateId) -> Option<&Member> {
        let members = &self.subjects.programme_lists.members;
        members.get(&(Number(programme.0), id))
    }

    /// Finds a person of a programme's list by their ID, even if they were removed. Capitals and repeated blanks are ignored.
    pub fn member_with_id(&self, programme: ExaminerId, id: &str) -> Option<(CandidateId, &Member)> {
        let number = self.indexed_id(programme, id)?;
        Some((number, self.member(programme, number)?))
    }

    /// Returns a programme's people with numbers from `first` on, in ascending order, including removed ones.
    pub fn members_from(
        &self,
        programme: ExaminerId,
        first: CandidateId,
    ) -> impl Iterator<Item = (CandidateId, &Member)> {
        let own = (Number(programme.0), first)..=(Number(programme.0), CandidateId(u32::MAX));
        let all = self.subjects.programme_lists.members.range(own);
        all.map(|((_, id), member)| (*id, member))
    }

    /// Returns the programme for whose list a candidate number was reserved.
    pub fn programme_of_number(&self, id: CandidateId) -> Option<ExaminerId> {
        let numbers = &self.subjects.programme_lists.numbers;
        let (first, (count, programme)) = numbers.range(..=id).next_back()?;
        (id.0 - first.0 < *count).then_some(*programme)
    }
}
