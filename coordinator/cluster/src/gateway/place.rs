//! Handles a change of a node's address, for example after its office moved or its network was renumbered. The node
//! reports the change itself, and receives an HTTPS certificate for its new names. The registry decides whether it may
//! use those names, as it does for a join.

use std::net::SocketAddr;

use link::{FramedStream, Validity};
use protocol::{
    ids::NodeId,
    wire::{
        centre::{MoveAnswer, NewPlace},
        join::Newcomer,
    },
};
use state::{Command, Outcome, Rejection, SubjectCommand, lan::LanCommand};

use super::{Gateway, ServeError};
use crate::{
    keys::authority,
    raft::{Centre, ProposeError},
};

/// Returns the error message for a machine whose join or change of address failed. A `Rejection` keeps the wording of
/// earlier versions, so remedies that only this version has are added here.
pub(super) fn refusal(centre: &Centre, machine: Newcomer, error: &ProposeError) -> String {
    match (machine, error) {
        (Newcomer::Node(_), ProposeError::Rejected(why @ Rejection::HostOfNode { host, node, district }))
            if why.is_for_private_address() =>
        {
            format!(
                "`{host}` belongs to exam server {node} of {district}. Districts may share a private address once the main server's upgrade is \
             finished; `parikshactl upgrade finish` tells the board what holds it up"
            )
        }
        (_, ProposeError::Rejected(Rejection::HostOfCoordinator { host, coordinator }))
            if *coordinator == centre.id() || Some(*coordinator) == centre.leader() =>
        {
            format!(
                "`{host}` belongs to machine {coordinator} of the main server, which is running; give host names and addresses of this \
                 machine's own. It keeps its former names and addresses while its certificate has them"
            )
        }
        (_, ProposeError::Rejected(Rejection::HostOfCoordinator { coordinator, .. })) => {
            format!("{error}: parikshactl coordinator remove {coordinator}")
        }
        (_, ProposeError::UpgradeNotFinished(_)) => {
            format!("{error}; parikshactl upgrade finish says what holds it up")
        }
        _ => error.to_string(),
    }
}

/// Returns the node's id if it runs on this machine: it dials from the address that it claims, and that address is this
/// machine's. Loopback proves nothing, because relays and tunnels connect from there.
pub(super) fn local_node(machine: Newcomer, remote: SocketAddr, link_address: &str) -> Option<NodeId> {
    let Newcomer::Node(node) = machine else {
        return None;
    };
    let is_local = !remote.ip().is_loopback()
        && link_address
            .parse::<SocketAddr>()
            .is_ok_and(|claimed| claimed.ip() == remote.ip())
        && link::socket::source_address(remote).is_ok_and(|own| own == remote.ip());
    is_local.then_some(node)
}

impl Gateway {
    /// Proposes `claim`, a join or a change of address. If a `local` node is rejected for claiming this coordinator's
    /// own host, it is allowed to share that host and the claim is proposed again. The state machine checks the
    /// invitation before the hosts, so a stranger never gets that far.
    pub(super) async fn propose_claim(
        &self,
        by: &str,
        claim: Command,
        local: Option<NodeId>,
    ) -> Result<Outcome, ProposeError> {
        let centre = &self.inner.centre;
        match (centre.propose(by, claim.clone()).await, local) {
            (Err(ProposeError::Rejected(Rejection::HostOfCoordinator { coordinator, .. })), Some(node))
                if coordinator == centre.id() =>
            {
                let share = SubjectCommand::Lan(LanCommand::ShareMachine(node, coordinator));
                centre.propose("coordinator", Command::Subject(share)).await?;
                centre.propose(by, claim).await
            }
            (outcome, _) => outcome,
        }
    }

    pub(super) async fn move_node(
        &self,
        node: NodeId,
        remote: SocketAddr,
        place: NewPlace,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let answer = self
            .moved(node, remote, place)
            .await
            .unwrap_or_else(MoveAnswer::Refused);
        self.send(&mut stream, &answer).await?;
        Ok(stream.finish()?)
    }

    async fn moved(&self, node: NodeId, remote: SocketAddr, place: NewPlace) -> Result<MoveAnswer, String> {
        let inner = &self.inner;
        let ca = authority::of_cluster(&inner.centre, &inner.cluster_key)?;
        let validity = Validity::leaf(authority::system_time(self.now()));
        // Issue the certificate first, so that a bad name fails before anything is changed.
        let issued = place
            .https_csr
            .map(|request| ca.issue_https(&place.https_names, &request, validity));
        let https_certificate = issued.transpose().map_err(|error| error.to_string())?;
        let local = local_node(Newcomer::Node(node), remote, &place.link_address);
        let command = Command::MoveSharingPrivate {
            node,
            link_address: place.link_address,
            public_url: place.public_url,
            https_names: place.https_names,
        };
        let moved = self.propose_claim("node", command, local).await;
        moved.map_err(|error| refusal(&inner.centre, Newcomer::Node(node), &error))?;
        tracing::info!(%node, "a node is reached elsewhere");
        Ok(MoveAnswer::Moved {
            https_certificate,
            ca_certificate: ca.certificate_pem().to_owned(),
        })
    }
}
