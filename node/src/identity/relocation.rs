//! This node is reached elsewhere from now on: its office moved, or its network got other numbers. The centre learns it, and through the
//! directory the other node and the candidates' pages; the HTTPS certificate is made out for the new names. Asked for by a person
//! (`pariksha-node move`), because nobody else knows how candidates reach this machine.

use std::time::Duration;

use link::{Closed, StreamError};
use protocol::wire::centre::{FORMER_KEYS_SINCE, MoveAnswer, NewPlace, Open};
use tokio::time::timeout;

use crate::{disk_work::disk_work, identity::renewal::CertificateFiles, uplink::Uplink};

/// How long the centre may take.
const ANSWER_MAX: Duration = Duration::from_secs(20);

/// Why it did not come about.
#[derive(Debug, thiserror::Error)]
pub enum MoveError {
    /// No line, or nobody answers.
    #[error("the main server does not answer; give the command again when this exam server is linked to it")]
    NoCentre,
    /// An older program.
    #[error("the main server runs an earlier version, which cannot do this; update it first")]
    EarlierCentre,
    /// It said no.
    #[error("the main server refused: {0}")]
    Refused(String),
    /// Certificate or key.
    #[error("the directory has the new addresses, but the HTTPS certificate stays as it was: {0}")]
    Certificate(String),
}

impl From<StreamError> for MoveError {
    fn from(_: StreamError) -> Self {
        Self::NoCentre
    }
}

impl From<Closed> for MoveError {
    fn from(_: Closed) -> Self {
        Self::NoCentre
    }
}

/// Moves this node. Clones are the same.
#[derive(Debug, Clone)]
pub struct Relocator {
    uplink: Uplink,
    files: CertificateFiles,
}

// === impl Mover ===

impl Relocator {
    /// With the way to the centre, and the certificates.
    pub fn new(uplink: Uplink, files: CertificateFiles) -> Self {
        Self { uplink, files }
    }

    /// Says where this node is reached from now on, and takes its new certificate into use at once: the names of the old one lead nowhere.
    pub async fn move_to(
        &self,
        link_address: String,
        public_url: String,
        https_names: Vec<String>,
    ) -> Result<(), MoveError> {
        let place = NewPlace {
            link_address,
            public_url,
            https_names,
            https_csr: self.files.moving_request(),
        };
        let answer = timeout(ANSWER_MAX, self.ask(place)).await;
        match answer.map_err(|_| MoveError::NoCentre)?? {
            MoveAnswer::Refused(why) => Err(MoveError::Refused(why)),
            MoveAnswer::Moved {
                https_certificate: Some(leaf),
                ca_certificate,
            } => {
                let files = self.files.clone();
                disk_work(move || files.show_moved(&leaf, &ca_certificate))
                    .await
                    .map_err(|error| MoveError::Certificate(format!("{error:#}")))
            }
            MoveAnswer::Moved {
                https_certificate: None,
                ..
            } => Ok(()),
        }
    }

    async fn ask(&self, place: NewPlace) -> Result<MoveAnswer, MoveError> {
        let connection = self.uplink.connection().await;
        if connection.protocol_version() < FORMER_KEYS_SINCE {
            return Err(MoveError::EarlierCentre);
        }
        let mut stream = connection.open().await?;
        stream.send_message(&Open::Move(Box::new(place))).await?;
        stream.finish()?;
        stream.recv_message().await?.ok_or(MoveError::NoCentre)
    }
}
