//! `/metrics` and `/healthz` on a listener of their own, which is not meant for the internet.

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
    /// Of the public listener.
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
