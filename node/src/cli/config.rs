//! `config show` lists every setting with its value and source. `config set` changes one setting.

use anyhow::ensure;
use daemon::stdout;
use upkeep::Outcome;

use super::{Failure, PathArgs};
use crate::app::config::NodeSettings;

pub(super) fn show(place: &PathArgs) -> Result<(), Failure> {
    let layers = place.layers()?;
    // Report a load error first, because a wrong value is the usual reason for running this command.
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
    place: PathArgs,
    /// The setting, as `config show` names it.
    key: String,
    /// Its value. Separate a list's entries with commas. '' restores the default.
    value: String,
}

pub(super) fn set(Set { place, key, value }: &Set) -> Result<Outcome, Failure> {
    upkeep::Package::NODE.may_be_read(&place.data)?;
    let file = place
        .config
        .clone()
        .unwrap_or_else(|| place.data().configuration());
    let outcome = upkeep::setting::set(&file, key, value, |trial| {
        usable(
            key,
            &crate::app::config::layers(&place.data(), Some(trial))?.load()?,
        )
    })?;
    if outcome.is_changed() {
        stdout::line("It holds from the next start. When nobody sits: sudo systemctl restart pariksha-node")?;
    }
    Ok(outcome)
}

/// Rejects values of `key` that would parse, but make the service fail after its restart.
fn usable(key: &str, settings: &NodeSettings) -> anyhow::Result<()> {
    let file = match key {
        "http.certificate_file" => settings.http.certificate_file.as_ref(),
        "http.key_file" => settings.http.key_file.as_ref(),
        _ => None,
    };
    if let Some(file) = file {
        let is_hidden = ["/home", "/root", "/tmp"].iter().any(|top| file.starts_with(top));
        ensure!(
            file.is_absolute() && file.is_file() && !is_hidden,
            "the service would not find {}; put the file into /etc/pariksha, and name it there",
            file.display()
        );
    }
    let is_address = |one: &String| {
        let parts = one.rsplit_once(':');
        parts.is_some_and(|(host, port)| {
            !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
        })
    };
    let all = &settings.link.coordinators;
    ensure!(
        key != "link.coordinators" || (!all.is_empty() && all.iter().all(is_address)),
        "name each machine of the main server as HOST:PORT, such as centre-1.example.org:7400"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_files_that_would_fail_later_are_refused() {
        let mut settings = NodeSettings::default();
        for (address, is_good) in [
            ("a:7400", true),
            ("a", false),
            ("https://a:7500", false),
            (":1", false),
        ] {
            settings.link.coordinators = vec![address.into()];
            assert_eq!(
                usable("link.coordinators", &settings).is_ok(),
                is_good,
                "{address}"
            );
        }
        for (file, is_good) in [
            ("/etc/passwd", true),
            ("/etc/none.pem", false),
            ("Cargo.toml", false),
        ] {
            settings.http.key_file = Some(file.into());
            assert_eq!(usable("http.key_file", &settings).is_ok(), is_good, "{file}");
        }
    }
}
