//! The admission byte, which the accepting side sends once it has verified the dialling side.
//!
//! In TLS 1.3 the client finishes its handshake before the server has checked the client's certificate. Without this
//! byte, `connect` would succeed and the link would then close for no apparent reason.

use crate::closed::Closed;

/// The value of the admission byte. It admits the peer under the protocol version that ALPN negotiated.
const ADMITTED: u8 = 1;

pub(crate) async fn admit(connection: &quinn::Connection) -> Result<(), Closed> {
    let mut stream = connection.open_uni().await?;
    // A failure here means that the connection is gone, and its close reason is more useful than the stream's error.
    let written = stream.write_all(&[ADMITTED]).await;
    if written.is_err() || stream.finish().is_err() {
        return Err(Closed::from(connection.closed().await));
    }
    Ok(())
}

/// Waits for the accepting side's admission byte.
pub(crate) async fn await_admission(connection: &quinn::Connection) -> Result<(), Closed> {
    let mut stream = connection.accept_uni().await?;
    let mut word = [0];
    match stream.read_exact(&mut word).await {
        Ok(()) if word == [ADMITTED] => Ok(()),
        Ok(()) => Err(Closed::Broken(format!(
            "the peer admits with an unknown word {}",
            word[0]
        ))),
        Err(error) => Err(match connection.close_reason() {
            Some(reason) => reason.into(),
            None => Closed::Broken(format!("the peer's admission broke off: {error}")),
        }),
    }
}
