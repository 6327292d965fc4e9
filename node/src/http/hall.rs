//! The hall page's adapter over [`crate::service`]. These routes are private to the page in `node/hall`, and are not an
//! API for other programs.
//!
//! A request carries a bearer token and no cookie, so the page can call any node of the site. Its query has an `id`
//! that stays the same when the page retries.

mod assets;
mod reply;

use std::{io, time::Duration};

use axum::{
    Json, Router,
    body::{Body, Bytes},
    extract::{DefaultBodyLimit, FromRequestParts, Path, Query, Request, State},
    http::{HeaderValue, StatusCode, header, request::Parts},
    middleware::{Next, from_fn, from_fn_with_state},
    response::{IntoResponse, Response},
    routing::{get, post},
};
use futures::TryStreamExt;
use protocol::{
    answers_file::FILE_BYTES_MAX,
    hall::EntryId,
    ids::{CandidateId, SittingId},
};
use serde::Deserialize;
use serde_json::json;
use tower_http::timeout::RequestBodyTimeoutLayer;

use super::{
    admission::Priority,
    backend::Backend,
    cors,
    extract::{Anyone, JsonBody},
    limiter::rate_limit_address,
    problem::Problem,
};
use crate::service::{
    Error, Invigilator, Service,
    hall::{PIXELS_MAX, SignInForm},
};

/// The size limit for a body that is not a file. It fits 2,000 candidate numbers, and the longest report.
const BODY_BYTES_MAX: usize = 128 * 1024;
/// The idle timeout of a request's body. A USB drive may be slow, but a stalled one must not block other imports.
const SILENCE_MAX: Duration = Duration::from_mins(1);

/// The query parameters of all hall routes. Each route uses only some of them.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Parameters {
    id: Option<EntryId>,
    exam: Option<SittingId>,
    known: String,
    typed: String,
    width: usize,
}

/// An authenticated request. Handlers can reach the service only through it, so none can forget to authenticate.
struct Call {
    service: Service,
    who: Invigilator,
    query: Parameters,
}

/// Like [`Call`], for the routes that also work while the clock is unconfirmed: confirming it, and signing out.
struct ClockCall(Call);

pub(super) fn router(backend: &Backend, service: Service) -> Router<Backend> {
    let door = service.clone();
    let sign_in =
        async move |Anyone(from), Query(query): Query<Parameters>, JsonBody(form): JsonBody<SignInForm>| {
            door.sign_in(rate_limit_address(from), &form, query.request())
                .await
                .map(|token| Json(json!({ "token": token })))
        };
    let api = in_the_hall()
        .merge(with_files())
        .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
        .layer(RequestBodyTimeoutLayer::new(SILENCE_MAX));
    Router::new()
        .route("/hall/sign-in", post(sign_in))
        .nest("/hall/api", api.with_state(service))
        .layer(from_fn_with_state(backend.clone(), admit))
        .layer(from_fn(daemon::drain::drain_request_body))
        .route("/hall", get(assets::document))
        .route("/hall/", get(assets::document))
        .route("/hall/files/{name}", get(assets::file))
}

#[rustfmt::skip]
fn in_the_hall() -> Router<Service> {
    Router::new()
        .route("/view", get(async |call: Call| Json(call.service.hall_view(&call.who, call.query.exam, &call.query.known))))
        .route("/candidate", get(async |call: Call, Query(key)| call.service.candidate_detail(&call.who, key).map(Json)))
        .route("/places", get(async |call: Call| Json(call.service.places_of(&call.who, &call.query.typed))))
        .route("/entries/{exam}", get(async |call: Call, Path(exam)| call.service.hall_entries(&call.who, exam).map(Json)))
        .route("/day-end", get(async |call: Call| Json(call.service.day_end(&call.who))))
        .route("/findings", get(async |call: Call| call.service.findings(&call.who).await.map(Json)))
        .route("/ready/{exam}", post(async |call: Call, Path(exam)| call.service.report_ready(&call.who, exam).await.map(Json)))
        .route("/record", post(async |call: Call, Json(form)| call.service.record(&call.who, form).await.map(Json)))
        .route("/correct", post(async |call: Call, Json(form)| call.service.correct(&call.who, form).await.map(Json)))
        .route("/hand-in", post(async |call: Call, Json(key)| call.service.hand_in(&call.who, key).await.map(Json)))
        .route("/spare-code", post(async |call: Call, Json(key)| call.service.give_code(&call.who, key).await.map(Json)))
        .route("/unlock", post(async |call: Call, Json(form)| call.service.unlock(&call.who.caller(), &form).await.map(Json)))
        .route("/extend", post(async |call: Call, Json(form)| call.service.extend(&call.who.caller(), form).await.map(Json)))
        .route("/reopen", post(async |call: Call, Json(form)| call.service.reopen(&call.who.caller(), &form).await.map(Json)))
        .route("/telephone", post(async |call: Call, Json(form)| call.service.enter_code(&call.who.caller(), &form).await.map(Json)))
        .route("/shares/{paper}", post(async |call: Call, paper: Path<String>, Json(form)| call.service.open_paper(&call.who.caller(), &paper, &form).await.map(Json)))
        .route("/clock", post(async |ClockCall(call), Json(form)| call.service.confirm_clock(&call.who.caller(), &form).await.map(Json)))
        .route("/sign-out", post(async |ClockCall(call)| call.service.sign_out(call.who).await.map(Json)))
}

