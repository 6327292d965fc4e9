use protocol::{
    feed::NodeEntry,
    history::{History, HistoryId},
    ids::KeyVersion,
    wire::join::Newcomer,
};

use super::*;
use crate::{SubjectCommand, histories::HistoryCommand, model::bounds::UPLOADS_MAX};

fn join(newcomer: Newcomer, secret: &[u8], key: u8, at: i64) -> Command {
    Command::UseJoin {
        newcomer,
        secret_hash: Hash::blake3(secret),
        link_address: "127.0.0.1:7".into(),
        public_url: "https://127.0.0.1:8".into(),
        signing_key: [key; 32],
        at: Instant(at),
    }
}

#[test]
fn nothing_happens_before_the_cluster_is_initialised_and_it_is_initialised_once() {
    let mut world = World::empty();
    assert_eq!(
        world.refused(Command::AddDistrict { name: "x".into() }),
        Rejection::NotInitialised
    );
    world.apply(init("Maharashtra"));
    assert_eq!(world.apply(init("Maharashtra")), Outcome::Done);
    assert!(matches!(
        world.refused(init("Goa")),
        Rejection::AlreadyInitialised { .. }
    ));
}

#[test]
fn a_join_token_works_once_in_time_and_again_only_for_the_same_newcomer() {
    let mut world = World::ready();
    let node = Newcomer::Node(NodeId(1));
    assert_eq!(world.refused(join(node, b"guess", 1, 5)), Rejection::JoinUnknown);
    assert_eq!(
        world.refused(join(Newcomer::Node(NodeId(50)), b"Mumbai", 1, 5)),
        Rejection::JoinUnknown
    );
    assert_eq!(
        world.refused(join(node, b"Mumbai", 1, 1001)),
        Rejection::JoinExpired
    );
    let joined = Outcome::Joined {
        newcomer: node,
        name: "Mumbai-1".into(),
        district: MUMBAI,
    };
    assert_eq!(world.apply(join(node, b"Mumbai", 1, 5)), joined);
    assert_eq!(
        world.apply(join(node, b"Mumbai", 1, 6)),
        joined,
        "the answer was lost"
    );
    assert_eq!(world.refused(join(node, b"Mumbai", 2, 6)), Rejection::JoinUsed);
    assert_eq!(world.state.directory().nodes.len(), 1);
}

#[test]
fn a_node_that_the_centre_forgot_is_taken_back_under_its_own_number() {
    let mut world = World::ready();
    let entry = |id: u32, key: u8| NodeEntry {
        id: NodeId(id),
        name: "Mumbai-1".into(),
        district: MUMBAI,
        link_address: "127.0.0.1:7".into(),
        candidate_url: "https://127.0.0.1:8".into(),
        signing_key: [key; 32],
    };
    let back = |entry| Command::TakeBack { entry };
    assert_eq!(world.apply(back(entry(9, 1))), Outcome::Done);
    let known = world.state.node(NodeId(9)).unwrap();
    assert_eq!(known.name, "Mumbai-1 (9)", "another is planned under its name");
    assert_eq!(world.apply(back(entry(9, 1))), Outcome::Done, "said twice");
    assert_eq!(world.refused(back(entry(9, 2))), Rejection::JoinUsed);
    let lost = NodeEntry {
        district: DistrictId(77),
        ..entry(10, 1)
    };
    assert!(matches!(world.refused(back(lost)), Rejection::UnknownDistrict(_)));
    let next = world.apply(Command::MakeJoin {
        newcomer: NewNewcomer::NewNode {
            name: "Mumbai-2".into(),
            district: MUMBAI,
        },
        secret_hash: Hash::blake3(b"next"),
        expires: Instant(1000),
    });
    assert_eq!(
        next,
        Outcome::Join(Newcomer::Node(NodeId(10))),
        "nobody gets its number"
    );
}

