//! What every daemon needs: task supervision, signals, telemetry, clock, configuration, metrics.
//!
//! The node, the coordinator and the program that starts a whole system on one machine use this crate. It knows nothing
//! of exams and imports none of our other crates. A daemon uses it in this order:
//!
//! 1. [`Settings`] loads the configuration: defaults < TOML file < environment < command line.
//! 2. [`telemetry::init`] starts logging, and [`machine`] locks the data directory.
//! 3. The daemon creates a `CancellationToken`, which [`Signals::install`] cancels on SIGTERM or SIGINT.
//! 4. [`Tasks`] owns every task and thread, and cancels the same token when a critical task ends.
//! 5. [`Tasks::join`] waits for the token, allows a grace period, and returns the [`ShutdownOutcome`] for `main`.
//! 6. Meanwhile a [`Service`] notifies systemd that the daemon is ready and alive.
//!
//! Time comes from a [`Clock`], metrics go to [`Metrics`], and a command's output goes to [`stdout`]. Servers [`drain`]
//! the body of a request that they refuse, so that the client can read the reason. Listeners on loopback identify the
//! connecting user with [`local_user`]. A daemon restarts itself with [`reexec()`]. A command checks with
//! [`own_server`] that a port belongs to the server of its data directory. [`TrustedProxies`] finds a client's address
//! behind a reverse proxy.

pub mod blocking;
pub mod clock;
pub mod drain;
pub mod generated_docs;
mod listener;
pub mod local_portal;
pub mod local_user;
pub mod machine;
pub mod metrics;
pub mod own_server;
pub mod proxies;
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
pub use proxies::TrustedProxies;
pub use reexec::reexec;
pub use settings::{Origin, Settings, SettingsError, Shown};
pub use signals::{Hangup, Signals};
pub use systemd::{LivenessProbe, Service};
pub use tasks::{Ended, ShutdownOutcome, TaskEnd, TaskResult, Tasks};
pub use telemetry::{LogFormat, LogSettings};
pub use tokio_util::sync::CancellationToken;

/// The allocator is set in this crate so that each packaged program allocates like the all-in-one program that the
/// tests run. glibc's arenas do not share freed memory, so with glibc a coordinator would keep gigabytes after evicting
/// an exam's attempts.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
