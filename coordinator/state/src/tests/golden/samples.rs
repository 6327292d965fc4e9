//! What the kept commands carry: a candidate, a sitting, a paper, as small as they get.

use bytes::Bytes;
use protocol::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    cluster::ClusterKeys,
    gate::{SittingGate, VersionRange},
    hash::Hash,
    ids::{
        CandidateId, DistrictId, ItemNo, KeyVersion, PaperId, PaperRef, PaperVersion, Sequence, SittingId,
    },
    merge::LatePolicy,
    outline::{ItemOutline, Outline, ResponseKind},
    roster::Candidate,
    time::Instant,
    watermark::Watermark,
};

use super::super::{chain, log, started};
use crate::{Act, Command, EvidenceKeys, NewNewcomer, NewSitting, ScoreRow, Stamped, State};

pub(super) const PUNE: DistrictId = DistrictId(1);
pub(super) const NASHIK: DistrictId = DistrictId(2);
pub(super) const SITTING: SittingId = SittingId(1);
pub(super) const ITEM: ItemNo = ItemNo(1);

/// Applies a command with the time and the caller that all golden audit entries have.
pub(super) fn must_apply(state: &mut State, command: Command) {
    let stamped = Stamped {
        at: Instant(100),
        by: "ops".into(),
        command,
    };
    state.apply(&stamped).outcome.unwrap();
}

pub(super) fn paper(number: u32) -> PaperRef {
    PaperRef {
        paper: PaperId(number),
        version: PaperVersion(1),
    }
}

pub(super) fn candidate(id: u32) -> Candidate {
    Candidate {
        id: CandidateId(id),
        district: PUNE,
        name: format!("Candidate {id}"),
        roll: String::new(),
        batch: "A".into(),
        extra_permille: 334,
        code_hash: Hash([2; 32]),
    }
}

pub(super) fn sitting(opens: i64) -> NewSitting {
    NewSitting {
        title: "Morning".into(),
        paper: paper(1),
        opens: Instant(opens),
        closes: Instant(opens + 1_000),
        duration_ms: 60_000,
        districts: vec![PUNE],
        batch: "A".into(),
        order_secret: Hash([3; 32]),
    }
}

pub(super) fn token_for(newcomer: NewNewcomer) -> Command {
    Command::MakeJoin {
        newcomer,
        secret_hash: Hash([5; 32]),
        expires: Instant(1_000),
    }
}

pub(super) fn node(name: &str, district: DistrictId) -> Command {
    let name = name.into();
    token_for(NewNewcomer::NewNode { name, district })
}

pub(crate) fn publication(number: u32) -> Command {
    let item = ItemOutline {
        no: ITEM,
        kind: ResponseKind::Choice { options: 4 },
    };
    Command::PublishPaper {
        paper: None,
        title: "Sample".into(),
        blob: Hash::blake3(b"sealed"),
        bytes: 6,
        outline: Outline {
            paper: paper(number),
            items: [(ITEM, item)].into(),
        },
        wrapped_key: vec![7],
        wrapped_answer_key: vec![8],
    }
}

pub(super) fn frames(candidate: u32) -> Command {
    let frames = chain(log(1), &[vec![started(candidate)]]);
    Command::Frames {
        frames: frames.iter().map(|frame| frame.bytes().clone()).collect(),
    }
}

pub(super) fn scores() -> Command {
    let score = ScoreRow {
        candidate: CandidateId(1),
        total: "2.5".into(),
        max: "4".into(),
        digest: Hash([9; 32]),
        right: 3,
        wrong: 2,
        omitted: 1,
        review: 0,
        items: Bytes::from_static(b"items"),
    };
    Command::RecordScores {
        sitting: SITTING,
        key_version: KeyVersion(2),
        policy: LatePolicy::CountLate,
        scores: [score].into(),
        last: true,
    }
}

pub(super) fn head() -> SignedCheckpoint {
    SignedCheckpoint {
        checkpoint: Checkpoint {
            log: log(1),
            head: Watermark {
                sequence: Sequence(9),
                hash: Hash([1; 32]),
            },
            at: Instant(9_000),
        },
        signature: vec![3; 64],
    }
}

pub(super) fn keys() -> EvidenceKeys {
    EvidenceKeys {
        public: ClusterKeys {
            signing: [4; 32],
            sealing: [5; 32],
        },
        wrapped_signing: vec![6],
        wrapped_sealing: vec![7],
    }
}

pub(super) fn decide(act: Act, officer: Option<&str>) -> Command {
    let officer = officer.map(str::to_owned);
    Command::Decide { act, officer }
}

pub(super) fn officer(name: &str, seed: u8) -> Act {
    Act::AddOfficer {
        name: name.into(),
        token_hash: Hash([seed; 32]),
    }
}

pub(super) fn withdrawal() -> Act {
    Act::Withdraw {
        paper: paper(3),
        reason: "it was seen".into(),
    }
}

pub(super) fn schedule() -> Act {
    Act::Schedule {
        paper: paper(2),
        at: Instant(1_700_000_000_000),
    }
}

pub(super) fn versions() -> VersionRange {
    VersionRange {
        min: "0.1.0".into(),
        max: String::new(),
    }
}

pub(super) fn gate() -> SittingGate {
    SittingGate {
        sitting: SITTING,
        blob: Hash([5; 32]),
        outline: Hash([6; 32]),
        accommodations: Hash([7; 32]),
        versions: versions(),
    }
}
