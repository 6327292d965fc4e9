//! Turns a file's rows into a programme's members. It finds their districts and trainers, and names every bad row.

mod ids;
mod notes;
mod refusal;

use std::collections::{BTreeMap, HashMap};

use exams::DISABILITY_PERMILLE;
use import::lists::{
    names::members::{self, MemberRow, MemberSheet},
    one_roster::Centre,
};
use lists::{
    application_file::Known,
    class_file::{self, is_extra_time},
};
use ops_api::{InputError, input_errors};
use protocol::{ids::DistrictId, wording::first_few};
use state::{
    bounds::NAME_BYTES_MAX,
    class_lists::{COLUMNS_MAX, ListRow},
    examiners::ExaminerId,
    programme_lists::{EXTRA_MINUTES_MAX, ExtraTime, Group, Member, StagedMember},
    programmes::TRAINERS_MAX,
};

use self::{ids::Ids, refusal::refusal};
use crate::{
    Service, ServiceError,
    machines::districts,
    prepare::{exams::listed_people::cell, namesakes::day_of},
    query,
};

/// A file without errors.
#[derive(Default)]
pub(super) struct ListFile {
    pub(super) people: Vec<StagedMember>,
    /// The names of its trainers who have an account.
    pub(super) trainers: BTreeMap<ExaminerId, String>,
    /// Without a column of extra time, known people keep theirs.
    pub(super) has_extra_time: bool,
    pub(super) notes: Vec<String>,
}

/// A trainer's account, or else the name for a new one. Both are empty for somebody without a trainer.
type Trainer = (Option<ExaminerId>, String);

/// A faulty cell's header, and what is wrong with it.
type Fault<'a> = (&'a str, String);

struct Reader<'a> {
    service: &'a Service,
    programme: ExaminerId,
    known: Known,
    /// The programme's districts, with their names.
    own: BTreeMap<DistrictId, String>,
    /// The headers of the further columns that are kept.
    further: Vec<String>,
    districts: HashMap<String, Result<DistrictId, String>>,
    /// The trainers and batches so far, by [`spelling`].
    trainers: HashMap<String, Result<Trainer, String>>,
    batches: HashMap<String, String>,
    file: ListFile,
}

impl ListFile {
    /// `held` has all whom the list has ever named. Blocks the thread.
    pub(super) fn read(
        service: &Service,
        programme: ExaminerId,
        bytes: &[u8],
        held: &[Member],
    ) -> Result<Self, ServiceError> {
        let mut reader = Reader::new(service, programme, held);
        let today = day_of(&service.zone(), service.now());
        let districts: Vec<_> = reader.own.values().map(String::as_str).collect();
        let list = members::read(
            bytes,
            Centre {
                today: &today,
                districts: &districts,
            },
        );
        let list = list.map_err(|errors| ServiceError::input(input_errors(errors)))?;
        let (mut errors, mut unlisted, mut ids) = (Vec::new(), 0, Ids::new(&list.sheets, held));
        reader.file.notes = list.notes;
        reader.choose_columns(&list.sheets);
        for sheet in &list.sheets {
            let mut own: Vec<_> = sheet
                .errors
                .errors
                .iter()
                .cloned()
                .map(InputError::from)
                .collect();
            own.extend(reader.add(sheet, &mut ids));
            own.sort_by_key(|error| error.line);
            unlisted += sheet.errors.more;
            let place = sheet
                .name
                .as_ref()
                .map_or_default(|name| format!("Sheet \"{name}\": "));
            errors.extend(own.into_iter().map(|error| InputError {
                problem: format!("{place}{}", error.problem),
                ..error
            }));
        }
        if !errors.is_empty() {
            return Err(refusal(errors, unlisted));
        }
        if reader.file.people.is_empty() {
            return Err(ServiceError::bad_request(
                "the file names nobody; write one person in each row below the header",
            ));
        }
        let notes = notes::about(&list.sheets, &reader.further, &reader.file, held);
        reader.file.notes.splice(..0, notes);
        Ok(reader.file)
    }
}

