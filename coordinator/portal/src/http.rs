//! The portal's HTTP layer: it decodes a request, calls [`Portal`] on a blocking thread, and encodes the reply. It
//! contains no business rules.
//!
//! | module | responsibility |
//! |---|---|
//! | [`listener`], [`admission`], [`tls`] | connections, and admission control |
//! | [`route`], [`body`] | decoding requests |
//! | [`visitors`], [`centre`], [`static_files`], [`go`], [`operators`] | the handlers |
//! | [`reply`], [`refusal`] | encoding replies; only the latter chooses an error's status |

mod admission;
mod body;
mod centre;
mod go;
mod listener;
mod operators;
mod quota;
mod refusal;
mod reply;
mod route;
mod static_files;
mod tls;
mod visitors;
mod workers;

use std::{net::IpAddr, sync::Arc};

use hyper::{
    Request, StatusCode,
    body::Incoming,
    header::{self, HeaderMap, HeaderValue},
    http::request::Parts,
};

pub(crate) use self::{admission::Admission, listener::Listener, operators::OperatorsSite, tls::Tls};
use self::{
    admission::Seat,
    body::{Bodies, RequestBody},
    listener::{Peer, Site},
    reply::{Encoded, Reply},
    route::Route,
    static_files::StaticFiles,
    workers::Workers,
};
use crate::{cache::Cache, service::Portal, settings::HttpSettings};

/// The page shows times of publications up to this age by the zone's rules, and older ones by the earliest offset.
const ZONE_DAYS_BACK: i64 = 3650;

/// The handler of the public listener, which serves candidates, schools and the centre.
pub(crate) struct PublicSite {
    portal: Arc<Portal>,
    admission: Arc<Admission>,
    settings: HttpSettings,
    files: StaticFiles,
    /// The encoded reply for `/api/v1/board`, cached because every visitor requests it.
    board: Cache<((u64, usize), bool), Encoded>,
    /// The encoded page `/go`, by the generation of the files.
    go: Cache<u64, Encoded>,
    bodies: Bodies,
    /// There are three worker pools, so that slow fsyncs do not block readers, and a crowd of visitors does not block
    /// the centre.
    readers: Workers,
    writers: Workers,
    centre: Workers,
}

impl PublicSite {
    pub(crate) fn new(portal: Arc<Portal>, admission: Arc<Admission>, settings: &HttpSettings) -> Self {
        Self {
            files: StaticFiles::new(&portal.invitation.url),
            portal,
            admission,
            settings: settings.clone(),
            board: Cache::new(0),
            go: Cache::new(0),
            bodies: Bodies::new(),
            readers: Workers::for_reading(),
            writers: Workers::for_writing(),
            centre: Workers::for_the_centre(),
        }
    }

    async fn dispatch(&self, route: Route, head: &Parts, body: &mut RequestBody, peer: Peer) -> Reply {
        match route {
            Route::Health => reply::text("ok\n"),
            Route::Ready if !self.portal.disk.can_store() => reply::empty(StatusCode::SERVICE_UNAVAILABLE),
            Route::Live | Route::Ready => reply::empty(StatusCode::OK),
            // This costs no more than the busy page, and a crowd at the marks must not keep anybody from a test.
            Route::Go => go::respond(self, &head.headers),
            Route::Centre(route) => centre::respond(self, route, head, body, peer).await,
            Route::Page | Route::Api(_) if peer.seat == Seat::Overflow => {
                self.portal.metrics.shed.inc();
                match route {
                    Route::Page => refusal::busy_page(self.files.busy(&head.headers)),
                    _ => refusal::of(&refusal::busy()),
                }
            }
            Route::Page => self.files.respond(head).unwrap_or_else(|| refusal::no_page(head)),
            Route::Api(route) => {
                let address = self.client(peer.address, &head.headers);
                let done = visitors::respond(self, route, head, body, address).await;
                let mut reply = done.unwrap_or_else(|error| refusal::to_visitor(&self.portal, error));
                let (catalogue, now) = (self.portal.library.catalogue(), self.portal.now());
                for (name, value) in catalogue.board.zone().page_headers(ZONE_DAYS_BACK, now) {
                    if let Ok(value) = HeaderValue::from_str(&value) {
                        reply.headers_mut().insert(name, value);
                    }
                }
                reply
            }
        }
    }

    fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if self.settings.is_proxy(peer) {
            self.settings.trusted_proxies.client_behind(peer, headers)
        } else {
            peer
        }
    }
}

impl Site for PublicSite {
    async fn respond(&self, request: Request<Incoming>, peer: Peer) -> Reply {
        let (began_us, (head, body)) = (self.portal.clock.monotonic_us(), request.into_parts());
        let route = match self.files.forwarded_path(&head) {
            Some(path) => Route::parse_forwarded(&head.method, path),
            None => Route::parse(&head.method, head.uri.path()),
        };
        let (name, mut body) = (route.name(), RequestBody::new(body));
        let mut reply = self.dispatch(route, &head, &mut body, peer).await;
        let headers = reply.headers_mut();
        // Replies are not cacheable unless their handler has said so.
        headers
            .entry(header::CACHE_CONTROL)
            .or_insert(const { HeaderValue::from_static("no-store") });
        headers.insert(
            header::X_CONTENT_TYPE_OPTIONS,
            const { HeaderValue::from_static("nosniff") },
        );

        let (metrics, status) = (&self.portal.metrics, reply.status());
        let seconds = self.portal.clock.monotonic_us().saturating_sub(began_us) as f64 / 1e6;
        metrics.seconds.get_or_create(&[("route", name)]).observe(seconds);
        metrics
            .requests
            .get_or_create(&[("route", name.into()), ("status", status.as_str().into())])
            .inc();
        body.drain(&head).await;
        reply
    }
}
