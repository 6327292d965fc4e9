//! The portals, what they should show, and the objections collected from them.
//!
//! Each file that a portal receives has a **revision**: the time at which its content last changed. A centre that was
//! restored from a backup therefore has older revisions than its portals, and does not overwrite what they show.
//! Evidence files are never stored here.

mod command;
mod exam_servers;
#[cfg(test)]
mod golden;
mod irregularity;
mod new_codes;
#[cfg(test)]
mod tests;

use std::{collections::BTreeSet, ops::Bound};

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
pub use self::{exam_servers::Link, irregularity::PortalIrregularity, new_codes::NewCode};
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

/// A round of objections: an exam and the number of one of its publications.
type Round = (ExamId, Offset);

/// A round, a candidate, and the item that they object to.
type ObjectionKey = (Round, (CandidateId, ItemNo));

/// The paging of the objection tables. A real test had 27,000 objections, which is about 100 pages.
const OBJECTIONS: Paging = Paging {
    rows: 256,
    loaded_max: 400,
};

tables! {
    pub(crate) struct Portals {
        board: Table<(), Board> = Table::new(105_u8),
        board_details: Table<(), BoardDetails> = Table::new(175_u8),
        /// The addresses to which officers have let candidates be sent.
        approved_links: Table<(), BTreeSet<String>> = Table::new(218_u8),
        /// The portals that were invited before approvals were needed, and are served without one until they are removed.
        older_urls: Table<(), BTreeSet<String>> = Table::new(167_u8),
        /// The board file's revision at the last change of the notices or of the board's details.
        notices_revision: Table<(), Instant> = Table::new(186_u8),
        timings: Table<Round, Timing> = Table::new(106_u8),
        /// For each exam, when its publications' timings or the answers to objections last changed.
        schedule_revisions: Table<ExamId, Instant> = Table::new(107_u8),
        /// For each published exam, the revision of the latest change to a candidate's access code.
        code_revisions: Table<ExamId, Instant> = Table::new(108_u8),
        /// The latest version of each objection. An objection to a result has item number 0.
        objections: PagedTable<(Round, (CandidateId, ItemNo)), Objection> = PagedTable::with_paging(109_u8, OBJECTIONS),
        /// For each objection, the `at` of the latest version that promised an evidence file which had not arrived.
        awaited_evidence: PagedTable<(Round, (CandidateId, ItemNo)), Instant> = PagedTable::with_paging(171_u8, OBJECTIONS),
        question_answers: Table<(Round, (PaperRef, ItemNo)), Answered<QuestionAnswer>> = Table::new(110_u8),
        result_answers: PagedTable<(Round, CandidateId), Answered<ResultAnswer>> = PagedTable::with_paging(111_u8, OBJECTIONS),
        /// How far each portal's objections in an exam have been collected, keyed by the BLAKE3 hash of the portal's
        /// URL.
        cursors: Table<(Hash, ExamId), String> = Table::new(112_u8),
        /// One person's changes to the portals that somebody else should review, numbered in order.
        irregularities: Table<Number, PortalIrregularity> = Table::new(225_u8),
        /// The replacements of access codes after a closing, numbered from 0 for each registration.
        new_codes: PagedTable<((ExamId, CandidateId), Number), NewCode> = PagedTable::new(226_u8),
        earlier_versions: PagedTable<(ObjectionKey, Offset), Objection> = PagedTable::with_paging(227_u8, OBJECTIONS),
    }
}

/// The portal settings that belong to no exam.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    /// The board's name, taken from the most recently scheduled exam. Portals get it only while
    /// [`State::board_details`] has no name.
    pub name: String,
    /// The portals, in the order in which they were added.
    pub portals: Vec<Portal>,
    /// The public notices, newest first.
    pub notices: Vec<Notice>,
    /// The time at which any of these fields last changed.
    pub revision: Instant,
}

/// A server that shows publications to candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portal {
    /// The portal's URL, such as `https://results.example.org`, which also identifies it.
    pub url: String,
    /// The only CA trusted for this portal, in PEM. If it is empty, the coordinator's system CAs are trusted.
    pub ca_certificate: String,
    /// Whether the portal gets its files on a USB drive, in which case the centre never connects to it.
    pub is_offline: bool,
    /// Whether the portal accepts objections. At most one portal does.
    pub takes_objections: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answered<T> {
    /// The answer that candidates see.
    pub answer: T,
    /// The answer's author, which candidates do not see.
    pub by: String,
    /// When the answer was last changed.
    pub at: Instant,
}

