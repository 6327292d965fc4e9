//! `GET /api/v1/photo`: the photo of who asks, as district IT brought it. Nobody gets another's.

use axum::{
    extract::State,
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};

use crate::{
    disk_work::disk_work,
    http::{backend::Backend, extract::SignedIn, problem::Problem},
};

/// The page asks once after signing in; a hall shares its devices.
const CACHE: HeaderValue = HeaderValue::from_static("no-store");

/// Gives the candidate's own photo.
pub async fn photo(State(backend): State<Backend>, SignedIn(claims): SignedIn) -> Result<Response, Problem> {
    backend.limiter().read(&claims)?;
    let photos = backend.photos().cloned().ok_or_else(Problem::no_photo)?;
    let photo = disk_work(move || photos.get(claims.candidate)).await;
    let photo = photo.ok_or_else(Problem::no_photo)?;
    let content_type = HeaderValue::from_static(photo.format.content_type());
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, CACHE),
    ];
    Ok((headers, photo.bytes).into_response())
}
