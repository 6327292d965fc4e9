//! Combines a paper's file and the paper setter's import decisions into one upload. The decisions travel in the body
//! because they can reveal answer keys, and URLs get into logs. The `format` parameter announces them, so a coordinator
//! that does not support decisions refuses the upload instead of ignoring them.

use bytes::Bytes;
use import::decisions::{DECISIONS_BYTES_MAX, Decisions, DecisionsError};

use crate::Upload;

const SUFFIX: &str = "+decisions";

/// Returns the `format` parameter and the body for importing or comparing `file` with `decisions`.
pub fn joined(format: Option<&str>, file: Bytes, decisions: &Decisions) -> (Option<String>, Upload) {
    if decisions.is_empty() {
        return (format.map(str::to_owned), Upload(file));
    }
    let body = [format!("{decisions}\n").as_bytes(), &file].concat();
    (
        Some(format!("{}{SUFFIX}", format.unwrap_or_default())),
        Upload(body.into()),
    )
}

/// Reverses [`joined`], and returns the file's own format, its bytes, and the decisions.
pub fn split<'a>(format: &'a str, body: &'a [u8]) -> Result<(&'a str, &'a [u8], Decisions), DecisionsError> {
    // A `+` that is typed into a URL's query arrives as a space.
    let Some(format) = format
        .strip_suffix(SUFFIX)
        .or_else(|| format.strip_suffix(" decisions"))
    else {
        return Ok((format, body, Decisions::default()));
    };
    let mut first = body.iter().take(DECISIONS_BYTES_MAX + 1);
    let end = first
        .position(|byte| *byte == b'\n')
        .ok_or(DecisionsError::Unreadable(1))?;
    Ok((
        format,
        &body[end + 1..],
        String::from_utf8_lossy(&body[..end]).parse()?,
    ))
}

#[cfg(test)]
mod tests {
    use import::decisions::{Decision, LineId};

    use super::*;

    #[test]
    fn decisions_travel_before_the_file_and_change_nothing_where_there_are_none() {
        let file = b"PK\n\xff";
        let mut decisions = Decisions::default();
        for expected in ["docx", "docx+decisions"] {
            let (format, body) = joined(Some("docx"), Bytes::from_static(file), &decisions);
            assert_eq!(format.as_deref(), Some(expected));
            assert_eq!(
                split(expected, &body.0),
                Ok(("docx", &file[..], decisions.clone()))
            );
            decisions.set(LineId::default(), Decision::Right(2)).unwrap();
        }
        assert!(split("docx+decisions", file).is_err() && split("docx+decisions", b"").is_err());
    }
}
