//! Cards on their way through the pipe, one at a time, so that neither end holds them all: a line of JSON for the [`Heading`], one for
//! each card, and one that ends them. Without that last line the writer has failed, and the reader must keep nothing.

use std::io::{self, BufRead, Write};

use serde::{Deserialize, Serialize};

use super::{
    AdmitCard, CARDS_MAX, JobError, Language, Sheet,
    job::{line_in, line_out},
};

/// Which files the cards go into.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Filing {
    /// All into one file, or into numbered ones.
    #[default]
    Series,
    /// Into a new folder. Successive cards with one name share a file, or numbered ones.
    Groups,
    /// Into a new folder, each into a file of its own.
    Each,
}

/// What all cards of a stream share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Heading {
    /// In which language the cards speak.
    pub language: Language,
    /// Instructions instead of the usual ones; empty for those.
    pub instructions: Vec<String>,
    /// Which files they go into.
    pub filing: Filing,
}

/// Writes a heading and then card after card, for a [`CardReader`] in another process.
#[derive(Debug)]
pub struct CardWriter<W>(W);

/// Reads a stream, or a [`super::Job`] as if it were one.
#[derive(Debug)]
pub struct CardReader<R> {
    from: R,
    heading: Heading,
    /// Only a job has one.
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
    /// `instructions` may be empty.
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

    /// `file` is a path within the folder, without `.pdf`. A [`Filing::Series`] has none, so there it is empty.
    pub fn card(&mut self, file: String, card: AdmitCard) -> io::Result<()> {
        line_out(&mut self.0, &Line::Card(file, card.into()))
    }

    /// Says that all cards were written.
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

    /// What all its cards share.
    pub fn heading(&self) -> &Heading {
        &self.heading
    }

    /// The next card with its file's name, or `None` once, at the end.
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
