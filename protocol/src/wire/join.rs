//! Joining: a newcomer without a certificate presents a one-time token and receives its identity. The token pins the
//! cluster's CA, so the newcomer can authenticate the coordinator. TLS keeps the token secret in transit.

use numbered::numbered;
use serde::{Deserialize, Serialize};

use crate::{
    checkpoint::PublicKey,
    cluster::Credentials,
    hash::Hash,
    ids::{CoordinatorId, DistrictId, NodeId},
};

/// A one-time join token. Its text form is `pkj1-<n or c>-<id>-<secret>-<CA fingerprint>`, with `n` for a node, `c` for
/// a coordinator, and the rest in hexadecimal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinToken {
    /// The machine that may join with this token.
    pub newcomer: Newcomer,
    /// 128 random bits; the centre keeps only their hash.
    pub secret: [u8; 16],
    /// SHA-256 of the cluster CA's certificate (DER).
    pub ca_fingerprint: Hash,
}

/// A machine that joins: a node or a coordinator, by its id.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Newcomer {
    /// A node; its id was given when the token was made.
    Node(NodeId) = 0,
    /// A coordinator; its id was given when the token was made.
    Coordinator(CoordinatorId) = 1,
}

/// The error for text that is not a valid join token or invitation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "this is not a join token; copy it whole, it begins with pkj1- (parikshactl node invite NAME makes a new one)"
)]
pub struct BadToken;

impl std::fmt::Display for JoinToken {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (kind, id) = match self.newcomer {
            Newcomer::Node(id) => ('n', u64::from(id.0)),
            Newcomer::Coordinator(id) => ('c', id.0),
        };
        write!(
            f,
            "pkj1-{kind}-{id:x}-{}-{}",
            hex::encode(self.secret),
            self.ca_fingerprint
        )
    }
}

impl std::str::FromStr for JoinToken {
    type Err = BadToken;
    fn from_str(text: &str) -> Result<Self, BadToken> {
        let parts: Vec<&str> = text.trim().split('-').collect();
        let ["pkj1", kind, id, secret, fingerprint] = parts.as_slice() else {
            return Err(BadToken);
        };
        let id = u64::from_str_radix(id, 16).map_err(|_| BadToken)?;
        let newcomer = match *kind {
            "n" => Newcomer::Node(NodeId(u32::try_from(id).map_err(|_| BadToken)?)),
            "c" => Newcomer::Coordinator(CoordinatorId(id)),
            _ => return Err(BadToken),
        };
        let mut bytes = [0; 16];
        hex::decode_to_slice(secret, &mut bytes).map_err(|_| BadToken)?;
        Ok(Self {
            newcomer,
            secret: bytes,
            ca_fingerprint: fingerprint.parse().map_err(|_| BadToken)?,
        })
    }
}

impl JoinToken {
    /// Returns the hash that the centre stores instead of the secret.
    pub fn secret_hash(secret: &[u8; 16]) -> Hash {
        Hash::blake3(secret)
    }
}

/// A newcomer's request to join.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinRequest {
    /// The machine that the token was made for.
    pub newcomer: Newcomer,
    /// The token's secret.
    pub secret: [u8; 16],
    /// A certificate signing request, in DER or PEM, for the link certificate.
    pub link_csr: Vec<u8>,
    /// A certificate signing request, in DER or PEM, for the HTTPS certificate.
    pub https_csr: Vec<u8>,
    /// Host names and addresses that the HTTPS certificate shall be for.
    pub https_names: Vec<String>,
    /// The `host:port` at which other members reach the newcomer over QUIC.
    pub link_address: String,
    /// For a node, the URL at which candidates reach it. For a coordinator, the URL of its ops API.
    pub public_url: String,
    /// The public key of a node's checkpoints and receipts.
    pub signing_key: PublicKey,
}

/// The response to a [`JoinRequest`].
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum JoinAnswer {
    /// The token was valid. Contains the new member's identity.
    Joined(Box<Joined>) = 0,
    /// The request was refused. The text explains why, and what to do.
    Refused(String) = 1,
}

/// A newcomer's identity.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Joined {
    /// The new member's kind and id.
    pub newcomer: Newcomer,
    /// The name of the node; empty for a coordinator.
    pub name: String,
    /// The district of the node; 0 for a coordinator.
    pub district: DistrictId,
    /// The link certificate, PEM.
    pub link_certificate: String,
    /// The HTTPS certificate, PEM.
    pub https_certificate: String,
    /// The cluster CA's certificate, PEM.
    pub ca_certificate: String,
    /// Each coordinator's id and QUIC address (`host:port`).
    pub coordinators: Vec<(CoordinatorId, String)>,
    /// The cluster's public keys and its endorsement of the node. `None` for a coordinator.
    pub credentials: Option<Credentials>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_reads_back_and_a_cut_one_is_refused() {
        let token = JoinToken {
            newcomer: Newcomer::Node(NodeId(12)),
            secret: [7; 16],
            ca_fingerprint: Hash::sha256(b"ca"),
        };
        let text = token.to_string();
        assert_eq!(text.parse(), Ok(token));
        assert_eq!(text[..text.len() - 1].parse::<JoinToken>(), Err(BadToken));
    }
}
