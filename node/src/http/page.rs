//! Serves the exam page: the document at `/` in the candidate's language, its immutable files under `/v/<version>/`,
//! the service worker, and a font for devices that cannot show Devanagari. Its content security policy lets it connect
//! only to the site's nodes.
//!
//! `/v/<version>~<anything>/` serves the same files. The page uses it to bypass an intermediate cache that has a
//! corrupt copy.

mod font;
mod shell;

use std::sync::Arc;

use axum::{
    Extension,
    body::{Body, Bytes},
    extract::State,
    http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header},
    response::{Html, IntoResponse, Redirect, Response},
};
use page::File;
use protocol::{hash::Hash, sitting::Sitting};

use self::{
    font::Font,
    shell::{Shells, Wording},
};
use super::{Settings, backend::Backend, cors::origin_of, problem::Problem};
use crate::feed::Catalogue;

/// The number of hex digits in the version, which is enough to tell builds apart.
const VERSION_DIGITS: usize = 12;

/// The `Cache-Control` of versioned files, which never change.
const FOR_EVER: &str = "public, max-age=31536000, immutable";
const ASK_AGAIN: &str = "no-cache";

/// The exam page's content, which is prepared once at start-up.
pub struct Page {
    version: String,
    shells: Shells,
    shells_for_tests: Shells,
    worker: Bytes,
    font: Option<Font>,
}

/// A response body in each available content encoding.
struct Content {
    plain: Bytes,
    gzip: Option<Bytes>,
    brotli: Option<Bytes>,
}

// === impl Page ===

impl Page {
    /// Prepares the files that are embedded in this program, and reads the font that `settings` names.
    pub fn new(settings: &Settings) -> Self {
        let version = version();
        let worker = page::file(page::WORKER).map_or(String::new(), |file| {
            let source = String::from_utf8_lossy(file.plain);
            source.replace("%VERSION%", &version)
        });
        Self {
            shells: Shells::of(&version, settings, Wording::Board),
            shells_for_tests: Shells::of(&version, settings, Wording::Tests),
            worker: worker.into(),
            font: Font::read(&settings.devanagari_font),
            version,
        }
    }

    /// Returns the embedded file at `path`, if the path names the current version.
    fn file(&self, path: &str) -> Option<&'static File> {
        let (folder, name) = path.strip_prefix("v/")?.split_once('/')?;
        let version = folder.split('~').next()?;
        if version == self.version {
            page::file(name)
        } else {
            None
        }
    }
}

/// Returns a hash of all the page's files, which changes whenever any of them does.
fn version() -> String {
    let mut hasher = blake3::Hasher::new();
    for file in page::FILES {
        hasher
            .update(file.name.as_bytes())
            .update(&(file.plain.len() as u64).to_le_bytes());
        hasher.update(file.plain);
    }
    hasher.finalize().to_hex()[..VERSION_DIGITS].to_owned()
}

impl Content {
    fn of(file: &File) -> Self {
        Self {
            plain: Bytes::from_static(file.plain),
            gzip: file.gzip.map(Bytes::from_static),
            brotli: file.brotli.map(Bytes::from_static),
        }
    }

    /// Builds the response in the best encoding that the client accepts.
    fn response(&self, headers: &HeaderMap, content_type: &'static str, caching: &'static str) -> Response {
        let value = HeaderValue::from_static;
        let brotli = self.brotli.as_ref().filter(|_| accepts(headers, "br"));
        let gzip = self.gzip.as_ref().filter(|_| accepts(headers, "gzip"));
        let (body, coding) = match (brotli, gzip) {
            (Some(packed), _) => (packed, Some("br")),
            (None, Some(packed)) => (packed, Some("gzip")),
            (None, None) => (&self.plain, None),
        };
        let mut response = Response::new(Body::from(body.clone()));
        let answer = response.headers_mut();
        answer.insert(header::CONTENT_TYPE, value(content_type));
        answer.insert(header::CACHE_CONTROL, value(caching));
        if let Some(coding) = coding {
            answer.insert(header::CONTENT_ENCODING, value(coding));
        }
        if self.brotli.is_some() || self.gzip.is_some() {
            answer.insert(header::VARY, value("Accept-Encoding"));
        }
        response
    }
}

pub(super) fn content_type(name: &str) -> &'static str {
    match name.rsplit('.').next().unwrap_or("") {
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "json" | "map" => "application/json",
        _ => "application/octet-stream",
    }
}