fn with_files() -> Router<Service> {
    let answers = async |call: Call, file: Bytes| {
        call.service
            .import_answers(&call.who.caller(), file)
            .await
            .map(Json)
    };
    let scan = async |call: Call, frame: Bytes| {
        call.service
            .scan(&call.who, call.query.width, frame)
            .await
            .map(Json)
    };
    let import_photo = async |call: Call, Path(candidate), file: Bytes| {
        call.service
            .import_photo(&call.who, candidate, file.into())
            .await
            .map(Json)
    };
    let bundle = async |call: Call, file: Body| {
        call.service
            .import_bundle(&call.who, file.into_data_stream().map_err(io::Error::other))
            .await
            .map(Json)
    };
    let export = async |call: Call| call.service.export(&call.who).await.map(Body::from_stream);
    Router::new()
        .route("/scan", post(scan))
        .route("/photos/{candidate}", get(photo).post(import_photo))
        .layer(DefaultBodyLimit::max(PIXELS_MAX))
        .route(
            "/answers",
            post(answers).layer(DefaultBodyLimit::max(FILE_BYTES_MAX)),
        )
        .route("/bundle", post(bundle))
        .route("/export", post(export))
}

async fn photo(call: Call, Path(candidate): Path<CandidateId>) -> Result<Response, Error> {
    Ok(match call.service.photo(&call.who, candidate).await? {
        Some(photo) => ([(header::CONTENT_TYPE, photo.format.content_type())], photo.bytes).into_response(),
        None => StatusCode::NO_CONTENT.into_response(),
    })
}

/// Middleware for CORS and admission control. Under load, candidates' saves take priority over hall requests.
async fn admit(State(backend): State<Backend>, request: Request, next: Next) -> Response {
    let origin = cors::allowed(&backend, &request);
    if cors::is_preflight(&request) {
        return cors::preflight(origin);
    }
    // The permit is given back at once, because these handlers wait for their clients' bodies.
    let has_room = backend.admission().enter(Priority::Other).is_some();
    let mut response = if has_room {
        next.run(request).await
    } else {
        Problem::too_busy().into_response()
    };
    response
        .headers_mut()
        .insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    cors::mark(&mut response, origin);
    response
}

impl Parameters {
    fn request(&self) -> EntryId {
        self.id.unwrap_or_else(|| EntryId(rand::random()))
    }
}

impl Call {
    fn of(
        parts: &Parts,
        service: &Service,
        check: fn(&Service, &str, EntryId) -> Result<Invigilator, Error>,
    ) -> Result<Self, Error> {
        let Query(query) = Query::<Parameters>::try_from_uri(&parts.uri)
            .map_err(|error| Error::Invalid(error.body_text()))?;
        let token = parts
            .headers
            .get(header::AUTHORIZATION)
            .and_then(|value| value.to_str().ok()?.strip_prefix("Bearer "));
        Ok(Self {
            who: check(service, token.unwrap_or_default(), query.request())?,
            service: service.clone(),
            query,
        })
    }
}

impl FromRequestParts<Service> for Call {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, service: &Service) -> Result<Self, Error> {
        Self::of(parts, service, Service::invigilator)
    }
}

impl FromRequestParts<Service> for ClockCall {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, service: &Service) -> Result<Self, Error> {
        Call::of(parts, service, Service::clock_witness).map(Self)
    }
}
