//! Recognises a set-up act that is asked for once more, so that a script can repeat it. The state would refuse it or
//! record it again, and its rules are a stored format, so the comparison is made here, before anything is proposed.

use ops_api::Decided;
use state::{
    AccessChange, Act, ApprovalRow, Profile, State, SubjectCommand, access::Grant, portal::PortalCommand,
    zone::ZoneCommand,
};

use super::Declare;
use crate::{
    Caller, Service, ServiceError,
    query::{describe_act, district_name},
};

/// Returns the outcome of a set-up `act` that is in force already, or that waits with the caller's own approval. Fails
/// if it would add an account or a token that exists with other rights.
pub(super) fn outcome(
    service: &Service,
    caller: &Caller,
    act: &Act,
) -> Result<Option<Decided>, ServiceError> {
    let now = service.now();
    service.centre.read(|state| {
        let Some(is_in_force) = is_in_force(state, caller, act)? else {
            return Ok(None);
        };
        let mut pending = state.pending_requests(now);
        let own = pending
            .find(|row| !is_in_force && row.act == *act && caller.officer() == Some(row.officer.as_str()));
        let when = if is_in_force { "done" } else { "asked for" };
        Ok((is_in_force || own.is_some()).then(|| Decided {
            kind: act.declare(state, service, caller).facts.kind,
            paper: None,
            what: format!(
                "no change, because this was {when} before: {}",
                describe_act(state, act)
            ),
            done: is_in_force,
            changed: false,
            first: own.map(|row| row.officer.clone()),
            request: own.map(ApprovalRow::id),
            also: Vec::new(),
        }))
    })
}

/// Returns whether things are as `act` would leave them, or `None` if it is no set-up act.
fn is_in_force(state: &State, caller: &Caller, act: &Act) -> Result<Option<bool>, ServiceError> {
    Ok(Some(match act {
        Act::Access(AccessChange::AddAccount(asked)) => {
            let held = state.account(&asked.name).ok().filter(|one| !one.is_removed);
            if let Some(how) = held.and_then(|one| difference(state, &one.profile, asked)) {
                let why = format!(
                    "{} has an account already, {how}; change it, or give another name",
                    asked.name
                );
                return Err(ServiceError::conflict(why));
            }
            held.is_some()
        }
        Act::Access(AccessChange::AddToken(asked, hash)) => {
            let held = state.token(hash).filter(|one| one.profile.is_named(&asked.name));
            if let Some(how) = held.and_then(|one| difference(state, &one.profile, asked)) {
                let why = format!(
                    "a token {} exists already, {how}; remove it, or give another name",
                    asked.name
                );
                return Err(ServiceError::conflict(why));
            }
            held.is_some()
        }
        Act::Subject(SubjectCommand::Zone(ZoneCommand::Change(asked))) => state.zone() == asked,
        // An approval by officers also confirms a link that one person approved before there were any.
        Act::Subject(SubjectCommand::Portal(PortalCommand::ApproveLinks(urls))) if !urls.is_empty() => {
            let needs_officers =
                |url: &String| caller.officer().is_some() && state.is_unconfirmed(&Grant::Link(url.clone()));
            urls.iter()
                .all(|url| state.may_link_to(url) && !needs_officers(url))
        }
        _ => return Ok(None),
    }))
}

/// Words the first thing that `held` has and `asked` has otherwise.
fn difference(state: &State, held: &Profile, asked: &Profile) -> Option<String> {
    let (what, words) = if held.name != asked.name {
        ("spelling", vec![held.name.clone()])
    } else if held.roles != asked.roles {
        ("roles", held.roles.iter().map(ToString::to_string).collect())
    } else if held.districts != asked.districts {
        (
            "districts",
            held.districts
                .iter()
                .map(|id| district_name(state, *id))
                .collect(),
        )
    } else if held.phone != asked.phone {
        ("phone", vec![held.phone.clone()])
    } else {
        return None;
    };
    Some(format!("with the {what} `{}`", words.join(", ")))
}
