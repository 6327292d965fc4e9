//! Turns a command into a request for a second officer's approval when its exam requires one. The state machine decides
//! which commands need this.

use ops_api::ActKind;
use state::{Act, Command, Needs, SubjectCommand, countersigned::Countersigned};

use crate::{Caller, Remedy, Service, ServiceError, access::approvals};

/// Proposes `command`. If it still needs a second officer, records the caller's approval and fails with
/// [`crate::ErrorKind::AwaitsApproval`].
pub(crate) async fn propose(
    service: &Service,
    caller: &Caller,
    command: Command,
) -> Result<(), ServiceError> {
    if !request_all(service, caller, vec![command.clone()]).await? {
        service.propose(caller, command).await?;
    }
    Ok(())
}

/// Returns `false`, having done nothing, if the caller may run all of `commands` alone. Otherwise submits the caller's
/// approval of those that need it, and proposes the rest. Returns `true` if all have now been carried out, and fails
/// with [`crate::ErrorKind::AwaitsApproval`] if any still waits for a second officer.
pub(crate) async fn request_all(
    service: &Service,
    caller: &Caller,
    commands: Vec<Command>,
) -> Result<bool, ServiceError> {
    request_all_because(service, caller, commands, None).await
}

/// Like [`request_all`]. `why` is an additional reason to require two officers, which the service knows and the state
/// machine cannot see.
pub(crate) async fn request_all_because(
    service: &Service,
    caller: &Caller,
    commands: Vec<Command>,
    why: Option<&str>,
) -> Result<bool, ServiceError> {
    let (by, own) = (
        caller.audit_name(),
        why.filter(|_| {
            service
                .centre
                .read(|state| state.needs_countersignature(&caller.audit_name()))
        }),
    );
    let now = service.now();
    let reason = |command| {
        let needs = service
            .centre
            .read(|state| state.approval_needed(command, &by, now));
        needs.map(|needs| match needs {
            Needs::Countersignature(why) => Some(why),
            _ => own.map(str::to_owned),
        })
    };
    let reasons = commands.iter().map(reason).collect::<Result<Vec<_>, _>>()?;
    let Some(why) = reasons.iter().flatten().next() else {
        return Ok(false);
    };
    if caller.officer().is_none() {
        return Err(ServiceError::forbidden(format!("{why}; sign in as one of them")).remedy(Remedy::SignIn));
    }
    let (mut kind, mut waiting) = (ActKind::Unknown, Vec::new());
    for (command, reason) in commands.into_iter().zip(&reasons) {
        if reason.is_none() {
            service.propose(caller, command).await?;
            continue;
        }
        let act = Act::Subject(SubjectCommand::Countersigned(Countersigned::Command(Box::new(
            command,
        ))));
        let decided = approvals::decide(service, caller, act).await?;
        kind = decided.kind;
        waiting.extend((!decided.done).then(|| decided.request.unwrap_or_default()));
    }
    if waiting.is_empty() {
        return Ok(true);
    }
    Err(ServiceError::awaits_approval(kind, why.clone(), waiting))
}
