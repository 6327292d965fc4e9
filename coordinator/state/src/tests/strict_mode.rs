//! When strict mode turns itself on, what it suspends, and which invitations stop working.

use protocol::{hash::Hash, role::Role};

use super::{
    one_pc::{access, activate, at_level, invite},
    *,
};
use crate::{
    AccessChange, Act, Credentials, LEVEL, Profile, SubjectCommand,
    access::{AccessCommand, Grant},
};

fn two_officers(level: u16) -> World {
    let mut world = at_level(level);
    for name in ["Asha", "Bala"] {
        world.apply(invite(name));
        activate(&mut world, name);
    }
    world
}

fn is_strict_after_sign_in(world: &mut World, name: &str) -> bool {
    world.apply(Command::SignIn {
        name: name.into(),
        totp_step: Some(world.history.len() as u64),
    });
    world.state.is_strict()
}

#[test]
fn only_the_sign_ins_of_two_officers_after_the_upgrade_turn_it_on() {
    let mut world = two_officers(12);
    for name in ["Asha", "Bala"] {
        assert!(!is_strict_after_sign_in(&mut world, name));
    }
    world.apply(Command::FinishUpgrade { level: LEVEL });
    let modes = ["Asha", "Asha", "Bala"].map(|name| is_strict_after_sign_in(&mut world, name));
    assert_eq!(modes, [false, false, true]);
    let entry = world.state.audit_from(1).next_back().unwrap();
    assert_eq!(entry.changes[0].field, "installation: strict mode");
}

#[test]
fn it_stays_off_once_two_officers_have_turned_it_off() {
    let mut world = two_officers(LEVEL);
    let modes = ["Asha", "Bala"].map(|name| is_strict_after_sign_in(&mut world, name));
    assert_eq!(modes, [false, true]);
    for by in ["Asha", "Bala"] {
        world.apply(access(AccessChange::SetStrict(false), Some(by)));
    }
    for name in ["Asha", "Bala"] {
        assert!(!is_strict_after_sign_in(&mut world, name));
    }
}

#[test]
fn an_officer_who_was_reset_since_does_not_count() {
    let mut world = two_officers(LEVEL);
    is_strict_after_sign_in(&mut world, "Asha");
    for by in ["Asha", "Bala"] {
        world.apply(access(AccessChange::ResetAccount("Asha".into()), Some(by)));
    }
    assert!(!is_strict_after_sign_in(&mut world, "Bala"));
    activate(&mut world, "Asha");
    assert!(is_strict_after_sign_in(&mut world, "Asha"));
}

#[test]
fn an_upgrade_doubts_only_what_was_granted_before_the_officers() {
    let token = |name: &str, role, by| {
        let profile = Profile {
            name: name.into(),
            roles: [role].into(),
            ..Profile::default()
        };
        access(AccessChange::AddToken(profile, Hash::blake3(name.as_bytes())), by)
    };
    let mut world = at_level(12);
    world.apply(token("early", Role::Auditor, None));
    world.apply(token("metrics", Role::Metrics, None));
    for name in ["Asha", "Bala"] {
        world.apply(invite(name));
    }
    for by in ["Asha", "Bala"] {
        world.apply(token("late", Role::Auditor, Some(by)));
    }
    world.apply(Command::FinishUpgrade { level: LEVEL });
    let waiting = Vec::from_iter(world.state.unconfirmed_grants().cloned());
    assert_eq!(waiting, [world.state.token_grant("early").unwrap()]);
}

fn profile(name: &str, roles: &[Role]) -> Profile {
    Profile {
        name: name.into(),
        roles: roles.iter().copied().collect(),
        ..Profile::default()
    }
}

fn by_both(world: &mut World, officers: [&str; 2], change: &AccessChange) {
    for by in officers {
        world.apply(access(change.clone(), Some(by)));
    }
}

/// The engineer has added the account `Lone`, and then two officers. Strict mode is still off.
fn with_lone_account(roles: &[Role]) -> World {
    let mut world = at_level(LEVEL);
    world.apply(access(AccessChange::AddAccount(profile("Lone", roles)), None));
    for name in ["Asha", "Bala"] {
        world.apply(invite(name));
        activate(&mut world, name);
    }
    world
}

