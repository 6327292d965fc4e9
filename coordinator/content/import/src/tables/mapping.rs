//! The user's mapping of a table's headers to the importer's column names, as in `--column "Prashna=stem"`.

use std::{collections::BTreeMap, fmt, str::FromStr};

use super::vocabulary::words;
use crate::fault::excerpt;

/// The column name that makes the importer ignore a column.
pub const SKIP: &str = "skip";

/// The line of a mapping that skips every unknown column.
pub const SKIP_UNKNOWN: &str = "*=skip";

/// The line of a mapping that makes each sheet of a workbook a section of the paper.
pub const SHEETS_AS_SECTIONS: &str = "#sheet=section";

const REMARKS: [&str; 7] = ["remark", "comment", "note", "शेरा", "टीप", "टिप्पणी", "अभिप्राय"];

/// Maps some of a table's headers to the importer's column names. Its text form has one line `HEADER=NAME` for each.
/// The header `#3` means the third column. If two lines have the same header, the later one counts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ColumnMapping(BTreeMap<String, String>);

/// The error for a line that is not of the form `HEADER=NAME`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` does not say what a column is; write HEADER=NAME, such as \"Prashna=stem\" or \"Level=skip\"")]
pub struct InvalidMapping(String);

impl ColumnMapping {
    /// Returns whether the mapping has no lines.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether any column is mapped to `name`.
    pub fn gives(&self, name: &str) -> bool {
        self.0.values().any(|own| own == name)
    }

    /// Returns whether the mapping contains `line`, such as [`SKIP_UNKNOWN`].
    pub fn has(&self, line: &str) -> bool {
        line.split_once('=')
            .is_some_and(|(header, name)| self.0.get(header).is_some_and(|own| own == name))
    }

    /// Returns the greatest `N` among the lines `#N=NAME`, or 0 if there are none.
    pub(crate) fn last_position(&self) -> usize {
        self.0
            .keys()
            .filter_map(|header| header.strip_prefix('#')?.parse().ok())
            .max()
            .unwrap_or(0)
    }

    /// Returns the name given to the column at index `place` (from 0), by its position or else by its `header`.
    pub(crate) fn name_of(&self, place: usize, header: &str) -> Option<&str> {
        let found = self
            .0
            .get(&position(place))
            .or_else(|| self.0.get(&folded(header)));
        found.map(String::as_str)
    }

    /// Returns the mapping without its `#N` lines. Use it to find the header row, because positions would match every
    /// row.
    pub(crate) fn without_positions(&self) -> Self {
        let mut names = self.0.clone();
        names.retain(|header, _| {
            header
                .strip_prefix('#')
                .is_none_or(|rest| rest.parse::<usize>().is_err())
        });
        Self(names)
    }

    /// Returns the headers and positions in the mapping that match none of `headers`.
    pub(crate) fn unused(&self, headers: &[String]) -> Vec<String> {
        let mut names = self.0.clone();
        for (place, header) in headers.iter().enumerate() {
            names.remove(&position(place));
            names.remove(&folded(header));
        }
        names.retain(|header, name| {
            ![SKIP_UNKNOWN, SHEETS_AS_SECTIONS].contains(&format!("{header}={name}").as_str())
        });
        names.into_keys().collect()
    }
}

/// Returns whether `header` names a column of remarks, which any table may have: `Notes`, `Remarks, if any`,
/// `Officer's comment`.
pub fn is_remark(header: &str) -> bool {
    // Look only at the first part, because `New key (see note)` and `Key / Remarks` contain more than remarks.
    let words = words(header.split(['(', '/', '&']).next().unwrap_or_default());
    [words.first(), words.last()]
        .into_iter()
        .flatten()
        .any(|word| REMARKS.contains(&word.trim_end_matches('s')))
}

/// Returns the `#N` by which a mapping refers to the column at index `place` (from 0).
pub(crate) fn position(place: usize) -> String {
    format!("#{}", place + 1)
}

/// Normalises a header's case and spacing. Punctuation is kept, because it may be all that distinguishes `Marks +` from
/// `Marks -`.
pub(crate) fn folded(header: &str) -> String {
    let words: Vec<&str> = header.split_whitespace().collect();
    words.join(" ").to_lowercase()
}

impl FromStr for ColumnMapping {
    type Err = InvalidMapping;

    fn from_str(text: &str) -> Result<Self, InvalidMapping> {
        let lines = text.lines().filter(|line| !line.trim().is_empty());
        let pairs = lines.map(|line| {
            line.rsplit_once('=')
                .map(|(header, name)| (folded(header), folded(name)))
                .filter(|(header, name)| !header.is_empty() && !name.is_empty())
                .ok_or_else(|| InvalidMapping(excerpt(line)))
        });
        pairs.collect::<Result<_, _>>().map(Self)
    }
}

impl fmt::Display for ColumnMapping {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .iter()
            .try_for_each(|(header, name)| writeln!(f, "{header}={name}"))
    }
}

impl FromIterator<Self> for ColumnMapping {
    fn from_iter<I: IntoIterator<Item = Self>>(parts: I) -> Self {
        Self(parts.into_iter().flat_map(|part| part.0).collect())
    }
}
