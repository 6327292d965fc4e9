//! A font for devices that cannot show Devanagari. It is read from a file on this machine (from the node's package or
//! Debian's fonts-noto-core), and is not embedded in the program. The page requests it only after detecting that the
//! device has no such font.

use std::{fs::File, io::Read, path::Path};

use axum::{
    body::{Body, Bytes},
    http::{HeaderMap, HeaderValue, header},
    response::Response,
};

use super::{is_unchanged, not_modified, tag_of};

/// The maximum size of the font file. Noto Sans Devanagari has 220 KB.
const BYTES_MAX: u64 = 4 * 1024 * 1024;

const CACHING: &str = "public, max-age=604800";

/// The font file, which is read once at start-up.
pub(super) struct Font {
    bytes: Bytes,
    tag: HeaderValue,
    content_type: &'static str,
}

impl Font {
    /// Reads the font at `path`. If that fails, logs the reason and returns `None`.
    pub(super) fn read(path: &Path) -> Option<Self> {
        match bytes_of(path) {
            Ok(bytes) => Some(Self {
                tag: tag_of(&bytes),
                content_type: if bytes.starts_with(b"wOF2") {
                    "font/woff2"
                } else {
                    "font/ttf"
                },
                bytes: bytes.into(),
            }),
            Err(error) => {
                tracing::info!(
                    path = %path.display(), %error,
                    "no font for devices without Devanagari; install fonts-noto-core or set http.devanagari_font"
                );
                None
            }
        }
    }

    /// Builds the response, or a 304 if the browser already has the font.
    pub(super) fn response(&self, headers: &HeaderMap) -> Response {
        if is_unchanged(headers, &self.tag) {
            return not_modified(&self.tag);
        }
        let mut response = Response::new(Body::from(self.bytes.clone()));
        let answer = response.headers_mut();
        answer.insert(header::CONTENT_TYPE, HeaderValue::from_static(self.content_type));
        answer.insert(header::CACHE_CONTROL, HeaderValue::from_static(CACHING));
        answer.insert(header::ETAG, self.tag.clone());
        response
    }
}

fn bytes_of(path: &Path) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(BYTES_MAX + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > BYTES_MAX {
        return Err(std::io::Error::other(format!(
            "it has more than {BYTES_MAX} bytes"
        )));
    }
    Ok(bytes)
}
