//! Streams cards through a pipe one at a time, so that neither end keeps them all in memory. A stream has one JSON line
//! for the [`Heading`], one per card, and an end marker. Without that last line the writer has failed, and the reader
//! must keep nothing.

use std::io::{self, BufRead, Read, Write};

use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{AdmitCard, Language};

/// The maximum number of cards in one stream: enough for a whole state, with headroom.
pub const CARDS_MAX: usize = 1_000_000;

/// The maximum length of one JSON line, in bytes.
pub(crate) const LINE_BYTES_MAX: usize = 64 * 1024;

/// How the cards are distributed over output files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Filing {
    /// All cards go into one file, or into a series of numbered files.
    #[default]
    Series,
    /// Cards go into a new folder. Successive cards with the same file name share a file, or a series of numbered
    /// files.
    Groups,
    /// Cards go into a new folder, one file per card.
    Each,
}

/// What all cards of a stream share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Heading {
    /// The language in which the cards are printed.
    pub language: Language,
    /// Custom instructions that replace the default ones. Empty to use the defaults.
    pub instructions: Vec<String>,
    /// How the cards are distributed over output files.
    pub filing: Filing,
}

/// Writes a heading and then card after card, for a [`CardReader`] in another process.
#[derive(Debug)]
pub struct CardWriter<W>(W);

/// Reads a stream written by a [`CardWriter`].
#[derive(Debug)]
pub struct CardReader<R> {
    from: R,
    heading: Heading,
    cards: usize,
}

/// Why a stream cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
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
    /// The stream has no card.
    #[error("there are no cards to make")]
    Empty,
    /// The stream has more than [`CARDS_MAX`] cards.
    #[error("there are more than {CARDS_MAX} cards; make them in parts")]
    TooMany,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Line {
    Card(String, Box<AdmitCard>),
    End,
}

impl Heading {
    /// Creates a heading. Empty `instructions` select the default instructions.
    pub fn new(language: Language, instructions: Vec<String>, filing: Filing) -> Self {
        Self {
            language,
            instructions,
            filing,
        }
    }
}

impl<W: Write> CardWriter<W> {
    /// Begins a stream by writing its heading.
    pub fn new(mut out: W, heading: &Heading) -> io::Result<Self> {
        line_out(&mut out, heading)?;
        out.flush()?;
        Ok(Self(out))
    }

    /// Writes one card. `file` is its path within the output folder, without `.pdf`, and is empty for
    /// [`Filing::Series`].
    pub fn card(&mut self, file: String, card: AdmitCard) -> io::Result<()> {
        line_out(&mut self.0, &Line::Card(file, card.into()))
    }

    /// Writes the end marker, which tells the reader that no card is missing, and flushes.
    pub fn finish(mut self) -> io::Result<()> {
        line_out(&mut self.0, &Line::End)?;
        self.0.flush()
    }
}

impl<R: BufRead> CardReader<R> {
    /// Opens a stream by reading its heading; the cards are read later.
    pub fn new(mut from: R) -> Result<Self, StreamError> {
        let heading = line_in(&mut from, 1)?.ok_or(StreamError::Empty)?;
        Ok(Self {
            from,
            heading,
            cards: 0,
        })
    }

    /// Returns the settings that all cards of the stream share.
    pub fn heading(&self) -> &Heading {
        &self.heading
    }

    /// Returns the next card with its file name, or `None` at the end. Do not call it again after `None`.
    pub fn card(&mut self) -> Result<Option<(String, AdmitCard)>, StreamError> {
        let line = self.cards + 2;
        let kind = "the cards break off there";
        match line_in(&mut self.from, line)?.ok_or(StreamError::Line { line, kind })? {
            Line::End if self.cards == 0 => Err(StreamError::Empty),
            Line::End => Ok(None),
            Line::Card(..) if self.cards == CARDS_MAX => Err(StreamError::TooMany),
            Line::Card(file, card) => {
                self.cards += 1;
                Ok(Some((file, *card)))
            }
        }
    }
}

fn line_out(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    out.write_all(&line)
}

fn line_in<T: DeserializeOwned>(from: &mut impl BufRead, line: usize) -> Result<Option<T>, StreamError> {
    let mut bytes = Vec::new();
    from.take(LINE_BYTES_MAX as u64 + 1)
        .read_until(b'\n', &mut bytes)?;
    if bytes.is_empty() {
        return Ok(None);
    }
    if bytes.len() > LINE_BYTES_MAX {
        return Err(StreamError::Line {
            line,
            kind: "it is too long",
        });
    }
    let value = serde_json::from_slice(&bytes).map_err(|_| StreamError::Line {
        line,
        kind: "it has another form",
    })?;
    Ok(Some(value))
}
