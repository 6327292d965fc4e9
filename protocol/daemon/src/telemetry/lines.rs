//! Writes log lines on a dedicated thread. **Logging never blocks and never fails**: lines that cannot be written
//! because of a full disk, a closed pipe or a stalled reader are dropped and counted.

use std::{
    io::{self, Write},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
        mpsc::{Receiver, SyncSender, sync_channel},
    },
    thread,
    time::Duration,
};

/// The maximum number of lines queued while the reader is stalled.
const LINES_MAX: usize = 4096;

/// [`Lines::flush`] tries this many times, [`FLUSH_STEP`] apart, to enqueue its request. It then waits up to the same
/// total time for the reply.
const FLUSH_STEPS: u32 = 100;
const FLUSH_STEP: Duration = Duration::from_millis(10);

/// A writer that queues whole lines for the logging thread. Clones share the thread.
#[derive(Debug, Clone)]
pub(super) struct Lines {
    queue: SyncSender<Message>,
    dropped: Arc<AtomicU64>,
}

#[derive(Debug)]
enum Message {
    Line(Vec<u8>),
    /// Acknowledged once all earlier lines have been written or dropped.
    Flush(SyncSender<()>),
}

impl Lines {
    /// Starts the thread that writes to `writer`. The thread ends when the last clone is dropped.
    pub(super) fn to(writer: impl Write + Send + 'static) -> io::Result<Self> {
        let (queue, waiting) = sync_channel(LINES_MAX);
        let dropped = Arc::new(AtomicU64::new(0));
        let counted = Arc::clone(&dropped);
        thread::Builder::new()
            .name("log-lines".to_owned())
            .spawn(move || write_lines(&waiting, writer, &counted))?;
        Ok(Self { queue, dropped })
    }

    pub(super) fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }

    /// Waits until the queued lines are written: up to a second for room in the queue, and up to a second for the
    /// writing.
    pub(super) fn flush(&self) {
        let (done, written) = sync_channel(1);
        for _ in 0..FLUSH_STEPS {
            if self.queue.try_send(Message::Flush(done.clone())).is_ok() {
                // Time out, so that a stalled reader cannot keep the process from exiting.
                let _ = written.recv_timeout(FLUSH_STEP * FLUSH_STEPS);
                return;
            }
            thread::sleep(FLUSH_STEP);
        }
    }
}

/// `tracing` passes each line in a single `write` call.
impl Write for Lines {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.queue.try_send(Message::Line(line.to_vec())).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn write_lines(waiting: &Receiver<Message>, mut writer: impl Write, dropped: &AtomicU64) {
    let (mut reported, mut is_broken_off) = (0, false);
    for message in waiting {
        let line = match message {
            Message::Line(line) => line,
            Message::Flush(done) => {
                // The caller of `flush` may have timed out.
                let _ = done.try_send(());
                continue;
            }
        };
        // The previous line may have been cut short by a full disk, so end it first.
        let rest = if is_broken_off {
            writer.write_all(b"\n")
        } else {
            Ok(())
        };
        if rest.and_then(|()| writer.write_all(&line)).is_err() {
            is_broken_off = true;
            dropped.fetch_add(1, Ordering::Relaxed);
            continue;
        }
        is_broken_off = false;
        let lost = dropped.load(Ordering::Relaxed);
        if lost > reported {
            reported = lost;
            tracing::warn!(lines = lost, "log lines were dropped: nobody took them");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Condvar, Mutex};

    use super::*;

    /// A pipe's reader that accepts lines only while `is_open` is set.
    #[derive(Clone, Default)]
    struct Reader(Arc<Pipe>);

    #[derive(Default)]
    struct Pipe {
        state: Mutex<State>,
        opened: Condvar,
    }

    #[derive(Default)]
    struct State {
        is_open: bool,
        bytes: Vec<u8>,
    }

    impl Write for Reader {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            let pipe = &self.0;
            let state = pipe.state.lock().unwrap();
            let mut state = pipe.opened.wait_while(state, |state| !state.is_open).unwrap();
            state.bytes.extend_from_slice(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_reader_who_stands_still_keeps_nobody_waiting() {
        let reader = Reader::default();
        let mut lines = Lines::to(reader.clone()).unwrap();
        for _ in 0..LINES_MAX + 10 {
            lines.write_all(b"a line\n").unwrap();
        }
        // The writer thread may already have taken one line from the queue.
        assert!((9..=10).contains(&lines.dropped()), "{}", lines.dropped());
        reader.0.state.lock().unwrap().is_open = true;
        reader.0.opened.notify_all();
        lines.flush();
        let written = reader.0.state.lock().unwrap().bytes.len() as u64;
        assert_eq!(written, 7 * (LINES_MAX as u64 + 10 - lines.dropped()));
    }

    #[test]
    fn what_a_full_disk_refuses_is_counted_and_the_next_line_begins_anew() {
        /// A disk that accepts three bytes of the first write, fails the next three writes, and then accepts
        /// everything.
        struct Disk(Vec<u8>, u32, Arc<Mutex<Vec<u8>>>);
        impl Write for Disk {
            fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
                self.1 += 1;
                match self.1 {
                    1 => {
                        self.0.extend_from_slice(&bytes[..3]);
                        Ok(3)
                    }
                    2..=4 => Err(io::ErrorKind::StorageFull.into()),
                    _ => {
                        self.0.extend_from_slice(bytes);
                        Ok(bytes.len())
                    }
                }
            }

            fn flush(&mut self) -> io::Result<()> {
                Ok(())
            }
        }
        impl Drop for Disk {
            fn drop(&mut self) {
                self.2.lock().unwrap().clone_from(&self.0);
            }
        }
        let written = Arc::new(Mutex::new(Vec::new()));
        let mut lines = Lines::to(Disk(Vec::new(), 0, Arc::clone(&written))).unwrap();
        for line in ["first\n", "second\n", "third\n", "fourth\n"] {
            lines.write_all(line.as_bytes()).unwrap();
        }
        lines.flush();
        assert_eq!(lines.dropped(), 3);
        drop(lines);
        while written.lock().unwrap().is_empty() {
            thread::sleep(FLUSH_STEP);
        }
        assert_eq!(*written.lock().unwrap(), b"fir\nfourth\n");
    }
}
