//! Creates the certificate authority for the local network (LAN CA), in an installation that began on one PC. Also
//! issues and renews the certificate of this coordinator's console.

use std::{fs, path::Path};

use anyhow::Result;
use cluster::{
    keys::{
        authority,
        cluster_key::ClusterKey,
        lan_authority::{self, LeafRequest},
        own_certificates::{HTTPS_KEY_FILE, OwnCertificates},
    },
    raft::Centre,
};
use console::ConsoleSettings;
use daemon::Clock;
use link::PrivateKey;
use protocol::time::Instant;
use state::{Command, State, SubjectCommand, lan::LanCommand};
use store::whole_file;

/// The console's certificate chain, in the identity directory. It is stored so that a restart does not cause a new
/// browser warning.
const CONSOLE_FILE: &str = "console.crt";

/// Creates the LAN CA and the console's certificate if they are missing or due. Does nothing unless the installation
/// began on one PC.
pub(super) async fn tend(
    centre: &Centre,
    cluster_key: &ClusterKey,
    own: &OwnCertificates,
    url: &str,
) -> Result<()> {
    if !centre.read(State::is_one_pc) {
        return Ok(());
    }
    let now = authority::system_time(Instant(own.clock.wall_ms()));
    let stored = || centre.read(|state| state.lan_authority().cloned());
    if stored().is_none() && centre.is_leader() {
        let name = authority::cluster(centre).map_err(anyhow::Error::msg)?.name;
        let command = LanCommand::SetAuthority(lan_authority::generate(&name, cluster_key, now)?);
        centre
            .propose("coordinator", Command::Subject(SubjectCommand::Lan(command)))
            .await?;
    }
    let (Some(ca), Some(address)) = (stored(), lan_authority::address_in(url)) else {
        return Ok(());
    };
    let file = own.directory.join(CONSOLE_FILE);
    let key = PrivateKey::from_pem(&fs::read_to_string(own.directory.join(HTTPS_KEY_FILE))?)?;
    let request = LeafRequest {
        address,
        signing_request: &key.signing_request()?,
        held: &fs::read_to_string(&file).unwrap_or_default(),
        archive: &own.directory.join("former-console.json"),
    };
    if let Some(chain) = lan_authority::issue_if_due(&ca, cluster_key, &request, now)? {
        whole_file::replace(&file, chain.as_bytes())?;
    }
    Ok(())
}

/// Returns the console's settings with the LAN CA's certificate filled in, unless they already name a certificate.
pub(super) fn console_settings(configured: &ConsoleSettings, identity: &Path) -> ConsoleSettings {
    let (mut settings, file) = (configured.clone(), identity.join(CONSOLE_FILE));
    if settings.certificate_file.as_os_str().is_empty() && file.exists() {
        (settings.certificate_file, settings.key_file) = (file, identity.join(HTTPS_KEY_FILE));
    }
    settings
}
