//! Signal handling. The first SIGTERM or SIGINT asks the daemon to stop, and the second ends the process at once. A
//! service ignores SIGHUP.
//!
//! Each `main` installs it before starting anything else. The watcher must outlive the shutdown that it triggers, or a
//! person who presses Ctrl-C twice would still wait for the grace period. So the returned value owns it, and it is not
//! a supervised task.

use std::future::poll_fn;
use std::io;
use std::process;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Poll;

use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::telemetry;

/// A shell reports the exit code of a process killed by a signal as this base plus the signal's number.
const EXIT_CODE_BASE: i32 = 128;

/// Watches for signals until it is dropped.
#[derive(Debug)]
pub struct Signals {
    watch: JoinHandle<()>,
    received: Arc<AtomicBool>,
}

/// How to handle SIGHUP, which a terminal sends when it closes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hangup {
    /// Ignore the signal, as a service should.
    IsIgnored,
    /// Treat the signal like SIGTERM, so that a program started in a terminal ends when the terminal closes.
    Stops,
}

impl Signals {
    /// Installs the handlers. Once this returns, the first SIGTERM or SIGINT cancels `shutdown` instead of ending the
    /// process. A second signal exits with the shell's usual code (143 or 130). Must be called within a tokio runtime.
    ///
    /// The handlers stay installed after the value is dropped, and the signals are then ignored. So drop it last.
    #[expect(
        clippy::disallowed_methods,
        reason = "owned by the returned value and must outlive the supervisor"
    )]
    pub fn install(shutdown: CancellationToken, hangup: Hangup) -> io::Result<Self> {
        let mut stopping = Vec::new();
        for kind in [SignalKind::terminate(), SignalKind::interrupt()] {
            stopping.push((kind, signal(kind)?));
        }
        // Always register SIGHUP, because its default action ends the process.
        let hung_up = signal(SignalKind::hangup())?;
        if hangup == Hangup::Stops {
            stopping.push((SignalKind::hangup(), hung_up));
        }
        let received = Arc::new(AtomicBool::new(false));
        Ok(Self {
            watch: tokio::spawn(watch(shutdown, Arc::clone(&received), stopping)),
            received,
        })
    }

    /// Returns whether a signal has asked the daemon to stop. A shutdown can also be triggered from within the daemon.
    pub fn were_received(&self) -> bool {
        self.received.load(Ordering::Acquire)
    }
}

impl Drop for Signals {
    fn drop(&mut self) {
        self.watch.abort();
    }
}

/// The signals that trigger a shutdown, each with its stream.
type Stopping = Vec<(SignalKind, Signal)>;

async fn watch(shutdown: CancellationToken, received: Arc<AtomicBool>, mut stopping: Stopping) {
    let first = next(&mut stopping).await;
    received.store(true, Ordering::Release);
    tracing::info!(
        signal = name(first),
        "stopping; a second signal ends the process at once"
    );
    shutdown.cancel();
    let second = next(&mut stopping).await;
    tracing::warn!(
        signal = name(second),
        "second signal: the process ends without waiting for its tasks"
    );
    telemetry::flush();
    process::exit(EXIT_CODE_BASE + second.as_raw_value());
}

/// Waits for the next of the signals. tokio's signal streams never end while the runtime is alive.
async fn next(stopping: &mut Stopping) -> SignalKind {
    poll_fn(|context| {
        let mut received = stopping.iter_mut();
        match received.find_map(|(kind, signal)| signal.poll_recv(context).is_ready().then_some(*kind)) {
            Some(kind) => Poll::Ready(kind),
            None => Poll::Pending,
        }
    })
    .await
}

