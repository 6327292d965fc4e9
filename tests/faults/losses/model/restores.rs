//! What a restore must bring and say. No drive is damaged here, so even one that warns must have all that was backed up.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use jiff::{civil::DateTime, tz::Offset};
use protocol::{ids::CandidateId, india};
use tests::backup;

use super::{Backup, Model, Record};
use crate::losses::{
    class::{Answer, CANDIDATES},
    seen::{Case, Seen},
};

/// A restore prints its time to the minute.
const MINUTE_MS: i64 = 60_000;
/// The main server keeps its own time, which may differ a little from the machine's.
const CLOCK_ERROR_MS: i64 = 2_000;

impl Record {
    /// Checks a restore's description of this PC's backup, and returns its number of answers.
    fn check_description(&self, said: &str) -> Result<usize> {
        let [candidates, count] = backup::counts(said)?.map(|count| count as usize);
        let possible = self.confirmed.0..=self.answers.len();
        ensure!(
            candidates == CANDIDATES && possible.contains(&count),
            "it must have {possible:?} answers: {said}"
        );
        let shown = said
            .split_once(" as of ")
            .and_then(|(_, rest)| rest.split_once(": "));
        let minute = DateTime::strptime("%d %B %Y, %H:%M", shown.context("it shows no time")?.0)?;
        let minute_ms = Offset::UTC.to_timestamp(minute)?.as_millisecond() - india::OFFSET_MS;
        let (earliest, latest) = (self.answers[count - 1].sent_ms, self.wrote_until_ms);
        ensure!(
            earliest < minute_ms + MINUTE_MS + CLOCK_ERROR_MS && minute_ms <= latest + CLOCK_ERROR_MS,
            "its last change was between {earliest} and {latest}, and not in the minute from {minute_ms}: {said}"
        );
        Ok(count)
    }
}

impl Model {
    pub(in crate::losses) fn check_needs_no_choice(&self, said: &str) -> Result<()> {
        let rivals = &self.rivals;
        ensure!(rivals.is_empty(), "PCs {rivals:?} went on too: {said}");
        Ok(())
    }

    /// Checks that a refusal truly describes each PC that went on. Returns the folder of the one that was in use.
    pub(in crate::losses) fn check_refusal(&self, refusal: &str, seen: &mut Seen) -> Result<PathBuf> {
        let mut offered = Vec::new();
        for (folder, said) in backup::forks(refusal) {
            let pc = self.owner(folder).with_context(|| refusal.to_owned())?;
            self.pcs[pc].check_description(said)?;
            let origin = if pc == 0 { "never restored" } else { "was restored" };
            ensure!(
                said.contains(origin) && !said.contains("WARNING"),
                "PC {pc}: {said}"
            );
            offered.push((pc, folder));
        }
        offered.sort();
        let expected = self.rivals.iter().chain([&self.source]);
        ensure!(
            !self.rivals.is_empty() && offered.iter().map(|(pc, _)| pc).eq(expected),
            "PC {} was in use, and {:?} went on too: {refusal}",
            self.source,
            self.rivals
        );
        seen.note(Case::Refusal);
        Ok(offered[self.rivals.len()].1.into())
    }

    /// Checks what `serve` said of a restore, and returns the answers that the new PC must have.
    pub(in crate::losses) fn check_restore(&self, said: &str, seen: &mut Seen) -> Result<Vec<Answer>> {
        let (said, _) = said
            .split_once("This PC has no backup")
            .with_context(|| said.to_owned())?;
        let source = &self.pcs[self.source];
        let answers = source.answers[..source.check_description(said)?].to_vec();
        let warnings = said.lines().filter_map(|line| line.strip_prefix("WARNING: "));
        let (stops, others): (Vec<_>, Vec<_>) = warnings.partition(|text| text.contains("was stopped"));
        let is_stopped = !stops.is_empty();
        ensure!(
            source.backup == Backup::StoppedUnseen || is_stopped == (source.backup == Backup::Stopped),
            "the backup was {:?}: {said}",
            source.backup
        );
        let named = |text: &&str| self.owner(Path::new(text.split_once(" has changes")?.0));
        let passed_over: Option<BTreeSet<_>> = others.iter().map(named).collect();
        ensure!(
            passed_over.as_ref() == Some(&self.rivals),
            "it must warn of PCs {:?}: {said}",
            self.rivals
        );
        seen.note_if(is_stopped, Case::RestoreOfStoppedBackup);
        seen.note_if(!is_stopped && others.is_empty(), Case::RestoreWithoutWarning);
        seen.note_if(self.source != self.last(), Case::RestoreOfEarlierPc);
        seen.note_if(answers.len() < source.answers.len(), Case::LostAnswers);
        Ok(answers)
    }

    /// Adds the restored PC, which showed these answers and hand-ins to the candidates.
    pub(in crate::losses) fn begin_pc(
        &mut self,
        answers: Vec<Answer>,
        hand_ins: BTreeSet<CandidateId>,
        seen: &mut Seen,
    ) -> Result<()> {
        let source = &self.pcs[self.source];
        ensure!(
            source.confirmed.1.is_subset(&hand_ins) && hand_ins.is_subset(&source.hand_ins),
            "it has the hand-ins {hand_ins:?} of {:?}, and {:?} were backed up",
            source.hand_ins,
            source.confirmed.1
        );
        seen.note_if(hand_ins != source.hand_ins, Case::LostHandIn);
        seen.note_if(!hand_ins.is_empty(), Case::RestoredHandIn);
        self.pcs.push(Record {
            answers,
            hand_ins,
            ..Record::default()
        });
        Ok(())
    }

    fn owner(&self, folder: &Path) -> Option<usize> {
        self.owners.get(folder.file_name()?).copied()
    }
}
