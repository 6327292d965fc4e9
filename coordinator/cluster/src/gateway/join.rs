//! Serves guests, and implements joining: a newcomer presents its one-time token, and receives its certificates and the
//! coordinators' addresses. A member that wants its certificates renewed is handled by [`super::renewal`].
//!
//! The certificates are issued before the token is consumed, so that a request with a bad name does not waste the
//! token. They are sent only after the state machine has accepted the token.

use std::{net::SocketAddr, time::Duration};

use base64::Engine;
use link::{FramedStream, Guest, GuestPurpose, PeerName, Validity};
use protocol::{
    checkpoint::PublicKey,
    cluster::Credentials,
    ids::{CoordinatorId, DistrictId},
    wire::{
        join::{JoinAnswer, JoinRequest, JoinToken, Joined, Newcomer},
        renewal::{RenewalAnswer, RenewalRequest},
    },
};
use state::{Command, Outcome, State};

use super::{Gateway, ServeError, place};
use crate::keys::{authority, evidence};

/// How long a join waits for coordinators that have not registered their host names yet. They check for that once a
/// second.
const HOSTS_WITHIN: Duration = Duration::from_secs(3);

impl Gateway {
    pub(super) async fn serve_guest(self, guest: Guest) {
        let remote = guest.remote_address();
        let Ok(stream) = guest.accept_stream().await else {
            return;
        };
        let answered = match guest.purpose() {
            GuestPurpose::Join => self.answer_newcomer(remote, stream).await,
            GuestPurpose::Probe => self.answer_probe(stream).await.map(|()| None),
            GuestPurpose::Renewal => self.answer_member(stream).await,
        };
        match answered {
            Ok(None) => {}
            Ok(Some(refused)) => tracing::warn!(%remote, refused, "a machine got no certificate"),
            Err(error) => tracing::debug!(%remote, %error, "a machine that wanted a certificate went away"),
        }
        // The guest closes the connection after reading its answer. The timeout in `accept` bounds this wait.
        guest.closed().await;
    }

    /// Answers one join request. Returns the reason if it was refused.
    async fn answer_newcomer(
        &self,
        remote: SocketAddr,
        mut stream: FramedStream,
    ) -> Result<Option<String>, ServeError> {
        let request: JoinRequest = stream.recv_message().await?.ok_or(ServeError::Nothing)?;
        let newcomer = request.newcomer;
        let (answer, refused) = match self.join(remote, request).await {
            Ok(joined) => {
                tracing::info!(?newcomer, name = joined.name, "a machine has joined");
                (JoinAnswer::Joined(Box::new(joined)), None)
            }
            Err(reason) => (JoinAnswer::Refused(reason.clone()), Some(reason)),
        };
        stream.send_message(&answer).await?;
        stream.finish()?;
        Ok(refused)
    }

    /// Answers one member's renewal request. Returns the reason if it was refused.
    async fn answer_member(&self, mut stream: FramedStream) -> Result<Option<String>, ServeError> {
        let request: RenewalRequest = stream.recv_message().await?.ok_or(ServeError::Nothing)?;
        let answer = self.renewal_for(&request);
        stream.send_message(&answer).await?;
        stream.finish()?;
        Ok(match answer {
            RenewalAnswer::Refused(why) => Some(why),
            RenewalAnswer::Renewed(_) => None,
        })
    }

    async fn join(&self, remote: SocketAddr, request: JoinRequest) -> Result<Joined, String> {
        let certificates = self.certificates(&request)?;
        self.learn_coordinators_hosts().await;
        let signing_key = request.signing_key;
        let local = place::local_node(request.newcomer, remote, &request.link_address);
        let command = Command::AdmitSharingPrivate {
            newcomer: request.newcomer,
            secret_hash: JoinToken::secret_hash(&request.secret),
            link_address: request.link_address,
            public_url: request.public_url,
            signing_key: request.signing_key,
            at: self.now(),
            https_names: request.https_names,
        };
        let outcome = self.propose_claim("newcomer", command, local).await;
        match outcome.map_err(|error| place::refusal(&self.inner.centre, request.newcomer, &error))? {
            Outcome::Joined {
                newcomer,
                name,
                district,
            } => Ok(Joined {
                newcomer,
                name,
                district,
                credentials: self.credentials(newcomer, district, signing_key).await?,
                link_certificate: certificates.link,
                https_certificate: certificates.https,
                ca_certificate: certificates.ca,
                coordinators: self.coordinators(),
            }),
            other => Err(format!(
                "the main server gave an unexpected answer ({other:?}); try again"
            )),
        }
    }

