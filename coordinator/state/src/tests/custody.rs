//! What one person must not do alone during an exam: hold all shares of a key, or remove a district's last node.

use protocol::{exam::batch_of, role::Role, wire::join::Newcomer};

use super::*;
use crate::{
    AccessChange, Act, Credentials, Decision, Profile, SubjectCommand,
    subjects::{
        departures::{Departure, DepartureCommand},
        exam::{ExamCommand, ExamSettings},
        shares::{NewDealing, ShareCommand},
    },
};

const HOUR: i64 = 3_600_000;
const NODE: NodeId = NodeId(1);

fn by(officer: &str, act: &Act) -> Command {
    Command::Decide {
        act: act.clone(),
        officer: Some(officer.into()),
    }
}

fn alone(act: Act) -> Command {
    Command::Decide { act, officer: None }
}

fn both(world: &mut World, act: &Act) {
    world.apply(by("Asha", act));
    let outcome = world.apply(by("Balu", act));
    assert!(matches!(outcome, Outcome::Decided(Decision::Done { .. })));
}

fn activate(world: &mut World, name: &str) {
    world.apply(Command::SetCredentials {
        name: name.into(),
        generation: world.state.account(name).unwrap().generation,
        credentials: Credentials {
            password_hash: "x".into(),
            wrapped_totp: None,
        },
    });
}

fn join(world: &mut World, node: u32, secret: &[u8]) {
    world.apply(Command::UseJoin {
        newcomer: Newcomer::Node(NodeId(node)),
        secret_hash: Hash::blake3(secret),
        link_address: format!("10.0.0.{node}:7"),
        public_url: format!("https://10.0.0.{node}:8"),
        signing_key: [node as u8; 32],
        at: Instant(5),
    });
}

/// Mumbai's only node has joined, and three people have activated their accounts. [`PAPER`] has a sitting without an exam.
fn without_officers() -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    join(&mut world, 1, b"Mumbai");
    for name in ["Chitra", "Dev", "Esha"] {
        world.apply(alone(Act::Access(AccessChange::AddAccount(Profile {
            name: name.into(),
            roles: [Role::Viewer].into(),
            ..Profile::default()
        }))));
        activate(&mut world, name);
    }
    world
}

fn appoint(world: &mut World) {
    for name in ["Asha", "Balu"] {
        world.apply(alone(Act::AppointOfficer {
            name: name.into(),
            secret_hash: Hash::blake3(name.as_bytes()),
        }));
    }
}

fn with_officers() -> World {
    let mut world = without_officers();
    appoint(&mut world);
    world
}

/// An exam with a sitting of two hours in Mumbai. Returns its paper.
fn plan_exam(world: &mut World, opens: i64) -> PaperRef {
    let paper = world.publish(None, b"of the exam");
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    let create = ExamCommand::Create("tet".into(), settings);
    world.apply(Command::Subject(SubjectCommand::Exam(create)));
    world.apply(Command::CreateSitting(NewSitting {
        paper,
        opens: Instant(opens),
        closes: Instant(opens + 2 * HOUR),
        batch: batch_of("tet"),
        ..sitting(vec![MUMBAI])
    }));
    paper
}

fn openly(paper: PaperRef) -> Act {
    Act::DealShares {
        paper,
        officers: 3,
        need: 2,
    }
}

fn deal(paper: PaperRef, holders: &[&str], need: u8) -> Act {
    Act::Subject(SubjectCommand::Shares(ShareCommand::Deal(NewDealing {
        paper,
        holders: holders.iter().map(ToString::to_string).collect(),
        need,
    })))
}

fn fetch(paper: PaperRef, dealing: u32, account: &str) -> Command {
    Command::Subject(SubjectCommand::Shares(ShareCommand::Fetch {
        paper,
        dealing,
        account: account.into(),
    }))
}

fn remove(node: NodeId) -> Command {
    Command::RemoveNode {
        node,
        token_key: Hash([9; 32]),
    }
}

