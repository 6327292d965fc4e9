//! Papers: imported from a file of any format, sealed under a random key, put as a blob, published.
//!
//! The plain paper, its key and its answer key exist in this process's memory while it works and nowhere else: what goes
//! into the state is the sealed paper and the two keys wrapped under the cluster key. Only a release puts the paper's key
//! into the state in the clear.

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
    csv::Imported,
    format::Format,
    paper::{self, Source},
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
use state::{Command, Outcome, Rejection, State, SubjectCommand, languages::LanguageCommand};

use crate::{Caller, Handler, Remedy, Service, ServiceError, blocking, query};

/// Somebody else may publish between our look at the next number and our proposal; then it is sealed anew.
const NUMBER_TRIES_MAX: usize = 5;

/// A paper as it goes into the state.
struct Sealed {
    bytes: Bytes,
    outline: Outline,
    wrapped_key: Vec<u8>,
    wrapped_answer_key: Vec<u8>,
}

/// The languages that a paper is complete in. They are no secret, but the state lacks those of older papers.
pub(crate) async fn languages(
    service: &Service,
    paper: PaperRef,
) -> Result<std::sync::Arc<Vec<String>>, ServiceError> {
    let worker = service.clone();
    let read = async move { Ok(blocking::run(move || opened(&worker, paper)).await??.languages) };
    // A published paper never changes.
    service.caches.languages.get(paper, (0, 0), read).await
}

impl Handler for ListPapers {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::papers))
    }
}

/// A paper with its texts. Takes a while: call it where that may be.
pub(crate) fn opened(service: &Service, paper: PaperRef) -> Result<Paper, ServiceError> {
    let key = paper_key(&service.centre, &service.cluster_key, paper)?;
    let sealed = service.centre.read(|state| state.blob(&state.paper(paper)?.blob));
    let sealed = sealed.ok_or_else(|| ServiceError::fault("the sealed paper is not held"))?;
    seal::open(&sealed, &key).map_err(ServiceError::fault)
}

impl Handler for ImportPaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.has_room()?;
        let (title, version_of) = (
            self.title.clone().unwrap_or_default(),
            self.version_of.map(PaperId),
        );
        let (imported, skipped) = blocking::run(move || read_file(&self)).await??;
        let warnings = imported.warnings.iter().cloned().map(InputError::from).collect();
        let paper = publish(
            &service,
            &caller,
            (imported.paper, imported.key.into()),
            &title,
            version_of,
        )
        .await?;
        let row = service
            .wait_until_applied(|state| {
                query::papers(state)
                    .into_iter()
                    .find(|row| row.paper == paper.to_string())
            })
            .await?;
        Ok(PaperImported {
            row,
            skipped,
            warnings,
        })
    }
}

/// Reads a file as an import would; what was left out comes with it.
pub(super) fn read_file(request: &ImportPaper) -> Result<(Imported, Vec<InputError>), ServiceError> {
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
    let partly = paper::read_with_decisions(source, &|_| None, &options, &decisions)?;
    let (mut imported, skipped) = if request.partial {
        (partly.imported, input_errors(partly.errors))
    } else {
        (partly.whole()?, Vec::new())
    };
    if let Some(kept) = kept {
        kept.keep(&mut imported);
    }
    if let Some(text) = request.penalty.as_deref().filter(|text| !text.is_empty()) {
        imported.set_penalty(
            text.parse()
                .map_err(|error| ServiceError::bad_request(format!("penalty: {error}")))?,
        );
    }
    Ok((imported, skipped))
}

/// Seals a paper under the next number, or as the next version `of` an earlier one.
pub(crate) async fn publish(
    service: &Service,
    caller: &Caller,
    (texts, keys): (Paper, KeySet),
    title: &str,
    of: Option<PaperId>,
) -> Result<PaperRef, ServiceError> {
    let electives = &keys.common.electives;
    if service
        .centre
        .read(|state| texts.items.len() > state.items_max() || !(electives.is_empty() || state.keeps_seats()))
    {
        let why = "electives, and more than 500 questions, are possible once the upgrade of the main server is finished";
        return Err(ServiceError::conflict(why).remedy(Remedy::FinishUpgrade));
    }
    let mut number = service.centre.read(|state| state.next_paper(of))?;
    for _ in 0..NUMBER_TRIES_MAX {
        let sealed = seal(
            service,
            Paper {
                paper: number,
                ..texts.clone()
            },
            keys.clone().numbered(number),
        )
        .await?;
        let blob = put_blob(service, caller, &sealed.bytes).await?;
        if !electives.is_empty() {
            service
                .propose(caller, Command::SetElectives(blob, electives.clone()))
                .await?;
        }
        if service.centre.read(State::level) >= 10 {
            let note = LanguageCommand::Note(blob, texts.languages.clone());
            service
                .propose(caller, Command::Subject(SubjectCommand::Languages(note)))
                .await?;
        }
        let command = Command::PublishPaper {
            paper: of,
            title: title.to_owned(),
            blob,
            bytes: sealed.bytes.len() as u32,
            outline: sealed.outline,
            wrapped_key: sealed.wrapped_key,
            wrapped_answer_key: sealed.wrapped_answer_key,
        };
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

async fn seal(service: &Service, texts: Paper, keys: KeySet) -> Result<Sealed, ServiceError> {
    let cluster_key = service.cluster_key.clone();
    blocking::run(move || seal_and_wrap(&cluster_key, &texts, &keys)).await?
}

fn seal_and_wrap(cluster_key: &ClusterKey, texts: &Paper, keys: &KeySet) -> Result<Sealed, ServiceError> {
    let outline = texts.outline();
    let paper = outline.paper;
    keys.common
        .check(&outline)
        .map_err(|error| ServiceError::conflict(error.to_string()))?;
    let key: [u8; 32] = rand::random();
    let bytes = seal::seal(texts, &key).map_err(|error| ServiceError::conflict(error.to_string()))?;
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

async fn put_blob(service: &Service, caller: &Caller, bytes: &Bytes) -> Result<Hash, ServiceError> {
    let hash = Hash::blake3(bytes);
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