    /// Waits until every coordinator has registered its host names. At feature level 0 none does, so there is no wait.
    /// The wait is bounded, so that a coordinator that is down cannot block a join.
    async fn learn_coordinators_hosts(&self) {
        let centre = &self.inner.centre;
        if centre.read(State::level) == 0 {
            return;
        }
        let are_known = |state: &State| {
            let mut serving = state.coordinators().filter(|(_, row)| !row.removed);
            serving.all(|(id, _)| {
                let said = state.hosts(Newcomer::Coordinator(id));
                said.is_some_and(|names| !names.is_empty())
            })
        };
        let mut applied = centre.applied();
        let said = async { while !centre.read(are_known) && applied.changed().await.is_ok() {} };
        if tokio::time::timeout(HOSTS_WITHIN, said).await.is_err() {
            tracing::warn!(
                "a coordinator has not said its host names; a newcomer is not checked against them"
            );
        }
    }

    /// Issues the cluster's endorsement of a joining node. Returns `None` for a coordinator. A node that did not
    /// receive it may present its token again.
    async fn credentials(
        &self,
        newcomer: Newcomer,
        district: DistrictId,
        signing_key: PublicKey,
    ) -> Result<Option<Credentials>, String> {
        let Newcomer::Node(node) = newcomer else {
            return Ok(None);
        };
        let inner = &self.inner;
        let keys = evidence::keys(&inner.centre, &inner.cluster_key).await;
        let credentials =
            keys.and_then(|keys| evidence::endorse(&keys, &inner.cluster_key, (node, district), signing_key));
        credentials.map(Some).map_err(|error| error.to_string())
    }

    fn coordinators(&self) -> Vec<(CoordinatorId, String)> {
        self.inner.centre.read(|state| {
            let known = state.coordinators().filter(|(_, row)| !row.removed);
            known
                .map(|(id, row)| (id, row.entry.link_address.clone()))
                .collect()
        })
    }

    fn certificates(&self, request: &JoinRequest) -> Result<Certificates, String> {
        let ca = authority::of_cluster(&self.inner.centre, &self.inner.cluster_key)?;
        let validity = Validity::leaf(authority::system_time(self.now()));
        let name = match request.newcomer {
            Newcomer::Node(id) => PeerName::Node(id.0),
            Newcomer::Coordinator(id) => PeerName::Coordinator(id.0),
        };
        let issued = ca
            .issue(name, &request_pem(&request.link_csr), validity)
            .and_then(|link| {
                let https =
                    ca.issue_https(&request.https_names, &request_pem(&request.https_csr), validity)?;
                Ok((link, https))
            });
        let (link, https) = issued.map_err(|error| error.to_string())?;
        Ok(Certificates {
            link,
            https,
            ca: ca.certificate_pem().to_owned(),
        })
    }
}

struct Certificates {
    link: String,
    https: String,
    ca: String,
}

/// Converts a certificate signing request, in PEM or DER, to PEM.
fn request_pem(request: &[u8]) -> String {
    match std::str::from_utf8(request) {
        Ok(text) if text.starts_with("-----BEGIN") => text.to_owned(),
        _ => {
            let text = base64::engine::general_purpose::STANDARD.encode(request);
            let lines: Vec<&str> = text
                .as_bytes()
                .chunks(64)
                .filter_map(|line| std::str::from_utf8(line).ok())
                .collect();
            format!(
                "-----BEGIN CERTIFICATE REQUEST-----\n{}\n-----END CERTIFICATE REQUEST-----\n",
                lines.join("\n")
            )
        }
    }
}
