//! `run`: runs the node in the foreground, until it is asked to stop or one of its tasks fails.

use std::{ffi::OsString, sync::Arc, time::Duration};

use anyhow::Context;
use daemon::{
    CancellationToken, Hangup, Service, Signals, SystemClock,
    machine::{OwnData, raise_open_files},
};
use store::SyncMode;

use super::{
    Failure, PathArgs, doctor,
    operator_port::NodeArgs,
    restart::{self, Reasons},
};
use crate::{
    app::{App, config::NodeSettings},
    log::LogFiles,
};

/// The interval between tries to restore deleted logs while the disk is full.
const PUT_BACK_AGAIN: Duration = Duration::from_secs(2);

/// The environment variable that removes the fdatasync from every commit. It is not an option for users:
/// fault-injection tests set it to prove that their simulated power cuts detect lost answers.
const WITHOUT_SYNC: &str = "PARIKSHA_TEST_WITHOUT_SYNC";
/// A second variable that must be set to [`HARNESS_VALUE`] as well, as a guard against setting [`WITHOUT_SYNC`] by
/// accident.
const HARNESS: &str = "PARIKSHA_TEST_HARNESS";
const HARNESS_VALUE: &str = "answers-may-be-lost";

pub(super) fn run(place: &PathArgs) -> Result<(), Failure> {
    let mut settings: NodeSettings = place.layers()?.load()?;
    daemon::telemetry::init(&settings.log)?;
    let _own = OwnData::take(&place.data().0, "pariksha-node run")?;
    raise_open_files();
    settings.store.sync = sync_mode(|name| std::env::var_os(name))?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .thread_name("node")
        .build()
        .context("the runtime cannot be started")?;
    let (signals, reasons) = runtime.block_on(async {
        let shutdown = CancellationToken::new();
        let signals =
            Signals::install(shutdown.clone(), Hangup::IsIgnored).context("signals cannot be caught")?;
        let service = Service::begin();
        let app = App::start(&place.data(), &settings, Arc::new(SystemClock), shutdown).await?;
        let here = NodeArgs::at(place.clone(), app.addresses().operator);
        app.service()
            .set_doctor(Box::new(move || doctor::examine(&here, None)));
        app.start_checkups(|node, deps| doctor::checkup::run(node, deps, place.data().0, settings.clone()));
        service.ready(app.pulse());
        let (fork, new_day, files) = (app.fork(), app.new_day(), app.files());
        let outcome = app.run().await;
        let reasons = Reasons {
            forked: fork.is_forked(),
            deleted: put_back(&files).await,
            new_day: new_day.has_come(),
        };
        if !reasons.forked && !reasons.deleted {
            outcome.into_result()?;
        }
        tracing::info!("the node has stopped");
        Ok::<_, Failure>((signals, reasons))
    })?;
    // Check for signals as late as possible. They stay handled until `exec` replaces this process.
    match restart::why(reasons, signals.were_received()) {
        Some(why) => Err(restart::begin(why)),
        None => Ok(()),
    }
}

/// Restores deleted logs, and returns whether there were any. It retries for ever while the disk is full, because this
/// process has the only copy. A second signal ends the process.
async fn put_back(files: &LogFiles) -> bool {
    loop {
        match files.put_back() {
            Ok(were_deleted) => return were_deleted,
            Err(error) => tracing::error!(
                %error,
                "the logs of answers were deleted and cannot be written anew: make room on the disk, and do not end this process, which has the only copy"
            ),
        }
        tokio::time::sleep(PUT_BACK_AGAIN).await;
    }
}

fn sync_mode(variable: impl Fn(&str) -> Option<OsString>) -> anyhow::Result<SyncMode> {
    if variable(WITHOUT_SYNC).is_none() {
        return Ok(SyncMode::Durable);
    }
    anyhow::ensure!(
        variable(HARNESS).is_some_and(|value| value == HARNESS_VALUE),
        "{WITHOUT_SYNC} is set, by which acknowledged answers are lost in a power cut; it is for a test harness alone: unset it"
    );
    tracing::error!(
        "commits do not wait for the disk: acknowledged answers WILL be lost in a power cut; this is a test"
    );
    Ok(SyncMode::Unsafe)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_without_sync_runs_only_in_a_harness() {
        let sync = |set: &[(&str, &str)]| {
            let value = |name: &str| {
                set.iter()
                    .find(|(key, _)| *key == name)
                    .map(|(_, value)| (*value).into())
            };
            sync_mode(value)
        };
        assert_eq!(sync(&[]).unwrap(), SyncMode::Durable);
        assert_eq!(sync(&[(HARNESS, HARNESS_VALUE)]).unwrap(), SyncMode::Durable);
        sync(&[(WITHOUT_SYNC, "1")]).unwrap_err();
        sync(&[(WITHOUT_SYNC, "1"), (HARNESS, "1")]).unwrap_err();
        let both = sync(&[(WITHOUT_SYNC, "1"), (HARNESS, HARNESS_VALUE)]);
        assert_eq!(both.unwrap(), SyncMode::Unsafe);
    }
}
