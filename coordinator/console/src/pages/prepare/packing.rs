//! Packs the chunks of a checked list into the page, so that the browser can send them back one after another.

use std::io::{Read, Write};

use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use ops_api::JSON_BYTES_MAX;

use crate::{form::unreadable, prelude::*};

/// Compresses `bytes` with gzip and encodes them as Base64. Uncompressed, the page for a million rows would exceed a
/// browser's maximum string length.
pub(super) fn packed(bytes: &[u8]) -> Result<String, ServiceError> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::new(3));
    gzip.write_all(bytes).map_err(ServiceError::fault)?;
    Ok(STANDARD.encode(gzip.finish().map_err(ServiceError::fault)?))
}

/// Reverses [`packed`]. The output is truncated at the size limit of a JSON body.
pub(super) fn unpacked(text: &str) -> Result<Vec<u8>, ServiceError> {
    let (gzip, mut bytes) = (STANDARD.decode(text).map_err(unreadable)?, Vec::new());
    GzDecoder::new(&gzip[..])
        .take(JSON_BYTES_MAX as u64)
        .read_to_end(&mut bytes)
        .map_err(unreadable)?;
    Ok(bytes)
}
