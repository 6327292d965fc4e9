//! Sample commands for the tests of this crate and of the whole coordinator.

use bytes::Bytes;
use protocol::{
    hash::Hash,
    ids::{DistrictId, ItemNo, PaperId, PaperRef, PaperVersion},
    outline::{ItemOutline, Outline, ResponseKind},
    time::Instant,
};
use state::{Command, NewSitting};

/// The paper that [`paper`] publishes in a new cluster.
pub const PAPER: PaperRef = PaperRef {
    paper: PaperId(1),
    version: PaperVersion(1),
};

/// Returns the commands that publish the cluster's first paper, with `items` choice questions. Its blob and keys are
/// dummies, so it cannot be opened.
pub fn paper(items: u16) -> [Command; 2] {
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
            paper: PAPER,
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

/// Returns the command that plans a sitting of [`PAPER`] in the first district. `opens` and `closes` may be long past.
pub fn sitting(title: &str, opens: Instant, closes: Instant) -> Command {
    Command::CreateSitting(NewSitting {
        title: title.to_owned(),
        paper: PAPER,
        opens,
        closes,
        duration_ms: 5_000,
        districts: vec![DistrictId(1)],
        batch: String::new(),
        order_secret: Hash::ZERO,
    })
}

/// Returns the command that records a score of 7 out of 10 for each of `candidates`.
pub fn scores(sitting: protocol::ids::SittingId, candidates: impl Iterator<Item = u32>) -> Command {
    let row = |number: u32| state::ScoreRow {
        candidate: protocol::ids::CandidateId(number),
        total: "7".into(),
        max: "10".into(),
        digest: Hash::blake3(&number.to_be_bytes()),
        right: 7,
        wrong: 3,
        omitted: 0,
        review: 0,
        items: vec![1; 50].into(),
    };
    Command::RecordScores {
        sitting,
        key_version: protocol::ids::KeyVersion(1),
        policy: protocol::merge::LatePolicy::InTimeOnly,
        scores: candidates.map(row).collect(),
        last: true,
    }
}

/// Returns candidates of the first district with these numbers.
pub fn candidates(numbers: impl Iterator<Item = u32>, batch: &str) -> Vec<protocol::roster::Candidate> {
    let candidate = |number| protocol::roster::Candidate {
        id: protocol::ids::CandidateId(number),
        district: DistrictId(1),
        name: format!("Candidate {number}"),
        roll: format!("R{number}"),
        batch: batch.into(),
        extra_permille: 0,
        code_hash: Hash::ZERO,
    };
    numbers.map(candidate).collect()
}
