//! What the gateway's tests do again and again: a prepared cluster, a whole exam, streams.

use std::{collections::BTreeMap, time::Duration};

use bytes::Bytes;
use cluster::keys::authority;
use link::{CertificateAuthority, FramedStream, Identity, PeerName, PrivateKey, Validity};
use protocol::{
    checkpoint::Checkpoint,
    digest,
    epoch::Epoch,
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, PaperId, PaperRef, PaperVersion, ResponseSeq,
        SittingId,
    },
    record::{Event, Submission, SubmittedBy},
    response::Response,
    time::Instant,
    watermark::Watermark,
    wire::centre::{BlobAnswer, Counts, Down, Open, Refusal, Report, Up},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

use crate::harness::{Cluster, LONG, Node};

pub(super) const PAPER: &str = "kind,key,stem,a,b,c,marks,penalty\n\
    choice,B,Capital of Maharashtra?,Pune,Mumbai,Nashik,2,0.5\n\
    choices,A;C,Rivers?,Godavari,Sahyadri,Krishna,2,0\n\
    number,3.5,Seven halves?,,,,1,0\n";

const HOUR_MS: i64 = 3_600_000;

/// One row of a CSV file, by column.
pub(super) type Row = BTreeMap<String, String>;

pub(super) async fn send<T: Serialize>(stream: &mut FramedStream, message: &T) {
    stream.send_message(message).await.unwrap();
}

pub(super) async fn receive<T: DeserializeOwned>(stream: &mut FramedStream) -> T {
    tokio::time::timeout(LONG, stream.recv_message())
        .await
        .expect("an answer in time")
        .unwrap()
        .unwrap()
}

pub(super) async fn open(link: &link::Connection, open: Open) -> FramedStream {
    let mut stream = link.open().await.unwrap();
    send(&mut stream, &open).await;
    stream
}

pub(super) async fn ship(stream: &mut FramedStream, node: &Node, frames: Vec<Bytes>) -> Down {
    send(
        stream,
        &Up::Frames {
            log: node.log,
            frames,
        },
    )
    .await;
    receive(stream).await
}

/// A cluster with the exam `tet`, its node in Pune, and the node's link. Asha and Meera are registered for sitting 1.
pub(super) struct Linked {
    pub(super) cluster: Cluster,
    pub(super) node: Node,
    pub(super) link: link::Connection,
}

impl Linked {
    /// The sitting is open, and its paper is sealed.
    pub(super) async fn start() -> Self {
        Self::start_named(&[]).await
    }

    /// Like [`Self::start`], and the ops API has these names too.
    pub(super) async fn start_named(names: &[&str]) -> Self {
        Self::prepare(Cluster::start_named(names).await, 0, async |_| ()).await
    }

    /// The sitting is over, so the exam can be closed.
    pub(super) async fn over() -> Self {
        Self::over_with_seats(async |_| ()).await
    }

    /// Like [`Self::over`], and `seat` runs before the sitting is planned, because its end fixes the seats.
    pub(super) async fn over_with_seats(seat: impl AsyncFnOnce(&Cluster)) -> Self {
        Self::prepare(Cluster::start().await, 5, seat).await
    }

    async fn prepare(cluster: Cluster, hours_ago: i64, seat: impl AsyncFnOnce(&Cluster)) -> Self {
        cluster
            .run_all(&["district add Pune", "district add Nagpur"])
            .await;
        create(&cluster, "tet", PAPER).await;
        register(&cluster, "tet", &[(27_001, "Asha"), (27_002, "Meera")]).await;
        seat(&cluster).await;
        plan_sitting(&cluster, "tet", hours_ago).await;
        let token = cluster.node_token("pune-1", "Pune").await;
        let node = cluster.join_node(&token).await.unwrap();
        assert_eq!(
            (node.joined.name.as_str(), node.joined.coordinators.len()),
            ("pune-1", 1)
        );
        let link = cluster.link(&node.identity).await.unwrap();
        Self { cluster, node, link }
    }

