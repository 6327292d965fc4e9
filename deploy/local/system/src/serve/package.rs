//! `pariksha setup`: creates the installation for the Debian package, and has the package's service run `serve` on it.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use daemon::{stdout, telemetry::say};
use upkeep::package::give_to_user;

use super::{folder::Folder, greeting, options::Options};
use crate::{
    ctl::role_stdout,
    invocation::{PACKAGE, packaged_data},
    retry::with_retry,
    role::Role,
};

/// Creates the installation if necessary, starts the service and prints its addresses. If the service is already
/// running, it leaves its settings alone. With `backup`, it also sets up backups to that drive.
pub(crate) async fn setup(data: &Path, options: &Options, backup: Option<&Path>) -> Result<()> {
    ensure!(
        packaged_data().as_deref() == Some(data),
        "`setup` starts the service of the Debian package pariksha, on {}. Otherwise use `serve`",
        PACKAGE.data
    );
    ensure!(
        rustix::process::geteuid().is_root(),
        "this needs root: sudo pariksha setup"
    );
    if PACKAGE.systemctl("is-active").is_ok() {
        ensure!(
            options.address.is_none() && options.port.is_none() && options.restore.is_none(),
            "nothing was changed, because Pariksha runs. When nobody sits, stop it first: sudo systemctl stop pariksha"
        );
    } else {
        let opened = Folder::open(data, options).await.map(drop);
        // Hand the files to the service's user even if opening failed, because the service must be able to read
        // whatever root has written.
        let given = give_to_user(data);
        opened.and(given)?;
        say(format_args!("The service starts …"));
    }
    PACKAGE.systemctl("enable")?;
    PACKAGE.systemctl("start")?;
    let last_words = "It starts with this PC. `sudo pariksha setup` shows this again.";
    let text = with_retry(async || greeting::text(&Folder::read(data)?, None, last_words).await).await;
    let mut text = text.context("it is not ready; see why with: sudo journalctl -u pariksha -n 20")?;
    if let Some(drive) = backup {
        let arguments = vec![
            "backup".into(),
            "--follow".into(),
            drive.into(),
            "--data".into(),
            data.join("coordinator").into(),
        ];
        text.push_str("\n\n");
        text.push_str(role_stdout(Role::Coordinator, arguments, None).await?.trim_end());
    }
    Ok(stdout::line(text)?)
}