#[test]
fn a_restored_centre_gives_no_new_node_the_id_of_a_lost_one() {
    const JANUARY_2027: Instant = Instant(1_798_761_600_000);
    let subject = |command| Command::Subject(SubjectCommand::Histories(command));
    for (level, first, district_of_lost) in [(12, 1, MUMBAI), (13, 31_536_001, PUNE)] {
        let mut world = World::empty();
        world.apply(init("Maharashtra"));
        world.apply(Command::FinishUpgrade { level });
        for name in ["Mumbai", "Pune"] {
            world.apply(Command::AddDistrict { name: name.into() });
        }
        let history = History::new(HistoryId(5), JANUARY_2027);
        world.apply(subject(HistoryCommand::Restore(CoordinatorId(1), history)));
        for id in [first, first + 1] {
            let invited = world.apply(Command::MakeJoin {
                newcomer: NewNewcomer::NewNode {
                    name: format!("Mumbai-{id}"),
                    district: MUMBAI,
                },
                secret_hash: Hash::ZERO,
                expires: Instant(1000),
            });
            assert_eq!(invited, Outcome::Join(Newcomer::Node(NodeId(id))));
        }
        world.apply(subject(HistoryCommand::NoteLostNode(NodeId(1), PUNE, [7; 32])));
        assert_eq!(world.state.node(NodeId(1)).unwrap().district, district_of_lost);
    }
}

#[test]
fn a_planned_node_keeps_its_id_under_a_new_token_and_a_joined_ones_name_is_taken() {
    let mut world = World::ready();
    let again = |secret: &[u8]| Command::MakeJoin {
        newcomer: NewNewcomer::NewNode {
            name: "Mumbai-1".into(),
            district: MUMBAI,
        },
        secret_hash: Hash::blake3(secret),
        expires: Instant(1000),
    };
    let node = Newcomer::Node(NodeId(1));
    assert_eq!(world.apply(again(b"second")), Outcome::Join(node));
    assert_eq!(world.refused(join(node, b"Mumbai", 1, 5)), Rejection::JoinUnknown);
    world.apply(join(node, b"second", 1, 5));
    assert_eq!(
        world.refused(again(b"third")),
        Rejection::NodeNameTaken("Mumbai-1".into())
    );
}

#[test]
fn every_coordinator_gets_a_new_id_and_a_removed_one_never_returns() {
    let mut world = World::ready();
    let token = || Command::MakeJoin {
        newcomer: NewNewcomer::NewCoordinator,
        secret_hash: Hash::ZERO,
        expires: Instant(9),
    };
    world.apply(coordinator(1, "127.0.0.1:1"));
    assert_eq!(
        world.apply(token()),
        Outcome::Join(Newcomer::Coordinator(CoordinatorId(2)))
    );
    assert_eq!(
        world.apply(token()),
        Outcome::Join(Newcomer::Coordinator(CoordinatorId(3)))
    );
    world.apply(coordinator(7, "127.0.0.1:7"));
    assert_eq!(
        world.apply(token()),
        Outcome::Join(Newcomer::Coordinator(CoordinatorId(8)))
    );
    world.apply(Command::RemoveCoordinator { id: CoordinatorId(7) });
    assert_eq!(
        world.refused(coordinator(7, "x:1")),
        Rejection::CoordinatorRemoved(CoordinatorId(7))
    );
    assert_eq!(world.state.directory().coordinators.len(), 1);
}

#[test]
fn a_bad_import_changes_nothing() {
    let mut world = World::ready();
    let import = |candidates| Command::ImportCandidates { candidates };
    let twice = world.refused(import(vec![candidate(9, MUMBAI), candidate(9, PUNE)]));
    assert_eq!(twice, Rejection::CandidateTwice(CandidateId(9)));
    let nowhere = world.refused(import(vec![candidate(9, MUMBAI), candidate(10, DistrictId(9))]));
    assert_eq!(nowhere, Rejection::UnknownDistrict(DistrictId(9)));
    let many = (0..501).map(|id| candidate(100 + id, MUMBAI)).collect();
    assert!(matches!(world.refused(import(many)), Rejection::TooMany { .. }));
    let mut long = candidate(9, MUMBAI);
    long.name = "अ".repeat(200);
    assert!(matches!(
        world.refused(import(vec![long])),
        Rejection::TooLong { .. }
    ));
}

