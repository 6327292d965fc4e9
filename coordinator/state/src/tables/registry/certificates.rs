//! The replacement of the cluster's CA, and the certificates that each machine uses. Certificates are opaque text here:
//! the proposer has parsed them.

use protocol::{
    ids::Revision,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};
use serde::{Deserialize, Serialize};

use super::{Cluster, Registry};
use crate::model::{
    bounds::{CERTIFICATE_BYTES_MAX, WRAPPED_BYTES_MAX, size},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

/// The latest change to the set of CAs that members trust.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AuthoritiesRow {
    pub(crate) revision: Revision,
    /// The CA certificates that were trusted before the change, in PEM.
    pub(crate) before: String,
}

impl Registry {
    pub(crate) fn note_certificates(
        &mut self,
        machine: Newcomer,
        used: CertificatesInUse,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match machine {
            Newcomer::Node(id) if !self.nodes.contains(&id) || self.left.contains(&id) => {
                Err(Rejection::UnknownNode(id))
            }
            Newcomer::Coordinator(id) if !self.coordinators.contains(&id) => {
                Err(Rejection::UnknownCoordinator(id))
            }
            Newcomer::Node(_) | Newcomer::Coordinator(_) => {
                self.certificates.put(changes, machine, used);
                Ok(Outcome::Done)
            }
        }
    }

    /// Replaces the trusted CA certificates and the CA's key, provided that `before` is still current. Repeating it
    /// changes nothing.
    pub(crate) fn set_authorities(
        &mut self,
        before: &str,
        ca_certificate: &str,
        wrapped_ca_key: &[u8],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        size(
            "the CA's certificate",
            ca_certificate.len(),
            CERTIFICATE_BYTES_MAX,
        )?;
        size("the CA's wrapped key", wrapped_ca_key.len(), WRAPPED_BYTES_MAX)?;
        let held = self.initialised()?.clone();
        if held.ca_certificate == ca_certificate {
            return Ok(Outcome::Done);
        }
        if held.ca_certificate != before {
            return Err(Rejection::AuthoritiesChanged);
        }
        let row = AuthoritiesRow {
            revision: self.bump(changes),
            before: before.into(),
        };
        self.authorities.put(changes, (), row);
        let cluster = Cluster {
            ca_certificate: ca_certificate.into(),
            wrapped_ca_key: wrapped_ca_key.into(),
            ..held
        };
        self.cluster.put(changes, (), cluster);
        Ok(Outcome::Done)
    }
}
