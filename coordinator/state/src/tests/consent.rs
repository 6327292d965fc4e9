//! The rule of two, schedules, withdrawals.

use protocol::{
    feed::{Document, DocumentKey},
    ids::Revision,
};

use super::*;
use crate::{APPROVAL_LIFE_MS, Act, Decision};

const KEY: [u8; 32] = [3; 32];

fn decide(world: &mut World, act: Act, officer: Option<&str>) -> bool {
    let officer = officer.map(str::to_owned);
    match world.apply(Command::Decide { act, officer }) {
        Outcome::Decided(Decision::Done { .. }) => true,
        Outcome::Decided(Decision::Waits { .. }) => false,
        other => panic!("{other:?}"),
    }
}

fn refused(world: &mut World, act: Act, officer: Option<&str>) -> Rejection {
    let officer = officer.map(str::to_owned);
    world.refused(Command::Decide { act, officer })
}

fn add(name: &str) -> Act {
    Act::AddOfficer {
        name: name.into(),
        token_hash: Hash::blake3(name.as_bytes()),
    }
}

fn release(paper: PaperRef) -> Command {
    Command::Release { paper, key: KEY }
}

fn with_officers() -> World {
    let mut world = World::ready();
    assert!(decide(&mut world, add("Asha"), None));
    assert!(decide(&mut world, add("Vikram"), None));
    world
}

#[test]
fn without_officers_one_operator_releases_and_with_them_two_officers_must() {
    let mut world = World::ready();
    assert!(decide(&mut world, Act::Release(PAPER), None));
    let mut world = with_officers();
    let paper = world.publish(None, b"of no sitting by batch");
    assert_eq!(world.refused(release(paper)), Rejection::TwoNeeded(paper));
    assert_eq!(
        refused(&mut world, Act::Release(paper), None),
        Rejection::OfficerNeeded
    );
    let nobody = refused(&mut world, Act::Release(paper), Some("Ravi"));
    assert_eq!(nobody, Rejection::UnknownOfficer("Ravi".into()));
    assert!(!decide(&mut world, Act::Release(paper), Some("Asha")));
    assert_eq!(world.refused(release(paper)), Rejection::TwoNeeded(paper));
    let again = refused(&mut world, Act::Release(paper), Some("Asha"));
    assert_eq!(again, Rejection::SameOfficer("Asha".into()));
    assert!(decide(&mut world, Act::Release(paper), Some("Vikram")));
    assert_eq!(world.state.due_releases(Instant(0)), [paper]);
    world.apply(release(paper));
    assert!(world.state.is_released(paper));
    assert_eq!(world.state.due_releases(Instant(0)), []);
    let by = world.state.authorised(paper).map(|row| row.by.clone());
    assert_eq!(by.as_deref(), Some("Asha and Vikram"));
}

#[test]
fn two_approvals_of_different_things_are_not_two() {
    let mut world = with_officers();
    let paper = world.publish(None, b"of no sitting by batch");
    let at = |ms| Act::Schedule {
        paper,
        at: Instant(ms),
    };
    assert!(!decide(&mut world, at(1_000), Some("Asha")));
    assert!(!decide(&mut world, at(2_000), Some("Vikram")), "another time");
    assert!(!decide(&mut world, Act::Release(paper), Some("Vikram")));
    assert!(decide(&mut world, at(2_000), Some("Asha")));
    assert_eq!(
        world.state.schedule(paper).map(|row| row.at),
        Some(Instant(2_000))
    );
    assert_eq!(world.state.due_releases(Instant(1_999)), []);
    assert_eq!(world.state.due_releases(Instant(2_000)), [paper]);
    assert_eq!(
        world.refused(release(paper)),
        Rejection::TwoNeeded(paper),
        "its time has not come"
    );
    let stamped = Stamped {
        at: Instant(2_000),
        by: "schedule".into(),
        command: release(paper),
    };
    assert_eq!(world.state.apply(&stamped).outcome, Ok(Outcome::Done));
}

