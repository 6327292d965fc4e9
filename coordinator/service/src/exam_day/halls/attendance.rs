//! A sitting's attendance by candidate: where the halls' attendance records disagree with who began the exam, and what
//! was corrected at the door.

use std::collections::BTreeMap;

use import::spreadsheet;
use ops_api::{
    Permission,
    exam_day::halls::{Attendance, AttendanceRow, CorrectionRow, Door, ExportAttendance, GetAttendance},
};
use protocol::{
    choices,
    hall::{DoorCase, Progress, TimeParts},
    ids::{CandidateId, DistrictId, SittingId},
};
use state::State;

use super::reports;
use crate::{
    Caller, Handler, Service, ServiceError,
    attempt_counts::Census,
    attempt_scan, blocking,
    query::{
        CANDIDATES_AT_ONCE, district_name,
        halls::{Corrections, door},
    },
};

/// The maximum number of rows in each list of the attendance report. The CSV export includes everybody.
const LISTED_MAX: usize = 1_000;

const COLUMNS: [&str; 13] = [
    "number",
    "name",
    "district",
    "venue",
    "hall",
    "seat",
    "medium",
    "electives",
    "marked",
    "began",
    "remark",
    "corrected",
    "time",
];

struct Attendee {
    id: CandidateId,
    district: DistrictId,
    is_present: Option<bool>,
    /// The breakdown of the candidate's time, or `None` if they did not begin.
    time: Option<TimeParts>,
    door: Option<Door>,
}

impl Handler for GetAttendance {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, all, corrections) = attendees(&service, &caller, self.sitting).await?;
        let unchecked = all
            .iter()
            .filter(|one| matches!(one.door, Some(Door::BegunAbsent | Door::BegunUnmarked)));
        let corrected = all.iter().filter(|one| corrections.has(one.id));
        Ok(service.centre.read(|state| {
            let row = |one: &Attendee| {
                let (seat, _) = corrections.apply(state, one.id, one.district);
                AttendanceRow {
                    number: one.id,
                    name: state
                        .person(sitting, one.id)
                        .map_or("", |person| person.name)
                        .to_owned(),
                    district: district_name(state, one.district),
                    hall: seat.hall.to_string(),
                    seat: seat.label,
                    door: one.door,
                }
            };
            let correction = |one| CorrectionRow {
                candidate: row(one),
                changes: corrections.changes(state, one.id, one.district),
                entries: corrections.entries(one.id),
            };
            Attendance {
                unchecked_count: unchecked.clone().count() as u64,
                unchecked: unchecked.take(LISTED_MAX).map(row).collect(),
                corrected_count: corrected.clone().count() as u64,
                corrected: corrected.take(LISTED_MAX).map(correction).collect(),
            }
        }))
    }
}

impl Handler for ExportAttendance {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, all, corrections) = attendees(&service, &caller, self.sitting).await?;
        let header = spreadsheet::rows([COLUMNS.to_vec()]).map_err(ServiceError::fault)?;
        let rows = blocking::split(all, CANDIDATES_AT_ONCE).map(move |some| {
            let rows = |state: &State| {
                some.iter()
                    .map(|one| cells(state, sitting, one, &corrections))
                    .collect()
            };
            Ok(service.centre.read(rows))
        });
        Ok(blocking::table(header, rows))
    }
}

/// Returns the original sitting, its candidates in the caller's districts, and the corrections made at the door.
async fn attendees(
    service: &Service,
    caller: &Caller,
    sitting: SittingId,
) -> Result<(SittingId, Vec<Attendee>, Corrections), ServiceError> {
    let (scope, now) = (caller.scope(Permission::Candidates), service.now());
    let original = service.centre.read(|state| state.original_of(sitting).cloned())?;
    let census = Census::of(service, &original).await?;
    let (halls, corrections) = (
        census.halls(service, &original).await?,
        service.centre.read(|state| Corrections::of(state, original.id)),
    );
    let halls = service
        .centre
        .read(|state| reports::corrected(state, &halls, &corrections));
    let marking = halls
        .iter()
        .filter(|roll| reports::takes_attendance(roll, &census.stages));
    let in_marking_halls: state::RoaringBitmap = marking.flat_map(|roll| &roll.candidates).collect();
    let (mut found, mut districts) = (Vec::new(), BTreeMap::new());
    attempt_scan::visit(service, &original, |state, sitter| {
        if !scope.sees(sitter.district) {
            return;
        }
        let (amended, board, is_closed) = districts.entry(sitter.site).or_insert_with(|| {
            let amendment = state.terms(&original, sitter.site).amendment;
            let is_closed = state.closed_at(&original, sitter.site, now).is_some();
            (amendment.apply(&original), amendment.time, is_closed)
        });
        let time = sitter.begun.map(|(_, attempt)| {
            let extra_permille = state
                .entrant(original.exam(), sitter.id)
                .map_or(0, |one| one.extra_permille);
            TimeParts::of(amended, *board, extra_permille, Some(&attempt.get()))
        });
        let progress = match (time, *is_closed) {
            (Some(_), _) => Progress::Begun,
            (None, true) => Progress::Missed,
            (None, false) => Progress::Waiting,
        };
        let one = Attendee {
            id: sitter.id,
            district: sitter.district,
            is_present: sitter.is_present,
            time,
            door: DoorCase::of(sitter.is_present, progress, || {
                in_marking_halls.contains(sitter.id.0)
            })
            .map(door),
        };
        found.push(one);
    })
    .await?;
    Ok((original.id, found, corrections))
}

fn cells(state: &State, sitting: SittingId, one: &Attendee, corrections: &Corrections) -> Vec<String> {
    let (seat, chosen) = corrections.apply(state, one.id, one.district);
    vec![
        one.id.to_string(),
        state
            .person(sitting, one.id)
            .map_or("", |person| person.name)
            .to_owned(),
        district_name(state, one.district),
        seat.hall.centre,
        seat.hall.name,
        seat.label,
        chosen.medium,
        choices::listed(&chosen.electives),
        one.is_present
            .map_or("", |is| if is { "present" } else { "absent" })
            .to_owned(),
        if one.time.is_some() { "yes" } else { "no" }.to_owned(),
        one.door.map_or_default(|door| door.to_string()),
        corrections.changes(state, one.id, one.district).join("; "),
        one.time.map_or_default(|time| time.to_string()),
    ]
}
