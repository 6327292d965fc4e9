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
use protocol::{exam::ExamId, ids::CandidateId};
use state::State;

use crate::{Caller, Handler, Service, ServiceError, blocking, publish::results};

/// The number of candidates that are read while holding the state's lock.
const READ_AT_ONCE: usize = 256;

impl Handler for ListPortalFiles {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service
            .centre
            .read(wanted)
            .iter()
            .map(|(name, revision)| shown(name, *revision))
            .collect())
    }
}

impl Handler for ExportPortalFile {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let name = self
            .file
            .parse()
            .ok()
            .filter(|name| service.centre.read(wanted).contains_key(name));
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

/// Returns the files that portals should have, with their revisions. A publication that is not scheduled is omitted, so
/// it never leaves the centre.
pub(super) fn wanted(state: &State) -> BTreeMap<FileName, Revision> {
    let mut all = BTreeMap::from([(FileName::Board, state.board_revision().0)]);
    for exam in state.exams_where(|id| state.schedule_revision(id).is_some()) {
        let (id, name) = (exam.id(), |file| FileName::Exam(exam.name.clone(), file));
        let Some(revision) = state.schedule_revision(id) else {
            continue;
        };
        all.insert(name(ExamFile::Schedule), revision.0);
        all.insert(name(ExamFile::Codes), state.codes_revision(id).0);
        let scheduled = state
            .publications(id)
            .filter(|one| state.timings(id).any(|(number, _)| number == one.value.number));
        all.extend(scheduled.map(|one| {
            (
                name(ExamFile::Publication(one.value.number)),
                results::asked_at(&one.value),
            )
        }));
    }
    all
}

pub(super) fn shown(name: &FileName, revision: Revision) -> PortalFile {
    let (exam, publication) = match name {
        FileName::Board => (None, None),
        FileName::Exam(exam, ExamFile::Publication(number)) => (Some(exam.clone()), Some(*number)),
        FileName::Exam(exam, ExamFile::Codes | ExamFile::Schedule) => (Some(exam.clone()), None),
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
            FileName::Exam(exam, ExamFile::Codes) => write_codes(&service, exam, out),
            FileName::Exam(exam, ExamFile::Schedule) => write_schedule(&service, exam, out),
            FileName::Exam(exam, ExamFile::Publication(number)) => results::write_portal_file(
                &service,
                (ExamId::of(exam), *number),
                &portal_keys(&service)?,
                out,
            ),
        }?;
        file.rewind().map_err(ServiceError::fault)?;
        Ok(file)
    };
    blocking::run(work).await?
}

fn write_board(service: &Service, out: impl Write) -> Result<(), ServiceError> {
    // Read the revision first. A concurrent change then raises the revision, and the file is sent again.
    let revision = service.centre.read(State::board_revision);
    let held = service.centre.read(State::portal_board);
    let details = service.centre.read(State::board_details);
    let board = Board {
        name: if details.name.is_empty() {
            held.name
        } else {
            details.name
        },
        contact: details.contact,
        notices: held.notices,
        takes_sheet_objections: service.centre.read(State::takes_sheet_objections),
        objections_url: held
            .portals
            .into_iter()
            .find(|one| one.takes_objections)
            .map(|one| one.url),
    };
    board
        .write(out, revision.0, &service.cluster_key.board_key())
        .map_err(ServiceError::fault)
}

/// Writes an exam's file of access code hashes. The revision is read first, so a concurrent change of a code raises the
/// revision and the file is sent again.
fn write_codes(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let exam = ExamId::of(name);
    let (revision, holders) = service
        .centre
        .read(|state| (state.codes_revision(exam), state.sheet_holders(exam)));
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
    codes::write(out, (name, revision.0), keys, hashes).map_err(ServiceError::fault)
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
        state.schedule_revision(exam).unwrap_or_default()
    });
    let keys = (
        &service.cluster_key.portal_key(),
        &service.cluster_key.board_key(),
    );
    schedule::write(out, (name, revision.0), keys, (&rounds, &results)).map_err(ServiceError::fault)
}
