//! Serves the page's files, which were compressed at build time. Only the HTML documents are revalidated; browsers
//! cache all other files permanently.

use std::{collections::HashMap, sync::LazyLock};

use daemon::local_portal;
use hyper::{
    Method, StatusCode,
    header::{self, HeaderMap, HeaderName, HeaderValue},
    http::request::Parts,
};
use portal_page::{CONTENT_SECURITY_POLICY, FILES, File, VERSION};
use protocol::hash::Hash;

use super::reply::{self, Reply};
use crate::certificate_files::host_of;

const INDEX: &str = "index.html";
const BUSY: &str = "busy.html";
const MOCK: &str = "mock.html";
/// The index page with the wording for a class test, and with URLs under [`local_portal::PREFIX`].
const CLASS: &str = "class.html";
const FOR_EVER: &str = "public, max-age=31536000, immutable";

static BY_NAME: LazyLock<HashMap<&str, &File>> =
    LazyLock::new(|| FILES.iter().map(|file| (file.name, file)).collect());

pub(super) struct StaticFiles {
    /// The ETag of the index page. It is weak, because all content codings share it.
    index_tag: HeaderValue,
    document_headers: HeaderMap,
    is_behind_node: bool,
}

impl StaticFiles {
    pub(super) fn new(url: &str) -> Self {
        // Send no HSTS for `localhost`, where a browser would apply it to every port.
        let is_pinned = url.starts_with("https://") && host_of(url) != "localhost";
        let pin = is_pinned.then_some((header::STRICT_TRANSPORT_SECURITY, "max-age=31536000"));
        let headers = [
            (header::CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY),
            (header::REFERRER_POLICY, "no-referrer"),
            (
                HeaderName::from_static("cross-origin-opener-policy"),
                "same-origin",
            ),
        ];
        let headers = headers
            .into_iter()
            .chain(pin)
            .map(|(name, value)| (name, HeaderValue::from_static(value)));
        let hash = Hash::blake3(BY_NAME.get(INDEX).map_or(&[], |file| file.plain)).to_string();
        Self {
            index_tag: format!("W/\"{}\"", &hash[..16])
                .try_into()
                .expect("a header takes hexadecimal digits"),
            document_headers: headers.collect(),
            is_behind_node: local_portal::is_url(url),
        }
    }

    /// Returns the path without its prefix, if the node of `pariksha serve` has forwarded this request.
    pub(super) fn forwarded_path<'a>(&self, head: &'a Parts) -> Option<&'a str> {
        local_portal::below_prefix(head.uri.path()).filter(|_| self.is_behind_node)
    }

    /// Serves a static file. Returns `None` if there is no such file, or the method is not GET or HEAD.
    pub(super) fn respond(&self, head: &Parts) -> Option<Reply> {
        let is_read = head.method == Method::GET || head.method == Method::HEAD;
        let forwarded = self.forwarded_path(head);
        let path = forwarded
            .unwrap_or(head.uri.path())
            .strip_prefix('/')
            .filter(|_| is_read)?;
        if forwarded == Some("/") {
            return Some(self.document(CLASS, &head.headers));
        }
        // Ignore case and a trailing slash, because people type this address from their admit card.
        if forwarded.is_none() && path.trim_end_matches('/').eq_ignore_ascii_case("mock") {
            return Some(reply::with(
                self.document(MOCK, &head.headers),
                header::CACHE_CONTROL,
                "no-cache",
            ));
        }
        if !path.is_empty() {
            let name = path.strip_prefix(VERSION)?.strip_prefix('/');
            let file = BY_NAME.get(name.filter(|name| ![INDEX, BUSY, MOCK, CLASS].contains(name))?)?;
            return Some(reply::with(
                encoded(file, &head.headers),
                header::CACHE_CONTROL,
                FOR_EVER,
            ));
        }
        let mut reply = if head.headers.get(header::IF_NONE_MATCH) == Some(&self.index_tag) {
            reply::empty(StatusCode::NOT_MODIFIED)
        } else {
            self.document(INDEX, &head.headers)
        };
        reply.headers_mut().insert(header::ETAG, self.index_tag.clone());
        Some(reply::with(reply, header::CACHE_CONTROL, "no-cache"))
    }

    /// Returns the security headers of every document.
    pub(super) fn document_headers(&self) -> HeaderMap {
        self.document_headers.clone()
    }

    pub(super) fn busy(&self, headers: &HeaderMap) -> Reply {
        self.document(BUSY, headers)
    }

    fn document(&self, name: &str, headers: &HeaderMap) -> Reply {
        let mut reply = BY_NAME.get(name).map_or_default(|file| encoded(file, headers));
        reply.headers_mut().extend(self.document_headers.clone());
        reply
    }
}

fn encoded(file: &File, headers: &HeaderMap) -> Reply {
    let content_type = match file.name.rsplit('.').next() {
        Some("html") => reply::HTML,
        Some("css") => "text/css; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("json" | "map") => reply::JSON,
        Some("svg") => "image/svg+xml",
        Some(_) | None => "application/octet-stream",
    };
    let packed = |(coding, body): (&'static str, Option<&'static [u8]>)| {
        let body = body.filter(|_| reply::accepts(headers, coding))?;
        Some(reply::with(
            reply::of(content_type, body),
            header::CONTENT_ENCODING,
            coding,
        ))
    };
    let packed = [("br", file.brotli), ("gzip", file.gzip)]
        .into_iter()
        .find_map(packed);
    let reply = packed.unwrap_or_else(|| reply::of(content_type, file.plain));
    reply::with(reply, header::VARY, "Accept-Encoding")
}
