//! Serves `/metrics` and `/healthz` on a separate listener, which is not meant to be exposed to the internet.

use std::sync::Arc;

use hyper::{Request, body::Incoming};

use super::{
    admission::Admission,
    listener::{Peer, Site},
    refusal,
    reply::{self, Reply},
};
use crate::service::Portal;

pub(crate) struct OperatorsSite {
    pub(crate) portal: Arc<Portal>,
    /// The public listener's admission control, which supplies the number of open connections.
    pub(crate) admission: Arc<Admission>,
}

impl Site for OperatorsSite {
    async fn respond(&self, request: Request<Incoming>, _: Peer) -> Reply {
        let metrics = &self.portal.metrics;
        match request.uri().path() {
            "/healthz" => reply::text("ok\n"),
            "/metrics" => {
                metrics.connections.set(self.admission.connections() as i64);
                reply::of(daemon::metrics::CONTENT_TYPE, metrics.registry.encode())
            }
            _ => refusal::not_found(),
        }
    }
}
