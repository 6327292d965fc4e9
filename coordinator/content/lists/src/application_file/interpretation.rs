//! What a file's values and columns were resolved to: districts, exams, mediums and so on. The later steps of an import
//! read rows through this, and repeat no lookups.

use std::collections::HashMap;

use exams::Meaning;
use import::lists::applications::{ApplicationRow, Applications, Column, Field};
use ops_api::prepare::exams::ExamRow;
use protocol::{choices::Electives, ids::DistrictId};

/// Maps the raw text of cells to what it resolves to, such as a district. The value is `None` while a question to the
/// user about that text is open.
pub(super) type Meant<T> = HashMap<String, Option<T>>;

#[derive(Default)]
pub(super) struct Interpretation {
    /// The import's exams. The other fields refer to an exam by its index in this list.
    pub(super) exams: Vec<ExamRow>,
    pub(super) sheets: Vec<SheetMeaning>,
    pub(super) default_district: Option<DistrictId>,
    pub(super) papers: Meant<Vec<usize>>,
    pub(super) districts: Meant<Vec<DistrictId>>,
    pub(super) mediums: Meant<String>,
    /// One map for each exam, because each paper names its own electives.
    pub(super) electives: Vec<Meant<Electives>>,
    /// The board's spelling of each category, keyed by folded value. `genders` works likewise.
    pub(super) categories: HashMap<String, String>,
    pub(super) genders: HashMap<String, String>,
    /// The sitting number or title that a cell means, keyed by exam index and cell text.
    pub(super) sittings: HashMap<(usize, String), String>,
    /// The user's new answers on what values mean, which the centre does not remember yet.
    pub(super) learnt: Vec<Meaning>,
}

pub(super) struct SheetMeaning {
    pub(super) exams: ExamSource,
    /// Whether the sheet's name identifies the district of its rows.
    pub(super) names_district: bool,
    /// `holds[column][exam]` is whether the column applies to the exam.
    pub(super) holds: Vec<Vec<bool>>,
}

/// Where a sheet specifies which exams a row is for.
#[derive(Clone, Copy)]
pub(super) enum ExamSource {
    All,
    Column(usize),
    SheetName,
}

impl Interpretation {
    /// Returns the cell or sheet name that specifies the row's exams, or `None` if the row is for all exams.
    pub(super) fn exam_value<'a>(&self, list: &'a Applications, row: &'a ApplicationRow) -> Option<&'a str> {
        match self.sheets[row.sheet].exams {
            ExamSource::All => None,
            ExamSource::Column(place) => row.cells().nth(place),
            ExamSource::SheetName => Some(&list.sheets[row.sheet].name),
        }
    }

    /// Returns the indices of the row's exams. `None` if its exam cell is empty, or a question about it is open.
    pub(super) fn exams_of(&self, list: &Applications, row: &ApplicationRow) -> Option<Vec<usize>> {
        match self.exam_value(list, row) {
            None => Some((0..self.exams.len()).collect()),
            Some(value) => self.papers.get(value)?.clone(),
        }
    }

    /// Returns the cells of `row` that apply to `exam`, each with its column.
    pub(super) fn cells<'a>(
        &self,
        list: &'a Applications,
        row: &'a ApplicationRow,
        exam: usize,
    ) -> Vec<(&'a Column, &'a str)> {
        let all = list.sheets[row.sheet]
            .columns
            .iter()
            .zip(row.cells())
            .zip(&self.sheets[row.sheet].holds);
        let mut cells: Vec<_> = all
            .filter(|(_, holds)| holds[exam])
            .map(|(cell, _)| cell)
            .collect();
        // If there are preference columns, the district column means where the person sits, but only in a row with a
        // venue. In other rows it is the home district, and is ignored.
        if cells.iter().any(|(column, _)| column.field == Field::Preference) {
            let is_filled = |field| {
                cells
                    .iter()
                    .any(|(column, cell)| column.field == field && !cell.is_empty())
            };
            let is_placed = is_filled(Field::Venue) && is_filled(Field::District);
            let dropped = if is_placed {
                Field::Preference
            } else {
                Field::District
            };
            cells.retain(|(column, _)| column.field != dropped);
        }
        cells
    }
}
