//! Warns about portals that will not show by themselves what is published now.

use std::sync::PoisonError;

use state::State;

use crate::Service;

/// Returns a warning for each portal that ran another version than the centre when it last answered.
pub(crate) fn warnings(service: &Service) -> Vec<String> {
    let portals = service.centre.read(State::portal_board).portals;
    let others = service
        .caches
        .portal_versions
        .lock()
        .unwrap_or_else(PoisonError::into_inner);
    let online = portals.iter().filter(|portal| !portal.is_offline);
    let warned = online.filter_map(|portal| {
        let (url, version) = others.get_key_value(&portal.url)?;
        Some(format!(
            "the portal {url} has version {version}, and gets nothing until it is upgraded"
        ))
    });
    warned.collect()
}

/// Like [`warnings`], but also names the portals that get a test's marks only by hand.
pub(crate) fn test_warnings(service: &Service) -> Vec<String> {
    let portals = service.centre.read(State::portal_board).portals;
    let offline = portals.iter().filter(|portal| portal.is_offline);
    let by_hand = offline.map(|one| {
        format!(
            "the portal {} gets the marks only on a USB drive; tell an officer",
            one.url
        )
    });
    by_hand.chain(warnings(service)).collect()
}
