//! `GET /api/v1/papers/{paper}/{version}`: the sealed paper, byte for byte as the centre sealed it. The node never opens it.

use axum::{
    body::Body,
    extract::{Path, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::Response,
};
use protocol::ids::{PaperId, PaperRef, PaperVersion};

use crate::{
    attempts::{eligibility::is_theirs, wall},
    http::{
        backend::{Backend, candidate, not_withdrawn},
        extract::SignedIn,
        page::{is_unchanged, quoted},
        problem::Problem,
    },
};

/// A version of a paper never changes, so browsers may cache it for ever.
const CACHE: HeaderValue = HeaderValue::from_static("private, max-age=31536000, immutable");

/// Returns the sealed paper to a candidate who has a sitting with it.
pub async fn paper(
    State(backend): State<Backend>,
    SignedIn(claims): SignedIn,
    Path((paper, version)): Path<(u32, u16)>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    backend.limiter().read(&claims)?;
    let catalogue = backend.feed().catalogue();
    let candidate = candidate(&backend, &catalogue, &claims)?;
    let paper = PaperRef {
        paper: PaperId(paper),
        version: PaperVersion(version),
    };
    let table = backend.attempts().table();
    let mut sittings = catalogue.sittings.values();
    let sitting = sittings.find(|one| {
        one.paper == paper
            && claims.covers(one, catalogue.original_of(one.id))
            && is_theirs(&catalogue, table, one, candidate)
    });
    let found = sitting.zip(catalogue.papers.get(&paper));
    let (sitting, notice) = found.ok_or_else(|| Problem::no_paper(paper))?;
    let now = backend.when().at;
    if wall::is_barred(&catalogue, sitting, now) {
        let is_paused = catalogue.is_unsupervised(sitting);
        return Err(Problem::board_day(
            is_paused.then(|| wall::pause_end(&catalogue, now)),
        ));
    }
    not_withdrawn(&catalogue, paper)?;
    let sealed = backend.feed().blob(notice.blob);
    let sealed = sealed.ok_or_else(|| Problem::no_paper(paper))?;
    let tag = quoted(&notice.blob.to_string());
    let unchanged = is_unchanged(&headers, &tag);
    let mut response = Response::new(if unchanged {
        Body::empty()
    } else {
        Body::from(sealed)
    });
    if unchanged {
        *response.status_mut() = StatusCode::NOT_MODIFIED;
    }
    let octets = HeaderValue::from_static("application/octet-stream");
    response.headers_mut().insert(header::CONTENT_TYPE, octets);
    response.headers_mut().insert(header::ETAG, tag);
    response.headers_mut().insert(header::CACHE_CONTROL, CACHE);
    Ok(response)
}
