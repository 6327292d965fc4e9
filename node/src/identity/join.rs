//! Joining: the client of `wire::join`. It generates this node's keys, presents the one-time token to a coordinator
//! whose CA the token pins, and writes the identity. `pariksha-node join` calls it once in a node's life. Private keys
//! never leave this machine.

use std::{
    fs::{self, OpenOptions},
    io::{self, Write},
    net::SocketAddr,
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use ed25519_dalek::SigningKey;
use link::{Fingerprint, Identity, IdentityError, KeyError, Limits, PeerName, PrivateKey, join_connect};
use protocol::{
    cluster::Credentials,
    ids::{CoordinatorId, DistrictId, NodeId},
    wire::{
        invitation::Invitation,
        join::{BadToken, JoinAnswer, JoinRequest, JoinToken, Joined, Newcomer},
    },
};
use rustls_pki_types::{CertificateSigningRequestDer, pem::PemObject};
use tokio::time::timeout;

use crate::identity::credentials;

/// The directory below the data directory that contains the node's keys and certificates.
pub const IDENTITY_DIRECTORY: &str = "identity";
/// The certificate chain for HTTPS, in PEM.
pub const HTTPS_CERTIFICATE_FILE: &str = "https.crt";
/// The key for HTTPS, in PEM, readable by its owner only.
pub const HTTPS_KEY_FILE: &str = "https.key";
/// The key that signs checkpoints and receipts: 64 hexadecimal digits, readable by its owner only.
pub const SIGNING_KEY_FILE: &str = "signing.key";
/// The name of the node's configuration file in the data directory.
pub const CONFIGURATION_FILE: &str = "node.toml";

#[derive(Debug, Clone)]
pub struct Request {
    pub data: PathBuf,
    /// The one-time token, either alone or within an invitation.
    pub token: String,
    /// Coordinators to try in turn, `host:port`.
    pub coordinators: Vec<String>,
    /// Where peers will reach this node (UDP), `host:port`.
    pub link_address: String,
    /// Where candidates will reach it, e.g. `https://mumbai-1.example:8443`.
    pub public_url: String,
    /// Host names and addresses that the HTTPS certificate shall be for.
    pub https_names: Vec<String>,
}

/// The node's identity in the cluster after it has joined.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Welcome {
    pub node: NodeId,
    pub name: String,
    pub district: DistrictId,
    /// The coordinators' ids and addresses, as the centre lists them.
    pub coordinators: Vec<(CoordinatorId, String)>,
}

/// The reason why joining failed. Only `File`, `Identity` and `BadAnswer` can leave files behind.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    #[error(transparent)]
    Token(#[from] BadToken),
    #[error(
        "this token is for a machine of the main server; make one for an exam server with `parikshactl node invite NAME --district D`"
    )]
    NotForANode,
    #[error(
        "{0} holds an exam server's identity already; start it with `run`, or join with another data directory"
    )]
    JoinedAlready(PathBuf),
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The signing request is not readable PEM.
    #[error("a signing request could not be made: {0}")]
    SigningRequest(String),
    #[error("the main server could not be reached; check the addresses, and that UDP gets through:{0}")]
    Unreachable(String),
    /// The coordinator refused. The token is still usable unless the message says otherwise.
    #[error("the main server refused: {0}")]
    Refused(String),
    #[error("the main server's answer cannot be used: {0}")]
    BadAnswer(String),
    /// The certificate, the key and the CA do not match, or cannot be saved.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    #[error("{path}: {source}; check the disk's space and permissions, then ask for a new token")]
    File { path: PathBuf, source: io::Error },
}

/// The private keys, which are generated on this machine and never leave it.
struct Keys {
    link: PrivateKey,
    https: PrivateKey,
    signing: SigningKey,
}

impl Keys {
    fn generate() -> Result<Self, JoinError> {
        let signing = SigningKey::from_bytes(&rand::random());
        Ok(Self {
            link: PrivateKey::generate()?,
            https: PrivateKey::generate()?,
            signing,
        })
    }
}

/// Joins the cluster, and writes `identity/` and `node.toml`. `configuration` returns the text of `node.toml`.
pub async fn join(
    request: &Request,
    limits: &Limits,
    configuration: impl FnOnce(&Welcome) -> String,
) -> Result<Welcome, JoinError> {
    let Invitation { token, .. } = request.token.parse()?;
    let Newcomer::Node(node) = token.newcomer else {
        return Err(JoinError::NotForANode);
    };
    let directory = request.data.join(IDENTITY_DIRECTORY);
    if directory.join(link::CERTIFICATE_FILE).exists() {
        return Err(JoinError::JoinedAlready(request.data.clone()));
    }
    // Create the directory first, so that a permission problem shows before the token is used up.
    fs::create_dir_all(&directory).map_err(|source| JoinError::File {
        path: directory.clone(),
        source,
    })?;
    let keys = Keys::generate()?;
    let message = JoinRequest {
        newcomer: token.newcomer,
        secret: token.secret,
        link_csr: request_der(&keys.link)?,
        https_csr: request_der(&keys.https)?,
        https_names: request.https_names.clone(),
        link_address: request.link_address.clone(),
        public_url: request.public_url.clone(),
        signing_key: keys.signing.verifying_key().to_bytes(),
    };
    let joined = ask_any(&request.coordinators, &token, &message, limits).await?;
    if joined.newcomer != token.newcomer {
        return Err(JoinError::BadAnswer("it is for another newcomer".to_owned()));
    }
    let welcome = Welcome {
        node,
        name: joined.name.clone(),
        district: joined.district,
        coordinators: joined.coordinators.clone(),
    };
    write_all(&request.data, &directory, keys, &joined, &configuration(&welcome))?;
    Ok(welcome)
}

