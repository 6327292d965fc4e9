//! Which path is answered by what. `docs/reference/ops-api.md` lists the same.

use axum::{
    Router,
    extract::State,
    http::{StatusCode, header},
    middleware,
    response::IntoResponse,
    routing::{delete, get, post},
};

use super::{
    Api, access, bundle, ca, certificates, exported, incidents, keys, logs, marks, own, problem::Problem,
    receipts, reconciliation, registry, release, reopen, results, roster, sittings, status, unsealed,
    upgrade, web,
};
use crate::service::publish as papers;

/// The whole API.
pub(crate) fn router(api: Api) -> Router {
    let protected = Router::new()
        .route("/api/v1/status", get(status::status))
        .route("/api/v1/incidents", get(incidents::list))
        .route("/api/v1/incidents/seen", post(incidents::see))
        .route(
            "/api/v1/districts",
            get(registry::districts).post(registry::add_district),
        )
        .route("/api/v1/districts/{district}/bundle", get(bundle::make))
        .route("/api/v1/nodes", get(registry::nodes))
        .route("/api/v1/nodes/token", post(registry::node_token))
        .route("/api/v1/nodes/{node}", delete(registry::remove_node))
        .route("/api/v1/renewals", post(certificates::renew))
        .route("/api/v1/ca", get(ca::show))
        .route("/api/v1/ca/replace", post(ca::replace))
        .route("/api/v1/ca/finish", post(ca::finish))
        .route("/api/v1/ca/follow", post(ca::follow))
        .route("/api/v1/web", get(web::list))
        .route("/api/v1/web/{node}", post(web::put))
        .route("/api/v1/upgrade", get(upgrade::show))
        .route("/api/v1/upgrade/finish", post(upgrade::finish))
        .route("/api/v1/coordinators", get(status::coordinators))
        .route("/api/v1/coordinators/token", post(registry::coordinator_token))
        .route("/api/v1/coordinators/{id}", delete(registry::remove_coordinator))
        .route("/api/v1/roster", post(roster::take))
        .route("/api/v1/roster/preview", post(roster::preview))
        .route("/api/v1/candidates", get(roster::registered))
        .route("/api/v1/papers", get(papers::list).post(papers::import))
        .route("/api/v1/papers/{paper}/content", get(unsealed::content))
        .route("/api/v1/papers/{paper}/compare", post(unsealed::compare))
        .route("/api/v1/papers/{paper}/key", post(keys::correct_key))
        .route("/api/v1/papers/{paper}/key/preview", post(keys::preview_key))
        .route("/api/v1/papers/{paper}/release", post(release::release))
        .route("/api/v1/papers/{paper}/schedule", post(release::schedule))
        .route("/api/v1/papers/{paper}/unschedule", post(release::unschedule))
        .route("/api/v1/papers/{paper}/withdraw", post(release::withdraw))
        .route("/api/v1/papers/{paper}/shares", post(release::shares))
        .route(
            "/api/v1/officers",
            get(release::officers).post(release::add_officer),
        )
        .route("/api/v1/officers/{officer}/remove", post(release::remove_officer))
        .merge(of_sittings())
        .route("/api/v1/cluster", get(exported::cluster))
        .route("/api/v1/receipts/check", post(receipts::check))
        .route("/api/v1/logs", get(logs::list))
        .route("/api/v1/logs/signed", get(logs::signed))
        .route("/api/v1/logs/import", post(exported::import))
        .route("/api/v1/logs/{log}/frames", get(logs::frames))
        .route("/api/v1/logs/{log}/forks", get(logs::forks))
        .route("/metrics", get(metrics))
        .route_layer(middleware::from_fn_with_state(api.clone(), access::require_token));
    Router::new()
        .merge(protected)
        .merge(of_this_machine(&api))
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(readyz))
        .fallback(|| async {
            Problem::not_found("there is nothing here; docs/reference/ops-api.md lists the paths")
        })
        .method_not_allowed_fallback(|| async { Problem::method() })
        .layer(middleware::from_fn(daemon::drain::drain_request_body))
        .with_state(api)
}

/// For the commands of `pariksha-coordinator` on this machine.
fn of_this_machine(api: &Api) -> Router<Api> {
    Router::new()
        .route("/api/v1/own/standing", get(own::standing))
        .route("/api/v1/own/backup", get(own::backup))
        .route_layer(middleware::from_fn_with_state(
            api.clone(),
            own::require_own_token,
        ))
}

/// Sittings, and what comes of them.
fn of_sittings() -> Router<Api> {
    Router::new()
        .route("/api/v1/sittings", get(sittings::list).post(sittings::create))
        .route("/api/v1/sittings/lost", get(sittings::lost))
        .route("/api/v1/sittings/{sitting}/take-back", post(sittings::take_back))
        .route("/api/v1/sittings/{sitting}/score", post(results::score))
        .route("/api/v1/sittings/{sitting}/results", get(results::export))
        .route("/api/v1/sittings/{sitting}/versions", get(results::versions))
        .route("/api/v1/sittings/{sitting}/compare", get(results::compare))
        .route("/api/v1/sittings/{sitting}/analysis", get(results::analyse))
        .route("/api/v1/sittings/{sitting}/tables/{table}", get(results::table))
        .route(
            "/api/v1/sittings/{sitting}/review",
            get(results::review::list).post(results::review::decide),
        )
        .route("/api/v1/sittings/{sitting}/names", post(results::names::correct))
        .route("/api/v1/normalised", get(results::normalise))
        .route("/api/v1/sittings/{sitting}/marks", get(marks::status))
        .route("/api/v1/sittings/{sitting}/tolerance", post(marks::tolerate))
        .route("/api/v1/sittings/{sitting}/scripts/{item}", get(marks::scripts))
        .route(
            "/api/v1/sittings/{sitting}/scripts/{item}/question",
            get(marks::question),
        )
        .route(
            "/api/v1/sittings/{sitting}/scripts/{item}/withdraw",
            post(marks::withdraw),
        )
        .route("/api/v1/marks", post(marks::take))
        .route(
            "/api/v1/sittings/{sitting}/reconciliation",
            get(reconciliation::reconcile),
        )
        .route("/api/v1/sittings/{sitting}/attempts", get(results::attempts))
        .route("/api/v1/sittings/{sitting}/reopen", post(reopen::reopen))
}

/// Ready: it knows its cluster and a leader.
async fn readyz(State(api): State<Api>) -> impl IntoResponse {
    let knows_cluster = api.centre.read(|state| state.cluster().is_some());
    let leader = api.centre.leader();
    let ready = knows_cluster && leader.is_some();
    let status = if ready {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    let body = serde_json::json!({
        "ready": ready,
        "knows_cluster": knows_cluster,
        "leader": leader.map(|id| id.0),
    });
    (status, axum::Json(body))
}

async fn metrics(State(api): State<Api>) -> impl IntoResponse {
    api.gauges.set(&api).await;
    (
        [(header::CONTENT_TYPE, daemon::metrics::CONTENT_TYPE)],
        api.metrics.encode(),
    )
}
