//! All that a page has: who asks, what they sent, and the operations.

use ops_api::{Call, Permission};

use super::form::Form;
use crate::service::{Caller, Handler, Service, ServiceError};

pub(crate) struct Context {
    /// Private, so that no page reads the state past the permissions.
    service: Service,
    caller: Caller,
    pub(super) form: Form,
}

impl Context {
    pub(super) fn new(service: &Service, caller: Caller, form: Form) -> Self {
        Self {
            service: service.clone(),
            caller,
            form,
        }
    }

    pub(super) async fn call<O: Handler>(&self, request: O) -> Result<O::Output, ServiceError> {
        Box::pin(self.service.call(self.caller.clone(), request)).await
    }

    /// For a part of a page that only some roles have, and that the page can do without.
    pub(super) async fn call_if_allowed<O: Handler>(&self, request: O) -> Option<O::Output> {
        let permission = O::SPEC.permission;
        if !self.may(permission) || !(permission.works_without_majority() || self.has_leader()) {
            return None;
        }
        self.call(request).await.ok()
    }

    /// Decides only what is offered. The service checks each call.
    pub(super) fn may(&self, permission: Permission) -> bool {
        self.caller.has(permission)
    }

    pub(super) fn name(&self) -> &str {
        self.caller.profile().map_or("", |profile| &profile.name)
    }

    pub(super) fn now(&self) -> i64 {
        self.service.now().0
    }

    pub(super) fn has_leader(&self) -> bool {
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
