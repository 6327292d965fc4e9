//! Proposes best-effort records of sign-ins and of reads of personal data. People must be able to sign in and read
//! while the centre is unhealthy, so nothing here waits long or fails for lack of a majority.

use std::time::Duration;

use cluster::raft::ProposeError;
use state::{Command, SubjectCommand, access::AccessCommand};

use crate::{Caller, Service};

pub(super) const RECORD_WITHIN: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Recorded {
    Yes,
    Rejected,
    /// There is no leader, the proposal failed or timed out, or the cluster's upgrade is not finished.
    Unknown,
}

impl Service {
    pub(super) async fn record(&self, caller: &Caller, command: AccessCommand) -> Recorded {
        if !self.has_leader() {
            return Recorded::Unknown;
        }
        let (by, command) = (
            caller.audit_name(),
            Command::Subject(SubjectCommand::Access(command)),
        );
        // Boxed, because this future would otherwise enlarge the future of every operation.
        match tokio::time::timeout(RECORD_WITHIN, Box::pin(self.centre.propose(&by, command))).await {
            Ok(Ok(_)) => Recorded::Yes,
            Ok(Err(ProposeError::Rejected(_))) => Recorded::Rejected,
            Ok(Err(_)) | Err(_) => Recorded::Unknown,
        }
    }
}
