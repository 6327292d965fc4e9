//! Handles a node's request for a certificate that browsers trust. The request is recorded only if it is for the node's
//! registered name, because whoever obtains the certificate submits the request unchanged. A node at a private address
//! gets a certificate from the LAN CA at once, if that CA exists.

use link::{FramedStream, web};
use protocol::ids::NodeId;
use state::Command;

use super::{Gateway, ServeError};
use crate::keys::{
    authority,
    lan_authority::{self, LeafRequest},
};

impl Gateway {
    pub(super) async fn note_web_request(
        &self,
        node: NodeId,
        request: String,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let centre = &self.inner.centre;
        if let Err(error) = self.issue_for_address(node, &request).await {
            // Send no answer, so that the node retries.
            tracing::warn!(%node, %error, "a node got no certificate for its address yet");
            return Ok(());
        }
        let (name, held) = centre.read(|state| {
            let contact = state.member_node(node).and_then(|row| row.contact.as_ref());
            let held = state.web(node).map(|row| row.request.clone());
            (
                contact.and_then(|contact| web::name_in(&contact.candidate_url)),
                held,
            )
        });
        let is_noted = match web::Request::read(&request) {
            Ok(asked) if Some(&asked.name) == name.as_ref() => {
                held.and_then(|held| web::Request::read(&held).ok()) == Some(asked)
                    || centre
                        .propose("node", Command::NoteWebRequest { node, request })
                        .await
                        .is_ok()
            }
            Ok(_) | Err(_) => false,
        };
        self.send(&mut stream, &is_noted).await?;
        Ok(stream.finish()?)
    }

    async fn issue_for_address(&self, node: NodeId, signing_request: &str) -> anyhow::Result<()> {
        let inner = &self.inner;
        let found = inner.centre.read(|state| {
            let ca = state.lan_authority()?.clone();
            let address =
                lan_authority::address_in(&state.member_node(node)?.contact.as_ref()?.candidate_url)?;
            Some((ca, address, state.web(node).cloned().unwrap_or_default().chain))
        });
        let Some((ca, address, held)) = found else {
            return Ok(());
        };
        let (key, signing_request) = (inner.cluster_key.clone(), signing_request.to_owned());
        let archive = inner.identity_directory.join(format!("former-node-{node}.json"));
        let now = authority::system_time(self.now());
        let issued = daemon::blocking::spawn(move || {
            let request = LeafRequest {
                address,
                signing_request: &signing_request,
                held: &held,
                archive: &archive,
            };
            lan_authority::issue_if_due(&ca, &key, &request, now)
        });
        if let Some(chain) = issued.await?? {
            inner
                .centre
                .propose("coordinator", Command::SetWebCertificate { node, chain })
                .await?;
        }
        Ok(())
    }
}
