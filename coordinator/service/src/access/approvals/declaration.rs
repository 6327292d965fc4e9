//! The description that each act provides of itself. Request lists, previews and both approvals use only this
//! description, so they need no code for particular acts.

use std::pin::Pin;

use ops_api::{
    ActKind,
    access::approvals::{ActPreview, PendingRequest},
};
use state::State;

use crate::{Caller, Service, ServiceError};

/// Work that starts only when it is awaited, which is after the state's lock has been released.
type Deferred<'a, T> = Pin<Box<dyn Future<Output = Result<T, ServiceError>> + Send + 'a>>;

/// Builds an act's [`Declaration`]. This is a trait to avoid a module cycle: its implementation, in
/// [`crate::access::acts`], uses handlers that use this module.
pub(crate) trait Declare {
    /// Runs under the state's lock for every listed request, so slow work belongs in the preview or a condition.
    fn declare<'a>(&'a self, state: &State, service: &'a Service, caller: &'a Caller) -> Declaration<'a>;
}

pub(crate) struct Declaration<'a> {
    /// The fields of a pending request that depend on its act. If `what` is empty, `State::describe` supplies it.
    pub(crate) facts: Box<PendingRequest>,
    pub(crate) preview: Option<Deferred<'a, ActPreview>>,
    pub(crate) warnings: Vec<Deferred<'a, Option<String>>>,
    pub(super) conditions: Vec<Deferred<'a, ()>>,
}

impl<'a> Declaration<'a> {
    pub(crate) fn new(kind: ActKind, exam: Option<&str>) -> Self {
        let exam = exam.map(str::to_owned);
        Self {
            facts: Box::new(PendingRequest {
                kind,
                exam,
                ..PendingRequest::default()
            }),
            preview: None,
            warnings: Vec::new(),
            conditions: Vec::new(),
        }
    }

    pub(crate) fn with(mut self, set: impl FnOnce(&mut PendingRequest)) -> Self {
        set(&mut self.facts);
        self
    }

    /// Sets the preview that the second officer reads. Pass the same computation that the act's preview operation runs
    /// for the first officer.
    pub(crate) fn preview<P: Into<ActPreview>>(
        mut self,
        work: impl Future<Output = Result<P, ServiceError>> + Send + 'a,
    ) -> Self {
        self.preview = Some(Box::pin(async move { work.await.map(Into::into) }));
        self
    }

    /// Adds a warning that is too slow to compute when requests are listed. The second officer reads it with the
    /// preview.
    pub(crate) fn warns(
        mut self,
        work: impl Future<Output = Result<Option<String>, ServiceError>> + Send + 'a,
    ) -> Self {
        self.warnings.push(Box::pin(work));
        self
    }

    /// Adds a precondition that is checked at each approval. Use it for rules that the state machine cannot check.
    pub(crate) fn needs(
        mut self,
        condition: impl Future<Output = Result<(), ServiceError>> + Send + 'a,
    ) -> Self {
        self.conditions.push(Box::pin(condition));
        self
    }

    /// Makes each officer give a fresh code from their authenticator app.
    pub(crate) fn needs_code(self) -> Self {
        self.with(|request| request.needs_code = true)
    }
}
