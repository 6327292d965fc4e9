//! Changes the addresses at which this node is reached, for example after its office moved or its network was
//! renumbered. The centre updates the node directory, from which peers and candidates' pages learn the addresses, and
//! reissues the HTTPS certificate for the new names. An operator starts this with `pariksha-node move`, because the
//! node cannot discover how candidates reach it.

use std::time::Duration;

use link::{Closed, StreamError};
use protocol::wire::centre::{MoveAnswer, NewPlace, Open};
use tokio::time::timeout;

use crate::{disk_work::disk_work, identity::renewal::CertificateFiles, uplink::Uplink};

/// The timeout for connecting to the centre and getting its answer.
const ANSWER_MAX: Duration = Duration::from_secs(20);

#[derive(Debug, thiserror::Error)]
pub enum MoveError {
    #[error("the main server does not answer; give the command again when this exam server is linked to it")]
    NoCentre,
    #[error("the main server refused: {0}")]
    Refused(String),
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

/// The handle that changes this node's addresses. Clones share their state.
#[derive(Debug, Clone)]
pub struct Relocator {
    uplink: Uplink,
    files: CertificateFiles,
}

// === impl Relocator ===

impl Relocator {
    pub fn new(uplink: Uplink, files: CertificateFiles) -> Self {
        Self { uplink, files }
    }

    /// Registers the new addresses at the centre, and serves the new HTTPS certificate at once, because the old one's
    /// names no longer lead here.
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
        let mut stream = connection.open().await?;
        stream.send_message(&Open::Move(Box::new(place))).await?;
        stream.finish()?;
        stream.recv_message().await?.ok_or(MoveError::NoCentre)
    }
}
