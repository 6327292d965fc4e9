//! A file of questions that comes with a new class test. It is read at once, and sealed only when nothing can refuse the test.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use import::bank::Part;
use ops_api::{
    InputError,
    prepare::{
        papers::ImportPaper,
        test_banks::{BankSaved, SaveBank},
    },
};
use protocol::{choices::Electives, ids::PaperRef, paper::Paper};
use state::examiners::ExaminerId;

use crate::{
    Caller, Handler, Service, ServiceError, lookup,
    prepare::{
        banks::{self, Bank},
        papers::publish,
        pools::Pool,
        questions::{History, rulings},
        test_banks,
    },
};

pub(crate) struct QuestionFile {
    request: SaveBank,
    parts: Vec<Part>,
}

impl QuestionFile {
    /// Blocks the thread.
    pub(crate) fn read(request: SaveBank) -> Result<Self, ServiceError> {
        let (parts, _) = publish::read_parts(&request.import("Test"))?;
        Ok(Self { request, parts })
    }

    pub(super) fn is_one_paper(&self) -> bool {
        self.parts.len() == 1
    }

    pub(super) fn electives(&self) -> Electives {
        let each = self
            .parts
            .iter()
            .flat_map(|part| part.imported.key.electives.0.keys());
        each.cloned().collect()
    }

    /// Refuses keys that contradict the rulings of `owner`, and warns of those that they replace. Blocks the thread.
    pub(super) fn check_rulings(
        &self,
        service: &Service,
        owner: ExaminerId,
    ) -> Result<Vec<InputError>, ServiceError> {
        rulings::check_file(service, owner, &self.parts)
    }

    pub(super) fn warnings(&self) -> Vec<InputError> {
        let each = self.parts.iter().flat_map(|part| &part.imported.warnings);
        each.cloned().map(InputError::from).collect()
    }

    /// Whether `papers` have this file's questions, keys, tags and explanations. Blocks the thread.
    pub(super) fn is_sealed_as(
        &self,
        service: &Service,
        papers: &BTreeSet<PaperRef>,
    ) -> Result<bool, ServiceError> {
        test_banks::is_sealed_as(service, &self.parts, papers)
    }

    /// Whether `papers` have this file's questions, whatever their keys. Blocks the thread.
    pub(super) fn has_texts_of(
        &self,
        service: &Service,
        papers: &BTreeSet<PaperRef>,
    ) -> Result<bool, ServiceError> {
        for (part, paper) in self.parts.iter().zip(papers) {
            if !have_same_texts(&part.imported.paper, publish::opened(service, *paper)?) {
                return Ok(false);
            }
        }
        Ok(self.parts.len() == papers.len())
    }

    /// Refuses a draw that the board could not make from this file. Blocks the thread.
    pub(super) fn check_enough(&self, service: &Service, blueprint: &Blueprint) -> Result<(), ServiceError> {
        service.centre.read(|state| state.check_blueprint(blueprint))?;
        let bank = Bank::from_file(&self.parts)?;
        banks::check_enough(
            &bank,
            &History::visible(service, Pool::Board, &bank.prints)?,
            blueprint,
        )
    }

    /// Returns the request that previews the file as the caller's bank, from which `blueprint` is to be drawn.
    pub(super) fn as_bank(&self, blueprint: &Blueprint) -> Result<SaveBank, ServiceError> {
        Ok(SaveBank {
            confirmed: false,
            title: Some(self.title_or(&blueprint.title).to_owned()),
            reuse: blueprint.reuse,
            blueprint: Some(serde_json::to_string(blueprint).map_err(ServiceError::fault)?),
            ..self.request.clone()
        })
    }

    /// Seals the file as a test's one paper, or as the bank from which `blueprint` is drawn. Returns the papers, and the
    /// warnings about the file.
    pub(super) async fn seal(
        &self,
        service: &Service,
        caller: &Caller,
        title: &str,
        blueprint: Option<&Blueprint>,
    ) -> Result<(Vec<PaperRef>, Vec<InputError>), ServiceError> {
        let is_test = service
            .centre
            .read(|state| lookup::test_owner(state, caller))
            .is_some();
        let (names, warnings) = if let Some(blueprint) = blueprint.filter(|_| is_test) {
            let save = SaveBank {
                confirmed: true,
                ..self.as_bank(blueprint)?
            };
            let BankSaved { papers, warnings, .. } =
                Box::pin(save.run(service.clone(), caller.clone())).await?;
            (papers, warnings)
        } else {
            let import = ImportPaper {
                for_test: Some(true),
                ..self
                    .request
                    .import(blueprint.map_or(title, |_| self.title_or(title)))
            };
            let imported = Box::pin(import.run(service.clone(), caller.clone())).await?;
            let rows = std::iter::once(imported.row).chain(imported.further);
            (rows.map(|row| row.paper).collect(), imported.warnings)
        };
        let papers = names.iter().map(|name| lookup::paper_ref(name));
        Ok((papers.collect::<Result<_, _>>()?, warnings))
    }

    fn title_or<'a>(&'a self, usual: &'a str) -> &'a str {
        self.request
            .title
            .as_deref()
            .filter(|title| !title.trim().is_empty())
            .unwrap_or(usual)
    }
}

/// Whether two papers are equal but for their numbers and titles.
pub(super) fn have_same_texts(one: &Paper, other: Paper) -> bool {
    *one == Paper {
        paper: one.paper,
        title: one.title.clone(),
        ..other
    }
}
