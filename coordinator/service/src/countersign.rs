//! Turns a command into a request for a second officer where an exam asks for one. The state says where that is.

use state::{Act, Command, SubjectCommand, countersigned::Countersigned};

use crate::{Caller, ErrorKind, Remedy, Service, ServiceError, approvals};

/// Proposes a command, or fails with [`ErrorKind::AwaitsApproval`].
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

/// Does nothing if the caller may do all of this alone. Otherwise gives their approval: `true` if it was the second, and
/// [`ErrorKind::AwaitsApproval`] if it was the first.
pub(crate) async fn request_all(
    service: &Service,
    caller: &Caller,
    commands: Vec<Command>,
) -> Result<bool, ServiceError> {
    request_all_because(service, caller, commands, None).await
}

/// The same, where the service has a reason of its own for two officers, which the state cannot see.
pub(crate) async fn request_all_because(
    service: &Service,
    caller: &Caller,
    commands: Vec<Command>,
    why: Option<&str>,
) -> Result<bool, ServiceError> {
    let (by, own) = (
        caller.audit_name(),
        why.filter(|_| service.centre.read(state::State::has_officers)),
    );
    let reason = |command| {
        let found = service.centre.read(|state| state.why_two_officers(command, &by));
        found.map(|why| why.or(own.map(str::to_owned)))
    };
    let reasons = commands.iter().map(reason).collect::<Result<Vec<_>, _>>()?;
    let Some(why) = reasons.iter().flatten().next() else {
        return Ok(false);
    };
    if caller.officer().is_none() {
        return Err(ServiceError::forbidden(format!("{why}; sign in as one of them")).remedy(Remedy::SignIn));
    }
    let mut waiting = Vec::new();
    for (command, reason) in commands.into_iter().zip(&reasons) {
        if reason.is_none() {
            service.propose(caller, command).await?;
            continue;
        }
        let act = Act::Subject(SubjectCommand::Countersigned(Countersigned::Command(Box::new(
            command,
        ))));
        let decided = approvals::decide(service, caller, act).await?;
        waiting.extend((!decided.done).then(|| decided.request.unwrap_or_default()));
    }
    let requests = match waiting.as_slice() {
        [] => return Ok(true),
        [only] => format!("request {only}"),
        all => format!("the requests {}", all.join(", ")),
    };
    let message = format!("{why}; nothing changes until a second officer approves {requests}");
    Err(ServiceError::new(ErrorKind::AwaitsApproval, message).remedy(Remedy::ListRequests))
}
