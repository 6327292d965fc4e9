//! The banks that officers share with all examiners. A shared bank's papers were uploaded for that purpose, so no paper of
//! the board can become one.
//!
//! `owned` indexes the papers and draws of each examiner.

mod command;
#[cfg(test)]
mod golden;
mod owned;

use std::collections::BTreeSet;

use protocol::ids::PaperRef;
use serde::{Deserialize, Serialize};

pub use self::command::SharedBankCommand;
#[cfg(test)]
pub(crate) use self::golden::{golden, golden_papers};
use crate::{
    state::State,
    storage::{
        any_table::tables,
        row::{Number, Offset},
        table::Table,
    },
};

/// A bank that is shared, or once was.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedBank {
    pub title: String,
    /// The papers that examiners may use now. It is empty once the sharing has ended.
    pub papers: BTreeSet<PaperRef>,
    /// The papers that were replaced, or whose sharing has ended.
    pub former: BTreeSet<PaperRef>,
}

tables! {
    pub(crate) struct SharedBanks {
        /// The banks, keyed by their number, which starts at 1.
        banks: Table<Offset, SharedBank> = Table::new(212_u8),
        /// The papers that each examiner has sealed or drawn.
        papers: Table<(Number, PaperRef), ()> = Table::new(213_u8),
        /// The numbers of each examiner's draws.
        draws: Table<(Number, Offset), ()> = Table::new(219_u8),
    }
}

impl State {
    /// Returns all banks that were ever shared, with their numbers.
    pub fn shared_banks(&self) -> impl Iterator<Item = (u32, &SharedBank)> {
        let all = self.subjects.shared_banks.banks.iter();
        all.map(|(number, bank)| (number.0, bank))
    }

    /// Whether examiners may read, copy and draw from a paper now.
    pub fn is_shared(&self, paper: PaperRef) -> bool {
        self.shared_banks().any(|(_, bank)| bank.papers.contains(&paper))
    }

    /// Returns the bank of which a paper is a part, or was.
    pub fn shared_bank_of(&self, paper: PaperRef) -> Option<&SharedBank> {
        let mut all = self.subjects.shared_banks.banks.values();
        all.find(|bank| bank.papers.contains(&paper) || bank.former.contains(&paper))
    }
}
