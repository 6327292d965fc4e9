//! A node without links: everything that a candidate's request meets, in a directory of its own.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};

use daemon::{CancellationToken, ManualClock, Metrics, Tasks};
use ed25519_dalek::SigningKey;
use protocol::{
    exam::{EditionNotice, Entrant, EntrantsPage, ExamId, SignedEdition, batch_of},
    feed::{Directory, District, Document, FeedEntry, NodeEntry, PaperNotice, Release},
    frame::Frame,
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DistrictId, ItemNo, NodeId, PaperId, PaperRef, PaperVersion, Revision,
        Sequence, SittingId,
    },
    openapi::Operation,
    outline::{ItemOutline, Outline, ResponseKind},
    roster::{Candidate, access_code_hash},
    sitting::Sitting,
    time::Instant,
    watermark::Watermark,
};
use reqwest::{Method, RequestBuilder, StatusCode};
use serde_json::{Value, json};

use crate::{
    attempts::{AttemptTable, Attempts, expiry},
    clock::DistrictTime,
    feed::{Feed, tests::entrant},
    http::{Backend, HttpServer, Settings, api},
    identity::renewal::Renewal,
    log::{
        self, Fold, Opened, Opening, PeerProgress,
        on_disk::{EarlierLogs, LogsOnDisk},
    },
    peers::{gossip::Gossip, presence::PresenceSync, replication::Peers},
    photos::Photos,
    service::{self, Service},
    ship::Ship,
    storage::retention::Retention,
    testbed::copies_in,
};

pub(super) const OWN: NodeId = NodeId(1);
pub(super) const OPENS: i64 = 1_700_000_000_000;
pub(super) const HOUR_MS: i64 = 3_600_000;
pub(super) const EXAM: &str = "tet";
pub(super) const CODE: &str = "ABCD-EFGH-JKLM-NPQR";
pub(super) const CANDIDATE: u32 = 27_001;
pub(super) const KEY: AttemptKey = AttemptKey {
    sitting: SittingId(1),
    candidate: CandidateId(CANDIDATE),
};
pub(super) const ELSEWHERE: &str = "https://mumbai-2.example:8443";
pub(super) const PAPER_KEY: [u8; 32] = [9; 32];

/// The bytes of the sealed paper.
pub(super) const SEALED: &[u8] = b"sealed";

const DISTRICT: DistrictId = DistrictId(1);
const GRACE: Duration = Duration::from_secs(20);

/// Where a node keeps the sealed paper.
pub(super) fn sealed_paper(directory: &Path) -> PathBuf {
    directory.join("blobs").join(Hash::blake3(SEALED).to_string())
}

/// A running node and a client of it.
pub(super) struct Node {
    pub(super) url: String,
    pub(super) clock: ManualClock,
    pub(super) feed: Feed,
    pub(super) attempts: Attempts,
    pub(super) metrics: Metrics,
    pub(super) backend: Backend,
    ship: Ship,
    time: DistrictTime,
    on_disk: LogsOnDisk,
    client: reqwest::Client,
    /// The attempt's last token, by device.
    devices: Mutex<BTreeMap<u32, String>>,
    tasks: Tasks,
    _peers: PeerProgress,
}

/// An answer, read whole.
#[derive(Debug)]
pub(super) struct Answer {
    pub(super) status: StatusCode,
    pub(super) headers: reqwest::header::HeaderMap,
    pub(super) body: Value,
}

impl Answer {
    /// The problem's slug, after its status was checked.
    pub(super) fn problem(&self, status: u16) -> &str {
        assert_eq!(self.status.as_u16(), status, "{:?}", self.body);
        assert_eq!(self.headers["content-type"], "application/problem+json");
        let slug = self.body["type"].as_str().unwrap();
        assert!(!self.body["detail"].as_str().unwrap().is_empty());
        slug.strip_prefix("urn:pariksha:problem:").unwrap()
    }

    /// The body, after it was checked that all went well.
    pub(super) fn ok(self) -> Value {
        assert_eq!(self.status, StatusCode::OK, "{:?}", self.body);
        self.body
    }
}

