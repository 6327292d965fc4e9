//! Serves every route of the console in the same way: refuse cross-site requests, authorise the caller, read the form,
//! call the page's handler, and send its reply.

use std::{
    cell::{Cell, RefCell},
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::{
    Router,
    body::Body,
    extract::Request,
    http::{HeaderName, HeaderValue, StatusCode, header, request::Parts},
    middleware,
    response::{Html, IntoResponse, Redirect, Response},
    routing::{MethodFilter, get, on},
};
use daemon::blocking::blocking_stream;
use export::preview::PageFiles;
use futures::future::BoxFuture;
use ops_api::{Method, Permission, Spec};
use ops_http::{read_body, status_of};
use service::{BrowserSession, Caller, Credentials, ErrorKind, Service};

use crate::{
    assets, layout,
    prelude::*,
    reply::for_excel,
    texts::{self, Reader},
    titles,
};

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; \
                      base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

/// The request header that the console's script sets to `form`, or for a poll to `live` or `resume`. It guards against
/// CSRF: another site would need a CORS preflight to set it, which is never granted.
const SCRIPT: HeaderName = HeaderName::from_static("pariksha-console");
/// The response header that tells the script which address to open next.
const LOCATION: HeaderName = HeaderName::from_static("pariksha-location");
/// The response header that tells the script that a poll was answered although the session is idle.
const IDLE: HeaderName = HeaderName::from_static("pariksha-idle");

/// The one page that keeps updating in an idle session, because it is shown on the wall of a control room.
const WATCHED_PATH: &str = "/today";
/// The console's script loads this path automatically after a poll, so like a poll it does not count as user activity.
const OUTCOME_PATH: &str = "/requests/outcome";

/// One listener of the console.
#[derive(Clone)]
pub(crate) struct Site {
    pub(crate) service: Service,
    pub(crate) read_timeout: Duration,
    /// The port of a plain HTTP listener. `None` for HTTPS.
    pub(crate) plain_port: Option<u16>,
}

/// A route of the console. `spec` has the route's own method, path and kind of body, and the name and permission of the
/// operation that it stands for.
#[derive(Clone)]
pub(crate) struct Route {
    pub(crate) spec: Spec,
    pub(crate) handler: Arc<dyn Fn(Context) -> BoxFuture<'static, PageResult> + Send + Sync>,
}

pub(crate) fn router(site: &Site, routes: Vec<Route>, page: PageFiles) -> Router {
    let preview = get(assets::preview).with_state(page);
    let mut router = Router::new()
        .route("/assets/{name}", get(assets::console))
        .route("/preview/", preview.clone())
        .route("/preview/{*name}", preview);
    for route in routes {
        let (site, spec) = (site.clone(), route.spec);
        let method = if spec.method == Method::Get {
            MethodFilter::GET
        } else {
            MethodFilter::POST
        };
        let serve = move |request| {
            let reader = if site.service.installation().approves_alone {
                Reader::Alone
            } else {
                Reader::Board
            };
            let zone = site.service.zone();
            let served = titles::CALLER.scope(RefCell::default(), site.serve(route, request));
            crate::format::ZONE.scope(zone, texts::READER.scope(Cell::new(reader), served))
        };
        router = router.route(spec.path, on(method, serve));
    }
    router
        .layer(middleware::map_response(secure))
        .layer(middleware::from_fn(daemon::drain::drain_request_body))
}

async fn secure(mut response: Response) -> Response {
    for (name, value) in [
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::CACHE_CONTROL, "no-store"),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (
            HeaderName::from_static("cross-origin-resource-policy"),
            "same-origin",
        ),
    ] {
        response
            .headers_mut()
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    response
}

impl Site {
    /// Wraps [`Self::answer`] with the session's idle timeout: it sends an idle session to the sign-in page, and renews
    /// the cookie on user activity.
    async fn serve(self, route: Route, request: Request) -> Response {
        let (head, body) = request.into_parts();
        let (path, is_poll) = (route.spec.path, is_poll(&head));
        if is_poll && head.headers.get(SCRIPT).is_some_and(|purpose| purpose == "live") {
            self.service.next_tick().await;
        }
        let session = self
            .held_token(&head)
            .map(|held| self.service.browser_session(held));
        let Some(BrowserSession {
            token,
            is_idle,
            renewed,
        }) = session
        else {
            return self.answer(route, head, body, None).await;
        };
        if route.spec.permission == Permission::Anyone {
            return self
                .answer(route, head, body, (!is_idle).then_some(token.as_str()))
                .await;
        }
        if is_idle && path != "/sign-out" && !(is_poll && path == WATCHED_PATH) {
            // Keep the cookie, because another tab may be using it to poll `WATCHED_PATH`.
            return go_to(&head, "/sign-in");
        }
        let response = self.answer(route, head, body, Some(&token)).await;
        let is_action = !is_poll && path != OUTCOME_PATH;
        match renewed {
            Some(renewed) if is_action && !response.headers().contains_key(header::SET_COOKIE) => {
                (self.cookie(&renewed), response).into_response()
            }
            _ if is_idle => ([(IDLE, "true")], response).into_response(),
            _ => response,
        }
    }

    async fn answer(&self, route: Route, mut head: Parts, body: Body, token: Option<&str>) -> Response {
        let credentials = Credentials {
            token,
            address: head
                .extensions
                .get()
                .map_or(Ipv4Addr::UNSPECIFIED.into(), SocketAddr::ip),
        };
        let outcome = async {
            if route.spec.method != Method::Get && !head.headers.contains_key(SCRIPT) {
                return Err(ServiceError::new(
                    ErrorKind::Forbidden,
                    t("dispatch.this_form_did_not"),
                ));
            }
            let caller = self.service.admit(credentials, route.spec).await?;
            texts::address(&caller);
            titles::address(&self.service, &caller);
            let body = read_body(&self.service, body, route.spec, self.read_timeout).await?;
            let form = Form::read(&mut head, body).await?;
            // All calls of a page act for the programme that its address or its form names.
            let caller = self.service.acting(&caller, &form.parameters())?;
            titles::address(&self.service, &caller);
            let reply = (route.handler)(Context::new(&self.service, caller.clone(), form)).await;
            self.respond(&head, caller, reply.or_else(layout::first_approval)?)
                .await
        };
        match outcome.await {
            Ok(response) => response,
            // Do not clear the cookie here: a poll is answered late, so the browser may have a new session by then.
            Err(error) if error.kind == ErrorKind::TokenInvalid && is_poll(&head) => go_to(&head, "/sign-in"),
            Err(error) if error.kind == ErrorKind::TokenInvalid => {
                (self.cookie(""), go_to(&head, "/sign-in")).into_response()
            }
            Err(error) => (
                status_of(error.kind).0,
                self.explain(&head, credentials, &error)
                    .await
                    .map_err(|_| error.message),
            )
                .into_response(),
        }
    }

    async fn respond(&self, head: &Parts, caller: Caller, reply: Reply) -> Result<Response, ServiceError> {
        Ok(match reply {
            Reply::Page(page) => {
                let html = layout::wrap(
                    &Context::new(&self.service, caller, Form::default()),
                    &head.uri,
                    &page,
                )
                .await?;
                let tag = format!("\"{}\"", blake3::hash(html.as_bytes()));
                if head
                    .headers
                    .get(header::IF_NONE_MATCH)
                    .is_some_and(|held| *held == tag)
                {
                    StatusCode::NOT_MODIFIED.into_response()
                } else {
                    ([(header::ETAG, tag)], Html(html)).into_response()
                }
            }
            Reply::Fragment(html) => Html(html).into_response(),
            Reply::Redirect(to) => go_to(head, to),
            Reply::Moved(to) => go_to(head, &to),
            Reply::Done { to, message } => ([(LOCATION, to)], message).into_response(),
            Reply::Session(token) => {
                (self.cookie(&self.service.browser_token(&token)), go_to(head, "/")).into_response()
            }
            Reply::File(name, download) => {
                let name = name.replace(|sign: char| !sign.is_ascii_alphanumeric() && sign != '.', "-");
                let headers = [
                    (header::CONTENT_TYPE, download.media_type.to_owned()),
                    (
                        header::CONTENT_DISPOSITION,
                        format!("attachment; filename=\"{name}\""),
                    ),
                ];
                (
                    headers,
                    Body::from_stream(blocking_stream(for_excel(download).chunks)),
                )
                    .into_response()
            }
        })
    }

    /// Renders an error: as a box for the form that caused it if the script sent the request, and otherwise as a page
    /// with the caller's menu.
    async fn explain(
        &self,
        head: &Parts,
        credentials: Credentials<'_>,
        error: &ServiceError,
    ) -> Result<Response, ServiceError> {
        let caller = self.service.identify(credentials);
        texts::address(&caller);
        if head.headers.contains_key(SCRIPT) {
            return Ok(Html(layout::error_box(error)?).into_response());
        }
        self.respond(head, caller, layout::error_page(error)?).await
    }

    fn held_token<'a>(&self, head: &'a Parts) -> Option<&'a str> {
        let name = self.cookie_name();
        let lines = head
            .headers
            .get_all(header::COOKIE)
            .into_iter()
            .filter_map(|line| line.to_str().ok());
        let mut cookies = lines
            .flat_map(|line| line.split(';'))
            .filter_map(|cookie| cookie.trim().split_once('='));
        cookies
            .find(|(key, value)| *key == name && !value.is_empty())
            .map(|(_, value)| value)
    }

    /// Returns the session cookie's name. Browsers share cookies between ports, so the name for plain HTTP includes the
    /// port. One browser can then be signed in as two officers, on two local ports.
    fn cookie_name(&self) -> String {
        self.plain_port
            .map_or_else(|| "__Host-pariksha".into(), |port| format!("pariksha-{port}"))
    }

    fn cookie(&self, token: &str) -> [(HeaderName, String); 1] {
        let secure = if self.plain_port.is_none() { "; Secure" } else { "" };
        [(
            header::SET_COOKIE,
            format!(
                "{}={token}; Path=/; HttpOnly; SameSite=Lax{secure}",
                self.cookie_name()
            ),
        )]
    }
}

/// Returns whether the request is a poll by the script. A `live` poll waits for new numbers. A `resume` poll is the
/// first of a tab that was hidden, and is answered at once.
fn is_poll(head: &Parts) -> bool {
    let purpose = head.headers.get(SCRIPT);
    purpose.is_some_and(|purpose| purpose == "live" || purpose == "resume")
}

fn go_to(head: &Parts, to: &str) -> Response {
    if head.headers.contains_key(SCRIPT) {
        [(LOCATION, to)].into_response()
    } else {
        Redirect::to(to).into_response()
    }
}
