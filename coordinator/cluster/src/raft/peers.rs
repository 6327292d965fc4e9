//! The outgoing links to the other coordinators. Each is dialled on first use, kept open, and redialled when it fails.
//! Used by the Raft network, the proposer and the snapshot's fetcher. Requests are never retried here, because only the
//! caller knows which are idempotent.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use daemon::Tasks;
use link::{Connection, Endpoint, Expect, FramedStream, PeerName, Progress, StreamError};
use protocol::ids::CoordinatorId;
use tokio::{
    sync::watch,
    time::{Instant, sleep_until, timeout},
};

use super::{
    liveness::Liveness,
    message::{HeartbeatReply, PeerRequest, PeerResponse, has_heartbeats},
    peer_table::PeerTable,
};
use crate::raft::local_member::LocalMember;

/// The backoff after a failed dial to a coordinator.
const REDIAL_AFTER: Duration = Duration::from_millis(500);

/// How long a request waits for the link to come up. The dialling continues after that.
const LINK_WITHIN: Duration = Duration::from_secs(1);

/// The maximum size of a message between coordinators. It must fit a Raft entry and its envelope.
pub(super) const PEER_MESSAGE_BYTES_MAX: usize = protocol::limits::MESSAGE_BYTES_MAX;

#[derive(Debug, Clone, thiserror::Error)]
pub(super) enum AskError {
    /// The request was never sent, or was refused.
    #[error("coordinator {id} cannot be reached: {why}")]
    Unreachable { id: CoordinatorId, why: String },
    /// The peer may have received the request.
    #[error("coordinator {id} was asked and did not answer: {why}")]
    Unanswered { id: CoordinatorId, why: String },
}

/// The links to the other coordinators. Clones share them.
#[derive(Debug, Clone)]
pub(super) struct Peers {
    endpoint: Endpoint,
    own: Arc<LocalMember>,
    others: PeerTable,
    tasks: Tasks,
    links: Arc<Mutex<HashMap<CoordinatorId, Link>>>,
}

#[derive(Debug)]
struct Link {
    /// The peer's address in Raft's membership.
    listed: String,
    /// The address that was last dialled.
    address: String,
    /// The number of consecutive failed dials.
    failures: u32,
    state: LinkState,
    answered: Option<Instant>,
    liveness: Liveness,
}

#[derive(Debug, Clone)]
enum LinkState {
    Down { until: Option<Instant>, why: String },
    Dialling(watch::Receiver<bool>),
    Up(Connection),
}

impl Link {
    /// Passes an event to the link's [`Liveness`], and closes the link if it is dead then.
    fn judge(&mut self, event: fn(&mut Liveness)) {
        let LinkState::Up(connection) = &self.state else {
            return;
        };
        let now = Instant::now();
        self.liveness
            .observe(connection.progress().traffic().received_bytes, now);
        event(&mut self.liveness);
        if let Some(why) = self.liveness.failure(now) {
            connection.close(why);
            self.state = LinkState::Down {
                until: None,
                why: why.to_owned(),
            };
        }
    }
}

impl Peers {
    pub(super) fn new(endpoint: Endpoint, own: Arc<LocalMember>, others: PeerTable, tasks: Tasks) -> Self {
        Self {
            endpoint,
            own,
            others,
            tasks,
            links: Arc::default(),
        }
    }

    pub(super) fn own(&self) -> &LocalMember {
        &self.own
    }

    /// Sends a small request with a small response, and a fixed timeout.
    pub(super) async fn ask(
        &self,
        id: CoordinatorId,
        address: &str,
        ask: &PeerRequest,
        within: Duration,
    ) -> Result<PeerResponse, AskError> {
        let deadline = Instant::now() + within;
        self.ask_until(id, address, ask, within, |_| sleep_until(deadline))
            .await
    }

    /// Sends a request that may be large or have a large response. It times out only when the link has moved no data
    /// for `silence`.
    pub(super) async fn transfer(
        &self,
        id: CoordinatorId,
        address: &str,
        ask: &PeerRequest,
        silence: Duration,
    ) -> Result<PeerResponse, AskError> {
        let expired = |progress: Progress| async move { progress.timer(silence).expired().await };
        self.ask_until(id, address, ask, silence, expired).await
    }

