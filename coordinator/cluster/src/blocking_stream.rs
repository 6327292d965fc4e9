//! Turns a blocking iterator into a stream, for responses too long to build at once: only one chunk is in memory at a time.

use futures::{Stream, stream};

/// Why a piece could not be made.
pub type ChunkError = Box<dyn std::error::Error + Send + Sync>;

/// Gives the pieces in their order. Each is made on a thread that may wait for the disk, once the one before was taken. The
/// first error is the last that comes.
pub fn blocking_stream<T, E>(
    pieces: impl Iterator<Item = Result<T, E>> + Send + 'static,
) -> impl Stream<Item = Result<T, ChunkError>> + Send
where
    T: Send + 'static,
    E: Into<ChunkError> + Send + 'static,
{
    stream::try_unfold(pieces, |mut pieces| async {
        let making = move || (pieces.next(), pieces);
        let (piece, pieces) = tokio::task::spawn_blocking(making).await?;
        let piece = piece.transpose().map_err(Into::into)?;
        Ok(piece.map(|piece| (piece, pieces)))
    })
}

#[cfg(test)]
mod tests {
    use futures::StreamExt as _;

    use super::*;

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
