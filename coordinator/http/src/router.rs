//! Serves every declared operation the same way: authenticate, decode, call the service, encode.

use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use axum::{
    RequestPartsExt, Router,
    body::{Body, Bytes},
    extract::{Query, RawPathParams, Request},
    http::{HeaderValue, StatusCode, header, request::Parts},
    middleware,
    response::{IntoResponse, Response},
    routing::{MethodFilter, on},
};
use daemon::blocking::blocking_stream;
use futures::future::BoxFuture;
use ops_api::{
    CA_HEADER, COORDINATORS_HEADER, Download, Method, Output, Parameters, Permission, Reply, Spec, Visit,
    ZONE_HEADER, download::JSON, dry_run, operations,
};
use service::{Caller, Credentials, Handler, Service, ServiceError};

use crate::{advice, body, problem::Problem};

/// A type-erased operation, so that one function can serve all operations.
#[derive(Clone, Copy)]
struct Route {
    spec: Spec,
    call: fn(Service, Caller, Parameters, Bytes) -> PendingReply,
    is_dry_run: bool,
}

type PendingReply = BoxFuture<'static, Result<Reply, ServiceError>>;

struct Routes(Vec<Route>);

/// Builds the router for the whole API. `read_timeout` is how long a request's body may pause.
pub fn router(service: &Service, read_timeout: Duration) -> Router {
    let mut routes = Routes(Vec::new());
    operations::visit(&mut routes);
    let mut router = Router::new();
    for route in routes.0 {
        let method = match route.spec.method {
            Method::Get => MethodFilter::GET,
            Method::Post => MethodFilter::POST,
            Method::Delete => MethodFilter::DELETE,
        };
        let service = service.clone();
        let handler = move |request| route.serve(service, request, read_timeout);
        let path = if route.is_dry_run {
            &format!("{}/{}", route.spec.path, dry_run::SEGMENT)
        } else {
            route.spec.path
        };
        router = router.route(path, on(method, handler));
    }
    router
        .fallback(async || {
            let detail = "there is nothing here; docs/reference/permissions.md lists the paths";
            Problem::from(ServiceError::not_found(detail))
        })
        .method_not_allowed_fallback(async || {
            let detail = "this path does not take that method; docs/reference/permissions.md lists them";
            Problem::new(StatusCode::METHOD_NOT_ALLOWED, "method-not-allowed", detail)
        })
        .layer(middleware::from_fn(daemon::drain::drain_request_body))
}

impl<O: Handler> Visit<O> for Routes {
    fn visit(&mut self) {
        let route = Route {
            spec: O::SPEC,
            is_dry_run: false,
            call: |service, caller, parameters, body| {
                Box::pin(async move {
                    let paging = O::SPEC.whole_list_paging(&parameters)?;
                    let mut output = service.call(caller, O::decode(&parameters, body)?).await?;
                    if let Some(paging) = paging {
                        output = O::cut(output, paging);
                    }
                    advice::add_alarm_sentences(&mut output);
                    output.into_reply().map_err(ServiceError::fault)
                })
            },
        };
        self.0.push(route);
        if dry_run::OPERATIONS.contains(&O::SPEC) {
            self.0.push(Route {
                is_dry_run: true,
                ..route
            });
        }
    }
}

impl Route {
    async fn serve(
        self,
        service: Service,
        request: Request,
        read_timeout: Duration,
    ) -> Result<Response, Problem> {
        let (mut head, body) = request.into_parts();
        let caller = service.admit(credentials(&head), self.spec).await?;
        let outcome = async {
            let parameters = self.parameters(&mut head).await?;
            let body = body::read(&service, body, self.spec, read_timeout).await?;
            let call = |service| (self.call)(service, caller.clone(), parameters, body);
            let reply = if self.is_dry_run {
                let forecast = service.dry_run(&caller, call).await?;
                forecast.into_reply().map_err(ServiceError::fault)?
            } else {
                call(service.clone()).await?
            };
            Ok::<_, Problem>(respond(reply))
        };
        let mut response = outcome.await.into_response();
        // A client learns from each response where the other coordinators are, and whether the CA was replaced.
        if !matches!(self.spec.permission, Permission::Anyone | Permission::Host) {
            set_header(&mut response, COORDINATORS_HEADER, service.urls().join(" "));
            set_header(&mut response, CA_HEADER, service.ca_mark().unwrap_or_default());
        }
        if let Some(zone) = Some(service.zone()).filter(|zone| !zone.is_india()) {
            set_header(&mut response, ZONE_HEADER, zone.to_string());
        }
        Ok(response)
    }

    async fn parameters(&self, head: &mut Parts) -> Result<Parameters, ServiceError> {
        let path = head.extract::<RawPathParams>().await;
        let path = path.map_err(|error| ServiceError::bad_request(error.body_text()))?;
        let query = Query::<Vec<(String, String)>>::try_from_uri(&head.uri);
        let Query(mut all) = query.map_err(|error| ServiceError::bad_request(error.body_text()))?;
        self.spec.check_query(&all)?;
        all.extend(
            path.iter()
                .map(|(name, value)| (name.to_owned(), value.to_owned())),
        );
        Ok(Parameters(all))
    }
}

fn credentials(head: &Parts) -> Credentials<'_> {
    // Treat a header that is not text as a wrong token, not as an absent one.
    let text = |name: &str| Some(head.headers.get(name)?.to_str().unwrap_or_default());
    Credentials {
        token: text(header::AUTHORIZATION.as_str()).and_then(|value| value.strip_prefix("Bearer ")),
        address: head
            .extensions
            .get()
            .map_or(Ipv4Addr::UNSPECIFIED.into(), SocketAddr::ip),
    }
}

fn respond(reply: Reply) -> Response {
    let json = [(header::CONTENT_TYPE, JSON)];
    match reply {
        Reply::Empty => StatusCode::NO_CONTENT.into_response(),
        Reply::Json(body) => (json, body).into_response(),
        Reply::NotReady(body) => (StatusCode::SERVICE_UNAVAILABLE, json, body).into_response(),
        Reply::Document(file) => ([(header::CONTENT_TYPE, file.media_type)], file.bytes).into_response(),
        Reply::Download(download) => stream(download),
    }
}

/// Streams a download. An error midway aborts the connection, so that a partial file is never mistaken for a complete
/// one.
fn stream(download: Download) -> Response {
    let body = Body::from_stream(blocking_stream(download.chunks));
    ([(header::CONTENT_TYPE, download.media_type)], body).into_response()
}

/// Sets a header, unless `value` is empty or invalid.
fn set_header(response: &mut Response, name: &'static str, value: String) {
    if !value.is_empty()
        && let Ok(value) = HeaderValue::try_from(value)
    {
        response.headers_mut().insert(name, value);
    }
}
