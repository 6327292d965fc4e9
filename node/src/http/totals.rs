//! Asks the centre for the totals that candidates are waiting for. The node keeps none of them, and has no answer key.
//!
//! One request to the centre runs at a time, and the attempts that are asked for meanwhile make up the next.

use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use link::Connection;
use protocol::{
    ids::AttemptKey,
    total::{TOTALS_MAX, Total},
    wire::centre::Open,
};
use tokio::{sync::oneshot, time::timeout};

use crate::uplink::Uplink;

/// How long a candidate's request waits for the centre. Afterwards their page asks again.
const ANSWER_WITHIN: Duration = Duration::from_secs(4);

type Waiters = Vec<(AttemptKey, oneshot::Sender<Total>)>;

#[derive(Debug)]
pub(super) struct TotalFetcher {
    uplink: Uplink,
    /// At most [`TOTALS_MAX`] attempts, for the next request.
    waiters: Mutex<Waiters>,
    /// Held by the waiter that asks for all.
    asking: tokio::sync::Mutex<()>,
}

impl TotalFetcher {
    pub(super) fn new(uplink: Uplink) -> Self {
        Self {
            uplink,
            waiters: Mutex::default(),
            asking: tokio::sync::Mutex::default(),
        }
    }

    /// Returns [`Total::Waiting`] if the centre cannot be asked, or too many are waiting already.
    pub(super) async fn fetch(&self, attempt: AttemptKey) -> Total {
        let total = timeout(ANSWER_WITHIN, self.wait_for(attempt)).await;
        total.ok().flatten().unwrap_or(Total::Waiting)
    }

    async fn wait_for(&self, attempt: AttemptKey) -> Option<Total> {
        let link = self.uplink.linked()?;
        let mut own = self.enqueue(attempt)?;
        let _asking = tokio::select! {
            biased;
            total = &mut own => return total.ok(),
            turn = self.asking.lock() => turn,
        };
        let (attempts, senders): (Vec<_>, Vec<_>) = std::mem::take(&mut *self.waiters()).into_iter().unzip();
        for (sender, total) in senders.into_iter().zip(ask(&link, attempts).await?) {
            // That candidate may have gone in the meantime.
            let _ = sender.send(total);
        }
        own.try_recv().ok()
    }

    fn enqueue(&self, attempt: AttemptKey) -> Option<oneshot::Receiver<Total>> {
        let mut waiters = self.waiters();
        waiters.retain(|(_, sender)| !sender.is_closed());
        (waiters.len() < TOTALS_MAX).then(|| {
            let (sender, receiver) = oneshot::channel();
            waiters.push((attempt, sender));
            receiver
        })
    }

    fn waiters(&self) -> MutexGuard<'_, Waiters> {
        self.waiters.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn ask(link: &Connection, attempts: Vec<AttemptKey>) -> Option<Vec<Total>> {
    let mut stream = link.open().await.ok()?;
    stream.send_message(&Open::Totals(attempts)).await.ok()?;
    stream.recv_message().await.ok()?
}
