//! Uses the cluster's evidence keys, which endorse nodes, sign bundles and the list of logs, and decrypt exported logs.
//! The first coordinator that finds none in the state generates them. The state stores the secrets only wrapped under
//! the cluster key, and they are unwrapped for each use.

use std::time::Duration;

use ed25519_dalek::SigningKey;
use papers::wrap::WrapError;
use protocol::{
    checkpoint::PublicKey,
    cluster::{ClusterKeys, Credentials, Endorsement},
    export::{ExportError, sealing_public_key},
    ids::{DistrictId, NodeId},
};
use state::{Command, EvidenceKeys};
use tokio::time::timeout;

use crate::{
    keys::cluster_key::{ClusterKey, Secret},
    raft::{Centre, ProposeError},
};

/// The timeout for this coordinator to apply keys that it has just proposed.
const KNOWN_WITHIN: Duration = Duration::from_secs(5);

#[derive(Debug, thiserror::Error)]
pub enum EvidenceError {
    #[error(transparent)]
    Wrap(#[from] WrapError),
    /// The key that decrypts exported logs could not be generated.
    #[error(transparent)]
    Export(#[from] ExportError),
    #[error(transparent)]
    Propose(#[from] ProposeError),
    /// The keys were committed, but this coordinator has not applied them in time.
    #[error("this machine does not know the main server's keys yet; ask again in a moment")]
    NotHere,
    /// The named secret has the wrong length.
    #[error("the main server's {0} in the state is not a key; restore this machine from the others")]
    Malformed(&'static str),
}

/// Returns the cluster's evidence keys, generating and proposing them if the state has none.
pub async fn keys(centre: &Centre, cluster_key: &ClusterKey) -> Result<EvidenceKeys, EvidenceError> {
    if let Some(held) = centre.read(|state| state.evidence_keys().cloned()) {
        return Ok(held);
    }
    let made = make(cluster_key)?;
    centre
        .propose("coordinator", Command::SetEvidenceKeys(made))
        .await?;
    // Another coordinator's proposal may have won, so return the keys from the state.
    let mut applied = centre.applied();
    let known = async {
        loop {
            applied.borrow_and_update();
            if let Some(held) = centre.read(|state| state.evidence_keys().cloned()) {
                return Some(held);
            }
            applied.changed().await.ok()?;
        }
    };
    let held = timeout(KNOWN_WITHIN, known).await.ok().flatten();
    held.ok_or(EvidenceError::NotHere)
}

fn make(cluster_key: &ClusterKey) -> Result<EvidenceKeys, EvidenceError> {
    let signing = SigningKey::from_bytes(&rand::random());
    let sealing: [u8; 32] = rand::random();
    Ok(EvidenceKeys {
        public: ClusterKeys {
            signing: signing.verifying_key().to_bytes(),
            sealing: sealing_public_key(&sealing)?,
        },
        wrapped_signing: cluster_key.wrap(Secret::Endorsing, &signing.to_bytes())?,
        wrapped_sealing: cluster_key.wrap(Secret::Sealing, &sealing)?,
    })
}

/// Signs the cluster's endorsement of a node, its district and its signing key, and returns the node's credentials.
pub fn endorse(
    keys: &EvidenceKeys,
    cluster_key: &ClusterKey,
    (node, district): (NodeId, DistrictId),
    signing_key: PublicKey,
) -> Result<Credentials, EvidenceError> {
    let signing = signing_secret(keys, cluster_key)?;
    let endorsement = Endorsement {
        cluster: keys.public.id(),
        node,
        district,
        signing_key,
    };
    Ok(Credentials {
        cluster: keys.public,
        endorsement: endorsement.sign(&signing),
    })
}

/// Unwraps the key with which the cluster signs endorsements of nodes, bundles and the list of logs.
pub fn signing_secret(keys: &EvidenceKeys, cluster_key: &ClusterKey) -> Result<SigningKey, EvidenceError> {
    let secret = cluster_key.unwrap(Secret::Endorsing, &keys.wrapped_signing)?;
    let secret: [u8; 32] = secret
        .try_into()
        .map_err(|_| EvidenceError::Malformed("endorsing key"))?;
    Ok(SigningKey::from_bytes(&secret))
}

/// Unwraps the secret key that decrypts exported logs.
pub fn sealing_secret(keys: &EvidenceKeys, cluster_key: &ClusterKey) -> Result<[u8; 32], EvidenceError> {
    let secret = cluster_key.unwrap(Secret::Sealing, &keys.wrapped_sealing)?;
    secret
        .try_into()
        .map_err(|_| EvidenceError::Malformed("sealing key"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn made_keys_endorse_and_open() {
        let directory = tempfile::tempdir().unwrap();
        let cluster_key = ClusterKey::read_or_create(&directory.path().join("key"), [5; 32]).unwrap();
        let keys = make(&cluster_key).unwrap();
        let node = (NodeId(3), DistrictId(1));
        let credentials = endorse(&keys, &cluster_key, node, [7; 32]).unwrap();
        assert_eq!(credentials.endorsement.check(&keys.public), Ok(()));
        let secret = sealing_secret(&keys, &cluster_key).unwrap();
        assert_eq!(sealing_public_key(&secret).unwrap(), keys.public.sealing);
        let other = ClusterKey::read_or_create(&directory.path().join("other"), [6; 32]).unwrap();
        assert!(matches!(
            sealing_secret(&keys, &other),
            Err(EvidenceError::Wrap(_))
        ));
    }
}
