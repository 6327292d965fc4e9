//! When an officer's account can be reset from a machine, and what ends the announcement.

use super::{
    one_pc::{access, activate, at_level, invite},
    *,
};
use crate::{
    AccessChange, LEVEL, SubjectCommand,
    officer_resets::{DELAY_MS, MACHINE, OfficerResetCommand},
};

fn step(make: fn(String) -> OfficerResetCommand) -> Command {
    Command::Subject(SubjectCommand::OfficerResets(make("Bala".into())))
}

/// Returns a board of two officers, and the time from which Bala can be reset.
fn announced() -> (World, Instant) {
    let mut world = at_level(LEVEL);
    for name in ["Asha", "Bala"] {
        world.apply(invite(name));
        activate(&mut world, name);
    }
    world.apply(step(OfficerResetCommand::Announce));
    let due = world.history.last().unwrap().at.plus_ms(DELAY_MS);
    (world, due)
}

fn finishes(world: &mut World, at: Instant) -> bool {
    let effects = world.try_apply_at(at, step(OfficerResetCommand::Finish));
    effects.outcome.is_ok()
}

#[test]
fn an_announcement_allows_one_reset_after_two_days() {
    let (mut world, due) = announced();
    let finished = [due.plus_ms(-1), due, due].map(|at| finishes(&mut world, at));
    assert_eq!(finished, [false, true, false]);
    let account = world.state.account("Bala").unwrap();
    assert!(account.credentials.is_none());
    assert_eq!(account.invitation.as_ref().unwrap().officers, [MACHINE]);
}

#[test]
fn a_reset_by_two_officers_ends_the_announcement() {
    let (mut world, due) = announced();
    for by in ["Asha", "Bala"] {
        world.apply(access(AccessChange::ResetAccount("Bala".into()), Some(by)));
    }
    assert!(!finishes(&mut world, due));
}

#[test]
fn a_restore_ends_the_announcement() {
    let (mut world, due) = announced();
    let restored = crate::closings::ClosingCommand::NoteRestored;
    world.apply(Command::Subject(SubjectCommand::Closing(restored)));
    assert!(!finishes(&mut world, due));
}

#[test]
fn a_reset_ends_the_accounts_requests() {
    let (mut world, due) = announced();
    let asked = access(AccessChange::SetStrict(true), Some("Bala"));
    world.try_apply_at(due, asked).outcome.unwrap();
    assert_eq!(world.state.pending_requests(due).count(), 1);
    assert!(finishes(&mut world, due));
    assert_eq!(world.state.pending_requests(due).count(), 0);
}

#[test]
fn a_mark_is_signed_and_passed_on_until_an_unmarked_officer_invites() {
    let (mut world, due) = announced();
    assert!(finishes(&mut world, due));
    let is_noted = |world: &World, by| {
        let signed = world.state.signed_by(protocol::exam::ExamId::of("tet"), by);
        signed.contains("reset by one person")
    };
    let reset = |world: &mut World, name: &str| {
        for by in ["Asha", "Bala"] {
            let act = access(AccessChange::ResetAccount(name.into()), Some(by));
            world.try_apply_at(due, act).outcome.unwrap();
        }
        Vec::from_iter(world.state.marked_officers().map(|one| one.name))
    };
    assert!(is_noted(&world, "Asha and Bala") && !is_noted(&world, "Asha and Balaji"));
    // Only Bala can fetch this invitation.
    assert_eq!(reset(&mut world, "Asha"), ["Asha", "Bala"]);
    assert_eq!(reset(&mut world, "Bala"), ["Asha", "Bala"]);

    let (mut world, _) = announced();
    assert!(finishes(&mut world, due));
    assert!(reset(&mut world, "Bala").is_empty());
    assert!(!is_noted(&world, "Asha and Bala"));
}
