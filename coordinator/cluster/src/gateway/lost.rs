//! Records sittings and changes that a node has but the centre lost by being restored from an older backup. That keeps
//! their numbers from being reused, and lets an operator recover them. Lost signed editions of answer sheets are
//! recorded too, so that the centre does not sign a second one.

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

/// The delay between attempts to record a lost edition.
const NOTE_AGAIN_AFTER: Duration = Duration::from_secs(1);

impl Gateway {
    /// Returns, for each exam, the highest lost edition of its answer sheets. An edition is lost if the node proves it
    /// with a MAC, but the centre has no signature for it. Losses that are already recorded are omitted.
    pub(super) fn lost_editions(&self, node: NodeId, held: &[HeldDocument]) -> BTreeMap<ExamId, u32> {
        let named = held.iter().filter_map(|one| match one.key {
            DocumentKey::Edition(edition) => Some(edition),
            _ => None,
        });
        let is_genuine = |one: &SignedEdition| {
            // `blake3::Hash` compares in constant time.
            blake3::Hash::from(one.mac.0) == self.inner.cluster_key.edition_mac(one.exam, one.number).0
        };
        let (mut genuine, forged): (Vec<_>, Vec<_>) = named.partition(is_genuine);
        if !forged.is_empty() {
            tracing::warn!(%node, count = forged.len(), "a node names closings that this cluster never signed; they are ignored");
        }
        let centre = &self.inner.centre;
        centre.read(|state| genuine.retain(|one| is_unrecorded_loss(state, one.exam, one.number)));
        genuine.sort_unstable();
        genuine.into_iter().map(|one| (one.exam, one.number)).collect()
    }

    /// Records each lost edition of answer sheets, retrying until the proposal is accepted or rejected, and then waits
    /// forever. If the stream ends first, the node lists the editions again on its next stream.
    pub(super) async fn note_lost_editions(&self, node: NodeId, lost: BTreeMap<ExamId, u32>) -> Infallible {
        let centre = &self.inner.centre;
        for (exam, number) in lost {
            tracing::warn!(%node, number, "a node knows a closing that the centre has lost; parikshactl status says what to do");
            while centre.read(|state| is_unrecorded_loss(state, exam, number)) {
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

    /// Records a change that the node has and the centre lacks, and answers whether the matter is settled. The node
    /// resends the change until the answer is `true`.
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
            // The amendment's sitting was lost too, and arrives on another stream.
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
        // A node may only report sittings of its own district.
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

/// Builds the command that records a change which the centre has lost. A reserve sitting or a resit always applies to
/// the whole district, but an amendment from a venue's node applies only to that site.
fn note(site: Site, change: LostChange) -> Command {
    match change {
        LostChange::Amendment(shown) if site.venue.is_some() => {
            Command::Subject(SubjectCommand::Sites(SiteCommand::NoteLostChange(site, shown)))
        }
        change => Command::NoteLostChange(site.district, change),
    }
}

/// Returns whether the centre lacks this edition's signature and has not yet recorded the loss.
fn is_unrecorded_loss(state: &State, exam: ExamId, number: u32) -> bool {
    let signature = state.edition(exam, number).and_then(EditionRow::signature);
    signature.is_none() && state.lost_edition(exam) < Some(number)
}
