//! The default security and caching headers, which are added to every response according to the kind of request.

use axum::http::{HeaderMap, HeaderName, HeaderValue, header};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Save,
    Api,
    Page,
}

/// Adds the default headers that the handler has not set. A save's reply and the page's modules are never displayed as
/// documents, so they omit the headers that apply only to documents.
pub(super) fn guard(headers: &mut HeaderMap, kind: Kind) {
    let is_document = match kind {
        Kind::Save => false,
        Kind::Api => true,
        // Among the page's files, only documents and the worker have a content security policy.
        Kind::Page => headers.contains_key(header::CONTENT_SECURITY_POLICY),
    };
    let mut if_absent = |name: HeaderName, value| {
        headers.entry(name).or_insert(value);
    };
    if kind != Kind::Page {
        // API responses contain personal data, so forbid caching unless the handler has allowed it.
        if_absent(
            header::CACHE_CONTROL,
            const { HeaderValue::from_static("no-store") },
        );
    }
    if_absent(
        header::X_CONTENT_TYPE_OPTIONS,
        const { HeaderValue::from_static("nosniff") },
    );
    if is_document {
        if_absent(
            header::REFERRER_POLICY,
            const { HeaderValue::from_static("no-referrer") },
        );
        if_absent(
            HeaderName::from_static("cross-origin-opener-policy"),
            const { HeaderValue::from_static("same-origin") },
        );
    }
}
