//! Writes a command's output to stdout. Unlike `println!`, it does not panic when the reader has closed the pipe, as
//! `| head` does.

use std::{
    fmt::Display,
    io::{self, Write},
    sync::atomic::{AtomicBool, Ordering},
};

static ARE_LINES_DIVERTED: AtomicBool = AtomicBool::new(false);

/// Sends every further [`line()`] of this process to stderr, which leaves stdout to a command's JSON.
pub fn divert_lines() {
    ARE_LINES_DIVERTED.store(true, Ordering::Relaxed);
}

/// Writes `text` and a newline. A broken pipe is not an error.
pub fn line(text: impl Display) -> io::Result<()> {
    if ARE_LINES_DIVERTED.load(Ordering::Relaxed) {
        crate::telemetry::say(format_args!("{text}"));
        return Ok(());
    }
    bytes(format!("{text}\n").as_bytes())
}

/// Writes and flushes `data`. A broken pipe is not an error.
pub fn bytes(data: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    match out.write_all(data).and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(error),
        _ => Ok(()),
    }
}
