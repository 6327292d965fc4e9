//! The portals, what they are to show, and the objections that were collected from them.
//!
//! Each file that a portal gets has a **revision**: the time at which its content last changed. A centre that was restored from a backup
//! so has older revisions than its portals, and does not overwrite what they show. Evidence is never stored here.

mod command;
#[cfg(test)]
mod golden;
mod irregularity;
mod new_codes;
#[cfg(test)]
mod tests;

use std::ops::Bound;

use exams::board::BoardDetails;
use exams::portal::{Notice, Objection, QuestionAnswer, ResultAnswer, Timing};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, ItemNo, PaperRef},
    time::Instant,
};
use serde::{Deserialize, Serialize};

pub use self::command::{OBJECTIONS_PER_COMMAND_MAX, PortalCommand};
#[cfg(test)]
pub(crate) use self::golden::golden;
pub use self::{irregularity::PortalIrregularity, new_codes::NewCode};
use crate::{
    model::effects::Changes,
    state::State,
    storage::{
        any_table::tables,
        paged_table::{PagedTable, Paging},
        row::{Number, Offset},
        table::Table,
    },
};

/// An exam and one of its publications.
type Round = (ExamId, Offset);

/// A round, a candidate, and the item that they object to.
type ObjectionKey = (Round, (CandidateId, ItemNo));

/// A real test had 27,000, which is about 100 pages.
const OBJECTIONS: Paging = Paging {
    rows: 256,
    loaded_max: 400,
};

tables! {
    pub(crate) struct Portals {
        board: Table<(), Board> = Table::new(105_u8),
        board_details: Table<(), BoardDetails> = Table::new(175_u8),
        timings: Table<Round, Timing> = Table::new(106_u8),
        /// Of each exam's timings and answers.
        schedule_revisions: Table<ExamId, Instant> = Table::new(107_u8),
        /// When somebody in a published exam last got another access code.
        code_revisions: Table<ExamId, Instant> = Table::new(108_u8),
        /// An objection to a result has item 0.
        objections: PagedTable<(Round, (CandidateId, ItemNo)), Objection> = PagedTable::with_paging(109_u8, OBJECTIONS),
        /// The `at` of the objection's last version that lacked a promised file.
        awaited_evidence: PagedTable<(Round, (CandidateId, ItemNo)), Instant> = PagedTable::with_paging(171_u8, OBJECTIONS),
        question_answers: Table<(Round, (PaperRef, ItemNo)), Answered<QuestionAnswer>> = Table::new(110_u8),
        result_answers: PagedTable<(Round, CandidateId), Answered<ResultAnswer>> = PagedTable::with_paging(111_u8, OBJECTIONS),
        /// How far each portal's objections are collected, by BLAKE3 of its address.
        cursors: Table<(Hash, ExamId), String> = Table::new(112_u8),
        /// Numbered in the order in which they happened.
        irregularities: Table<Number, PortalIrregularity> = Table::new(225_u8),
        /// Numbered from 0 for each registration.
        new_codes: PagedTable<((ExamId, CandidateId), Number), NewCode> = PagedTable::new(226_u8),
        earlier_versions: PagedTable<(ObjectionKey, Offset), Objection> = PagedTable::with_paging(227_u8, OBJECTIONS),
    }
}

/// What belongs to no exam.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    /// The board's name, as the exam that was last scheduled has it. Portals get it only while [`State::board_details`] has none.
    pub name: String,
    /// In the order in which they were added.
    pub portals: Vec<Portal>,
    /// The newest first.
    pub notices: Vec<Notice>,
    /// When any of these last changed.
    pub revision: Instant,
}

/// A server that shows publications to candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portal {
    /// Such as `https://results.example.org`. It identifies the portal.
    pub url: String,
    /// The only CA that may vouch for it, as PEM. Empty for those that the coordinator's system trusts.
    pub ca_certificate: String,
    /// Whether it gets its files on a stick, so that the centre does not call it.
    pub is_offline: bool,
    /// At most one does.
    pub takes_objections: bool,
}

/// An answer to objections, with its author.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answered<T> {
    /// What candidates get.
    pub answer: T,
    /// Who gave it. Candidates do not see that.
    pub by: String,
    /// When it was last changed.
    pub at: Instant,
}

/// The revision that follows one, also if the clock stands still or was put back.
fn after(held: Option<Instant>, at: Instant) -> Instant {
    held.map_or(at, |held| at.max(Instant(held.0.saturating_add(1))))
}

impl Board {
    fn set_portal(&mut self, new: &Portal) {
        for one in &mut self.portals {
            one.takes_objections &= !new.takes_objections;
        }
        match self.portals.iter_mut().find(|one| one.url == new.url) {
            Some(held) => held.clone_from(new),
            None => self.portals.push(new.clone()),
        }
    }
}

impl State {
    /// The portals and the notices.
    pub fn portal_board(&self) -> Board {
        self.subjects.portal.board.get(&()).cloned().unwrap_or_default()
    }

    /// Whether all coordinators know personal objections in a provisional key's round, and record which evidence is awaited.
    pub fn takes_sheet_objections(&self) -> bool {
        self.level() >= 10
    }

    /// The revision of the portals' board file. That file also tells [`Self::takes_sheet_objections`], so the upgrade raises it.
    pub fn board_revision(&self) -> Instant {
        self.portal_board()
            .revision
            .plus_ms(i64::from(self.takes_sheet_objections()))
    }

