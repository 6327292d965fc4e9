//! From files to the values of [`crate::api`]. A view reads by position and blocks, but changes nothing, and gets its time passed in.

mod certificate;
mod exam;
mod public;
mod sheet;
mod signed_in;

use std::sync::Arc;

use papers::{AnswerKey, ItemKey, Key, answer_key::right_answers};
use portal_format::Invitation;
use protocol::{paper::Item, time::Instant};
use results::{Points, keys::KeyVersion};

pub(crate) use self::{exam::my_objection, signed_in::SignedIn};
use crate::{
    api::{Heading, KeyView},
    library::{Catalogue, Live},
};

/// The portal at one moment. One request uses one, so no file and no time changes under it.
pub(crate) struct Snapshot {
    pub(crate) catalogue: Arc<Catalogue>,
    pub(crate) invitation: Arc<Invitation>,
    pub(crate) now: Instant,
}

fn heading(live: Live<'_>) -> Heading {
    Heading {
        number: live.number(),
        stage: live.stage(),
        note: live.file.manifest.heading.note.clone(),
        live_at: live.timing.live_at,
        objections_until: live.timing.objections_until,
    }
}

/// The key that counts for a paper and a medium.
fn key_of<'a>(keys: &'a [KeyVersion], paper: &str, medium: &str) -> Option<&'a AnswerKey> {
    Some(keys.iter().rfind(|one| one.paper == paper)?.set.of_medium(medium))
}

fn key_view(item: &Item, key: &ItemKey) -> KeyView {
    KeyView {
        item: item.no,
        status: key.standing,
        worth: Points::of(key.marks.decimal()),
        right: right_answers(item, key),
        is_marked_by_hand: item.is_marked_by_hand || matches!(key.key.itself(), Key::ByHand),
    }
}
