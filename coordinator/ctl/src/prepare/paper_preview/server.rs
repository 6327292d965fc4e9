//! Serves one paper to a browser on this machine. The URL contains a secret, so that other users of the machine cannot
//! open it. Requests for any other host name are refused, which prevents DNS rebinding by other sites. Nothing is
//! written to the disk.

use std::{net::SocketAddr, sync::Arc};

use axum::{
    Router,
    extract::State,
    http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header},
    response::{IntoResponse, Response},
};
use export::preview::{POLICY, PageFiles, PaperPreview};
use protocol::paper::Paper;
use tokio::net::TcpListener;
use tower::limit::GlobalConcurrencyLimitLayer;

use crate::failure::Failure;

/// A browser makes about a dozen concurrent requests.
const REQUESTS_MAX: usize = 64;
const SECRET_BYTES: usize = 16;

/// A server that is bound to its port but not yet serving.
pub(super) struct Server {
    listener: TcpListener,
    address: SocketAddr,
    site: Arc<Site>,
}

struct Site {
    /// The page's path, `/SECRET/`.
    folder: String,
    /// The only accepted value of the `Host` header.
    host: String,
    preview: PaperPreview,
}

impl Server {
    /// Binds a free port on the loopback interface.
    pub(super) async fn bind(paper: &Paper, page: PageFiles) -> Result<Self, Failure> {
        let failed = |error| Failure::Other(format!("cannot listen on this machine: {error}"));
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        let preview = PaperPreview::new(paper, page).map_err(|error| Failure::Other(error.to_string()))?;
        let secret = hex::encode(rand::random::<[u8; SECRET_BYTES]>());
        let site = Arc::new(Site {
            folder: format!("/{secret}/"),
            host: address.to_string(),
            preview,
        });
        Ok(Self {
            listener,
            address,
            site,
        })
    }

    pub(super) fn url(&self) -> String {
        format!("http://{}{}", self.address, self.site.folder)
    }

    pub(super) async fn run(self, end: impl Future<Output = ()> + Send + 'static) -> Result<(), Failure> {
        let router = Router::new()
            .fallback(answer)
            .with_state(self.site)
            .layer(GlobalConcurrencyLimitLayer::new(REQUESTS_MAX));
        axum::serve(self.listener, router)
            .with_graceful_shutdown(end)
            .await
            .map_err(|error| Failure::Other(format!("the preview ended: {error}")))
    }
}

async fn answer(State(site): State<Arc<Site>>, method: Method, uri: Uri, headers: HeaderMap) -> Response {
    let is_own = headers
        .get(header::HOST)
        .is_some_and(|host| host.as_bytes() == site.host.as_bytes());
    let file = uri
        .path()
        .strip_prefix(&site.folder)
        .and_then(|name| site.preview.file(name));
    let (true, Some((content_type, bytes))) = (is_own, file) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    if method != Method::GET && method != Method::HEAD {
        return StatusCode::METHOD_NOT_ALLOWED.into_response();
    }
    let mut response = Response::new(bytes.to_vec().into());
    let value = HeaderValue::from_static;
    let answer = response.headers_mut();
    answer.insert(header::CONTENT_TYPE, value(content_type));
    answer.insert(header::CACHE_CONTROL, value("no-store"));
    answer.insert(header::CONTENT_SECURITY_POLICY, value(POLICY));
    answer.insert(header::REFERRER_POLICY, value("no-referrer"));
    answer.insert(header::X_CONTENT_TYPE_OPTIONS, value("nosniff"));
    response
}
