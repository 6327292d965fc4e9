//! Prefixes each log line with its syslog level, such as `<4>`, when stderr is systemd's journal. The journal strips
//! the prefix and stores the level, so that `journalctl -p warning` works.

use std::io::{self, Write};

use tracing::{Level, Metadata};
use tracing_subscriber::fmt::MakeWriter;

use super::lines::Lines;

/// Creates a [`Line`] writer for each event, with the prefix for the event's level.
pub(super) struct Levelled {
    lines: Lines,
    is_journal: bool,
}

/// A writer for one log line, which prepends `level`.
pub(super) struct Line {
    lines: Lines,
    level: &'static [u8],
}

impl Levelled {
    pub(super) fn for_stderr(lines: Lines) -> Self {
        // Programs whose stderr is not the journal also inherit `JOURNAL_STREAM`, so compare it with stderr's device
        // and inode.
        let stderr = rustix::fs::fstat(io::stderr()).map(|stat| format!("{}:{}", stat.st_dev, stat.st_ino));
        let is_journal = stderr.is_ok_and(|stderr| std::env::var("JOURNAL_STREAM") == Ok(stderr));
        Self { lines, is_journal }
    }
}

impl MakeWriter<'_> for Levelled {
    type Writer = Line;

    fn make_writer(&self) -> Line {
        Line {
            lines: self.lines.clone(),
            level: b"",
        }
    }

    fn make_writer_for(&self, event: &Metadata<'_>) -> Line {
        let level: &[u8] = match *event.level() {
            _ if !self.is_journal => b"",
            Level::ERROR => b"<3>",
            Level::WARN => b"<4>",
            Level::INFO => b"<6>",
            _ => b"<7>",
        };
        Line {
            lines: self.lines.clone(),
            level,
        }
    }
}

impl Write for Line {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.lines.write_all(&[self.level, line].concat())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
