//! Dry runs. The operation's own handler runs until it proposes a command, and the state checks that command without
//! applying it. So a dry run has no rules of its own, and fails with the same errors as the operation.

use std::sync::{Arc, OnceLock};

use cluster::raft::ProposeError;
use ops_api::{
    ActKind,
    access::approvals::ActPreview,
    dry_run::{Effect, Forecast},
};
use state::{Command, Stamped, State};

use crate::{
    Caller, Service, ServiceError,
    access::approvals::{self, Declare},
};

impl Service {
    /// Predicts the effect of one of [`ops_api::dry_run::OPERATIONS`]. `call` must run the operation on the `Service`
    /// that it is passed, which intercepts the command.
    pub async fn dry_run<T, F>(
        &self,
        caller: &Caller,
        call: impl FnOnce(Self) -> F,
    ) -> Result<Forecast, ServiceError>
    where
        F: Future<Output = Result<T, ServiceError>>,
    {
        let intercepted = Arc::new(OnceLock::new());
        let service = Self {
            intercepted: Some(intercepted.clone()),
            ..self.clone()
        };
        let outcome = call(service).await.map(drop);
        match intercepted.get() {
            Some(command) => self.forecast(caller, command).await,
            None => outcome.map(|()| Forecast::default()),
        }
    }

    async fn forecast(&self, caller: &Caller, command: &Command) -> Result<Forecast, ServiceError> {
        self.centre.read(|state| state.refuse_retired(command))?;
        let known = command.clone().at_level(self.centre.read(State::level));
        let stamped = Stamped {
            at: self.now(),
            by: caller.audit_name(),
            command: known.ok_or(ProposeError::UpgradeNotFinished(command.spec().name))?,
        };
        let waits = self.centre.read(|state| state.would_await_approval(&stamped))?;
        let mut forecast = Forecast {
            effect: if waits {
                Effect::AfterApproval
            } else {
                Effect::AtOnce
            },
            ..Forecast::default()
        };
        let act = match stamped.command {
            Command::Decide { act, .. } => act,
            Command::ApproveRequest { request, .. } => approvals::pending(self, &request)?.act,
            _ => return Ok(forecast),
        };
        let (what, declared) = self.centre.read(|state| {
            (
                crate::query::describe_act(state, &act),
                act.declare(state, self, caller),
            )
        });
        forecast.what = Some(what);
        // Other acts' previews can take minutes, and have an operation of their own.
        let is_release = matches!(
            declared.facts.kind,
            ActKind::Release | ActKind::Schedule | ActKind::Shares
        );
        if let Some(preview) = declared.preview.filter(|_| is_release)
            && let ActPreview::Releases(preview) = preview.await?
        {
            forecast.warnings.extend(preview.warnings);
        }
        forecast.warnings.extend(declared.facts.warning);
        for warning in declared.warnings {
            forecast.warnings.extend(warning.await?);
        }
        Ok(forecast)
    }
}
