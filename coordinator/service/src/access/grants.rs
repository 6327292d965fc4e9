//! The confirmation of what one person granted alone, and its alarm.

use ops_api::{Alarm, AlarmKind, AlarmPlace, access::accounts::ConfirmGrants};
use state::{
    Act, State, SubjectCommand,
    access::{AccessCommand, GRANTS_AT_ONCE_MAX, Grant},
};

use super::approvals;
use crate::{Caller, Handler, Service, ServiceError};

impl Handler for ConfirmGrants {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let waiting = |state: &State| {
            state
                .unconfirmed_grants()
                .take(GRANTS_AT_ONCE_MAX)
                .cloned()
                .collect()
        };
        let command = AccessCommand::Confirm(service.centre.read(waiting));
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::Access(command))).await
    }
}

/// Returns an alarm while accounts or tokens are suspended. Links have an alarm of their own.
pub(crate) fn alarm(state: &State) -> Option<Alarm> {
    let all = state.unconfirmed_grants();
    let count = all.filter(|one| !matches!(one, Grant::Link(_))).count() as u64;
    (count > 0 && state.is_strict())
        .then(|| Alarm::new(AlarmKind::GrantsNotConfirmed { count }, AlarmPlace::CENTRE))
}
