//! What a person says the columns of a table are: `--column "Prashna=stem"`.

use std::{collections::BTreeMap, fmt, str::FromStr};

use super::vocabulary::words;
use crate::fault::excerpt;

/// The name for a column that is not to be read.
pub const SKIP: &str = "skip";

/// The line of a mapping that skips every unknown column.
pub const SKIP_UNKNOWN: &str = "*=skip";

/// The line of a mapping that makes each sheet of a workbook a section of the paper.
pub const SHEETS_AS_SECTIONS: &str = "#sheet=section";

const REMARKS: [&str; 7] = ["remark", "comment", "note", "शेरा", "टीप", "टिप्पणी", "अभिप्राय"];

/// The importer's names for some of a table's columns. As text it has a line `HEADER=NAME` for each. `#3` as a header means the
/// third column, and of two lines for one header the later counts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ColumnMapping(BTreeMap<String, String>);

/// A line that is not `HEADER=NAME`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` does not say what a column is; write HEADER=NAME, such as \"Prashna=stem\" or \"Level=skip\"")]
pub struct InvalidMapping(String);

impl ColumnMapping {
    /// Whether nothing was said.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether some column was given this name.
    pub fn gives(&self, name: &str) -> bool {
        self.0.values().any(|own| own == name)
    }

    /// Whether it has a line such as [`SKIP_UNKNOWN`].
    pub fn has(&self, line: &str) -> bool {
        line.split_once('=')
            .is_some_and(|(header, name)| self.0.get(header).is_some_and(|own| own == name))
    }

    /// The greatest `N` of its lines `#N=NAME`, or 0.
    pub(crate) fn last_position(&self) -> usize {
        self.0
            .keys()
            .filter_map(|header| header.strip_prefix('#')?.parse().ok())
            .max()
            .unwrap_or(0)
    }

    /// The name that was given to the column at this place, from 0.
    pub(crate) fn name_of(&self, place: usize, header: &str) -> Option<&str> {
        let found = self
            .0
            .get(&position(place))
            .or_else(|| self.0.get(&folded(header)));
        found.map(String::as_str)
    }

    /// The part by which a row of headers can be recognised: positions fit every row.
    pub(crate) fn without_positions(&self) -> Self {
        let mut names = self.0.clone();
        names.retain(|header, _| {
            header
                .strip_prefix('#')
                .is_none_or(|rest| rest.parse::<usize>().is_err())
        });
        Self(names)
    }

    /// What was said about columns that are not among these.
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

/// Whether a header is that of a column of remarks, which every table may have: `Notes`, `Remarks, if any`, `Officer's comment`.
pub fn is_remark(header: &str) -> bool {
    // `New key (see note)` and `Key / Remarks` say more than a remark.
    let words = words(header.split(['(', '/', '&']).next().unwrap_or_default());
    [words.first(), words.last()]
        .into_iter()
        .flatten()
        .any(|word| REMARKS.contains(&word.trim_end_matches('s')))
}

/// How a mapping names the column at this place, from 0.
pub(crate) fn position(place: usize) -> String {
    format!("#{}", place + 1)
}

/// Signs within a header stay, because they may be all that tells `Marks +` from `Marks -`.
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
