//! Logs incidents at this node that belong to no candidate. As log records they reach the centre like answers, however
//! long the WAN is down.

use protocol::{
    ids::{AttemptKey, GrantId},
    limits::NOTE_CHARS_MAX,
    record::{Event, Record},
};

use super::{Attempts, encoded, given::readable};
use crate::{feed::Feed, log::AppendError};

impl Attempts {
    /// Sets the feed that supplies this node's name for incident notes.
    #[must_use]
    pub fn named_by(self, feed: Feed) -> Self {
        let feed = Some(feed);
        Self { feed, ..self }
    }

    /// Logs an incident durably. `random` becomes its id, by which repeats are deduplicated.
    pub async fn note_incident(&self, note: &str, random: u64) -> Result<(), AppendError> {
        self.note_with(&[AttemptKey::OF_NO_CANDIDATE], note, random).await
    }

    /// Logs the same incident note on each of `attempts`, in one durable append.
    pub(super) async fn note_with(
        &self,
        attempts: &[AttemptKey],
        note: &str,
        random: u64,
    ) -> Result<(), AppendError> {
        let (when, own) = (self.when(), self.log.id().node);
        let listed = self
            .feed
            .as_ref()
            .and_then(|feed| Some(feed.catalogue().node(own)?.name.clone()));
        let name = listed.unwrap_or_else(|| format!("node {own}"));
        // The centre stores only the note's text and sorts by it, so the text begins with the time.
        let note = format!("{} IST, {name}: {note}", readable(when.at));
        let record = |attempt| Record {
            when,
            attempt,
            event: Event::Incident {
                id: GrantId(random),
                note: note.chars().take(NOTE_CHARS_MAX).collect(),
            },
        };
        let records = attempts.iter().map(|attempt| encoded(&record(*attempt)));
        self.log.append(records.collect()).await.map(drop)
    }
}
