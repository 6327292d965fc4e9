//! Golden tests for the bytes of everything that is stored and sent. Unless a comment marks them as added later, the
//! bytes were written by the program of commit 13700c9.

mod feed;
mod links;
mod records;
mod uplink;

use crate::{
    epoch::Epoch,
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, DistrictId, Incarnation, ItemNo, LogId, NodeId, PaperId,
        PaperRef, PaperVersion, Sequence, SittingId,
    },
    outline::{ItemOutline, Outline, ResponseKind},
    watermark::Watermark,
};

const EPOCH: Epoch = Epoch {
    number: 2,
    device: DeviceTag(70_000),
};
const PAPER: PaperRef = PaperRef {
    paper: PaperId(3),
    version: PaperVersion(1),
};
const LOG: LogId = LogId {
    node: NodeId(5),
    incarnation: Incarnation(0x1122_3344_5566_7788),
};
const MARK: Watermark = Watermark {
    sequence: Sequence(300),
    hash: Hash([9; 32]),
};
const ATTEMPT: AttemptKey = AttemptKey {
    sitting: SittingId(4),
    candidate: CandidateId(27_001),
};
const DISTRICT: DistrictId = DistrictId(6);

fn outline() -> Outline {
    let item = ItemOutline {
        no: ItemNo(1),
        kind: ResponseKind::Choice { options: 4 },
    };
    Outline {
        paper: PAPER,
        items: [(item.no, item)].into(),
    }
}