impl Node {
    /// A node with one sitting that is open and released.
    pub(super) async fn open(directory: &tempfile::TempDir) -> Self {
        Self::start(directory.path().to_owned(), Settings::default(), documents()).await
    }

    pub(super) async fn start(directory: PathBuf, settings: Settings, documents: Vec<Document>) -> Self {
        let clock = ManualClock::at_wall_ms(OPENS);
        let tasks = Tasks::new(CancellationToken::new());
        let time = DistrictTime::open(&directory.join("time"), Arc::new(clock.clone())).unwrap();
        let feed = Feed::open(&directory).unwrap();
        feed.store(entries(documents)).unwrap();
        std::fs::write(sealed_paper(&directory), SEALED).unwrap();
        let closing = CancellationToken::new();
        let (attempts, peers) = attempts(&directory, time.clone(), &tasks, closing.clone());
        expiry::start(
            attempts.clone(),
            &crate::attempts::Settings {
                expiry_every_ms: 20,
                ..Default::default()
            },
            &tasks,
        );
        let settings = Settings {
            plain_address: Some("127.0.0.1:0".parse().unwrap()),
            ..settings
        };
        let ship = Ship::idle(attempts.log().id());
        let on_disk = LogsOnDisk {
            own: attempts.log().into(),
            earlier: EarlierLogs::default(),
            copies: copies_in(&directory).0,
        };
        let metrics = Metrics::new("test");
        let backend = Backend::new(
            attempts.clone(),
            feed.clone(),
            ship.clone(),
            on_disk.clone(),
            Gossip::alone(),
            &metrics,
            settings.clone(),
        )
        .with_photos(Photos::at(directory.join("photos")));
        let server = HttpServer::bind_plain(&settings).await.unwrap();
        let url = format!("http://{}", server.plain_address().unwrap());
        server.start(&backend, &tasks, closing.drop_guard());
        Self {
            url,
            clock,
            feed,
            attempts,
            metrics,
            backend,
            ship,
            time,
            on_disk,
            client: reqwest::Client::builder().no_proxy().build().unwrap(),
            devices: Mutex::default(),
            tasks,
            _peers: peers,
        }
    }

    /// What the hall page and the operator port call.
    pub(super) fn service(&self, directory: &Path) -> Service {
        let deps = service::Deps {
            node: OWN,
            feed: self.feed.clone(),
            attempts: self.attempts.clone(),
            time: self.time.clone(),
            ship: self.ship.clone(),
            on_disk: self.on_disk.clone(),
            peers: Peers::default(),
            gossip: Gossip::alone(),
            retention: Retention::idle(),
            renewal: Renewal::idle(tempfile::tempdir().unwrap().path()),
            web: None,
            presence: PresenceSync::new(
                self.attempts.clone(),
                Arc::new(|_| Sequence(0)),
                self.on_disk.clone(),
            ),
            photos: Photos::at(directory.join("photos")),
            exchange: None,
            exporter: None,
        };
        Service::new(deps, self.tasks.clone())
    }

    /// The centre sends one more document.
    pub(super) fn receive(&self, document: Document) {
        let revision = Revision(self.feed.catalogue().revision.0 + 1);
        self.feed.store(vec![FeedEntry { revision, document }]).unwrap();
    }

    /// The centre sends a further exam with the candidates of sitting 1. Its only sitting has the number `id`, and the
    /// same paper, times and seats.
    pub(super) fn add_exam(&self, id: u32) {
        let (catalogue, name) = (self.feed.catalogue(), format!("exam-{id}"));
        let first = &catalogue.sittings[&SittingId(1)];
        let again = |one: &Candidate| Entrant {
            sitting: None,
            ..catalogue.entrant(ExamId::of(EXAM), one.id).unwrap().clone()
        };
        let entrants = catalogue.admitted(first).map(again).collect();
        self.receive(Document::Entrants(EntrantsPage::new(
            ExamId::of(&name),
            0,
            entrants,
        )));
        self.receive(Document::Sitting(Sitting {
            id: SittingId(id),
            title: "Other".into(),
            batch: batch_of(&name),
            ..first.clone()
        }));
    }

