//! Venues with their own nodes: what each site's feed holds, and what follows when nodes come and go.

mod changes;
mod deliveries;
mod places;
mod stage;

use ::exams::{Patch, Venue, VenueHall};
use protocol::{
    exam::{ExamId, batch_of},
    feed::{Document, DocumentKey, FormerTokenKey},
    gate::VersionRange,
    ids::Revision,
    site::{Site, rehash},
    wire::join::Newcomer,
};

use super::*;
use crate::{
    SubjectCommand,
    subjects::{
        exam::{Entry, ExamCommand, ExamSettings},
        sites::{InvitedNode, SiteCommand, VenueInvitation},
        venues::VenueCommand,
    },
};

const HOUR: i64 = 3_600_000;
const EXAM_SITTING: SittingId = SittingId(2);

fn sites(command: SiteCommand) -> Command {
    Command::Subject(SubjectCommand::Sites(command))
}

fn site(venue: &str) -> Site {
    Venue::site_named(MUMBAI, venue)
}

fn seat(id: u32, venue: &str) -> Command {
    let patch = Patch {
        name: Some(format!("Asha {id}")),
        preferences: Some(vec![MUMBAI]),
        venue: Some(venue.into()),
        hall: Some("Lab".into()),
        seat: Some(id.to_string()),
        ..Patch::default()
    };
    let entry = Entry {
        id: CandidateId(id),
        code_hash: Some(Hash([id as u8; 32])),
        patch,
    };
    Command::Subject(SubjectCommand::Exam(ExamCommand::Register(
        ExamId::of("tet"),
        vec![entry],
    )))
}

fn invite(venue: &str, names: &[&str]) -> Command {
    let node = |name: &&str| InvitedNode {
        name: (*name).into(),
        host: None,
        secret_hash: Hash::blake3(name.as_bytes()),
    };
    sites(SiteCommand::Invite(VenueInvitation {
        district: MUMBAI,
        venue: venue.into(),
        nodes: names.iter().map(node).collect(),
        expires: Instant(1000),
    }))
}

fn join(node: u32, secret: &str, host: &str) -> Command {
    Command::AdmitSharingPrivate {
        newcomer: Newcomer::Node(NodeId(node)),
        secret_hash: Hash::blake3(secret.as_bytes()),
        link_address: format!("{host}:7"),
        public_url: format!("https://{host}:8"),
        signing_key: [node as u8; 32],
        at: Instant(5),
        https_names: Vec::new(),
    }
}

fn remove(node: u32) -> Command {
    Command::RemoveNode {
        node: NodeId(node),
        token_key: Hash::ZERO,
    }
}

/// Mumbai's node 1 has joined before the upgrade. Candidate 11 is seated at A and 12 at B, for a sitting that opens in `hours`.
fn world(hours: i64) -> World {
    let mut world = World::ready();
    world.apply(join(1, "Mumbai", "10.0.0.1"));
    world.apply(Command::FinishUpgrade { level: 9 });
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    world.apply(Command::Subject(SubjectCommand::Exam(ExamCommand::Create(
        "tet".into(),
        settings,
    ))));
    let venues = ["A", "B", "C"].map(|name| Venue {
        district: MUMBAI,
        name: name.into(),
        address: String::new(),
        halls: vec![VenueHall {
            name: "Lab".into(),
            seats: 50,
            accessible: true,
        }],
    });
    world.apply(Command::Subject(SubjectCommand::Venues(VenueCommand::Put(
        venues.into(),
    ))));
    world.apply(seat(11, "A"));
    world.apply(seat(12, "B"));
    let sitting = NewSitting {
        opens: Instant(hours * HOUR),
        closes: Instant((hours + 1) * HOUR),
        duration_ms: HOUR as u32,
        batch: batch_of("tet"),
        paper: world.publish(None, b"tet"),
        ..sitting(vec![MUMBAI])
    };
    let versions = VersionRange::default();
    world.apply(Command::PlanSitting { sitting, versions });
    world.apply(sites(SiteCommand::SetSecret(Hash([7; 32]))));
    world
}

fn documents(world: &World, site: Site, after: Revision) -> Vec<Document> {
    let entries = world.state.feed(site, after, usize::MAX);
    entries.into_iter().map(|entry| entry.document).collect()
}

fn entrants(world: &World, site: Site) -> Vec<u32> {
    let pages = documents(world, site, Revision(0))
        .into_iter()
        .filter_map(|one| match one {
            Document::Entrants(page) => Some(page.entrants),
            _ => None,
        });
    pages.flatten().map(|one| one.candidate.id.0).collect()
}

