//! All that a page has: who asks, what they sent, and the operations.

use ops_api::{Call, Permission};
use service::{Caller, Handler, Service, ServiceError};

use crate::form::Form;

pub(crate) struct Context {
    /// Private, so that no page reads the state past the permissions.
    service: Service,
    caller: Caller,
    pub(crate) form: Form,
}

impl Context {
    pub(crate) fn new(service: &Service, caller: Caller, form: Form) -> Self {
        Self {
            service: service.clone(),
            caller,
            form,
        }
    }

    pub(crate) async fn call<O: Handler>(&self, request: O) -> Result<O::Output, ServiceError> {
        self.service.call(self.caller.clone(), request).await
    }

    /// For a part of a page that only some roles have, and that the page can do without.
    pub(crate) async fn call_if_allowed<O: Handler>(&self, request: O) -> Option<O::Output> {
        let permission = O::SPEC.permission;
        if !self.may(permission) || !(permission.works_without_majority() || self.has_leader()) {
            return None;
        }
        self.call(request).await.ok()
    }

    /// Decides only what is offered. The service checks each call.
    pub(crate) fn may(&self, permission: Permission) -> bool {
        self.caller.has(permission)
    }

    pub(crate) fn name(&self) -> &str {
        self.caller.profile().map_or("", |profile| &profile.name)
    }

    /// The caller as the audit log names them.
    pub(crate) fn audit_name(&self) -> String {
        self.caller.audit_name()
    }

    pub(crate) fn now(&self) -> i64 {
        self.service.now().0
    }

    /// A page may speak of rosters and batches only if this holds.
    pub(crate) fn has_batches(&self) -> bool {
        self.service.has_batches()
    }

    /// Whether this page's list leaves out what is long over.
    pub(crate) fn omits_older(&self) -> bool {
        !self.form.has("older") && self.service.has_older_sittings()
    }

    pub(crate) fn installation(&self) -> ops_api::machines::one_pc::Installation {
        self.service.installation()
    }

    pub(crate) fn has_leader(&self) -> bool {
        self.service.has_leader()
    }
}

/// Work of many operations must not hold up the other requests, so each yields first.
impl<O: Handler> Call<O, ServiceError> for Context {
    async fn run(&self, request: O) -> Result<O::Output, ServiceError> {
        tokio::task::yield_now().await;
        self.call(request).await
    }
}