#[test]
fn a_blob_is_put_in_order_resumed_and_checked() {
    let mut world = World::ready();
    assert_eq!(
        world.refused(piece(b"abcdef", 3, b"def")),
        Rejection::BlobOffset {
            expected: 0,
            given: 3
        }
    );
    let held = |received, complete| Outcome::Blob { received, complete };
    assert_eq!(world.apply(piece(b"abcdef", 0, b"abc")), held(3, false));
    assert_eq!(world.apply(piece(b"abcdef", 0, b"abc")), held(3, false));
    assert!(matches!(
        world.refused(piece(b"abcdef", 3, b"defg")),
        Rejection::BlobLength { .. }
    ));
    assert_eq!(world.state.blob(&Hash::blake3(b"abcdef")), None, "not whole");
    assert_eq!(world.apply(piece(b"abcdef", 3, b"def")), held(6, true));
    let hash = Hash::blake3(b"abcdef");
    assert_eq!(world.state.blob(&hash).unwrap(), "abcdef");
}

#[test]
fn a_blob_with_another_hash_is_dropped_and_uploads_are_bounded() {
    let mut world = World::ready();
    world.apply(piece(b"abcdef", 0, b"abc"));
    let effects = world.try_apply(piece(b"abcdef", 3, b"xyz"));
    assert!(matches!(effects.outcome, Err(Rejection::BlobHash(_))));
    assert_eq!(
        world.apply(piece(b"abcdef", 0, b"abc")),
        Outcome::Blob {
            received: 3,
            complete: false
        }
    );
    for number in 0..UPLOADS_MAX {
        world.apply(piece(format!("blob {number}").as_bytes(), 0, b"b"));
    }
    assert!(matches!(
        world.refused(piece(b"abcdef", 3, b"def")),
        Rejection::BlobOffset { expected: 0, .. }
    ));
    replay::stands_after_a_restart(&world);
}

#[test]
fn a_paper_is_published_under_the_name_it_was_sealed_as() {
    let mut world = World::ready();
    let lost_race = publication(PAPER, None, b"sealed");
    let second = PaperRef {
        paper: PaperId(2),
        version: PaperVersion(1),
    };
    assert_eq!(
        world.refused(lost_race),
        Rejection::PaperRef {
            expected: second,
            given: PAPER
        }
    );
    assert!(matches!(
        world.refused(publication(second, None, b"not put")),
        Rejection::BlobMissing(_)
    ));
    let next = PaperRef {
        paper: PaperId(1),
        version: PaperVersion(2),
    };
    assert_eq!(world.publish(Some(PaperId(1)), b"sealed again"), next);
    assert_eq!(world.publish(None, b"other"), second);
}

#[test]
fn a_release_is_repeated_freely_but_never_with_another_key() {
    let mut world = World::ready();
    let release = |key| Command::Release {
        paper: PAPER,
        key: [key; 32],
    };
    world.apply(release(3));
    let revision = world.state.revision();
    world.apply(release(3));
    assert_eq!(world.state.revision(), revision);
    assert_eq!(world.refused(release(4)), Rejection::ReleasedOtherwise(PAPER));
}

#[test]
fn a_corrected_key_is_a_new_version_and_the_old_one_stays() {
    let mut world = World::ready();
    let corrected = Command::CorrectKey {
        paper: PAPER,
        wrapped_answer_key: vec![5],
    };
    assert_eq!(world.apply(corrected), Outcome::Key(KeyVersion(2)));
    assert_eq!(
        world.state.answer_key(PAPER, KeyVersion(1)).unwrap().wrapped,
        vec![8; 60]
    );
    assert_eq!(world.state.answer_key(PAPER, KeyVersion(2)).unwrap().wrapped, [5]);
}