fn token_keys(world: &World, site: Site) -> (Hash, Vec<FormerTokenKey>) {
    let Some(Document::District(district)) = world.state.document(site, DocumentKey::District) else {
        panic!("no district");
    };
    match world.state.document(site, DocumentKey::FormerKeys) {
        Some(Document::FormerKeys(former)) => (district.token_key, former.keys),
        _ => (district.token_key, Vec::new()),
    }
}

#[test]
fn a_venue_takes_its_candidates_from_the_district_while_it_has_nodes() {
    let mut world = world(100);
    assert_eq!(entrants(&world, MUMBAI.into()), [11, 12]);
    world.apply(invite("a", &["a-1", "a-2"]));
    assert_eq!(
        [site(""), site("A")].map(|site| entrants(&world, site)),
        [[12], [11]]
    );
    let removal = VenueCommand::Remove(MUMBAI, "A".into());
    let refused = world.refused(Command::Subject(SubjectCommand::Venues(removal)));
    assert!(refused.to_string().contains("has its own exam servers"));

    world.apply(seat(12, "A"));
    assert_eq!(
        (entrants(&world, site("")), entrants(&world, site("A"))),
        (vec![], vec![11, 12])
    );
    assert_eq!(State::restore(world.disk.clone()).unwrap(), world.state);

    world.apply(remove(3));
    assert!(world.state.has_own_nodes(site("A")));
    world.apply(remove(4));
    assert_eq!(
        (entrants(&world, site("")), entrants(&world, site("A"))),
        (vec![11, 12], vec![])
    );
    assert_eq!(State::restore(world.disk.clone()).unwrap(), world.state);
}

#[test]
fn a_venues_feed_has_no_key_name_or_node_of_another_site() {
    let mut world = world(100);
    world.apply(Command::SetTelephoneKey(MUMBAI, Hash([5; 32])));
    for (venue, name, node) in [("A", "a-1", 3), ("B", "b-1", 4)] {
        world.apply(invite(venue, &[name]));
        // Each school has this private address.
        world.apply(join(node, name, "192.168.1.11"));
    }
    let cluster = world.state.cluster().unwrap().clone();
    let mut keys = vec![cluster.token_key, Hash([5; 32]), token_keys(&world, site("")).0];
    for (venue, id, node) in [("A", 11, 3), ("B", 12, 4)] {
        let (mut code_key, mut code_hash) = (None, None);
        for document in documents(&world, site(venue), Revision(0)) {
            match document {
                Document::District(district) => keys.push(district.token_key),
                Document::TelephoneKey(key) => keys.push(key),
                Document::Site(info) => code_key = Some(info.code_key),
                Document::Entrants(page) => code_hash = Some(page.entrants[0].candidate.code_hash),
                Document::Directory(all) => assert!(all.nodes.iter().map(|one| one.id.0).eq([node])),
                Document::Sitting(sitting) => assert_eq!(sitting.id, EXAM_SITTING),
                Document::Roster(_) | Document::FormerKeys(_) => panic!("{document:?}"),
                _ => {}
            }
        }
        assert_eq!(
            code_hash,
            Some(rehash(&code_key.unwrap(), CandidateId(id), Hash([id as u8; 32])))
        );
        keys.extend(code_key);
    }
    assert_eq!(
        keys.iter().collect::<std::collections::BTreeSet<_>>().len(),
        9,
        "{keys:?}"
    );
}

#[test]
fn a_node_that_joins_or_leaves_changes_no_other_sites_feed() {
    let mut world = world(100);
    world.apply(invite("A", &["a-1"]));
    world.apply(invite("B", &["b-1", "b-2"]));
    let before = world.state.revision();
    world.apply(join(4, "b-1", "b.example"));
    world.apply(remove(4));
    for other in [site("A"), site(""), PUNE.into()] {
        assert_eq!(documents(&world, other, before), []);
    }
    assert_ne!(documents(&world, site("B"), before), []);
}

#[test]
fn a_host_name_belongs_to_one_site() {
    let mut world = world(100);
    world.apply(invite("A", &["a-1"]));
    world.apply(invite("B", &["b-1"]));
    world.apply(join(3, "a-1", "a.example"));
    let refused = world.refused(join(4, "b-1", "a.example"));
    assert!(matches!(refused, Rejection::HostOfNode { .. }), "{refused}");
    assert!(
        world
            .refused(invite("A", &["b-1"]))
            .to_string()
            .contains("another place")
    );
}

