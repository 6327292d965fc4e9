//! Lists the files that every portal should have, and generates them. None is stored: any coordinator generates a file
//! from the state when it is needed.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{BufWriter, Read as _, Seek as _, Write},
};

use ops_api::{
    Download,
    download::BINARY,
    publish::portal::{ExportPortalFile, ListPortalFiles, PortalFile},
};
use portal_format::{
    ExamFile, FileName, PortalKeys,
    board::Board,
    codes,
    schedule::{self, ResultAnswers, Round},
    signed_file::Revision,
    wire::CHUNK_BYTES_MAX,
};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::State;

use super::completion_file;
use crate::{Caller, Handler, Service, ServiceError, blocking, publish::results};

/// The number of candidates that are read while holding the state's lock.
const READ_AT_ONCE: usize = 256;

impl Handler for ListPortalFiles {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        service.centre.read(require_approved)?;
        let mut all = service.centre.read(wanted);
        let tests: Vec<_> = service
            .centre
            .read(|state| state.tests_revised_after(Instant(0)).collect());
        for (_, exam) in tests {
            all.extend(service.centre.read(|state| of_test(state, exam)));
        }
        Ok(all
            .iter()
            .map(|(name, revision)| shown(name, *revision))
            .collect())
    }
}

impl Handler for ExportPortalFile {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        service.centre.read(require_approved)?;
        let name = self
            .file
            .parse()
            .ok()
            .filter(|name| service.centre.read(|state| is_wanted(state, name)));
        let name = name.ok_or_else(|| {
            ServiceError::not_found(format!("the portals get no file {}", self.file.escape_debug()))
        })?;
        let permit = service.upload_permit()?;
        let mut file = make(&service, name).await?;
        let chunks = std::iter::from_fn(move || {
            let _held = &permit;
            let mut chunk = Vec::new();
            match (&mut file).take(CHUNK_BYTES_MAX as u64).read_to_end(&mut chunk) {
                Ok(0) => None,
                Ok(_) => Some(Ok(chunk)),
                Err(error) => Some(Err(error.into())),
            }
        });
        Ok(Download::new(BINARY, chunks))
    }
}

/// Refuses an export that may be meant for a portal that officers have not approved. A USB drive names no portal, so
/// that is so while such a portal has no line, or is the only kind.
fn require_approved(state: &State) -> Result<(), ServiceError> {
    let portals = state.portal_board().portals;
    let (served, waiting): (Vec<_>, Vec<_>) = portals.iter().partition(|one| state.may_serve(one));
    let why = match waiting.iter().find(|one| one.is_offline || served.is_empty()) {
        Some(one) => format!(
            "the portal {} gets nothing until officers approve the link to it; approve that, or remove the portal",
            one.url
        ),
        None if served.is_empty() => "there is no portal; invite one, and approve the link to it".into(),
        None => return Ok(()),
    };
    Err(ServiceError::conflict(why))
}

/// Returns the files that portals should have, with their revisions. A publication that is not scheduled is omitted, so
/// it never leaves the centre. The files of tests are not among these: see [`of_test`].
pub(super) fn wanted(state: &State) -> BTreeMap<FileName, Revision> {
    let mut all = BTreeMap::from([(FileName::Board, state.board_revision().0)]);
    all.extend(completion_file::wanted(state));
    for exam in state.scheduled_exams() {
        let (id, name) = (exam.id(), |file| FileName::Exam(exam.name.clone(), file));
        let Some(revision) = state.schedule_revision(id) else {
            continue;
        };
        all.insert(name(ExamFile::Schedule), revision.0);
        all.insert(name(ExamFile::Codes), state.codes_revision(id).0);
        all.extend(publications(state, id).map(|(file, revision)| (name(file), revision)));
    }
    all
}

/// Returns a test's files in the order in which a portal must get them, which ends with its marks file. A test that is
/// not shown has none.
pub(super) fn of_test(state: &State, id: ExamId) -> BTreeMap<FileName, Revision> {
    let Some((exam, revision)) = state.exam(id).zip(state.test_revision(id)) else {
        return BTreeMap::new();
    };
    let schedule = state.timings(id).next().map(|_| ExamFile::Schedule);
    let revised = [ExamFile::Codes, ExamFile::Marks].into_iter().chain(schedule);
    let all = revised
        .map(|file| (file, revision.0))
        .chain(publications(state, id));
    all.map(|(file, revision)| (FileName::Test(exam.name.clone(), file), revision))
        .collect()
}

fn is_wanted(state: &State, name: &FileName) -> bool {
    match name {
        FileName::Test(exam, _) => of_test(state, ExamId::of(exam)).contains_key(name),
        FileName::Board | FileName::Exam(..) | FileName::Completions(_) => wanted(state).contains_key(name),
    }
}

/// Returns the files of an exam's scheduled publications, with their revisions.
fn publications(state: &State, id: ExamId) -> impl Iterator<Item = (ExamFile, Revision)> {
    let all = state.publications(id).map(|one| &one.value);
    all.filter(move |one| state.timings(id).any(|(number, _)| number == one.number))
        .map(|one| (ExamFile::Publication(one.number), results::asked_at(one)))
}

pub(super) fn shown(name: &FileName, revision: Revision) -> PortalFile {
    let (exam, publication) = match name {
        FileName::Board | FileName::Completions(_) => (None, None),
        FileName::Exam(exam, file) | FileName::Test(exam, file) => {
            let number = match file {
                ExamFile::Publication(number) => Some(*number),
                ExamFile::Codes | ExamFile::Schedule | ExamFile::Marks => None,
            };
            (Some(exam.clone()), number)
        }
    };
    PortalFile {
        name: name.to_string(),
        exam,
        publication,
        revision,
    }
}

