//! The table of a programme's marks: a row for each person, and four columns for each round.

use std::{collections::BTreeMap, iter};

use exams::fold;
use import::spreadsheet;
use ops_api::{
    Download,
    download::XLSX,
    programmes::marks::{CHOSEN_ROUNDS_MAX, ExportRoundMarks},
    publish::reports::ReportedExam,
};
use protocol::ids::CandidateId;
use results::OutOf;
use state::{State, programme_lists::Member};

use super::{
    selection::{ChosenRound, Selection},
    standings::{self, InRound, MarkStatus, Source},
};
use crate::{Caller, Handler, Service, ServiceError, blocking, query};

/// The number of people that are read while holding the state's lock.
const READ_AT_ONCE: usize = 2_000;
const PERSON_COLUMNS: [&str; 5] = ["ID", "Name", "District", "Trainer", "Batch"];

struct Person {
    /// The cells of [`PERSON_COLUMNS`].
    cells: [String; 5],
    member: Member,
    /// Their standing in each chosen round that has them.
    rounds: Vec<Option<InRound>>,
}

struct Table {
    header: Vec<String>,
    /// The folded headers of the list's further columns.
    columns: Vec<String>,
    people: Vec<Person>,
}

impl Handler for ExportRoundMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || {
            let Table {
                header,
                columns,
                people,
            } = table(&service, &caller, &self)?;
            let numbers_from = PERSON_COLUMNS.len() + columns.len();
            let rows = people.into_iter().map(move |person| person.row(&columns));
            let header: Vec<_> = header.iter().map(String::as_str).collect();
            if !self.workbook {
                let header = spreadsheet::rows([header]).map_err(ServiceError::fault)?;
                return Ok(blocking::table(header, rows.map(|row| Ok(vec![row]))));
            }
            let bytes = export::sheet::table(&header, &header[numbers_from..], rows);
            Ok(Download::new(
                XLSX,
                iter::once(Ok(bytes.map_err(ServiceError::fault)?)),
            ))
        })
        .await?
    }
}

/// Blocks the thread.
fn table(service: &Service, caller: &Caller, asked: &ExportRoundMarks) -> Result<Table, ServiceError> {
    let (selection, rounds) = service.centre.read(|state| {
        let filters = (asked.districts.as_deref(), asked.trainer.as_deref());
        let selection = Selection::new(state, caller, &asked.programme, filters)?;
        let rounds = selection.rounds(state, asked.rounds.as_deref(), CHOSEN_ROUNDS_MAX)?;
        Ok::<_, ServiceError>((selection, rounds))
    })?;
    if rounds.is_empty() {
        return Err(ServiceError::conflict(
            "no round has marks yet; they come when its first test is closed",
        ));
    }
    let (mut people, mut titles) = (selected(service, &selection), Vec::new());
    for ChosenRound { row, mut tests } in rounds {
        // People who have moved have their earlier marks in the tests of other groups.
        tests.retain(|(_, exam)| {
            service.centre.read(|state| {
                let mut listed = state.registered_after(*exam, CandidateId(0));
                listed.any(|id| people.contains_key(&id))
            })
        });
        let mut all = standings::best_in(service, tests, Source::Present)?;
        for (id, person) in &mut people {
            person.rounds.push(all.remove(id));
        }
        titles.push(row);
    }
    let mut people: Vec<_> = people.into_values().filter(Person::has_row).collect();
    people.sort_by(|one, other| one.order().cmp(&other.order()));
    let (mut header, mut columns) = (PERSON_COLUMNS.map(str::to_owned).to_vec(), Vec::new());
    for (name, _) in people.iter().flat_map(|one| &one.member.row.columns) {
        if !header[PERSON_COLUMNS.len()..].contains(name) && !columns.contains(&fold(name)) {
            columns.push(fold(name));
            header.push(name.clone());
        }
    }
    header.extend(marks_header(&titles));
    Ok(Table {
        header,
        columns,
        people,
    })
}