/// Ignores capitals and blanks, as the names of accounts do.
fn spelling(name: &str) -> String {
    name.split_whitespace().collect::<String>().to_lowercase()
}

/// Like [`spelling`], but division 1 with batch 12 differs from division 11 with batch 2.
fn batch_spelling(name: &str) -> String {
    let is_numbers = name.chars().all(|letter| letter.is_numeric() || letter == ' ');
    if is_numbers {
        name.to_owned()
    } else {
        spelling(name)
    }
}

impl<'a> Reader<'a> {
    fn new(service: &'a Service, programme: ExaminerId, held: &[Member]) -> Self {
        let (known, own) = service.centre.read(|state| {
            let own = state
                .list_districts(programme)
                .map(|id| (id, query::district_name(state, id)));
            (districts::known(state), own.collect())
        });
        // A batch keeps its spelling, or else all its people would move.
        let batches = held
            .iter()
            .filter(|one| !one.is_removed)
            .map(|one| &one.group.batch);
        Self {
            service,
            programme,
            known,
            own,
            further: Vec::new(),
            districts: HashMap::new(),
            trainers: HashMap::new(),
            batches: batches.map(|name| (batch_spelling(name), name.clone())).collect(),
            file: ListFile::default(),
        }
    }

    fn choose_columns(&mut self, sheets: &[MemberSheet]) {
        self.file.has_extra_time = sheets.iter().any(|sheet| !sheet.headers.disability.is_empty());
        for header in sheets.iter().flat_map(|sheet| &sheet.headers.others) {
            if is_extra_time(header) {
                self.file.has_extra_time = true;
            } else if self.further.len() < COLUMNS_MAX && !self.further.contains(&kept(header)) {
                self.further.push(kept(header));
            }
        }
    }

