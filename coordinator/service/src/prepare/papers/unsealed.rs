//! Lets a paper's authors read it back: to keep it, to print it, or to prove that it matches the file that a second
//! setter checked. **Nobody can read a paper here before it is released, nor its answer key before its last sitting is
//! over.** The exception is a test's paper, which its owner reads at any time.

use import::exported_paper::ExportedPaper;
use ops_api::{
    Document, KeyChange, PaperCompared, Permission,
    download::JSON,
    prepare::papers::{ComparePaper, ExportPaper, ImportPaper},
};
use papers::{KeySet, difference::differences, medium_names};
use protocol::{
    ids::{KeyVersion, PaperRef},
    paper::PaperOrder,
};
use state::{
    Command, State, SubjectCommand,
    examiners::{ExaminerId, Side},
    keys::KeyCommand,
};

use super::{
    answer_key,
    publish::{self, read_parts},
};
use crate::{
    Caller, Handler, Remedy, Service, ServiceError, blocking,
    lookup::{self, paper_ref, unknown_paper},
    verdicts,
};

const FIRST_KEY: KeyVersion = KeyVersion(1);

/// Returns the placeholder that a key correction's preview shows while the key is still sealed.
pub(crate) fn sealed_key_placeholder() -> KeyChange {
    KeyChange {
        what: "the answer key".to_owned(),
        question: String::new(),
        before: "not shown before the paper's last sitting is over".to_owned(),
        after: "as the file says".to_owned(),
    }
}

/// Exports a released paper as a file that can be imported again. Its latest answer key is included once that may be
/// read.
impl Handler for ExportPaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        let version = service.centre.read(|state| Some(state.paper(paper)?.key_version));
        let version = version.ok_or_else(|| unknown_paper(paper))?;
        if service.centre.read(|state| is_own(state, &caller, paper)) {
            return export_with_key(service, paper).await;
        }
        let (is_released, is_withdrawn) = service
            .centre
            .read(|state| (state.is_released(paper), state.withdrawal(paper).is_some()));
        if !is_released {
            let why = if is_withdrawn {
                "was withdrawn before its release"
            } else {
                "is not released"
            };
            return Err(ServiceError::conflict(format!(
                "paper {paper} {why}, and nobody reads it before that; compare it with the file instead"
            ))
            .remedy(Remedy::ComparePaper));
        }
        let is_open = verdicts::is_open(&service, &caller, paper).await?;
        let work = move || {
            let set = (is_open && verdicts::is_over(&service, paper))
                .then(|| answer_key::set_of_version(&service, paper, version))
                .transpose()?;
            export(&service, paper, set)
        };
        blocking::run(work).await?
    }
}

/// Whether the caller owns a test's paper or a bank for tests.
pub(crate) fn is_own(state: &State, caller: &Caller, paper: PaperRef) -> bool {
    match lookup::test_owner(state, caller) {
        Some(ExaminerId::OFFICER) => {
            caller.has(Permission::Officers)
                && state.side_of_paper(paper) == Side::Examiner(ExaminerId::OFFICER)
        }
        Some(examiner) => state.has_paper(examiner, paper),
        None => false,
    }
}

/// Exports a paper with its newest key. The caller has checked who asks.
pub(crate) async fn export_with_key(service: Service, paper: PaperRef) -> Result<Document, ServiceError> {
    blocking::run(move || export(&service, paper, Some(answer_key::newest(&service, paper)?))).await?
}

fn export(service: &Service, paper: PaperRef, set: Option<KeySet>) -> Result<Document, ServiceError> {
    let mediums = set.iter().flat_map(KeySet::corrected_mediums);
    let mediums = mediums.map(str::to_owned).collect();
    let mut exported = ExportedPaper::new(publish::opened(service, paper)?, set.map(|set| set.common));
    exported.corrected_mediums = mediums;
    let json = serde_json::to_vec(&exported).map_err(ServiceError::fault)?;
    Ok(Document::new(JSON, json))
}

/// Compares the sealed paper, as it was published, with a file. It reports which questions differ, but none of their
/// content.
impl Handler for ComparePaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        verdicts::require_not_secret_draw(&service, paper)?;
        let import = ImportPaper {
            for_test: None,
            // The file is not published, so any title will do.
            title: Some("compared".to_owned()),
            partial: self.partial,
            version_of: None,
            format: self.format,
            language: self.language,
            keep_order: self.keep_order,
            penalty: self.penalty,
            columns: self.columns,
            key_from_emphasis: self.key_from_emphasis,
            body: self.body,
        };
        let (mut parts, _) = blocking::run(move || read_parts(&import)).await??;
        let mut file = parts
            .pop()
            .filter(|_| parts.is_empty())
            .ok_or_else(|| {
                ServiceError::bad_request("the file has more than 1,000 questions, so it is no single paper")
            })?
            .imported;
        // The comparison could confirm a guess at the answer key, so it is audited and rate-limited.
        service
            .propose(
                &caller,
                Command::Subject(SubjectCommand::Keys(KeyCommand::Compare(paper))),
            )
            .await?;
        let work = move || {
            let sealed = publish::opened(&service, paper)?;
            let side = service.centre.read(|state| state.side_of_paper(paper));
            if side != Side::Board && sealed.order == PaperOrder::Sections {
                file.paper.keep_sections_together();
            }
            let version = service.centre.read(|state| Some(state.paper(paper)?.key_version));
            let with = |version| {
                let key = answer_key::of_version(&service, paper, version)?;
                Ok::<_, ServiceError>(differences((&sealed, &key), (&file.paper, &file.key)))
            };
            let mut differences = with(FIRST_KEY)?;
            let mut remark = String::new();
            if let Some(version) = version.filter(|version| *version != FIRST_KEY) {
                let with_corrected = with(version)?;
                remark = if with_corrected.len() < differences.len() {
                    differences = with_corrected;
                    format!("the answer key is the corrected one, version {version}")
                } else {
                    format!(
                        "the answer key was corrected since; it was compared as it was published, and version {version} counts"
                    )
                };
                let mediums =
                    medium_names(answer_key::set_of_version(&service, paper, version)?.corrected_mediums());
                if !mediums.is_empty() {
                    remark = format!("{remark}; its key corrections for {mediums} alone were not compared");
                }
            }
            Ok::<_, ServiceError>(PaperCompared {
                paper: paper.to_string(),
                differences,
                remark,
            })
        };
        blocking::run(work).await?
    }
}
