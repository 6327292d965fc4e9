//! Routes a request from an adapter (the API or the console) to its [`Handler`], with permission checks and auditing.
//!
//! Rust compiles a future in each crate that polls it. The adapters therefore get boxed futures from a table that is
//! built here, so that the handlers are compiled once, and at this crate's optimisation level.

use std::{
    any::{Any, TypeId},
    collections::HashMap,
    sync::LazyLock,
};

use futures::future::BoxFuture;
use ops_api::{Operation, Visit, operations};

use crate::{Caller, Handler, Service, ServiceError};

type Pending<'a, O> = BoxFuture<'a, Result<<O as Operation>::Output, ServiceError>>;

type Entry<O> = for<'a> fn(&'a Service, Caller, O) -> Pending<'a, O>;

/// Maps each operation's `TypeId` to its [`Entry`].
#[derive(Default)]
struct Table(HashMap<TypeId, Box<dyn Any + Send + Sync>>);

static TABLE: LazyLock<Table> = LazyLock::new(|| {
    let mut table = Table::default();
    operations::visit(&mut table);
    table
});

impl<O: Handler> Visit<O> for Table {
    fn visit(&mut self) {
        let entry: Entry<O> = |service, caller, request| Box::pin(service.authorize_and_run(caller, request));
        self.0.insert(TypeId::of::<O>(), Box::new(entry));
    }
}

impl Service {
    /// Runs an operation if the caller has the permission that it declares. Refusals and reads of personal data are
    /// audited.
    pub fn call<O: Handler>(&self, caller: Caller, request: O) -> Pending<'_, O> {
        let entry = TABLE.0.get(&TypeId::of::<O>());
        let entry = entry.and_then(|entry| entry.downcast_ref::<Entry<O>>());
        entry.expect("`operations::visit` lists every operation")(self, caller, request)
    }

    async fn authorize_and_run<O: Handler>(
        &self,
        caller: Caller,
        request: O,
    ) -> Result<O::Output, ServiceError> {
        let parameters = request.parameters();
        let (caller, allowed) = match self.acting(&caller, &parameters) {
            Ok(acting) => {
                let allowed = self.authorize(&acting, O::SPEC, &parameters).await;
                (acting, allowed)
            }
            Err(error) => (caller, Err(error)),
        };
        let outcome = match allowed.and(
            request
                .check_instants()
                .map_err(|why| ServiceError::bad_request(why.0)),
        ) {
            Ok(()) => request.run(self.clone(), caller.clone()).await,
            Err(error) => Err(error),
        };
        match outcome {
            Ok(output) => {
                self.audit_reading(&caller, O::SPEC, &parameters).await;
                Ok(output)
            }
            Err(error) => {
                let mut error = self.audit_refusal(&caller, O::SPEC, &parameters, error).await;
                error.message = self.zone().restate(&error.message);
                Err(error)
            }
        }
    }
}
