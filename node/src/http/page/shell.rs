//! The document at `/`, in the language that the browser asks for. It names all that is loaded at once, so that a browser fetches
//! it together.

use askama::Template;
use axum::{
    body::Bytes,
    http::{HeaderMap, HeaderValue, header},
    response::Response,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::{Compression, write::GzEncoder};
use protocol::{hash::Hash, language::is_right_to_left};
use serde::Deserialize;

use super::{ASK_AGAIN, Content, Settings, is_unchanged, not_modified, tag_of};

/// A language of the page in which a browser that asks for none, or for others, is answered.
const FIRST: &str = "en";

#[derive(Template)]
#[template(path = "shell.html")]
struct Document<'a> {
    language: &'a str,
    direction: &'a str,
    version: &'a str,
    style: &'a Linked,
    first: &'a str,
    start: &'a Linked,
    words: &'a ShellTexts,
    /// This language first. A browser that is too old cannot change the language, and those of schools ask for English.
    all_words: Vec<&'a (&'static str, ShellTexts)>,
    browsers: &'a str,
    institution: &'a str,
    class_words: Option<&'a str>,
}

/// A file that a browser loads with the document, and what it must be: it runs nothing that was damaged on the way. Then
/// `js/first.js` fetches anew.
struct Linked {
    name: &'static str,
    integrity: String,
}

/// The texts of the document itself, of the language's own: those of the sign-in form among them, so that it can be typed into
/// before any script has come.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ShellTexts {
    skip: String,
    loading: String,
    outdated: String,
    needs_script: String,
    sign_in: String,
    candidate_number: String,
    access_code: String,
    access_code_hint: String,
}

struct Shell {
    language: &'static str,
    content: Content,
    tag: HeaderValue,
}

/// The document in each language.
pub(super) struct Shells(Vec<Shell>);

impl Shells {
    /// For the files of this version.
    pub(super) fn of(version: &str, settings: &Settings) -> Self {
        let style = linked(page::STYLE);
        let start = linked(page::START);
        let languages: Vec<_> = page::LANGUAGES.iter().copied().filter_map(with_words).collect();
        let shells = languages.iter().map(|(language, words)| {
            let mut all_words: Vec<_> = languages.iter().collect();
            all_words.sort_by_key(|(other, _)| other != language);
            let document = Document {
                language,
                direction: if is_right_to_left(language) { "rtl" } else { "ltr" },
                version,
                style: &style,
                first: page::FIRST,
                start: &start,
                words,
                all_words,
                browsers: page::BROWSERS,
                institution: &settings.institution,
                class_words: settings.class_words(),
            };
            let html = document
                .render()
                .expect("a template of texts alone always renders");
            Shell {
                language,
                tag: tag_of(html.as_bytes()),
                content: Content {
                    gzip: gzip(html.as_bytes()),
                    brotli: None,
                    plain: Bytes::from(html),
                },
            }
        });
        Self(shells.collect())
    }

    /// The document for a browser; `policy` is asked for only where a document is sent.
    pub(super) fn response(&self, headers: &HeaderMap, policy: impl FnOnce() -> HeaderValue) -> Response {
        let shell = self.wanted(headers);
        let mut response = if is_unchanged(headers, &shell.tag) {
            not_modified(&shell.tag)
        } else {
            shell
                .content
                .response(headers, "text/html; charset=utf-8", ASK_AGAIN)
        };
        let answer = response.headers_mut();
        answer.insert(header::ETAG, shell.tag.clone());
        answer.insert(
            header::VARY,
            HeaderValue::from_static("Accept-Encoding, Accept-Language"),
        );
        answer.insert(header::CONTENT_SECURITY_POLICY, policy());
        response
    }

    /// The first of the browser's languages that there is.
    fn wanted(&self, headers: &HeaderMap) -> &Shell {
        let accepted = headers
            .get(header::ACCEPT_LANGUAGE)
            .and_then(|value| value.to_str().ok());
        let codes = accepted
            .unwrap_or(FIRST)
            .split(',')
            .map(|one| one.trim().split(['-', ';']).next());
        let of = |code: &str| {
            self.0
                .iter()
                .find(|shell| shell.language.eq_ignore_ascii_case(code))
        };
        let mut known = codes.flatten().filter_map(of);
        known.next().or_else(|| of(FIRST)).unwrap_or(&self.0[0])
    }
}

fn with_words(language: &'static str) -> Option<(&'static str, ShellTexts)> {
    let words = serde_json::from_slice(page::words(language)?.plain)
        .expect("the build of the page checks that each language has every text");
    Some((language, words))
}

fn linked(name: &'static str) -> Linked {
    let file = page::file(name).expect("the build of the page checks that each file is there");
    let hash = Hash::sha256(file.plain);
    Linked {
        name,
        integrity: format!("sha256-{}", STANDARD.encode(hash.as_bytes())),
    }
}

fn gzip(bytes: &[u8]) -> Option<Bytes> {
    use std::io::Write;
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes).ok()?;
    encoder.finish().ok().map(Bytes::from)
}
