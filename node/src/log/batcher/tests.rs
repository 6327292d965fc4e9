//! What ends the wait of a batch, where the interval is so long that time never does.

use futures::FutureExt;
use protocol::{
    frame::EncodedRecord,
    ids::{AttemptKey, DeviceTag},
    record::{Event, Record},
    time::When,
};
use tokio::sync::oneshot;

use super::*;

fn append(pacing: Pacing) -> Request {
    let record = Record {
        when: When {
            at: protocol::time::Instant(1),
            elapsed_ms: 1,
            error_ms: 1,
        },
        attempt: AttemptKey::OF_NO_CANDIDATE,
        event: Event::SignedIn { device: DeviceTag(1) },
    };
    Request::append(
        vec![EncodedRecord::new(&record).unwrap()],
        None,
        pacing,
        oneshot::channel().0,
    )
    .unwrap()
}

/// Whether a batch of one paced append still waits after these requests.
fn is_held(more: impl IntoIterator<Item = Request>) -> bool {
    let (requests, waiting) = mpsc::channel(APPENDS_ENOUGH);
    let (mut batcher, _batches) = Batcher::new(waiting, Duration::from_hours(1));
    batcher.pacer.record(2, None, Instant::now());
    let mut batch = Batch::default();
    requests.try_send(append(Pacing::Paced)).unwrap();
    batcher.take_waiting(&mut batch);
    for request in more {
        requests.try_send(request).unwrap();
    }
    batcher.hold(&mut batch).now_or_never().is_none()
}

#[tokio::test]
async fn a_batch_waits_unless_it_is_large_or_urgent_or_the_log_closes() {
    assert!(is_held((2..APPENDS_ENOUGH).map(|_| append(Pacing::Paced))));
    assert!(!is_held((1..APPENDS_ENOUGH).map(|_| append(Pacing::Paced))));
    assert!(!is_held([append(Pacing::Immediate), append(Pacing::Paced)]));
    assert!(!is_held([Request::Close]));
}
