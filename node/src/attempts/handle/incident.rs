//! What happened at this node and belongs to no candidate, as a record of its log: it reaches the centre like every answer,
//! however long the WAN is cut. Noted by the operator port.

use protocol::{
    ids::{AttemptKey, GrantId},
    limits::NOTE_CHARS_MAX,
    record::{Event, Record},
};

use super::{Attempts, encoded, given::readable};
use crate::{feed::Feed, log::AppendError};

impl Attempts {
    /// The same, with the feed that tells this node's name.
    #[must_use]
    pub fn named_by(self, feed: Feed) -> Self {
        let feed = Some(feed);
        Self { feed, ..self }
    }

    /// Notes an incident; durable when it returns. `random` tells it from its repetitions.
    pub async fn note_incident(&self, note: &str, random: u64) -> Result<(), AppendError> {
        self.note_with(&[AttemptKey::OF_NO_CANDIDATE], note, random).await
    }

    /// The same with each of these attempts.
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
        // The centre keeps the words alone, and sorts by them.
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
