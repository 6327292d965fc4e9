//! Converts one row into the registration patch for one exam. Patches are built only when a chunk is sent, because a
//! patch takes three times the memory of its row.

use std::collections::HashMap;

use exams::{Patch, fold};
use import::lists::applications::{self, Field};
use ops_api::SittingRow;
use protocol::ids::{DistrictId, SittingId};

use super::{ApplicationFile, interpretation::Meant};

/// A column's name, and the problem found in it.
pub(super) type Fault = (&'static str, String);

impl ApplicationFile {
    pub(super) fn patch(&self, row: usize, exam: usize) -> Result<Patch, Fault> {
        let row = &self.list.rows[row];
        let (mut patch, mut sitting) = (Patch::default(), None);
        for (column, cell) in self.meant.cells(&self.list, row, exam) {
            let text = || Some(cell.to_owned());
            let spelt = |all: &HashMap<String, String>| all.get(&fold(cell)).cloned().or_else(text);
            match column.field {
                Field::Application => patch.application = text().filter(|text| !text.is_empty()),
                Field::Name => patch.name = text(),
                Field::Roll => patch.roll = text(),
                Field::District | Field::Preference => {
                    let all = patch.preferences.get_or_insert_default();
                    for district in meant(&self.meant.districts, "district", cell)? {
                        if !all.contains(district) {
                            all.push(*district);
                        }
                    }
                }
                Field::Medium => patch.medium = Some(meant(&self.meant.mediums, "medium", cell)?.clone()),
                Field::Electives => {
                    let chosen = meant(&self.meant.electives[exam], "electives", cell)?;
                    patch
                        .electives
                        .get_or_insert_default()
                        .extend(chosen.iter().cloned());
                }
                Field::Category => patch.category = spelt(&self.meant.categories),
                Field::Disability => patch.disability = Some(!cell.is_empty()),
                Field::ExtraPermille => patch.extra_permille = cell.parse().ok(),
                Field::Needs => patch
                    .needs
                    .get_or_insert_default()
                    .extend(applications::needs(cell)),
                Field::Gender => patch.gender = spelt(&self.meant.genders),
                Field::DateOfBirth => patch.date_of_birth = text(),
                Field::MothersName => patch.mothers_name = text(),
                Field::Sitting => sitting = Some(cell),
                Field::Venue => patch.venue = text(),
                Field::Hall => patch.hall = text(),
                Field::Seat => patch.seat = text(),
                // The remaining fields identify the person or select the exam, and are not part of a patch.
                _ => {}
            }
        }
        if patch.preferences.as_ref().is_none_or(Vec::is_empty) {
            let district = self.implied_district(row.sheet, &patch)?;
            patch.preferences = district.map(|district| vec![district]).or(patch.preferences);
        }
        let district = patch.preferences.as_ref().and_then(|all| all.first().copied());
        patch.sitting = sitting
            .map(|cell| self.sitting(cell, exam, district))
            .transpose()?;
        Ok(patch)
    }

    /// Returns the district for a row that names none: the sheet's, or the default. A row with a venue needs a
    /// district, so it falls back to the only one if there is just one.
    fn implied_district(&self, sheet: usize, patch: &Patch) -> Result<Option<DistrictId>, Fault> {
        let name = self.meant.sheets[sheet]
            .names_district
            .then(|| &self.list.sheets[sheet].name);
        let of_sheet = name
            .map(|name| meant(&self.meant.districts, "district", name))
            .transpose()?;
        let only = match (&self.known.districts[..], &patch.venue) {
            ([only], Some(venue)) if !venue.is_empty() => Some(DistrictId(only.id)),
            _ => None,
        };
        Ok(of_sheet
            .and_then(|all| all.first().copied())
            .or(self.meant.default_district)
            .or(only))
    }

    /// Resolves `cell` to a sitting, by number or by a title or label that only one of the exam's sittings in
    /// `district` has. A number is validated later, by the centre.
    fn sitting(&self, cell: &str, exam: usize, district: Option<DistrictId>) -> Result<SittingId, Fault> {
        let cell = self
            .meant
            .sittings
            .get(&(exam, cell.to_owned()))
            .map_or(cell, String::as_str);
        if cell.is_empty() {
            return Ok(SittingId(0));
        }
        if let Ok(number) = cell.parse() {
            return Ok(SittingId(number));
        }
        let (exam, title) = (&self.meant.exams[exam], fold(cell));
        let is_planned =
            |row: &&SittingRow| row.reserve_of.is_none() && row.resit_of.is_none() && !row.cancelled;
        let planned = exam.sittings.iter().filter(is_planned);
        let mut found: Vec<_> = planned
            .filter(|row| fold(&row.title) == title || fold(&row.label) == title)
            .collect();
        if let Some(district) = district
            .and_then(|id| self.known.districts.iter().find(|row| row.id == id.0))
            .filter(|_| found.len() > 1)
        {
            found.retain(|row| row.districts.contains(&district.name));
        }
        match found[..] {
            [one] => Ok(SittingId(one.id)),
            [] => Err((
                "sitting",
                format!("no sitting of {} is called `{cell}`; write its number", exam.name),
            )),
            _ => Err((
                "sitting",
                format!(
                    "several sittings of {} are called `{cell}`; write the number of one",
                    exam.name
                ),
            )),
        }
    }
}

fn meant<'a, T>(all: &'a Meant<T>, column: &'static str, cell: &str) -> Result<&'a T, Fault> {
    all.get(cell)
        .and_then(Option::as_ref)
        .ok_or_else(|| (column, format!("`{cell}` is not known; say what it means")))
}
