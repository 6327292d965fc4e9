//! The arguments that `init` and `join` share, the files that both write into a new data directory, and
//! how a directory that is set up differs from them.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail};
use cluster::keys::{
    authority,
    cluster_key::ClusterKey,
    own_certificates::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE, IDENTITY_DIRECTORY},
};
use daemon::Settings;
use link::{Identity, PrivateKey};
use store::whole_file;
use upkeep::Differences;

use crate::config::{self, CONFIG_FILE, CoordinatorSettings};

/// What to do about a difference between a machine and what a set-up command asks for.
pub(super) const HOW_TO_DIFFER: &str = "Correct the command. To change an address, use `pariksha-coordinator config set`; for another machine, take another directory.";

/// The arguments that `init` and `join` share.
#[derive(Debug, clap::Args)]
pub(super) struct MachineArguments {
    /// The data directory to make
    #[arg(long, env = "PARIKSHA_COORDINATOR_DATA", value_name = "DIR")]
    pub(super) data: PathBuf,
    /// The UDP address for exam servers and the main server's other machines
    #[arg(long, value_name = "IP:PORT")]
    pub(super) link_address: String,
    /// The address at which others reach the link, if not --link-address (a name, a NAT)
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) advertise_link_address: Option<String>,
    /// The TCP address of the ops API
    #[arg(long, value_name = "IP:PORT")]
    pub(super) ops_address: String,
    /// A further host name or address of the ops API, for its certificate
    #[arg(long = "host", value_name = "HOST")]
    pub(super) names: Vec<String>,
}

impl MachineArguments {
    /// Fails if the data directory is not empty, so that existing data is never overwritten.
    pub(super) fn refuse_existing(&self) -> Result<()> {
        if !self.entries().is_empty() {
            bail!(
                "{} is not empty; it may be the main server's already, and nothing is written over one. Run it, or take another machine or directory",
                self.data.display()
            );
        }
        Ok(())
    }

    /// Returns how the coordinator in the data directory differs from these arguments and the file `cluster_key`.
    pub(super) fn differences(&self, cluster_key: &Path) -> Result<Differences> {
        let (held, mut found) = (written_settings(&self.data)?, Differences::default());
        ClusterKey::read(cluster_key)?;
        found.compare(
            "--cluster-key",
            fs::canonicalize(&held.cluster_key_file)
                .unwrap_or(held.cluster_key_file)
                .display(),
            fs::canonicalize(cluster_key)?.display(),
        );
        found.compare("--link-address", &held.link.address, &self.link_address);
        if let Some(advertised) = &self.advertise_link_address {
            found.compare("--advertise-link-address", held.link.advertised(), advertised);
        }
        found.compare("--ops-address", &held.ops.address, &self.ops_address);
        let certificate = self.data.join(IDENTITY_DIRECTORY).join(HTTPS_CERTIFICATE_FILE);
        found.compare_hosts(&certificate, &self.names)?;
        Ok(found)
    }

    /// Lists the data directory, ignoring the `lost+found` that it has if it is a mount point.
    pub(super) fn entries(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.data).into_iter().flatten().flatten();
        entries
            .map(|entry| entry.path())
            .filter(|path| !path.ends_with("lost+found"))
            .collect()
    }

    /// Creates the data directory and the identity directory in it. Returns the identity directory.
    pub(super) fn make(&self) -> Result<PathBuf> {
        let identity = self.data.join(IDENTITY_DIRECTORY);
        make_directory(&self.data)?;
        make_directory(&identity)?;
        Ok(identity)
    }

    pub(super) fn https_names(&self) -> Vec<String> {
        authority::https_names(&self.names, &[&self.ops_url()])
    }

    pub(super) fn advertised(&self) -> &str {
        self.advertise_link_address.as_ref().unwrap_or(&self.link_address)
    }

    pub(super) fn ops_url(&self) -> String {
        authority::reachable_url(&format!("https://{}", self.ops_address), self.advertised())
    }

    pub(super) fn write_https(&self, certificate: &str, key: &PrivateKey) -> Result<()> {
        let directory = self.data.join(IDENTITY_DIRECTORY);
        whole_file::replace(&directory.join(HTTPS_KEY_FILE), key.to_pem().as_bytes())?;
        whole_file::replace(&directory.join(HTTPS_CERTIFICATE_FILE), certificate.as_bytes())?;
        Ok(())
    }

    /// Writes the initial `coordinator.toml`.
    pub(super) fn write_config(&self, cluster_key: &Path) -> Result<()> {
        let advertised = self.advertise_link_address.as_deref();
        let text = config::first_file((&self.link_address, advertised), &self.ops_address, cluster_key)?;
        Ok(whole_file::replace(
            &self.data.join(CONFIG_FILE),
            text.as_bytes(),
        )?)
    }

    pub(super) fn how_to_start(&self) -> String {
        format!(
            "Start it with: pariksha-coordinator run --data {}",
            self.data.display()
        )
    }
}

/// Returns the identity of the coordinator in `data`, or `None` if none was set up there.
pub(super) fn identity(data: &Path) -> Result<Option<Identity>> {
    let directory = data.join(IDENTITY_DIRECTORY);
    let is_complete = directory.join(link::CERTIFICATE_FILE).exists();
    let identity = is_complete.then(|| Identity::load(&directory)).transpose()?;
    if identity.as_ref().is_some_and(|one| !one.name().is_coordinator()) {
        bail!("{} is an exam server's; take another directory", data.display());
    }
    Ok(identity)
}

/// Returns the settings as `coordinator.toml` has them. The environment is left out, because it may be another when the
/// coordinator runs.
pub(super) fn written_settings(data: &Path) -> Result<CoordinatorSettings> {
    let defaults = Settings::with_defaults(&CoordinatorSettings::default())?;
    Ok(defaults.file_if_present(&data.join(CONFIG_FILE))?.load()?)
}

fn make_directory(path: &Path) -> Result<()> {
    use std::os::unix::fs::DirBuilderExt;
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
        .with_context(|| {
            format!(
                "{} cannot be made; check that this user may write there",
                path.display()
            )
        })
}
