//! Coordinators for the tests, each with a directory, a certificate and an address that survive its restarts.

use std::{
    collections::BTreeMap,
    fs,
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, SystemTime},
};

use daemon::{CancellationToken, Clock as _, SystemClock, Tasks};
use futures::future::BoxFuture;
use link::{
    CertificateAuthority, Connection, Endpoint, Guest, Guests, Identity, Limits, PeerName, PrivateKey,
    Validity,
};
use openraft::async_runtime::WatchReceiver;
use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{CoordinatorId, NodeId, Sequence},
    time::Instant,
    wire::join::Newcomer,
};
use state::{Command, NewNewcomer, Outcome, State};
use store::disk::Disk;
use tempfile::TempDir;

use super::{relay::Relay, writer::Writer};
use crate::{
    accept,
    clock::ClockReading,
    raft::{Centre, Founding, MemberRole, RaftSettings, Start, StartError, start},
    sessions::{NodeSession, visitors::Visitors},
};

pub(super) const PATIENCE: Duration = Duration::from_mins(1);

const RESERVE: store::disk::Reserve = store::disk::Reserve {
    high_water: 256 << 20,
    ballast: 128 << 20,
    part_of_disk: 8,
    refused: "uploads",
};

struct Nobody;

impl Visitors for Nobody {
    fn node(&self, _: NodeId, _: Connection) -> BoxFuture<'static, ()> {
        Box::pin(async {})
    }
    fn guest(&self, _: Guest) -> BoxFuture<'static, ()> {
        Box::pin(async {})
    }
    fn sessions(&self) -> Vec<NodeSession> {
        Vec::new()
    }
    fn clock(&self) -> ClockReading {
        ClockReading {
            wall: Instant(0),
            time: Instant(0),
        }
    }
}

pub(super) struct Running {
    pub(super) centre: Centre,
    tasks: Tasks,
    endpoint: Endpoint,
}

impl Running {
    /// Stops it; what it had open is free some moments later.
    pub(super) async fn stop(self) {
        let Self {
            centre,
            tasks,
            endpoint,
        } = self;
        tasks.shutdown_token().cancel();
        endpoint.close();
        let _ = tasks.stop(Duration::from_secs(5)).await;
        drop(centre);
        endpoint.shutdown().await;
    }
}

/// Some coordinators of one cluster.
pub(crate) struct Cluster {
    authority: CertificateAuthority,
    dir: TempDir,
    /// Where the others reach each.
    addresses: BTreeMap<u64, SocketAddr>,
    /// What each binds: the same, unless there is a relay.
    bound: BTreeMap<u64, SocketAddr>,
    relay: Option<Relay>,
    settings: RaftSettings,
    identities: BTreeMap<u64, Identity>,
    running: BTreeMap<u64, Running>,
}

/// What a coordinator holds: rows as bytes, the whole state, and every log's frames.
#[derive(Debug, PartialEq)]
pub(super) struct Content {
    pub(super) rows: Vec<(Vec<u8>, Vec<u8>)>,
    pub(super) frames: Vec<Frame>,
    pub(super) state: State,
}

pub(super) fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let to = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy(&entry.path(), &to);
        } else {
            // A running coordinator renames its temporary files.
            let failure = fs::copy(entry.path(), to).err().map(|error| error.kind());
            assert!(
                matches!(failure, None | Some(std::io::ErrorKind::NotFound)),
                "{failure:?}"
            );
        }
    }
}

