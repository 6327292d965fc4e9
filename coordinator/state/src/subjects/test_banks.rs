//! The banks from which tests are made. A bank keeps its number and title while its file is replaced. It is one examiner's
//! own, or officers share it with all examiners. A shared bank's papers were uploaded for that purpose, so no paper of the
//! board can become one.
//!
//! `adoption` makes banks of papers that were drawn from without being one. `owned` indexes each examiner's papers and draws.

mod adoption;
mod command;
#[cfg(test)]
mod golden;
mod owned;

use std::collections::BTreeSet;

use protocol::ids::{ItemNo, KeyVersion, PaperRef};
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{golden, golden_papers};
pub use self::{adoption::without_part, command::TestBankCommand};
use crate::{
    model::{effects::Changes, rejection::Rejection, wording::list},
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
    subjects::{examiners::ExaminerId, rulings::RULINGS_LEVEL},
};

/// The level from which no draw takes a replaced file of somebody's own bank.
const PRESENT_FILES_LEVEL: u16 = 13;

/// One question of a sealed paper.
pub type SealedQuestion = (PaperRef, ItemNo);

/// A key correction: the question, and the version of its paper's key that last changed it.
pub type CorrectionId = (SealedQuestion, KeyVersion);

/// Pairs of a question and an earlier wording of it.
pub type Rewordings = BTreeSet<(SealedQuestion, SealedQuestion)>;

/// A bank of tests.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestBank {
    /// `None` for a bank that is shared, or once was.
    pub owner: Option<ExaminerId>,
    pub file: BankFile,
    /// The papers that were replaced, or whose sharing has ended.
    pub former: BTreeSet<PaperRef>,
}

/// A bank's present file. It names questions only by their numbers, so it reveals nothing that is sealed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankFile {
    pub title: String,
    /// The papers that tests may use now. It is empty once a bank's sharing has ended.
    pub papers: BTreeSet<PaperRef>,
    /// Pairs each question that this file has reworded with its former wording, whose uses and rulings count for it.
    pub reworded: Rewordings,
    /// The key corrections from before rulings that do not apply to this bank, because its owner said that the file's
    /// key is right.
    pub overruled: BTreeSet<CorrectionId>,
}

tables! {
    pub(crate) struct TestBanks {
        /// The banks, keyed by their number, which starts at 1.
        banks: Table<Offset, TestBank> = Table::new(212_u8),
        /// The papers that each examiner has sealed or drawn.
        papers: Table<(Number, PaperRef), ()> = Table::new(213_u8),
        /// The number of the bank of which each paper is a part, or was.
        parts: Table<PaperRef, u32> = Table::new(216_u8),
        /// The numbers of each examiner's draws.
        draws: Table<(Number, Offset), ()> = Table::new(219_u8),
        /// The rewordings of each replaced file, keyed by its first paper.
        former_rewordings: PagedTable<PaperRef, Rewordings> = PagedTable::new(157_u8),
    }
}

impl TestBank {
    /// Returns the papers of its present file and of all former ones.
    pub fn all_papers(&self) -> BTreeSet<PaperRef> {
        &self.file.papers | &self.former
    }
}

impl State {
    /// Returns the banks of `owner` with their numbers, the oldest first. For `None`, they are all that were ever shared.
    pub fn test_banks(&self, owner: Option<ExaminerId>) -> impl DoubleEndedIterator<Item = (u32, &TestBank)> {
        let all = self.subjects.test_banks.banks.iter();
        all.filter(move |(_, bank)| bank.owner == owner)
            .map(|(number, bank)| (number.0, bank))
    }

    pub fn test_bank(&self, number: u32) -> Option<&TestBank> {
        self.subjects.test_banks.banks.get(&Offset(number))
    }

    /// Returns the number of the bank of which a paper is a part, or was.
    pub fn test_bank_number(&self, paper: PaperRef) -> Option<u32> {
        self.subjects.test_banks.parts.get(&paper).copied()
    }

    /// Returns the bank of which a paper is a part, or was.
    pub fn test_bank_of(&self, paper: PaperRef) -> Option<&TestBank> {
        self.test_bank(self.test_bank_number(paper)?)
    }

    /// Returns the rewordings of all files that a bank has had.
    pub fn rewordings<'a>(
        &'a self,
        bank: &'a TestBank,
    ) -> impl Iterator<Item = (SealedQuestion, SealedQuestion)> {
        let table = &self.subjects.test_banks.former_rewordings;
        let former = bank.former.iter().filter_map(|paper| table.get(paper));
        former.chain([&bank.file.reworded]).flatten().copied()
    }

    /// Whether all examiners may read, copy and draw from a paper now.
    pub fn is_shared(&self, paper: PaperRef) -> bool {
        self.test_bank_of(paper)
            .is_some_and(|bank| bank.owner.is_none() && bank.file.papers.contains(&paper))
    }

    /// Refuses to draw from a replaced file of somebody's own bank, whose keys may be the ones that were mended.
    pub(crate) fn check_present_files(&self, sources: &BTreeSet<PaperRef>) -> Result<(), Rejection> {
        for paper in sources.iter().filter(|_| self.level() >= PRESENT_FILES_LEVEL) {
            if let Some(bank) = self.test_bank_of(*paper)
                && bank.owner.is_some()
                && bank.former.contains(paper)
            {
                return Err(Rejection::NotPossible(format!(
                    "paper {paper} is of a bank that has a mended file by now; draw from {}",
                    list(&bank.file.papers)
                )));
            }
        }
        Ok(())
    }

    /// Gives the bank `replaces` this file, or creates a bank with it.
    fn put_bank_file(
        &mut self,
        (owner, replaces): (Option<ExaminerId>, Option<u32>),
        file: BankFile,
        changes: &mut Changes,
    ) {
        let keeps_rewordings = self.level() >= RULINGS_LEVEL;
        let tables = &mut self.subjects.test_banks;
        let number = replaces.unwrap_or(tables.banks.len() as u32 + 1);
        if let Some(TestBank { file: held, .. }) = tables.banks.get(&Offset(number))
            && let Some(first) = held.papers.first().filter(|first| !file.papers.contains(first))
            && keeps_rewordings
            && !held.reworded.is_empty()
        {
            tables
                .former_rewordings
                .put(changes, *first, held.reworded.clone());
        }
        let before = tables.banks.get(&Offset(number)).map(TestBank::all_papers);
        let former = &before.unwrap_or_default() - &file.papers;
        for paper in &file.papers {
            tables.parts.put(changes, *paper, number);
        }
        let bank = TestBank { owner, file, former };
        tables.banks.put(changes, Offset(number), bank);
    }
}