#[test]
fn an_approval_of_yesterday_or_of_an_officer_who_left_does_not_count() {
    let mut world = with_officers();
    assert!(!decide(&mut world, Act::Release(PAPER), Some("Asha")));
    let late = |by: &str| Stamped {
        at: Instant(APPROVAL_LIFE_MS + 1_000),
        by: "test".into(),
        command: Command::Decide {
            act: Act::Release(PAPER),
            officer: Some(by.into()),
        },
    };
    let outcome = world.state.apply(&late("Vikram")).outcome;
    assert!(
        matches!(outcome, Ok(Outcome::Decided(Decision::Waits { .. }))),
        "{outcome:?}"
    );

    let mut world = with_officers();
    assert!(!decide(&mut world, add("Meera"), Some("Asha")));
    assert!(decide(&mut world, add("Meera"), Some("Vikram")));
    assert!(!decide(&mut world, Act::Release(PAPER), Some("Meera")));
    let removal = || Act::RemoveOfficer { name: "Meera".into() };
    assert!(!decide(&mut world, removal(), Some("Asha")));
    assert!(decide(&mut world, removal(), Some("Vikram")));
    assert!(
        !decide(&mut world, Act::Release(PAPER), Some("Asha")),
        "the only approval left"
    );
}

#[test]
fn the_first_approvals_token_is_the_new_officers() {
    let mut world = with_officers();
    assert!(!decide(&mut world, add("Meera"), Some("Asha")));
    let other = Act::AddOfficer {
        name: "Meera".into(),
        token_hash: Hash::ZERO,
    };
    assert!(decide(&mut world, other, Some("Vikram")));
    let meera = world.state.officers().find(|row| row.name == "Meera").cloned();
    assert_eq!(meera.map(|row| row.token_hash), Some(Hash::blake3(b"Meera")));
    let taken = refused(&mut world, add("ASHA"), Some("Asha"));
    assert_eq!(taken, Rejection::OfficerNameTaken("ASHA".into()));
}

#[test]
fn a_withdrawn_paper_stays_so_and_every_district_that_has_it_learns_it() {
    let mut world = World::ready();
    let before = world.state.revision();
    let withdraw = || Act::Withdraw {
        paper: PAPER,
        reason: "two items are misprinted".into(),
    };
    assert!(decide(&mut world, withdraw(), None));
    assert_eq!(world.refused(release(PAPER)), Rejection::Withdrawn(PAPER));
    assert_eq!(refused(&mut world, withdraw(), None), Rejection::Withdrawn(PAPER));
    let news = world.state.feed(MUMBAI, before, 100);
    assert!(matches!(
        news.iter().map(|entry| &entry.document).collect::<Vec<_>>()[..],
        [Document::Withdrawal(withdrawal)] if withdrawal.reason.contains("misprinted")
    ));
    assert_eq!(world.state.feed(PUNE, before, 100), []);
    let planned = Command::PlanSitting {
        sitting: sitting(vec![PUNE]),
        versions: protocol::gate::VersionRange::default(),
    };
    assert_eq!(world.refused(planned), Rejection::Withdrawn(PAPER));
}

#[test]
fn a_check_value_and_a_withdrawal_reach_a_district_that_gets_the_paper_later() {
    let mut world = World::ready();
    let check = protocol::feed::KeyCheck {
        paper: PAPER,
        commitment: protocol::shares::commitment(PAPER, &KEY),
    };
    world.apply(Command::SetCheck(check));
    let before = world.state.revision();
    world.apply(Command::PlanSitting {
        sitting: sitting(vec![PUNE]),
        versions: protocol::gate::VersionRange::default(),
    });
    let keys: Vec<DocumentKey> = world
        .state
        .feed(PUNE, before, 100)
        .iter()
        .map(|entry| entry.document.key())
        .collect();
    let expected = [
        DocumentKey::Check(PAPER),
        DocumentKey::Paper(PAPER),
        DocumentKey::Sitting(SittingId(2)),
    ];
    assert_eq!(keys, expected);
    let mut revisions: Vec<Revision> = world
        .state
        .feed_index(PUNE)
        .into_iter()
        .map(|(revision, _)| revision)
        .collect();
    revisions.sort_unstable();
    revisions.dedup();
    assert_eq!(revisions.len(), world.state.feed_index(PUNE).len());
}

fn appoint(name: &str, secret: &[u8]) -> Act {
    Act::AppointOfficer {
        name: name.into(),
        secret_hash: Hash::blake3(secret),
    }
}