fn ask(asker: &str, key: u8) -> Command {
    Command::Subject(SubjectCommand::Departures(DepartureCommand::Ask {
        departure: Departure {
            node: NODE,
            token_key: Hash([key; 32]),
        },
        asker: asker.into(),
    }))
}

fn waiting(world: &World) -> Vec<String> {
    let requests = world.state.pending_requests(Instant(1000));
    requests.map(crate::ApprovalRow::id).collect()
}

fn approve(world: &World, officer: &str) -> Command {
    Command::ApproveRequest {
        request: waiting(world).remove(0),
        officer: officer.into(),
    }
}

#[test]
fn only_a_paper_outside_exams_is_dealt_to_one_officer_and_that_is_remembered() {
    let mut world = with_officers();
    let paper = plan_exam(&mut world, 48 * HOUR);
    for act in [openly(paper), Act::Deal(paper)] {
        let why = world.refused(by("Asha", &act)).to_string();
        assert!(why.contains("belongs to exam tet"), "{why}");
    }
    world.apply(by("Asha", &openly(PAPER)));
    assert!(!world.state.was_dealt_openly(PAPER));
    world.apply(by("Balu", &openly(PAPER)));
    assert!(world.state.was_dealt_openly(PAPER));
    both(&mut world, &deal(paper, &["Chitra", "Dev"], 2));
    assert!(!world.state.was_dealt_openly(paper));

    let mut world = without_officers();
    let paper = plan_exam(&mut world, 48 * HOUR);
    world.apply(alone(openly(paper)));
    assert!(world.state.was_dealt_openly(paper));
}

#[test]
fn dealings_of_earlier_versions_are_found_in_the_audit_log() {
    for levels in [&[6, 9][..], &[6, 7, 9], &[8, 9]] {
        let mut world = World::ready();
        let asked = world.publish(None, b"only asked for");
        appoint(&mut world);
        world.apply(Command::FinishUpgrade { level: levels[0] });
        both(&mut world, &openly(PAPER));
        world.apply(by("Asha", &openly(asked)));
        world.apply(Command::RejectRequest {
            request: waiting(&world).remove(0),
            officer: "Balu".into(),
            reason: "no".into(),
        });
        assert!(
            !world.state.was_dealt_openly(PAPER),
            "older coordinators write no row"
        );
        for level in &levels[1..] {
            world.apply(Command::FinishUpgrade { level: *level });
        }
        let found = [PAPER, asked].map(|paper| world.state.was_dealt_openly(paper));
        assert_eq!(found, [true, false], "{levels:?}");
    }
}

#[test]
fn two_officers_name_distinct_holders_and_only_those_fetch() {
    let mut world = with_officers();
    let paper = plan_exam(&mut world, 48 * HOUR);
    for (holders, need, why) in [
        (&["Chitra", "chi tra"][..], 2, "named twice"),
        (&["Chitra", "Asha"], 2, "must activate"),
        (&["Chitra", "Nobody"], 2, "Nobody"),
        (&["Chitra", "Dev"], 1, "other numbers"),
        (&["Chitra", "Dev"], 3, "other numbers"),
    ] {
        let said = world.refused(by("Asha", &deal(paper, holders, need))).to_string();
        assert!(said.contains(why), "{said}");
    }
    let act = deal(paper, &["chitra", "Dev"], 2);
    assert_eq!(world.refused(alone(act.clone())), Rejection::OfficerNeeded);
    world.apply(by("Asha", &act));
    world.refused(fetch(paper, 1, "Chitra"));
    world.apply(by("Balu", &act));
    for stranger in ["Balu", "Esha"] {
        world.refused(fetch(paper, 1, stranger));
    }
    for _ in 0..2 {
        world.apply(fetch(paper, 1, "Chitra"));
    }
    let entries = world.state.audit_from(1);
    assert_eq!(entries.filter(|one| one.operation == "fetch share").count(), 2);

    both(&mut world, &deal(paper, &["Dev", "Esha"], 2));
    world.refused(fetch(paper, 2, "Chitra"));
    world.refused(fetch(paper, 1, "Dev"));
    world.apply(fetch(paper, 2, "Dev"));
    let fetchers: Vec<_> = world.state.share_fetchers().collect();
    assert_eq!(fetchers, [(paper, "Chitra"), (paper, "Dev")]);

    let reason = "leaked".into();
    both(&mut world, &Act::Withdraw { paper, reason });
    assert_eq!(
        world.refused(fetch(paper, 2, "Esha")),
        Rejection::Withdrawn(paper)
    );
}

