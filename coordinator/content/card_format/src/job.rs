//! The format of a [`Job`] on the pipe to the typesetter: one JSON line with what all cards share, then one line per
//! card.

use std::{
    fmt,
    io::{self, BufRead, Read, Write},
};

use serde::{Serialize, de::DeserializeOwned};

use super::{Card, Sheet};

/// The maximum number of cards in one job: enough for the whole state's roster, with headroom.
pub const CARDS_MAX: usize = 1_000_000;

/// The maximum length of one JSON line, in bytes.
pub const LINE_BYTES_MAX: usize = 64 * 1024;

/// The cards of one sitting that are to be typeset.
#[derive(Clone, PartialEq, Eq)]
pub struct Job {
    /// What all cards of the job have in common.
    pub sheet: Sheet,
    /// The cards, in the order in which they are printed.
    pub cards: Vec<Card>,
}

impl fmt::Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Job({} cards, not shown)", self.cards.len())
    }
}

/// Why a job cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum JobError {
    /// Reading from the pipe failed.
    #[error("the cards cannot be read: {0}")]
    Pipe(#[from] io::Error),
    /// A line is malformed or too long. The error omits the line's content, which may contain an access code.
    #[error(
        "line {line} of the cards is not what `parikshactl candidate cards` writes ({kind}); use both of one version"
    )]
    Line {
        /// The line number, counted from 1.
        line: usize,
        /// What is wrong with the line.
        kind: &'static str,
    },
    /// The job has no card.
    #[error("there are no cards to make")]
    Empty,
    /// The job has more than [`CARDS_MAX`] cards.
    #[error("there are more than {CARDS_MAX} cards; make them in parts")]
    TooMany,
}

impl Job {
    /// Writes the job as lines of JSON, as [`Job::read`] expects them.
    pub fn write(&self, out: &mut impl Write) -> io::Result<()> {
        line_out(out, &self.sheet)?;
        self.cards.iter().try_for_each(|card| line_out(out, card))
    }

    /// Reads a whole job from `from`, up to the end of the input.
    pub fn read(mut from: impl BufRead) -> Result<Self, JobError> {
        let sheet = line_in(&mut from, 1)?.ok_or(JobError::Empty)?;
        let mut cards = Vec::new();
        while let Some(card) = line_in(&mut from, cards.len() + 2)? {
            if cards.len() == CARDS_MAX {
                return Err(JobError::TooMany);
            }
            cards.push(card);
        }
        if cards.is_empty() {
            return Err(JobError::Empty);
        }
        Ok(Self { sheet, cards })
    }
}

pub(crate) fn line_out(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    out.write_all(&line)
}

pub(crate) fn line_in<T: DeserializeOwned>(
    from: &mut impl BufRead,
    line: usize,
) -> Result<Option<T>, JobError> {
    let mut bytes = Vec::new();
    from.take(LINE_BYTES_MAX as u64 + 1)
        .read_until(b'\n', &mut bytes)?;
    if bytes.is_empty() {
        return Ok(None);
    }
    if bytes.len() > LINE_BYTES_MAX {
        return Err(JobError::Line {
            line,
            kind: "it is too long",
        });
    }
    let value = serde_json::from_slice(&bytes).map_err(|_| JobError::Line {
        line,
        kind: "it has another form",
    })?;
    Ok(Some(value))
}
