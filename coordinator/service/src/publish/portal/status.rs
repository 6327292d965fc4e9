//! Compares the files that a portal reports with those that it should have.

use std::collections::BTreeMap;

use ops_api::publish::portal::{PortalFileRow, PortalFileState, PortalRow};
use portal_format::{ExamFile, FileName, signed_file::Revision, wire::Status};
use protocol::{exam::ExamId, time::Instant};
use state::{State, portal::Portal};

use super::{files, lost_publications};
use crate::{
    Service,
    publish::portal_client::{Client, PortalError, quoted},
};

/// The largest clock difference that is tolerated. Publications go live and objections close by the portal's clock.
const CLOCK_ERROR_MS_MAX: u64 = 60_000;

/// Compares a portal's revision of a file with the centre's. `wanted` is `None` if the centre has no such file.
pub(super) fn file_state(status: &Status, name: &FileName, wanted: Option<Revision>) -> PortalFileState {
    let is_publication = matches!(name, FileName::Exam(_, ExamFile::Publication(_)));
    match (status.files.get(name), wanted) {
        (Some(held), Some(wanted)) if *held == wanted => PortalFileState::Held,
        (Some(held), Some(wanted)) if *held > wanted || is_publication => PortalFileState::Ahead,
        (_, None) => PortalFileState::Ahead,
        _ if status.refused.contains_key(name) => PortalFileState::Refused,
        _ => PortalFileState::Sending,
    }
}

/// Returns the exams whose objections on the portal have changed since the last collection, each with the portal's
/// current cursor.
pub(super) fn uncollected(state: &State, url: &str, status: &Status) -> Vec<(String, String)> {
    let is_new = |(name, cursor): &(&String, &String)| {
        let exam = ExamId::of(name);
        state.exam(exam).is_some() && state.objections_cursor(url, exam) != Some(cursor)
    };
    status
        .objections
        .iter()
        .filter(is_new)
        .map(|(name, cursor)| (name.clone(), cursor.clone()))
        .collect()
}

/// Returns the row for a portal that was not queried, or did not respond.
pub(super) fn silent_row(portal: &Portal, problem: Option<String>) -> PortalRow {
    PortalRow {
        url: portal.url.clone(),
        is_offline: portal.is_offline,
        takes_objections: portal.takes_objections,
        version: None,
        is_current: false,
        files: Vec::new(),
        uncollected: Vec::new(),
        problems: Vec::from_iter(problem),
    }
}

pub(super) async fn ask(
    service: &Service,
    portal: &Portal,
    client: Result<&Client, &PortalError>,
) -> PortalRow {
    let said = match client {
        Ok(client) => client.status().await,
        Err(error) => return silent_row(portal, Some(error.to_string())),
    };
    let versions = || {
        service
            .caches
            .portal_versions
            .lock()
            .unwrap_or_else(std::sync::PoisonError::into_inner)
    };
    match &said {
        Ok(_) => drop(versions().remove(&portal.url)),
        Err(PortalError::OtherVersion(version)) => {
            drop(versions().insert(portal.url.clone(), version.clone()));
        }
        Err(_) => {}
    }
    match said {
        Ok(said) => {
            lost_publications::note(service, portal, &said).await;
            service
                .centre
                .read(|state| row(state, portal, &said, service.now()))
        }
        Err(why) => silent_row(portal, Some(why.to_string())),
    }
}

fn row(state: &State, portal: &Portal, status: &Status, now: Instant) -> PortalRow {
    let wanted = files::wanted(state);
    let all: BTreeMap<_, _> = status.files.iter().chain(&wanted).collect();
    let (mut rows, mut problems) = (Vec::new(), Vec::new());
    for (name, revision) in all {
        let found = file_state(status, name, wanted.get(name).copied());
        let held = status.files.get(name);
        match held.and_then(|held| lost_publications::conflict(state, name, *held)) {
            Some(why) => problems.push(format!("it has {why}")),
            None if are_codes_unknown(state, name, &wanted) => {}
            None => problems.extend(problem(status, name, found)),
        }
        rows.push(PortalFileRow {
            file: files::shown(name, *revision),
            state: found,
        });
    }
    let error_ms = status.now.abs_diff(now.0);
    if error_ms > CLOCK_ERROR_MS_MAX {
        problems.push(format!(
            "its clock differs from the main server's by {} seconds; set it",
            error_ms / 1000
        ));
    }
    if status.is_disk_full {
        problems.push("its disk is full, so it takes no objections and no files; make room there".into());
    }
    let (count, newest) = state.shown_tests();
    let tests = status.tests.as_ref();
    if tests.is_some_and(|held| held.newest > newest.0) {
        problems.push(
            "it has newer marks of tests than this main server; show the last tests' marks again".into(),
        );
    }
    let has_tests = tests.is_none_or(|held| held.count >= count && held.newest == newest.0);
    let uncollected: Vec<_> = uncollected(state, &portal.url, status)
        .into_iter()
        .map(|(name, _)| name)
        .collect();
    PortalRow {
        version: Some(quoted(&status.version)),
        is_current: has_tests
            && uncollected.is_empty()
            && rows.iter().all(|one| one.state == PortalFileState::Held),
        files: rows,
        uncollected,
        problems,
        ..silent_row(portal, None)
    }
}

/// Whether `name` is a file of codes that cannot be compared yet, because the closing or the schedule that it belongs to
/// is lost. The exam's other files report that.
fn are_codes_unknown(state: &State, name: &FileName, wanted: &BTreeMap<FileName, Revision>) -> bool {
    matches!(name, FileName::Exam(exam, ExamFile::Codes)
        if !wanted.contains_key(name) || state.lost_edition(ExamId::of(exam)).is_some())
}

fn problem(status: &Status, name: &FileName, state: PortalFileState) -> Option<String> {
    let ahead = match name {
        FileName::Board => {
            "a newer file of the board than this main server, which has its name, addresses and notices; post any notice again that only the portal shows, and save the board's details again".to_owned()
        }
        FileName::Completions(programme) => {
            format!(
                "newer certificates of programme {programme} than this main server; set its rule again if that is lost, show its lost marks again, and confirm its lost withdrawals again"
            )
        }
        FileName::Exam(exam, ExamFile::Codes) => {
            format!(
                "newer access codes for exam {exam} than this main server; give those candidates a new code again"
            )
        }
        FileName::Exam(exam, ExamFile::Schedule) => {
            format!(
                "a newer schedule of exam {exam} than this main server; answer its objections and schedule its publications again"
            )
        }
        FileName::Exam(exam, ExamFile::Marks) | FileName::Test(exam, _) => {
            format!("a file of test {exam} outside that test's folder; delete {name} there")
        }
        FileName::Exam(exam, ExamFile::Publication(number)) => {
            format!(
                "a publication {number} of exam {exam} that this main server has not scheduled; take that one back, and schedule it"
            )
        }
    };
    match state {
        PortalFileState::Held | PortalFileState::Sending => None,
        PortalFileState::Refused => Some(format!(
            "it refused {name}: {}",
            quoted(status.refused.get(name)?)
        )),
        PortalFileState::Ahead => Some(format!("it has {ahead}")),
    }
}
