//! Previews the paper that an uploaded file gives, and offers the ways past its faults: leaving out unknown columns or
//! unreadable questions, and the workbook to correct. Nothing is stored.

use base64::{Engine, engine::general_purpose::STANDARD};
use exams::blueprint::{self, BlueprintRow, Tags};
use import::{
    ImportErrors, Options,
    bank::{self, Part},
    decisions::Decisions,
    format::Format,
    mapping::SKIP_UNKNOWN,
    paper::Source,
    review::{Status, review},
    summary::{Summary, Tally},
    survey,
};
use ops_api::{InputError, input_errors};
use protocol::{choices::Electives, paper::Paper};

use super::settle::Settle;
use crate::{
    form::{Form, unreadable},
    pages::prepare::columns::ColumnsStep,
    prelude::*,
    reply::render,
};

/// What a check of a paper found. Its template adds the button that seals the paper.
#[derive(Default, Template)]
#[template(path = "prepare/papers/findings.html")]
pub(crate) struct Findings {
    pub(crate) html: String,
    /// Whether the paper can be sealed.
    pub(crate) is_whole: bool,
    /// Whether the file has too many questions for one paper, and so becomes a question bank.
    pub(crate) is_bank: bool,
    pub(crate) units: Vec<BlueprintRow>,
    pub(crate) electives: Electives,
    /// The warning that the exam's applicants chose electives which the paper lacks.
    pub(crate) lacking: Option<Text>,
}

#[derive(Template)]
#[template(path = "prepare/papers/checked.html")]
struct Checked {
    settle: Option<Settle>,
    /// The paper's summary, or `None` if it cannot be sealed. It covers only the first part of a bank.
    summary: Option<Summary>,
    tally: Tally,
    has_errors: bool,
    /// Whether the file is split into several papers.
    is_bank: bool,
    /// The workbook to correct, as its file name and its bytes in Base64.
    workbook: Option<(String, String)>,
    /// The remark that the file's format was guessed.
    guess: Option<String>,
    /// The errors that `settle` does not already show. `warnings` is filtered likewise.
    errors: Vec<InputError>,
    warnings: Vec<InputError>,
    /// The questions without their answer key, as Base64-encoded JSON.
    paper: Option<String>,
    /// The setter's decisions as text, which the browser sends back with the next decision or when sealing.
    decisions: Option<String>,
    /// The user's column mapping, which the browser sends back when sealing.
    columns: String,
}

impl Checked {
    /// Returns the heading that says how much of the file is in the paper.
    fn verdict(&self) -> Text {
        let text = match (self.tally.left_out, self.has_errors) {
            (0, false) if self.to_look_at() == 0 => t("common.file_is_all_right"),
            (0, false) => t("papers.all_are_read"),
            (0, true) => t("papers.not_whole_file"),
            (_, false) => t("papers.count_of_total_taken"),
            (_, true) if self.tally.may_be_more => t("papers.count_of_at_least"),
            (_, true) => t("papers.count_of_total"),
        };
        text.count(self.tally.taken.grouped())
            .with("total", self.tally.total().grouped())
    }

    fn to_look_at(&self) -> usize {
        self.settle
            .as_ref()
            .map_or(0, |settle| settle.count(Status::Warned))
    }
}

