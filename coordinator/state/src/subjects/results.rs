//! Officers' decisions about an exam's result: its rules, orders about candidates, and its numbered publications.
//!
//! The state stores no computed result, and treats rules and publications as opaque text and bytes. A publication's
//! files are too large for one command, so they are first written in parts as the exam's **draft**. Two officers then
//! approve that draft by its hash.

mod adjustment;
mod command;
mod fingerprint;
#[cfg(test)]
mod golden;

use std::collections::BTreeSet;

use bytes::Bytes;
use exams::{Hold, Stage, StandingOrders};
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::golden;
pub use self::{
    adjustment::{Adjustment, AdjustmentEffect},
    command::ResultCommand,
};
use crate::{
    state::State,
    storage::{
        any_table::tables,
        paged_table::{PagedTable, Paging},
        row::Offset,
        table::Table,
    },
    subjects::case_id::CaseId,
};

/// The maximum size in bytes of the part in one [`ResultCommand::Draft`].
pub const PART_BYTES_MAX: usize = 256 * 1024;

/// The maximum number of parts of one publication, which allows 256 MiB.
pub const PARTS_MAX: u32 = 1024;

/// The maximum number of cases (events in the halls that need a ruling) that one order decides. If there are more, the
/// least grave ones stay open.
pub const ORDER_CASES_MAX: usize = 10_000;

/// The maximum number of versions of one exam's rules, and also of its publications.
pub(crate) const VERSIONS_MAX: usize = 100;

/// An exam, and a sequence number within it that starts at 1.
type Numbered = (ExamId, Offset);

tables! {
    pub(crate) struct Publications {
        rules: Table<Numbered, Approved<String>> = Table::new(100_u8),
        orders: Table<Numbered, Approved<Order>> = Table::new(101_u8),
        published: Table<Numbered, Approved<Publication>> = Table::new(102_u8),
        /// The parts of each publication's files. The draft is stored under the next publication's number.
        parts: PagedTable<(Numbered, Offset), Bytes> = PagedTable::with_paging(103_u8, Paging::BLOB_CHUNKS),
        drafts: Table<ExamId, Draft> = Table::new(104_u8),
        /// The cases (events in the halls that need a ruling) that each order decides. An order from before feature
        /// level 10 has no row.
        order_cases: Table<Numbered, BTreeSet<CaseId>> = Table::new(220_u8),
        adjustments: Table<Numbered, Approved<Adjustment>> = Table::new(151_u8),
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approved<T> {
    pub value: T,
    /// The names of the approving officers, or `ops` for the operators' token. A note follows if one person could have
    /// decided everything.
    pub by: String,
    /// The time of the final approval.
    pub at: Instant,
}

/// An order that withholds the results of some candidates, disqualifies them or reinstates them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    pub kind: Hold,
    /// The affected candidates. The proposer has checked that each has an answer sheet, or will get one at the closing.
    pub candidates: BTreeSet<CandidateId>,
    pub reason: String,
}

/// An order, with the cases (events in the halls that need a ruling) that its officers were shown.
#[derive(Debug, Clone, Copy)]
pub struct GivenOrder<'a> {
    pub order: &'a Approved<Order>,
    /// The cases that the order names, or `None` for a [`ResultCommand::Order`], which cannot name cases.
    pub cases: Option<&'a BTreeSet<CaseId>>,
}

/// The summary of a publication that two officers approve.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Publication {
    /// The publication's number within its exam, starting at 1.
    pub number: u32,
    /// The kind of publication, such as a provisional key or the final result.
    pub stage: Stage,
    /// The root of the publication's hash tree. The board's key signs it only once it is published.
    pub root: Hash,
    /// Identifies the stored files from which the root was computed.
    pub draft: Draft,
    /// The summary shown in lists of publications, as JSON that the proposer produced.
    pub summary: String,
}

/// Identifies bytes that were written in parts, by the number of parts and their hash.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draft {
    parts: u32,
    /// A hash chain over the parts.
    hash: Hash,
}

impl Draft {
    #[must_use]
    pub fn with(self, part: &[u8]) -> Self {
        Self {
            parts: self.parts + 1,
            hash: Hash::blake3(&[self.hash.as_bytes(), part].concat()),
        }
    }
}

impl State {
    /// Returns all versions of an exam's rules as JSON, oldest first.
    pub fn rules_of(&self, exam: ExamId) -> impl DoubleEndedIterator<Item = &Approved<String>> {
        of_exam(&self.subjects.publications.rules, exam)
    }

    /// Returns the exams that have an order or an adjustment.
    pub fn exams_with_orders(&self) -> BTreeSet<ExamId> {
        let tables = &self.subjects.publications;
        let adjusted = tables.adjustments.iter().map(|((exam, _), _)| *exam);
        tables
            .orders
            .iter()
            .map(|((exam, _), _)| *exam)
            .chain(adjusted)
            .collect()
    }

    /// An exam's orders, the oldest first.
    pub fn orders_of(&self, exam: ExamId) -> impl Iterator<Item = &Approved<Order>> {
        of_exam(&self.subjects.publications.orders, exam)
    }

    /// Returns an exam's orders that annul attempts, award marks or revoke such an order, oldest first. After a
    /// restore, the exam's publications may contain more.
    pub fn adjustments_of(&self, exam: ExamId) -> impl Iterator<Item = &Approved<Adjustment>> {
        of_exam(&self.subjects.publications.adjustments, exam)
    }

    /// Returns the order that is in force for each candidate of an exam.
    pub(crate) fn standing_orders(&self, exam: ExamId) -> StandingOrders<GivenOrder<'_>> {
        let mut standing = StandingOrders::default();
        for (number, order) in (1..).zip(self.orders_of(exam)) {
            let cases = self
                .subjects
                .publications
                .order_cases
                .get(&(exam, Offset(number)));
            standing.add(
                order.value.kind,
                &order.value.candidates,
                GivenOrder { order, cases },
            );
        }
        standing
    }

    /// An exam's publications, the oldest first.
    pub fn publications(&self, exam: ExamId) -> impl DoubleEndedIterator<Item = &Approved<Publication>> {
        of_exam(&self.subjects.publications.published, exam)
    }

    pub fn next_publication(&self, exam: ExamId) -> u32 {
        self.publications(exam).count() as u32 + 1
    }

    /// Returns the stored files of a publication, which may still be a draft. Returns `None` if another draft has
    /// replaced them.
    pub fn publication_bytes(&self, exam: ExamId, publication: &Publication) -> Option<Vec<u8>> {
        let (key, mut read) = ((exam, Offset(publication.number)), Draft::default());
        let mut bytes = Vec::new();
        for index in 0..publication.draft.parts {
            let part = self.subjects.publications.parts.get(&(key, Offset(index)))?;
            read = read.with(part);
            bytes.extend_from_slice(part);
        }
        (read == publication.draft).then_some(bytes)
    }
}

fn of_exam<V: Serialize + serde::de::DeserializeOwned>(
    table: &Table<Numbered, V>,
    exam: ExamId,
) -> impl DoubleEndedIterator<Item = &V> {
    table
        .range((exam, Offset(0))..=(exam, Offset(u32::MAX)))
        .map(|(_, row)| row)
}