#[test]
fn two_approvals_of_an_officer_name_the_same_secret() {
    let mut world = with_officers();
    assert!(!decide(&mut world, appoint("Meera", b"Asha's own"), Some("Asha")));
    assert!(!decide(&mut world, appoint("Meera", b"Meera's"), Some("Vikram")));
    assert_eq!(world.state.officers().count(), 2);
    assert!(decide(&mut world, appoint("Meera", b"Meera's"), Some("Asha")));
    let meera = world.state.officers().find(|row| row.name == "Meera").cloned();
    assert_eq!(meera.map(|row| row.token_hash), Some(Hash::blake3(b"Meera's")));
    let taken = refused(&mut world, appoint("Ravi", b"Meera's"), Some("Asha"));
    assert_eq!(taken, Rejection::OfficerSecretTaken("Meera".into()));
    let operators = refused(&mut world, appoint("Ravi", b"ops"), Some("Asha"));
    assert_eq!(operators, Rejection::OperatorsToken);
}

#[test]
fn shares_are_dealt_to_as_many_as_both_said() {
    let mut world = with_officers();
    let deal = |officers, need| Act::DealShares {
        paper: PAPER,
        officers,
        need,
    };
    assert!(!decide(&mut world, deal(5, 3), Some("Asha")));
    assert!(!decide(&mut world, deal(2, 2), Some("Vikram")));
    assert!(decide(&mut world, deal(5, 3), Some("Vikram")));
}

#[test]
fn the_last_two_officers_stay() {
    let mut world = with_officers();
    let dismiss = |name: &str| Act::DismissOfficer { name: name.into() };
    let stays = refused(&mut world, dismiss("Vikram"), Some("Asha"));
    assert_eq!(stays, Rejection::TwoOfficersStay("Vikram".into()));
    // An older log may hold what was possible then, and gives what it gave then.
    let removal = || Act::RemoveOfficer {
        name: "Vikram".into(),
    };
    assert!(!decide(&mut world, removal(), Some("Asha")));
    assert!(decide(&mut world, removal(), Some("Vikram")));
}

fn pending(world: &World, at: i64) -> Vec<String> {
    world
        .state
        .pending_requests(Instant(at))
        .map(crate::ApprovalRow::id)
        .collect()
}

fn approve(request: &str, officer: &str) -> Command {
    Command::ApproveRequest {
        request: request.into(),
        officer: officer.into(),
    }
}

#[test]
fn an_id_approves_the_request_that_was_read_and_no_later_one() {
    let mut world = with_officers();
    let withdraw = |reason: &str| Act::Withdraw {
        paper: PAPER,
        reason: reason.into(),
    };
    decide(&mut world, withdraw("misprint"), Some("Asha"));
    let first = pending(&world, 0).remove(0);
    let reject = |officer: &str| Command::RejectRequest {
        request: first.clone(),
        officer: officer.into(),
        reason: "no".into(),
    };
    assert_eq!(
        world.refused(approve(&first, "Asha")),
        Rejection::SameOfficer("Asha".into())
    );
    for command in [approve(&first, "Ravi"), reject("Ravi")] {
        assert_eq!(world.refused(command), Rejection::UnknownOfficer("Ravi".into()));
    }
    world.apply(reject("Asha"));
    decide(&mut world, withdraw("leak"), Some("Asha"));
    assert_eq!(
        world.refused(approve(&first, "Vikram")),
        Rejection::UnknownRequest(first)
    );
    world.apply(approve(&pending(&world, 0)[0], "Vikram"));
    assert_eq!(world.state.withdrawal(PAPER).unwrap().reason, "leak");
    assert!(pending(&world, 0).is_empty());
}

#[test]
fn only_what_can_still_be_approved_is_pending() {
    let mut world = with_officers();
    let schedule = Act::Schedule {
        paper: PAPER,
        at: Instant(500),
    };
    for act in [schedule, Act::Release(PAPER), add("Ravi")] {
        assert!(!decide(&mut world, act, Some("Asha")));
    }
    let counts = [499, 500, 500 + APPROVAL_LIFE_MS].map(|at| pending(&world, at).len());
    assert_eq!(counts, [2, 1, 0]);
}
