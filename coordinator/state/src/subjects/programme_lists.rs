//! A programme's one list of people. It says who belongs where, and the programme's tests follow it. One ID is one
//! candidate number for good, which the person gets when the list first names them.

use protocol::ids::{CandidateId, DistrictId};
use serde::{Deserialize, Serialize};

use super::{class_lists::ListRow, examiner_id::ExaminerId};
use crate::{
    state::State,
    storage::{any_table::tables, paged_table::PagedTable, row::Number, table::Table},
};

/// The maximum number of people on a list, not counting removed ones.
pub const MEMBERS_MAX: usize = 100_000;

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
