//! The coordinator's part of `pariksha-coordinator upgrade`: when it may be restarted, and which versions it may switch
//! to. The rest is in [`upkeep::upgrade`].

use std::{path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use upkeep::{
    Package, RestartBlocker,
    upgrade::{BACKUP_BEFORE_FINISH, Flags, Running, upgrade},
};

use super::{Run, local_client};

pub(super) fn run(flags: &Flags) -> Result<()> {
    let package = Package::COORDINATOR;
    upgrade(package, env!("CARGO_PKG_VERSION"), flags, &Run::at(package.data))
}

impl Running for Run {
    fn is_serving(&self) -> bool {
        local_client::status(self).is_ok()
    }

    fn restart_blockers(&self, _: &str) -> Result<Vec<RestartBlocker>> {
        Ok(local_client::status(self)?.restart_blockers)
    }

    fn may_stay(&self) -> Result<()> {
        let blockers = local_client::status(self)?.upgrade_blockers;
        ensure!(blockers.is_empty(), "{}", blockers.join("; "));
        Ok(())
    }

    fn may_go_to(&self, program: &Path) -> Result<()> {
        let said = Command::new(program).arg("level").output()?.stdout;
        let knows = String::from_utf8_lossy(&said).trim().parse::<u16>();
        let knows = knows.with_context(|| {
            format!(
                "nothing was changed: {} does not run on this machine",
                program.display()
            )
        })?;
        let needed = match local_client::status(self) {
            Ok(status) => status.level,
            // The coordinator does not answer. Assume this program's own feature level, which is the highest that the
            // stored data can need.
            Err(_) => state::LEVEL,
        };
        ensure!(
            knows >= needed,
            "nothing was changed: the upgrade is finished, and the main server may store what that version cannot read. \
             That version restores {}/{BACKUP_BEFORE_FINISH}, which the machine that led at the finish has (docs/operating/upgrade.md)",
            Package::COORDINATOR.data
        );
        Ok(())
    }
}
