//! The board's contact details and portal address, which appear on all admit cards.

use papers::cards::CardContact;
use state::State;

/// Returns the contact details for cards. If there are several portals, cards name the one that accepts objections, or
/// else the first.
pub(super) fn of(state: &State) -> CardContact {
    let (entered, mut contact) = (state.board_details().contact, CardContact::default());
    (contact.telephone, contact.email, contact.privacy) = (entered.telephone, entered.email, entered.privacy);
    let portals = state.portal_board().portals.into_iter();
    contact.portal_url = portals
        .min_by_key(|one| !one.takes_objections)
        .map_or_default(|one| one.url);
    contact
}

pub(super) fn warnings(state: &State) -> Vec<String> {
    let lacks_portal = state.portal_board().portals.is_empty();
    let portal = lacks_portal
        .then(|| "no portal is invited yet, so the cards name neither it nor its mock test".to_owned());
    crate::prepare::board::warning(state)
        .into_iter()
        .chain(portal)
        .collect()
}