    /// Adds the people of a sheet, and returns its errors.
    fn add<'s>(&mut self, sheet: &'s MemberSheet, ids: &mut Ids<'s>) -> Vec<InputError> {
        let (headers, mut errors) = (&sheet.headers, Vec::new());
        let mut note = |line, (column, problem): Fault<'_>| {
            let column = column.to_owned();
            errors.push(InputError {
                line,
                column,
                problem,
            });
        };
        let usual = self
            .sheet_district(sheet)
            .map_err(|why| note(headers.line, ("District", why)));
        let Ok(usual) = usual else { return errors };
        let place_of = |header: &String| headers.others.iter().position(|own| kept(own) == *header);
        let further: Vec<_> = self
            .further
            .iter()
            .map(|header| (header.clone(), place_of(header)))
            .collect();
        for row in &sheet.rows {
            let district = self.district(usual.unwrap_or(&row.district));
            let id = ids
                .check(sheet, row)
                .map_err(|why| note(row.line, (&headers.id, why)));
            let district = district.map_err(|why| note(row.line, (&headers.district, why)));
            let trainer = self
                .trainer(&row.trainer)
                .map_err(|why| note(row.line, (&headers.trainer, why)));
            let extra_time = extra_time(headers, row).map_err(|fault| note(row.line, fault));
            let (Ok(()), Ok(district), Ok((trainer, new_trainer)), Ok(extra_time)) =
                (id, district, trainer, extra_time)
            else {
                continue;
            };
            let batch = self
                .batches
                .entry(batch_spelling(&row.batch))
                .or_insert_with(|| row.batch.clone())
                .clone();
            let value = |place: Option<usize>| place.map_or_default(|place| kept(&row.others[place]));
            let member = Member {
                name: row.name.clone(),
                row: ListRow {
                    id: row.id.clone(),
                    columns: further
                        .iter()
                        .map(|(header, place)| (header.clone(), value(*place)))
                        .collect(),
                },
                group: Group {
                    district,
                    trainer,
                    batch,
                },
                extra_time,
                is_removed: false,
            };
            match member.check() {
                Ok(()) => self.file.people.push(StagedMember { member, new_trainer }),
                Err(why) => note(row.line, ("", why.to_string())),
            }
        }
        errors
    }

    /// Returns the name of a sheet that is named after a district, and has no column of districts. Fails if nothing says
    /// where its people are.
    fn sheet_district<'s>(&self, sheet: &'s MemberSheet) -> Result<Option<&'s str>, String> {
        if !sheet.headers.district.is_empty() {
            return Ok(None);
        }
        let title = sheet
            .name
            .as_deref()
            .filter(|name| self.known.district(name).is_some());
        if title.is_none() && self.own.len() != 1 {
            return Err(format!(
                "the column is missing; add it, with one of {}",
                first_few(self.own.values(), 10)
            ));
        }
        Ok(title)
    }

    fn district(&mut self, name: &str) -> Result<DistrictId, String> {
        let find = || {
            let found = match self.own.first_key_value() {
                Some((only, _)) if name.is_empty() && self.own.len() == 1 => Some(*only),
                _ => self.known.district(name),
            };
            let what = match found {
                Some(id) if self.own.contains_key(&id) => return Ok(id),
                Some(_) => format!(
                    "`{name}` is not one of the programme's districts; ask the officers to add it, or"
                ),
                None if name.is_empty() => "is empty;".to_owned(),
                None => format!("there is no district `{name}`;"),
            };
            Err(format!(
                "{what} write one of {}",
                first_few(self.own.values(), 10)
            ))
        };
        self.districts.entry(name.to_owned()).or_insert_with(find).clone()
    }

    fn trainer(&mut self, name: &str) -> Result<Trainer, String> {
        if name.is_empty() {
            return Ok((None, String::new()));
        }
        let is_full = self.trainers.len() >= TRAINERS_MAX;
        let find = || {
            if is_full {
                return Err(format!(
                    "a list has at most {TRAINERS_MAX} trainers; check that this column holds trainers"
                ));
            }
            if name.len() > NAME_BYTES_MAX {
                return Err(format!(
                    "`{name}` is too long for an account's name; shorten it, for example with an initial"
                ));
            }
            self.service.centre.read(|state| {
                let found = state
                    .trainer_named(self.programme, name)
                    .map_err(|why| why.to_string())?;
                self.file
                    .trainers
                    .extend(found.map(|id| (id, state.examiner_name(id).to_owned())));
                Ok((
                    found,
                    if found.is_some() {
                        String::new()
                    } else {
                        name.to_owned()
                    },
                ))
            })
        };
        self.trainers.entry(spelling(name)).or_insert_with(find).clone()
    }
}

/// Returns a further column's text as it is stored. Reading the result again does not change it.
fn kept(text: &str) -> String {
    cell(text).trim_end().to_owned()
}

/// Reads a row's extra time. A disability gives the usual allowance, unless a column of extra time says otherwise.
fn extra_time<'a>(headers: &'a MemberRow, row: &MemberRow) -> Result<ExtraTime, Fault<'a>> {
    let mut cells = headers.others.iter().zip(&row.others);
    let Some((header, cell)) = cells.rfind(|(header, cell)| !cell.is_empty() && is_extra_time(header)) else {
        let has_disability = !row.disability.is_empty();
        return Ok(if has_disability {
            ExtraTime::Permille(DISABILITY_PERMILLE)
        } else {
            ExtraTime::None
        });
    };
    match class_file::extra_time(header, cell) {
        Some((Some(minutes @ 1..=EXTRA_MINUTES_MAX), _)) => Ok(ExtraTime::Minutes(minutes)),
        Some((None, Some(share @ 1..=1000))) => Ok(ExtraTime::Permille(share)),
        Some((None | Some(0), None | Some(0))) => Ok(ExtraTime::None),
        _ => Err((
            header.as_str(),
            format!(
                "write minutes up to {EXTRA_MINUTES_MAX}, such as 20, or a share up to 100%, such as 25%"
            ),
        )),
    }
}
