//! Handlers and the alarm for resetting an officer's account from a coordinator's machine. [`state::officer_resets`] has
//! the rules.

use cluster::keys::account_secrets::invitation_parts;
use ops_api::{
    Alarm, AlarmKind, AlarmPlace,
    access::accounts::{CancelReset, OfficerReset, ResetOfficer, Secret},
};
use state::{
    Account, Command, Rejection, State, SubjectCommand,
    officer_resets::{DELAY_MS, MACHINE, OfficerResetCommand},
};

use super::accounts::{find, invitation_expires};
use crate::{APPLIED_WITHIN, Caller, Handler, Service, ServiceError};

/// Takes the next step that is possible now, if any. A repeated call returns the same invitation until it is used.
impl Handler for ResetOfficer {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        let account = find(&service, &self.body.account)?;
        let name = account.profile.name.clone();
        let step = match service.centre.read(|state| state.reset_due(&account)) {
            None if invitation(&service, &account).is_some() => None,
            None => Some(OfficerResetCommand::Announce(name)),
            Some(due) => (due <= service.now()).then_some(OfficerResetCommand::Finish(name)),
        };
        if let Some(step) = step {
            propose(&service, &caller, &account, step).await?;
        }
        let account = find(&service, &self.body.account)?;
        let due = service.centre.read(|state| state.reset_due(&account));
        Ok(OfficerReset {
            waits_ms: due.map_or(0, |due| due.since_ms(service.now()).max(0).unsigned_abs()),
            invitation: invitation(&service, &account),
        })
    }
}

impl Handler for CancelReset {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let account = find(&service, &self.account)?;
        // A token must not be able to keep a board locked out.
        caller.officer().ok_or(Rejection::OfficerNeeded)?;
        let cancel = OfficerResetCommand::Cancel(account.profile.name.clone());
        propose(&service, &caller, &account, cancel).await
    }
}

/// Returns an alarm for each announced reset. It cannot be marked as seen, and ends only with the announcement.
pub(crate) fn alarms(state: &State) -> Vec<Alarm> {
    let alarm = |account: &Account| {
        let due = state.reset_due(account)?;
        let kind = AlarmKind::OfficerReset {
            account: account.profile.name.clone(),
            due: due.0,
        };
        Some(Alarm::new(kind, AlarmPlace::CENTRE).since(due.plus_ms(-DELAY_MS)))
    };
    state.accounts().filter_map(alarm).collect()
}

async fn propose(
    service: &Service,
    caller: &Caller,
    account: &Account,
    step: OfficerResetCommand,
) -> Result<(), ServiceError> {
    let will_wait = matches!(step, OfficerResetCommand::Announce(_));
    let command = Command::Subject(SubjectCommand::OfficerResets(step));
    service.propose(caller, command).await?;
    service
        .wait_until_applied(|state| (state.reset_due(account).is_some() == will_wait).then_some(()))
        .await
}

/// Returns the account's open invitation, if a reset from a machine has made it.
fn invitation(service: &Service, account: &Account) -> Option<Secret> {
    invitation_expires(account).filter(|expires| service.now() < *expires)?;
    let mut parts = invitation_parts(&service.cluster_key, account);
    match parts[..] {
        [(Some(MACHINE), _)] => parts.pop().map(|(_, code)| Secret(code)),
        _ => None,
    }
}
