//! Checks a whole file before any of it is imported: works out which rows are about the same person, and has the centre
//! validate each registration.

use std::collections::{BTreeMap, HashMap, HashSet};

use exams::{Stay, is_known_as};
use import::lists::applications::Field;
use ops_api::{
    InputError,
    prepare::registrations::{
        CHUNK_MAX, CheckRegistrations, EntryChecked, FieldChange, RegistrationChunk, RegistrationEntry,
    },
};
use protocol::ids::CandidateId;

use super::{AdverseStatus, ApplicationFile, Centre, Progress, Question, Summary, bounded, patch::Fault};

/// How many changed registrations, and how many names spelt differently from the registered ones, each exam keeps in
/// full as examples.
pub(super) const EXAMPLES_MAX: usize = 50;

/// The fields whose change can make a registration clash with another.
const PLACE: [&str; 6] = [
    "district",
    "sitting",
    "venue",
    "hall",
    "seat",
    "extra minutes an hour",
];

/// A checked file: what importing its valid rows would do, and what is wrong with the others.
pub struct Plan {
    /// The errors, ordered by line. An import skips these rows in all exams, so proceed only if the user wants a
    /// partial import.
    pub errors: Vec<InputError>,
    /// The errors in the condensed form shown when the file is refused. A fault of the whole file appears once, and
    /// errors that one of [`Self::doubts`] covers are omitted.
    pub faults: Vec<InputError>,
    /// Whether the file had errors before the centre was consulted.
    pub is_malformed: bool,
    pub summary: Summary,
    pub(super) file: ApplicationFile,
    /// The people that the file names, in file order.
    pub(super) people: Vec<Person>,
    /// Sorted by exam, then in file order.
    pub(super) entries: Vec<Entry>,
    /// The first (column, problem) of each refused row, keyed by row index.
    pub(super) refused: BTreeMap<usize, (String, String)>,
    /// The names of the fields that change. Index `i` corresponds to bit `i` of `Entry::changed_fields`.
    pub(super) fields: Vec<String>,
}

/// A person named by one or more rows.
#[derive(Default)]
pub(super) struct Person {
    pub(super) first_row: usize,
    pub(super) number: Option<CandidateId>,
    /// The access code, from the file or newly generated.
    pub(super) code: Option<String>,
    pub(super) has_code: bool,
    pub(super) replaces_code: bool,
}

/// One row's registration in one exam.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Entry {
    pub(super) row: usize,
    pub(super) exam: usize,
    pub(super) person: usize,
    pub(super) is_new: bool,
    pub(super) is_removed: bool,
    pub(super) outdates_card: bool,
    pub(super) has_other_name: bool,
    pub(super) keeps_correction: bool,
    /// Whether the entry is new, or changes where or when the person sits (a field in [`PLACE`]).
    pub(super) moves: bool,
    /// Whether the stored district preferences are kept, because the row's district only repeats where the person sits.
    pub(super) keeps_preferences: bool,
    /// Whether another entry takes this person's current seat, so that it must be vacated first.
    pub(super) gives_way: bool,
    pub(super) changed_fields: u32,
    pub(super) stay: Option<Stay>,
    pub(super) seat: Option<Box<str>>,
    pub(super) seat_label: Option<Box<str>>,
    pub(super) seat_holders: Vec<(String, CandidateId)>,
    /// The field changes, and the name if it is spelt differently from the registered one. Kept only for the first
    /// [`EXAMPLES_MAX`] examples of each kind in each exam.
    pub(super) example: Option<Box<(Vec<FieldChange>, Option<String>)>>,
    /// The matching sanctions and the suspected duplicate candidates that the centre found, if any.
    pub(super) matches: Option<Box<(Vec<String>, Vec<CandidateId>)>>,
}

/// Indexes that find a person by application number or candidate number.
#[derive(Default)]
struct Keys<'a> {
    applications: HashMap<&'a str, usize>,
    numbers: HashMap<CandidateId, usize>,
    /// The row that registers a person for an exam, keyed by (person, exam).
    rows: HashMap<(usize, usize), usize>,
}

