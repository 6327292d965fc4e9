//! Streams cards through a pipe one at a time, so that neither end keeps them all in memory. A stream has one JSON line
//! for the [`Heading`], one per card, and an end marker. Without that last line the writer has failed, and the reader
//! must keep nothing.

use std::io::{self, BufRead, Write};

use serde::{Deserialize, Serialize};

use super::{
    AdmitCard, CARDS_MAX, JobError, Language, Sheet,
    job::{line_in, line_out},
};

/// How the cards are distributed over output files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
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
#[non_exhaustive]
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

/// Reads a stream written by a [`CardWriter`], or a [`super::Job`] in the older format.
#[derive(Debug)]
pub struct CardReader<R> {
    from: R,
    heading: Heading,
    /// `Some` only if the input is a `Job` in the older format.
    sheet: Option<Sheet>,
    cards: usize,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum First {
    Stream(Heading),
    Job(Sheet),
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
    pub fn new(mut from: R) -> Result<Self, JobError> {
        let (heading, sheet) = match line_in(&mut from, 1)?.ok_or(JobError::Empty)? {
            First::Stream(heading) => (heading, None),
            First::Job(sheet) => (
                Heading::new(sheet.language, sheet.instructions.clone(), Filing::Series),
                Some(sheet),
            ),
        };
        Ok(Self {
            from,
            heading,
            sheet,
            cards: 0,
        })
    }

    /// Returns the settings that all cards of the stream share.
    pub fn heading(&self) -> &Heading {
        &self.heading
    }

    /// Returns the next card with its file name, or `None` at the end. Do not call it again after `None`.
    pub fn card(&mut self) -> Result<Option<(String, AdmitCard)>, JobError> {
        let line = self.cards + 2;
        let kind = "the cards break off there";
        let next = match &self.sheet {
            Some(sheet) => line_in(&mut self.from, line)?.map_or(Line::End, |card| {
                Line::Card(String::new(), AdmitCard::of_sheet(sheet, card).into())
            }),
            None => line_in(&mut self.from, line)?.ok_or(JobError::Line { line, kind })?,
        };
        match next {
            Line::End if self.cards == 0 => Err(JobError::Empty),
            Line::End => Ok(None),
            Line::Card(..) if self.cards == CARDS_MAX => Err(JobError::TooMany),
            Line::Card(file, card) => {
                self.cards += 1;
                Ok(Some((file, *card)))
            }
        }
    }
}
