//! What a request says in its path, its query and its multipart body.

use std::convert::Infallible;

use axum::{
    RequestPartsExt,
    extract::{Query, RawPathParams},
    http::{header, request::Parts},
};
use bytes::Bytes;
use ops_api::{Parameter, access::accounts::Secret};
use service::ServiceError;

use crate::{format, texts::t};

/// A resit's list of candidates has the most.
const FIELDS_MAX: usize = 5_000;

#[derive(Clone, Default)]
pub(crate) struct Form {
    /// Those of the path come first, and the first of a name counts.
    fields: Vec<(String, String)>,
    files: Vec<(String, Bytes)>,
    /// The name of the field that each of `files` came in.
    file_fields: Vec<String>,
    /// An upload holds its permit for as long as this lives.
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
        Ok(Self {
            fields,
            files,
            file_fields,
            _body: body,
        })
    }

    fn raw(&self, name: &str) -> &str {
        self.fields
            .iter()
            .find(|(key, _)| key == name)
            .map_or("", |(_, value)| value)
    }

    /// Trimmed, and empty if it is missing.
    pub(crate) fn text(&self, name: &str) -> String {
        self.raw(name).trim().to_owned()
    }

    /// Not trimmed: a blank may be part of a password.
    pub(crate) fn secret(&self, name: &str) -> Secret {
        Secret(self.raw(name).to_owned())
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        !self.raw(name).trim().is_empty()
    }

    /// The text of a field, if it is not what the hidden field `NAME_before` says. The rest may have been changed since the page was loaded.
    pub(crate) fn edited(&self, name: &str) -> Option<String> {
        Some(self.text(name)).filter(|text| *text != self.text(&format!("{name}_before")))
    }

    /// An empty field counts as missing, which only an `Option` allows.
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

    /// The values of a group of checkboxes.
    pub(crate) fn all(&self, name: &str) -> Vec<String> {
        self.fields
            .iter()
            .filter(|(key, _)| key == name)
            .map(|(_, value)| value.clone())
            .collect()
    }

    /// A district and a venue, from an option that has a tab between the two. `*` is everywhere, and a district alone is all of it.
    pub(crate) fn place(&self, name: &str) -> (Option<String>, Option<String>) {
        match (self.raw(name), self.raw(name).split_once('\t')) {
            ("" | "*", _) => (None, None),
            (district, None) => (Some(district.to_owned()), None),
            (_, Some((district, venue))) => (Some(district.to_owned()), Some(venue.to_owned())),
        }
    }

    /// A date and time in India, as milliseconds since 1970.
    pub(crate) fn time(&self, name: &str) -> Result<i64, ServiceError> {
        format::parse_time(&self.text(name))
            .ok_or_else(|| ServiceError::bad_request(t("form.field_name_needs_date").with("name", name)))
    }

    /// The lines of a text area that are not empty.
    pub(crate) fn lines(&self, name: &str) -> Vec<String> {
        self.text(name)
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty())
            .map(str::to_owned)
            .collect()
    }

    /// The filled fields whose names begin so, by the rest of their names.
    pub(crate) fn with_prefix(&self, prefix: &str) -> impl Iterator<Item = (&str, &str)> {
        let filled = self.fields.iter().filter(|(_, value)| !value.is_empty());
        filled.filter_map(move |(key, value)| Some((key.strip_prefix(prefix)?, value.as_str())))
    }

    /// The names and contents of all uploaded files.
    pub(crate) fn files(&self) -> &[(String, Bytes)] {
        &self.files
    }

    /// Removes the file of one field from the uploaded files, and gives its content.
    pub(crate) fn take_file(&mut self, field: &str) -> Option<Bytes> {
        let place = self.file_fields.iter().position(|own| own == field)?;
        self.file_fields.remove(place);
        Some(self.files.remove(place).1)
    }

    /// The name and content of the uploaded file.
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
