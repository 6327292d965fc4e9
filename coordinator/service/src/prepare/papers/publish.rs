//! Imports a paper from a file of any supported format, seals it under a random key, stores it as a blob, and publishes
//! it.
//!
//! The plain paper, its key and its answer key exist only in this process's memory during the import. The state
//! receives the sealed paper, and the two keys wrapped under the cluster key. Only a release stores the paper's key in
//! the state in plain form.

use bytes::Bytes;
use cluster::{
    keys::{
        cluster_key::{ClusterKey, Secret},
        paper_key::paper_key,
    },
    raft::ProposeError,
};
use import::{
    KeepOrder, Options,
    bank::{self, Bank, Part},
    format::Format,
    paper::Source,
};
use ops_api::{
    InputError, PaperImported, input_errors,
    prepare::{
        paper_file,
        papers::{ImportPaper, ListPapers},
    },
};
use papers::{KeySet, seal};
use protocol::{
    hash::Hash,
    ids::{PaperId, PaperRef},
    limits::BLOB_CHUNK_BYTES,
    outline::Outline,
    paper::Paper,
};
use state::{
    Command, Outcome, Rejection, SubjectCommand,
    banks::BankCommand,
    examiners::{ExaminerCommand, Side},
    languages::LanguageCommand,
};

use super::{
    answer_key,
    corrections::Corrections,
    sides,
    tags::{self, Notes},
};
use crate::{Caller, Handler, Service, ServiceError, blocking, query};

/// The maximum number of attempts to publish a paper. Another coordinator may take the next number between the lookup
/// and the proposal, and the paper is then sealed again.
const NUMBER_TRIES_MAX: usize = 5;

#[derive(Clone, Default)]
pub(crate) struct Sealing {
    /// The title under which staff see the paper.
    pub(crate) title: String,
    pub(crate) version_of: Option<PaperId>,
    pub(crate) notes: Notes,
    pub(crate) hand: Option<Hand>,
    /// Whose the paper is. An examiner's paper is always her own, and a drawn paper goes with its draw.
    pub(crate) side: Side,
}

/// Identifies a paper that was drawn from a question bank: the draw's number, and the paper's index in that draw.
#[derive(Clone, Copy)]
pub(crate) struct Hand {
    pub(crate) draw: u32,
    pub(crate) place: u16,
    /// The size to which all papers of the draw are padded.
    pub(crate) gzip_bytes: usize,
}

/// A sealed paper with its wrapped keys, as the state stores them.
struct Sealed {
    bytes: Bytes,
    outline: Outline,
    wrapped_key: Vec<u8>,
    wrapped_answer_key: Vec<u8>,
}

/// Returns the languages in which a paper is complete. They are not secret, but the state does not record them for
/// older papers, so the paper is decrypted.
pub(crate) async fn languages(
    service: &Service,
    paper: PaperRef,
) -> Result<std::sync::Arc<Vec<String>>, ServiceError> {
    let worker = service.clone();
    let read = async move { Ok(blocking::run(move || opened(&worker, paper)).await??.languages) };
    // The cache version is constant, because a published paper never changes.
    service.caches.languages.get(paper, (0, 0), read).await
}

impl Handler for ListPapers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(|state| {
            let listed = query::Listed::new(state, &caller);
            let recent = query::Recent::new(state, listed, service.now());
            query::papers(state, |paper| {
                let is_replaced = state.side_of_paper(paper) != Side::Board
                    && state
                        .test_bank_of(paper)
                        .is_some_and(|bank| bank.former.contains(&paper));
                let is_copy = state.source_of_copy(paper).is_some();
                listed.has_paper(paper)
                    && !is_replaced
                    && !is_copy
                    && (!self.recent || recent.has_paper(paper))
            })
        }))
    }
}

/// Decrypts a paper. This is slow, so call it on a thread that may block.
pub(crate) fn opened(service: &Service, paper: PaperRef) -> Result<Paper, ServiceError> {
    let key = paper_key(&service.centre, &service.cluster_key, paper)?;
    let sealed = service.centre.read(|state| state.blob(&state.paper(paper)?.blob));
    let sealed = sealed.ok_or_else(|| ServiceError::fault("the sealed paper is not held"))?;
    seal::open(&sealed, &key).map_err(ServiceError::fault)
}

