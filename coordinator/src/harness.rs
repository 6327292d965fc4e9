//! The test harness: a cluster of one coordinator that is created by `init`, run by `app` and operated by
//! `parikshactl`, and a node that joins and connects as real nodes do. Nothing is mocked.

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use cluster::keys::{account_secrets, cluster_key::ClusterKey};
use daemon::{CancellationToken, Clock, SystemClock};
use ed25519_dalek::SigningKey;
use link::{Connection, Endpoint, Expect, Fingerprint, Guests, Identity, Limits, PrivateKey, join_connect};
use ops_api::{JoinTokenMade, context_file::ContextFile};
use protocol::{
    frame::{EncodedRecord, Frame, FrameBuilder},
    hash::Hash,
    ids::{AttemptKey, LogId, NodeId, Sequence},
    record::{Event, Record},
    role::Role,
    time::{Instant, When},
    wire::join::{JoinAnswer, JoinRequest, JoinToken, Joined, Newcomer},
};
use serde::de::DeserializeOwned;
use state::{AccessChange, Act, Command, Credentials, Profile};

use crate::{
    app::{self, Running},
    cli,
    config::{self, CoordinatorSettings, Overrides},
};

/// A timeout that is longer than any step takes on a busy machine.
pub(crate) const LONG: Duration = Duration::from_secs(30);

pub(crate) struct Cluster {
    pub(crate) directory: tempfile::TempDir,
    pub(crate) running: Running,
    pub(crate) context: ContextFile,
    pub(crate) shutdown: CancellationToken,
}

impl Cluster {
    /// Starts a cluster, and waits until it accepts commands.
    pub(crate) async fn start() -> Self {
        Self::start_named(&[]).await
    }

    /// Starts a cluster whose ops API's certificate also covers `names`.
    pub(crate) async fn start_named(names: &[&str]) -> Self {
        Self::start_with(names, |_| ()).await
    }

    /// Like [`Self::start_named`], with the settings modified by `change`.
    pub(crate) async fn start_with(names: &[&str], change: impl FnOnce(&mut CoordinatorSettings)) -> Self {
        Self::start_on(Arc::new(SystemClock), names, change).await
    }

