//! Lets a page verify that a response belongs to its own request. Some web filters between the PCs and a node cache
//! responses despite `no-store`, and serve them to the next candidate who requests the same URL. So a page adds a
//! random `ask` value to each URL, and accepts only a response that echoes it.

use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri};

/// The response header that echoes the request's `ask` value.
const ASKED: HeaderName = HeaderName::from_static("asked");

const ASK_CHARS_MAX: usize = 32;

/// Returns the request's `ask` query value. `None` if it is missing, too long, or not only lower-case letters and
/// digits.
pub(super) fn of(uri: &Uri) -> Option<HeaderValue> {
    let drawn = uri
        .query()?
        .split('&')
        .find_map(|part| part.strip_prefix("ask="))?;
    let is_plain = drawn
        .bytes()
        .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
    if drawn.is_empty() || drawn.len() > ASK_CHARS_MAX || !is_plain {
        return None;
    }
    HeaderValue::from_str(drawn).ok()
}

/// Adds the `Asked` header to a response, if the request had an `ask` value.
pub(super) fn name(headers: &mut HeaderMap, asked: Option<HeaderValue>) {
    if let Some(asked) = asked {
        headers.insert(ASKED, asked);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_named_by_letters_and_digits_alone() {
        let named = |uri: &'static str| of(&Uri::from_static(uri));
        assert_eq!(
            named("/api/v1/attempt?ask=a1b2"),
            Some(HeaderValue::from_static("a1b2"))
        );
        assert_eq!(
            named("/api/v1/attempt?x=1&ask=7"),
            Some(HeaderValue::from_static("7"))
        );
        let long = format!("/api/v1/attempt?ask={}", "a".repeat(ASK_CHARS_MAX + 1));
        assert_eq!(of(&long.parse().unwrap()), None);
        for nothing in ["/", "/?ask=", "/?ask=%0d%0a", "/?ask=A", "/?task=a"] {
            assert_eq!(named(nothing), None, "{nothing}");
        }
    }
}
