//! A cluster's public keys, and its endorsements of nodes. With these, anyone can verify a node's receipts and exported
//! logs offline.
//!
//! The private keys are generated once, by the first coordinator that finds none in the state. They are stored there,
//! wrapped under the cluster key. Nodes receive the public keys and their endorsement when they join.

use std::{fmt, str::FromStr};

use ed25519_dalek::SigningKey;
use serde::{Deserialize, Serialize};

use crate::{
    checkpoint::{PublicKey, is_signed_by, sign},
    codec,
    hash::Hash,
    ids::{DistrictId, NodeId},
};

const CONTEXT: &[u8] = b"pariksha endorsement v1\0";
const ID_CONTEXT: &[u8] = b"pariksha cluster v1\0";
const PREFIX: &str = "pkc1";

/// A cluster's public keys. Their text form is `pkc1-<signing>-<sealing>`, in hexadecimal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterKeys {
    /// The Ed25519 key that verifies the cluster's signatures, such as endorsements.
    pub signing: PublicKey,
    /// The X25519 key to which exported logs are encrypted.
    pub sealing: [u8; 32],
}

/// The cluster's statement that a node and its signing key belong to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Endorsement {
    /// The id of the endorsing cluster ([`ClusterKeys::id`]).
    pub cluster: Hash,
    /// The endorsed node.
    pub node: NodeId,
    /// The node's district.
    pub district: DistrictId,
    /// The key that the node signs checkpoints, receipts and exported logs with.
    pub signing_key: PublicKey,
}

/// An endorsement with the cluster's signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedEndorsement {
    /// The signed content.
    pub endorsement: Endorsement,
    /// The Ed25519 signature, 64 bytes.
    pub signature: Vec<u8>,
}

/// The cluster's public keys and the node's endorsement, as a node stores them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// The cluster's public keys.
    pub cluster: ClusterKeys,
    /// The cluster's endorsement of this node.
    pub endorsement: SignedEndorsement,
}

/// Why an endorsement is not valid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EndorsementFault {
    /// The endorsement names another cluster.
    #[error("it is of another cluster ({found}), not of {expected}; use that cluster's public key")]
    OtherCluster {
        /// The id of the cluster that the endorsement names.
        found: Hash,
        /// The id of the cluster that it was checked against.
        expected: Hash,
    },
    /// The signature is not the cluster's.
    #[error("the cluster never endorsed this node and key: it is forged or was altered")]
    NotSigned,
}

/// The error for text that cannot be parsed as [`ClusterKeys`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this is not a cluster's public key; it begins with pkc1- and `parikshactl cluster show` prints it")]
pub struct NotAClusterKey;

impl ClusterKeys {
    /// Returns the cluster's id. It is a hash of both keys, so no other keys can have the same id.
    pub fn id(&self) -> Hash {
        Hash::blake3(&[ID_CONTEXT, &self.signing, &self.sealing].concat())
    }
}

impl fmt::Display for ClusterKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{PREFIX}-{}-{}",
            hex::encode(self.signing),
            hex::encode(self.sealing)
        )
    }
}

impl FromStr for ClusterKeys {
    type Err = NotAClusterKey;

    fn from_str(text: &str) -> Result<Self, NotAClusterKey> {
        let text = text.trim_start_matches('\u{feff}').trim();
        let parts: Vec<&str> = text.split('-').collect();
        let [PREFIX, signing, sealing] = parts.as_slice() else {
            return Err(NotAClusterKey);
        };
        let key = |text: &str| text.parse::<Hash>().map_err(|_| NotAClusterKey);
        Ok(Self {
            signing: key(signing)?.0,
            sealing: key(sealing)?.0,
        })
    }
}

impl Endorsement {
    /// Signs the endorsement with the cluster's key.
    pub fn sign(self, key: &SigningKey) -> SignedEndorsement {
        let bytes = codec::encode(&self).expect("an endorsement has a fixed small size");
        SignedEndorsement {
            signature: sign(key, CONTEXT, &bytes),
            endorsement: self,
        }
    }
}

impl SignedEndorsement {
    /// Checks that the endorsement names `cluster` and has its signature.
    pub fn check(&self, cluster: &ClusterKeys) -> Result<(), EndorsementFault> {
        let expected = cluster.id();
        if self.endorsement.cluster != expected {
            return Err(EndorsementFault::OtherCluster {
                found: self.endorsement.cluster,
                expected,
            });
        }
        let is_signed = codec::encode(&self.endorsement)
            .is_ok_and(|bytes| is_signed_by(&cluster.signing, CONTEXT, &bytes, &self.signature));
        if is_signed {
            Ok(())
        } else {
            Err(EndorsementFault::NotSigned)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(seed: u8) -> (SigningKey, ClusterKeys) {
        let signing = SigningKey::from_bytes(&[seed; 32]);
        let public = ClusterKeys {
            signing: signing.verifying_key().to_bytes(),
            sealing: [seed; 32],
        };
        (signing, public)
    }

    #[test]
    fn a_public_key_reads_back_and_a_cut_one_is_refused() {
        let (_, public) = keys(3);
        let text = public.to_string();
        assert_eq!(text.parse(), Ok(public));
        assert_eq!(text[..text.len() - 1].parse::<ClusterKeys>(), Err(NotAClusterKey));
    }

    #[test]
    fn an_endorsement_speaks_for_its_node_and_cluster_alone() {
        let (signing, public) = keys(3);
        let (other_signing, other) = keys(4);
        let endorsement = Endorsement {
            cluster: public.id(),
            node: NodeId(7),
            district: DistrictId(1),
            signing_key: [9; 32],
        };
        let signed = endorsement.sign(&signing);
        assert_eq!(signed.check(&public), Ok(()));
        assert!(matches!(
            signed.check(&other),
            Err(EndorsementFault::OtherCluster { .. })
        ));
        let mut altered = signed;
        altered.endorsement.node = NodeId(8);
        assert_eq!(altered.check(&public), Err(EndorsementFault::NotSigned));
        assert_eq!(
            endorsement.sign(&other_signing).check(&public),
            Err(EndorsementFault::NotSigned)
        );
    }
}
