//! The board's contact details and portal address, which appear on all admit cards.

use papers::cards::CardContact;
use state::State;

/// Returns the contact details for cards. Of the approved portals, cards name the one that accepts objections, or
/// else the first.
pub(super) fn of(state: &State) -> CardContact {
    let (entered, mut contact) = (state.board_details().contact, CardContact::default());
    (contact.telephone, contact.email, contact.privacy) = (entered.telephone, entered.email, entered.privacy);
    contact.portal_url = state
        .approved_portals()
        .min_by_key(|one| !one.takes_objections)
        .map_or_default(|one| one.url.clone());
    contact
}

pub(super) fn warnings(state: &State) -> Vec<String> {
    let portal = if state.portal_board().portals.is_empty() {
        Some("no portal is invited yet, so the cards name neither it nor its mock test".to_owned())
    } else {
        let mut links = state.links().into_iter();
        let waiting = links.find(|one| one.district.is_none() && !one.is_approved);
        waiting.map(|one| {
            format!(
                "the cards cannot name the portal {} until officers approve its address",
                one.url
            )
        })
    };
    crate::prepare::board::warning(state)
        .into_iter()
        .chain(portal)
        .collect()
}
