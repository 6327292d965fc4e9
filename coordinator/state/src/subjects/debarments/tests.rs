//! The golden bytes of the debarred, and what becomes of staged parts.

use super::*;
use crate::{SubjectCommand, rules::apply_alone, tests::Golden};

fn stage(hash: u8, numbers: &[u32]) -> DebarmentCommand {
    let entry = |number: &u32| Debarment {
        number: Some(CandidateId(*number)),
        application: "A".into(),
        name: "n".into(),
        mothers_name: "m".into(),
        reason: "r".into(),
        ..Debarment::default()
    };
    DebarmentCommand::Stage(Hash([hash; 32]), numbers.iter().map(entry).collect())
}

fn caption(count: u32) -> Caption {
    Caption {
        count,
        candidates: [CandidateId(7)].into(),
        reason: "r".into(),
    }
}

fn add(hash: u8, count: u32) -> DebarmentCommand {
    DebarmentCommand::Add(vec![Hash([hash; 32])], caption(count))
}

pub(crate) fn golden() -> Golden {
    let commands = [
        (
            "16 00 01x32 02 0107 0141 016e 00 016d 00 0172 0108 0141 016e 00 016d 00 0172",
            stage(1, &[7, 8]),
            "level 10",
        ),
        ("16 00 02x32 00", stage(2, &[]), "level 10"),
        (
            "16 01 01 01x32 02 0107 0172",
            add(1, 2),
            "level 10|debar|the debarment of 2 people, among them candidate 7|r|asked by  Asha",
        ),
        (
            "16 02 0101 01 0107 0172",
            DebarmentCommand::Lift([1].into(), caption(1)),
            "level 10|lift debarment|lifting the debarment of candidate 7|r|asked by  Asha",
        ),
    ];
    Golden {
        commands: commands
            .map(|(bytes, command, entry)| (bytes, SubjectCommand::Debarments(command), entry))
            .into(),
        rows: &[
            "a1 00000002, 01 0108 0141 016e 00 016d 00 0172 0d4173686120616e642042616c75 c8",
            "a2, 01 02",
            "a3 02x32, 01 c8 00",
        ],
    }
}

#[test]
fn overlapping_requests_add_nobody_twice_and_a_lapsed_one_leaves_no_data() {
    let mut state = State::new();
    let mut apply = |command: DebarmentCommand, at| {
        apply_alone(&command, &mut state, "ops", Instant(at), &mut Changes::default())
    };
    for command in [stage(1, &[7, 8]), stage(2, &[8, 9]), stage(3, &[10]), add(1, 2)] {
        apply(command, 0).unwrap();
    }
    apply(add(2, 2), APPROVAL_LIFE_MS).unwrap();
    apply(add(3, 1), APPROVAL_LIFE_MS).unwrap_err();
    let numbers: Vec<_> = state
        .debarments()
        .map(|(_, row)| row.value.number.unwrap().0)
        .collect();
    assert_eq!(numbers, [7, 8, 9]);
    assert_eq!(state.subjects.debarments.staged.len(), 0);
}
