//! Certificates of completion. Officers approve a programme's rule, the leader finds who meets it, and only a manager
//! withdraws a certificate. None is ever deleted, because somebody may hold it on paper.

mod command;
#[cfg(test)]
mod golden;

use numbered::numbered;
use protocol::{ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::command::{CompletionCommand, FINDINGS_PER_COMMAND_MAX, Finding, WITHDRAWALS_MAX};
#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
use super::examiner_id::ExaminerId;
use crate::{
    model::effects::Changes,
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, RowKey},
        table::Table,
    },
};

/// What a programme's certificates say, and who gets one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateRule {
    pub title: String,
    pub hours: u16,
    /// All must be met. They ascend by round.
    pub conditions: Vec<Condition>,
}

/// What somebody must have in a round, or in one of its repeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    pub round: u16,
    /// The lowest share of the maximum that is enough. Without it, having sat is enough.
    pub percent: Option<u8>,
}

/// A programme's rule, and the state of its certificates as a whole.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificates {
    pub rule: CertificateRule,
    /// When the rule was approved. It rises with each change.
    pub approved_at: Instant,
    /// The programme's title when its first certificate was issued, so that printed ones stay true.
    pub programme_title: String,
    /// The number of certificates, including withdrawn ones.
    pub count: u32,
    /// How many of them are [`Validity::Unearned`].
    pub unearned: u32,
    /// The revision of the portals' file.
    pub revision: Instant,
    /// `None` until the leader has applied this rule to everybody.
    pub checked: Option<Checked>,
}

/// How far the leader has applied a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    /// The revision of shown tests up to which all are considered.
    pub tests: Instant,
    /// The list's revision.
    pub list: u64,
    /// The number of the programme's cancelled rounds.
    pub cancelled: u32,
}

/// One person's certificate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Completion {
    /// Their ID on the list when it was issued. Its number and check code are derived from this.
    pub person_id: String,
    pub name: String,
    /// Empty until its name changes. Then the name of its issue, and the last ones that it had since.
    pub former_names: Vec<String>,
    pub issued_at: Instant,
    pub validity: Validity,
}

#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Validity {
    Valid = 0,
    /// Its holder no longer meets the rule. It is valid until a manager withdraws it.
    Unearned = 1,
    Withdrawn(Instant) = 2,
}

tables! {
    pub(crate) struct Completions {
        programmes: Table<Number, Certificates> = Table::new(217_u8),
        people: PagedTable<(Number, CandidateId), Completion> = PagedTable::new(222_u8),
    }
}

impl CertificateRule {
    /// Returns the conditions in words, such as "sat round 1; at least 70 % in round 2".
    pub fn conditions_text(&self) -> String {
        let text = |Condition { round, percent }: &Condition| match percent {
            Some(percent) => format!("at least {percent} % in round {round}"),
            None => format!("sat round {round}"),
        };
        self.conditions.iter().map(text).collect::<Vec<_>>().join("; ")
    }
}

impl State {
    /// Returns `None` for a programme without a rule.
    pub fn programme_certificates(&self, programme: ExaminerId) -> Option<&Certificates> {
        self.subjects.completions.programmes.get(&Number(programme.0))
    }

    /// Returns the programmes that have a rule.
    pub fn all_certificates(&self) -> impl Iterator<Item = (ExaminerId, &Certificates)> {
        let all = self.subjects.completions.programmes.iter();
        all.map(|(number, own)| (ExaminerId(number.0), own))
    }

    pub fn completion(&self, programme: ExaminerId, id: CandidateId) -> Option<&Completion> {
        self.subjects.completions.people.get(&(Number(programme.0), id))
    }

    /// Returns a programme's certificates of the candidate numbers from `first` on, in ascending order.
    pub fn completions_from(
        &self,
        programme: ExaminerId,
        first: CandidateId,
    ) -> impl Iterator<Item = (CandidateId, &Completion)> {
        let own = (Number(programme.0), first)..=(Number(programme.0), CandidateId(u32::MAX));
        let all = self.subjects.completions.people.range(own);
        all.map(|((_, id), one)| (*id, one))
    }

    /// Returns the programme and the holder of each certificate that a command has written so far.
    pub(crate) fn written_completions(
        &self,
        changes: &Changes,
    ) -> impl Iterator<Item = (ExaminerId, CandidateId)> {
        let tag = self.subjects.completions.people.tag;
        let own = changes.rows.range(vec![tag]..vec![tag + 1]);
        own.filter_map(|(key, _)| <(Number, CandidateId)>::read(&key[1..]))
            .map(|(programme, id)| (ExaminerId(programme.0), id))
    }

    /// Has the portals' file written again if this person has a certificate, which their new access code must open.
    pub(crate) fn revise_certificate_of(&mut self, id: CandidateId, at: Instant, changes: &mut Changes) {
        let programme = self.programme_of_number(id);
        if let Some(programme) = programme.filter(|one| self.completion(*one, id).is_some()) {
            self.update_certificates(programme, changes, |all| all.revise(at));
        }
    }

    fn update_certificates(
        &mut self,
        programme: ExaminerId,
        changes: &mut Changes,
        update: impl FnOnce(&mut Certificates),
    ) {
        if let Some(mut all) = self.programme_certificates(programme).cloned() {
            update(&mut all);
            let table = &mut self.subjects.completions.programmes;
            table.put(changes, Number(programme.0), all);
        }
    }
}

impl Completion {
    /// Returns `None` while it is valid.
    pub fn withdrawn_at(&self) -> Option<Instant> {
        match self.validity {
            Validity::Withdrawn(at) => Some(at),
            Validity::Valid | Validity::Unearned => None,
        }
    }
}

impl Certificates {
    fn revise(&mut self, at: Instant) {
        self.revision = at.max(self.revision.plus_ms(1));
    }
}
