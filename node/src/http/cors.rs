//! CORS: which pages from other origins may call this node, so that a page loaded from one node can fail over to
//! another.
//!
//! A hall may open a node under a host name that is not in the feed's list of nodes. So paths that need a token are
//! open to any origin: tokens are not cookies, and a foreign page has none. Paths that need no token are open only to
//! the origins of the site's other nodes.

use axum::{
    body::Body,
    http::{HeaderValue, Method, Request, StatusCode, header},
    response::Response,
};

use super::backend::Backend;
use crate::feed::Catalogue;

/// How long a browser may cache a preflight response, in seconds.
const PREFLIGHT_SECONDS: &str = "600";

/// The path prefixes under which every route needs a token.
const WITH_TOKEN: [&str; 5] = [
    "/hall/api/",
    "/api/v1/attempt",
    "/api/v1/sittings",
    "/api/v1/papers/",
    "/api/v1/photo",
];

/// Returns the request's `Origin` if the request is cross-origin and that origin may read the response.
pub(super) fn allowed<B>(backend: &Backend, request: &Request<B>) -> Option<HeaderValue> {
    let origin = request.headers().get(header::ORIGIN)?;
    let site = request.headers().get("sec-fetch-site");
    if site.is_some_and(|site| site == "same-origin") {
        return None;
    }
    let path = request.uri().path();
    let is_allowed = if WITH_TOKEN.iter().any(|start| path.starts_with(start)) {
        origin.to_str().is_ok_and(|text| origin_of(text) == Some(text))
    } else {
        is_peer(
            &backend.feed().catalogue(),
            backend.attempts().table().own(),
            origin,
        )
    };
    is_allowed.then(|| origin.clone())
}

pub(super) fn is_preflight<B>(request: &Request<B>) -> bool {
    request.method() == Method::OPTIONS
        && request
            .headers()
            .contains_key(header::ACCESS_CONTROL_REQUEST_METHOD)
}

/// Builds the response to a preflight request. It permits nothing if `origin` is `None`.
pub(super) fn preflight(origin: Option<HeaderValue>) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    if origin.is_some() {
        let (headers, value) = (response.headers_mut(), HeaderValue::from_static);
        headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, value("GET, POST"));
        headers.insert(
            header::ACCESS_CONTROL_ALLOW_HEADERS,
            value("authorization, content-type, if-none-match"),
        );
        headers.insert(header::ACCESS_CONTROL_MAX_AGE, value(PREFLIGHT_SECONDS));
    }
    mark(&mut response, origin);
    response
}

/// Adds the CORS headers that let `origin`, if given, read the response.
pub(super) fn mark(response: &mut Response, origin: Option<HeaderValue>) {
    let (headers, value) = (response.headers_mut(), HeaderValue::from_static);
    headers.append(header::VARY, value("Origin"));
    if let Some(origin) = origin {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        headers.insert(
            header::ACCESS_CONTROL_EXPOSE_HEADERS,
            value("Asked, Retry-After, ETag, Look-Again-Ms, Server-Time-Ms, Pariksha-Zone, Pariksha-Offsets"),
        );
    }
}

fn is_peer(catalogue: &Catalogue, own: protocol::ids::NodeId, origin: &HeaderValue) -> bool {
    let mut peers = catalogue.peers_of(own).into_iter();
    peers.any(|peer| origin_of(&peer.candidate_url).is_some_and(|url| url.as_bytes() == origin.as_bytes()))
}

/// Returns the origin of an HTTP or HTTPS `url` (scheme, host and port), or `None` if it is malformed or unsafe to put
/// into a header.
pub fn origin_of(url: &str) -> Option<&str> {
    let (scheme, rest) = url.split_once("://")?;
    let host = rest.split(['/', '?', '#']).next()?;
    let is_safe = !host.is_empty()
        && host
            .bytes()
            .all(|byte| byte.is_ascii_graphic() && !b";,'\"".contains(&byte));
    (matches!(scheme, "http" | "https") && is_safe).then(|| &url[..scheme.len() + 3 + host.len()])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_is_scheme_host_and_port_and_nothing_that_could_end_a_header() {
        assert_eq!(
            origin_of("https://mumbai-1.example:8443/"),
            Some("https://mumbai-1.example:8443")
        );
        assert_eq!(origin_of("http://localhost:8080"), Some("http://localhost:8080"));
        for bad in [
            "",
            "mumbai",
            "ftp://x",
            "https://",
            "https://a;script-src *",
            "https://a b",
        ] {
            assert_eq!(origin_of(bad), None, "{bad}");
        }
    }
}