/// Returns the people whom the list now has in a selected group, including removed ones.
fn selected(service: &Service, selection: &Selection) -> BTreeMap<CandidateId, Person> {
    let (mut all, mut next) = (BTreeMap::new(), Some(CandidateId(0)));
    while let Some(first) = next {
        service.centre.read(|state| {
            let mut members = state.members_from(selection.programme, first);
            let some = members.by_ref().take(READ_AT_ONCE);
            let own = some.filter(|(_, member)| selection.has_group(&member.group));
            all.extend(own.map(|(id, member)| (id, Person::new(state, member))));
            next = members.next().map(|(id, _)| id);
        });
    }
    all
}

fn marks_header(rounds: &[ReportedExam]) -> Vec<String> {
    let each = rounds.iter().flat_map(|ReportedExam { name, title, .. }| {
        [
            format!("{name}: {title}"),
            format!("{name}: out of"),
            format!("{name}: %"),
            format!("{name}: remark"),
        ]
    });
    let mut all: Vec<_> = each.map(|text| format!("Round {text}")).collect();
    if let [first, .., last] = rounds {
        all.push(format!(
            "Gain in points from round {} to {}",
            first.name, last.name
        ));
    }
    all
}

/// Returns the share of the maximum in tenths of a percent. It is rounded down, so that nobody seems to reach a mark
/// that they missed.
fn permille(marks: OutOf) -> Option<i64> {
    (marks.max.0 > 0).then(|| (marks.total.0 * 1000).div_euclid(marks.max.0))
}

fn tenths(permille: Option<i64>) -> String {
    permille.map_or_default(|permille| format!("{:.1}", permille as f64 / 10.0))
}

fn marks_of(own: Option<InRound>) -> Option<OutOf> {
    match own?.standing {
        MarkStatus::Marks(marks) => Some(marks),
        MarkStatus::Absent | MarkStatus::Awaited | MarkStatus::HeldBack => None,
    }
}

fn remark(own: InRound) -> String {
    let status = match own.standing {
        MarkStatus::Absent => return "absent".into(),
        MarkStatus::Awaited => Some("awaited"),
        MarkStatus::HeldBack => Some("held back"),
        MarkStatus::Marks(_) => None,
    };
    let repeat = (own.round.repeat > 0).then(|| format!("in repeat {}", own.round));
    let both: Vec<_> = status.into_iter().chain(repeat.as_deref()).collect();
    match own.awaited.filter(|_| status.is_none()) {
        Some(repeat) => format!("may rise, awaited in repeat {repeat}"),
        None => both.join(" "),
    }
}

impl Person {
    fn new(state: &State, member: &Member) -> Self {
        let group = &member.group;
        Self {
            cells: [
                member.row.id.clone(),
                member.name.clone(),
                query::district_name(state, group.district),
                group
                    .trainer
                    .map_or_default(|id| state.examiner_name(id).to_owned()),
                group.batch.clone(),
            ],
            member: member.clone(),
            rounds: Vec::new(),
        }
    }

    /// Somebody who was removed from the list keeps a row only for what they have sat.
    fn has_row(&self) -> bool {
        let mut rounds = self.rounds.iter().flatten();
        !self.member.is_removed || rounds.any(|own| own.standing != MarkStatus::Absent)
    }

    /// Orders by district, trainer and batch, and then by name and ID.
    fn order(&self) -> (&[String], &str, &str) {
        (&self.cells[2..], &self.cells[1], &self.cells[0])
    }

    fn row(self, columns: &[String]) -> Vec<String> {
        let mut row = self.cells.to_vec();
        let own = self.member.row.columns.into_iter();
        let mut own: BTreeMap<_, _> = own.map(|(name, value)| (fold(&name), value)).collect();
        row.extend(columns.iter().map(|name| own.remove(name).unwrap_or_default()));
        let missing = if self.member.is_removed {
            "removed from the list"
        } else {
            "not in this round"
        };
        for own in &self.rounds {
            let marks = marks_of(*own);
            row.extend([
                marks.map_or_default(|marks| marks.total.to_string()),
                marks.map_or_default(|marks| marks.max.to_string()),
                tenths(marks.and_then(permille)),
                own.map_or_else(|| missing.into(), remark),
            ]);
        }
        if let [first, .., last] = self.rounds[..] {
            let [before, after] = [first, last].map(|own| marks_of(own).and_then(permille));
            row.push(tenths(after.zip(before).map(|(after, before)| after - before)));
        }
        row
    }
}