#[test]
fn a_running_node_gets_an_exam_with_its_first_candidate() {
    let mut world = world(100);
    world.apply(invite("C", &["c-1"]));
    let is_of_exam = |one: &Document| {
        matches!(
            one,
            Document::Sitting(_) | Document::Paper(_) | Document::Entrants(_)
        )
    };
    assert!(!documents(&world, site("C"), Revision(0)).iter().any(is_of_exam));
    let before = world.state.revision();
    world.apply(seat(13, "C"));
    // They share one revision, so they come together however few are asked for.
    let came = world.state.feed(site("C"), before, 1);
    assert_eq!(came.iter().filter(|entry| is_of_exam(&entry.document)).count(), 3);
}

#[test]
fn each_site_has_the_gate_of_its_own_candidates() {
    let mut world = world(100);
    world.apply(invite("A", &["a-1"]));
    let all: Vec<_> = world
        .state
        .sites_of(world.state.sitting(EXAM_SITTING).unwrap())
        .collect();
    assert_eq!(all, [site(""), site("A")]);
    for (site, id) in all.into_iter().zip([12, 11]) {
        let gate = world.state.due_gate(EXAM_SITTING, site).unwrap();
        assert_eq!(
            gate.accommodations,
            protocol::gate::extra_times_hash([(CandidateId(id), 0)].into_iter())
        );
        world.apply(sites(SiteCommand::SetGates(vec![(site, gate.clone())])));
        assert_eq!(world.state.due_gate(EXAM_SITTING, site), None);
        assert!(documents(&world, site, Revision(0)).contains(&Document::Gate(gate)));
    }
}

#[test]
fn tokens_from_before_the_upgrade_and_before_each_removal_stay_good_for_who_sits() {
    let mut world = world(0);
    let shared = world.state.cluster().unwrap().token_key;
    let (first, former) = token_keys(&world, site(""));
    assert_ne!(first, shared);
    assert!(former.iter().map(|one| one.key).eq([shared]) && former[0].until >= Instant(2 * HOUR));
    assert_eq!(token_keys(&world, PUNE.into()).1, [], "no node of Pune had it");

    world.apply(invite("A", &["a-1", "a-2"]));
    let mut held = Vec::new();
    for (node, name) in [(3, "a-1"), (4, "a-2")] {
        world.apply(join(node, name, name));
        held.push(token_keys(&world, site("A")).0);
        world.apply(remove(node));
    }
    world.apply(invite("A", &["a-3"]));
    let (current, former) = token_keys(&world, site("A"));
    assert!(!held.contains(&current));
    assert!(
        former.iter().map(|one| one.key).eq(held) && former.iter().all(|one| one.until >= Instant(2 * HOUR))
    );
    assert_eq!(token_keys(&world, site("")).0, first);
}

#[test]
fn hall_codes_change_after_a_removal_but_not_near_a_sitting() {
    for (hours, is_near) in [(11, true), (13, false)] {
        let mut world = world(hours);
        world.apply(invite("A", &["a-1", "a-2"]));
        world.apply(join(3, "a-1", "a-1"));
        let printed = world.state.telephone_key(site("A")).unwrap();
        world.apply(remove(3));
        assert_eq!(world.state.telephone_key(site("A")), Some(printed));
        let renew = sites(SiteCommand::RenewHallKey(site("A")));
        if is_near {
            assert_eq!(world.state.due_hall_keys(Instant(100)), []);
            assert_eq!(world.state.due_hall_keys(Instant(13 * HOUR)), [site("A")]);
            world.refused(renew);
        } else {
            let before = world.state.revision();
            world.apply(renew);
            let key = world.state.telephone_key(site("A")).unwrap();
            assert_ne!(key, printed);
            assert_eq!(
                documents(&world, site("A"), before),
                [Document::TelephoneKey(key)]
            );
            assert_eq!(world.state.due_hall_keys(Instant(100)), []);
        }
    }
}

#[test]
fn an_engineer_cannot_take_a_released_sitting_from_a_venue_but_can_replace_its_nodes() {
    let mut world = world(0);
    world.apply(invite("A", &["a-1"]));
    world.apply(join(3, "a-1", "a-1"));
    let paper = world.state.sitting(EXAM_SITTING).unwrap().paper;
    world.apply(Command::Release { paper, key: [1; 32] });
    assert!(
        world
            .refused(invite("B", &["b-1"]))
            .to_string()
            .contains("its paper is released")
    );
    world.apply(invite("C", &["c-1"]));
    world.apply(remove(3));
    world.apply(invite("A", &["a-1"]));
    assert_eq!(entrants(&world, site("A")), [11]);
}
