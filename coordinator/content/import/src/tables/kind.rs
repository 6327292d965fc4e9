//! Derives the positions of a table's columns from its header. Each importer describes its table as a [`Kind`], and
//! reads rows through the resulting [`Layout`]. Papers have columns for each language, so they use [`Header`] directly.

use std::sync::LazyLock;

use super::{
    header::{self, Header},
    mapping::{ColumnMapping, SKIP},
    names::{Usual, usual_name},
    table::Row,
    vocabulary::{Vocabulary, readings, words},
};
use crate::fault::{ImportErrors, Problem};

/// The name for columns of serial numbers. They are skipped without being reported.
pub(crate) const COUNTING: &str = "counting";

/// The headers for all of a name except the surname, in the singular and without spaces.
const OTHER_NAMES: [&str; 3] = ["othername", "forename", "restofname"];

/// How one kind of table names its columns.
pub(crate) struct Kind {
    /// The list of valid column names, for error messages.
    pub(crate) names: &'static str,
    /// Headers that must match exactly, without the vocabulary's rules.
    pub(crate) exact: &'static [&'static [Usual]],
    pub(crate) vocabulary: &'static LazyLock<Vocabulary>,
    /// The identifying columns. A sheet with none of them is not a table of this kind.
    pub(crate) keys: &'static [&'static str],
    /// The names that several columns may share.
    pub(crate) repeatable: &'static [&'static str],
}

pub(crate) struct Layout {
    /// The index and name of each column that is read, from left to right.
    pub(crate) read: Vec<(usize, &'static str)>,
    /// The number of columns. Text in a cell beyond them is a fault.
    pub(crate) width: usize,
}

impl Kind {
    pub(crate) fn header<'a>(&self, row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
        with_other_names(Header::new(row, mapping, |cell| self.read_as(cell)))
    }

    /// Returns the canonical name for the header `cell`, [`SKIP`] if it is not read, or `None` if it is unknown.
    pub(crate) fn read_as(&self, cell: &str) -> Option<String> {
        self.name_of(cell)
            .map(|name| if name == COUNTING { SKIP } else { name }.to_owned())
    }

    /// Returns the layout of the header's known columns, without checking for errors.
    pub(crate) fn layout(&self, header: &Header<'_>) -> Layout {
        let read = header.read().filter_map(|(place, name)| {
            let exact = self.exact.iter().copied().flatten().map(|(own, _)| *own);
            Some((
                place,
                exact.chain(self.vocabulary.names()).find(|own| *own == name)?,
            ))
        });
        Layout {
            read: read.collect(),
            width: header.row.cells.len(),
        }
    }

    /// Returns the layout, with the errors about unknown, duplicate and missing columns. Fails if the row is not a
    /// header at all. Two columns may share a name if `are_apart` returns `true` for their indices.
    pub(crate) fn check(
        &self,
        header: &Header<'_>,
        required: &[&str],
        are_apart: impl Fn(usize, usize) -> bool,
    ) -> Result<(Layout, ImportErrors), ImportErrors> {
        let (layout, mut errors) = (self.layout(header), header.check(self.names));
        if layout.read.is_empty() {
            return Err(header.unrecognised(self.names));
        }
        for (place, name) in layout
            .read
            .iter()
            .filter(|(_, name)| !self.repeatable.contains(name))
        {
            if let Some(first) = layout
                .places(&[*name])
                .into_iter()
                .find(|first| first < place && !are_apart(*first, *place))
            {
                errors.add(header.row.line, name, &header.twice(first, *place));
            }
        }
        for name in required.iter().filter(|name| layout.place_of(name).is_none()) {
            errors.add(header.row.line, name, &header::missing(name));
        }
        Ok((layout, errors))
    }

    /// Adds the headers of the skipped columns to `passed_over`, except those of serial numbers.
    pub(crate) fn note_skipped(&self, header: &Header<'_>, passed_over: &mut Vec<String>) {
        for cell in header.skipped() {
            if self.name_of(cell) != Some(COUNTING) && !passed_over.contains(cell) {
                passed_over.push(cell.clone());
            }
        }
    }

    pub(crate) fn has_key(&self, header: &Header<'_>) -> bool {
        header.read().any(|(_, name)| self.keys.contains(&name))
    }

    pub(crate) fn is_header(&self, row: &Row, mapping: &ColumnMapping) -> bool {
        let header = self.header(row, mapping);
        let named = header.read().count();
        named > 1 && (named * 2 > header::filled(row) || self.has_key(&header))
    }

    fn name_of(&self, cell: &str) -> Option<&'static str> {
        readings(cell).find_map(|text| {
            let exact = self.exact.iter().find_map(|known| usual_name(text, known));
            exact.or_else(|| self.vocabulary.name_of(&words(text)))
        })
    }
}

/// Reads a column such as `Other names` as the part of the name that the columns beside `Surname` lack. Without a
/// surname it stays unread, because it may then list aliases.
pub(crate) fn with_other_names(mut header: Header<'_>) -> Header<'_> {
    let has = |wanted: &str| header.read().any(|(_, name)| name == wanted);
    let lacking = ["first_name", "middle_name"].into_iter().find(|part| !has(part));
    let lacking = lacking.filter(|_| has("last_name") && !has("name"));
    let found = (0..header.names.len()).find(|place| {
        let own = words(header.row.cell(*place)).concat();
        header.given(*place).is_none() && OTHER_NAMES.contains(&own.trim_end_matches('s'))
    });
    if let Some((place, part)) = found.zip(lacking) {
        header.names[place] = Some(part.to_owned());
    }
    header
}

impl Layout {
    pub(crate) fn place_of(&self, name: &str) -> Option<usize> {
        self.read
            .iter()
            .find(|(_, own)| *own == name)
            .map(|(place, _)| *place)
    }

    /// Returns the indices of all columns with any of these names, from left to right.
    pub(crate) fn places(&self, names: &[&str]) -> Vec<usize> {
        let found = self.read.iter().filter(|(_, name)| names.contains(name));
        found.map(|(place, _)| *place).collect()
    }

    pub(crate) fn name_at(&self, place: usize) -> Option<&'static str> {
        self.read
            .iter()
            .find(|(own, _)| *own == place)
            .map(|(_, name)| *name)
    }

    /// Returns the row's cell in the column `name`. Empty if the table lacks that column.
    pub(crate) fn cell<'a>(&self, row: &'a Row, name: &str) -> &'a str {
        self.place_of(name).map_or("", |place| row.cell(place))
    }

    /// Returns a fault if the row has text beyond the last column.
    pub(crate) fn overflow(&self, row: &Row) -> Option<(&'static str, Problem)> {
        let (held, named) = (row.cells.len(), self.width);
        let has_more = row.cells.iter().skip(named).any(|cell| !cell.is_empty());
        has_more.then_some(("", Problem::TooManyCells { held, named }))
    }
}
