//! Who can approve alone, and how that ends.

use protocol::{exam::ExamId, role::Role};

use super::*;
use crate::{
    AccessChange, Act, Credentials, Decision, LEVEL, Profile, SubjectCommand,
    exam::{ExamCommand, ExamSettings},
    one_pc::OnePcCommand,
};

fn own(command: OnePcCommand) -> Command {
    Command::Subject(SubjectCommand::OnePc(command))
}

fn officer(name: &str) -> Profile {
    Profile {
        name: name.into(),
        roles: [Role::Officer].into(),
        ..Profile::default()
    }
}

fn password() -> Credentials {
    Credentials {
        password_hash: "p".into(),
        wrapped_totp: None,
    }
}

fn first_account(name: &str) -> Command {
    own(OnePcCommand::MakeFirstAccount(officer(name), password()))
}

pub(super) fn access(change: AccessChange, by: Option<&str>) -> Command {
    Command::Decide {
        act: Act::Access(change),
        officer: by.map(str::to_owned),
    }
}

pub(crate) fn invite(name: &str) -> Command {
    access(AccessChange::AddAccount(officer(name)), None)
}

fn remove(name: &str) -> Command {
    access(AccessChange::RemoveAccount(name.into()), None)
}

pub(super) fn activate(world: &mut World, name: &str) {
    world.apply(Command::SetCredentials {
        name: name.into(),
        generation: world.state.account(name).unwrap().generation,
        credentials: password(),
    });
}

pub(super) fn at_level(level: u16) -> World {
    let mut world = World::empty();
    world.apply(init("College"));
    world.apply(Command::FinishUpgrade { level });
    world
}

fn alone() -> World {
    let mut world = at_level(LEVEL);
    world.apply(own(OnePcCommand::Found));
    world.apply(first_account("Asha"));
    world
}

fn asha_releases_alone(world: &mut World, sealed: &'static [u8]) -> bool {
    let act = Act::Release(world.publish(None, sealed));
    let officer = Some("Asha".into());
    matches!(
        world.apply(Command::Decide { act, officer }),
        Outcome::Decided(Decision::Done { .. })
    )
}

#[test]
fn no_cluster_that_has_run_or_has_officers_enters_the_mode() {
    // The least that a cluster of 0.5.0 has done is to register its founder.
    let mut upgraded = at_level(9);
    let entry = CoordinatorEntry {
        id: CoordinatorId(1),
        link_address: "10.0.0.1:7400".into(),
    };
    upgraded.apply(Command::SetCoordinator { entry });
    upgraded.apply(Command::FinishUpgrade { level: LEVEL });
    let mut board = at_level(LEVEL);
    board.apply(invite("Asha"));
    board.apply(invite("Bala"));
    let mut grown = alone();
    grown.apply(invite("Bala"));
    activate(&mut grown, "Bala");
    for world in [&mut upgraded, &mut board, &mut grown] {
        world.refused(own(OnePcCommand::Found));
        world.refused(Command::Decide {
            act: Act::Subject(SubjectCommand::OnePc(OnePcCommand::Found)),
            officer: Some("Asha".into()),
        });
        world.refused(first_account("Chitra"));
        world.refused(own(OnePcCommand::FetchKey));
        world.refused(own(OnePcCommand::FetchBackup));
        assert!(!world.state.approves_alone());
    }
}

#[test]
fn the_rule_of_two_begins_when_a_second_officer_can_approve_and_never_ends() {
    let mut world = alone();
    for name in ["Bala", "Chitra", "Dev"] {
        world.apply(invite(name));
    }
    world.apply(remove("Dev"));
    assert!(asha_releases_alone(&mut world, b"first"));
    assert!(world.state.needs_countersignature("user marker"));
    activate(&mut world, "Bala");
    assert!(!asha_releases_alone(&mut world, b"second"));
    assert_eq!(
        world.state.account("Chitra").unwrap().invitation,
        None,
        "Asha knew all of it"
    );
    world.refused(remove("Bala"));
    for by in ["Asha", "Bala"] {
        world.apply(access(AccessChange::ResetAccount("Bala".into()), Some(by)));
    }
    assert!(!asha_releases_alone(&mut world, b"third"));
}

#[test]
fn an_exam_or_a_release_from_before_the_second_officer_keeps_the_mark() {
    let create = |name: &str| {
        let settings = ExamSettings {
            title: "t".into(),
            board: "b".into(),
            report_before_minutes: 60,
        };
        Command::Subject(SubjectCommand::Exam(ExamCommand::Create(name.into(), settings)))
    };
    let by = |world: &World, exam| world.state.signed_by(ExamId::of(exam), "X");
    let mut world = alone();
    world.apply(create("old"));
    assert!(asha_releases_alone(&mut world, b"first"));
    assert_eq!(by(&world, "old"), "X (one officer, approving alone)");
    world.apply(invite("Bala"));
    activate(&mut world, "Bala");
    world.apply(create("new"));
    assert_eq!(
        by(&world, "old"),
        "X (exam begun under one officer, approving alone)"
    );
    assert_eq!(by(&world, "new"), "X");

    world.apply(Command::AddDistrict {
        name: "Mumbai".into(),
    });
    world.apply(Command::CreateSitting(NewSitting {
        batch: protocol::exam::batch_of("new"),
        ..sitting(vec![MUMBAI])
    }));
    for officer in ["Asha", "Bala"] {
        world.apply(Command::Decide {
            act: Act::Release(PAPER),
            officer: Some(officer.into()),
        });
    }
    assert_eq!(
        by(&world, "new"),
        "X (with a paper that one person released alone)"
    );
}

#[test]
fn elsewhere_a_sole_officer_can_be_removed_but_not_one_of_two() {
    let mut world = at_level(9);
    world.apply(invite("Asha"));
    activate(&mut world, "Asha");
    assert!(!asha_releases_alone(&mut world, b"first"));
    world.refused(remove("Asha"));
    world.apply(Command::FinishUpgrade { level: LEVEL });
    world.apply(remove("Asha"));
    assert!(!world.state.has_officers());
    assert_eq!(world.state.pending_requests(Instant(20)).count(), 0);
    world.apply(invite("Bala"));
    world.apply(invite("Chitra"));
    world.refused(remove("Bala"));
}
