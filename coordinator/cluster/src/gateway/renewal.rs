//! Renews certificates: a member gets new ones for its existing keys and names, even if the old ones have expired. The
//! member itself reports when it has started using them.

use link::{CertificateAuthority, CertificateError, FramedStream, PeerName, PkiError, Validity};
use protocol::{
    ids::NodeId,
    wire::{
        join::Newcomer,
        renewal::{CertificatesInUse, RenewalAnswer, RenewalRequest, Renewed},
    },
};

use super::{Gateway, ServeError, access};
use crate::keys::authority;

impl Gateway {
    pub(super) async fn note_certificates(
        &self,
        node: NodeId,
        used: CertificatesInUse,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let is_noted = authority::note_in_use(&self.inner.centre, Newcomer::Node(node), used).await;
        self.send(&mut stream, &is_noted).await?;
        Ok(stream.finish()?)
    }

    /// Renews certificates for a request that an operator has brought as a file. The operator vouches for it, so the
    /// previous CA is trusted too: a machine that was in storage may know no other.
    pub fn renew_carried(&self, request: &RenewalRequest) -> Result<(PeerName, Renewed), String> {
        let before = self
            .inner
            .centre
            .read(|state| state.authorities_before().map(str::to_owned));
        self.renew(request, &before.unwrap_or_default())
    }

    pub(super) fn renewal_for(&self, request: &RenewalRequest) -> RenewalAnswer {
        match self.renew(request, "") {
            Ok((name, renewed)) => {
                tracing::info!(%name, "a member has new certificates");
                RenewalAnswer::Renewed(renewed)
            }
            Err(why) => RenewalAnswer::Refused(why),
        }
    }

    fn renew(&self, request: &RenewalRequest, also_trusted: &str) -> Result<(PeerName, Renewed), String> {
        let inner = &self.inner;
        let mut cluster = authority::cluster(&inner.centre)?;
        let trusted = cluster.ca_certificate.clone();
        cluster.ca_certificate.push_str(also_trusted);
        let ca = authority::opened(&cluster, &inner.cluster_key)?;
        let validity = Validity::leaf(authority::system_time(self.now()));
        let (name, renewed) = issue(&ca, request, validity, trusted).map_err(|error| match error {
PkiError::Certificate(CertificateError::NotUnderAuthority(_)) => "its certificate is of another main server, or of a CA that was replaced since. If a carried file is refused too, remove the exam server and join it with a new token".to_owned(),
other => other.to_string(),
})?;
        if self.is_member(name) {
            Ok((name, renewed))
        } else {
            Err("this machine is no member of this main server any more; join it with a new token".into())
        }
    }

    fn is_member(&self, name: PeerName) -> bool {
        let centre = &self.inner.centre;
        match name {
            PeerName::Node(id) => access::district_of(centre, NodeId(id)).is_some(),
            PeerName::Coordinator(id) => centre.read(|state| {
                let mut serving = state.coordinators().filter(|(_, row)| !row.removed);
                serving.any(|(known, _)| known.0 == id)
            }),
        }
    }
}

fn issue(
    ca: &CertificateAuthority,
    request: &RenewalRequest,
    validity: Validity,
    ca_certificate: String,
) -> Result<(PeerName, Renewed), PkiError> {
    let (name, link_certificate) =
        ca.renew(&request.link.certificate, &request.link.signing_request, validity)?;
    let https = request
        .https
        .as_ref()
        .map(|held| ca.renew_https(&held.certificate, &held.signing_request, validity));
    let https_certificate = match https {
        Some(Err(error)) => {
            tracing::info!(%name, %error, "an HTTPS certificate of others is not renewed here");
            None
        }
        issued => issued.transpose()?,
    };
    let renewed = Renewed {
        link_certificate,
        https_certificate,
        ca_certificate,
    };
    Ok((name, renewed))
}
