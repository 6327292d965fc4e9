//! Reads files that contain a single secret.

use std::path::Path;

use crate::failure::Failure;

const FILE_BYTES_MAX: u64 = 1024;

/// Reads a token or a session from a file. `what` completes the error message "FILE does not hold".
pub(crate) fn read(path: &Path, what: &str) -> Result<String, Failure> {
    let failed = |error| Failure::file(path, &error);
    let is_short = std::fs::metadata(path).map_err(failed)?.len() <= FILE_BYTES_MAX;
    let bytes = if is_short {
        std::fs::read(path).map_err(failed)?
    } else {
        Vec::new()
    };
    let token = str::from_utf8(&bytes).map_or_default(str::trim);
    if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(Failure::Usage(format!("{} does not hold {what}", path.display())));
    }
    Ok(token.to_owned())
}