    /// Sends one request, and waits for its response until the future from `expired` completes.
    pub(super) async fn ask_until<Expired: Future<Output = ()>>(
        &self,
        id: CoordinatorId,
        address: &str,
        ask: &PeerRequest,
        link_within: Duration,
        expired: impl FnOnce(Progress) -> Expired,
    ) -> Result<PeerResponse, AskError> {
        let asking = async {
            let opening = timeout(LINK_WITHIN.min(link_within), self.open(id, address)).await;
            let mut stream = opening.map_err(|_| AskError::Unreachable {
                id,
                why: "it does not answer to being dialled".to_owned(),
            })??;
            let expired = expired(stream.progress());
            let answer = tokio::select! {
                biased;
                answer = exchange(&mut stream, ask) => answer.map_err(|error| error.to_string()),
                () = expired => Err("nothing came in time".to_owned()),
            };
            answer.map_err(|why| AskError::Unanswered { id, why })
        };
        let answer = asking.await;
        self.record_answer(id, answer.is_ok());
        answer
    }

    /// Opens a stream to a coordinator, for requests with more than one message.
    pub(super) async fn open(&self, id: CoordinatorId, address: &str) -> Result<FramedStream, AskError> {
        let connection = self.connection(id, address).await?;
        let stream = connection.open().await.map_err(|error| AskError::Unreachable {
            id,
            why: error.to_string(),
        })?;
        Ok(stream.with_message_bytes_max(PEER_MESSAGE_BYTES_MAX))
    }

    /// Returns the protocol version negotiated with a coordinator, dialling it first if necessary.
    pub(super) async fn version(&self, id: CoordinatorId, address: &str) -> Result<u16, AskError> {
        Ok(self.connection(id, address).await?.protocol_version())
    }

    pub(super) fn answered_within(&self, id: CoordinatorId, within: Duration) -> bool {
        let answered = self.lock().get(&id).and_then(|link| link.answered);
        answered.is_some_and(|at| at.elapsed() <= within)
    }

    /// Records that a peer responded or timed out, and drops its link if that seems dead.
    pub(super) fn record_answer(&self, id: CoordinatorId, answered: bool) {
        let mut links = self.lock();
        let Some(link) = links.get_mut(&id) else { return };
        if answered {
            link.answered = Some(Instant::now());
            link.judge(Liveness::on_response);
        } else {
            link.judge(Liveness::on_timeout);
        }
    }

    /// Called when a peer has dialled this coordinator, which it does after each start.
    pub(super) fn on_incoming_link(&self, id: CoordinatorId) {
        if let Some(link) = self.lock().get_mut(&id) {
            link.judge(Liveness::on_peer_dialled);
        }
    }

    /// Starts dialling a peer, so that it notices that this coordinator is up.
    pub(super) fn greet(&self, id: CoordinatorId, address: &str) {
        // Only the side effect of starting to dial is wanted here.
        let _ = self.state(id, address);
    }

    async fn connection(&self, id: CoordinatorId, address: &str) -> Result<Connection, AskError> {
        let unreachable = |why: String| AskError::Unreachable { id, why };
        loop {
            let mut dialling = match self.state(id, address) {
                LinkState::Up(connection) => return Ok(connection),
                LinkState::Down { why, .. } => return Err(unreachable(why)),
                LinkState::Dialling(done) => done,
            };
            // An error means that the dialling task was dropped, which happens at shutdown.
            if dialling.wait_for(|done| *done).await.is_err() {
                return Err(unreachable("the coordinator stops".to_owned()));
            }
        }
    }

