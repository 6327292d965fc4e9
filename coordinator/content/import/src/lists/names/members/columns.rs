//! Finds the columns of a programme's list. If two have the same meaning, the first one counts.

use std::{collections::BTreeSet, sync::LazyLock};

use super::MemberRow;
use crate::{
    lists::{
        applications::KIND,
        names::{further, is_batch, is_name, layout, merged, roll_places},
    },
    mapping::ColumnMapping,
    tables::{
        table::{Row, Table},
        vocabulary::{Vocabulary, readings, words},
    },
};

/// The headers that only a programme's list knows.
static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    let synonyms = [
        (
            "trainer",
            "facilitator mentor instructor tutor resourceperson classteacher प्रशिक्षक ट्रेनर सुलभक मार्गदर्शक वर्गशिक्षक",
        ),
        ("master", "main assigned मास्टर मुख्य तज्ज्ञ तज्ञ"),
        ("group", "cohort"),
        ("password", "पासवर्ड"),
    ];
    let rules = &[
        ("trainer", "trainer", "name master"),
        ("batch", "group", "name no"),
        ("password", "password", ""),
    ];
    Vocabulary::new(&synonyms, rules)
});

/// The index of each column that is read.
pub(super) struct Columns {
    pub(super) headers: MemberRow,
    /// The number of rows above the first person.
    pub(super) header_rows: usize,
    pub(super) id: usize,
    pub(super) names: Vec<usize>,
    pub(super) district: Option<usize>,
    pub(super) trainer: Option<usize>,
    pub(super) batches: Vec<usize>,
    pub(super) disability: Option<usize>,
    pub(super) others: Vec<usize>,
}

impl Columns {
    /// Returns `None` unless `header` has columns of IDs and of names.
    pub(super) fn find(table: &Table, header: &Row, mapping: &ColumnMapping) -> Option<Self> {
        let (known, all) = (KIND.header(header, mapping), || 0..header.cells.len());
        let is_read_as = |place: usize, name: &str| {
            let own = readings(header.cell(place)).find_map(|text| VOCABULARY.name_of(&words(text)));
            own.or(known.names[place].as_deref()) == Some(name)
        };
        let first = |name| all().find(|place| is_read_as(*place, name));
        let mut parts = layout(header, mapping)?.read;
        parts.retain(|(_, name)| is_name(name));
        let names = name_places(&parts)
            .into_iter()
            .flat_map(|place| merged(table, place));
        let names: Vec<_> = names.collect();
        let id = all().find(|place| !names.contains(place) && further::is_id(header.cell(*place)));
        // Roll numbers change more often than registration numbers, and seat numbers with every exam.
        let mut numbers = roll_places(header, mapping);
        numbers.sort_by_key(|place| (is_read_as(*place, "seat"), is_read_as(*place, "roll")));
        let id = id.or_else(|| distinct(table, &numbers))?;
        let batches = all()
            .filter(|place| *place != id && (is_batch(header.cell(*place)) || is_read_as(*place, "batch")));
        let has_second_header = names.len() > 1
            && table
                .rows
                .get(1)
                .is_some_and(|row| layout(row, mapping).is_some() && row.cell(id).is_empty());
        let mut columns = Self {
            headers: MemberRow::default(),
            header_rows: 1 + usize::from(has_second_header),
            id,
            names,
            district: first("district"),
            trainer: first("trainer"),
            batches: batches.collect(),
            disability: first("disability"),
            others: Vec::new(),
        };
        let is_other = |place: &usize| {
            let is_part = parts.iter().any(|(own, name)| own == place && *name != "name");
            let is_unwanted = is_part
                || is_read_as(*place, "password")
                || is_read_as(*place, "access_code")
                || is_read_as(*place, "disability");
            columns.header_at(*place).is_none()
                && further::is_worth_keeping(header.cell(*place))
                && !is_unwanted
        };
        columns.others = all().filter(is_other).collect();
        columns.headers = columns.headers_in(header);
        Some(columns)
    }

    fn headers_in(&self, header: &Row) -> MemberRow {
        let text = |places: &[usize]| {
            let cells = places
                .iter()
                .map(|place| header.cell(*place))
                .filter(|cell| !cell.is_empty());
            let joined = cells.collect::<Vec<_>>().join(" + ");
            crate::spreadsheet::read(&joined)
                .split_whitespace()
                .collect::<Vec<_>>()
                .join(" ")
        };
        MemberRow {
            line: header.line,
            id: text(&[self.id]),
            name: text(&self.names),
            district: text(self.district.as_slice()),
            trainer: text(self.trainer.as_slice()),
            batch: text(&self.batches),
            disability: text(self.disability.as_slice()),
            others: self.others.iter().map(|place| text(&[*place])).collect(),
        }
    }

    /// Returns the columns that say which group somebody is in.
    pub(super) fn groups(&self) -> impl Iterator<Item = usize> {
        self.batches
            .iter()
            .copied()
            .chain(self.district)
            .chain(self.trainer)
    }

    /// Returns the header of a column whose faults refuse its row.
    pub(super) fn header_at(&self, place: usize) -> Option<&str> {
        let headers = &self.headers;
        let all = [
            (std::slice::from_ref(&self.id), &headers.id),
            (&self.names, &headers.name),
            (self.district.as_slice(), &headers.district),
            (self.trainer.as_slice(), &headers.trainer),
            (&self.batches, &headers.batch),
            (self.disability.as_slice(), &headers.disability),
        ];
        let found = all.into_iter().find(|(places, _)| places.contains(&place));
        found.map(|(_, header)| header.as_str())
    }

    /// Whether a row says `Total` in a column other than the further ones.
    pub(super) fn is_total(&self, row: &Row) -> bool {
        let mut row = row.clone();
        for place in &self.others {
            row.cells.get_mut(*place).map(std::mem::take);
        }
        row.is_total()
    }
}

/// Picks the columns that make up a name. Beside `Surname` alone, `Name` is the first name.
fn name_places(parts: &[(usize, &'static str)]) -> Vec<usize> {
    let has = |wanted| parts.iter().any(|(_, name)| *name == wanted);
    let (is_whole, mut seen) = (has("name") && has("first_name"), BTreeSet::new());
    let own = parts
        .iter()
        .filter(|(_, name)| (!is_whole || *name == "name") && seen.insert(*name));
    own.map(|(place, _)| *place).collect()
}

/// Picks the column that serves as the ID in a list without one: the first of `places` in which no value repeats, or else
/// the first.
fn distinct(table: &Table, places: &[usize]) -> Option<usize> {
    let is_distinct = |place: &&usize| {
        let cells = table.rows.iter().map(|row| row.cell(**place));
        let mut seen = BTreeSet::new();
        cells
            .filter(|cell| !cell.is_empty())
            .all(|cell| seen.insert(cell))
            && seen.len() * 2 > table.rows.len()
    };
    places.iter().find(is_distinct).or(places.first()).copied()
}
