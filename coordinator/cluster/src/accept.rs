//! Accepts every incoming connection and dispatches it by the kind of peer. Coordinators go to `raft`. Nodes and guests
//! (machines that want to join) go to the [`Visitors`] that the gateway provides. This module only identifies the peer:
//! each handler does its own authorisation.

use std::sync::Arc;

use daemon::Tasks;
use link::{Accepted, Endpoint, Guest, Incoming, PeerName};
use protocol::ids::{CoordinatorId, NodeId};
use tokio::sync::Semaphore;

use crate::{
    raft::{self, Centre},
    sessions::visitors::Visitors,
};

/// The maximum number of concurrent handshakes. Further peers wait in the socket.
const HANDSHAKES_MAX: usize = 64;

/// The maximum number of guests served at once. It is low because joining is rare, and anybody may attempt it.
const GUESTS_MAX: usize = 16;

/// Spawns the accept loop. It ends on shutdown, or when the endpoint closes.
pub fn spawn(tasks: &Tasks, endpoint: Endpoint, centre: Centre, visitors: Arc<dyn Visitors>) {
    let door = Acceptor {
        tasks: tasks.clone(),
        centre,
        visitors,
        handshakes: Arc::new(Semaphore::new(HANDSHAKES_MAX)),
        guests: Arc::new(Semaphore::new(GUESTS_MAX)),
    };
    tasks.spawn("accept", door.answer(endpoint));
}

#[derive(Clone)]
struct Acceptor {
    tasks: Tasks,
    centre: Centre,
    visitors: Arc<dyn Visitors>,
    handshakes: Arc<Semaphore>,
    guests: Arc<Semaphore>,
}

impl Acceptor {
    async fn answer(self, endpoint: Endpoint) {
        let stop = self.tasks.shutdown_token();
        loop {
            let Ok(permit) = self.handshakes.clone().acquire_owned().await else {
                return;
            };
            let incoming = tokio::select! {
                () = stop.cancelled() => return,
                incoming = endpoint.accept() => incoming,
            };
            let Some(incoming) = incoming else {
                return;
            };
            let door = self.clone();
            self.tasks.spawn_brief("link", async move {
                let accepted = door.complete_handshake(incoming).await;
                drop(permit);
                if let Some(accepted) = accepted {
                    door.serve(accepted).await;
                }
            });
        }
    }

    async fn complete_handshake(&self, incoming: Incoming) -> Option<Accepted> {
        match incoming.establish().await {
            Ok(accepted) => Some(accepted),
            Err(error) => {
                tracing::warn!(%error, "a peer was not let in");
                None
            }
        }
    }

    /// Serves the connection until the peer closes it or this coordinator shuts down.
    async fn serve(self, accepted: Accepted) {
        let stop = self.tasks.shutdown_token();
        let served = async {
            match accepted {
                Accepted::Guest(guest) => self.serve_guest(guest).await,
                Accepted::Member(connection) => match connection.peer() {
                    PeerName::Node(id) => self.visitors.node(NodeId(id), connection).await,
                    PeerName::Coordinator(id) => {
                        raft::serve(&self.centre, &self.visitors, CoordinatorId(id), connection).await;
                    }
                },
            }
        };
        tokio::select! {
            () = stop.cancelled() => {}
            () = served => {}
        }
    }

    async fn serve_guest(&self, guest: Guest) {
        let Ok(_permit) = self.guests.try_acquire() else {
            tracing::warn!(
                GUESTS_MAX,
                "too many machines want to join at once: one is sent away"
            );
            return;
        };
        if tokio::time::timeout(link::GUEST_TIME_MAX, self.visitors.guest(guest))
            .await
            .is_err()
        {
            tracing::warn!("a machine that wanted to join took too long");
        }
    }
}
