//! Writes a command's output to stdout. Unlike `println!`, it does not panic when the reader has closed the pipe, as
//! `| head` does.

use std::{
    fmt::Display,
    io::{self, Write},
};

/// Writes `text` and a newline. A broken pipe is not an error.
pub fn line(text: impl Display) -> io::Result<()> {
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
