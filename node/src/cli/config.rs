//! `config show`: every setting, its value and who set it. `config set` changes one.

use daemon::stdout;

use super::{Failure, Where};
use crate::config::NodeSettings;

pub(super) fn show(place: &Where) -> Result<(), Failure> {
    let layers = place.layers()?;
    // What cannot be loaded is said first: a wrong value is why people look here.
    layers.load::<NodeSettings>()?;
    for shown in layers.show()? {
        stdout::line(shown)?;
    }
    Ok(())
}

/// The flags of `config set`.
#[derive(Debug, clap::Args)]
pub(super) struct Set {
    #[command(flatten)]
    place: Where,
    /// The setting, as `config show` names it.
    key: String,
    /// Its value; of a list, the parts with commas between them.
    value: String,
}

pub(super) fn set(Set { place, key, value }: &Set) -> Result<(), Failure> {
    upkeep::Package::NODE.may_be_read(&place.data)?;
    let file = place
        .config
        .clone()
        .unwrap_or_else(|| place.data().configuration());
    upkeep::setting::set(&file, key, value, |trial| {
        crate::config::layers(&place.data(), Some(trial))?.load::<NodeSettings>()?;
        Ok(())
    })?;
    Ok(stdout::line(
        "It holds from the next start. When nobody sits: sudo systemctl restart pariksha-node",
    )?)
}
