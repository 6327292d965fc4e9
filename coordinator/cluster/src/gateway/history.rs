//! Tells each node that connects which history this centre has, so that the node can refuse a centre that a restore has
//! replaced.

use link::{Connection, StreamError};
use protocol::history::{History, HistoryId};
use state::State;

use super::{Gateway, ServeError};
use crate::history;

impl Gateway {
    /// Sends the current history on a new stream, and returns the id that the state has recorded. A node that gets
    /// no history dials again, so a failure needs no handling.
    pub(super) async fn send_history(&self, connection: &Connection) -> HistoryId {
        let centre = &self.inner.centre;
        if centre.read(|state| state.cluster().is_none()) {
            // A coordinator that has just joined would otherwise claim the first history.
            centre.read_barrier(self.stream_timeout()).await;
        }
        let (pending, recorded) = (self.pending_history().await, centre.read(State::history));
        let recorded_id = recorded.id;
        // A history that is not recorded yet is sent without those that it replaces, because coordinators that join
        // before an upgrade's finish still have one of those.
        let history = pending
            .filter(|pending| pending.id != recorded_id)
            .map_or(recorded, |pending| History::new(pending.id, pending.began));
        let sent = async {
            let progress = connection.progress();
            let opened = progress.timeout(self.stream_timeout(), connection.open()).await?;
            let mut stream = opened.map_err(StreamError::from)?;
            self.send(&mut stream, &history).await?;
            Ok::<_, ServeError>(stream.finish()?)
        };
        if let Err(error) = sent.await {
            tracing::debug!(%error, "a node did not get the centre's history");
        }
        recorded_id
    }

    async fn pending_history(&self) -> Option<History> {
        let data = self.inner.identity_directory.parent()?.to_owned();
        daemon::blocking::spawn(move || history::pending(&data))
            .await
            .ok()?
            .ok()?
    }
}
