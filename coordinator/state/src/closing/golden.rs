//! The bytes, audit entries and rows of the closing's commands.

use exams::edition::{Edition, Exception, Heads, Scope};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
    watermark::Watermark,
};

use super::{ClosingCommand as C, NewException, Signature, StoredSheet};
use crate::{SubjectCommand::Closing, tests::Golden};

/// A sitting by batch that is over, which the golden test plans before it applies these commands.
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
    ];
    let expected = commands.into_iter().zip(EXPECTED);
    Golden {
        commands: expected
            .map(|(command, (bytes, entry))| (bytes, Closing(command), entry))
            .collect(),
        rows: ROWS,
    }
}

const EXPECTED: [(&str, &str); 12] = [("", ""); 12];

const ROWS: &[&str] = &[];
