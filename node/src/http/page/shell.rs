//! The HTML document at `/`, in the browser's language. It links everything that is needed at the start, so that the
//! browser fetches those files in parallel.

use std::collections::BTreeMap;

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

/// The default language, for a browser that asks for no supported language.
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
    /// The exam's script, which `js/first.js` loads at once after a link.
    parts: &'a Linked,
    words: &'a ShellTexts,
    /// The texts of every language, the document's own first. All are included because a browser that is too old for
    /// the page has no language switch, and school browsers ask for English.
    all_words: Vec<&'a (&'static str, ShellTexts)>,
    browsers: &'a str,
    institution: &'a str,
    class_words: Option<&'a str>,
    has_only_tests: bool,
}

/// A file that the document links, with its subresource integrity hash. The browser refuses a copy that was corrupted
/// on the way, and `js/first.js` then fetches it again.
struct Linked {
    name: &'static str,
    integrity: String,
}

/// The texts of one language that appear in the document itself. They include the sign-in form's, so that a candidate
/// can type before any script has loaded.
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

/// Whose words a document speaks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wording {
    Board,
    /// For a node that has only tests, whose candidates have no admit card.
    Tests,
}

/// The pre-rendered document in each language.
pub(super) struct Shells(Vec<Shell>);

impl Shells {
    /// Renders the documents that link the files of `version`.
    pub(super) fn of(version: &str, settings: &Settings, wording: Wording) -> Self {
        let style = linked(page::STYLE);
        let start = linked(page::START);
        let parts = linked(page::PARTS);
        let codes = page::LANGUAGES.iter().copied();
        let languages: Vec<_> = codes.filter_map(|code| with_words(code, wording)).collect();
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
                parts: &parts,
                words,
                all_words,
                browsers: page::BROWSERS,
                institution: &settings.institution,
                class_words: settings.class_words(),
                has_only_tests: wording == Wording::Tests,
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

    /// Builds the response in the browser's language, or a 304. `policy` supplies the content security policy for
    /// either.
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

    /// Returns the document for the first supported language in `Accept-Language`, or for the default language.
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

fn with_words(language: &'static str, wording: Wording) -> Option<(&'static str, ShellTexts)> {
    let mut all: BTreeMap<String, [ShellTexts; 2]> = serde_json::from_slice(page::plain(page::SHELL_TEXTS)?)
        .expect("the build of the page checks that each language has every text");
    let [for_board, for_tests] = all.remove(language)?;
    let words = match wording {
        Wording::Board => for_board,
        Wording::Tests => for_tests,
    };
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
