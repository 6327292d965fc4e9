//! Past sittings keep their people through any number of later rosters.

use protocol::{
    ids::{CandidateId, SittingId},
    roster::Candidate,
    time::Instant,
};

use crate::{
    Command, LEVEL, NewSitting, Rejection, Stamped, State,
    tests::{MUMBAI, SITTING, World, candidate, sitting},
};

fn rename_at(world: &mut World, at: i64, id: u32, name: &str) {
    let candidates = vec![Candidate {
        name: name.into(),
        ..candidate(id, MUMBAI)
    }];
    apply_at(world, at, Command::ImportCandidates { candidates });
}

fn apply_at(world: &mut World, at: i64, command: Command) {
    let (at, by) = (Instant(at), "test".into());
    world.state.apply(&Stamped { at, by, command }).outcome.unwrap();
    assert_eq!(world.state.check(), Vec::<String>::new());
}

fn name(state: &State, sitting: u32, id: u32) -> &str {
    state.person(SittingId(sitting), CandidateId(id)).unwrap().name
}

/// Sitting 1, and two more that close a year and two years later.
fn three_years() -> (World, [i64; 3]) {
    const YEAR_MS: i64 = 365 * 86_400_000;
    let mut world = World::ready();
    let first = world.state.sitting(SITTING).unwrap().closes.0;
    for closes in [first + YEAR_MS, first + 2 * YEAR_MS] {
        world.apply(Command::CreateSitting(NewSitting {
            opens: Instant(closes - 1000),
            closes: Instant(closes),
            ..sitting(vec![MUMBAI])
        }));
    }
    (world, [first, first + YEAR_MS, first + 2 * YEAR_MS])
}

#[test]
fn each_sitting_keeps_who_had_the_number_when_it_closed() {
    let (mut world, [first, second, third]) = three_years();
    world.apply(Command::FinishUpgrade { level: LEVEL });
    rename_at(&mut world, first - 1, 1, "Asha");
    rename_at(&mut world, first + 1, 1, "Rvi");
    rename_at(&mut world, first + 2, 1, "Ravi");
    rename_at(&mut world, first + 3, 9, "New");
    rename_at(&mut world, second + 1, 2, "Om");
    rename_at(&mut world, third + 1, 1, "Sana");
    let restored = State::restore(world.state.rows()).unwrap();
    for state in [&world.state, &restored] {
        assert_eq!(
            [1, 2, 3].map(|sitting| name(state, sitting, 1)),
            ["Asha", "Ravi", "Ravi"]
        );
        assert_eq!(
            [2, 3].map(|sitting| name(state, sitting, 2) == "Om"),
            [false, true]
        );
        let rostered = |id| {
            state
                .rostered_people(state.sitting(SittingId(id)).unwrap())
                .count()
        };
        assert_eq!(
            [1, 2].map(rostered),
            [2, 3],
            "number 9 came after the first sitting"
        );
    }
}

#[test]
fn until_the_upgrade_is_finished_a_roster_writes_no_row_that_an_earlier_coordinator_lacks() {
    let (mut world, [first, ..]) = three_years();
    world.apply(Command::FinishUpgrade { level: 4 });
    rename_at(&mut world, first + 1, 1, "Ravi");
    assert_eq!(name(&world.state, 1, 1), "Ravi");
    assert!(
        world
            .state
            .rows()
            .all(|(key, _)| key[0] <= crate::storage::table::Tag::Web as u8)
    );
}

#[test]
fn a_removed_candidate_stays_in_earlier_sittings_also_when_the_number_is_used_again() {
    let (mut world, [first, second, _]) = three_years();
    world.apply(Command::FinishUpgrade { level: LEVEL });
    let remove = |id, reason: &str| Command::RemoveCandidate {
        candidate: CandidateId(id),
        reason: reason.into(),
    };
    let names = |state: &State| {
        [1, 2, 3].map(|id| {
            let mut people = state.rostered_people(state.sitting(SittingId(id)).unwrap());
            people
                .find(|(id, _)| id.0 == 1)
                .map_or("-".to_owned(), |(_, person)| person.name.to_owned())
        })
    };
    assert_eq!(
        world.refused(remove(9, "x")),
        Rejection::UnknownCandidate(CandidateId(9))
    );
    assert!(matches!(world.refused(remove(1, " ")), Rejection::Empty { .. }));
    rename_at(&mut world, first - 1, 1, "Asha");
    apply_at(&mut world, first + 1, remove(1, "withdrew"));
    apply_at(&mut world, first + 2, remove(1, "a retry"));
    rename_at(&mut world, first + 3, 1, "A move that was under way");
    assert_eq!(world.state.removal(CandidateId(1)).unwrap().reason, "withdrew");
    assert_eq!(names(&world.state), ["Asha", "-", "-"]);
    assert_eq!(State::restore(world.state.rows()).unwrap(), world.state);

    let candidates = vec![Candidate {
        name: "Sana".into(),
        ..candidate(1, MUMBAI)
    }];
    apply_at(&mut world, second + 1, Command::Enrol { candidates });
    assert_eq!(names(&world.state), ["Asha", "-", "Sana"]);
    assert_eq!(world.state.candidate_ids(), [1, 2, 3].map(CandidateId));
}
