//! Indexes the stored files by exam, and decides when a publication is shown. Views can reach a publication only as a
//! [`Live`].

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::{Stage, portal::Timing};
use portal_format::{
    ExamFile, FileName, board::Board, codes::Codes, completions::CompletionsFile, marks::MarksFile,
    publication::PublicationFile, schedule::Schedule, signed_file::Revision,
};
use protocol::time::Instant;

use super::{contents::Contents, opened::Opened};
use crate::error::Error;

/// An immutable snapshot of all stored files.
#[derive(Default)]
pub(crate) struct Catalogue {
    /// A counter that differs between any two catalogues of one process.
    pub(crate) generation: u64,
    pub(crate) board: Arc<Board>,
    pub(crate) exams: BTreeMap<String, Exam>,
    /// The certificates of completion, keyed by their programme's short name.
    pub(crate) completions: BTreeMap<String, Arc<CompletionsFile>>,
    /// The revisions of the intact files, which the centre need not send again.
    pub(crate) sound: BTreeMap<FileName, Revision>,
    /// The files that cannot be opened, or that a request or `doctor` has found damaged.
    pub(crate) damaged: BTreeSet<FileName>,
    /// Cached keys and papers. Each catalogue starts with empty caches, so that no data outlives the damaged file that
    /// it was read from.
    pub(crate) contents: Contents,
}

#[derive(Default)]
pub(crate) struct Exam {
    pub(crate) name: String,
    pub(crate) codes: Option<Arc<Codes>>,
    pub(crate) schedule: Option<Arc<Schedule>>,
    /// Only a test has this file.
    pub(crate) marks: Option<Arc<MarksFile>>,
    /// Whether the codes or the schedule are stored, but cannot be opened.
    is_unreadable: bool,
    pub(super) publications: BTreeMap<u32, Arc<PublicationFile>>,
}

/// A publication whose go-live time has been reached.
#[derive(Clone, Copy)]
pub(crate) struct Live<'a> {
    pub(crate) file: &'a PublicationFile,
    /// The publication's timing, adjusted so that objections close at the latest when a later publication goes live.
    pub(crate) timing: Timing,
}

impl Catalogue {
    pub(super) fn after(previous: &Self) -> Self {
        Self {
            generation: previous.generation + 1,
            ..Self::default()
        }
    }

    pub(super) fn add(&mut self, name: &FileName, opened: Option<&Opened>) {
        let Some(opened) = opened else {
            if let FileName::Exam(exam, ExamFile::Codes | ExamFile::Schedule) = name {
                self.exam_mut(exam).is_unreadable = true;
            }
            return self.distrust(name);
        };
        self.sound.insert(name.clone(), opened.file().revision());
        match (opened.clone(), name) {
            (Opened::Board(board, _), _) => self.board = board,
            (Opened::Codes(one), FileName::Exam(exam, _)) => self.exam_mut(exam).codes = Some(one),
            (Opened::Schedule(one), FileName::Exam(exam, _)) => self.exam_mut(exam).schedule = Some(one),
            (Opened::Marks(one), FileName::Exam(exam, _)) => self.exam_mut(exam).marks = Some(one),
            (Opened::Publication(one), FileName::Exam(exam, _)) => {
                self.exam_mut(exam)
                    .publications
                    .insert(one.manifest.heading.number, one);
            }
            (Opened::Completions(one), FileName::Completions(programme)) => {
                self.completions.insert(programme.clone(), one);
            }
            (Opened::Completions(_), _)
            | (_, FileName::Board | FileName::Test(..) | FileName::Completions(_)) => {}
        }
    }

    pub(super) fn distrust(&mut self, name: &FileName) {
        self.sound.remove(name);
        self.damaged.insert(name.clone());
    }

    fn exam_mut(&mut self, name: &str) -> &mut Exam {
        self.exams.entry(name.into()).or_insert_with(|| Exam {
            name: name.into(),
            ..Exam::default()
        })
    }
}

impl Exam {
    /// Whether this is a test whose candidates must not learn their rank, or how the others did.
    pub(crate) fn hides_ranks(&self) -> bool {
        self.marks.as_ref().is_some_and(|test| !test.head.shows_rank)
    }

    /// Returns the publications that are live at `now`, newest first.
    pub(crate) fn live(&self, now: Instant) -> impl DoubleEndedIterator<Item = Live<'_>> {
        let due = move || self.scheduled().filter(move |(_, timing)| timing.live_at <= now);
        due().map(move |(file, timing)| {
            let number = file.manifest.heading.number;
            let later = due().take_while(|(other, _)| other.manifest.heading.number > number);
            let timing = timing.ended_by(later.map(|(_, next)| next.live_at).min());
            Live { file, timing }
        })
    }

    /// Fails unless [`Self::live`] has every publication after the one numbered `after` that should be live at `now`.
    pub(crate) fn require_live_after(&self, after: u32, now: Instant) -> Result<(), Error> {
        let rounds = self.schedule.iter().flat_map(|one| &one.rounds);
        let mut due = rounds.filter(|(number, round)| **number > after && round.timing.live_at <= now);
        let is_lost = |number| self.codes.is_none() || !self.publications.contains_key(number);
        if self.is_unreadable || due.any(|(number, _)| is_lost(number)) {
            return Err(Error::Content("file"));
        }
        Ok(())
    }

    /// Returns the title and the go-live time of the next scheduled publication.
    pub(crate) fn next(&self, now: Instant) -> Option<(&str, Instant)> {
        let all = self
            .scheduled()
            .map(|(file, timing)| (file.manifest.title.as_str(), timing.live_at));
        all.filter(|(_, at)| *at > now).min_by_key(|(_, at)| *at)
    }

    fn scheduled(&self) -> impl DoubleEndedIterator<Item = (&PublicationFile, Timing)> {
        let schedule = self.schedule.as_ref().filter(|_| self.codes.is_some());
        let rounds = schedule.into_iter().flat_map(|one| &one.rounds).rev();
        rounds.filter_map(|(number, round)| Some((&**self.publications.get(number)?, round.timing)))
    }
}

impl Live<'_> {
    pub(crate) fn number(&self) -> u32 {
        self.file.manifest.heading.number
    }

    pub(crate) fn stage(&self) -> Stage {
        self.file.manifest.heading.stage
    }
}