/// Waits for a condition, for as long as two busy cores may need.
pub(super) async fn eventually(what: &str, holds: impl Fn() -> bool) {
    let deadline = tokio::time::Instant::now() + PATIENCE;
    while !holds() {
        assert!(
            tokio::time::Instant::now() < deadline,
            "not within {PATIENCE:?}: {what}"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn now() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(SystemClock.wall_ms() as u64)
}

pub(super) fn settings() -> RaftSettings {
    RaftSettings {
        heartbeat_ms: 150,
        election_min_ms: 800,
        election_max_ms: 1600,
        snapshot_after_entries: 20,
        entries_kept: 5,
        propose_timeout_ms: 20_000,
        store: store::Settings::default().with_cache_bytes(1 << 20),
        ..RaftSettings::default()
    }
}

impl Cluster {
    /// A cluster of so many voters.
    pub(crate) async fn of(voters: u64) -> Self {
        Self::new(voters, settings(), None).await
    }

    /// The same, with all links through a relay that can slow one coordinator's down.
    pub(super) async fn behind_a_relay(voters: u64, settings: RaftSettings) -> Self {
        Self::new(voters, settings, Some(Relay::new())).await
    }

    pub(super) fn relay(&self) -> &Relay {
        self.relay.as_ref().unwrap()
    }

    pub(super) async fn new(voters: u64, settings: RaftSettings, relay: Option<Relay>) -> Self {
        let mut cluster = Self {
            authority: CertificateAuthority::generate("test", now()).unwrap(),
            dir: tempfile::tempdir().unwrap(),
            addresses: BTreeMap::new(),
            bound: BTreeMap::new(),
            relay,
            settings,
            identities: BTreeMap::new(),
            running: BTreeMap::new(),
        };
        cluster.try_start(1, Founding::First).await.unwrap();
        let init = Command::InitCluster {
            name: "test".into(),
            ca_certificate: cluster.authority.certificate_pem().into(),
            wrapped_ca_key: vec![1],
            token_key: Hash([1; 32]),
            code_key: Hash([2; 32]),
            ops_token_hash: Hash([3; 32]),
        };
        cluster.centre(1).propose("test", init).await.unwrap();
        // The founder has id 1; the registry must not give that to a newcomer.
        let entry = protocol::feed::CoordinatorEntry {
            id: CoordinatorId(1),
            link_address: cluster.addresses[&1].to_string(),
        };
        cluster
            .centre(1)
            .propose("test", Command::SetCoordinator { entry })
            .await
            .unwrap();
        for _ in 1..voters {
            let id = cluster.join().await;
            eventually("the change of the members is complete", || {
                cluster
                    .centre(id)
                    .members()
                    .iter()
                    .any(|one| one.id.0 == id && one.role == MemberRole::Voter)
            })
            .await;
        }
        cluster
    }

    /// A new coordinator joins; its id.
    pub(super) async fn join(&mut self) -> u64 {
        let newcomer = NewNewcomer::NewCoordinator;
        let Outcome::Join(newcomer) = self.make_join(newcomer).await else {
            panic!("no join")
        };
        let Newcomer::Coordinator(id) = newcomer else {
            panic!("no coordinator")
        };
        let seeds = self.addresses();
        self.bind_address(id.0);
        let address = self.addresses[&id.0].to_string();
        self.use_join(newcomer, &address).await;
        self.try_start(id.0, Founding::Joined(seeds)).await.unwrap();
        id.0
    }

    async fn make_join(&self, newcomer: NewNewcomer) -> Outcome {
        let expires = Instant(i64::MAX);
        let make = Command::MakeJoin {
            newcomer,
            secret_hash: Hash([9; 32]),
            expires,
        };
        self.any().propose("test", make).await.unwrap()
    }

    async fn use_join(&self, newcomer: Newcomer, link_address: &str) {
        let show = Command::UseJoin {
            newcomer,
            secret_hash: Hash([9; 32]),
            link_address: link_address.into(),
            public_url: "https://localhost:1".into(),
            signing_key: [5; 32],
            at: Instant(SystemClock.wall_ms()),
        };
        self.any().propose("test", show).await.unwrap();
    }

    /// A node that may deliver frames.
    pub(super) async fn register_node(&self, name: &str) -> Writer {
        let district = Command::AddDistrict {
            name: "Mumbai".into(),
        };
        let Outcome::District(district) = self.any().propose("test", district).await.unwrap() else {
            panic!("no district")
        };
        let newcomer = NewNewcomer::NewNode {
            name: name.into(),
            district,
        };
        let Outcome::Join(newcomer) = self.make_join(newcomer).await else {
            panic!("no join")
        };
        self.use_join(newcomer, "127.0.0.1:9").await;
        let Newcomer::Node(node) = newcomer else {
            panic!("no node")
        };
        Writer::of(node)
    }

    fn bind_address(&mut self, id: u64) {
        self.addresses.entry(id).or_insert_with(|| {
            let socket = std::net::UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
            let bound = socket.local_addr().unwrap();
            self.bound.insert(id, bound);
            self.relay
                .as_mut()
                .map_or(bound, |relay| relay.connect(id, bound))
        });
    }

    /// Starts a coordinator on its directory, as it was founded.
    pub(super) async fn start(&mut self, id: u64) {
        self.try_start(id, self.founding(id)).await.unwrap();
    }

    /// From now on a coordinator that does not run has another address; gives it.
    pub(super) fn move_away(&mut self, id: u64) -> String {
        self.addresses.remove(&id);
        self.bind_address(id);
        self.addresses[&id].to_string()
    }

    /// Starts a coordinator that knows the others by what it has on its disk alone.
    pub(super) async fn start_member(&mut self, id: u64) {
        let nobody = Founding::Joined(Vec::new());
        self.try_start(id, nobody).await.unwrap();
    }

    fn founding(&self, id: u64) -> Founding {
        if id == 1 {
            Founding::First
        } else {
            Founding::Joined(self.addresses())
        }
    }

    pub(super) async fn try_start(&mut self, id: u64, founding: Founding) -> Result<(), StartError> {
        self.bind_address(id);
        let running = self.run(id, self.data(id), self.bound[&id], founding).await?;
        self.running.insert(id, running);
        Ok(())
    }

    /// Starts a copy of a coordinator's files on another machine, which has the same configuration.
    pub(super) async fn start_copy(&mut self, id: u64, image: &TempDir) -> Running {
        let elsewhere = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
        let founding = self.founding(id);
        let copied = self.run(id, image.path().to_owned(), elsewhere, founding).await;
        copied.unwrap()
    }

    async fn run(
        &mut self,
        id: u64,
        data: PathBuf,
        bind: SocketAddr,
        founding: Founding,
    ) -> Result<Running, StartError> {
        let name = PeerName::Coordinator(id);
        let authority = &self.authority;
        let identity = self.identities.entry(id).or_insert_with(|| {
            let key = PrivateKey::generate().unwrap();
            let request = key.signing_request().unwrap();
            let pem = authority.issue(name, &request, Validity::leaf(now())).unwrap();
            Identity::new(&pem, key, authority.certificate_pem()).unwrap()
        });
        let endpoint = Endpoint::bind(bind, identity, Guests::Welcome, Limits::default()).unwrap();
        let tasks = Tasks::new(CancellationToken::new());
        let with = Start {
            id: CoordinatorId(id),
            data,
            settings: self.settings.clone(),
            founding,
            endpoint: endpoint.clone(),
            link_address: self.addresses[&id].to_string(),
            clock: Arc::new(SystemClock),
            disk: Disk::open(self.dir.path(), RESERVE),
            backup: Arc::new(|_| {}),
        };
        let centre = start(with, &tasks).await?;
        accept::spawn(&tasks, endpoint.clone(), centre.clone(), Arc::new(Nobody));
        Ok(Running {
            centre,
            tasks,
            endpoint,
        })
    }

    /// Stops a coordinator and waits until its directory is free.
    pub(super) async fn stop(&mut self, id: u64) {
        self.running.remove(&id).unwrap().stop().await;
        let state = self.data(id).join("state");
        eventually("the store is free", || {
            store::durable::Durable::open(&state, &store::Settings::default()).is_ok()
        })
        .await;
        let address = self.bound[&id];
        eventually("the port is free", || std::net::UdpSocket::bind(address).is_ok()).await;
    }

    pub(super) async fn stop_all(&mut self) {
        for id in self.running.keys().copied().collect::<Vec<_>>() {
            self.stop(id).await;
        }
    }

    pub(crate) fn centre(&self, id: u64) -> &Centre {
        &self.running[&id].centre
    }

    /// One of them takes a command.
    pub(crate) async fn give(&self, to: u64, command: Command) -> Outcome {
        self.centre(to).propose("test", command).await.unwrap()
    }

    pub(super) fn data(&self, id: u64) -> PathBuf {
        self.dir.path().join(format!("c{id}"))
    }

    /// A copy of a coordinator's files while it is at rest.
    pub(super) fn image(&self, id: u64) -> TempDir {
        let image = tempfile::tempdir().unwrap();
        copy(&self.data(id), image.path());
        image
    }

    /// Puts a copy in the place of a stopped coordinator's files.
    pub(super) fn put_back(&self, id: u64, image: &TempDir) {
        fs::remove_dir_all(self.data(id)).unwrap();
        copy(image.path(), &self.data(id));
    }

    pub(super) fn addresses(&self) -> Vec<(CoordinatorId, String)> {
        self.addresses
            .iter()
            .map(|(id, address)| (CoordinatorId(*id), address.to_string()))
            .collect()
    }

    fn any(&self) -> &Centre {
        &self.running.values().next().unwrap().centre
    }

    /// Who leads, once those that run agree on it.
    pub(super) async fn leader(&self) -> u64 {
        let agreed = || {
            let leaders: Vec<_> = self.running.values().map(|one| one.centre.leader()).collect();
            leaders[0].filter(|leader| leaders.iter().all(|other| *other == Some(*leader)))
        };
        let leader = std::sync::OnceLock::new();
        eventually("one leads", || {
            let leads =
                |id: &CoordinatorId| self.running.get(&id.0).is_some_and(|one| one.centre.is_leader());
            agreed().filter(leads).is_some_and(|id| leader.set(id.0).is_ok())
        })
        .await;
        leader.into_inner().unwrap()
    }

    /// Waits until no running coordinator has its log from the beginning, so that an empty one needs a snapshot.
    pub(super) async fn until_logs_are_purged(&self) {
        eventually("every log is purged", || {
            self.running.values().all(|one| one.centre.progress().purged > 0)
        })
        .await;
    }

    /// Returns how many snapshots were ever installed in a coordinator's data directory.
    pub(super) fn snapshots_installed(&self, id: u64) -> u64 {
        self.centre(id).inner.machine.manifest().generation
    }

    pub(super) fn a_follower(&self) -> u64 {
        *self
            .running
            .iter()
            .find(|(_, one)| !one.centre.is_leader())
            .unwrap()
            .0
    }

    /// What these hold, once they hold the same.
    pub(super) async fn agreed(&self, ids: &[u64]) -> Content {
        self.caught_up(ids).await;
        let first = self.content(ids[0]);
        for id in &ids[1..] {
            assert_eq!(self.content(*id), first, "coordinator {id} holds the same");
        }
        first
    }

    /// Waits until these have applied all that any of them has in its log. A command is answered before the others apply it.
    pub(super) async fn caught_up(&self, ids: &[u64]) {
        let applied = |id: &u64| Some(*self.centre(*id).applied().borrow());
        let last = |id: &u64| {
            self.centre(*id)
                .inner
                .raft
                .metrics()
                .borrow_watched()
                .last_log_index
        };
        eventually("all applied the same", || {
            let last = ids.iter().filter_map(last).max();
            ids.iter().all(|id| applied(id) == last)
        })
        .await;
    }

    pub(super) fn content(&self, id: u64) -> Content {
        let centre = self.centre(id);
        let (rows, state) = centre.read(|state| (state.rows().collect(), state.clone()));
        assert!(state.check().is_empty(), "{:?}", state.check());
        let mut frames = Vec::new();
        for (log, _) in state.watermarks() {
            frames.extend(centre.frames(log, Sequence(1), usize::MAX).unwrap());
        }
        Content { rows, frames, state }
    }
}
