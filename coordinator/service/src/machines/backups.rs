//! Sets the folder or drive for this coordinator's continuous backup.

use std::{path::Path, time::Duration};

use cluster::backup::NamedBy;
use ops_api::machines::backups::{ChooseBackupDrive, ListBackupDrives, SetBackupFolder};
use state::{State, one_pc::OnePcCommand};

use super::one_pc;
use crate::{Caller, Handler, Service, ServiceError, blocking};

/// The timeout for listing drives. A network share whose server is down may never respond.
const DRIVES_WITHIN: Duration = Duration::from_secs(10);

impl Handler for SetBackupFolder {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        set_folder(service, self.body.folder, NamedBy::Root).await
    }
}

impl Handler for ListBackupDrives {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        if !service.centre.read(State::approves_alone) {
            return Err(ServiceError::conflict(
                "only an officer who approves alone chooses a drive; name a folder on the machine itself",
            ));
        }
        let listed =
            tokio::time::timeout(DRIVES_WITHIN, blocking::run(move || service.backup.drives())).await;
        listed.map_err(|_| {
            ServiceError::unavailable("a drive or share of this PC does not answer; disconnect it")
        })?
    }
}

impl Handler for ChooseBackupDrive {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (folder, drives) = (
            self.body.folder,
            ListBackupDrives {}.run(service.clone(), caller.clone()).await?,
        );
        if folder
            .as_ref()
            .is_some_and(|folder| drives.iter().all(|drive| drive.folder != *folder))
        {
            return Err(ServiceError::not_found(
                "this is not one of the drives that can take the backup; connect it, and look at the list again",
            ));
        }
        one_pc::record(&service, &caller, OnePcCommand::ChooseBackupDrive(folder.clone())).await?;
        set_folder(service, folder, NamedBy::SoleOfficer).await
    }
}

async fn set_folder(service: Service, folder: Option<String>, named_by: NamedBy) -> Result<(), ServiceError> {
    let set = blocking::run(move || {
        service
            .backup
            .set_folder(folder.as_deref().map(Path::new), named_by)
    })
    .await?;
    set.map_err(|error| ServiceError::conflict(format!("{error:#}")))
}
