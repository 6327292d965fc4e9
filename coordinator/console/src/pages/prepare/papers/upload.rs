//! Reads an uploaded file of questions with the options in its form, to check it or to seal it.

use std::collections::BTreeMap;

use bytes::Bytes;
use import::{
    Options,
    decisions::Decisions,
    folder::packed,
    format::{Format, HEAD_BYTES, Recognised, recognise},
    paper::Source,
};
use ops_api::prepare::{paper_file, papers::ImportPaper};

use super::{
    findings::{Findings, check},
    settle,
};
use crate::{
    form::{Form, unreadable},
    pages::prepare::columns,
    prelude::*,
};

#[derive(Clone)]
pub(crate) struct Upload {
    format: Format,
    bytes: Bytes,
    language: String,
    options: Options,
    decisions: Decisions,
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
        let field = if form.text("language") == "other" {
            "language_code"
        } else {
            "language"
        };
        Ok(Self {
            format,
            bytes,
            language: named.map_or_else(|| form.text(field), str::to_owned),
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
