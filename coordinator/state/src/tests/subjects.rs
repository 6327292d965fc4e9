//! What holds for the commands of every subject: they wait for the upgrade, and officers can approve them.

use protocol::{hash::Hash, time::Instant};

use super::World;
use crate::{
    Act, Command, Decision, Outcome, Rejection, SubjectCommand, subjects::incidents::SEEN_PER_COMMAND_MAX,
};

fn approve(ids: &[u64], officer: &str) -> Command {
    Command::Decide {
        act: Act::Subject(SubjectCommand::see_incidents(ids)),
        officer: Some(officer.into()),
    }
}

#[test]
fn they_wait_for_coordinators_that_can_decode_them() {
    for command in [
        Command::Subject(SubjectCommand::see_incidents(&[7])),
        approve(&[7], "Asha"),
    ] {
        assert_eq!(
            [8, 9].map(|level| command.clone().at_level(level).is_some()),
            [false, true]
        );
    }
    assert!(Command::SeeIncidents { ids: vec![7] }.at_level(2).is_some());
}

#[test]
fn one_is_applied_when_two_officers_have_approved_the_same() {
    let mut world = World::ready();
    for name in ["Asha", "Balu"] {
        let act = Act::AddOfficer {
            name: name.into(),
            token_hash: Hash::blake3(name.as_bytes()),
        };
        world.apply(Command::Decide { act, officer: None });
    }
    let too_many = vec![7; SEEN_PER_COMMAND_MAX + 1];
    assert!(matches!(
        world.refused(approve(&too_many, "Asha")),
        Rejection::TooMany { .. }
    ));
    world.apply(approve(&[7], "Asha"));
    world.apply(approve(&[8], "Balu"));
    assert_eq!(
        world.refused(approve(&[7], "Asha")),
        Rejection::SameOfficer("Asha".into())
    );
    assert_eq!(world.state.subjects, crate::State::new().subjects);

    let what = "see incidents: 1 incidents".into();
    assert_eq!(
        world.apply(approve(&[7], "Balu")),
        Outcome::Decided(Decision::Done { what })
    );
    let mut alone = World::ready();
    alone.apply(Command::SeeIncidents { ids: vec![7] });
    assert_eq!(world.state.subjects, alone.state.subjects);
}

#[test]
fn one_that_needs_two_officers_is_refused_without_them() {
    let close = crate::closings::ClosingCommand::Close(protocol::exam::ExamId::of("tet"), [].into());
    let effects = World::ready().state.apply(&crate::Stamped {
        at: Instant(0),
        by: "ops".into(),
        command: Command::Subject(SubjectCommand::Closing(close)),
    });
    assert_eq!(effects.outcome, Err(Rejection::OfficerNeeded));
}
