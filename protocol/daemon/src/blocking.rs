//! Runs blocking work on tokio's blocking thread pool: a single closure, or an iterator whose chunks are streamed as
//! they are produced.

use std::any::Any;

use futures::{Stream, stream};
use tokio::task::{JoinError, JoinHandle};

type AnyOutput = Box<dyn Any + Send>;

pub type ChunkError = Box<dyn std::error::Error + Send + Sync>;

/// Like [`tokio::task::spawn_blocking`], but tokio's task code is compiled once instead of once for each closure.
pub fn spawn<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, JoinError>> + Send {
    join(spawn_boxed(Box::new(move || Box::new(work()))))
}

fn spawn_boxed(work: Box<dyn FnOnce() -> AnyOutput + Send>) -> JoinHandle<AnyOutput> {
    tokio::task::spawn_blocking(work)
}

async fn join<T: 'static>(task: JoinHandle<AnyOutput>) -> Result<T, JoinError> {
    Ok(*task
        .await?
        .downcast()
        .expect("`spawn` boxed a value of this type"))
}

/// Turns a blocking iterator into a stream. Each item is produced on the blocking thread pool, and only after the
/// previous item was consumed. The stream ends after the first error.
pub fn blocking_stream<T, E>(
    pieces: impl Iterator<Item = Result<T, E>> + Send + 'static,
) -> impl Stream<Item = Result<T, ChunkError>> + Send
where
    T: Send + 'static,
    E: Into<ChunkError> + Send + 'static,
{
    stream::try_unfold(pieces, |mut pieces| async {
        let making = move || (pieces.next(), pieces);
        let (piece, pieces) = spawn(making).await?;
        let piece = piece.transpose().map_err(Into::into)?;
        Ok(piece.map(|piece| (piece, pieces)))
    })
}

#[cfg(test)]
mod tests {
    use futures::StreamExt as _;

    use super::*;

    #[tokio::test]
    async fn work_gives_its_result_or_its_panic() {
        assert_eq!(spawn(|| "done").await.unwrap(), "done");
        let failed = spawn::<()>(|| panic!("broken")).await.unwrap_err();
        assert_eq!(failed.into_panic().downcast_ref(), Some(&"broken"));
    }

    #[tokio::test]
    async fn pieces_come_in_their_order_and_none_after_an_error() {
        let made = [Ok(1), Ok(2), Err("the disk failed"), Ok(3)];
        let came: Vec<_> = blocking_stream(made.into_iter())
            .map(|piece| piece.map_err(|error| error.to_string()))
            .collect()
            .await;
        assert_eq!(came, [Ok(1), Ok(2), Err("the disk failed".to_owned())]);
    }
}
