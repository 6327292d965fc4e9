//! The flags that `serve` and `setup` share.

use std::{net::IpAddr, path::PathBuf};

/// The maximum length of an installation's name. The centre's state machine accepts no more.
const NAME_BYTES_MAX: usize = 64;

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// This PC's address in the candidates' network, if it has several. It is remembered
    #[arg(long, value_name = "IP")]
    pub(super) address: Option<IpAddr>,
    /// The exam page's port. It is remembered. A new installation also takes the five after it, unless it is 443 [default: 443 where
    /// allowed, else 8443]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(81..=65_530))]
    pub(super) port: Option<u16>,
    /// What a new installation is called, such as "Modern College"
    #[arg(long, default_value = "Pariksha", value_parser = name)]
    pub(super) name: String,
    /// A new installation's time zone, such as Europe/Berlin [default: this PC's; Asia/Kolkata if that is UTC]
    #[arg(long, value_parser = crate::zone::parse, conflicts_with = "restore")]
    pub(super) zone: Option<protocol::zone::Zone>,
    /// Begin with this backup of a PC that is lost: its file, or the folder on its drive
    #[arg(long, value_name = "FILE", requires = "cluster_key", conflicts_with = "name")]
    pub(super) restore: Option<PathBuf>,
    /// With --restore: your copy of the main server's key
    #[arg(long, value_name = "FILE", requires = "restore")]
    pub(super) cluster_key: Option<PathBuf>,
}

fn name(text: &str) -> Result<String, String> {
    let name = text.trim();
    if (1..=NAME_BYTES_MAX).contains(&name.len()) && !name.contains(char::is_control) {
        Ok(name.to_owned())
    } else {
        Err(format!(
            "a name is one line of 1 to {NAME_BYTES_MAX} Latin letters, or a third as many in Devanagari"
        ))
    }
}
