//! Timeouts that measure silence.

use tokio::time::{Instant, sleep};

use super::*;
use crate::Silent;

const SILENCE: Duration = Duration::from_secs(2);

/// The dialling side sends so many bytes three times a second, for twice the silence; then the other side answers. Gives what both
/// waits came to.
async fn trickle(bytes: usize) -> [Result<(), Silent>; 2] {
    let two = Two::bound();
    let (dialled, answered) = two.linked().await;
    let (mut send, mut answers) = dialled.open().await.unwrap().split();
    send.send(b"begin").await.unwrap();
    let mut stream = answered.accept_stream().await.unwrap();
    let sending = async {
        let began = Instant::now();
        while began.elapsed() < SILENCE * 2 {
            // The reader may have given up.
            let _ = send.send(&vec![7; bytes]).await;
            sleep(Duration::from_millis(330)).await;
        }
        let _ = send.finish();
    };
    let (asking, reading) = (dialled.progress(), answered.progress());
    let read_all = async {
        while stream.recv().await.unwrap().is_some() {}
        stream.send(b"done").await.unwrap();
    };
    let ((), read, answer) = tokio::join!(
        sending,
        reading.timeout(SILENCE, read_all),
        asking.timeout(SILENCE, answers.recv())
    );
    [read, answer.map(drop)]
}

#[tokio::test]
async fn a_transfer_may_take_longer_than_the_silence_at_both_ends() {
    assert_eq!(trickle(4_000).await, [Ok(()), Ok(())]);
}

#[tokio::test]
async fn heartbeats_and_keep_alives_do_not_hide_a_peer_that_does_not_answer() {
    assert_eq!(trickle(20).await, [Err(Silent), Err(Silent)]);
}
