//! Endpoints for monitoring systems: liveness, readiness and metrics.

use ops_api::{
    Document, Readiness,
    download::TEXT,
    exam_day::monitoring::{CheckHealth, CheckReadiness, GetMetrics},
};

use crate::{Caller, Handler, Service, ServiceError};

impl Service {
    /// Returns whether this coordinator can carry out changes now, which `GET /ready` reports.
    pub fn can_store(&self) -> bool {
        self.centre.can_store() && self.centre.read(|state| state.cluster().is_some())
    }
}

impl Handler for CheckHealth {
    async fn run(self, _: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(Document::new(TEXT, "ok\n"))
    }
}

impl Handler for CheckReadiness {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let knows_cluster = service.centre.read(|state| state.cluster().is_some());
        let leader = service.centre.leader().map(|id| id.0);
        Ok(Readiness {
            ready: knows_cluster && leader.is_some(),
            knows_cluster,
            leader,
        })
    }
}

impl Handler for GetMetrics {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        service.gauges.set(&service).await;
        Ok(Document::new(
            daemon::metrics::CONTENT_TYPE,
            service.metrics.encode(),
        ))
    }
}