/// Seals a file as one paper, or as several if it has more than 1,000 questions. `check` may refuse the file, or warn of it.
pub(crate) async fn import(
    service: &Service,
    caller: &Caller,
    file: ImportPaper,
    side: Side,
    check: impl FnOnce(&[Part]) -> Result<Vec<InputError>, ServiceError> + Send + 'static,
) -> Result<PaperImported, ServiceError> {
    service.has_room()?;
    let (title, version_of) = (
        file.title.clone().unwrap_or_default(),
        file.version_of.map(PaperId),
    );
    let read = move || {
        let (parts, skipped) = read_parts(&file)?;
        Ok::<_, ServiceError>((check(&parts)?, parts, skipped))
    };
    let (mut warnings, parts, skipped) = blocking::run(read).await??;
    let (count, mut sealed) = (parts.len(), Vec::new());
    if count > 1 && version_of.is_some() {
        return Err(ServiceError::bad_request(
            "a file of more than 1,000 questions is a bank, and cannot be a version of a paper",
        ));
    }
    let mut explained = 0;
    for (place, part) in (1..).zip(parts) {
        let imported = part.imported;
        explained += part.explanations.len();
        warnings.extend(imported.warnings.into_iter().map(InputError::from));
        let title = if count > 1 {
            format!("{title}, part {place} of {count}")
        } else {
            title.clone()
        };
        let sealing = Sealing {
            title,
            version_of,
            notes: Notes::new(part.tags, part.explanations, &imported.key),
            hand: None,
            side,
        };
        sealed.push(publish(service, caller, (imported.paper, imported.key.into()), &sealing).await?);
    }
    let mut further = service
        .wait_until_applied(|state| {
            let rows = query::papers(state, |paper| sealed.contains(&paper));
            (rows.len() == count).then_some(rows)
        })
        .await?;
    if side != Side::Board && explained > 0 {
        let worker = service.clone();
        warnings.extend(blocking::run(move || lost_explanations(&worker, &sealed, explained)).await??);
    }
    Ok(PaperImported {
        row: further.remove(0),
        further,
        skipped,
        warnings,
    })
}

/// Warns if fewer explanations were stored with the `sealed` papers than their file has. Blocks the thread.
fn lost_explanations(
    service: &Service,
    sealed: &[PaperRef],
    in_file: usize,
) -> Result<Option<InputError>, ServiceError> {
    let mut kept = 0;
    for paper in sealed {
        kept += Notes::read(service, *paper)?.explanations.len();
    }
    Ok((kept < in_file).then(|| InputError {
        line: 0,
        column: String::new(),
        problem: format!(
            "the explanations are too long together, so only {kept} of {in_file} are kept; shorten them"
        ),
    }))
}

/// Seals the questions of `source` as a new paper or version, with its newest key and its notes, and waits until that is
/// applied here. The board gets no copy of a test's paper, and an examiner none of the board's.
pub(crate) async fn copy(
    service: &Service,
    caller: &Caller,
    source: PaperRef,
    sealing: &Sealing,
) -> Result<PaperRef, ServiceError> {
    copy_with_keys(service, caller, (source, Corrections::default()), sealing).await
}

/// Like [`copy`], except that the copy has these corrections.
pub(crate) async fn copy_with_keys(
    service: &Service,
    caller: &Caller,
    (source, corrected): (PaperRef, Corrections),
    sealing: &Sealing,
) -> Result<PaperRef, ServiceError> {
    let side = service
        .centre
        .read(|state| sides::of_copy(state, caller, source, sealing.side))?;
    service.has_room()?;
    let worker = service.clone();
    let read = move || {
        let content = (opened(&worker, source)?, answer_key::newest(&worker, source)?);
        Ok::<_, ServiceError>((content, Notes::read(&worker, source)?))
    };
    let (mut content, mut notes) = blocking::run(read).await??;
    corrected.apply(&mut content, &mut notes);
    let sealing = Sealing {
        notes,
        side,
        ..sealing.clone()
    };
    let paper = publish(service, caller, content, &sealing).await?;
    if service.centre.read(|state| state.is_from_shared_bank(source)) {
        let note = SubjectCommand::ShownMarks(state::shown_marks::ShownMarksCommand::NoteSharedCopy(paper));
        service
            .centre
            .propose(&caller.audit_name(), Command::Subject(note))
            .await?;
    }
    service
        .wait_until_applied(|state| state.paper(paper).map(|_| paper))
        .await
}