    /// The centre says that the sitting's exam is closed.
    pub(super) fn close_exam(&self) {
        let edition = SignedEdition::new(ExamId::of(EXAM), 1, Hash::ZERO);
        let notice = EditionNotice::new(edition, self.feed.catalogue().sittings.values());
        self.receive(Document::Edition(notice));
    }

    /// The centre says that it has this node's log up to here.
    pub(super) fn deliver(&self, sequence: u64) {
        let mark = Watermark {
            sequence: Sequence(sequence),
            hash: Hash::ZERO,
        };
        self.ship.advance_watermark(self.attempts.log().id(), mark);
    }

    pub(super) async fn stop(self) {
        let Self {
            tasks,
            client,
            backend,
            ..
        } = self;
        drop((client, backend));
        let outcome = tasks.stop(GRACE).await;
        assert!(outcome.is_clean(), "{outcome:?}");
    }

    pub(super) fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.client.request(method, format!("{}{path}", self.url))
    }

    pub(super) async fn get(&self, path: &str, token: &str) -> Answer {
        send(
            self.request(Method::GET, &format!("/api/v1/{path}"))
                .bearer_auth(token),
        )
        .await
    }

    pub(super) async fn post(&self, path: &str, token: &str, body: &Value) -> Answer {
        let request = self.request(Method::POST, &format!("/api/v1/{path}"));
        send(request.bearer_auth(token).body(body.to_string())).await
    }

    pub(super) async fn sign_in(&self, candidate: u32, code: &str) -> Answer {
        let body = json!({ "candidate": candidate, "access_code": code });
        self.post("sign-in", "", &body).await
    }

    /// Signs in and starts; gives the attempt's token.
    pub(super) async fn started(&self) -> String {
        let started = self.start_at(77).await;
        started["token"].as_str().unwrap().to_owned()
    }

    /// The token of a new sign-in.
    pub(super) async fn signed_in(&self) -> String {
        token_of(&self.sign_in(CANDIDATE, CODE).await.ok())
    }

    /// Starts at a device under the token that it has of the attempt, or signs in there and starts, or takes the attempt over
    /// with an invigilator's leave; gives the whole answer.
    pub(super) async fn start_at(&self, device: u32) -> Value {
        let kept = self.devices.lock().unwrap().get(&device).cloned();
        let token = match kept {
            Some(kept) => kept,
            None => self.signed_in().await,
        };
        // Of no use, and refused, before anybody has started.
        let _ = self.attempts.unlock(KEY).await;
        let moves = json!({ "move": true });
        let started = self.post("sittings/1/start", &token, &moves).await.ok();
        self.devices.lock().unwrap().insert(device, token_of(&started));
        started
    }
}

/// The token that an answer brings.
pub(super) fn token_of(answer: &Value) -> String {
    answer["token"].as_str().unwrap().to_owned()
}

/// Sends a request. Whatever a test provokes, the OpenAPI document must list.
pub(super) async fn send(request: RequestBuilder) -> Answer {
    let (client, request) = request.build_split();
    let request = request.unwrap();
    let (method, url) = (request.method().clone(), request.url().clone());
    let response = client.execute(request).await.unwrap();
    let (status, headers) = (response.status(), response.headers().clone());
    let text = response.text().await.unwrap();
    let answer = Answer {
        status,
        headers,
        body: serde_json::from_str(&text).unwrap_or(Value::String(text)),
    };
    assert_declared(&method, url.path(), &answer);
    answer
}

/// If the request is for a route of the API, that route declares the answer's status and the slug of its problem.
fn assert_declared(method: &Method, path: &str, answer: &Answer) {
    let is_asked = |operation: &Operation| {
        let declared = format!("{}{}", api::BASE_PATH, operation.path);
        let mut segments = declared.split('/').zip(path.split('/'));
        operation.method == method.as_str()
            && declared.matches('/').count() == path.matches('/').count()
            && segments.all(|(declared, asked)| declared == asked || declared.starts_with('{'))
    };
    let Some(operation) = api::routes().map(|route| route.operation).find(is_asked) else {
        return;
    };
    let slug = answer.body["type"]
        .as_str()
        .and_then(|urn| urn.rsplit(':').next());
    let is_declared = operation.responses.iter().any(|response| {
        response.status == Some(answer.status.as_u16())
            && slug.is_none_or(|slug| response.description.contains(&format!("`{slug}`")))
    });
    assert!(is_declared, "{method} {path} does not declare {answer:?}");
}

