//! Converts a class list into the entries of [`ops_api::prepare::slips::RegisterNames`]. Cells are validated as in a
//! list of applicants.

use std::collections::BTreeMap;

use exams::{Patch, fold};
use import::lists::names;
use ops_api::{
    InputError, input_errors,
    prepare::slips::{SLIPS_MAX, Slip},
};
use protocol::{
    choices::{Electives, listed},
    ids::DistrictId,
};

use crate::application_file::{Glossary, Known, Options, answered_patch};

/// The centre's limit on a roll number or gender, in bytes. It is checked here because the importer counts characters,
/// which may take three bytes each.
const SHORT_BYTES_MAX: usize = 64;

/// Words for "boys" and "girls", which class lists use as group headings.
const GROUPS: [&str; 7] = ["boys", "girls", "मुले", "मुलगे", "मुली", "छात्र", "छात्राएँ"];

/// A class list without errors.
#[derive(Debug, Default)]
pub struct NamesFile {
    /// One registration per person, in list order.
    pub people: Vec<Patch>,
    /// Each person's batch or division, or an empty string, in the order in which the list was read.
    pub batches: Vec<String>,
    /// The headers of the columns that supplied `batches`. They are also in `skipped`, because only a new exam uses
    /// them.
    pub batch_columns: Vec<String>,
    /// Names that several people have, with no roll number to tell them apart.
    pub namesakes: Vec<String>,
    /// The columns and sheets that are not read.
    pub skipped: Vec<String>,
    /// The lines below the list that are left out, such as `Class Teacher`.
    pub footer: Vec<String>,
    /// The lines that are imported as names, but may be headings or signatures.
    pub doubted: Vec<String>,
    /// Each person's line with their ID and skipped cells, in the order in which the list was read.
    pub(crate) further: Vec<(u64, names::Further)>,
}

impl NamesFile {
    /// Parses a text file or a workbook. `offered` are the paper's electives; if it is empty, a column of subjects is
    /// ignored.
    pub fn read(bytes: &[u8], district: DistrictId, offered: &Electives) -> Result<Self, Vec<InputError>> {
        let mut file = Self::read_with(bytes, &Known::default(), &Options::default(), offered)?;
        for person in &mut file.people {
            person.preferences = Some(vec![district]);
        }
        Ok(file)
    }

    /// Like [`Self::read`], with the user's column mapping, answers and district. Without a district, people get no
    /// district preference, unless only one district exists.
    pub fn read_with(
        bytes: &[u8],
        known: &Known,
        options: &Options,
        offered: &Electives,
    ) -> Result<Self, Vec<InputError>> {
        let preferences = match (&options.district, &known.districts[..]) {
            (Some(name), _) => Glossary::new(known, &[])
                .district(name)
                .ok_or_else(|| fault("", format!("there is no district `{name}`")))?,
            (None, [only]) => vec![DistrictId(only.id)],
            (None, _) => Vec::new(),
        };
        let (mut sheets, others) = names::read(bytes, &options.columns).map_err(|errors| {
            if names::is_too_long(&errors, names::ROWS_MAX) {
                too_long()
            } else {
                input_errors(errors)
            }
        })?;
        let footer = sheets
            .iter_mut()
            .flat_map(|sheet| take_footer(&mut sheet.rows, &sheet.further))
            .collect();
        let count: usize = sheets.iter().map(|sheet| sheet.rows.len()).sum();
        if count == 0 {
            return Err(fault("", "the list has no name; write one on each line".into()));
        }
        if count > SLIPS_MAX {
            return Err(too_long());
        }
        let mut file = Self {
            skipped: others.iter().map(|name| format!("sheet \"{name}\"")).collect(),
            footer,
            ..Self::default()
        };
        let mut errors = Vec::new();
        for sheet in sheets {
            errors.extend(file.add(sheet, |cells| {
                Ok(Patch {
                    preferences: Some(preferences.clone()),
                    ..person(cells, known, options, offered)?
                })
            }));
        }
        if errors.is_empty() { Ok(file) } else { Err(errors) }
    }

