//! The fields and files of a request, from its path, its query and its multipart body.

use std::convert::Infallible;

use axum::{
    RequestPartsExt,
    extract::{Query, RawPathParams},
    http::{header, request::Parts},
};
use bytes::Bytes;
use ops_api::{
    Parameter, Parameters,
    access::{accounts::Secret, named::Named},
};
use service::ServiceError;

use crate::{format, texts::t};

/// The maximum number of fields and files in a form. The largest form is a resit's list of candidates.
const FIELDS_MAX: usize = 5_000;

#[derive(Clone, Default)]
pub(crate) struct Form {
    /// The text fields. Path parameters come first, and if a name repeats, its first value is used.
    fields: Vec<(String, String)>,
    files: Vec<(String, Bytes)>,
    /// The name of the field that each of `files` came in.
    file_fields: Vec<String>,
    /// The scheme and host of the page that posted the form.
    origin: String,
    /// The raw body. It owns an upload's concurrency permit, which is thus held for as long as the form exists.
    _body: Bytes,
}

impl Form {
    pub(crate) async fn read(head: &mut Parts, body: Bytes) -> Result<Self, ServiceError> {
        let path = head.extract::<RawPathParams>().await.map_err(unreadable)?;
        let Query(query) = Query::<Vec<(String, String)>>::try_from_uri(&head.uri).map_err(unreadable)?;
        let mut fields: Vec<_> = path
            .iter()
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .chain(query)
            .collect();
        let (mut files, mut file_fields) = (Vec::new(), Vec::new());
        if !body.is_empty() {
            let media_type = head
                .headers
                .get(header::CONTENT_TYPE)
                .and_then(|value| value.to_str().ok());
            let boundary = multer::parse_boundary(media_type.unwrap_or_default()).map_err(unreadable)?;
            let mut parts = multer::Multipart::new(
                futures::stream::iter([Ok::<_, Infallible>(body.clone())]),
                boundary,
            );
            while let Some(part) = parts.next_field().await.map_err(unreadable)? {
                match part.file_name().map(str::to_owned) {
                    _ if fields.len() + files.len() >= FIELDS_MAX => {
                        return Err(unreadable("it has too many fields"));
                    }
                    Some(name) if name.is_empty() => {}
                    Some(name) => {
                        file_fields.push(part.name().unwrap_or_default().to_owned());
                        files.push((name, part.bytes().await.map_err(unreadable)?));
                    }
                    None => fields.push((
                        part.name().unwrap_or_default().to_owned(),
                        part.text().await.map_err(unreadable)?,
                    )),
                }
            }
        }
        let origin = head
            .headers
            .get(header::ORIGIN)
            .and_then(|value| value.to_str().ok());
        Ok(Self {
            origin: origin.unwrap_or_default().to_owned(),
            fields,
            files,
            file_fields,
            _body: body,
        })
    }

    /// Returns the fields that can name a programme, or something that it owns.
    pub(crate) fn parameters(&self) -> Parameters {
        let named = self
            .fields
            .iter()
            .filter(|(name, _)| Named::by_parameter(name).is_some());
        Parameters(named.cloned().collect())
    }

    pub(crate) fn origin(&self) -> &str {
        &self.origin
    }

    fn raw(&self, name: &str) -> &str {
        self.fields
            .iter()
            .find(|(key, _)| key == name)
            .map_or("", |(_, value)| value)
    }

    /// Returns a field's trimmed text, or an empty string if the field is missing.
    pub(crate) fn text(&self, name: &str) -> String {
        self.raw(name).trim().to_owned()
    }

    /// Gives a field this value, in place of the one that was sent.
    pub(crate) fn set(&mut self, name: &str, value: &str) {
        self.fields.insert(0, (name.into(), value.into()));
    }

    /// Returns a field as a secret. It is not trimmed, because spaces may be part of a password.
    pub(crate) fn secret(&self, name: &str) -> Secret {
        Secret(self.raw(name).to_owned())
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        !self.raw(name).trim().is_empty()
    }

    /// Returns a field's text if the user edited it, so that it differs from the hidden field `NAME_before`. An
    /// unedited field must not be saved, because somebody else may have changed its value since the page was loaded.
    pub(crate) fn edited(&self, name: &str) -> Option<String> {
        Some(self.text(name)).filter(|text| *text != self.text(&format!("{name}_before")))
    }

    /// Parses a field. An empty field counts as missing, which is an error unless `T` has a default, as `Option` and
    /// `bool` do.
    pub(crate) fn get<T: Parameter>(&self, name: &str) -> Result<T, ServiceError> {
        let parsed = if self.has(name) {
            T::parse(&self.text(name))
        } else {
            T::absent()
        };
        parsed.ok_or_else(|| {
            ServiceError::bad_request(
                t("form.field_name_needs_expected")
                    .with("name", name)
                    .with("expected", T::EXPECTED),
            )
        })
    }

    pub(crate) fn all(&self, name: &str) -> Vec<String> {
        self.fields
            .iter()
            .filter(|(key, _)| key == name)
            .map(|(_, value)| value.clone())
            .collect()
    }

    /// Parses a field of the form `district<TAB>venue`. A district alone means the whole district, and `*` or an empty
    /// field means everywhere.
    pub(crate) fn place(&self, name: &str) -> (Option<String>, Option<String>) {
        match (self.raw(name), self.raw(name).split_once('\t')) {
            ("" | "*", _) => (None, None),
            (district, None) => (Some(district.to_owned()), None),
            (_, Some((district, venue))) => (Some(district.to_owned()), Some(venue.to_owned())),
        }
    }

    /// Parses a field as a date and time in the installation's zone, and returns milliseconds since 1970.
    pub(crate) fn time(&self, name: &str) -> Result<i64, ServiceError> {
        format::parse_time(&self.text(name)).map_err(|error| match error {
            protocol::zone::LocalTimeError::Unreadable => {
                ServiceError::bad_request(t("form.field_name_needs_date").with("name", name))
            }
            error => ServiceError::bad_request(error.to_string()),
        })
    }

    /// Returns the non-empty lines of a text area, trimmed.
    pub(crate) fn lines(&self, name: &str) -> Vec<String> {
        self.text(name)
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty())
            .map(str::to_owned)
            .collect()
    }

    /// Returns the non-empty fields whose names start with `prefix`, as pairs of the rest of the name and the value.
    pub(crate) fn with_prefix(&self, prefix: &str) -> impl Iterator<Item = (&str, &str)> {
        let filled = self.fields.iter().filter(|(_, value)| !value.is_empty());
        filled.filter_map(move |(key, value)| Some((key.strip_prefix(prefix)?, value.as_str())))
    }

    /// Returns the uploaded files, as pairs of file name and content.
    pub(crate) fn files(&self) -> &[(String, Bytes)] {
        &self.files
    }

    /// Removes the file that was uploaded in `field`, and returns its content.
    pub(crate) fn take_file(&mut self, field: &str) -> Option<Bytes> {
        let place = self.file_fields.iter().position(|own| own == field)?;
        self.file_fields.remove(place);
        Some(self.files.remove(place).1)
    }

    /// Returns the name and content of the last uploaded file. Fails if there is none.
    pub(crate) fn file(&self) -> Result<(String, Bytes), ServiceError> {
        self.files
            .last()
            .cloned()
            .ok_or_else(|| ServiceError::bad_request(t("form.choose_file_first")))
    }
}

pub(crate) fn unreadable(why: impl std::fmt::Display) -> ServiceError {
    ServiceError::bad_request(t("form.form_cannot_be_read").with("why", why))
}
