//! The bearer token: checked in constant time against the hash in the state.

use axum::{
    extract::{Request, State},
    http::{HeaderValue, header},
    middleware::Next,
    response::Response,
};
use ops_api::{CA_HEADER, COORDINATORS_HEADER, ca_mark, officer_secret::token_hash};
use protocol::hash::Hash;

use super::{Api, problem::Problem};

/// A longer token is not one of ours and is not hashed.
const TOKEN_BYTES_MAX: usize = 256;

/// Lets only requests with the cluster's token pass, and only where the cluster listens. Each answer says where the other coordinators are.
pub(super) async fn require_token(
    State(api): State<Api>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let expected = api
        .centre
        .read(|state| state.cluster().map(|cluster| cluster.ops_token_hash));
    let Some(expected) = expected else {
        return Err(Problem::unavailable(
            "this coordinator does not know its cluster yet",
        ));
    };
    let given = request
        .headers()
        .get(header::AUTHORIZATION)
        .and_then(|value| value.to_str().ok())
        .and_then(|value| value.strip_prefix("Bearer "))
        .filter(|token| token.len() <= TOKEN_BYTES_MAX);
    match given {
        Some(token) if is_token(token, &expected) => {}
        _ => return Err(Problem::not_signed_in()),
    }
    if api.centre.was_removed(api.centre.id()) {
        return Err(Problem::removed());
    }
    let mut response = next.run(request).await;
    if let Ok(urls) = HeaderValue::from_str(&api.urls().join(" ")) {
        response.headers_mut().insert(COORDINATORS_HEADER, urls);
    }
    let mark = api.centre.read(|state| {
        state
            .authorities_before()
            .and(state.cluster())
            .map(|cluster| ca_mark(&cluster.ca_certificate))
    });
    if let Some(Ok(mark)) = mark.map(HeaderValue::try_from) {
        response.headers_mut().insert(CA_HEADER, mark);
    }
    Ok(response)
}

/// blake3's own comparison is constant-time.
fn is_token(token: &str, expected: &Hash) -> bool {
    blake3::Hash::from(token_hash(token).0) == blake3::Hash::from(expected.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_token_itself_opens() {
        let hash = token_hash("pko1-abc");
        assert!(is_token("pko1-abc", &hash));
        assert!(!is_token("pko1-abd", &hash));
        assert!(!is_token("", &hash));
    }
}