    /// Ships one frame for each list of records.
    pub(super) async fn deliver(&mut self, records: impl IntoIterator<Item = Vec<(AttemptKey, Event)>>) {
        let frames = records
            .into_iter()
            .map(|some| self.node.frame(some).bytes().clone())
            .collect();
        let answer = ship(&mut open(&self.link, Open::Ship).await, &self.node, frames).await;
        assert!(matches!(answer, Down::Delivered { .. }), "{answer:?}");
    }
}

/// A further node that has joined; gives its link.
pub(super) async fn joined(cluster: &Cluster, name: &str, district: &str) -> link::Connection {
    let token = cluster.node_token(name, district).await;
    let node = cluster.join_node(&token).await.unwrap();
    cluster.link(&node.identity).await.unwrap()
}

/// Why frames were refused.
pub(super) fn refused(answer: Down) -> Refusal {
    match answer {
        Down::Refused { reason, .. } => reason,
        other => panic!("not refused: {other:?}"),
    }
}

/// Waits until the page of metrics has this line.
pub(super) async fn until_shown(cluster: &Cluster, line: &str) {
    let line = format!("pariksha_coordinator_{line}");
    let url = format!("{}/metrics", cluster.context.urls[0]);
    let mut page = String::new();
    let shown = async {
        while !page.lines().any(|shown| shown == line) {
            let request = cluster.http().get(&url).bearer_auth(&cluster.context.token);
            page = request.send().await.unwrap().text().await.unwrap();
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let in_time = tokio::time::timeout(LONG, shown).await.is_ok();
    assert!(in_time, "{line} does not come to stand in\n{page}");
}

/// Creates an exam with the next paper and one sitting in Pune, which opened `hours_ago` for two hours.
pub(super) async fn plan(cluster: &Cluster, exam: &str, paper: &str, hours_ago: i64) {
    create(cluster, exam, paper).await;
    plan_sitting(cluster, exam, hours_ago).await;
}

async fn create(cluster: &Cluster, exam: &str, paper: &str) {
    let create = format!("exam create {exam} --title {}", exam.to_uppercase());
    let import = format!("paper import {} --title Sample", cluster.file("paper.csv", paper));
    cluster.run_all(&[&create, &import]).await;
}

async fn plan_sitting(cluster: &Cluster, exam: &str, hours_ago: i64) {
    let centre = cluster.running.centre();
    let (number, opens) = (
        centre.read(|state| state.papers().count()),
        centre.now().0 - hours_ago * HOUR_MS,
    );
    let sitting = json!({
        "exam": exam, "paper": format!("{number}v1"), "title": "Morning", "districts": ["Pune"],
        "opens": opens, "closes": opens + 2 * HOUR_MS, "duration_ms": HOUR_MS,
    });
    cluster.post::<Value>("sittings", sitting).await;
}

/// Registers people in Pune by number and name. Each roll number is `R` and the number's last digit.
pub(super) async fn register(cluster: &Cluster, exam: &str, people: &[(u32, &str)]) {
    let entry = |(number, name): &(u32, &str)| {
        let patch = json!({ "name": name, "roll": format!("R{}", number % 10), "preferences": [1] });
        json!({ "number": number, "access_code": protocol::roster::access_code(rand::random()), "patch": patch })
    };
    let entries = json!({ "entries": people.iter().map(entry).collect::<Vec<_>>() });
    cluster
        .post::<Value>(&format!("exams/{exam}/registrations"), entries)
        .await;
}

pub(super) fn rows(file: impl AsRef<std::path::Path>) -> Vec<Row> {
    let rows = csv::Reader::from_path(file).unwrap().into_deserialize();
    rows.map(Result::unwrap).collect()
}

/// Returns a closed exam's results, as `exam results` writes them.
pub(super) async fn results(cluster: &Cluster, exam: &str) -> Vec<Row> {
    let out = cluster.path(&format!("results-{}.csv", rand::random::<u64>()));
    assert_eq!(
        cluster
            .run(&format!("exam results {exam} --out {}", out.display()))
            .await,
        0
    );
    rows(out)
}

/// Returns a table of a closed sitting, as `sitting export` writes it.
pub(super) async fn table(cluster: &Cluster, sitting: u32, name: &str) -> Vec<Row> {
    let out = cluster.path(&format!("sitting-{}", rand::random::<u64>()));
    assert_eq!(
        cluster
            .run(&format!("sitting export {sitting} --out {}", out.display()))
            .await,
        0
    );
    rows(out.join(format!("{name}.csv")))
}

pub(super) fn paper() -> PaperRef {
    PaperRef {
        paper: PaperId(1),
        version: PaperVersion(1),
    }
}

pub(super) fn attempt() -> AttemptKey {
    AttemptKey {
        sitting: SittingId(1),
        candidate: CandidateId(27_001),
    }
}

/// One candidate's whole exam: a changed answer, a right multiple choice, a wrong number, the submission.
pub(super) fn exam() -> (Vec<(AttemptKey, Event)>, Hash) {
    let epoch = Epoch::first(DeviceTag(5));
    let answered = |item, seq, response| Event::Answered {
        item: ItemNo(item),
        epoch,
        seq: ResponseSeq(seq),
        response: Some(response),
        marked: false,
        late: false,
    };
    let right = Response::Choice(OptionId(2));
    let rivers = Response::Choices([OptionId(1), OptionId(3)].into());
    let number = Response::Number("3.4".into());
    let kept = [(ItemNo(1), &right), (ItemNo(2), &rivers), (ItemNo(3), &number)];
    let digest = digest::of_responses(kept);
    let submission = Submission {
        id: [9; 16],
        by: SubmittedBy::Candidate,
        digest,
        answered: 3,
    };
    let events = vec![
        Event::Started {
            epoch,
            paper: paper(),
            deadline: Instant(3_600_000),
        },
        answered(1, 1, Response::Choice(OptionId(1))),
        answered(1, 2, right.clone()),
        answered(2, 3, rivers.clone()),
        answered(3, 4, number.clone()),
        Event::Submitted(submission),
    ];
    (
        events.into_iter().map(|event| (attempt(), event)).collect(),
        digest,
    )
}

pub(super) async fn report(stream: &mut FramedStream, node: &Node, head: Watermark) {
    let checkpoint = Checkpoint {
        log: node.log,
        head,
        at: Instant(1),
    }
    .sign(&node.signing);
    let counts = Counts {
        acknowledged: 4,
        ..Counts::default()
    };
    let report = Report {
        checkpoint,
        lag_ms: 0,
        asked_ms: 77,
        counts,
        version: "test".into(),
    };
    send(stream, &Up::Report(report)).await;
    let answer = receive::<Down>(stream).await;
    assert!(
        matches!(answer, Down::Time { asked_ms: 77, now } if now.0 > 1_600_000_000_000),
        "{answer:?}"
    );
}

pub(super) fn foreign_identity() -> Identity {
    let now = authority::system_time(Instant(daemon::Clock::wall_ms(&daemon::SystemClock)));
    let ca = CertificateAuthority::generate("other", now).unwrap();
    let key = PrivateKey::generate().unwrap();
    let request = key.signing_request().unwrap();
    let certificate = ca
        .issue(PeerName::Node(1), &request, Validity::leaf(now))
        .unwrap();
    Identity::new(&certificate, key, ca.certificate_pem()).unwrap()
}

/// Fetches a blob in two goes, as after a break.
pub(super) async fn fetch(link: &link::Connection, hash: Hash) -> Vec<u8> {
    let mut bytes = Vec::new();
    for offset in [0, 10] {
        bytes.truncate(offset as usize);
        let mut stream = open(link, Open::Blob { hash, offset }).await;
        while let BlobAnswer::Chunk(chunk) = receive(&mut stream).await {
            bytes.extend_from_slice(&chunk);
        }
    }
    bytes
}