#[test]
fn a_sitting_that_cannot_be_is_refused_with_the_reason() {
    let mut world = World::ready();
    let mut refuse = |change: &dyn Fn(&mut NewSitting)| {
        let mut new = sitting(vec![MUMBAI]);
        change(&mut new);
        world.refused(Command::CreateSitting(new))
    };
    assert_eq!(refuse(&|new| new.closes = new.opens), Rejection::SittingWindow);
    assert_eq!(refuse(&|new| new.duration_ms = 0), Rejection::SittingDuration(0));
    assert_eq!(refuse(&|new| new.districts.clear()), Rejection::SittingDistricts);
    assert_eq!(
        refuse(&|new| new.districts.push(MUMBAI)),
        Rejection::SittingDistricts
    );
    assert_eq!(
        refuse(&|new| new.districts = vec![DistrictId(9)]),
        Rejection::UnknownDistrict(DistrictId(9))
    );
    assert!(matches!(
        refuse(&|new| new.paper.version = PaperVersion(9)),
        Rejection::UnknownPaperVersion(_)
    ));
}

#[test]
fn the_audit_says_who_did_what_and_no_secret() {
    let mut world = World::ready();
    world.apply(Command::Release {
        paper: PAPER,
        key: [0xab; 32],
    });
    let entry = world.state.audit.lines.values().next_back().unwrap();
    assert_eq!(
        (entry.by.as_str(), entry.what.as_str()),
        ("test", "release paper")
    );
    let shown = format!(
        "{:?} {:?}",
        world.history,
        world.state.audit.lines.values().collect::<Vec<_>>()
    );
    assert!(!shown.contains("171, 171") && !shown.contains("abab"));
}

fn admit(newcomer: Newcomer, secret: &[u8], host: &str) -> Command {
    Command::Admit {
        newcomer,
        secret_hash: Hash::blake3(secret),
        link_address: format!("{host}:7411"),
        public_url: format!("https://{host}:8443"),
        signing_key: [1; 32],
        at: Instant(5),
        https_names: vec!["localhost".into(), host.into()],
    }
}

#[test]
fn a_name_belongs_to_the_first_district_that_has_it_and_is_judged_when_the_join_is_applied() {
    let mut world = World::ready();
    let (mumbai, pune) = (Newcomer::Node(NodeId(1)), Newcomer::Node(NodeId(2)));
    world.apply(admit(mumbai, b"Mumbai", "exam.example"));
    let refused = world.refused(admit(pune, b"Pune", "EXAM.example"));
    assert!(
        matches!(&refused, Rejection::HostOfNode { node, .. } if node == "Mumbai-1"),
        "{refused}"
    );
    world.apply(coordinator(1, "centre.example:7400"));
    let names = vec!["ops.example".into()];
    world.apply(Command::NoteHosts {
        coordinator: CoordinatorId(1),
        names,
    });
    for host in ["centre.example", "ops.example"] {
        let refused = world.refused(admit(pune, b"Pune", host));
        assert!(
            matches!(refused, Rejection::HostOfCoordinator { .. }),
            "{refused}"
        );
    }
    world.apply(Command::RemoveCoordinator { id: CoordinatorId(1) });
    world.apply(admit(pune, b"Pune", "ops.example"));
    replay::stands_after_a_restart(&world);
}

#[test]
fn joins_of_an_earlier_version_are_replayed_as_they_were() {
    let mut world = World::ready();
    world.apply(join(Newcomer::Node(NodeId(1)), b"Mumbai", 1, 5));
    // The same addresses in another district: that was taken then.
    world.apply(join(Newcomer::Node(NodeId(2)), b"Pune", 2, 5));
    assert_eq!(world.state.directory().nodes.len(), 2);
}

fn admit_sharing(newcomer: Newcomer, secret: &[u8], host: &str) -> Command {
    Command::AdmitSharingPrivate {
        newcomer,
        secret_hash: Hash::blake3(secret),
        link_address: format!("{host}:7411"),
        public_url: format!("https://{host}"),
        signing_key: [1; 32],
        at: Instant(5),
        https_names: vec![host.into()],
    }
}

fn move_sharing(node: NodeId, host: &str) -> Command {
    Command::MoveSharingPrivate {
        node,
        link_address: format!("{host}:7411"),
        public_url: format!("https://{host}"),
        https_names: vec![host.into()],
    }
}

