//! Passes a node's requests for totals to the service, which has the answer keys. A node gets nothing but totals.

use link::FramedStream;
use protocol::{
    ids::{AttemptKey, NodeId},
    site::Site,
    total::{TOTALS_MAX, Total},
};
use tokio::sync::{Mutex, mpsc, oneshot};

use super::{Gateway, ServeError, access};

/// The maximum number of waiting requests. A node sends one at a time. Beyond it, the stream is dropped without an
/// answer, and the candidates' pages ask again.
const WAITING_MAX: usize = 256;

/// A node's request, which the service must answer only for the candidates of `site`.
#[derive(Debug)]
pub struct TotalsRequest {
    pub site: Site,
    pub attempts: Vec<AttemptKey>,
    /// Takes one total for each of `attempts`, in their order.
    pub reply: oneshot::Sender<Vec<Total>>,
}

pub(super) struct Queue {
    sender: mpsc::Sender<TotalsRequest>,
    receiver: Mutex<mpsc::Receiver<TotalsRequest>>,
}

impl Queue {
    pub(super) fn new() -> Self {
        let (sender, receiver) = mpsc::channel(WAITING_MAX);
        let receiver = Mutex::new(receiver);
        Self { sender, receiver }
    }
}

impl Gateway {
    /// Waits for the next request for totals.
    pub async fn next_totals_request(&self) -> Option<TotalsRequest> {
        self.inner.totals.receiver.lock().await.recv().await
    }

    pub(super) async fn totals(
        &self,
        node: NodeId,
        attempts: Vec<AttemptKey>,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let Some(site) = access::site_of(&self.inner.centre, node).filter(|_| attempts.len() <= TOTALS_MAX)
        else {
            return Ok(());
        };
        let (reply, answer) = oneshot::channel();
        let request = TotalsRequest {
            site,
            attempts,
            reply,
        };
        if self.inner.totals.sender.try_send(request).is_ok()
            && let Ok(Ok(totals)) = tokio::time::timeout(self.stream_timeout(), answer).await
        {
            self.send(&mut stream, &totals).await?;
            stream.finish()?;
        }
        Ok(())
    }
}