    /// What the board has entered about itself. All of it is empty at first.
    pub fn board_details(&self) -> BoardDetails {
        self.subjects
            .portal
            .board_details
            .get(&())
            .cloned()
            .unwrap_or_default()
    }

    /// The board's name for a new exam: the one that the board entered, or else that of the newest exam, or else the cluster's.
    pub fn default_board_name(&self) -> String {
        let entered = self.subjects.portal.board_details.get(&());
        entered
            .map(|details| details.name.clone())
            .or_else(|| Some(self.exams().first()?.settings.board.clone()))
            .or_else(|| Some(self.cluster()?.name.clone()))
            .unwrap_or_default()
    }

    /// The publications of an exam that have a time to go live, by ascending number.
    pub fn timings(&self, exam: ExamId) -> impl Iterator<Item = (u32, Timing)> {
        let all = self
            .subjects
            .portal
            .timings
            .range((exam, Offset(0))..=(exam, Offset(u32::MAX)));
        all.map(|((_, number), timing)| (number.0, *timing))
    }

    /// The same with the closing times that hold in fact at this time: a later publication that is live has ended a round.
    pub fn timings_at(&self, exam: ExamId, now: Instant) -> impl Iterator<Item = (u32, Timing)> {
        self.timings(exam).map(move |(number, timing)| {
            let later = self.timings(exam).filter(|(other, _)| *other > number);
            let ended = later.map(|(_, one)| one.live_at).filter(|at| *at <= now).min();
            (number, timing.ended_by(ended))
        })
    }

    /// Of an exam's timings and answers. `None` until one of its publications is scheduled.
    pub fn schedule_revision(&self, exam: ExamId) -> Option<Instant> {
        self.subjects.portal.schedule_revisions.get(&exam).copied()
    }

    /// Of the access codes of all who have a sheet in a published exam.
    pub fn codes_revision(&self, exam: ExamId) -> Instant {
        let signed = || self.editions(exam).filter(|row| row.signature().is_some());
        let new_code = self.subjects.portal.code_revisions.get(&exam).copied();
        let newest = signed().map(|row| row.edition.at).chain(new_code).max();
        // An edition may add people, and has the time at which it began. It must count even if a new code came before its signature.
        Instant(
            newest
                .unwrap_or_default()
                .0
                .saturating_add(signed().count() as i64),
        )
    }

    /// The objections to a publication from a place on, by candidate and item. Withdrawn ones are among them.
    pub fn objections(
        &self,
        (exam, number): (ExamId, u32),
        from: Bound<(CandidateId, ItemNo)>,
    ) -> impl Iterator<Item = (CandidateId, &Objection)> {
        let round = (exam, Offset(number));
        let from = match from {
            Bound::Unbounded => Bound::Included((round, (CandidateId(0), ItemNo(0)))),
            bound => bound.map(|place| (round, place)),
        };
        let to = Bound::Included((round, (CandidateId(u32::MAX), ItemNo(u16::MAX))));
        self.subjects
            .portal
            .objections
            .range((from, to))
            .map(|((_, (id, _)), one)| (*id, one))
    }

    /// Whether collecting this objection would change anything.
    pub fn lacks_objection(&self, exam: ExamId, candidate: CandidateId, objection: &Objection) -> bool {
        let (number, item) = objection.place();
        let held = self
            .subjects
            .portal
            .objections
            .get(&((exam, Offset(number)), (candidate, item)));
        held.is_none_or(|held| held.at < objection.at)
    }

    /// Whether this version of an objection has promised a file that the portal had not received.
    pub fn awaits_evidence(&self, exam: ExamId, candidate: CandidateId, objection: &Objection) -> bool {
        let (number, item) = objection.place();
        let key = ((exam, Offset(number)), (candidate, item));
        self.subjects.portal.awaited_evidence.get(&key) == Some(&objection.at)
    }

    /// The answers to the objections to a publication's questions.
    pub fn question_answers(
        &self,
        exam: ExamId,
        number: u32,
    ) -> impl Iterator<Item = ((PaperRef, ItemNo), &Answered<QuestionAnswer>)> {
        let all = self.subjects.portal.question_answers.iter();
        all.filter(move |((round, _), _)| *round == (exam, Offset(number)))
            .map(|((_, question), one)| (*question, one))
    }

    /// The answers to the objections to a publication's results, from this candidate on.
    pub fn result_answers(
        &self,
        (exam, number): (ExamId, u32),
        from: CandidateId,
    ) -> impl Iterator<Item = (CandidateId, &Answered<ResultAnswer>)> {
        let round = (exam, Offset(number));
        let all = self
            .subjects
            .portal
            .result_answers
            .range((round, from)..=(round, CandidateId(u32::MAX)));
        all.map(|((_, id), one)| (*id, one))
    }

    /// The portal's cursor at which all its objections in an exam were here.
    pub fn objections_cursor(&self, url: &str, exam: ExamId) -> Option<&str> {
        self.subjects
            .portal
            .cursors
            .get(&(Hash::blake3(url.as_bytes()), exam))
            .map(String::as_str)
    }

    /// Somebody in this exam has got another access code.
    pub(crate) fn note_new_code(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if self.publications(exam).next().is_some() {
            let revision = after(Some(self.codes_revision(exam)), at);
            self.subjects.portal.code_revisions.put(changes, exam, revision);
        }
    }
}