#[test]
fn districts_share_private_addresses_and_nothing_else() {
    let mut world = World::ready();
    world.apply(admit_sharing(
        Newcomer::Node(NodeId(1)),
        b"Mumbai",
        "192.168.1.11",
    ));
    world.apply(admit_sharing(Newcomer::Node(NodeId(2)), b"Pune", "192.168.1.11"));
    for exclusive in ["exam.example", "203.0.113.7", "[2001:db8::7]"] {
        world.apply(move_sharing(NodeId(1), exclusive));
        let refused = world.refused(move_sharing(NodeId(2), exclusive));
        assert!(matches!(refused, Rejection::HostOfNode { .. }), "{refused}");
        assert!(!refused.is_for_private_address(), "{refused}");
    }
    for node in [NodeId(1), NodeId(2)] {
        world.apply(move_sharing(node, "[fd00::11]"));
    }
    world.apply(coordinator(1, "10.0.0.1:7400"));
    let refused = world.refused(move_sharing(NodeId(2), "10.0.0.1"));
    assert!(
        matches!(refused, Rejection::HostOfCoordinator { .. }),
        "{refused}"
    );
    replay::stands_after_a_restart(&world);
}

#[test]
fn the_portals_get_a_new_revision_exactly_when_the_list_of_public_exam_servers_changes() {
    use crate::portal::{Portal, PortalCommand};

    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 11 });
    let portal = Portal {
        url: "https://exam.example.org".into(),
        ca_certificate: String::new(),
        is_offline: false,
        takes_objections: false,
    };
    let set = SubjectCommand::Portal(PortalCommand::SetPortal(portal));
    world.apply(Command::Subject(set));
    let (mumbai, pune) = (NodeId(1), NodeId(2));
    let district = world.state.node(pune).unwrap().district;
    let name = "Poona".to_owned();
    for (command, listed) in [
        (
            admit_sharing(Newcomer::Node(mumbai), b"Mumbai", "m.example.org"),
            None,
        ),
        (
            Command::FinishUpgrade { level: 12 },
            Some("Mumbai https://m.example.org"),
        ),
        (admit_sharing(Newcomer::Node(pune), b"Pune", "192.168.1.11"), None),
        (move_sharing(mumbai, "m.local"), Some("")),
        (
            move_sharing(pune, "p.example.org"),
            Some("Pune https://p.example.org"),
        ),
        (
            Command::RenameDistrict { district, name },
            Some("Poona https://p.example.org"),
        ),
        (
            Command::RemoveNode {
                node: pune,
                token_key: Hash([9; 32]),
            },
            Some(""),
        ),
    ] {
        let before = world.state.board_revision();
        world.apply(command);
        let all = world.state.listed_exam_servers().into_iter();
        let all: Vec<_> = all.map(|(name, urls)| name + " " + &urls.join(" ")).collect();
        let sent = (world.state.board_revision() > before).then(|| all.join(", "));
        assert_eq!(sent.as_deref(), listed);
    }
    replay::stands_after_a_restart(&world);
}

#[test]
fn an_address_is_linked_only_from_its_approval_until_it_is_given_up() {
    use crate::portal::{Portal, PortalCommand};

    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 12 });
    world.apply(Command::Subject(SubjectCommand::Portal(
        PortalCommand::SetPortal(Portal {
            url: "https://exam.example.org".into(),
            ca_certificate: String::new(),
            is_offline: false,
            takes_objections: true,
        }),
    )));
    let (node, url) = (NodeId(1), "https://m.example.org");
    world.apply(admit_sharing(Newcomer::Node(node), b"Mumbai", "m.example.org"));
    let approval = SubjectCommand::Portal(PortalCommand::ApproveLinks([url.into()].into()));
    let approve = || Command::Decide {
        act: crate::Act::Subject(approval.clone()),
        officer: None,
    };
    for (command, is_linked, is_sent) in [
        (Command::FinishUpgrade { level: 13 }, false, true),
        (approve(), true, true),
        (move_sharing(node, "stranger.example.org"), false, true),
        (move_sharing(node, "m.example.org"), false, false),
        (approve(), true, true),
    ] {
        let before = world.state.board_revision();
        world.apply(command);
        let listed: Vec<_> = world
            .state
            .listed_exam_servers()
            .into_values()
            .flatten()
            .collect();
        assert_eq!(listed, Vec::from_iter(is_linked.then_some(url)));
        assert_eq!(world.state.board_revision() > before, is_sent);
    }
    assert_eq!(
        world.refused(Command::Subject(approval)),
        Rejection::OfficerNeeded
    );
    replay::stands_after_a_restart(&world);
}

