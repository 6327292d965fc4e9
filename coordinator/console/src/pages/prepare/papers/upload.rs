//! Reads an uploaded file of questions with the options in its form, and previews the resulting paper. Nothing is
//! stored.

use std::collections::BTreeMap;

use base64::{Engine, engine::general_purpose::STANDARD};
use bytes::Bytes;
use exams::blueprint::{self, BlueprintRow, Tags};
use import::{
    Options,
    bank::{self, Part},
    decisions::Decisions,
    folder::packed,
    format::{Format, HEAD_BYTES, Recognised, recognise},
    paper::Source,
    review::review,
    summary::Summary,
    survey,
};
use ops_api::{
    InputError, input_errors,
    prepare::{paper_file, papers::ImportPaper},
};
use protocol::choices::Electives;

use super::settle::{self, Settle};
use crate::{
    form::{Form, unreadable},
    pages::prepare::columns::{self, ColumnsStep},
    prelude::*,
    reply::render,
};

#[derive(Clone)]
pub(crate) struct Upload {
    format: Format,
    bytes: Bytes,
    language: String,
    options: Options,
    decisions: Decisions,
}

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
    /// The paper's summary, or `None` if it cannot be sealed.
    summary: Option<Summary>,
    /// The total number of questions, if the file is split into several papers. `summary` then covers only the first.
    bank_size: Option<usize>,
    /// The errors that `settle` does not already show. `warnings` is filtered likewise.
    errors: Vec<InputError>,
    warnings: Vec<InputError>,
    /// The questions without their answer key, as Base64-encoded JSON.
    paper: Option<String>,
    /// The setter's decisions as text, which the browser sends back with the next decision or when sealing. Empty if
    /// there are none.
    decisions: String,
    /// The user's column mapping, which the browser sends back when sealing.
    columns: String,
}

/// Returns the uploaded file with its format. Several files form one paper, and are packed into a ZIP archive.
async fn uploaded(form: &Form) -> Result<(Format, Bytes), ServiceError> {
    let files = form.files().to_vec();
    if files.len() > 1 {
        return blocking::run(move || {
            let by_name: BTreeMap<_, _> = files
                .iter()
                .map(|(name, bytes)| (name.clone(), bytes.to_vec()))
                .collect();
            if by_name.len() < files.len() {
                return Err(ServiceError::bad_request(t("papers.same_name")));
            }
            Ok((Format::Package, packed(&by_name).map_err(unreadable)?.into()))
        })
        .await?;
    }
    let (name, bytes) = form.file()?;
    match recognise(&name, &bytes[..bytes.len().min(HEAD_BYTES)]) {
        Recognised::Questions(format) => blocking::run(move || Ok((format.refined(&bytes), bytes))).await?,
        Recognised::Other(why) | Recognised::Unknown(why) => Err(ServiceError::bad_request(why)),
    }
}

impl Upload {
    pub(crate) async fn read(form: &Form) -> Result<Self, ServiceError> {
        let (format, bytes) = uploaded(form).await?;
        let named = form
            .files()
            .first()
            .and_then(|(name, _)| format.language_of(name));
        Ok(Self {
            format,
            bytes,
            language: named.map_or_else(|| form.text("language"), str::to_owned),
            options: Options {
                key_from_emphasis: form.has("emphasis"),
                columns: columns::mapping(form)?,
            },
            decisions: settle::decisions(form)?,
        })
    }

    pub(crate) async fn check(&self, form: &Form) -> Result<Findings, ServiceError> {
        let (upload, form) = (self.clone(), form.clone());
        blocking::run(move || {
            let source = Source {
                name: "",
                bytes: &upload.bytes,
                format: Some(upload.format),
                language: &upload.language,
                title: &form.text("title"),
            };
            check(&form, source, upload.format, &upload.options, &upload.decisions)
        })
        .await?
    }

    pub(crate) fn request(self, form: &Form) -> Result<ImportPaper, ServiceError> {
        let (format, body) = paper_file::joined(self.format.id(), self.bytes, &self.decisions);
        Ok(ImportPaper {
            for_test: None,
            title: Some(form.text("title")),
            partial: form.has("partial"),
            version_of: None,
            format,
            language: Some(self.language),
            keep_order: form.get("order")?,
            penalty: form.get("penalty")?,
            columns: Some(self.options.columns.to_string()),
            key_from_emphasis: Some(self.options.key_from_emphasis),
            body,
        })
    }
}

/// Parses the file as a paper and renders the findings, without storing anything.
fn check(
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
    let bank_size = (parts.len() > 1).then(|| parts.iter().map(|part| part.imported.paper.items.len()).sum());
    let (units, mut imported) = (units(&parts), parts.first_mut().map(|part| &mut part.imported));
    if let Some(imported) = imported.as_mut().filter(|_| form.has("penalty")) {
        imported.set_penalty(form.text("penalty").parse().map_err(unreadable)?);
    }
    let paper = imported.as_ref().map(|imported| &imported.paper);
    let name = form.files().first().map_or("", |(name, _)| name);
    let mut settle =
        review(source, options, decisions).and_then(|review| Settle::of(review, paper, decisions, name));
    if imported.is_none() && settle.is_none() {
        let Some(columns) = survey::paper(format, source.bytes, &options.columns) else {
            return Err(errors.into());
        };
        let html = render(&ColumnsStep::of_paper(form, columns, input_errors(errors)))?;
        return Ok(Findings {
            html,
            ..Findings::default()
        });
    }
    let whole = imported
        .as_ref()
        .filter(|_| errors.is_empty() || form.has("partial"));
    let summary = whole.map(|imported| Summary::of(imported, source.title, format));
    let paper = paper
        .map(serde_json::to_vec)
        .transpose()
        .map_err(ServiceError::fault)?;
    let mut warnings: Vec<_> = parts
        .into_iter()
        .flat_map(|part| part.imported.warnings)
        .collect();
    if let Some(settle) = &mut settle {
        errors.errors.retain(|error| !settle.shows(error));
        warnings.retain(|warning| !settle.shows(warning));
        settle.other_errors = errors.errors.len();
    }
    let offered = summary.iter().flat_map(|summary| summary.electives.keys());
    let electives = offered.filter_map(|name| name.parse().ok()).collect();
    let is_whole = summary.is_some();
    let html = render(&Checked {
        settle,
        summary,
        bank_size,
        errors: input_errors(errors),
        warnings: warnings.into_iter().map(InputError::from).collect(),
        paper: paper.map(|json| STANDARD.encode(json)),
        decisions: if decisions.is_empty() {
            String::new()
        } else {
            decisions.to_string()
        },
        columns: options.columns.to_string(),
    })?;
    Ok(Findings {
        html,
        is_whole,
        is_bank: bank_size.is_some(),
        units,
        electives,
        lacking: None,
    })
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
