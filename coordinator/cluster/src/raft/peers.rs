//! Links from this coordinator to the others: dialled when first needed, kept, dialled anew when they fail. Used by the
//! Raft network, the proposer and the snapshot's fetcher. It retries nothing by itself: the asker knows what may be
//! asked twice.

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
    message::{HeartbeatReply, PEER_HEARTBEAT_SINCE, PeerRequest, PeerResponse},
    peer_table::PeerTable,
};
use crate::raft::local_member::LocalMember;

/// After a failed dial nobody dials that coordinator again for so long.
const REDIAL_AFTER: Duration = Duration::from_millis(500);

/// How long a question waits for the link, before anything is sent; the dialling itself goes on.
const LINK_WITHIN: Duration = Duration::from_secs(1);

/// So many questions in a row without an answer in time, and no packet received for [`SILENCE`], and the link is taken for
/// dead: a peer that was killed and came back does not know the old link, and QUIC itself would notice only after its
/// idle time.
const SILENCES_MAX: u32 = 3;

/// How long a silence lasts that counts towards [`SILENCES_MAX`].
const SILENCE: Duration = Duration::from_secs(3);

/// A peer that links to us, owes us an answer and has given none for so long was restarted.
const RESTART: Duration = Duration::from_secs(1);

/// Messages between coordinators may be longer than nodes': an entry and its wrapping.
pub(super) const PEER_MESSAGE_BYTES_MAX: usize = protocol::limits::MESSAGE_BYTES_MAX;

/// Why a question was not answered.
#[derive(Debug, Clone, thiserror::Error)]
pub(super) enum AskError {
    /// It was never sent, or refused.
    #[error("coordinator {id} cannot be reached: {why}")]
    Unreachable { id: CoordinatorId, why: String },
    /// It may have been received.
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
    /// Where the members have it.
    listed: String,
    /// Where it was dialled last.
    address: String,
    /// Dials in a row that came to nothing.
    failures: u32,
    state: LinkState,
    silences: u32,
    answered: Option<Instant>,
    /// The bytes that the link had received, and when that was first seen.
    received: (u64, Instant),
}

#[derive(Debug, Clone)]
enum LinkState {
    Down { until: Option<Instant>, why: String },
    Dialling(watch::Receiver<bool>),
    Up(Connection),
}

impl Link {
    /// Late answers do not make a link silent: on a slow line they queue behind a transfer.
    fn is_silent_for(&self, time: Duration) -> bool {
        self.received.1.elapsed() > time
    }

    fn look_at_traffic(&mut self) {
        if let LinkState::Up(connection) = &self.state {
            let bytes = connection.progress().traffic().received_bytes;
            if bytes != self.received.0 {
                self.received = (bytes, Instant::now());
            }
        }
    }

    fn drop_it(&mut self, why: &str) {
        if let LinkState::Up(connection) = &self.state {
            connection.close(why);
            self.state = LinkState::Down {
                until: None,
                why: why.to_owned(),
            };
            self.silences = 0;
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

    /// Asks a short question, whose short answer is of use only within a fixed time.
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

    /// Asks where the question or the answer may be long, and waits for as long as the link moves data.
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

    /// Asks one question and waits for its one answer until `expired` ends.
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

    /// A stream to a coordinator, for questions with more than one message.
    pub(super) async fn open(&self, id: CoordinatorId, address: &str) -> Result<FramedStream, AskError> {
        let connection = self.connection(id, address).await?;
        let stream = connection.open().await.map_err(|error| AskError::Unreachable {
            id,
            why: error.to_string(),
        })?;
        Ok(stream.with_message_bytes_max(PEER_MESSAGE_BYTES_MAX))
    }

    /// The version of the protocol that a coordinator and we agreed on; links to it first where there is no link.
    pub(super) async fn version(&self, id: CoordinatorId, address: &str) -> Result<u16, AskError> {
        Ok(self.connection(id, address).await?.protocol_version())
    }

    /// Whether a coordinator answered anything lately.
    pub(super) fn answered_within(&self, id: CoordinatorId, within: Duration) -> bool {
        let answered = self.lock().get(&id).and_then(|link| link.answered);
        answered.is_some_and(|at| at.elapsed() <= within)
    }

    /// A sign of life came, or an answer did not come in time.
    pub(super) fn record_answer(&self, id: CoordinatorId, answered: bool) {
        let mut links = self.lock();
        let Some(link) = links.get_mut(&id) else { return };
        link.look_at_traffic();
        if answered {
            link.silences = 0;
            link.answered = Some(Instant::now());
        } else {
            link.silences += 1;
            if link.silences >= SILENCES_MAX && link.is_silent_for(SILENCE) {
                link.drop_it("it did not answer");
            }
        }
    }

    /// A coordinator has linked to us: it may have been restarted, and then our old link to it is dead.
    pub(super) fn has_linked_to_us(&self, id: CoordinatorId) {
        if let Some(link) = self.lock().get_mut(&id)
            && link.silences > 0
            && link.is_silent_for(RESTART)
        {
            link.drop_it("it was restarted");
        }
    }

    /// Begins to dial, so that the other notices that we are here (again).
    pub(super) fn greet(&self, id: CoordinatorId, address: &str) {
        // How the link stands matters when something is asked.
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
            // An error means that the dialling task is gone, and then its state is no longer "dialling".
            if dialling.wait_for(|done| *done).await.is_err() {
                return Err(unreachable("the coordinator stops".to_owned()));
            }
        }
    }

    /// How the link stands; begins to dial where that is due. The dialling goes on when the asker gives up: an append's
    /// patience is shorter than a handshake on a busy machine.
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
            silences: 0,
            answered: None,
            received: (0, Instant::now()),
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
            link.silences = 0;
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
        // Nobody may be waiting any more.
        let _ = done.send(true);
    }

    async fn connect(&self, id: CoordinatorId, address: &str) -> Result<Connection, String> {
        let expected = Expect::Exactly(PeerName::Coordinator(id.0));
        let connection = self.endpoint.connect_to(address, expected).await?;
        if connection.protocol_version() >= PEER_HEARTBEAT_SINCE {
            self.send_first_heartbeat(&connection).await?;
        }
        Ok(connection)
    }

    /// The first words on a link: in which life this coordinator speaks.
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

    /// The life of whichever coordinator of this name answers at an address now, whatever link there is.
    pub(super) async fn who_is_at(&self, id: CoordinatorId, address: &str) -> Option<u64> {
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