#[test]
fn only_the_node_on_a_coordinators_machine_shares_its_address() {
    let mut world = World::ready();
    let (own, other) = (NodeId(1), NodeId(2));
    let is_refused =
        |world: &mut World, command| matches!(world.refused(command), Rejection::HostOfCoordinator { .. });
    world.apply(coordinator(1, "10.0.0.1:7400"));
    world.apply(coordinator(2, "10.0.0.2:7400"));
    let coordinator_id = CoordinatorId(1);
    world.apply(Command::NoteHosts {
        coordinator: coordinator_id,
        names: vec!["10.0.0.1".into()],
    });
    let joining = admit_sharing(Newcomer::Node(own), b"Mumbai", "10.0.0.1");
    assert!(is_refused(&mut world, joining.clone()));
    world.apply(Command::FinishUpgrade { level: 10 });
    let share = crate::lan::LanCommand::ShareMachine(own, coordinator_id);
    world.apply(Command::Subject(SubjectCommand::Lan(share)));
    world.apply(joining);
    assert!(is_refused(&mut world, move_sharing(own, "10.0.0.2")));
    let second = admit_sharing(Newcomer::Node(other), b"Pune", "10.0.0.1");
    assert!(is_refused(&mut world, second.clone()));

    // The router gives the PC another address, and the former one to another PC.
    world.apply(coordinator(1, "10.0.0.9:7400"));
    world.apply(move_sharing(own, "10.0.0.9"));
    world.apply(second);
    assert!(is_refused(&mut world, move_sharing(other, "10.0.0.9")));
    replay::stands_after_a_restart(&world);
}

#[test]
fn a_coordinator_cannot_take_a_nodes_private_address() {
    let mut world = World::ready();
    world.apply(admit_sharing(Newcomer::Node(NodeId(1)), b"Mumbai", "10.0.0.7"));
    let made = world.apply(Command::MakeJoin {
        newcomer: NewNewcomer::NewCoordinator,
        secret_hash: Hash::blake3(b"centre"),
        expires: Instant(100),
    });
    let Outcome::Join(newcomer) = made else {
        panic!("{made:?}")
    };
    let refused = world.refused(admit_sharing(newcomer, b"centre", "10.0.0.7"));
    assert!(matches!(refused, Rejection::HostOfNode { .. }), "{refused}");
    world.apply(admit_sharing(newcomer, b"centre", "10.0.0.8"));
}

#[test]
fn private_addresses_stay_exclusive_until_the_upgrade_is_finished() {
    let mut world = World::ready();
    let (mumbai, pune) = (Newcomer::Node(NodeId(1)), Newcomer::Node(NodeId(2)));
    let before = |command: Command| command.at_level(3).unwrap();
    world.apply(before(admit_sharing(mumbai, b"Mumbai", "192.168.1.11")));
    let refused = world.refused(before(admit_sharing(pune, b"Pune", "192.168.1.11")));
    assert!(refused.is_for_private_address(), "{refused}");
    world.apply(before(admit_sharing(pune, b"Pune", "192.168.1.12")));
    let refused = world.refused(before(move_sharing(NodeId(2), "192.168.1.11")));
    assert!(refused.is_for_private_address(), "{refused}");
    world.apply(move_sharing(NodeId(2), "192.168.1.11").at_level(4).unwrap());

    let oldest = admit_sharing(pune, b"Pune", "192.168.1.11").at_level(0);
    assert!(matches!(oldest, Some(Command::UseJoin { .. })), "{oldest:?}");
    assert_eq!(move_sharing(NodeId(2), "192.168.1.11").at_level(0), None);
}
