//! Sittings and changes that a node holds and the centre lacks: it was put back from an older copy. They are noted, so that nobody else gets their
//! numbers, and an operator can have them taken back.

use link::FramedStream;
use protocol::{amendment::LostChange, ids::NodeId, sitting::Sitting, wire::centre::LOST_MAX};
use state::Command;

use super::{Gateway, ServeError, access};
use crate::raft::ProposeError;

impl Gateway {
    /// The node shows the change again until the answer is `true`.
    pub(super) async fn note_lost_change(
        &self,
        node: NodeId,
        change: LostChange,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let centre = &self.inner.centre;
        let Some(district) = access::district_of(centre, node) else {
            return Ok(());
        };
        let is_settled = match &change {
            // Its sitting was lost too, and comes on another stream.
            LostChange::Amendment(shown) if !centre.read(|state| state.has_number(shown.sitting)) => false,
            _ if !centre.read(|state| state.lacks(district, &change)) => true,
            _ => match centre
                .propose("node", Command::NoteLostChange(district, change))
                .await
            {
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
