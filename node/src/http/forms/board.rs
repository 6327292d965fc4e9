//! The JSON of the board's changes and notices.

use std::collections::BTreeMap;

use protocol::{
    amendment::{Amendment, Notice},
    ids::ItemNo,
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The examination board's changes to a sitting. All times in the same reply already include them.
#[derive(Debug, Serialize, JsonSchema)]
pub struct BoardForm {
    /// Whether the exam is cancelled. It is then also reported as `withdrawn`.
    pub cancelled: bool,
    /// Whether the sitting was moved to another time.
    pub moved: bool,
    /// The milliseconds by which the sitting closes later because of a late start.
    pub late_ms: u32,
    /// The milliseconds that are added to every attempt.
    pub more_ms: u32,
    /// The board's reason as plain text; may be empty.
    pub reason: String,
    /// The board's notices, the oldest first. Empty in a list of sittings, and for a device that may not see the
    /// questions.
    pub notices: Vec<NoticeForm>,
}

/// A message from the board, to be shown until the exam ends.
#[derive(Debug, Serialize, JsonSchema)]
pub struct NoticeForm {
    /// When the notice was sent, which identifies it within the sitting.
    pub id: Instant,
    /// The item that the notice is about, by the paper's own number.
    pub item: Option<ItemNo>,
    /// Plain text, for languages without a translation.
    pub text: String,
    /// The translations of `text`, by language tag.
    pub translations: BTreeMap<String, String>,
}

/// Notices that a page has shown.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ShownNotices {
    /// The ids of the notices. In the reply, these are the ones that this node knows and has recorded.
    pub shown: Vec<Instant>,
}

impl BoardForm {
    /// Builds the form, or returns `None` if the board has changed nothing. A notice may reveal a question, so
    /// `is_theirs` must accept notices only for somebody who sits the paper.
    pub fn of(amendment: &Amendment, is_theirs: impl Fn(&Notice) -> bool) -> Option<Self> {
        let reason = amendment
            .cancelled
            .as_ref()
            .or(amendment.reason.as_ref().map(|(_, reason)| reason));
        let notices = amendment.notices.iter().filter(|notice| is_theirs(notice));
        let notices = notices.map(|notice| NoticeForm {
            id: notice.at,
            item: notice.message.question.map(|(_, item)| item),
            text: notice.message.text.clone(),
            translations: notice.message.translations.clone(),
        });
        (amendment != Amendment::NONE).then(|| Self {
            cancelled: amendment.cancelled.is_some(),
            moved: amendment.moved_ms() != 0,
            late_ms: amendment.time.late_ms,
            more_ms: amendment.time.more_ms,
            reason: reason.cloned().unwrap_or_default(),
            notices: notices.collect(),
        })
    }
}
