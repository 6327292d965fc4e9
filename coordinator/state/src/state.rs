//! The centre's replicated state, as a set of tables. Only [`State::apply`](crate::engine::apply) changes its rows.

use crate::{
    RetiredTables, Subjects,
    model::alarm::Alarm,
    storage::{
        row::Number,
        table::{Table, Tag},
    },
    tables::{
        attempt::Attempts, audit::Audit, blobs::Blobs, decisions::Decisions, duty::Duty, evidence::Evidence,
        ledger::Ledger, marks::ManualMarks, registry::Registry,
    },
};

#[derive(Debug, Clone, PartialEq)]
pub struct State {
    pub(crate) registry: Registry,
    pub(crate) blobs: Blobs,
    pub(crate) ledger: Ledger,
    pub(crate) attempts: Attempts,
    pub(crate) alarms: Table<Number, Alarm>,
    pub(crate) duty: Duty,
    pub(crate) audit: Audit,
    pub(crate) evidence: Evidence,
    pub(crate) marks: ManualMarks,
    pub(crate) decisions: Decisions,
    pub(crate) retired: RetiredTables,
    pub(crate) subjects: Subjects,
}

impl Default for State {
    fn default() -> Self {
        Self::new()
    }
}

impl State {
    pub fn new() -> Self {
        Self {
            registry: Registry::new(),
            blobs: Blobs::new(),
            ledger: Ledger::new(),
            attempts: Attempts::default(),
            alarms: Table::new(Tag::Alarms),
            duty: Duty::new(),
            audit: Audit::new(),
            evidence: Evidence::new(),
            marks: ManualMarks::new(),
            decisions: Decisions::new(),
            retired: RetiredTables::new(),
            subjects: Subjects::new(),
        }
    }
}
