//! Builds the values of [`crate::api`] from the stored files. A view makes blocking reads, but changes nothing, and
//! takes the time from its [`Snapshot`].

mod certificate;
mod changes;
mod completion;
mod exam;
mod groups;
mod marks_only;
mod objections;
mod particulars;
mod public;
mod sheet;
mod signed_in;

use std::sync::Arc;

use papers::{ItemRule, Key, KeyRules, answer_key::right_answers};
use portal_format::Invitation;
use protocol::{paper::Item, time::Instant};
use results::{Points, keys::KeyVersion};

pub(crate) use self::{objections::my_objection, signed_in::SignedIn};
use crate::{
    api::{Heading, KeyView},
    library::{Catalogue, Live},
};

/// The portal's files and time at one moment. Each request uses a single snapshot, so neither changes during it.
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

/// Returns the rules of the newest answer key for `paper` and `medium`.
fn key_of<'a>(keys: &'a [KeyVersion], paper: &str, medium: &str) -> Option<KeyRules<'a>> {
    Some(keys.iter().rfind(|one| one.paper == paper)?.set.rules_of(medium))
}

fn key_view(item: &Item, ItemRule { key, cancellation }: ItemRule<'_>) -> KeyView {
    KeyView {
        item: item.no,
        status: key.standing,
        cancellation,
        worth: Points::of(key.marks.decimal()),
        right: right_answers(item, key),
        is_marked_by_hand: item.is_marked_by_hand || matches!(key.key.itself(), Key::ByHand),
    }
}
