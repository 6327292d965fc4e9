//! Runs a page's slow work on a blocking thread, which does not inherit the request's task-local values.

use service::ServiceError;

use crate::format::{ZONE, zone};

/// Like [`service::blocking::run`], but `work` formats times in the request's zone.
pub(crate) async fn run<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ServiceError> {
    let zone = zone();
    service::blocking::run(move || ZONE.sync_scope(zone, work)).await
}
