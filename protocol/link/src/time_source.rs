//! The times at which certificates are validated. A member that was switched off, or whose clock is wrong, learns the
//! time over a link, so it must be able to connect before it knows the time.

use std::{fmt, sync::Arc, time::SystemTime};

use rustls_pki_types::UnixTime;

use crate::certificate::unix_time;

/// Supplies the possible current times, of which there are several if the clock is in doubt. A certificate is accepted
/// if it is valid at any of them. The default is the machine's clock.
#[derive(Clone, Default)]
pub struct TimeSource(Option<Arc<dyn Fn() -> Vec<SystemTime> + Send + Sync>>);

impl TimeSource {
    /// Creates a time source that calls `source` for each validation.
    pub fn by(source: impl Fn() -> Vec<SystemTime> + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(source)))
    }

    /// Calls `judge` with each possible time until it succeeds, and otherwise returns the first error. `machine`, the
    /// time on the machine's clock, is used only if the source supplies no time.
    pub(crate) fn judge<T, E>(
        &self,
        machine: UnixTime,
        judge: impl Fn(UnixTime) -> Result<T, E>,
    ) -> Result<T, E> {
        let candidates = self.0.as_ref().map_or_default(|source| source());
        let mut times = candidates.into_iter().map(unix_time);
        let first = judge(times.next().unwrap_or(machine));
        if first.is_ok() {
            return first;
        }
        times.find_map(|at| judge(at).ok()).map_or(first, Ok)
    }
}

impl fmt::Debug for TimeSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TimeSource")
    }
}
