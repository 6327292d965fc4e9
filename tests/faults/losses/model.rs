//! What each PC has acknowledged, and what its status has called backed up. It reads nothing of the backup but the names
//! of the drive's folders. PCs are numbered from 0.

mod restores;

use std::{
    collections::{BTreeMap, BTreeSet},
    ffi::OsString,
    path::PathBuf,
};

use protocol::ids::CandidateId;

use super::class::{Answer, now_ms};

/// One PC's history, including what it was restored with.
#[derive(Default)]
struct Record {
    answers: Vec<Answer>,
    hand_ins: BTreeSet<CandidateId>,
    /// The number of answers, and the hand-ins, that its status has called backed up.
    confirmed: (usize, BTreeSet<CandidateId>),
    backup: Backup,
    /// The last moment at which it could write to the drive.
    wrote_until_ms: i64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Backup {
    #[default]
    NeverNamed,
    /// The PC is known to have the drive.
    Connected,
    /// The drive was pulled, and the PC may not have found it again yet.
    Interrupted,
    /// It was stopped while it was connected, so the drive must say so.
    Stopped,
    StoppedUnseen,
}

#[derive(Default)]
pub(super) struct Model {
    pcs: Vec<Record>,
    is_pulled: bool,
    /// The last PC that has named the drive. A restore must go on from its history.
    source: usize,
    /// The earlier PCs that have written to the drive since `source` named it.
    rivals: BTreeSet<usize>,
    /// The PC that wrote each of the drive's folders.
    owners: BTreeMap<OsString, usize>,
}

impl Record {
    fn is_named(&self) -> bool {
        matches!(self.backup, Backup::Connected | Backup::Interrupted)
    }
}

impl Model {
    pub(super) fn new(answers: Vec<Answer>) -> Self {
        let first = Record {
            answers,
            ..Record::default()
        };
        Self {
            pcs: vec![first],
            ..Self::default()
        }
    }

    pub(super) fn source(&self) -> usize {
        self.source
    }

    /// Returns whether the PC in use keeps a backup.
    pub(super) fn is_named(&self) -> bool {
        self.pcs[self.last()].is_named()
    }

    pub(super) fn named_pcs(&self) -> Vec<usize> {
        (0..self.pcs.len())
            .filter(|pc| self.pcs[*pc].is_named())
            .collect()
    }

    pub(super) fn add_answers(&mut self, answers: Vec<Answer>) {
        self.in_use().answers.extend(answers);
    }

    pub(super) fn add_hand_in(&mut self, candidate: Option<CandidateId>) {
        self.in_use().hand_ins.extend(candidate);
    }

    pub(super) fn name(&mut self, folders: &[PathBuf]) {
        (self.source, self.rivals) = (self.last(), BTreeSet::new());
        self.confirm(self.source, folders);
    }

    /// Records that the status of `pc` called everything backed up, while the drive had these folders.
    pub(super) fn confirm(&mut self, pc: usize, folders: &[PathBuf]) {
        let record = &mut self.pcs[pc];
        record.confirmed = (record.answers.len(), record.hand_ins.clone());
        record.backup = Backup::Connected;
        self.rivals.extend((pc != self.source).then_some(pc));
        for name in folders.iter().filter_map(|folder| folder.file_name()) {
            self.owners.entry(name.into()).or_insert(pc);
        }
    }

    pub(super) fn pull(&mut self) {
        self.end_writing(self.last());
        self.is_pulled = true;
        if self.is_named() {
            self.in_use().backup = Backup::Interrupted;
        }
    }

    pub(super) fn plug(&mut self) {
        self.is_pulled = false;
    }

    pub(super) fn stop(&mut self) {
        self.end_writing(self.last());
        let record = self.in_use();
        record.backup = match record.backup {
            Backup::Connected => Backup::Stopped,
            Backup::Interrupted => Backup::StoppedUnseen,
            same @ (Backup::NeverNamed | Backup::Stopped | Backup::StoppedUnseen) => same,
        };
    }

    /// Records that `pc` writes no more from now on, if it did so far.
    pub(super) fn end_writing(&mut self, pc: usize) {
        if self.pcs[pc].is_named() && !self.is_pulled {
            self.pcs[pc].wrote_until_ms = now_ms();
        }
    }

    fn last(&self) -> usize {
        self.pcs.len() - 1
    }

    fn in_use(&mut self) -> &mut Record {
        self.pcs.last_mut().expect("there is a first PC")
    }
}