/// Parses a paper file as an import does. Returns its parts, and the errors of whatever was skipped. There are several
/// parts only if the file is too long for one paper.
pub(crate) fn read_parts(request: &ImportPaper) -> Result<(Vec<Part>, Vec<InputError>), ServiceError> {
    let (format, bytes, decisions) =
        paper_file::split(request.format.as_deref().unwrap_or_default(), &request.body.0)
            .map_err(|error| ServiceError::bad_request(format!("decisions: {error}")))?;
    let format = match format {
        "" => Format::Csv,
        name => name
            .parse()
            .map_err(|error| ServiceError::bad_request(format!("format: {error}")))?,
    };
    let source = Source {
        name: "",
        bytes,
        format: Some(format),
        language: request.language.as_deref().unwrap_or("en"),
        title: request.title.as_deref().unwrap_or_default(),
    };
    let kept: Option<KeepOrder> = match request.keep_order.as_deref() {
        None | Some("") => None,
        Some(word) => Some(
            word.parse()
                .map_err(|error| ServiceError::bad_request(format!("keep_order: {error}")))?,
        ),
    };
    let columns = request.columns.as_deref().unwrap_or_default().parse();
    let options = Options {
        key_from_emphasis: request.key_from_emphasis.unwrap_or_default(),
        columns: columns.map_err(|error| ServiceError::bad_request(format!("columns: {error}")))?,
    };
    let Bank {
        mut parts, errors, ..
    } = bank::read(source, &options, &decisions)?;
    if !request.partial && !errors.is_empty() {
        return Err(errors.into());
    }
    for Part { imported, .. } in &mut parts {
        if let Some(kept) = kept {
            kept.keep(imported);
        }
        if let Some(text) = request.penalty.as_deref().filter(|text| !text.is_empty()) {
            imported.set_penalty(
                text.parse()
                    .map_err(|error| ServiceError::bad_request(format!("penalty: {error}")))?,
            );
        }
    }
    Ok((parts, input_errors(errors)))
}

/// Seals and publishes a paper under the next paper number, or as the next version of an earlier paper. A test's paper
/// keeps each section's questions together.
pub(crate) async fn publish(
    service: &Service,
    caller: &Caller,
    (mut texts, keys): (Paper, KeySet),
    sealing: &Sealing,
) -> Result<PaperRef, ServiceError> {
    let side = service
        .centre
        .read(|state| sides::of_new(state, caller, sealing.version_of, sealing.side))?;
    if side != Side::Board {
        texts.keep_sections_together();
    }
    let notes = notes_to_store(service, sealing, side);
    let may_be_for_test = service
        .centre
        .read(|state| sealing.hand.map_or(side, |hand| state.side_of_draw(hand.draw)) != Side::Board);
    let _turn = service.caches.numbering_paper.lock().await;
    let mut number = service
        .centre
        .read(|state| state.next_paper(sealing.version_of))?;
    for _ in 0..NUMBER_TRIES_MAX {
        let sealed = seal(
            service,
            Paper {
                paper: number,
                ..texts.clone()
            },
            keys.clone().numbered(number),
            sealing.hand,
        )
        .await?;
        let blob = put_blob(service, caller, &sealed.bytes, side).await?;
        note_for_nodes(service, caller, blob, (&texts, &keys)).await?;
        if may_be_for_test {
            super::penalty::note(service, caller, (blob, &texts)).await?;
        }
        tags::store(service, caller, (number, blob), notes.clone()).await?;
        let mut command = Command::PublishPaper {
            paper: sealing.version_of,
            title: sealing.title.clone(),
            blob,
            bytes: sealed.bytes.len() as u32,
            outline: sealed.outline,
            wrapped_key: sealed.wrapped_key,
            wrapped_answer_key: sealed.wrapped_answer_key,
        };
        if let Some(Hand { draw, place, .. }) = sealing.hand {
            command = Command::Subject(SubjectCommand::Banks(BankCommand::Seal(
                draw,
                place,
                command.into(),
            )));
        }
        match service.centre.propose(&caller.audit_name(), command).await {
            Ok(Outcome::Paper(paper)) => return Ok(paper),
            Ok(_) => {
                return Err(ServiceError::fault(
                    "publishing a paper gave an unexpected answer",
                ));
            }
            Err(ProposeError::Rejected(Rejection::PaperRef { expected, .. })) => number = expected,
            Err(error) => return Err(error.into()),
        }
    }
    Err(ServiceError::conflict(
        "others publish papers at the same time; import it again",
    ))
}

