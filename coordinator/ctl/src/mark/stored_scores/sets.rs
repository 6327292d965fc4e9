//! Fetches a sitting's sets of scores, and selects the set that a command refers to.

use ops_api::{ScoreSetRow, ScoreWarning, WarningKind, mark::stored_scores::ListScoreSets};
use protocol::ids::SittingId;

use crate::{client::Client, failure::Failure};

pub(super) async fn list(sitting: SittingId, client: &Client) -> Result<Vec<ScoreSetRow>, Failure> {
    client.call(ListScoreSets { sitting }).await
}

/// Returns the latest finished set of `key_version`, or the set in force if that is `None`. The centre selects in the
/// same way.
pub(super) fn select(sets: &[ScoreSetRow], key_version: Option<u16>) -> Option<&ScoreSetRow> {
    let matches = |set: &&ScoreSetRow| match key_version {
        None => set.stands,
        Some(version) => set.key_version == version && set.finished.is_some(),
    };
    sets.iter().filter(matches).max_by_key(|set| set.finished)
}

/// Returns a score set's warnings. An older centre sends only the `outdated` field, which becomes a warning here.
pub(super) fn warnings(set: &ScoreSetRow) -> Vec<ScoreWarning> {
    match &set.outdated {
        Some(why) if set.warnings.is_empty() => vec![ScoreWarning::new(WarningKind::Key, why)],
        _ => set.warnings.clone(),
    }
}
