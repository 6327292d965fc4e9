//! What every daemon needs: task supervision, signals, telemetry, clock, configuration, metrics.
//!
//! Used by the node and the coordinator (and by the program that starts a whole system on one machine); it
//! knows nothing of exams and imports none of our other crates. The order in which a daemon uses it:
//!
//! 1. [`Settings`] loads the configuration: defaults < TOML file < environment < command line.
//! 2. [`telemetry::init`] starts the log; [`machine`] makes sure that nobody else has the data.
//! 3. A `CancellationToken` is made; [`Signals::install`] cancels it on SIGTERM or SIGINT.
//! 4. [`Tasks`] owns every task and thread; the end of a critical one cancels the same token.
//! 5. [`Tasks::join`] waits for the token, grants a grace time and gives the [`ShutdownOutcome`] that main returns.
//! 6. All the while a [`Service`] tells systemd that the daemon is ready, and alive.
//!
//! Time comes from a [`Clock`], metrics go to [`Metrics`], a command's output to [`stdout`]. Servers [`drain`] the body of a
//! request that they refuse, so that the client reads the reason; ports on loopback ask [`local_user`] who is there. A daemon
//! restarts itself with [`reexec()`].

pub mod blocking;
pub mod clock;
pub mod drain;
pub mod generated_docs;
pub mod local_portal;
pub mod local_user;
pub mod machine;
pub mod metrics;
pub mod rate_limiter;
mod reexec;
pub mod settings;
pub mod signals;
pub mod stdout;
mod systemd;
pub mod tasks;
pub mod telemetry;

pub use clock::{Clock, ManualClock, SystemClock};
pub use metrics::Metrics;
pub use reexec::reexec;
pub use settings::{Origin, Settings, SettingsError, Shown};
pub use signals::{Hangup, Signals};
pub use systemd::{LivenessProbe, Service};
pub use tasks::{Ended, ShutdownOutcome, TaskEnd, TaskResult, Tasks};
pub use telemetry::{LogFormat, LogSettings};
pub use tokio_util::sync::CancellationToken;

/// It stands here so that each packaged program allocates like the all-in-one program that the tests run. glibc's arenas do not share
/// freed memory, so a coordinator would keep gigabytes after it has evicted an exam's attempts.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
