//! Sample commands for the tests of this crate and of the whole coordinator.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use protocol::{
    exam::{ExamId, batch_of},
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, PaperId, PaperRef, PaperVersion},
    outline::{ItemOutline, Outline, ResponseKind},
    time::Instant,
};
use state::{
    Command, NewSitting, SubjectCommand,
    exam::{Entry, ExamCommand, ExamSettings},
};

/// The paper that [`paper`] publishes in a new cluster.
pub const PAPER: PaperRef = PaperRef {
    paper: PaperId(1),
    version: PaperVersion(1),
};

/// Returns the commands that publish the cluster's first paper, with `items` choice questions. Its blob and keys are
/// dummies, so it cannot be opened.
pub fn paper(items: u16) -> [Command; 2] {
    next_paper(PAPER, items)
}

/// Like [`paper`], for a later one. `paper` must have the cluster's next number.
pub fn next_paper(paper: PaperRef, items: u16) -> [Command; 2] {
    let sealed = Bytes::from_static(b"sealed");
    let blob = Hash::blake3(&sealed);
    let item = |no| {
        let kind = ResponseKind::Choice { options: 4 };
        (ItemNo(no), ItemOutline { no: ItemNo(no), kind })
    };
    let publish = Command::PublishPaper {
        paper: None,
        title: "Sealed".into(),
        blob,
        bytes: sealed.len() as u32,
        outline: Outline {
            paper,
            items: (1..=items).map(item).collect(),
        },
        wrapped_key: vec![7; 60],
        wrapped_answer_key: vec![8; 60],
    };
    let put = Command::PutBlob {
        hash: blob,
        offset: 0,
        total: sealed.len() as u32,
        bytes: sealed,
    };
    [put, publish]
}

/// Returns the command that creates an exam.
pub fn exam(name: &str) -> Command {
    let settings = ExamSettings {
        title: name.to_uppercase(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    Command::Subject(SubjectCommand::Exam(ExamCommand::Create(name.into(), settings)))
}

/// Returns the command that registers candidates of the first district with these numbers.
pub fn register(exam: &str, numbers: impl Iterator<Item = u32>) -> Command {
    let entry = |number| {
        let mut entry = Entry {
            id: CandidateId(number),
            code_hash: Some(Hash::ZERO),
            patch: exams::Patch::default(),
        };
        entry.patch.name = Some(format!("Candidate {number}"));
        entry.patch.preferences = Some(vec![DistrictId(1)]);
        entry
    };
    Command::Subject(SubjectCommand::Exam(ExamCommand::Register(
        ExamId::of(exam),
        numbers.map(entry).collect(),
    )))
}

/// Returns the command that plans `sitting` for nodes of any version.
pub fn plan(sitting: NewSitting) -> Command {
    let versions = protocol::gate::VersionRange::default();
    Command::PlanSitting { sitting, versions }
}

/// Returns the command that plans an exam's sitting in the first district. `opens` and `closes` may be long past.
pub fn sitting(exam: &str, paper: PaperRef, title: &str, opens: Instant, closes: Instant) -> Command {
    plan(NewSitting {
        title: title.to_owned(),
        paper,
        opens,
        closes,
        duration_ms: 5_000,
        districts: vec![DistrictId(1)],
        batch: batch_of(exam),
        order_secret: Hash::ZERO,
    })
}

/// Lists everything below `dir`, each file with its hash. It leaves out the lock and the ballast, which store nothing.
pub fn files_below(dir: &Path) -> io::Result<BTreeMap<PathBuf, Option<blake3::Hash>>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(files_below(&path)?);
            files.insert(path, None);
        } else if !path.ends_with("running") && !path.ends_with("ballast") {
            let hash = blake3::hash(&fs::read(&path)?);
            files.insert(path, Some(hash));
        }
    }
    Ok(files)
}