    /// Like [`Self::start_with`], with `clock` as the machine's clock.
    pub(crate) async fn start_on(
        clock: Arc<dyn Clock>,
        names: &[&str],
        change: impl FnOnce(&mut CoordinatorSettings),
    ) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().join("data");
        cli::init_for_test(&data, &directory.path().join("cluster.key"), names).unwrap();
        let (running, shutdown) = run_with(&data, clock, change).await;
        let mut context = ContextFile::read(&data).unwrap().unwrap();
        context.urls = vec![format!("https://{}", running.ops_address())];
        let cluster = Self {
            directory,
            running,
            context,
            shutdown,
        };
        cluster.until(|state| state.coordinators().next().map(drop)).await;
        cluster.write_context(&cluster.context);
        cluster
    }

    /// Waits until `look` returns `Some` for the state, and returns that value. Panics after [`LONG`].
    pub(crate) async fn until<T>(&self, look: impl Fn(&state::State) -> Option<T>) -> T {
        let centre = self.running.centre();
        let mut applied = centre.applied();
        let seen = async {
            loop {
                applied.borrow_and_update();
                if let Some(found) = centre.read(&look) {
                    return found;
                }
                applied.changed().await.unwrap();
            }
        };
        tokio::time::timeout(LONG, seen)
            .await
            .expect("the state comes to show it")
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) fn file(&self, name: &str, text: &str) -> String {
        std::fs::write(self.path(name), text).unwrap();
        self.path(name).display().to_string()
    }

    /// Writes the context file (URLs, CA and token) that [`Self::ctl`] passes to `parikshactl`.
    pub(crate) fn write_context(&self, context: &ContextFile) {
        std::fs::write(self.path("context.json"), serde_json::to_vec(context).unwrap()).unwrap();
    }

    /// Runs `parikshactl`, and returns its exit code.
    pub(crate) async fn ctl(&self, arguments: &[&str]) -> u8 {
        let context = self.path("context.json").display().to_string();
        let line: Vec<OsString> = ["parikshactl", "--context", context.as_str()]
            .iter()
            .chain(arguments)
            .map(OsString::from)
            .collect();
        tokio::task::spawn_blocking(move || ctl::exit_code(line))
            .await
            .unwrap()
    }

    /// Like [`Self::ctl`], for a line whose arguments contain no spaces.
    pub(crate) async fn run(&self, line: &str) -> u8 {
        self.ctl(&line.split_whitespace().collect::<Vec<_>>()).await
    }

    /// Runs each line, and asserts that it succeeds.
    pub(crate) async fn run_all(&self, lines: &[&str]) {
        for line in lines {
            assert_eq!(self.run(line).await, 0, "{line}");
        }
    }

    /// Proposes a command that must be accepted.
    pub(crate) async fn propose(&self, command: Command) {
        self.running.centre().propose("test", command).await.unwrap();
    }

    /// Adds an account with the approval of each of `approvers`, and returns a session. The account has no password or
    /// authenticator.
    pub(crate) async fn add_account(&self, profile: Profile, approvers: &[Option<&str>]) -> String {
        let (centre, name) = (self.running.centre(), profile.name.clone());
        let propose = async |command| centre.propose("officer asha", command).await.unwrap();
        for officer in approvers {
            let act = Act::Access(AccessChange::AddAccount(profile.clone()));
            propose(Command::Decide {
                act,
                officer: officer.map(str::to_owned),
            })
            .await;
        }
        self.activate(&name).await
    }

    /// Activates an account without a password or authenticator, and returns a session.
    pub(crate) async fn activate(&self, name: &str) -> String {
        let centre = self.running.centre();
        let propose = async |command| centre.propose("officer asha", command).await.unwrap();
        let account = || centre.read(|state| state.account(name).unwrap().clone());
        propose(Command::SetCredentials {
            name: name.into(),
            generation: account().generation,
            credentials: Credentials {
                password_hash: "none".into(),
                wrapped_totp: None,
            },
        })
        .await;
        let key = ClusterKey::read(&self.path("cluster.key")).unwrap();
        account_secrets::session(&key, &account(), Instant(SystemClock.wall_ms() + 10 * 3_600_000))
    }

    /// Adds one of the first two officers, and returns the path of a file with their session.
    pub(crate) async fn add_officer(&self, name: &str) -> String {
        let profile = Profile {
            name: name.into(),
            roles: [Role::Officer].into(),
            ..Profile::default()
        };
        self.file(name, &self.add_account(profile, &[None]).await)
    }

    pub(crate) fn http(&self) -> reqwest::Client {
        let ca = reqwest::Certificate::from_pem(self.context.ca.as_bytes()).unwrap();
        reqwest::Client::builder()
            .tls_certs_only([ca])
            .no_proxy()
            .build()
            .unwrap()
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("{}/api/v1/{path}", self.context.urls[0])
    }

    pub(crate) async fn get<T: DeserializeOwned>(&self, path: &str) -> T {
        let answer = self
            .http()
            .get(self.url(path))
            .bearer_auth(&self.context.token)
            .send()
            .await
            .unwrap();
        assert!(
            answer.status().is_success(),
            "{path}: {}",
            answer.text().await.unwrap()
        );
        answer.json().await.unwrap()
    }

    pub(crate) async fn post<T: DeserializeOwned>(&self, path: &str, body: serde_json::Value) -> T {
        let request = self.http().post(self.url(path)).bearer_auth(&self.context.token);
        let answer = request.json(&body).send().await.unwrap();
        assert!(
            answer.status().is_success(),
            "{path}: {}",
            answer.text().await.unwrap()
        );
        answer.json().await.unwrap()
    }

    /// Adds a coordinator with `pariksha-coordinator join`, and starts it.
    pub(crate) async fn join_coordinator(&self, name: &str) -> Second {
        let answer = self
            .http()
            .post(self.url("coordinators/token"))
            .bearer_auth(&self.context.token)
            .send()
            .await
            .unwrap();
        let made: JoinTokenMade = answer.json().await.unwrap();
        let data = self.path(name);
        // Pick a free port now, because the others must know the address before this coordinator runs.
        let free = std::net::UdpSocket::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap();
        let line: Vec<OsString> = [
            "pariksha-coordinator",
            "join",
            "--data",
            &data.display().to_string(),
            "--main-server",
            &self.running.link_address().to_string(),
            "--token",
            &made.token,
            "--link-address",
            &free.to_string(),
            "--ops-address",
            "127.0.0.1:0",
            "--cluster-key",
            &self.path("cluster.key").display().to_string(),
        ]
        .iter()
        .map(OsString::from)
        .collect();
        let joined = tokio::task::spawn_blocking(move || cli::exit_code(line, |_| None))
            .await
            .unwrap();
        assert_eq!(joined, 0);
        let (running, shutdown) = run(&data).await;
        Second { running, shutdown }
    }

    pub(crate) async fn node_token(&self, name: &str, district: &str) -> JoinToken {
        let body = serde_json::json!({ "name": name, "district": district });
        let answer = self
            .http()
            .post(self.url("nodes/token"))
            .bearer_auth(&self.context.token)
            .body(body.to_string())
            .send()
            .await
            .unwrap();
        let made: JoinTokenMade = answer.json().await.unwrap();
        made.token.parse().unwrap()
    }

    /// Creates a join token for a node at a venue, which must already be imported.
    pub(crate) async fn venue_token(&self, name: &str, district: &str, venue: &str) -> JoinToken {
        let body = serde_json::json!({ "name": name, "district": district, "venue": venue });
        let request = self
            .http()
            .post(self.url("nodes/invitations"))
            .bearer_auth(&self.context.token);
        let text = request
            .body(body.to_string())
            .send()
            .await
            .unwrap()
            .text()
            .await
            .unwrap();
        let made: Vec<ops_api::NodeInvitation> = serde_json::from_str(&text).expect(&text);
        made[0]
            .invitation
            .parse::<protocol::wire::invitation::Invitation>()
            .unwrap()
            .token
    }

    /// Joins a node. The node uses its id as the port number in its addresses, so that nodes on this one machine have
    /// different addresses.
    pub(crate) async fn join_node(&self, token: &JoinToken) -> Result<Node, String> {
        self.join_node_as(token, |_| ()).await
    }

    /// Like [`Self::join_node`], with the request modified by `change`.
    pub(crate) async fn join_node_as(
        &self,
        token: &JoinToken,
        change: impl FnOnce(&mut JoinRequest),
    ) -> Result<Node, String> {
        let Newcomer::Node(NodeId(id)) = token.newcomer else {
            panic!("a node's token");
        };
        // After a restore, ids are too large to be ports.
        let port = if id < 30_000 { id } else { 30_000 + id % 30_000 };
        let (link_key, https_key) = (PrivateKey::generate().unwrap(), PrivateKey::generate().unwrap());
        let signing = SigningKey::from_bytes(&rand::random());
        let mut request = JoinRequest {
            newcomer: token.newcomer,
            secret: token.secret,
            link_csr: link_key.signing_request().unwrap().into_bytes(),
            https_csr: https_key.signing_request().unwrap().into_bytes(),
            https_names: vec!["localhost".into()],
            link_address: format!("127.0.0.1:{port}"),
            public_url: format!("https://localhost:{port}"),
            signing_key: signing.verifying_key().to_bytes(),
        };
        change(&mut request);
        let fingerprint = Fingerprint::from(token.ca_fingerprint.0);
        let joining = join_connect(self.running.link_address(), fingerprint, &Limits::default())
            .await
            .unwrap();
        match joining.ask(&request).await.unwrap().unwrap() {
            JoinAnswer::Joined(joined) => Ok(Node::new(*joined, link_key, signing)),
            JoinAnswer::Refused(reason) => Err(reason),
        }
    }

    pub(crate) async fn link(&self, identity: &Identity) -> Result<Connection, link::ConnectError> {
        let address = "127.0.0.1:0".parse().unwrap();
        let endpoint = Endpoint::bind(address, identity, Guests::Refused, Limits::default()).unwrap();
        endpoint
            .connect(self.running.link_address(), Expect::AnyCoordinator)
            .await
    }

    pub(crate) async fn stop(self) {
        self.shutdown.cancel();
        let outcome = self.running.join().await;
        assert!(outcome.is_clean(), "{outcome:?}");
    }
}