#[test]
fn a_reset_forfeits_the_share_and_a_new_password_does_not() {
    let mut world = with_officers();
    both(&mut world, &deal(PAPER, &["Chitra", "Dev", "Esha"], 2));
    world.apply(by("Asha", &deal(PAPER, &["Chitra", "Dev"], 2)));
    both(
        &mut world,
        &Act::Access(AccessChange::ResetAccount("chitra".into())),
    );
    both(
        &mut world,
        &Act::Access(AccessChange::EditAccount(Profile {
            name: "Esha".into(),
            roles: [Role::Officer].into(),
            ..Profile::default()
        })),
    );
    for name in ["Chitra", "Dev", "Esha"] {
        activate(&mut world, name);
    }
    for name in ["Chitra", "Esha"] {
        let why = world.refused(fetch(PAPER, 1, name)).to_string();
        assert!(why.contains("was reset"), "{why}");
    }
    world.apply(Command::SignOut("Dev".into()));
    world.apply(fetch(PAPER, 1, "Dev"));
    assert_eq!(waiting(&world), [""; 0], "it named the account as it was before");

    both(&mut world, &deal(PAPER, &["Chitra", "Dev"], 2));
    world.apply(fetch(PAPER, 2, "Chitra"));
}

#[test]
fn the_last_node_of_a_district_in_an_exam_leaves_only_with_another_persons_approval() {
    let mut world = with_officers();
    plan_exam(&mut world, 0);
    world.refused(remove(NODE));
    world.apply(ask("Asha", 1));
    world.apply(ask("Asha", 2));
    assert_eq!(waiting(&world).len(), 1);
    let own = approve(&world, "Asha");
    assert_eq!(world.refused(own), Rejection::SameOfficer("Asha".into()));
    world.apply(Command::RejectRequest {
        request: waiting(&world).remove(0),
        officer: "Balu".into(),
        reason: "they sit".into(),
    });

    world.apply(ask("Dev", 3));
    world.refused(approve(&world, "Esha"));
    assert!(world.state.member_node(NODE).is_some());
    world.apply(approve(&world, "Asha"));
    assert!(world.state.has_left(NODE) && waiting(&world).is_empty());
    assert_eq!(world.state.cluster().unwrap().token_key, Hash([3; 32]));
}

#[test]
fn a_node_counts_as_another_once_it_has_joined() {
    let mut world = with_officers();
    plan_exam(&mut world, 0);
    world.apply(Command::MakeJoin {
        newcomer: NewNewcomer::NewNode {
            name: "Mumbai-2".into(),
            district: MUMBAI,
        },
        secret_hash: Hash::blake3(b"second"),
        expires: Instant(1000),
    });
    world.refused(remove(NODE));
    join(&mut world, 3, b"second");
    world.apply(remove(NODE));
    world.refused(remove(NodeId(3)));
}

#[test]
fn one_engineer_removes_it_without_an_exam_or_officers_and_on_other_days() {
    with_officers().apply(remove(NODE));

    let mut world = without_officers();
    plan_exam(&mut world, 0);
    world.apply(remove(NODE));

    let mut world = with_officers();
    plan_exam(&mut world, 48 * HOUR);
    let needs = [23, 24, 49, 50, 51].map(|hour| {
        let removal = Command::RemoveNode {
            node: NODE,
            token_key: Hash::ZERO,
        };
        world.state.approval_needed(&removal, "ops", Instant(hour * HOUR))
            == Ok(crate::Needs::OfficerForLastNode)
    });
    assert_eq!(needs, [false, true, true, true, false]);
    world.apply(remove(NODE));
}
