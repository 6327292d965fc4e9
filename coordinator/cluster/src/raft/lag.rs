//! Measures how far each coordinator is behind the others. Lag is measured in time, because entries differ too much in
//! size to be counted. It is computed from the peer heartbeat, so every coordinator knows it, with or without a leader.

use std::{
    collections::BTreeMap,
    sync::{MutexGuard, PoisonError},
    time::Duration,
};

use protocol::ids::CoordinatorId;
use tokio::time::Instant;

use super::{centre::Centre, lag_history::LagHistory};

impl Centre {
    /// Returns, for this coordinator and each peer that it hears from, how long it has lacked an entry that another has
    /// applied. The peer heartbeat's delay can add up to two seconds.
    pub fn lags(&self) -> BTreeMap<CoordinatorId, Duration> {
        self.lag_history().lags()
    }

    /// Waits until this coordinator has applied everything that its peers last reported as applied, or until nothing
    /// has arrived from the leader for `silence`.
    pub async fn catch_up(&self, silence: Duration) {
        let furthest = self.applied_by_members().into_values().max().unwrap_or(0);
        let mut applied = self.applied();
        let caught_up = async { applied.wait_for(|at| *at >= furthest).await.is_ok() };
        self.inner.receiving.timeout(silence, caught_up).await;
    }

    pub(super) fn measure_lags(&self) {
        let applied = self.applied_by_members();
        self.lag_history().observe(Instant::now(), applied);
    }

    fn applied_by_members(&self) -> BTreeMap<CoordinatorId, u64> {
        let members = self.members().into_iter();
        let others = members.filter_map(|member| Some((member.id, self.inner.others.applied(member.id)?)));
        others.chain([(self.id(), *self.applied().borrow())]).collect()
    }

    fn lag_history(&self) -> MutexGuard<'_, LagHistory> {
        let history = self.inner.lag_history.lock();
        history.unwrap_or_else(PoisonError::into_inner)
    }
}