    /// Removes from `people` one person for each existing sign-in slip with the same name and roll number, and returns
    /// the slips that matched. Importing a list again thus adds only its new lines.
    pub fn remove_registered<'a>(&mut self, slips: &'a [Slip]) -> Vec<&'a Slip> {
        let is_same =
            |own: &Option<String>, theirs: &str| fold(own.as_deref().unwrap_or_default()) == fold(theirs);
        let registered = slips.iter().filter(|slip| {
            let place = self
                .people
                .iter()
                .position(|one| is_same(&one.name, &slip.name) && is_same(&one.roll, &slip.roll));
            place.map(|place| self.people.remove(place)).is_some()
        });
        registered.collect()
    }

    /// Adds the people of one sheet, and returns the sheet's errors.
    fn add(
        &mut self,
        mut list: names::Names,
        person: impl Fn(&names::Cells) -> Result<Patch, Vec<InputError>>,
    ) -> Vec<InputError> {
        list.skipped.retain(|header| !self.skipped.contains(header));
        self.skipped.extend(list.skipped);
        self.batch_columns.extend(list.batch_columns);
        self.doubted.extend(doubted(&list.rows, &list.further));
        let sheet = list.sheet.map_or_default(|name| format!("Sheet \"{name}\": "));
        let (mut errors, mut first_lines) = (Vec::new(), BTreeMap::new());
        for (line, cells) in list.rows {
            let taken = person(&cells).and_then(|patch| {
                let [name, roll] = [&patch.name, &patch.roll].map(|text| text.clone().unwrap_or_default());
                // Roll numbers may restart in each division.
                let batch = list.batches.remove(&line).unwrap_or_default();
                let first = *first_lines
                    .entry((fold(&name), fold(&roll), batch.clone()))
                    .or_insert(line);
                if first != line && !roll.is_empty() {
                    return Err(fault(
                        "",
                        format!("line {first} has the same name and roll number; remove one of the two"),
                    ));
                }
                let is_in_other_group = self
                    .people
                    .iter()
                    .any(|one| one.name == patch.name && one.roll == patch.roll);
                if (first != line || is_in_other_group) && !self.namesakes.contains(&name) {
                    self.namesakes.push(name);
                }
                self.people.push(patch);
                self.batches.push(batch);
                self.further
                    .push((line, list.further.remove(&line).unwrap_or_default()));
                Ok(())
            });
            errors.extend(taken.err().into_iter().flatten().map(|error| InputError {
                line,
                problem: format!("{sheet}{}", error.problem),
                ..error
            }));
        }
        errors
    }
}

/// Whether a row has a roll number or an ID.
fn has_number((line, cells): &(u64, names::Cells), further: &BTreeMap<u64, names::Further>) -> bool {
    let id = further.get(line).and_then(|own| own.id.as_ref());
    id.is_some_and(|(_, cell)| !cell.is_empty())
        || cells
            .iter()
            .any(|(column, cell)| *column == "roll" && !cell.is_empty())
}

fn name(cells: &names::Cells) -> String {
    let parts = cells
        .iter()
        .filter(|(column, cell)| column.ends_with("name") && !cell.is_empty());
    parts.map(|(_, cell)| cell.as_str()).collect::<Vec<_>>().join(" ")
}

/// Returns the names that may really be headings. If most rows have a roll number or an ID, these are the other rows.
/// Otherwise they are words such as `Girls`, and single lines between blank lines unless those are the majority.
fn doubted(rows: &[(u64, names::Cells)], further: &BTreeMap<u64, names::Further>) -> Vec<String> {
    if rows.iter().filter(|row| has_number(row, further)).count() * 2 > rows.len() {
        return without_number(rows, further);
    }
    let blocks = rows.chunk_by(|one, next| next.0 == one.0 + 1);
    let alone: Vec<u64> = blocks
        .filter(|block| block.len() == 1)
        .map(|block| block[0].0)
        .collect();
    let headings = rows.iter().filter(|(line, cells)| {
        (alone.len() * 2 < rows.len() && alone.contains(line))
            || GROUPS.contains(&name(cells).to_lowercase().as_str())
    });
    headings.map(|(_, cells)| name(cells)).collect()
}

