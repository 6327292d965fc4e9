//! `GET /api/v1/photo`: returns the signed-in candidate's own photo, as district IT imported it. It never returns
//! another candidate's. Photos are brought for the board's exams, so a link for one test opens none.

use axum::{
    extract::State,
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};

use crate::{
    disk_work::disk_work,
    http::{backend::Backend, extract::SignedIn, problem::Problem},
};

/// The photo is not cached, because a hall's devices are shared. The page fetches it only once after signing in.
const CACHE: HeaderValue = HeaderValue::from_static("no-store");

pub async fn photo(State(backend): State<Backend>, SignedIn(claims): SignedIn) -> Result<Response, Problem> {
    backend.limiter().read(&claims)?;
    let photos = backend.photos().filter(|_| claims.test.is_none());
    let photos = photos.cloned().ok_or_else(Problem::no_photo)?;
    let photo = disk_work(move || photos.get(claims.candidate)).await;
    let photo = photo.ok_or_else(Problem::no_photo)?;
    let content_type = HeaderValue::from_static(photo.format.content_type());
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, CACHE),
    ];
    Ok((headers, photo.bytes).into_response())
}
