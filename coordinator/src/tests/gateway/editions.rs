//! Signed editions of answer sheets that a restored centre hears of from its nodes.

use cluster::keys::cluster_key::ClusterKey;
use exams::edition::{Edition, Heads};
use ops_api::{AlarmKind, Status};
use protocol::{
    exam::{ExamId, SignedEdition},
    feed::{Document, DocumentKey, HeldDocument},
    hash::Hash,
    ids::Revision,
    time::Instant,
    wire::centre::{FeedMessage, Open},
};
use state::{
    Command, SubjectCommand,
    closings::{ClosingCommand, Signature},
    exam::{ExamCommand, ExamSettings},
};

use super::steps::{Linked, open, receive};
use crate::harness::Cluster;

fn held(edition: SignedEdition) -> HeldDocument {
    HeldDocument {
        key: DocumentKey::Edition(edition),
        revision: Revision(0),
        hash: [0; 8],
    }
}

fn genuine(cluster: &Cluster, name: &str, number: u32) -> SignedEdition {
    let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
    let exam = ExamId::of(name);
    SignedEdition::new(exam, number, key.edition_mac(exam, number))
}

async fn alarms(cluster: &Cluster) -> Vec<(Option<String>, u32)> {
    let status: Status = cluster.get("status").await;
    let lost = status
        .alarm_details
        .into_iter()
        .filter_map(|alarm| match alarm.kind {
            AlarmKind::ClosingLost { exam, edition } => Some((exam, edition)),
            _ => None,
        });
    lost.collect()
}

async fn give(cluster: &Cluster, command: SubjectCommand) {
    let centre = cluster.running.centre();
    centre.propose("test", Command::Subject(command)).await.unwrap();
}

/// The commands of `exam take-back`, for an edition without sheets.
async fn take_back(cluster: &Cluster, named: SignedEdition) {
    let edition = Edition {
        number: named.number,
        at: Instant(1),
        by: "ops".into(),
        sittings: [].into(),
        exception: None,
        heads: Heads::default(),
        audit_entries: 0,
        audit_hash: Hash::ZERO,
    };
    let sign = ClosingCommand::Sign {
        exam: named.exam,
        number: named.number,
        writes: 0,
        signature: Signature {
            proof: String::new(),
            root: Hash::ZERO,
            mac: named.mac,
        },
        sat: [].into(),
    };
    for command in [ClosingCommand::TakeBack(named.exam, edition, String::new()), sign] {
        give(cluster, SubjectCommand::Closing(command)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_proves_a_lost_closing_and_cannot_invent_one() {
    let Linked { cluster, link, .. } = Linked::start().await;
    let (first, second) = (genuine(&cluster, "tet-1", 1), genuine(&cluster, "tet-1", 2));
    // Exams are noted in the order of their ids, so a forged one would be noted before the genuine one.
    let forged = [
        SignedEdition::new(first.exam, 9, second.mac),
        SignedEdition::new(ExamId(0), 1, first.mac),
    ];
    let named = [second, first].into_iter().chain(forged).map(held);
    let _feed = open(&link, Open::Follow(named.collect())).await;
    cluster.until(|state| state.lost_edition(first.exam)).await;
    assert_eq!(alarms(&cluster).await, [(None, 2)]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_closing_is_an_alarm_and_bars_another_until_it_is_taken_back() {
    let Linked { cluster, link, .. } = Linked::start().await;
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    let create = ExamCommand::Create("tet-1".into(), settings);
    give(&cluster, SubjectCommand::Exam(create)).await;
    let named = genuine(&cluster, "tet-1", 1);
    let mut feed = open(&link, Open::Follow(vec![held(named)])).await;
    cluster.until(|state| state.lost_edition(named.exam)).await;
    assert_eq!(alarms(&cluster).await, [(Some("tet-1".to_owned()), 1)]);
    let centre = cluster.running.centre();
    let closing = centre.read(|state| state.check_close(named.exam, &[].into(), Instant(1)));
    assert!(closing.unwrap_err().to_string().contains("take the closing back"));

    take_back(&cluster, named).await;
    loop {
        if let FeedMessage::Entry(entry) | FeedMessage::Instead(entry) = receive(&mut feed).await
            && let Document::Edition(notice) = entry.document
        {
            assert_eq!(notice.edition, named);
            break;
        }
    }
    assert_eq!(alarms(&cluster).await, []);
    cluster.stop().await;
}
