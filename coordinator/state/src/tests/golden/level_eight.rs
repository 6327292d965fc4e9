//! The bytes and audit entries of the commands of level 8.

use protocol::{
    choices::{Choices, ElectiveItems},
    hall::{Hall, Seat},
    hash::Hash,
    ids::{CandidateId, ItemNo},
};

use super::{
    level_seven,
    samples::{PUNE, must_apply},
};
use crate::{Command, State};

pub(super) const SINCE: u8 = 62;

fn seat(label: &str) -> Command {
    let hall = Hall {
        centre: "c".into(),
        name: "h".into(),
    };
    Command::SetSeats(vec![(
        CandidateId(1),
        PUNE,
        Seat {
            hall,
            label: label.into(),
        },
    )])
}

fn choices(medium: &str) -> Command {
    Command::SetChoices(vec![(
        CandidateId(1),
        Choices {
            medium: medium.into(),
            electives: ["s".parse().unwrap()].into(),
        },
    )])
}

pub(super) fn commands() -> Vec<(&'static str, Command)> {
    vec![
        ("3e010101 0163 0168 024131", seat("A1")),
        ("3f0178", Command::NoteHallSheets("x".into())),
        ("400101 027572 010173", choices("ur")),
        (
            "41 05x32 0101730102",
            Command::SetElectives(
                Hash([5; 32]),
                ElectiveItems([("s".parse().unwrap(), [ItemNo(2)].into())].into()),
            ),
        ),
    ]
}

/// The state after the commands of all levels.
pub(super) fn apply_all() -> State {
    let mut state = level_seven::apply_all(|_| ());
    let first = [Command::FinishUpgrade { level: 8 }, seat("B2"), choices("mr")];
    for command in first
        .into_iter()
        .chain(commands().into_iter().map(|(_, command)| command))
    {
        must_apply(&mut state, command);
    }
    state
}

/// Coordinators of two versions must write the same chain. If this fails, put the new wording behind a new level.
#[test]
fn the_audit_log_words_them_as_it_always_did() {
    let state = apply_all();
    let last = state.audit_from(1).rev().take(4).map(|entry| {
        let changes: Vec<_> = entry
            .changes
            .iter()
            .map(|one| format!("{} {} {}", one.field, one.old, one.new))
            .collect();
        format!("{}|{}|{}", entry.operation, entry.subject, changes.join("|"))
    });
    assert_eq!(
        last.collect::<Vec<_>>(),
        [
            &format!("set electives of paper|sealed as {}|", "05".repeat(32)),
            "set choices of candidates|1 candidates|candidate 1: medium mr ur",
            "make hall sheets|x|",
            "set seats of candidates|1 candidates|candidate 1: seat B2 A1",
        ]
    );
}