/// Returns the names in the rows with neither a roll number nor an ID, or nothing if those are half or more.
fn without_number(rows: &[(u64, names::Cells)], further: &BTreeMap<u64, names::Further>) -> Vec<String> {
    let lacking = rows.iter().filter(|row| !has_number(row, further));
    let names: Vec<String> = lacking.map(|(_, cells)| name(cells)).collect();
    if names.len() * 2 < rows.len() {
        names
    } else {
        Vec::new()
    }
}

/// Removes the last rows if a blank line sets them apart and they alone have no roll number or ID. Returns their names.
fn take_footer(rows: &mut Vec<(u64, names::Cells)>, further: &BTreeMap<u64, names::Further>) -> Vec<String> {
    let names = without_number(rows, further);
    let (above, below) = rows.split_at(rows.len() - names.len());
    let is_apart = above
        .last()
        .zip(below.first())
        .is_some_and(|(last, next)| next.0 > last.0 + 1);
    if !is_apart || below.iter().any(|row| has_number(row, further)) {
        return Vec::new();
    }
    rows.truncate(rows.len() - names.len());
    names
}

fn person(
    cells: &names::Cells,
    known: &Known,
    options: &Options,
    offered: &Electives,
) -> Result<Patch, Vec<InputError>> {
    let read = cells
        .iter()
        .filter(|(column, _)| *column != "electives" || !offered.is_empty());
    let fields: Vec<_> = read.map(|(column, cell)| (*column, cell.as_str())).collect();
    let patch = answered_patch(&fields, known, None, &options.answers)?;
    for (column, text) in [("roll", &patch.roll), ("gender", &patch.gender)] {
        if text.as_ref().is_some_and(|text| text.len() > SHORT_BYTES_MAX) {
            return Err(fault(column, "this is too long; shorten it".into()));
        }
    }
    let has_chosen = patch
        .electives
        .as_ref()
        .is_some_and(|own| !own.is_empty() && own.is_subset(offered));
    if !offered.is_empty() && !has_chosen {
        let problem = format!(
            "the paper has electives; write theirs into a column `Electives`, out of: {}",
            listed(offered)
        );
        return Err(fault("electives", problem));
    }
    Ok(patch)
}

fn too_long() -> Vec<InputError> {
    let problem = format!(
        "the list has more than {SLIPS_MAX} names; hold several tests, or ask the officers for a programme, which takes one \
         list of up to 100,000 people. An exam of the board takes a list with application numbers"
    );
    fault("", problem)
}

