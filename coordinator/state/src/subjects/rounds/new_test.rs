//! Makes one test of a round with its paper and its sitting in a single command, so that an interruption leaves nothing
//! half made.

use bytes::Bytes;
use protocol::{
    exam::{ExamId, batch_of},
    feed::KeyCheck,
    gate::VersionRange,
    hash::Hash,
    ids::PaperRef,
    outline::Outline,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{RoundId, RoundTest};
use crate::{
    SubjectCommand,
    model::{
        bounds::{TITLE_BYTES_MAX, WRAPPED_BYTES_MAX, size, text},
        command::{Command, NewSitting, Stamped},
        effects::Changes,
        rejection::Rejection,
    },
    rules::Rules as _,
    state::State,
    storage::row::Number,
    subjects::{
        exam::ExamSettings,
        examiners::{ExaminerCommand, ExaminerId, NewTest, Side, TestOptions},
        languages::LanguageCommand,
        programme_lists::Group,
        shown_marks::ShownMarksCommand,
    },
    tables::registry::NewPaper,
};

/// A test that is to be made for a group. It has no people yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewRoundTest {
    pub programme: ExaminerId,
    pub round: RoundId,
    /// The round's revision from which the slot and the time were chosen.
    pub revision: u32,
    pub group: Group,
    /// The number of tests that the group has had in this round. It keeps two leaders from both making this one.
    pub earlier: u16,
    pub name: String,
    pub slot: u8,
    pub opens: Instant,
    /// The secret that determines the shuffled order of items and options.
    pub order_secret: Hash,
    pub copy: PaperCopy,
}

/// A slot's paper, sealed under the next paper number and a key of its own. A sealed paper names its number, and one key
/// would open all days' tests at once, so tests cannot share it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaperCopy {
    pub paper: PaperRef,
    pub blob: Hash,
    /// The sealed paper, if it fits into one chunk. Otherwise this is empty, and it was uploaded before.
    pub bytes: Bytes,
    pub wrapped_key: Vec<u8>,
    pub wrapped_answer_key: Vec<u8>,
    /// The value by which a node recognises the key.
    pub commitment: Hash,
}

impl NewRoundTest {
    /// Returns the command that creates the exam, the plan of its sitting, and the slot's paper.
    fn parts(&self, state: &State) -> Result<(ExaminerCommand, NewSitting, PaperRef), Rejection> {
        let round = state.uncancelled_round(self.programme, self.round)?;
        let tests = state.tests_of_round(self.programme, self.round);
        let is_own = |exam: &ExamId| {
            state
                .round_test(*exam)
                .is_some_and(|test| test.group == self.group)
        };
        let is_due =
            round.revision == self.revision && tests.filter(is_own).count() == usize::from(self.earlier);
        let slot = round.slots.get(usize::from(self.slot)).filter(|_| is_due);
        let slot = slot.ok_or_else(|| Rejection::NotPossible("the round has changed meanwhile".into()))?;
        let new = NewTest {
            name: self.name.clone(),
            settings: ExamSettings {
                title: round.title.clone(),
                board: round.board.clone(),
                report_before_minutes: 0,
            },
            owner: self.programme,
            district: self.group.district,
            options: TestOptions {
                closes_itself: true,
                shows_rank: false,
            },
        };
        let create = new.into_command(round.is_unsupervised);
        let batch = Some(&self.group.batch).filter(|batch| !batch.is_empty());
        let sitting = NewSitting {
            title: batch.unwrap_or(&slot.name).clone(),
            paper: self.copy.paper,
            opens: self.opens,
            closes: self.opens.plus_ms(round.window_ms()),
            duration_ms: round.duration_ms,
            districts: vec![self.group.district],
            batch: batch_of(&self.name),
            order_secret: self.order_secret,
        };
        Ok((create, sitting, slot.paper))
    }

    /// Checks everything first. Only the first step after that can still fail, and it then changes nothing.
    pub(super) fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let (create, sitting, source) = self.parts(state)?;
        text("the batch", &sitting.title, TITLE_BYTES_MAX)?;
        create.check(state, at)?;
        // The wall keeps the bounds of an examiner's new test.
        let stamped = Stamped {
            at,
            by: by.into(),
            command: Command::Subject(SubjectCommand::Examiners(create.clone())),
        };
        state.check_wall(&stamped)?;
        self.copy
            .publish(state, (source, self.programme), (by, at), changes)?;
        create.apply(state, by, at, changes)?;
        let id = state.registry.next_sitting(changes);
        state
            .registry
            .place_planned(sitting.numbered(id), VersionRange::default(), changes);
        let test = RoundTest {
            round: self.round,
            group: self.group.clone(),
            slot: self.slot,
            timing: self.revision,
            paper: self.copy.paper,
            source,
        };
        let (tables, exam) = (&mut state.subjects.rounds, ExamId::of(&self.name));
        tables.tests.put(changes, exam, test);
        let key = ((Number(self.programme.0), self.round), exam);
        tables.by_round.put(changes, key, ());
        Ok(())
    }
}

impl PaperCopy {
    /// Publishes the copy. It stays out of its owner's index of papers, because `source` stands for its questions there.
    fn publish(
        &self,
        state: &mut State,
        (source, owner): (PaperRef, ExaminerId),
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let (paper, blob, expected) = (self.paper, self.blob, state.next_paper(None)?);
        if paper != expected {
            return Err(Rejection::PaperRef {
                expected,
                given: paper,
            });
        }
        size("the wrapped paper key", self.wrapped_key.len(), WRAPPED_BYTES_MAX)?;
        size(
            "the wrapped answer key",
            self.wrapped_answer_key.len(),
            WRAPPED_BYTES_MAX,
        )?;
        let row = state.registry.known_paper(source)?;
        let (title, items) = (row.title.clone(), row.outline.items.clone());
        let own = ExaminerCommand::OwnBlob(blob, Side::Examiner(owner));
        own.check(state, at)?;
        if !self.bytes.is_empty() {
            let (by, total, bytes) = (by.into(), self.bytes.len() as u32, self.bytes.clone());
            let command = Command::PutBlob {
                hash: blob,
                offset: 0,
                total,
                bytes,
            };
            state.decide(&Stamped { at, by, command }, changes)?;
        }
        let bytes = state
            .blobs
            .whole(&blob)
            .ok_or(Rejection::BlobMissing(blob))?
            .total;
        own.apply(state, by, at, changes)?;
        if let Some(languages) = state.paper_languages(source).cloned() {
            LanguageCommand::Note(blob, languages).apply(state, by, at, changes)?;
        }
        if let Some(penalty) = state.paper_penalty(source).cloned() {
            LanguageCommand::NotePenalty(blob, penalty).apply(state, by, at, changes)?;
        }
        let new = NewPaper {
            paper: None,
            title: &title,
            blob,
            bytes,
            outline: &Outline { paper, items },
            wrapped_key: &self.wrapped_key,
            wrapped_answer_key: &self.wrapped_answer_key,
        };
        state.registry.publish_paper(&new, at, changes)?;
        let commitment = self.commitment;
        state
            .registry
            .set_check(KeyCheck { paper, commitment }, changes)?;
        if state.is_from_shared_bank(source) {
            ShownMarksCommand::NoteSharedCopy(paper).apply(state, by, at, changes)?;
        }
        Ok(())
    }
}