pub(crate) async fn run(data: &Path) -> (Running, CancellationToken) {
    run_with(data, Arc::new(SystemClock), |_| ()).await
}

pub(crate) async fn run_with(
    data: &Path,
    clock: Arc<dyn Clock>,
    change: impl FnOnce(&mut CoordinatorSettings),
) -> (Running, CancellationToken) {
    let layers = config::layers(data, None, &Overrides::default()).unwrap();
    let mut settings: CoordinatorSettings = layers.load().unwrap();
    // Short timeouts suit a cluster of one, but they must still allow a second coordinator to join on a busy machine.
    settings.raft.heartbeat_ms = 50;
    settings.raft.election_min_ms = 600;
    settings.raft.election_max_ms = 900;
    change(&mut settings);
    let shutdown = CancellationToken::new();
    let running = app::start(
        &settings,
        data,
        app::Program {
            page: |_| None,
            checker: None,
        },
        clock,
        shutdown.clone(),
    )
    .await
    .unwrap();
    (running, shutdown)
}

/// An additional coordinator that has joined the test cluster.
pub(crate) struct Second {
    pub(crate) running: Running,
    pub(crate) shutdown: CancellationToken,
}

/// A joined test node, with its identity and the end of its log.
pub(crate) struct Node {
    pub(crate) joined: Joined,
    pub(crate) identity: Identity,
    pub(crate) signing: SigningKey,
    next: Sequence,
    prev: Hash,
    pub(crate) log: LogId,
}