impl ApplicationFile {
    /// Has the centre check every row, and compares the rows with each other. Changes nothing.
    pub async fn check<E>(mut self, centre: &impl Centre<E>, progress: Progress<'_>) -> Result<Plan, E> {
        let errors = std::mem::take(&mut self.errors);
        let (summary, people, entries, refused, fields) = Default::default();
        let mut plan = Plan {
            errors,
            faults: Vec::new(),
            is_malformed: false,
            summary,
            file: self,
            people,
            entries,
            refused,
            fields,
        };
        plan.gather();
        plan.is_malformed = !(plan.errors.is_empty() && plan.refused.is_empty());
        let mut examples = vec![[0; 2]; plan.file.meant.exams.len()];
        let all: Vec<usize> = (0..plan.entries.len()).collect();
        for chunk in plan.chunks(&all) {
            let (exam, body) = plan.request(chunk);
            let answers = centre.run(CheckRegistrations { exam, body }).await?;
            for (place, mut checked) in chunk.iter().zip(answers) {
                if !(checked.sanctions.is_empty() && checked.duplicates.is_empty()) {
                    let matches = (checked.sanctions.split_off(0), checked.duplicates.split_off(0));
                    plan.entries[*place].matches = Some(matches.into());
                }
                let exam = plan.entries[*place].exam;
                plan.take(*place, checked, &mut examples[exam]);
            }
            progress(chunk[0] + chunk.len(), all.len());
        }
        plan.drop_registrations_from_codes_files();
        plan.find_clashes();
        plan.sum_up();
        plan.name_people();
        plan.faults = plan.file.faults(&plan.refused);
        let refused = std::mem::take(&mut plan.refused);
        plan.errors.extend(
            refused
                .into_iter()
                .map(|(row, (column, problem))| plan.file.error(row, &column, problem)),
        );
        if plan.file.list.sheets.len() == 1 {
            plan.errors.sort_by_key(|error| error.line);
        }
        bounded(&mut plan.errors);
        Ok(plan)
    }

    pub(super) fn cell(&self, row: usize, field: Field) -> &str {
        self.list.cell(&self.list.rows[row], field).unwrap_or_default()
    }

    /// Describes where `row` is, such as `line 7`, for use in another row's error.
    pub(super) fn place(&self, row: usize) -> String {
        let row = &self.list.rows[row];
        match &self.list.sheets[..] {
            [_] => format!("line {}", row.line),
            sheets => format!("line {} of sheet \"{}\"", row.line, sheets[row.sheet].name),
        }
    }