pub async fn serve(
    Extension(page): Extension<Arc<Page>>,
    State(backend): State<Backend>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let path = uri.path().trim_start_matches('/');
    let found = match path {
        "" => Some(page.document(&headers, &backend.feed().catalogue())),
        "reached" => Some(reached()),
        "sw.js" => Some(page.worker(&headers)),
        "fonts/devanagari" => page.font.as_ref().map(|font| font.response(&headers)),
        _ => page
            .file(path)
            .map(|file| Content::of(file).response(&headers, content_type(file.name), FOR_EVER)),
    };
    match found {
        None if method == Method::GET && is_typed(path, &headers) => Redirect::to("/").into_response(),
        None => Problem::not_found().into_response(),
        Some(_) if method != Method::GET && method != Method::HEAD => {
            Problem::method_not_allowed().into_response()
        }
        Some(response) => response,
    }
}

/// Returns whether the request is a browser's navigation to `path`. A person who mistypes the path is redirected to the
/// exam, whereas a program gets a 404.
fn is_typed(path: &str, headers: &HeaderMap) -> bool {
    let wanted = headers.get(header::ACCEPT);
    !path.starts_with("v/") && wanted.is_some_and(|types| types.as_bytes().starts_with(b"text/html"))
}

/// Returns the page for somebody who opened this node only to accept its certificate. The exam page would ask them to
/// sign in a second time.
fn reached() -> Response {
    let headers = [
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_SECURITY_POLICY, "default-src 'none'"),
    ];
    (headers, Html(include_str!("../../templates/reached.html"))).into_response()
}

impl Page {
    /// Builds the document. Its sign-in form speaks of slips if every sitting at this node is a test's.
    fn document(&self, headers: &HeaderMap, catalogue: &Catalogue) -> Response {
        let mut exams = catalogue.sittings.values().map(Sitting::exam);
        let has_only_tests = !catalogue.sittings.is_empty()
            && exams.all(|exam| exam.is_some_and(|exam| catalogue.test(exam).is_some()));
        let shells = if has_only_tests {
            &self.shells_for_tests
        } else {
            &self.shells
        };
        shells.response(headers, || policy(catalogue))
    }

    fn worker(&self, headers: &HeaderMap) -> Response {
        let content = Content {
            plain: self.worker.clone(),
            gzip: None,
            brotli: None,
        };
        let mut response = content.response(headers, "text/javascript; charset=utf-8", ASK_AGAIN);
        // A service worker needs its own policy. It may fetch only from this origin.
        let policy = HeaderValue::from_static("default-src 'none'; connect-src 'self'");
        response
            .headers_mut()
            .insert(header::CONTENT_SECURITY_POLICY, policy);
        response
    }
}

fn accepts(headers: &HeaderMap, coding: &str) -> bool {
    let accepted = headers
        .get(header::ACCEPT_ENCODING)
        .and_then(|value| value.to_str().ok());
    accepted.is_some_and(|list| {
        list.split(',').any(|one| {
            let one = one.trim().replace(' ', "");
            one.split(';').next() == Some(coding) && !one.ends_with(";q=0")
        })
    })
}

fn not_modified(tag: &HeaderValue) -> Response {
    let mut response = StatusCode::NOT_MODIFIED.into_response();
    response.headers_mut().insert(header::ETAG, tag.clone());
    response
}

/// Returns whether `If-None-Match` contains `tag`.
pub(super) fn is_unchanged(headers: &HeaderMap, tag: &HeaderValue) -> bool {
    let known = headers
        .get(header::IF_NONE_MATCH)
        .and_then(|value| value.to_str().ok());
    let tag = tag.to_str().unwrap_or_default();
    known.is_some_and(|list| {
        list.split(',')
            .any(|known| known.trim().trim_start_matches("W/") == tag)
    })
}

/// Puts `text` in quotation marks, as an `ETag` header requires.
pub(super) fn quoted(text: &str) -> HeaderValue {
    HeaderValue::try_from(format!("\"{text}\""))
        .expect("a hash in hex has only characters that a header takes")
}

fn tag_of(bytes: &[u8]) -> HeaderValue {
    /// The number of hex digits in a tag, which is enough to tell versions apart.
    const TAG_DIGITS: usize = 16;
    quoted(&Hash::blake3(bytes).to_string()[..TAG_DIGITS])
}

/// Builds the content security policy: the page may load only its own files, and connect only to the nodes of its site.
pub(super) fn policy(catalogue: &Catalogue) -> HeaderValue {
    let district = catalogue.district.as_ref().map(|district| district.id);
    let nodes = catalogue.directory.nodes.iter();
    let nodes = nodes.filter(|node| Some(node.district) == district);
    let mut connect = String::from("'self'");
    for origin in nodes.filter_map(|node| origin_of(&node.candidate_url)) {
        connect.push(' ');
        connect.push_str(origin);
    }
    let text = format!(
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src {connect}; img-src 'self' data: blob:; \
         font-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    );
    HeaderValue::try_from(text).expect("origins are checked for characters that a header takes")
}