fn attempts(
    directory: &Path,
    time: DistrictTime,
    tasks: &Tasks,
    closing: CancellationToken,
) -> (Attempts, PeerProgress) {
    let table = AttemptTable::new(OWN);
    let store = store::Settings::default().with_cache_bytes(1024 * 1024);
    let settings = log::Settings::default();
    let opening = Opening {
        zone: &protocol::zone::Zone::INDIA,
        directory: &directory.join("log"),
        node: OWN,
        now: time.now(),
        may_end: &|| false,
        settings: &settings,
        store: &store,
        random: 0xab,
    };
    let mut fold = |fold: Fold<'_>| match fold {
        Fold::Reset => table.clear(),
        Fold::Frame(frame) => table.absorb_own(frame),
    };
    let committed = table.clone();
    let on_commit = Arc::new(move |frame: &Frame| committed.absorb_own(frame));
    let Opened { log, peers, .. } = log::open(&opening, &mut fold, on_commit, tasks, closing).unwrap();
    let settings = crate::attempts::Settings::default();
    (Attempts::new(table, log, time, signing_key(), &settings), peers)
}

fn signing_key() -> SigningKey {
    SigningKey::from_bytes(&[5; 32])
}

pub(super) fn paper() -> PaperRef {
    PaperRef {
        paper: PaperId(1),
        version: PaperVersion(1),
    }
}

/// What the centre would have sent: one district of two nodes, and an exam with one candidate and one sitting of three items.
pub(super) fn documents() -> Vec<Document> {
    let code_key = Hash::blake3(b"code key");
    let candidate = Candidate {
        id: CandidateId(CANDIDATE),
        district: DISTRICT,
        name: "Kolhapur Satara".into(),
        roll: "M-1".into(),
        batch: String::new(),
        extra_permille: 0,
        code_hash: access_code_hash(&code_key, CandidateId(CANDIDATE), &CODE.replace('-', "")),
    };
    let node = |id: u32| NodeEntry {
        id: NodeId(id),
        name: format!("mumbai-{id}"),
        district: DISTRICT,
        link_address: format!("127.0.0.1:{id}"),
        candidate_url: format!("https://mumbai-{id}.example:8443"),
        signing_key: signing_key().verifying_key().to_bytes(),
    };
    let item = |no: u16, kind| (ItemNo(no), ItemOutline { no: ItemNo(no), kind });
    let choice = ResponseKind::Choice { options: 4 };
    let items = [
        item(1, choice),
        item(2, ResponseKind::Choices { options: 3 }),
        item(3, ResponseKind::Number),
    ];
    vec![
        Document::District(District {
            id: DISTRICT,
            name: "Mumbai".into(),
            token_key: Hash::blake3(b"token key"),
            code_key,
        }),
        Document::Directory(Directory {
            nodes: vec![node(1), node(2)],
            coordinators: vec![],
        }),
        Document::Entrants(EntrantsPage::new(ExamId::of(EXAM), 0, vec![entrant(candidate)])),
        Document::Sitting(Sitting {
            id: SittingId(1),
            title: "Morning".into(),
            paper: paper(),
            opens: Instant(OPENS),
            closes: Instant(OPENS + 2 * HOUR_MS),
            duration_ms: HOUR_MS as u32,
            districts: vec![DISTRICT],
            batch: batch_of(EXAM),
            order_secret: Hash::blake3(b"order"),
        }),
        Document::Paper(PaperNotice {
            paper: paper(),
            blob: Hash::blake3(SEALED),
            bytes: 6,
            outline: Outline {
                paper: paper(),
                items: items.into(),
            },
        }),
        Document::Release(Release {
            paper: paper(),
            key: PAPER_KEY,
        }),
    ]
}

fn entries(documents: Vec<Document>) -> Vec<FeedEntry> {
    let number = |(index, document)| FeedEntry {
        revision: Revision(index as u64 + 1),
        document,
    };
    documents.into_iter().enumerate().map(number).collect()
}