    /// Returns the index in `people` of the person that `row` names, adding them if no earlier row did. Fails if the
    /// row contradicts an earlier row about that person.
    fn identify<'a>(
        &'a self,
        row: usize,
        people: &mut Vec<Person>,
        keys: &mut Keys<'a>,
    ) -> Result<usize, Fault> {
        let application = Some(self.cell(row, Field::Application)).filter(|text| !text.is_empty());
        let number = self.cell(row, Field::Number).parse().ok().map(CandidateId);
        let code = Some(self.cell(row, Field::AccessCode)).filter(|text| !text.is_empty());
        let by_application = application.and_then(|key| keys.applications.get(key).copied());
        let by_number = number.and_then(|key| keys.numbers.get(&key).copied());
        for earlier in by_application
            .into_iter()
            .chain(by_number)
            .map(|place| &people[place])
        {
            let first = earlier.first_row;
            let differs =
                |own: Option<&str>, theirs: &str| own.is_some_and(|own| !theirs.is_empty() && own != theirs);
            let [own, theirs] = [row, first].map(|row| self.cell(row, Field::Name));
            let [born, their_date] = [row, first].map(|row| self.cell(row, Field::DateOfBirth));
            let column = if number
                .zip(earlier.number)
                .is_some_and(|(own, theirs)| own != theirs)
            {
                "number"
            } else if differs(application, self.cell(first, Field::Application))
                || by_application
                    .zip(by_number)
                    .is_some_and(|(one, other)| one != other)
            {
                "application"
            } else if differs(code, earlier.code.as_deref().unwrap_or_default()) {
                "access_code"
            } else if differs(Some(born).filter(|date| !date.is_empty()), their_date) {
                "date_of_birth"
            } else if !own.is_empty()
                && !theirs.is_empty()
                && !is_known_as((own, born), || [(theirs, their_date)].into_iter())
            {
                "name"
            } else {
                continue;
            };
            return Err((
                column,
                format!(
                    "differs from {}, which is about the same person by its number; correct one of them",
                    self.place(first)
                ),
            ));
        }
        let place = by_application.or(by_number).unwrap_or_else(|| {
            people.push(Person {
                first_row: row,
                ..Person::default()
            });
            people.len() - 1
        });
        let person = &mut people[place];
        person.number = person.number.or(number);
        person.code = person.code.take().or(code.map(str::to_owned));
        keys.applications.extend(application.map(|key| (key, place)));
        keys.numbers.extend(number.map(|key| (key, place)));
        Ok(place)
    }

    /// Returns one entry for each exam that `row` is for. Empty if the row is only for exams outside this import.
    fn entries<'a>(
        &'a self,
        row: usize,
        people: &mut Vec<Person>,
        keys: &mut Keys<'a>,
    ) -> Result<Vec<Entry>, Fault> {
        let read = &self.list.rows[row];
        let mut exams = self.meant.exams_of(&self.list, read).ok_or_else(|| {
            match self.meant.exam_value(&self.list, read) {
                Some("") | None => ("exam", "is empty; write which exam they applied for".to_owned()),
                Some(value) => ("exam", format!("`{value}` is not known; say what it means")),
            }
        })?;
        exams.dedup();
        if exams.is_empty() {
            return Ok(Vec::new());
        }
        exams
            .iter()
            .try_for_each(|exam| self.patch(row, *exam).map(drop))?;
        let person = self.identify(row, people, keys)?;
        if let Some((exam, first)) = exams
            .iter()
            .find_map(|exam| Some((*exam, *keys.rows.get(&(person, *exam))?)))
        {
            return Err(("", self.twice(exam, first)));
        }
        keys.rows.extend(exams.iter().map(|exam| ((person, *exam), row)));
        Ok(exams
            .into_iter()
            .map(|exam| Entry {
                row,
                exam,
                person,
                ..Entry::default()
            })
            .collect())
    }

    pub(super) fn twice(&self, exam: usize, first: usize) -> String {
        format!(
            "this person is in {} already by {}; remove one of the two rows",
            self.meant.exams[exam].name,
            self.place(first)
        )
    }
}

impl Plan {
    /// Returns whether no row is left to import.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the warnings about data that is accepted although it looks wrong.
    pub fn warnings(&self) -> &[String] {
        &self.file.warnings
    }

    /// Returns the skipped columns that contain an adverse status such as `Failed`.
    pub fn statuses(&self) -> &[AdverseStatus] {
        &self.file.statuses
    }

    /// Returns the optional questions that are still unanswered; see [`ApplicationFile::doubts`].
    pub fn doubts(&self) -> &[Question] {
        &self.file.doubts
    }

    /// Returns the notes on what was skipped or inferred.
    pub fn notes(&self) -> &[String] {
        &self.file.notes
    }

    /// Returns a warning in English if the access codes in the file are easy to guess.
    pub fn weak_codes(&self) -> Option<&str> {
        self.file.weak_codes.as_deref()
    }

    fn gather(&mut self) {
        let mut keys = Keys::default();
        for row in 0..self.file.rows() {
            match self.file.entries(row, &mut self.people, &mut keys) {
                Ok(entries) if entries.is_empty() => self.summary.for_other_exams += 1,
                Ok(entries) => self.entries.extend(entries),
                Err((column, problem)) => drop(self.refused.insert(row, (column.to_owned(), problem))),
            }
        }
        self.entries.sort_by_key(|entry| entry.exam);
    }

