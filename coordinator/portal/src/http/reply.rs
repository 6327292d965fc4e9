//! Builds replies, and compresses their bodies.

use std::io::Write as _;

use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use http_body_util::Full;
use hyper::{
    Response, StatusCode,
    header::{self, HeaderMap, HeaderName, HeaderValue},
};
use serde::Serialize;

use crate::library::Coding;

pub(super) const JSON: &str = "application/json";
pub(super) const HTML: &str = "text/html; charset=utf-8";
pub(super) const TEXT: &str = "text/plain; charset=utf-8";

/// The minimum size of a body that is compressed. A smaller one fits into the first packets anyway, and is not worth
/// the CPU time on result day.
const COMPRESSED_FROM_BYTES: usize = 4096;

pub(super) type Reply = Response<Full<Bytes>>;

/// A body that is encoded and compressed once, because it is sent many times.
#[derive(Clone)]
pub(super) struct Encoded {
    content_type: &'static str,
    plain: Bytes,
    gzip: Option<Bytes>,
}

impl Encoded {
    pub(super) fn new(value: &impl Serialize) -> Self {
        Self::from_bytes(JSON, to_json(value))
    }

    pub(super) fn from_bytes(content_type: &'static str, plain: Vec<u8>) -> Self {
        Self {
            content_type,
            gzip: gzip(&plain, Compression::best()),
            plain: plain.into(),
        }
    }

    pub(super) fn reply(self, coding: Coding) -> Reply {
        match self.gzip.filter(|_| coding == Coding::Gzip) {
            Some(packed) => with(of(self.content_type, packed), header::CONTENT_ENCODING, "gzip"),
            None => of(self.content_type, self.plain),
        }
    }
}

pub(super) fn of(content_type: &'static str, body: impl Into<Bytes>) -> Reply {
    with(
        Response::new(Full::new(body.into())),
        header::CONTENT_TYPE,
        content_type,
    )
}

pub(super) fn with(mut reply: Reply, name: HeaderName, value: &'static str) -> Reply {
    reply.headers_mut().insert(name, HeaderValue::from_static(value));
    reply
}

pub(super) fn with_status(mut reply: Reply, status: StatusCode) -> Reply {
    *reply.status_mut() = status;
    reply
}

pub(super) fn empty(status: StatusCode) -> Reply {
    with_status(Reply::default(), status)
}

pub(super) fn text(text: impl Into<Bytes>) -> Reply {
    of(TEXT, text)
}

/// Returns `content` as a file download. `name` is not escaped: it must consist only of an exam's short name and
/// numbers.
pub(super) fn download(name: &str, content: String) -> Reply {
    let mut reply = text(content);
    if let Ok(value) = format!("attachment; filename=\"{name}\"").try_into() {
        reply.headers_mut().insert(header::CONTENT_DISPOSITION, value);
    }
    reply
}

pub(super) fn json(value: &impl Serialize, coding: Coding) -> Reply {
    let plain = to_json(value);
    match (coding == Coding::Gzip)
        .then(|| gzip(&plain, Compression::new(2)))
        .flatten()
    {
        Some(packed) => coded_json(packed, Coding::Gzip),
        None => of(JSON, plain),
    }
}

/// Returns a JSON reply whose `body` is already encoded in `coding`.
pub(super) fn coded_json(body: Bytes, coding: Coding) -> Reply {
    match coding {
        Coding::Plain => of(JSON, body),
        Coding::Gzip => with(of(JSON, body), header::CONTENT_ENCODING, "gzip"),
    }
}

pub(super) fn coding(headers: &HeaderMap) -> Coding {
    if accepts(headers, "gzip") {
        Coding::Gzip
    } else {
        Coding::Plain
    }
}

pub(super) fn accepts(headers: &HeaderMap, coding: &str) -> bool {
    let list = headers
        .get(header::ACCEPT_ENCODING)
        .and_then(|value| value.to_str().ok());
    list.unwrap_or_default().split(',').any(|one| {
        let (name, weight) = one.split_once(';').unwrap_or((one, ""));
        let weight = weight
            .trim()
            .strip_prefix("q=")
            .and_then(|weight| weight.parse::<f32>().ok());
        name.trim() == coding && weight.is_none_or(|weight| weight > 0.0)
    })
}

fn to_json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("the API's maps have texts and numbers as keys")
}

fn gzip(plain: &[u8], level: Compression) -> Option<Bytes> {
    if plain.len() < COMPRESSED_FROM_BYTES {
        return None;
    }
    let mut packer = GzEncoder::new(Vec::new(), level);
    packer.write_all(plain).ok()?;
    packer.finish().ok().map(Bytes::from)
}
