//! Nodes that leave and nodes that move.

use protocol::{
    feed::{Document, DocumentKey, FormerTokenKey},
    wire::join::Newcomer,
};

use super::*;
use crate::AlarmKind;

const NEW_KEY: Hash = Hash([9; 32]);

fn join(node: u32, secret: &[u8]) -> Command {
    Command::UseJoin {
        newcomer: Newcomer::Node(NodeId(node)),
        secret_hash: Hash::blake3(secret),
        link_address: format!("10.0.0.{node}:7"),
        public_url: format!("https://10.0.0.{node}:8"),
        signing_key: [node as u8; 32],
        at: Instant(5),
    }
}

fn remove(node: u32) -> Command {
    Command::RemoveNode {
        node: NodeId(node),
        token_key: NEW_KEY,
    }
}

fn token(name: &str) -> Command {
    Command::MakeJoin {
        newcomer: NewNewcomer::NewNode {
            name: name.into(),
            district: MUMBAI,
        },
        secret_hash: Hash::blake3(b"again"),
        expires: Instant(1000),
    }
}

#[test]
fn a_node_that_left_is_nobody_and_its_name_is_free() {
    let mut world = World::ready();
    world.apply(join(1, b"Mumbai"));
    let frames = chain(log(1), &[vec![started(1)], vec![answered(1, 1, 1, 2)]]);
    world.deliver(&[&frames[0]]);
    world.apply(remove(1));
    assert_eq!(world.apply(remove(1)), Outcome::Done, "the answer was lost");
    assert!(world.state.has_left(NodeId(1)) && world.state.member_node(NodeId(1)).is_none());
    assert_eq!(world.state.directory().nodes, []);
    assert_eq!(world.refused(join(1, b"Mumbai")), Rejection::JoinUnknown);
    let again = world.apply(token("Mumbai-1"));
    assert_eq!(
        again,
        Outcome::Join(Newcomer::Node(NodeId(3))),
        "never the old number"
    );
    // What it wrote is its own still, and what comes now is pointed out.
    let effects = world.deliver(&[&frames[1]]);
    assert_eq!(effects.alarms[0].kind, AlarmKind::AfterRemoval);
    assert_eq!(world.state.watermark(&log(1)).sequence, Sequence(2));
    assert_eq!(world.refused(remove(77)), Rejection::UnknownNode(NodeId(77)));
    // One that never joined is forgotten.
    world.apply(remove(2));
    assert!(world.state.node(NodeId(2)).is_none() && !world.state.has_left(NodeId(2)));
}

#[test]
fn who_sits_keeps_their_token_when_its_key_is_replaced() {
    let mut world = World::ready();
    world.apply(join(1, b"Mumbai"));
    let before = world.state.revision();
    world.apply(remove(1));
    let learnt = world.state.feed(PUNE, before, 10);
    let keys: Vec<DocumentKey> = learnt.iter().map(|entry| entry.document.key()).collect();
    let expected = [
        DocumentKey::FormerKeys,
        DocumentKey::District,
        DocumentKey::Directory,
    ];
    assert_eq!(keys, expected);
    let (Document::FormerKeys(former), Document::District(district)) =
        (&learnt[0].document, &learnt[1].document)
    else {
        panic!("{learnt:?}")
    };
    assert_eq!(district.token_key, NEW_KEY);
    // The sitting closes at 10,000, and whoever began then has 5,000.
    let until = Instant(15_000);
    let key = Hash::blake3(b"token");
    assert_eq!(former.keys, [FormerTokenKey { key, until }]);
}

#[test]
fn a_node_that_moved_is_found_at_its_new_place_unless_that_is_anothers() {
    let mut world = World::ready();
    world.apply(join(1, b"Mumbai"));
    world.apply(join(2, b"Pune"));
    let to = |host: &str| Command::MoveNode {
        node: NodeId(1),
        link_address: format!("{host}:7"),
        public_url: format!("https://{host}:8"),
        https_names: vec![host.to_owned()],
    };
    assert!(matches!(
        world.refused(to("10.0.0.2")),
        Rejection::HostOfNode { .. }
    ));
    world.apply(to("10.9.9.9"));
    let nodes = world.state.directory().nodes;
    assert_eq!(
        (nodes[0].link_address.as_str(), nodes[0].signing_key),
        ("10.9.9.9:7", [1; 32])
    );
    assert_eq!(nodes[0].candidate_url, "https://10.9.9.9:8");
    world.apply(remove(1));
    assert_eq!(world.refused(to("10.9.9.9")), Rejection::UnknownNode(NodeId(1)));
}