fn fault(column: &str, problem: String) -> Vec<InputError> {
    vec![InputError {
        line: 0,
        column: column.into(),
        problem,
    }]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<NamesFile, Vec<InputError>> {
        NamesFile::read(text.as_bytes(), DistrictId(1), &Electives::new())
    }

    #[test]
    fn a_class_is_read_however_it_was_typed_or_pasted() {
        let cases = [
            ("Asha Patil\r\n\r\nरवी जोशी\n", "Asha Patil/ रवी जोशी/"),
            ("Names\nPatil, Asha", "Patil Asha/"),
            (
                "1. Asha Patil\n2.Ravi K. Joshi\n3 - Meera",
                "Asha Patil/1 Ravi K. Joshi/2 Meera/3",
            ),
            ("1\tFY07\tAsha Patil\n2\tFY08\tRavi", "Asha Patil/FY07 Ravi/FY08"),
            ("Roll No\tName\n7\tAsha Patil", "Asha Patil/7"),
            ("Sr. No.\tName\n7\tAsha Patil", "Asha Patil/"),
            (
                "Class XI\nSr No,PRN,Student Name,Div,Subject\n1,0042,Asha Patil,B,Physics\n,,Total: 1",
                "Asha Patil/0042",
            ),
            ("Surname;First name\nPatil;Asha", "Asha Patil/"),
        ];
        let shown = |one: Patch| format!("{}/{}", one.name.unwrap(), one.roll.unwrap_or_default());
        let found = cases.map(|(text, _)| match read(text) {
            Ok(file) => file.people.into_iter().map(shown).collect::<Vec<_>>().join(" "),
            Err(errors) => format!("{errors:?}"),
        });
        assert_eq!(found, cases.map(|(_, expected)| expected));
    }

    #[test]
    fn a_footer_is_left_out_and_a_likely_heading_is_named() {
        for (text, expected) in [
            (
                "Roll No,Name\n1,Asha\n2,Ravi\n,\n,Class Teacher",
                (2, "Class Teacher", ""),
            ),
            ("1 Asha\n2 Ravi\n\nClass Teacher", (2, "Class Teacher", "")),
            (
                "शालार्थ आयडी,Name,Batch\nS1,Asha,A\nS2,Ravi,B\n\n,गटशिक्षणाधिकारी",
                (2, "गटशिक्षणाधिकारी", ""),
            ),
            ("शालार्थ आयडी,Name\nS1,Asha\nS2,Ravi\n,Uma", (3, "", "Uma")),
            ("1 Asha\n2 Ravi\nUma", (3, "", "Uma")),
            ("1 Asha\nUma\n\n2 Ravi", (3, "", "Uma")),
            ("Asha\nRavi\n\nUma", (3, "", "Uma")),
            ("Asha\n\nRavi\n\nUma", (3, "", "")),
            ("मुले\nRavi\nGirls\nUma", (4, "", "मुलेGirls")),
            ("Std 9\n\nRavi\nUma", (3, "", "Std")),
        ] {
            let file = read(text).unwrap();
            let (footer, named) = (file.footer.concat(), file.doubted.concat());
            assert_eq!(
                (file.people.len(), footer.as_str(), named.as_str()),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn namesakes_are_two_people_unless_their_roll_number_is_the_same() {
        let file = read("Asha Patil\nAsha  Patil\n1 Ravi\n2 Ravi").unwrap();
        assert_eq!(
            (file.people.len(), file.namesakes),
            (4, vec!["Asha Patil".to_owned()])
        );
        assert_eq!(read("1 Ravi\n1 ravi").unwrap_err()[0].line, 2);
    }

    #[test]
    fn a_list_that_is_imported_again_adds_only_its_new_lines() {
        let slip = Slip {
            number: protocol::ids::CandidateId(1),
            name: "Asha".into(),
            ..Slip::default()
        };
        let mut file = read("ASHA\nAsha\n7 Asha").unwrap();
        assert_eq!((file.remove_registered(&[slip]).len(), file.people.len()), (1, 2));
    }

    #[test]
    fn a_line_that_is_no_person_is_refused_by_its_number() {
        for line in [
            "17",
            "???? ????",
            "Ravi,ravi@example.org",
            "Ravi,Meera,Sunil,Anil,Uma",
            "=SUM(A:A)",
        ] {
            assert_eq!(read(&format!("Asha\n{line}")).unwrap_err()[0].line, 2, "{line}");
        }
        assert!(read("Name\n").is_err());
        assert!(read(&"Asha\n".repeat(SLIPS_MAX)).is_ok());
        for count in [SLIPS_MAX + 1, 40_000] {
            let problem = &read(&"Asha\n".repeat(count)).unwrap_err()[0].problem;
            assert!(
                problem.contains("more than 500") && problem.contains("programme"),
                "{problem}"
            );
        }
    }

    #[test]
    fn everybody_needs_one_of_the_papers_electives() {
        let offered = ["science".parse().unwrap()].into();
        let list = b"Name,Electives\nAsha,Science\nRavi,Arts\nUma,";
        let errors = NamesFile::read(list, DistrictId(1), &offered).unwrap_err();
        assert_eq!(errors.iter().map(|one| one.line).collect::<Vec<_>>(), [3, 4]);
    }
}