/// Parses the file as a paper and renders the findings, without storing anything.
pub(super) fn check(
    form: &Form,
    source: Source<'_>,
    format: Format,
    options: &Options,
    decisions: &Decisions,
) -> Result<Findings, ServiceError> {
    let (mut parts, mut errors) = match bank::read(source, options, decisions) {
        Ok(read) => (read.parts, read.errors),
        Err(errors) => (Vec::new(), errors),
    };
    let review = review(source, options, decisions);
    let (tally, units) = (Tally::new(&parts, &errors, review.as_ref()), units(&parts));
    if let Some(part) = parts.first_mut().filter(|_| form.has("penalty")) {
        let penalty = form.text("penalty").parse().map_err(unreadable)?;
        part.imported.set_penalty(penalty);
    }
    let imported = parts.first().map(|part| &part.imported);
    let paper = imported.map(|imported| &imported.paper);
    let name = form.files().first().map_or("", |(name, _)| name);
    let mut settle = review.and_then(|review| Settle::of(review, paper, decisions, name));
    if imported.is_none()
        && let Some(columns) = survey::paper(format, source.bytes, &options.columns)
    {
        return ask_for_columns(form, source, options, columns, errors);
    }
    let has_errors = !errors.is_empty();
    let workbook = has_errors
        .then(|| workbook(name, source, options, decisions))
        .flatten();
    let guess = format.remark_on_guess(name).filter(|_| has_errors);
    if imported.is_none() && settle.is_none() && workbook.is_none() && guess.is_none() {
        return Err(errors.into());
    }
    let whole = imported.filter(|_| !has_errors || form.has("partial"));
    let summary = whole.map(|imported| Summary::of(imported, source.title, format));
    let paper = paper.map(encoded).transpose()?;
    let (is_whole, is_bank) = (summary.is_some(), parts.len() > 1);
    let mut warnings: Vec<_> = parts
        .into_iter()
        .flat_map(|part| part.imported.warnings)
        .collect();
    if let Some(settle) = &mut settle {
        errors.errors.retain(|error| !settle.shows(error));
        warnings.retain(|warning| !settle.shows(warning));
        (settle.other_errors, settle.can_be_sealed) = (errors.errors.len(), is_whole);
    }
    let offered = summary.iter().flat_map(|summary| summary.electives.keys());
    let electives = offered.filter_map(|name| name.parse().ok()).collect();
    let html = render(&Checked {
        settle,
        summary,
        tally,
        has_errors,
        is_bank,
        workbook,
        guess,
        errors: input_errors(errors),
        warnings: warnings.into_iter().map(InputError::from).collect(),
        paper,
        decisions: (!decisions.is_empty()).then(|| decisions.to_string()),
        columns: options.columns.to_string(),
    })?;
    Ok(Findings {
        html,
        is_whole,
        is_bank,
        units,
        electives,
        lacking: None,
    })
}

fn encoded(paper: &Paper) -> Result<String, ServiceError> {
    let json = serde_json::to_vec(paper).map_err(ServiceError::fault)?;
    Ok(STANDARD.encode(json))
}

/// Asks what the columns of an unreadable table are. It proposes to skip the unknown ones if that yields questions.
fn ask_for_columns(
    form: &Form,
    source: Source<'_>,
    options: &Options,
    columns: Vec<survey::Column>,
    errors: ImportErrors,
) -> Result<Findings, ServiceError> {
    let mut skipping = options.clone();
    skipping.columns = [skipping.columns, SKIP_UNKNOWN.parse().map_err(unreadable)?]
        .into_iter()
        .collect();
    let mut step = ColumnsStep::of_paper(form, columns, input_errors(errors));
    step.proposes_skipping = bank::read(source, &skipping, &Decisions::default()).is_ok();
    Ok(Findings {
        html: render(&step)?,
        ..Findings::default()
    })
}

/// Returns the file name of the workbook to correct, and its bytes in Base64. `None` if the file is refused as a whole, or
/// fits into no workbook.
fn workbook(
    name: &str,
    source: Source<'_>,
    options: &Options,
    decisions: &Decisions,
) -> Option<(String, String)> {
    let made = export::corrections::workbook(source, &|_| None, options, decisions).ok()?;
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    let name = format!("{}-to-correct.xlsx", stem.trim_end_matches("-to-correct"));
    Some((name, STANDARD.encode(made.bytes)))
}

fn units(parts: &[Part]) -> Vec<BlueprintRow> {
    let none = &Tags::new();
    blueprint::units(parts.iter().flat_map(|part| {
        part.imported.paper.items.iter().map(move |item| {
            let elective = part
                .imported
                .key
                .electives
                .0
                .iter()
                .find(|(_, own)| own.contains(&item.no));
            (
                part.tags.get(&item.no).unwrap_or(none),
                item.marks.as_str(),
                elective.map(|(name, _)| name.as_str()),
            )
        })
    }))
}