pub(super) fn portal_keys(service: &Service) -> Result<PortalKeys, ServiceError> {
    let code_key = service.centre.read(|state| Some(state.cluster()?.code_key));
    let code_key = code_key.ok_or_else(|| ServiceError::unavailable("the main server is not founded yet"))?;
    Ok(service.cluster_key.portal_key().portal_keys(code_key))
}

/// Generates a portal file into an unnamed temporary file, and returns it rewound to the start.
pub(super) async fn make(service: &Service, name: FileName) -> Result<File, ServiceError> {
    let service = service.clone();
    let work = move || {
        let mut file = tempfile::tempfile().map_err(ServiceError::fault)?;
        let out = BufWriter::with_capacity(CHUNK_BYTES_MAX, &file);
        match &name {
            FileName::Board => write_board(&service, out),
            FileName::Completions(programme) => {
                completion_file::write(&service, programme, &portal_keys(&service)?, out)
            }
            FileName::Exam(exam, kind) | FileName::Test(exam, kind) => match kind {
                ExamFile::Codes => write_codes(&service, exam, out),
                ExamFile::Schedule => write_schedule(&service, exam, out),
                ExamFile::Marks => results::write_marks_file(&service, exam, out),
                ExamFile::Publication(number) => results::write_portal_file(
                    &service,
                    (ExamId::of(exam), *number),
                    &portal_keys(&service)?,
                    out,
                ),
            },
        }?;
        file.rewind().map_err(ServiceError::fault)?;
        Ok(file)
    };
    blocking::run(work).await?
}

fn write_board(service: &Service, out: impl Write) -> Result<(), ServiceError> {
    // Read the revision first. A concurrent change then raises the revision, and the file is sent again.
    let revision = service.centre.read(State::board_revision);
    let notices_revision = service.centre.read(State::notices_revision);
    let held = service.centre.read(State::portal_board);
    let details = service.centre.read(State::board_details);
    let taker = held.portals.into_iter().find(|one| one.takes_objections);
    let (exam_servers, district_ids) = service.centre.read(|state| {
        let listed = state.listed_exam_servers();
        let districts = state
            .districts()
            .filter(|(_, row)| listed.contains_key(&row.name));
        let ids = districts.map(|(id, row)| (row.name.clone(), id)).collect();
        (listed, ids)
    });
    let board = Board {
        name: if details.name.is_empty() {
            held.name
        } else {
            details.name
        },
        contact: details.contact,
        notices: held.notices,
        notices_revision: notices_revision.map(|at| at.0),
        zones: service.centre.read(|state| state.zone_history().to_vec()),
        exam_servers,
        district_ids,
        takes_sheet_objections: true,
        hides_objections_url: service.centre.read(State::hides_objections_url),
        objections_url: taker.map(|one| one.url),
    };
    board
        .write(out, revision.0, &service.cluster_key.board_key())
        .map_err(ServiceError::fault)
}

/// Writes an exam's file of access code hashes. The revision is read first, so a concurrent change of a code raises the
/// revision and the file is sent again.
fn write_codes(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let exam = ExamId::of(name);
    let (revision, holders) = service.centre.read(|state| {
        let revision = state
            .test_revision(exam)
            .unwrap_or_else(|| state.codes_revision(exam));
        // After a restore, the number of somebody whom a test's list lacks may be another person's.
        let mut holders = state.sheet_holders(exam);
        if state.test(exam).is_some() {
            holders.retain(|id| state.registered(exam, *id).is_some());
        }
        (revision, holders)
    });
    let hashes = holders.chunks(READ_AT_ONCE).flat_map(|some| {
        service.centre.read(|state| {
            some.iter()
                .filter_map(|id| Some((*id, state.code_hash(*id)?)))
                .collect::<Vec<_>>()
        })
    });
    let keys = (
        &service.cluster_key.portal_key(),
        &portal_keys(service)?,
        &service.cluster_key.board_key(),
    );
    let lineage = service.centre.read(|state| lineage(state, exam));
    codes::write(out, (name, revision.0), keys, hashes, &lineage).map_err(ServiceError::fault)
}

/// Returns what [`codes::Codes::lineage`] reads.
fn lineage(state: &State, exam: ExamId) -> Vec<Revision> {
    if state.test(exam).is_none() {
        return Vec::new();
    }
    let closed = state.editions(exam).next().map(|row| row.edition.at.0);
    let published = state.publications(exam).map(|one| results::asked_at(&one.value));
    closed.into_iter().chain(published).collect()
}

fn write_schedule(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let exam = ExamId::of(name);
    let (mut rounds, mut results) = (BTreeMap::new(), BTreeMap::<CandidateId, ResultAnswers>::new());
    let revision = service.centre.read(|state| {
        for (number, timing) in state.timings(exam) {
            let mut answers = BTreeMap::<_, BTreeMap<_, _>>::new();
            for ((paper, item), one) in state.question_answers(exam, number) {
                answers
                    .entry(paper.to_string())
                    .or_default()
                    .insert(item, one.answer.for_portals());
            }
            rounds.insert(number, Round { timing, answers });
            for (id, one) in state.result_answers((exam, number), CandidateId(0)) {
                results.entry(id).or_default().insert(number, one.answer.clone());
            }
        }
        state
            .test_revision(exam)
            .or(state.schedule_revision(exam))
            .unwrap_or_default()
    });
    let keys = (
        &service.cluster_key.portal_key(),
        &service.cluster_key.board_key(),
    );
    schedule::write(out, (name, revision.0), keys, (&rounds, &results)).map_err(ServiceError::fault)
}