/// Returns the revision that follows `held`. It is `at`, unless the clock has stalled or gone back: revisions always
/// increase.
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
    /// Returns the list of portals and the public notices.
    pub fn portal_board(&self) -> Board {
        self.subjects.portal.board.get(&()).cloned().unwrap_or_default()
    }

    /// Whether the cluster's feature level lets candidates object to their own answer sheet while the key is
    /// provisional, and records which evidence files are awaited.
    pub fn takes_sheet_objections(&self) -> bool {
        self.level() >= 10
    }

    /// Returns the revision of the file with the board's details that portals receive. That file also reports
    /// [`Self::takes_sheet_objections`], so the upgrade to feature level 10 raises the revision by one.
    pub fn board_revision(&self) -> Instant {
        self.portal_board()
            .revision
            .plus_ms(i64::from(self.takes_sheet_objections()))
    }

    /// Returns when somebody last changed the notices or the board's details, or `None` if that was before feature
    /// level 13. Unlike [`Self::board_revision`], it does not rise with an address, so a portal can tell that a restored
    /// centre lacks such a change.
    pub fn notices_revision(&self) -> Option<Instant> {
        self.subjects.portal.notices_revision.get(&()).copied()
    }

    /// Returns the details that the board has entered about itself. They are all empty at first.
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

    /// Returns the timings of an exam's scheduled publications, in ascending order of publication number.
    pub fn timings(&self, exam: ExamId) -> impl Iterator<Item = (u32, Timing)> {
        let all = self
            .subjects
            .portal
            .timings
            .range((exam, Offset(0))..=(exam, Offset(u32::MAX)));
        all.map(|((_, number), timing)| (number.0, *timing))
    }

    /// Like [`Self::timings`], but with the effective closing times at `now`: objections to a publication close early
    /// once a later publication is live.
    pub fn timings_at(&self, exam: ExamId, now: Instant) -> impl Iterator<Item = (u32, Timing)> {
        self.timings(exam).map(move |(number, timing)| {
            let later = self.timings(exam).filter(|(other, _)| *other > number);
            let ended = later.map(|(_, one)| one.live_at).filter(|at| *at <= now).min();
            (number, timing.ended_by(ended))
        })
    }

    /// Returns the revision of an exam's timings and answers to objections, or `None` until one of its publications is
    /// scheduled. A test has [`Self::test_revision`] instead.
    pub fn schedule_revision(&self, exam: ExamId) -> Option<Instant> {
        self.subjects.portal.schedule_revisions.get(&exam).copied()
    }

    /// Returns the exams that have a [`Self::schedule_revision`], newest first.
    pub fn scheduled_exams(&self) -> Vec<&crate::exam::Exam> {
        let ids = self.subjects.portal.schedule_revisions.iter();
        let mut all: Vec<_> = ids.filter_map(|(id, _)| self.exam(*id)).collect();
        all.sort_by_key(|exam| std::cmp::Reverse(exam.serial));
        all
    }

    /// Returns the exams with a publication that has a closing time for objections.
    pub fn exams_taking_objections(&self) -> BTreeSet<ExamId> {
        let all = self.subjects.portal.timings.iter();
        all.filter_map(|((exam, _), timing)| timing.objections_until.map(|_| *exam))
            .collect()
    }

    /// Returns the revision of the access codes of everybody who has an answer sheet in a published exam.
    pub fn codes_revision(&self, exam: ExamId) -> Instant {
        let signed = || self.editions(exam).filter(|row| row.signature().is_some());
        let new_code = self.subjects.portal.code_revisions.get(&exam).copied();
        let newest = signed().map(|row| row.edition.at).chain(new_code).max();
        // An edition (a closing or an exception) may add people, but its `at` precedes its signature. Adding the count
        // of signed editions raises the revision even if a new code came in between.
        Instant(
            newest
                .unwrap_or_default()
                .0
                .saturating_add(signed().count() as i64),
        )
    }

    /// Returns the objections to a publication, ordered by candidate and item and starting at `from`. Withdrawn
    /// objections are included.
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

    /// Whether the centre lacks this objection, or has only an older version of it.
    pub fn lacks_objection(&self, exam: ExamId, candidate: CandidateId, objection: &Objection) -> bool {
        let (number, item) = objection.place();
        let held = self
            .subjects
            .portal
            .objections
            .get(&((exam, Offset(number)), (candidate, item)));
        held.is_none_or(|held| held.at < objection.at)
    }

    /// Whether this version of an objection promised an evidence file that the portal had not received.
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

    /// Returns the portal's cursor up to which all its objections in an exam have been collected.
    pub fn objections_cursor(&self, url: &str, exam: ExamId) -> Option<&str> {
        self.subjects
            .portal
            .cursors
            .get(&(Hash::blake3(url.as_bytes()), exam))
            .map(String::as_str)
    }

    /// Raises a published exam's code revision, after one of its candidates got a new access code.
    pub(crate) fn note_new_code(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        self.revise_shown_test(exam, at, changes);
        if self.publications(exam).next().is_some() {
            let revision = after(Some(self.codes_revision(exam)), at);
            self.subjects.portal.code_revisions.put(changes, exam, revision);
        }
    }
}
