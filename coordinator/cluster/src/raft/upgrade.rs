//! Tells how far each coordinator is in an upgrade. The leader finishes the upgrade once all have switched.

use std::sync::PoisonError;

use futures::future::join_all;
use protocol::ids::CoordinatorId;

use super::{
    centre::Centre,
    message::{PeerRequest, PeerResponse, UpgradeStep},
};

impl Centre {
    /// Asks every member, this one included, how far it is.
    pub async fn upgrade_steps(&self) -> Vec<(CoordinatorId, UpgradeStep)> {
        let asked = self.members().into_iter().map(|member| async move {
            if member.id == self.id() {
                return (member.id, self.upgrade_step());
            }
            match self.ask_if_known(&member, &PeerRequest::Upgrade).await {
                Some(PeerResponse::Upgrade(step)) => (member.id, step),
                Some(_) | None => (member.id, UpgradeStep::Behind),
            }
        });
        join_all(asked).await
    }

    pub(super) fn upgrade_step(&self) -> UpgradeStep {
        if self.inner.trial_marker.exists() {
            return UpgradeStep::OnTrial;
        }
        self.inner
            .upgrade_step
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Sets what this coordinator answers unless it is on trial.
    pub fn set_upgrade_step(&self, step: UpgradeStep) {
        *self
            .inner
            .upgrade_step
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = step;
    }
}