pub fn load_signing_key(identity_directory: &Path) -> Result<SigningKey, JoinError> {
    let path = identity_directory.join(SIGNING_KEY_FILE);
    let failed = |source| JoinError::File {
        path: path.clone(),
        source,
    };
    let text = fs::read_to_string(&path).map_err(failed)?;
    let mut seed = [0; 32];
    hex::decode_to_slice(text.trim(), &mut seed).map_err(|_| {
        failed(io::Error::new(
            io::ErrorKind::InvalidData,
            "it is not 64 hexadecimal digits",
        ))
    })?;
    Ok(SigningKey::from_bytes(&seed))
}

async fn ask_any(
    coordinators: &[String],
    token: &JoinToken,
    message: &JoinRequest,
    limits: &Limits,
) -> Result<Joined, JoinError> {
    let mut failures = Vec::new();
    for name in coordinators {
        let found = match link::addresses(name).await {
            Ok(found) => found,
            Err(error) => {
                failures.push(format!("\n  {name}: {error}"));
                continue;
            }
        };
        for address in found {
            match ask(address, token, message, limits).await {
                Ok(JoinAnswer::Joined(joined)) => return Ok(*joined),
                Ok(JoinAnswer::Refused(why)) => return Err(JoinError::Refused(why)),
                Err(reason) => failures.push(format!("\n  {name}: {reason}")),
            }
        }
    }
    Err(JoinError::Unreachable(failures.concat()))
}

async fn ask(
    address: SocketAddr,
    token: &JoinToken,
    message: &JoinRequest,
    limits: &Limits,
) -> Result<JoinAnswer, String> {
    let pin = Fingerprint::from(*token.ca_fingerprint.as_bytes());
    let joining = join_connect(address, pin, limits)
        .await
        .map_err(|error| error.to_string())?;
    let answer = timeout(link::GUEST_TIME_MAX, joining.ask(message)).await;
    let answer = answer
        .map_err(|_| "it did not answer in time")?
        .map_err(|error| error.to_string())?;
    answer.ok_or_else(|| "it ended the stream without an answer".to_owned())
}

fn write_all(
    data: &Path,
    directory: &Path,
    keys: Keys,
    joined: &Joined,
    configuration: &str,
) -> Result<(), JoinError> {
    let Newcomer::Node(node) = joined.newcomer else {
        return Err(JoinError::NotForANode);
    };
    let identity = Identity::new(&joined.link_certificate, keys.link, &joined.ca_certificate)?;
    if identity.name() != PeerName::Node(node.0) {
        return Err(JoinError::BadAnswer(format!(
            "the certificate is for {}",
            identity.name()
        )));
    }
    let chain = identity.authorities().https_chain(&joined.https_certificate);
    write(&directory.join(HTTPS_CERTIFICATE_FILE), 0o644, &chain)?;
    write(&directory.join(HTTPS_KEY_FILE), 0o600, &keys.https.to_pem())?;
    write(
        &directory.join(SIGNING_KEY_FILE),
        0o600,
        &format!("{}\n", hex::encode(keys.signing.to_bytes())),
    )?;
    if let Some(credentials) = &joined.credentials {
        check_credentials(credentials, node, &keys.signing)?;
        write(
            &directory.join(credentials::CLUSTER_FILE),
            0o644,
            &credentials::text_of(credentials),
        )?;
    }
    write(&data.join(CONFIGURATION_FILE), 0o644, configuration)?;
    // Save the link certificate last, because its presence marks this machine as joined.
    Ok(identity.save(directory)?)
}

fn check_credentials(credentials: &Credentials, node: NodeId, signing: &SigningKey) -> Result<(), JoinError> {
    let endorsed = credentials.endorsement.endorsement;
    credentials
        .endorsement
        .check(&credentials.cluster)
        .map_err(|fault| JoinError::BadAnswer(fault.to_string()))?;
    if (endorsed.node, endorsed.signing_key) == (node, signing.verifying_key().to_bytes()) {
        Ok(())
    } else {
        Err(JoinError::BadAnswer(
            "the endorsement is for another exam server or key".to_owned(),
        ))
    }
}

fn write(path: &Path, mode: u32, text: &str) -> Result<(), JoinError> {
    let attempt = || {
        let mut file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(mode)
            .open(path)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()
    };
    attempt().map_err(|source| JoinError::File {
        path: path.to_owned(),
        source,
    })
}

fn request_der(key: &PrivateKey) -> Result<Vec<u8>, JoinError> {
    let pem = key.signing_request()?;
    CertificateSigningRequestDer::from_pem_slice(pem.as_bytes())
        .map(|request| request.as_ref().to_vec())
        .map_err(|error| JoinError::SigningRequest(error.to_string()))
}

#[cfg(test)]
mod tests;