    /// Returns the link's state, and starts dialling if that is due. The dial runs in its own task and outlives the
    /// caller, because an append's timeout is shorter than a handshake on a busy machine.
    fn state(&self, id: CoordinatorId, address: &str) -> LinkState {
        let mut links = self.lock();
        let link = links.entry(id).or_insert_with(|| Link {
            listed: address.to_owned(),
            address: address.to_owned(),
            failures: 0,
            state: LinkState::Down {
                until: None,
                why: String::new(),
            },
            answered: None,
            liveness: Liveness::new(Instant::now()),
        });
        let moved = link.listed != address && link.address != address;
        address.clone_into(&mut link.listed);
        let due = match &link.state {
            LinkState::Up(connection) => moved || connection.close_reason().is_some(),
            LinkState::Down { until, .. } => moved || until.is_none_or(|until| Instant::now() >= until),
            LinkState::Dialling(_) => false,
        };
        if due {
            let (done, dialling) = watch::channel(false);
            link.address = self.others.dial_address(id, address, link.failures);
            link.state = LinkState::Dialling(dialling);
            link.liveness = Liveness::new(Instant::now());
            self.tasks
                .spawn_brief("dial", self.clone().dial(id, link.address.clone(), done));
        }
        link.state.clone()
    }

    async fn dial(self, id: CoordinatorId, address: String, done: watch::Sender<bool>) {
        let stop = self.tasks.shutdown_token();
        let dialled = tokio::select! {
            () = stop.cancelled() => Err("this coordinator stops".to_owned()),
            dialled = self.connect(id, &address) => dialled,
        };
        let state = match dialled {
            Ok(connection) => {
                tracing::info!(coordinator = %id, address, "linked");
                LinkState::Up(connection)
            }
            Err(why) => {
                tracing::debug!(coordinator = %id, address, why, "no link");
                LinkState::Down {
                    until: Some(Instant::now() + REDIAL_AFTER),
                    why,
                }
            }
        };
        if let Some(link) = self.lock().get_mut(&id) {
            link.failures = match &state {
                LinkState::Up(_) => 0,
                LinkState::Down { .. } | LinkState::Dialling(_) => link.failures.wrapping_add(1),
            };
            link.state = state;
        }
        // All callers may have stopped waiting.
        let _ = done.send(true);
    }

    async fn connect(&self, id: CoordinatorId, address: &str) -> Result<Connection, String> {
        let expected = Expect::Exactly(PeerName::Coordinator(id.0));
        let connection = self.endpoint.connect_to(address, expected).await?;
        if has_heartbeats(connection.protocol_version()) {
            self.send_first_heartbeat(&connection).await?;
        }
        Ok(connection)
    }

    /// Sends the heartbeat that must be the first request on a link, so that the peer knows which run of this
    /// coordinator is calling.
    async fn send_first_heartbeat(&self, connection: &Connection) -> Result<HeartbeatReply, String> {
        let heartbeat = self.own.heartbeat().ok_or("this coordinator is just starting")?;
        let shown = async {
            let mut stream = connection.open().await.map_err(|error| error.to_string())?;
            let answer = exchange(&mut stream, &PeerRequest::Here(heartbeat)).await;
            answer.map_err(|error| error.to_string())
        };
        match connection.progress().timeout(LINK_WITHIN, shown).await {
            Ok(Ok(PeerResponse::Here(word))) => Ok(word),
            Ok(Ok(PeerResponse::Failed(why)) | Err(why)) => Err(why),
            Ok(Ok(_)) => Err("it gave an answer to another question".to_owned()),
            Err(_) => Err("it does not answer".to_owned()),
        }
    }

    /// Opens a separate connection to `address`, and returns the run id (`life`) of the coordinator `id` that answers
    /// there.
    pub(super) async fn probe_life_at(&self, id: CoordinatorId, address: &str) -> Option<u64> {
        let expected = Expect::Exactly(PeerName::Coordinator(id.0));
        let connection = self.endpoint.connect_to(address, expected).await.ok()?;
        let word = self.send_first_heartbeat(&connection).await;
        connection.close("that was all");
        Some(word.ok()?.own.life)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<CoordinatorId, Link>> {
        self.links.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn exchange(stream: &mut FramedStream, ask: &PeerRequest) -> Result<PeerResponse, StreamError> {
    stream.send_message(ask).await?;
    stream.finish()?;
    stream.recv_message().await?.ok_or(StreamError::Ended)
}