    /// Splits entry indices into chunks that each fit one request: one exam, and at most `CHUNK_MAX` entries.
    pub(super) fn chunks<'a>(&self, places: &'a [usize]) -> Vec<&'a [usize]> {
        let exams = places.chunk_by(|one, other| self.entries[*one].exam == self.entries[*other].exam);
        exams.flat_map(|places| places.chunks(CHUNK_MAX)).collect()
    }

    /// Builds the request for the entries in `chunk`. Returns their exam's name and the request body.
    pub(super) fn request(&self, chunk: &[usize]) -> (String, RegistrationChunk) {
        let sent = |place: &usize| {
            let entry = &self.entries[*place];
            let person = &self.people[entry.person];
            // `gather` has already built this patch successfully, so this cannot fail.
            let mut patch = self.file.patch(entry.row, entry.exam).unwrap_or_default();
            patch.preferences.take_if(|_| entry.keeps_preferences);
            if entry.gives_way && patch.seat.is_none() {
                // The person vacated their seat earlier in the import, and keeps its label in the new hall or sitting.
                patch.seat = entry.seat_label.as_deref().map(str::to_owned);
            }
            RegistrationEntry {
                number: person.number,
                access_code: person.code.clone(),
                patch,
            }
        };
        let exam = &self.file.meant.exams[self.entries[chunk[0]].exam];
        (
            exam.name.clone(),
            RegistrationChunk {
                entries: chunk.iter().map(sent).collect(),
            },
        )
    }

    /// Records the centre's verdict on the entry at index `place`. `examples` counts the exam's changed entries and
    /// differently spelt names, to limit how many are kept in full.
    fn take(&mut self, place: usize, mut checked: EntryChecked, examples: &mut [usize; 2]) {
        let entry = &mut self.entries[place];
        let person = &mut self.people[entry.person];
        person.number = person.number.or(checked.number);
        person.has_code |= checked.has_code;
        person.replaces_code |= checked.replaces_code;
        if checked.replaces_code && !self.file.options.replace_codes {
            let problem = "this person has another access code by now; take this one out, unless you mean to replace codes";
            checked.error = Some(("access_code".into(), problem.into()));
        }
        if let Some(error) = checked.error {
            self.refused.entry(entry.row).or_insert(error);
        }
        if checked.is_new {
            checked.changes.clear();
        }
        // A seating list has one district per person, and must not erase their other preferred districts.
        let sheet = &self.file.list.sheets[self.file.list.rows[entry.row].sheet];
        let is_seating =
            sheet.place_of(Field::Venue).is_some() && sheet.place_of(Field::Preference).is_none();
        let has = |field: &str| checked.changes.iter().find(|change| change.field == field);
        entry.keeps_preferences = is_seating
            && has("district").is_none()
            && has("preferences").is_some_and(|change| !change.new.contains(", "));
        checked
            .changes
            .retain(|change| !(entry.keeps_preferences && change.field == "preferences"));
        for change in &checked.changes {
            let bit = self
                .fields
                .iter()
                .position(|field| *field == change.field)
                .unwrap_or_else(|| {
                    self.fields.push(change.field.clone());
                    self.fields.len() - 1
                });
            entry.changed_fields |= 1 << bit.min(31);
        }
        entry.moves = checked.is_new
            || checked
                .changes
                .iter()
                .any(|change| PLACE.contains(&change.field.as_str()));
        (entry.is_new, entry.is_removed, entry.outdates_card) =
            (checked.is_new, checked.is_removed, checked.outdates_card);
        entry.seat_label = checked.seat_label.map(Into::into);
        (entry.stay, entry.seat, entry.seat_holders) =
            (checked.stay, checked.seat.map(Into::into), checked.seat_holders);
        entry.keeps_correction = checked.keeps_correction;
        entry.has_other_name = checked.other_name.is_some();
        let mut is_example = false;
        for (count, applies) in examples
            .iter_mut()
            .zip([!checked.changes.is_empty(), entry.has_other_name])
        {
            *count += usize::from(applies);
            is_example |= applies && *count <= EXAMPLES_MAX;
        }
        entry.example = is_example.then(|| Box::new((checked.changes, checked.other_name)));
    }

    /// Drops the entries that would create a registration from an exported access codes file, which does not say who is
    /// in which exam. A new person is still registered if the import has only one exam.
    fn drop_registrations_from_codes_files(&mut self) {
        let (file, has_several) = (&self.file, self.file.meant.exams.len() > 1);
        let is_codes = |row: usize| {
            file.list.sheets[file.list.rows[row].sheet].is_codes() && file.meant.default_district.is_none()
        };
        let mut spared = HashSet::new();
        self.entries.retain(|entry| {
            let is_spared =
                entry.is_new && is_codes(entry.row) && (has_several || self.people[entry.person].has_code);
            spared.extend(is_spared.then_some(entry.row));
            !is_spared
        });
        for entry in &self.entries {
            spared.remove(&entry.row);
        }
        self.summary.for_other_exams += spared.len();
    }
}
