//! Releases, schedules and withdraws papers. The state machine enforces the two-officer rule.

use ops_api::prepare::papers::{ReleasePaper, ScheduleRelease, UnscheduleRelease, WithdrawPaper};
use protocol::time::Instant;
use state::Act;

use crate::{Caller, Handler, Service, ServiceError, access::approvals::decide, lookup::paper_ref};

/// Releases a paper's key to the nodes: at once if there are no officers, and otherwise on the second approval.
impl Handler for ReleasePaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        decide(&service, &caller, Act::Release(paper_ref(&self.paper)?)).await
    }
}

impl Handler for ScheduleRelease {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (paper, at) = (paper_ref(&self.paper)?, Instant(self.body.at));
        decide(&service, &caller, Act::Schedule { paper, at }).await
    }
}

impl Handler for UnscheduleRelease {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let act = Act::Unschedule(paper_ref(&self.paper)?);
        decide(&service, &caller, act).await
    }
}

impl Handler for WithdrawPaper {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let act = Act::Withdraw {
            paper: paper_ref(&self.paper)?,
            reason: self.body.reason,
        };
        decide(&service, &caller, act).await
    }
}