fn make_strict(world: &mut World) {
    by_both(world, ["Asha", "Bala"], &AccessChange::SetStrict(true));
}

fn lone(world: &World) -> Grant {
    Grant::Account(world.state.account("Lone").unwrap().number)
}

fn confirm(world: &mut World, by: &str) {
    let command = AccessCommand::Confirm([lone(world)].into());
    world.apply(Command::Decide {
        act: Act::Subject(SubjectCommand::Access(command)),
        officer: Some(by.into()),
    });
}

/// Returns the command that the account's present invitation allows.
fn activation(world: &World, name: &str) -> Command {
    Command::SetCredentials {
        name: name.into(),
        generation: world.state.account(name).unwrap().generation,
        credentials: Credentials {
            password_hash: "p".into(),
            wrapped_totp: None,
        },
    }
}

#[test]
fn a_change_by_two_officers_confirms_no_account() {
    for first in [Role::Auditor, Role::Viewer] {
        let mut world = with_lone_account(&[first]);
        make_strict(&mut world);
        let old = activation(&world, "Lone");
        let edited = Profile {
            phone: "555".into(),
            ..profile("Lone", &[Role::Auditor])
        };
        by_both(&mut world, ["Asha", "Bala"], &AccessChange::EditAccount(edited));
        assert!(world.state.is_suspended(&lone(&world)));
        world.refused(old.clone());
        for by in ["Asha", "Bala"] {
            confirm(&mut world, by);
        }
        assert!(!world.state.is_suspended(&lone(&world)));
        world.refused(old);
        activate(&mut world, "Lone");
    }
}

#[test]
fn an_account_is_not_activated_while_its_confirmation_waits() {
    for is_strict in [false, true] {
        let mut world = with_lone_account(&[Role::Auditor]);
        if is_strict {
            make_strict(&mut world);
        }
        let old = activation(&world, "Lone");
        for by in ["Asha", "Bala"] {
            confirm(&mut world, by);
            world.refused(old.clone());
        }
        activate(&mut world, "Lone");
    }
}

#[test]
fn one_further_role_suspends_the_whole_account() {
    for (further, is_suspended) in [(Role::Viewer, false), (Role::Marker, true)] {
        let mut world = with_lone_account(&[Role::Engineer, further]);
        make_strict(&mut world);
        assert_eq!(world.state.is_suspended(&lone(&world)), is_suspended);
    }
}

#[test]
fn what_an_officer_knows_ends_with_her_access_from_level_13_on() {
    let removal = AccessChange::RemoveAccount("Bala".into());
    let demotion = AccessChange::EditAccount(profile("Bala", &[Role::Viewer]));
    let reset = AccessChange::ResetAccount("Bala".into());
    for (level, change) in [
        (12, &removal),
        (LEVEL, &removal),
        (LEVEL, &demotion),
        (LEVEL, &reset),
    ] {
        let mut world = two_officers(level);
        let add = |name, role| AccessChange::AddAccount(profile(name, &[role]));
        let token = |name: &str| {
            AccessChange::AddToken(profile(name, &[Role::Auditor]), Hash::blake3(name.as_bytes()))
        };
        by_both(&mut world, ["Asha", "Bala"], &add("Chitra", Role::Officer));
        activate(&mut world, "Chitra");
        by_both(&mut world, ["Asha", "Bala"], &add("Known", Role::Auditor));
        by_both(&mut world, ["Asha", "Chitra"], &add("Unknown", Role::Auditor));
        by_both(&mut world, ["Bala", "Asha"], &token("made"));
        by_both(&mut world, ["Asha", "Bala"], &token("approved"));
        let revokes = level == LEVEL && *change != reset;
        let description = world.state.describe(&Act::Access(change.clone()));
        assert_eq!(description.ends_with("this officer made (made)"), revokes);

        by_both(&mut world, ["Asha", "Chitra"], change);
        let is_invited = |name| world.state.account(name).unwrap().invitation.is_some();
        assert_eq!(["Known", "Unknown"].map(is_invited), [level == 12, true]);
        assert!(*change != reset || is_invited("Bala"));
        let works = |name| world.state.token_grant(name).is_some();
        assert_eq!(["made", "approved"].map(works), [!revokes, true]);
    }
}
