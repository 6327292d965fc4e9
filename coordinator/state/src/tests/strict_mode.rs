//! When strict mode turns itself on.

use protocol::{hash::Hash, role::Role};

use super::{
    one_pc::{access, activate, at_level, invite},
    *,
};
use crate::{AccessChange, LEVEL};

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
        let profile = crate::Profile {
            name: name.into(),
            roles: [role].into(),
            ..crate::Profile::default()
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