fn name(kind: SignalKind) -> &'static str {
    if kind == SignalKind::terminate() {
        "SIGTERM"
    } else if kind == SignalKind::interrupt() {
        "SIGINT"
    } else {
        "SIGHUP"
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Lines};
    use std::process::{Child, ChildStdout, Command, Stdio};
    use std::time::Duration;

    use super::*;
    use crate::Tasks;

    /// The environment variable that makes `child_daemon` run as the daemon to which the other tests send signals.
    const IS_CHILD: &str = "DAEMON_SIGNALS_TEST_CHILD";
    const LONG: Duration = Duration::from_secs(30);

    /// Not a real test: runs a daemon with one task that ends on shutdown and, in mode `deaf`, another that never ends.
    #[test]
    fn child_daemon() {
        let Ok(mode) = std::env::var(IS_CHILD) else { return };
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap();
        let outcome = runtime.block_on(async {
            let shutdown = CancellationToken::new();
            let signals = Signals::install(shutdown.clone(), Hangup::IsIgnored).unwrap();
            let tasks = Tasks::new(shutdown);
            let token = tasks.child_token();
            tasks.spawn("announcer", async move {
                println!("\nready");
                token.cancelled().await;
                println!("\nstopping");
            });
            if mode == "self-stopping" {
                assert!(!signals.were_received());
                tasks.shutdown_token().cancel();
            }
            if mode == "deaf" {
                tasks.spawn("deaf", std::future::pending::<()>());
            }
            let outcome = tasks.join(LONG).await;
            while mode == "self-stopping" && !signals.were_received() {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            println!("\nheard {}", signals.were_received());
            outcome
        });
        process::exit(i32::from(!outcome.is_clean()));
    }

    struct Daemon {
        child: Child,
        lines: Lines<BufReader<ChildStdout>>,
    }

    impl Daemon {
        fn start(mode: &str) -> Self {
            let mut child = Command::new(std::env::current_exe().unwrap())
                .args([
                    "--exact",
                    "signals::tests::child_daemon",
                    "--nocapture",
                    "--test-threads=1",
                ])
                .env(IS_CHILD, mode)
                .stdout(Stdio::piped())
                .stderr(Stdio::null())
                .spawn()
                .unwrap();
            let lines = BufReader::new(child.stdout.take().unwrap()).lines();
            let mut daemon = Self { child, lines };
            daemon.wait_for_line("ready");
            daemon
        }

        fn wait_for_line(&mut self, wanted: &str) {
            let found = self.lines.by_ref().any(|line| line.unwrap() == wanted);
            assert!(found, "the daemon ended before it said {wanted:?}");
        }

        fn send(&self, signal: &str) {
            let kill = format!("kill -{signal} {}", self.child.id());
            assert!(Command::new("sh").args(["-c", &kill]).status().unwrap().success());
        }

        fn exit_code(&mut self) -> Option<i32> {
            self.child.wait().unwrap().code()
        }
    }

    impl Drop for Daemon {
        fn drop(&mut self) {
            let _ = self.child.kill();
            let _ = self.child.wait();
        }
    }

    #[test]
    fn sigterm_and_sigint_each_stop_a_daemon_cleanly() {
        for signal in ["TERM", "INT"] {
            let mut daemon = Daemon::start("listening");
            daemon.send("HUP");
            daemon.send(signal);
            daemon.wait_for_line("stopping");
            assert_eq!(daemon.exit_code(), Some(0), "after SIG{signal}");
        }
    }

    #[test]
    fn a_signal_that_comes_while_a_daemon_stops_by_itself_is_heard() {
        let mut daemon = Daemon::start("self-stopping");
        daemon.wait_for_line("stopping");
        daemon.send("TERM");
        daemon.wait_for_line("heard true");
        assert_eq!(daemon.exit_code(), Some(0));
    }

    #[test]
    fn a_second_signal_ends_the_process_without_waiting_for_the_grace_time() {
        for (signal, code) in [("TERM", 143), ("INT", 130)] {
            let mut daemon = Daemon::start("deaf");
            daemon.send("TERM");
            daemon.wait_for_line("stopping");
            daemon.send(signal);
            assert_eq!(daemon.exit_code(), Some(code));
        }
    }
}
