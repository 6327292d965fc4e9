//! Runs blocking disk I/O on a blocking thread, for the node's async tasks.

/// Runs `work` on a blocking thread and returns its result. A panic is resumed in the caller, whose supervisor notices
/// it.
pub(crate) async fn disk_work<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match daemon::blocking::spawn(work).await {
        Ok(result) => result,
        Err(error) => match error.try_into_panic() {
            Ok(panic) => std::panic::resume_unwind(panic),
            // The runtime is shutting down, and will drop this task.
            Err(_) => std::future::pending().await,
        },
    }
}
