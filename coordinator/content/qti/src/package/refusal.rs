//! What an importer of questions did not take: which file, where, what, why, and what to do.

use std::fmt;

use protocol::wording::and_more;
use serde::{Deserialize, Serialize};

use crate::fault::{Fault, Faults};

/// Refusals that one file or package lists; more are only counted.
pub const REFUSALS_MAX: usize = 200;

/// Something that was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// The file's path in its package, or the cell of a workbook; empty where a text file was read by itself.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub file: String,
    /// The line, from 1; 0 for the file as a whole.
    pub line: u64,
    /// What is refused: `the file`, `the test`, or the question by its title.
    pub what: String,
    /// Why, and what to do.
    pub why: String,
}

/// Everything that was refused.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Refusals {
    /// In the order of the paper. Beyond 200 only the first of each file, so that every item that is left out is named.
    pub refused: Vec<Refusal>,
    /// How many more there are.
    pub more: usize,
}

impl Refusals {
    pub(super) fn add(&mut self, refusal: Refusal) {
        let is_first_of_file = self.refused.last().is_none_or(|last| last.file != refusal.file);
        if self.refused.len() < REFUSALS_MAX || is_first_of_file {
            self.refused.push(refusal);
        } else {
            self.more += 1;
        }
    }

    pub(super) fn add_all(&mut self, file: &str, what: &str, faults: Faults) {
        self.more += faults.more;
        for fault in faults.faults {
            self.add(Refusal::at(file, what, fault));
        }
    }

    /// Whether nothing was refused.
    pub fn is_empty(&self) -> bool {
        self.refused.is_empty()
    }
}

impl Refusal {
    pub(super) fn file(file: &str, why: impl Into<String>) -> Self {
        Self {
            file: file.to_owned(),
            line: 0,
            what: "the file".to_owned(),
            why: why.into(),
        }
    }

    pub(super) fn at(file: &str, what: &str, fault: Fault) -> Self {
        Self {
            file: file.to_owned(),
            line: u64::from(fault.line),
            what: what.to_owned(),
            why: fault.problem,
        }
    }
}

impl From<Refusal> for Refusals {
    fn from(refusal: Refusal) -> Self {
        Self {
            refused: vec![refusal],
            more: 0,
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = match self.line {
            0 => String::new(),
            line => format!("line {line}"),
        };
        let place = [self.file.as_str(), &line]
            .into_iter()
            .filter(|part| !part.is_empty());
        let place: Vec<&str> = place.collect();
        if !place.is_empty() {
            write!(f, "{}: ", place.join(", "))?;
        }
        write!(f, "{}: {}", self.what, self.why)
    }
}

impl fmt::Display for Refusals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, refusal) in self.refused.iter().enumerate() {
            let line_end = if index == 0 { "" } else { "\n" };
            write!(f, "{line_end}{refusal}")?;
        }
        if self.more > 0 {
            write!(f, "\n{}", and_more(self.more))?;
        }
        Ok(())
    }
}

impl std::error::Error for Refusals {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_refused_file_is_named_however_many_there_are() {
        let mut refusals = Refusals::default();
        for item in 0..REFUSALS_MAX {
            for why in ["one fault", "another"] {
                refusals.add(Refusal::file(&format!("{item}.xml"), why));
            }
        }
        assert_eq!((refusals.refused.len(), refusals.more), (300, 100));
        assert_eq!(refusals.refused[299].file, "199.xml");
    }
}
