//! The one exam that everybody sits in the simulated world.

use std::sync::LazyLock;

use protocol::{
    amendment::BoardTime,
    exam::batch_of,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, GrantId, ItemNo, PaperId, PaperRef, PaperVersion, SittingId},
    outline::{ItemOutline, Outline, ResponseKind},
    sitting::Sitting,
    time::Instant,
};

/// The name of the exam.
pub const NAME: &str = "simulation";
/// Candidates in the world.
pub const CANDIDATES: usize = 50;
/// Items on the paper.
pub const ITEMS: u16 = 12;
/// The most that an attempt is made longer by.
pub const EXTRA_MAX_MS: u32 = 30_000;
/// Options of each.
pub const OPTIONS: u8 = 4;

/// The grants that a token carries here.
pub const GRANTS: [GrantId; 3] = [GrantId::EXTRA_TIME, GrantId::BOARD_TIME, GrantId::LATE_START];

const PAPER: PaperRef = PaperRef {
    paper: PaperId(1),
    version: PaperVersion(1),
};
const ORIGIN_MS: i64 = 10_000_000;

/// The time that a perfect clock shows.
pub fn true_time(now_ms: u64) -> Instant {
    Instant(ORIGIN_MS + now_ms as i64)
}

/// A candidate's attempt.
pub fn key_of(candidate: usize) -> AttemptKey {
    AttemptKey {
        sitting: SittingId(1),
        candidate: CandidateId(candidate as u32 + 1),
    }
}

/// What nodes know of the paper.
pub fn outline() -> &'static Outline {
    static OUTLINE: LazyLock<Outline> = LazyLock::new(|| Outline {
        paper: PAPER,
        items: (1..=ITEMS)
            .map(|no| {
                let kind = ResponseKind::Choice { options: OPTIONS };
                (ItemNo(no), ItemOutline { no: ItemNo(no), kind })
            })
            .collect(),
    });
    &OUTLINE
}

/// What the board has decided until then: two late starts, and more time twice.
pub fn board_at(now_ms: u64) -> BoardTime {
    let (late_ms, more_ms) = match now_ms {
        ..1_500 => (0, 0),
        1_500..6_000 => (15_000, 0),
        6_000..30_000 => (9_000_000, 2_000),
        30_000.. => (9_000_000, 5_000),
    };
    BoardTime { late_ms, more_ms }
}

/// The sitting at a node that has heard of so much.
pub fn amended(board: BoardTime) -> Sitting {
    Sitting {
        closes: sitting().closes.plus_ms(board.late_ms.into()),
        ..sitting()
    }
}

/// The sitting as planned. An attempt lasts 40 s, which it gets only by the late start.
pub fn sitting() -> Sitting {
    Sitting {
        id: SittingId(1),
        title: "Morning".to_owned(),
        paper: PAPER,
        opens: Instant(ORIGIN_MS - 9_000_000),
        closes: Instant(ORIGIN_MS + 20_000),
        duration_ms: 40_000,
        districts: vec![DistrictId(1)],
        batch: batch_of(NAME),
        order_secret: Hash::ZERO,
    }
}
