//! Carries out the centre's orders to reopen attempts. It polls every second, because an order may reach this node
//! before or after the attempt does. If several nodes carry out the same order, it counts once.

use std::time::Duration;

use daemon::Tasks;
use protocol::feed::Reopening;

use super::{Attempts, Failure, rules::is_order_due};
use crate::feed::{Catalogue, Feed};

/// The polling interval. It is short because somebody at the centre is waiting for the result.
const EVERY: Duration = Duration::from_secs(1);

pub fn start(attempts: Attempts, feed: Feed, tasks: &Tasks) {
    let shutdown = tasks.shutdown_token();
    tasks.spawn("ordered-reopenings", async move {
        while tokio::time::timeout(EVERY, shutdown.cancelled()).await.is_err() {
            carry_out_all(&attempts, &feed.catalogue()).await;
        }
    });
}

/// Carries out every pending order once. An order that arrives together with its exam's closing, for example after an
/// outage, is not carried out.
pub(crate) async fn carry_out_all(attempts: &Attempts, catalogue: &Catalogue) {
    for order in &catalogue.reopenings {
        if !catalogue.is_closed(order.attempt.sitting) {
            carry_out(attempts, order).await;
        }
    }
}

/// Reopens the attempt if `order` is still due. A failure is retried at the next poll.
async fn carry_out(attempts: &Attempts, order: &Reopening) {
    let (slot, now) = (attempts.table().get(order.attempt), attempts.when().at);
    if !slot.is_some_and(|slot| slot.read(|state| is_order_due(state, order, now))) {
        return;
    }
    match attempts.reopen(order.attempt, order.left_ms, order.id.0).await {
        Ok(_) => {
            attempts
                .note_reopening(order.attempt, "by the centre", &order.why, order.id.0)
                .await;
        }
        Err(Failure::Refused(why)) => tracing::debug!(%why, "an exam is not opened again for the centre"),
        Err(Failure::Log(error)) => tracing::warn!(%error, "an exam could not be opened again yet"),
    }
}
