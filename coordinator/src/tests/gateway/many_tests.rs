//! A district's link and bundle after years of examiners' tests. For 20,000 tests, run
//! `PARIKSHA_FULL=1 PARIKSHA_TESTS_VERBOSE=1 tests/run unit coordinator many_tests`.

use bytes::Bytes;
use cluster::raft::Centre;
use protocol::{
    exam::batch_of,
    feed::{DocumentKey, HeldDocument, KeyCheck},
    hash::Hash,
    ids::{DistrictId, ItemNo, PaperId, PaperRef, PaperVersion},
    outline::{ItemOutline, Outline, ResponseKind},
    time::Instant,
    wire::centre::{FeedMessage, Open},
};
use state::{
    AccessChange, Act, Command, NewSitting, Profile, SubjectCommand,
    exam::ExamSettings,
    examiners::{ExaminerCommand, ExaminerId, NewTest, Side, TestOptions},
    retirement::RetirementCommand,
};
use tokio::time::Instant as Since;

use super::steps::{Linked, open, receive};

const PUNE: DistrictId = DistrictId(1);

async fn give(centre: &Centre, commands: Vec<Command>) {
    for command in commands {
        centre.propose("years", command).await.unwrap();
    }
}

async fn add_examiner(centre: &Centre) -> ExaminerId {
    let profile = Profile {
        name: "Esha".into(),
        ..Profile::default()
    };
    let act = Act::Access(AccessChange::AddAccount(profile));
    give(centre, vec![Command::Decide { act, officer: None }]).await;
    centre.read(|state| {
        let found = state.accounts().find(|one| one.profile.name == "Esha");
        ExaminerId(found.unwrap().number)
    })
}

/// Returns the commands that make a test with its own paper and two batches, which were held in 1970.
fn past_test(owner: ExaminerId, number: u32) -> Vec<Command> {
    let name = format!("test-{number}");
    let own = |command| Command::Subject(SubjectCommand::Examiners(command));
    // The board's paper has the number 1.
    let paper = PaperRef {
        paper: PaperId(number + 2),
        version: PaperVersion(1),
    };
    let batch = |opens: i64| {
        cluster::samples::plan(NewSitting {
            title: "Batch".into(),
            paper,
            opens: Instant(opens),
            closes: Instant(opens + 10_000),
            duration_ms: 5000,
            districts: vec![PUNE],
            batch: batch_of(&name),
            order_secret: Hash::ZERO,
        })
    };
    let create = NewTest {
        name: name.clone(),
        settings: ExamSettings {
            title: "Quiz".into(),
            board: "Board".into(),
            report_before_minutes: 0,
        },
        owner,
        district: PUNE,
        options: TestOptions::default(),
    };
    let side = ExaminerCommand::OwnBlob(Hash::blake3(name.as_bytes()), Side::Examiner(owner));
    let mut commands = vec![own(ExaminerCommand::Create(create)), own(side)];
    commands.extend(seal(paper, &name));
    commands.extend([batch(0), batch(100_000)]);
    commands
}

fn seal(paper: PaperRef, sealed: &str) -> [Command; 3] {
    let (blob, total) = (Hash::blake3(sealed.as_bytes()), sealed.len() as u32);
    let (no, kind) = (ItemNo(1), ResponseKind::Choice { options: 4 });
    let put = Command::PutBlob {
        hash: blob,
        offset: 0,
        total,
        bytes: Bytes::copy_from_slice(sealed.as_bytes()),
    };
    let publish = Command::PublishPaper {
        paper: None,
        title: "Sealed".into(),
        blob,
        bytes: total,
        outline: Outline {
            paper,
            items: [(no, ItemOutline { no, kind })].into(),
        },
        wrapped_key: vec![7; 60],
        wrapped_answer_key: vec![8; 60],
    };
    let commitment = Hash::ZERO;
    [put, publish, Command::SetCheck(KeyCheck { paper, commitment })]
}

/// Follows the feed until it is up to date. Returns the documents that were sent, and the keys that the centre lacks.
async fn follow(link: &link::Connection, held: Vec<HeldDocument>) -> (Vec<HeldDocument>, Vec<DocumentKey>) {
    let mut feed = open(link, Open::Follow(held)).await;
    let (mut sent, mut gone) = (Vec::new(), Vec::new());
    loop {
        match receive(&mut feed).await {
            FeedMessage::Instead(entry) | FeedMessage::Entry(entry) => sent.push(HeldDocument::of(&entry)),
            FeedMessage::Gone(keys) => gone = keys,
            FeedMessage::AsOf(_) => {}
            FeedMessage::UpToDate(_) => return (sent, gone),
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_and_a_bundle_do_not_grow_with_past_tests() {
    let is_full = std::env::var("PARIKSHA_FULL").is_ok_and(|value| value == "1");
    let (rounds, each) = if is_full { (200, 100) } else { (4, 10) };
    let Linked { cluster, link, .. } = Linked::start().await;
    let centre = cluster.running.centre().clone();
    let (owner, mut first_bytes) = (add_examiner(&centre).await, None);
    for round in 0..rounds {
        let begun = Since::now();
        for number in round * each..(round + 1) * each {
            give(&centre, past_test(owner, number)).await;
        }
        let made = begun.elapsed();
        let (held, _) = follow(&link, Vec::new()).await;
        let is_notice = |one: &&HeldDocument| matches!(one.key, DocumentKey::Test(_));
        assert_eq!(held.iter().filter(is_notice).count(), each as usize);
        let review = SubjectCommand::Retirement(RetirementCommand::Review(PUNE));
        give(&centre, vec![Command::Subject(review)]).await;

        let begun = Since::now();
        let (sent, gone) = follow(&link, held).await;
        let linked = begun.elapsed();
        assert!(gone.is_empty(), "retired tests look lost: {gone:?}");
        assert!(sent.iter().any(|one| one.key == DocumentKey::RetiredTests));

        let file = cluster.path(&format!("bundle-{round}"));
        let out = file.display().to_string();
        assert_eq!(
            cluster.ctl(&["district", "bundle", "Pune", "--out", &out]).await,
            0
        );
        let bytes = std::fs::metadata(&file).unwrap().len();
        // Greater revisions take a few more bytes, and one test would take over a thousand.
        assert!(bytes <= *first_bytes.get_or_insert(bytes) + 1024);
        let tests = (round + 1) * each;
        println!(
            "{tests} tests: the last {each} took {made:?}, a link {linked:?}, and a bundle has {bytes} bytes"
        );
    }
    drop(centre);
    cluster.stop().await;
}
