//! The context of a page's handler: the caller, the submitted form, and access to the operations.

use ops_api::{Call, Permission};
use service::{Caller, Handler, Service, ServiceError};

use crate::form::Form;

pub(crate) struct Context {
    /// This field is private, so that no page can read the state without a permission check.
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

    /// Calls an operation for an optional part of a page. Returns `None` if the caller may not call it, if the
    /// operation needs a Raft leader and there is none, or if the call fails.
    pub(crate) async fn call_if_allowed<O: Handler>(&self, request: O) -> Option<O::Output> {
        if !self.may_call::<O>() || !(O::SPEC.permission.works_without_majority() || self.has_leader()) {
            return None;
        }
        self.call(request).await.ok()
    }

    /// Returns whether the caller has `permission`. This only decides what a page offers: the service checks each call
    /// itself. An examiner has no permission, so her pages ask [`Self::may_call`] or [`Self::may_as_owner`].
    pub(crate) fn may(&self, permission: Permission) -> bool {
        self.caller.has(permission)
    }

    /// Returns whether the caller may call an operation, by a role or as an examiner.
    pub(crate) fn may_call<O: Handler>(&self) -> bool {
        self.caller.may_call(O::SPEC)
    }

    /// Like [`Self::may`], for something that an examiner may do in her own test too. A trainer reads and marks, but
    /// decides nothing and sees no paper.
    pub(crate) fn may_as_owner(&self, permission: Permission) -> bool {
        use Permission::{Content, Manage, Officers, Scoring};
        let is_withheld = self.is_trainer() && matches!(permission, Content | Manage | Officers | Scoring);
        (self.is_examiner() && !is_withheld) || self.may(permission)
    }

    pub(crate) fn is_examiner(&self) -> bool {
        self.caller.examiner().is_some()
    }

    /// Returns whether the caller acts only as a trainer on this page.
    pub(crate) fn is_trainer(&self) -> bool {
        self.caller.trainer().is_some()
    }

    /// Returns the short name of the programme for which a manager or trainer acts on this page.
    pub(crate) fn programme(&self) -> Option<&str> {
        self.caller.programme()
    }

    pub(crate) fn work(&self) -> service::Work {
        self.service.work_of(&self.caller)
    }

    pub(crate) fn is_signed_in(&self) -> bool {
        self.may_as_owner(Permission::SignedIn)
    }

    pub(crate) fn name(&self) -> &str {
        self.caller.profile().map_or("", |profile| &profile.name)
    }

    pub(crate) fn audit_name(&self) -> String {
        self.caller.audit_name()
    }

    pub(crate) fn now(&self) -> i64 {
        self.service.now().0
    }

    /// Returns whether this page's list omits older entries: some exist, and the request did not ask for them.
    pub(crate) fn omits_older(&self) -> bool {
        !self.is_examiner() && !self.form.has("older") && self.service.has_older_sittings()
    }

    /// Returns whether an earlier version has left sittings outside any exam, which an exam can adopt.
    pub(crate) fn has_sittings_by_batch(&self) -> bool {
        !self.is_examiner() && self.service.has_sittings_by_batch()
    }

    /// Returns whether the installation has or had an examiner. Only then does the board's menu offer the tests.
    pub(crate) fn has_examiners(&self) -> bool {
        self.service.has_examiners()
    }

    pub(crate) fn installation(&self) -> ops_api::machines::one_pc::Installation {
        self.service.installation()
    }

    pub(crate) fn has_leader(&self) -> bool {
        self.service.has_leader()
    }
}

/// Yields before each operation, so that a task of many operations does not starve other requests.
impl<O: Handler> Call<O, ServiceError> for Context {
    async fn run(&self, request: O) -> Result<O::Output, ServiceError> {
        tokio::task::yield_now().await;
        self.call(request).await
    }
}
