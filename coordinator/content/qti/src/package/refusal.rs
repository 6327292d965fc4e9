//! Reports what an importer of questions refused: the file, the line, the question or test concerned, the reason and
//! the remedy.

use std::fmt;

use protocol::wording::and_more;
use serde::{Deserialize, Serialize};

use crate::fault::{Fault, Faults};

/// The maximum number of refusals listed for one import. Beyond it, only each file's first refusal is listed, and the
/// rest are counted.
pub const REFUSALS_MAX: usize = 200;

/// One thing that an importer refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// The file's path in its package, or the cell of a workbook. Empty for a text file that was read alone.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub file: String,
    /// The line, counted from 1; 0 for the file as a whole.
    pub line: u64,
    /// What is refused: `the file`, `the test`, or the question by its title.
    pub what: String,
    /// The reason, and how to fix it.
    pub why: String,
}

/// Everything that was refused.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Refusals {
    /// The refusals in the order of the paper. Beyond 200, only the first of each file is listed, so that every omitted
    /// item is still named.
    pub refused: Vec<Refusal>,
    /// The number of further refusals that are not listed.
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

    /// Returns whether nothing was refused.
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
