//! The handlers for the routes of [`portal_format::wire`]. They are served even under overload.

use std::str::FromStr;

use hyper::{StatusCode, Uri, header, http::request::Parts};
use portal_format::wire::{CHUNK_BYTES_MAX, SEALED_BYTES_MAX};

use super::{
    PublicSite,
    body::RequestBody,
    listener::Peer,
    refusal::{self, CentreError},
    reply::{self, Reply},
    route::{CentreRoute, parameter},
};
use crate::{library::Coding, service::Portal};

pub(super) async fn respond(
    site: &PublicSite,
    route: Option<CentreRoute>,
    head: &Parts,
    body: &mut RequestBody,
    peer: Peer,
) -> Reply {
    let authorization = head.headers.get(header::AUTHORIZATION);
    let token = authorization.and_then(|value| value.to_str().ok()?.strip_prefix("Bearer "));
    if !token.is_some_and(|token| site.portal.invitation.is_token(token)) {
        return refusal::to_centre(&CentreError::Token);
    }
    site.portal.metrics.centre_seen.set(site.portal.now().0 / 1000);
    site.admission.remember_centre(peer.address);
    let done = serve(site, route, &head.uri, body).await;
    done.unwrap_or_else(|error| refusal::to_centre(&error))
}

async fn serve(
    site: &PublicSite,
    route: Option<CentreRoute>,
    uri: &Uri,
    body: &mut RequestBody,
) -> Result<Reply, CentreError> {
    let route = route.ok_or(CentreError::NotFound)?;
    let bytes_max = match route {
        CentreRoute::RestoreList(..) | CentreRoute::RestoreEvidence(..) => SEALED_BYTES_MAX,
        _ => CHUNK_BYTES_MAX,
    };
    let (portal, uri, chunk) = (site.portal.clone(), uri.clone(), body.read(bytes_max).await?);
    site.centre
        .run(move || operate(&portal, route, &uri, &chunk))
        .await?
}

fn operate(portal: &Portal, route: CentreRoute, uri: &Uri, chunk: &[u8]) -> Result<Reply, CentreError> {
    Ok(match route {
        CentreRoute::Status => reply::json(&portal.status(), Coding::Plain),
        CentreRoute::Tests => reply::json(&portal.tests.page(parameter(uri, "after")), Coding::Plain),
        CentreRoute::Chunk(name) => {
            let offset = number(uri, "offset")?.ok_or(CentreError::Parameter("offset"))?;
            portal
                .uploads
                .write(&name, offset, chunk, portal.clock.monotonic_ms())?;
            reply::empty(StatusCode::NO_CONTENT)
        }
        CentreRoute::Install(name) => {
            portal.install(&name)?;
            reply::empty(StatusCode::NO_CONTENT)
        }
        CentreRoute::RestoreList(exam, candidate) => {
            if !portal
                .objections
                .restore_list(&exam, candidate, number(uri, "replaces")?, chunk)?
            {
                return Err(CentreError::Changed);
            }
            reply::empty(StatusCode::NO_CONTENT)
        }
        CentreRoute::RestoreEvidence(exam, candidate, id) => {
            portal.objections.restore_evidence(&exam, candidate, id, chunk)?;
            reply::empty(StatusCode::NO_CONTENT)
        }
        CentreRoute::Objections(exam) => {
            let page = portal
                .objections
                .page(&exam, parameter(uri, "since"), number(uri, "after")?)?;
            reply::json(&page, Coding::Plain)
        }
        CentreRoute::Evidence(exam, candidate, id) => {
            let sealed = portal.objections.evidence(&exam, candidate, id)?;
            reply::of("application/octet-stream", sealed.ok_or(CentreError::NotFound)?)
        }
    })
}

fn number<T: FromStr>(uri: &Uri, name: &'static str) -> Result<Option<T>, CentreError> {
    let parsed = parameter(uri, name).map(str::parse).transpose();
    parsed.map_err(|_| CentreError::Parameter(name))
}
