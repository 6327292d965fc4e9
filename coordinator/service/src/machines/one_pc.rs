//! Operations of a one-PC installation: its outstanding setup steps, and downloads of its cluster key and backup. The
//! state machine refuses both downloads once there are two officers.

mod time;

use cluster::clock::Confidence;
use ops_api::{
    Download,
    download::BINARY,
    exam_day::monitoring::GetBackup,
    machines::one_pc::{ConfirmKeySaved, DownloadBackup, DownloadKey, GetInstallation, Installation},
};
use state::{Command, SubjectCommand, one_pc::OnePcCommand};

use crate::{Caller, Handler, Service, ServiceError};

impl Service {
    /// Describes what kind of installation this is. The console chooses the wording of every page by it, even before
    /// anybody has signed in.
    pub fn installation(&self) -> Installation {
        let reading = self.clock.reading();
        let backup = self.centre.storage_report().backup;
        let time_unconfirmed = self.clock.confidence() == Confidence::Unconfirmed;
        self.centre.read(|state| Installation {
            name: state.cluster().map_or_default(|one| one.name.clone()),
            one_pc: state.is_one_pc(),
            one_disk: state.has_one_disk(),
            approves_alone: state.approves_alone(),
            key_unsaved: state.approves_alone() && !state.is_key_saved(),
            backup_downloaded: state.backup_downloaded().map(|at| at.0),
            backup,
            time_unconfirmed,
            now: reading.time.0,
            machine_time: reading.wall.0,
        })
    }
}

impl Handler for GetInstallation {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.installation())
    }
}

impl Handler for DownloadKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        record(&service, &caller, OnePcCommand::FetchKey).await?;
        let file = service.cluster_key.to_file().into_bytes();
        Ok(Download::new(BINARY, std::iter::once(Ok(file))))
    }
}

impl Handler for ConfirmKeySaved {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        record(&service, &caller, OnePcCommand::ConfirmKeySaved).await
    }
}

impl Handler for DownloadBackup {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        record(&service, &caller, OnePcCommand::FetchBackup).await?;
        GetBackup {}.run(service, caller).await
    }
}

/// Proposes `command`, so that the state machine authorises and audits an action before the caller performs it.
pub(super) async fn record(
    service: &Service,
    caller: &Caller,
    command: OnePcCommand,
) -> Result<(), ServiceError> {
    if service.centre.read(state::State::approves_alone) && matches!(caller, Caller::Program(_)) {
        return Err(ServiceError::forbidden("a named token cannot do this; sign in"));
    }
    let command = Command::Subject(SubjectCommand::OnePc(command));
    service.propose(caller, command).await.map(drop)
}
