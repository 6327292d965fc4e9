//! The bytes, audit entries and rows of the closing's commands.

use exams::edition::{Edition, Exception, Heads, Scope, SignedScale, Undelivered, UndeliveredSite};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
    watermark::Watermark,
};

use super::{ClosingCommand as C, NewException, Signature, StoredSheet};
use crate::{SubjectCommand::Closing, tests::Golden};

/// A finished sitting that belongs to no exam. The golden test plans it before it applies these commands.
pub(crate) const PAST_SITTING: SittingId = SittingId(1001);

pub(crate) fn golden() -> Golden {
    let (exam, id) = (ExamId::of("e"), CandidateId(77));
    let sign = |number, writes| C::Sign {
        exam,
        number,
        writes,
        signature: Signature {
            proof: "p".into(),
            root: Hash([1; 32]),
            mac: Hash([2; 32]),
        },
        sat: [PAST_SITTING].into(),
    };
    let exception = Exception {
        scope: Scope::LateAnswers([id].into()),
        reason: "r".into(),
    };
    let heads = Heads([(crate::tests::log(1), Watermark::default())].into());
    let edition = Edition {
        number: 3,
        at: Instant(5),
        by: "b".into(),
        sittings: [].into(),
        exception: Some(exception.clone()),
        heads: heads.clone(),
        audit_entries: 4,
        audit_hash: Hash([3; 32]),
    };
    let new = NewException {
        exception,
        heads,
        patches: Vec::new(),
    };
    let scale = SignedScale {
        papers: ["1v1".into()].into(),
        by_lot: ["2v1".into()].into(),
    };
    let commands = [
        C::Adopt(exam, [PAST_SITTING].into()),
        C::Enlist(PAST_SITTING, vec![id]),
        C::FinishAdoption(exam),
        C::Close(exam, [PAST_SITTING].into()),
        C::Write(exam, 1, StoredSheet::from_lines(b"s", b"n").parts(id).collect()),
        sign(1, 1),
        C::Except(exam, new),
        sign(2, 0),
        C::NoteLost(exam, 3),
        C::TakeBack(exam, edition, "p".into()),
        C::Reinstate(exam, 3, Vec::new()),
        C::NoteRestored,
        C::WriteDifferences(exam, 3, 0, "d".into()),
        C::CloseWithScale(exam, [PAST_SITTING].into(), scale),
    ];
    let expected = commands.into_iter().zip(EXPECTED);
    Golden {
        commands: expected
            .map(|(command, (bytes, entry))| (bytes, Closing(command), entry))
            .collect(),
        rows: ROWS,
    }
}

impl super::Closings {
    pub(crate) fn put_golden_undelivered(&mut self, changes: &mut crate::model::effects::Changes) {
        let written_off = Undelivered::WrittenOff {
            reason: "r".into(),
            by: "b".into(),
            at: Instant(3),
        };
        let sites = [Undelivered::Waiting, written_off].map(|state| UndeliveredSite {
            sitting: PAST_SITTING,
            district: protocol::ids::DistrictId(1),
            venue: "v".into(),
            state,
        });
        self.undelivered
            .put(changes, (ExamId(2), super::Offset(1)), sites.into());
        let labels = super::EditionLabels {
            title: "t".into(),
            board: "b".into(),
            districts: [(protocol::ids::DistrictId(1), "d".into())].into(),
        };
        self.labels.put(changes, (ExamId(2), super::Offset(1)), labels);
    }
}

const EXPECTED: [(&str, &str); 14] = [
    (
        "0407fde9f58b102e49bb2701fbe903",
        "level 9|adopt sittings|the adoption of sitting 1001 by exam e||asked by  Asha",
    ),
    ("0408fbe903014d", "level 9"),
    ("0409fde9f58b102e49bb27", "level 9"),
    (
        "0400fde9f58b102e49bb2701fbe903",
        "level 9|close exam|the closing of exam e, with sitting 1001||asked by  Asha",
    ),
    ("0402fde9f58b102e49bb2701014d0003730a6e01", "level 9"),
    (
        "0403fde9f58b102e49bb2701010170 01x32 02x32 01fbe903",
        "level 9|sign answer sheets|exam e: edition 1 has the root 0101010101010101010101010101010101010101010101010101010101010101||",
    ),
    (
        "0401fde9f58b102e49bb2702014d01720112312d 30x14 3464 00x34",
        "level 9|admit exception|an exception in exam e for the late answers of 77|r|asked by  Asha",
    ),
    (
        "0403fde9f58b102e49bb2702000170 01x32 02x32 01fbe903",
        "level 9|sign answer sheets|exam e: edition 2 has the root 0101010101010101010101010101010101010101010101010101010101010101||",
    ),
    (
        "0406fde9f58b102e49bb2703",
        "level 9|note lost closing|exam e: edition 3||",
    ),
    (
        "0404fde9f58b102e49bb27030a0162000102014d01720112312d 30x14 3464 00x33 04 03x32 0170",
        "level 9|take closing back|exam e: edition 3||",
    ),
    (
        "0405fde9f58b102e49bb270300",
        "level 9|reinstate registrations|exam e: edition 3||",
    ),
    ("040a", "level 9"),
    ("040bfde9f58b102e49bb2703000164", "level 10"),
    (
        "040cfde9f58b102e49bb2701fbe903 01 03317631 01 03327631",
        "level 12|close exam|the closing of exam e, with sitting 1001, and the scale of 1v1||asked by  Asha",
    ),
];

const ROWS: &[&str] = &[
    "5227bb492e108bf5e900000003, 01030a0162000102014d01720112312d 30x14 3464 00x33 04 03x32 01017002083a30000000000000",
    "5327bb492e108bf5e9000000010000004d00000000, 0103730a6e01",
    "54000003e9, 01fde9f58b102e49bb2701",
    "5527bb492e108bf5e9, 0103",
    "5b, 01c8",
    "cc27bb492e108bf5e900000003 00x8, 010164",
];

impl crate::State {
    /// Gives an exam a signed closing without sheets, for the golden commands of other subjects.
    pub(crate) fn close_golden_exam(&mut self, exam: ExamId) {
        let sittings: std::collections::BTreeSet<_> =
            self.sittings_in(Some(exam)).map(|one| one.id).collect();
        let edition = Edition {
            number: 1,
            at: Instant(1),
            by: "ops".into(),
            sittings: sittings.clone(),
            exception: None,
            heads: Heads::default(),
            audit_entries: 0,
            audit_hash: Hash::ZERO,
        };
        let signature = Signature {
            proof: "p".into(),
            root: Hash::ZERO,
            mac: Hash::ZERO,
        };
        let row = super::EditionRow {
            edition,
            stage: super::Stage::Signed(signature, protocol::ids::Revision(1)),
            writes: 0,
            candidates: roaring::RoaringBitmap::new(),
        };
        let (closings, changes) = (
            &mut self.subjects.closings,
            &mut crate::model::effects::Changes::default(),
        );
        closings
            .editions
            .put(changes, (exam, crate::storage::row::Offset(1)), row);
        for sitting in &sittings {
            closings.sittings.put(changes, *sitting, (exam, 1));
        }
        self.open_keys_of(exam, &sittings, Instant(1), changes);
    }
}
