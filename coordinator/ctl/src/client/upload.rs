//! A request body that reports its progress, so that a timeout can measure idle time instead of the duration of the
//! upload. reqwest's own timeouts, even `read_timeout`, keep running while the body is sent.

use std::{
    convert::Infallible,
    pin::{Pin, pin},
    task::{Context, Poll},
    time::Duration,
};

use bytes::Bytes;
use hyper::body::{Body, Frame, SizeHint};
use tokio::{sync::watch, time::timeout};

/// The size of a chunk: one TLS record, which takes 8 s at 16 kbit/s.
const CHUNK_BYTES: usize = 16 * 1024;

pub(crate) struct Upload {
    taken: watch::Sender<()>,
}

struct Chunks {
    rest: Bytes,
    taken: watch::Sender<()>,
}

impl Upload {
    pub(crate) fn new() -> Self {
        Self {
            taken: watch::Sender::new(()),
        }
    }

    pub(crate) fn body(&self, bytes: Bytes) -> reqwest::Body {
        reqwest::Body::wrap(Chunks {
            rest: bytes,
            taken: self.taken.clone(),
        })
    }

    /// Awaits `answer`. Returns `None` once `silence` has passed since the connection last took a chunk of the body.
    pub(crate) async fn timeout<T>(&self, silence: Duration, answer: impl Future<Output = T>) -> Option<T> {
        let (mut answer, mut taken) = (pin!(answer), self.taken.subscribe());
        loop {
            tokio::select! {
                biased;
                answer = &mut answer => return Some(answer),
                changed = timeout(silence, taken.changed()) => changed.ok()?.ok()?,
            }
        }
    }
}

impl Body for Chunks {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let length = self.rest.len().min(CHUNK_BYTES);
        self.taken.send_replace(());
        Poll::Ready((length > 0).then(|| Ok(Frame::data(self.rest.split_to(length)))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty()
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.rest.len() as u64)
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, poll_fn};

    use tokio::time::sleep;

    use super::*;

    const SILENCE: Duration = Duration::from_millis(50);

    /// Reads `chunks` chunks of the body, each within the timeout.
    async fn take(mut body: reqwest::Body, chunks: usize) -> Vec<u8> {
        let mut taken = Vec::new();
        for _ in 0..chunks {
            sleep(SILENCE / 2).await;
            let frame = poll_fn(|context| Pin::new(&mut body).poll_frame(context)).await;
            taken.extend(frame.unwrap().unwrap().into_data().unwrap());
        }
        taken
    }

    #[tokio::test]
    async fn an_upload_may_take_any_time_while_it_moves_and_ends_when_it_stalls() {
        let file: Bytes = (0..=CHUNK_BYTES * 9).map(|at| (at % 251) as u8).collect();
        let upload = Upload::new();
        let body = upload.body(file.clone());
        assert_eq!(body.size_hint().exact(), Some(file.len() as u64));
        assert_eq!(upload.timeout(SILENCE, take(body, 10)).await.unwrap(), file);

        let stalls = async {
            take(upload.body(file), 2).await;
            pending::<()>().await;
        };
        assert_eq!(upload.timeout(SILENCE, stalls).await, None);
    }
}