impl Node {
    fn new(joined: Joined, key: PrivateKey, signing: SigningKey) -> Self {
        let identity = Identity::new(&joined.link_certificate, key, &joined.ca_certificate).unwrap();
        let Newcomer::Node(node) = joined.newcomer else {
            panic!("a node joined");
        };
        let log = LogId {
            node,
            incarnation: protocol::ids::Incarnation(7),
        };
        Self {
            joined,
            identity,
            signing,
            next: Sequence(1),
            prev: Hash::ZERO,
            log,
        }
    }

    /// Restarts the same log from its beginning, as a node with a restored disk would.
    pub(crate) fn rewind(&mut self) {
        (self.next, self.prev) = (Sequence(1), Hash::ZERO);
    }

    /// Builds the next frame of the node's log from `records`.
    pub(crate) fn frame(&mut self, records: Vec<(AttemptKey, Event)>) -> Frame {
        let mut builder = FrameBuilder::new(self.log, self.next, self.prev);
        for (attempt, event) in records {
            let at = Instant(1_000 + self.next.0 as i64);
            let when = When {
                at,
                elapsed_ms: 0,
                error_ms: 1,
            };
            builder.push(&EncodedRecord::new(&Record { when, attempt, event }).unwrap());
        }
        let frame = builder.finish().unwrap();
        self.next = frame.last().next();
        self.prev = frame.hash();
        frame
    }
}
