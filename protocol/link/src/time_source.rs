//! What time it may be where certificates are judged. A member that was off, or whose clock is wrong, learns the time over a link: so it
//! must link before it knows.

use std::{fmt, sync::Arc, time::SystemTime};

use rustls_pki_types::UnixTime;

use crate::certificate::unix_time;

/// Says what time it may be; several where that is in question. A certificate counts that is good at one of them. By default it is the
/// machine's clock.
#[derive(Clone, Default)]
pub struct TimeSource(Option<Arc<dyn Fn() -> Vec<SystemTime> + Send + Sync>>);

impl TimeSource {
    /// As `source` says, each time anew.
    pub fn by(source: impl Fn() -> Vec<SystemTime> + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(source)))
    }

    /// Judges at each of them until it is good; else why not at the first. `machine`: what the machine's clock says.
    pub(crate) fn judge<T, E>(
        &self,
        machine: UnixTime,
        judge: impl Fn(UnixTime) -> Result<T, E>,
    ) -> Result<T, E> {
        let candidates = self.0.as_ref().map(|source| source()).unwrap_or_default();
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
