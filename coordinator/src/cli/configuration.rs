//! `pariksha-coordinator config show`: every setting, its value and where that came from. `config set` changes one.

use anyhow::Result;
use daemon::stdout;
use upkeep::{Outcome, Package};

use super::Run;
use crate::config::{self, CONFIG_FILE, CoordinatorSettings, Overrides};

#[derive(Debug, clap::Args)]
pub(super) struct Set {
    #[command(flatten)]
    run: Run,
    /// The setting, as `config show` names it
    key: String,
    /// Its value; '' restores the default
    value: String,
}

pub(super) fn show(run: &Run) -> Result<()> {
    // Report invalid settings first, because a wrong value is the usual reason to run this command.
    run.settings()?;
    for shown in run.layers()?.show()? {
        stdout::line(shown)?;
    }
    Ok(())
}

pub(super) fn set(Set { run, key, value }: &Set) -> Result<Outcome> {
    Package::COORDINATOR.may_be_read(&run.data)?;
    let file = run.config.clone().unwrap_or_else(|| run.data.join(CONFIG_FILE));
    let outcome = upkeep::setting::set(&file, key, value, |trial| {
        config::layers(&run.data, Some(trial), &Overrides::default())?.load::<CoordinatorSettings>()?;
        Ok(())
    })?;
    if outcome.is_changed() {
        stdout::line("It holds from the next start: sudo systemctl restart pariksha-coordinator")?;
    }
    Ok(outcome)
}
