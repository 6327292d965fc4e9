//! What officers decide about an exam's result: its rules, orders about candidates, and its numbered publications.
//!
//! The state keeps no result, and does not read rules or publications: to it they are text and bytes. A publication's files are too long
//! for one command, so they are written as the exam's **draft** first. Two officers then approve that draft by its hash.

mod adjustment;
mod command;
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

/// The bytes in one [`ResultCommand::Draft`].
pub const PART_BYTES_MAX: usize = 256 * 1024;

/// Of one publication: 256 MiB.
pub const PARTS_MAX: u32 = 1024;

/// The most cases that one order decides. The less grave ones beyond that stay open.
pub const ORDER_CASES_MAX: usize = 10_000;

/// An exam, and a number from 1 within it.
type Numbered = (ExamId, Offset);

tables! {
    pub(crate) struct Publications {
        rules: Table<Numbered, Approved<String>> = Table::new(100_u8),
        orders: Table<Numbered, Approved<Order>> = Table::new(101_u8),
        published: Table<Numbered, Approved<Publication>> = Table::new(102_u8),
        /// The draft lies under the number that is next.
        parts: PagedTable<(Numbered, Offset), Bytes> = PagedTable::with_paging(103_u8, Paging::BLOB_CHUNKS),
        drafts: Table<ExamId, Draft> = Table::new(104_u8),
        /// The cases that each order names. An order from before level 10 has no row.
        order_cases: Table<Numbered, BTreeSet<CaseId>> = Table::new(220_u8),
        adjustments: Table<Numbered, Approved<Adjustment>> = Table::new(151_u8),
    }
}

/// Something with the officers who approved it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approved<T> {
    /// What they approved.
    pub value: T,
    /// The officers, or `ops`.
    pub by: String,
    /// When the second of them did.
    pub at: Instant,
}

/// Withholds, disqualifies or reinstates some candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    /// Which of the three.
    pub kind: Hold,
    /// The proposer has checked that each has a sheet, or will get one at the closing.
    pub candidates: BTreeSet<CandidateId>,
    /// In the first officer's words.
    pub reason: String,
}

/// An order with the cases that its officers were shown.
#[derive(Debug, Clone, Copy)]
pub struct GivenOrder<'a> {
    /// What was ordered, by whom and when.
    pub order: &'a Approved<Order>,
    /// `None` for a [`ResultCommand::Order`], which cannot name cases.
    pub cases: Option<&'a BTreeSet<CaseId>>,
}

/// What two officers approve of a publication.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Publication {
    /// From 1 within its exam.
    pub number: u32,
    /// What it declares.
    pub stage: Stage,
    /// Of its tree. The board's key signs it only once it is published.
    pub root: Hash,
    /// Identifies the stored files that the root was computed from.
    pub draft: Draft,
    /// What a list shows of it, as the proposer's JSON.
    pub summary: String,
}

/// Identifies bytes that were written in parts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draft {
    parts: u32,
    /// A chain over the parts.
    hash: Hash,
}

impl Draft {
    /// The draft with one more part.
    #[must_use]
    pub fn with(self, part: &[u8]) -> Self {
        Self {
            parts: self.parts + 1,
            hash: Hash::blake3(&[self.hash.as_bytes(), part].concat()),
        }
    }
}

impl State {
    /// An exam's rules as JSON, the oldest first.
    pub fn rules_of(&self, exam: ExamId) -> impl DoubleEndedIterator<Item = &Approved<String>> {
        of_exam(&self.subjects.publications.rules, exam)
    }

    /// An exam's orders, the oldest first.
    pub fn orders_of(&self, exam: ExamId) -> impl Iterator<Item = &Approved<Order>> {
        of_exam(&self.subjects.publications.orders, exam)
    }

    /// An exam's annulments, awards and revocations, the oldest first. A restored centre's publications may have more.
    pub fn adjustments_of(&self, exam: ExamId) -> impl Iterator<Item = &Approved<Adjustment>> {
        of_exam(&self.subjects.publications.adjustments, exam)
    }

    /// The order that stands for each candidate of an exam.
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

    /// The number of an exam's next publication.
    pub fn next_publication(&self, exam: ExamId) -> u32 {
        self.publications(exam).count() as u32 + 1
    }

    /// The files of a publication, or of the draft that it was made from. `None` if another draft has replaced that.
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