/// Leaves the explanations out for a paper of the board, whose candidates are never shown any.
fn notes_to_store(service: &Service, sealing: &Sealing, side: Side) -> Notes {
    let side = sealing.hand.map_or(side, |hand| {
        service.centre.read(|state| state.side_of_draw(hand.draw))
    });
    let mut notes = sealing.notes.clone();
    if side == Side::Board {
        notes.explanations.clear();
    }
    notes
}

/// Records a paper's electives and languages in the state, because nodes never decrypt a paper.
async fn note_for_nodes(
    service: &Service,
    caller: &Caller,
    blob: Hash,
    (texts, keys): (&Paper, &KeySet),
) -> Result<(), ServiceError> {
    let electives = &keys.common.electives;
    if !electives.is_empty() {
        service
            .propose(caller, Command::SetElectives(blob, electives.clone()))
            .await?;
    }
    let note = LanguageCommand::Note(blob, texts.languages.clone());
    service
        .propose(caller, Command::Subject(SubjectCommand::Languages(note)))
        .await?;
    Ok(())
}

async fn seal(
    service: &Service,
    texts: Paper,
    keys: KeySet,
    hand: Option<Hand>,
) -> Result<Sealed, ServiceError> {
    let cluster_key = service.cluster_key.clone();
    blocking::run(move || seal_and_wrap(&cluster_key, &texts, &keys, hand.map_or(0, |one| one.gzip_bytes)))
        .await?
}

fn seal_and_wrap(
    cluster_key: &ClusterKey,
    texts: &Paper,
    keys: &KeySet,
    gzip_bytes: usize,
) -> Result<Sealed, ServiceError> {
    let outline = texts.outline();
    let paper = outline.paper;
    keys.common
        .check(&outline)
        .map_err(|error| ServiceError::conflict(error.to_string()))?;
    let key: [u8; 32] = rand::random();
    let bytes = seal::seal_padded(texts, &key, gzip_bytes)
        .map_err(|error| ServiceError::conflict(error.to_string()))?;
    let answer_key = keys.to_bytes().map_err(ServiceError::fault)?;
    Ok(Sealed {
        bytes: bytes.into(),
        outline,
        wrapped_key: cluster_key
            .wrap(Secret::Paper(paper), &key)
            .map_err(ServiceError::fault)?,
        wrapped_answer_key: cluster_key
            .wrap(Secret::Answers(paper), &answer_key)
            .map_err(ServiceError::fault)?,
    })
}

pub(crate) async fn put_blob(
    service: &Service,
    caller: &Caller,
    bytes: &Bytes,
    side: Side,
) -> Result<Hash, ServiceError> {
    let hash = Hash::blake3(bytes);
    if side != Side::Board {
        let own = SubjectCommand::Examiners(ExaminerCommand::OwnBlob(hash, side));
        service.propose(caller, Command::Subject(own)).await?;
    }
    let total = bytes.len() as u32;
    let mut rest = bytes.clone();
    while !rest.is_empty() {
        let offset = total - rest.len() as u32;
        let piece = rest.split_to(rest.len().min(BLOB_CHUNK_BYTES));
        service
            .propose(
                caller,
                Command::PutBlob {
                    hash,
                    offset,
                    total,
                    bytes: piece,
                },
            )
            .await?;
    }
    Ok(hash)
}
