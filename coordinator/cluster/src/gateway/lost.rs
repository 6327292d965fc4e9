//! Sittings and changes that a node holds and the centre lacks: it was put back from an older copy. They are noted, so that nobody else gets their
//! numbers, and an operator can have them taken back. Signed editions of answer sheets are noted too, so that the centre signs no second one.

use std::{collections::BTreeMap, convert::Infallible, time::Duration};

use link::FramedStream;
use protocol::{
    amendment::LostChange,
    exam::{ExamId, SignedEdition},
    feed::{DocumentKey, HeldDocument},
    ids::NodeId,
    site::Site,
    sitting::Sitting,
    wire::centre::LOST_MAX,
};
use state::{
    Command, State, SubjectCommand,
    closings::{ClosingCommand, EditionRow},
    sites::SiteCommand,
};

use super::{Gateway, ServeError, access};
use crate::raft::ProposeError;

/// Between tries to note a lost edition.
const NOTE_AGAIN_AFTER: Duration = Duration::from_secs(1);

impl Gateway {
    /// For each exam, the highest edition that the node proves by its MAC, and that is not signed here.
    pub(super) fn lost_editions(&self, node: NodeId, held: &[HeldDocument]) -> BTreeMap<ExamId, u32> {
        let named = held.iter().filter_map(|one| match one.key {
            DocumentKey::Edition(edition) => Some(edition),
            _ => None,
        });
        let is_genuine = |one: &SignedEdition| {
            // This type compares in constant time.
            blake3::Hash::from(one.mac.0) == self.inner.cluster_key.edition_mac(one.exam, one.number).0
        };
        let (mut genuine, forged): (Vec<_>, Vec<_>) = named.partition(is_genuine);
        if !forged.is_empty() {
            tracing::warn!(%node, count = forged.len(), "a node names closings that this cluster never signed; they are ignored");
        }
        let centre = &self.inner.centre;
        centre.read(|state| genuine.retain(|one| is_news(state, one.exam, one.number)));
        genuine.sort_unstable();
        genuine.into_iter().map(|one| (one.exam, one.number)).collect()
    }

    /// Tries until each is noted, and then waits for ever. If the stream ends first, the node names them again on the next.
    pub(super) async fn note_lost_editions(&self, node: NodeId, lost: BTreeMap<ExamId, u32>) -> Infallible {
        let centre = &self.inner.centre;
        for (exam, number) in lost {
            tracing::warn!(%node, number, "a node knows a closing that the centre has lost; parikshactl status says what to do");
            while centre.read(|state| is_news(state, exam, number)) {
                let note = SubjectCommand::Closing(ClosingCommand::NoteLost(exam, number));
                match centre.propose("node", Command::Subject(note)).await {
                    Ok(_) => break,
                    Err(error @ ProposeError::Rejected(_)) => {
                        tracing::error!(%node, %error, "a closing that the centre has lost cannot be noted");
                        break;
                    }
                    Err(error) => tracing::debug!(%node, %error, "a lost closing is not noted yet"),
                }
                tokio::time::sleep(NOTE_AGAIN_AFTER).await;
            }
        }
        std::future::pending().await
    }

    /// The node shows the change again until the answer is `true`.
    pub(super) async fn note_lost_change(
        &self,
        node: NodeId,
        change: LostChange,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let centre = &self.inner.centre;
        let Some(site) = access::site_of(centre, node) else {
            return Ok(());
        };
        let is_settled = match &change {
            // Its sitting was lost too, and comes on another stream.
            LostChange::Amendment(shown) if !centre.read(|state| state.has_number(shown.sitting)) => false,
            _ if !centre.read(|state| state.lacks(site, &change)) => true,
            _ => match centre.propose("node", note(site, change)).await {
                Ok(_) => {
                    tracing::warn!(%node, "a node follows a change that the centre has lost; parikshactl sitting lost shows it");
                    true
                }
                Err(error) => {
                    tracing::warn!(%node, %error, "a change that the centre has lost cannot be noted");
                    matches!(error, ProposeError::Rejected(_))
                }
            },
        };
        self.send(&mut stream, &is_settled).await?;
        Ok(stream.finish()?)
    }

    pub(super) async fn note_lost(&self, node: NodeId, mut sittings: Vec<Sitting>) {
        let centre = &self.inner.centre;
        let Some(district) = access::district_of(centre, node) else {
            return;
        };
        sittings.truncate(LOST_MAX);
        // A node speaks for its own district alone.
        sittings.retain(|sitting| sitting.districts.contains(&district));
        centre.read(|state| sittings.retain(|sitting| !state.has_number(sitting.id)));
        if sittings.is_empty() {
            return;
        }
        let count = sittings.len();
        match centre.propose("node", Command::NoteLost { sittings }).await {
            Ok(_) => tracing::warn!(
                %node,
                count,
                "a node holds sittings that the centre has lost; parikshactl sitting lost shows them"
            ),
            Err(error) => {
                tracing::warn!(%node, count, %error, "sittings that the centre has lost cannot be noted");
            }
        }
    }
}

/// A reserve or a resit is the whole district's. A venue's amendment never is.
fn note(site: Site, change: LostChange) -> Command {
    match change {
        LostChange::Amendment(shown) if site.venue.is_some() => {
            Command::Subject(SubjectCommand::Sites(SiteCommand::NoteLostChange(site, shown)))
        }
        change => Command::NoteLostChange(site.district, change),
    }
}

/// Whether the centre neither has this edition's signature nor knows that it lacks it.
fn is_news(state: &State, exam: ExamId, number: u32) -> bool {
    let signature = state.edition(exam, number).and_then(EditionRow::signature);
    signature.is_none() && state.lost_edition(exam) < Some(number)
}
