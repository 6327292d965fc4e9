//! The risks that an officer should weigh before approving an act, in English.

use protocol::ids::NodeId;
use state::{AccessChange, State};

pub(super) const OF_WRITE_OFF: &str =
    "whoever has no attempt gets the status `not received`, and every publication lists the write-off";

pub(super) const OF_LINKS: &str =
    "candidates will type their access codes at these addresses, so check that each belongs to the board";

pub(super) const OF_GRANTS: &str = "one person made these alone and may use them, so check who has each token, and that each person signs in with a password of their own";

pub(super) const OF_NEW_EXAMINER: &str =
    "whoever runs a test can read its paper and its marks, and print its people's slips";

/// Returns a warning for access changes that are risky while fewer than three officers can sign in.
pub(super) fn of_access(state: &State, change: &AccessChange) -> Option<String> {
    let officers: Vec<_> = state
        .accounts()
        .filter(|one| one.profile.is_officer() && one.credentials.is_some())
        .collect();
    match change {
        _ if officers.len() > 2 || state.approves_alone() => None,
        AccessChange::SetStrict(true) => Some("only two officers can sign in. If one loses their phone, nothing can be approved ever again; add a third".into()),
        AccessChange::ResetAccount(name) if officers.iter().any(|one| one.profile.name == *name) => Some(format!(
            "no third officer can sign in, so one officer gets the whole invitation and could act as {name}; activate the account together, at once"
        )),
        _ => None,
    }
}

/// Returns the warning that is shown before a site's last node is removed.
pub(super) fn of_removal(state: &State, node: NodeId) -> Option<String> {
    let district = &state.district(state.node(node)?.district)?.name;
    Some(format!(
        "nobody in {district} can sit the exam until another exam server has joined. Answers that this exam server has not delivered must be imported from its disk"
    ))
}

/// Returns a warning that names the holders of key shares who are not officers. A single officer could have used their
/// invitations, and so could read their shares.
pub(super) fn of_dealing(state: &State, holders: &[String]) -> Option<String> {
    let others: Vec<&str> = holders
        .iter()
        .map(String::as_str)
        .filter(|name| state.account(name).is_ok_and(|one| !one.profile.is_officer()))
        .collect();
    (!others.is_empty()).then(|| {
        format!(
            "one officer alone could have used the invitations of {}; ask each whether they can sign in with a password of their own",
            others.join(", ")
        )
    })
}
