//! `pariksha-coordinator restore` makes a new data directory from a backup, or only checks that it could.

pub(super) mod report;

use std::{
    fs,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use cluster::{
    backup::Restoration,
    history,
    keys::{
        authority,
        cluster_key::{ClusterKey, ClusterKeyError},
    },
    raft::Restored,
};
use daemon::{Clock, SystemClock, stdout};
use link::{Authorities, Limits, TrustAnchor};
use ops_api::{access::token_secret::token_hash, context_file::ContextFile};
use protocol::time::Instant;
use upkeep::{Package, block_on, centre::Reachability};

use self::report::{describe, describe_forks};
use super::{
    Run, init,
    place::MachineArguments,
    recover,
    setup::{self, Reached},
};

#[derive(Debug, clap::Args)]
pub(super) struct Restore {
    /// The file of `pariksha-coordinator backup`, or the folder of its --follow
    file: PathBuf,
    /// The copy of the main server's key from the safe
    #[arg(long, value_name = "FILE", default_value = setup::KEY_FILE)]
    cluster_key: PathBuf,
    /// The copy of ops.json from the safe. It gets this machine's address, and is put in its place
    #[arg(long, value_name = "FILE", conflicts_with = "check")]
    context: Option<PathBuf>,
    /// Only restore it into a folder for temporary files, say what it holds, and delete that again
    #[arg(long, conflicts_with = "data")]
    check: bool,
    #[command(flatten)]
    reached: Reached,
    /// Without the package's service: the data directory to make
    #[arg(long, value_name = "DIR", requires_all = ["link_address", "ops_address"], conflicts_with_all = ["name", "address"])]
    data: Option<PathBuf>,
    /// With --data: the UDP address for exam servers and the main server's other machines
    #[arg(long, value_name = "IP:PORT", requires = "data")]
    link_address: Option<String>,
    /// With --data: the TCP address of the ops API
    #[arg(long, value_name = "IP:PORT", requires = "data")]
    ops_address: Option<String>,
    /// With --data: the address at which others reach the link, if not --link-address
    #[arg(long, value_name = "HOST:PORT", requires = "data")]
    advertise_link_address: Option<String>,
}

pub(super) fn restore(flags: &Restore) -> Result<()> {
    let key = match ClusterKey::read(&flags.cluster_key) {
        Err(ClusterKeyError::Malformed(_)) if ClusterKey::read(&flags.file).is_ok() => bail!(
            "the two files are swapped: {} is the main server's key, so give it after --cluster-key",
            flags.file.display()
        ),
        read => read?,
    };
    if flags.check {
        // Avoid /tmp, which may be a tmpfs in memory.
        let folder = std::env::var_os("TMPDIR").map_or("/var/tmp".into(), PathBuf::from);
        let held = checked(
            &flags.file,
            &key,
            &folder.join(format!("pariksha-check-{}", std::process::id())),
        )?;
        ensure!(
            held.state.warnings.is_empty(),
            "it is not whole, but this much can be restored.\n{}",
            describe(&held)?
        );
        return Ok(stdout::line(format_args!(
            "It is whole. {}\n{}",
            describe(&held)?,
            what_else_to_keep(&held.state, &key)
        ))?);
    }
    let place = if let Some(data) = flags.data.clone() {
        MachineArguments {
            data,
            link_address: flags.link_address.clone().unwrap_or_default(),
            advertise_link_address: flags.advertise_link_address.clone(),
            ops_address: flags.ops_address.clone().unwrap_or_default(),
            names: Vec::new(),
        }
    } else {
        Package::COORDINATOR.may_be_changed("restore")?;
        let (place, findings) = flags.reached.checked()?;
        setup::refuse_faults(&findings)?;
        place
    };
    let installed_key = flags.data.is_none().then_some(Path::new(setup::KEY_FILE));
    let held = restore_into(flags, &place, &key, installed_key)?;
    stdout::line(format_args!(
        "{}\nThis machine is the whole main server now. The exam servers deliver their newer answers again; what officers did since then must be done \
         again.\nPlan nothing until `parikshactl status` shows every exam server as connected. Then name a folder for the backup again.",
        describe(&held)?
    ))?;
    match flags.data {
        Some(_) => Ok(stdout::line(place.how_to_start())?),
        None => setup::start(),
    }
}

/// Makes the data directory, or leaves nothing behind. The package's service gets a copy of the key at `installed_key`.
pub(super) fn restore_into(
    flags: &Restore,
    place: &MachineArguments,
    key: &ClusterKey,
    installed_key: Option<&Path>,
) -> Result<Restoration> {
    place.refuse_existing()?;
    if let Some(installed) = installed_key {
        setup::refuse_another_key(&flags.cluster_key, installed)?;
    }
    let new_folders: Vec<_> = place.data.ancestors().take_while(|path| !path.exists()).collect();
    make_centre(flags, place, key, installed_key).inspect_err(|_| {
        // The directory was empty before, and a retry needs it empty again.
        for entry in place.entries() {
            let _ = fs::remove_dir_all(&entry).or_else(|_| fs::remove_file(&entry));
        }
        for folder in new_folders {
            let _ = fs::remove_dir(folder);
        }
    })
}

/// Returns whether the ops API's token is derived from the cluster key, as it is on one PC. A restore then needs no
/// `ops.json`.
fn key_gives_token(held: &Restored, key: &ClusterKey) -> bool {
    token_hash(&key.one_pc_ops_token()) == held.cluster.ops_token_hash
}

pub(super) fn what_else_to_keep(held: &Restored, key: &ClusterKey) -> &'static str {
    if key_gives_token(held, key) {
        "It does not hold the main server's key, and cannot be opened without it. Keep the key in a safe, apart from it."
    } else {
        "It holds neither the main server's key nor ops.json. Without the key it cannot be opened: keep both in a safe, apart from it."
    }
}

/// Restores a backup into `folder` as a trial, and deletes that folder again.
pub(super) fn checked(file: &Path, key: &ClusterKey, folder: &Path) -> Result<Restoration> {
    fs::DirBuilder::new()
        .mode(0o700)
        .create(folder)
        .with_context(|| format!("{} cannot be made", folder.display()))?;
    let held = taken(file, key, folder);
    fs::remove_dir_all(folder)?;
    held
}

fn taken(file: &Path, key: &ClusterKey, data: &Path) -> Result<Restoration> {
    let restored = cluster::backup::restore(file, key, data);
    if let Some(forked) = restored.as_ref().err().and_then(|error| error.downcast_ref()) {
        bail!("{}: {}", file.display(), describe_forks(forked)?);
    }
    restored.with_context(|| file.display().to_string())
}

fn make_centre(
    flags: &Restore,
    place: &MachineArguments,
    key: &ClusterKey,
    installed_key: Option<&Path>,
) -> Result<Restoration> {
    let directory = place.make()?;
    let context = flags
        .context
        .as_deref()
        .map(|file| context_with_own_url(place, file))
        .transpose()?;
    let restoration = taken(&flags.file, key, &place.data)?;
    let held = &restoration.state;
    let known = TrustAnchor::Trusted(Authorities::from_pem(&held.cluster.ca_certificate)?);
    if let Some(running) = block_on(Reachability::to(
        &held.coordinators,
        &known,
        None,
        &Limits::default(),
    ))?
    .answering()
    .first()
    {
        bail!(
            "nothing was changed: a machine of this main server runs at {running}, and there must never be two main servers. It has more than \
             the backup: replace the lost machines, or give `pariksha-coordinator recover` there"
        );
    }
    place.write_config(&std::path::absolute(installed_key.unwrap_or(&flags.cluster_key))?)?;
    if let Some(context) = &context {
        context.write(&place.data)?;
    } else if key_gives_token(held, key) {
        let context = ContextFile {
            urls: vec![place.ops_url()],
            ca: held.cluster.ca_certificate.clone(),
            token: key.one_pc_ops_token(),
        };
        context.write(&place.data)?;
    }
    recover::make_alone(held.by, &place.data, &Run::at(&place.data).settings()?)?;
    let mut next = history::draw(Instant(SystemClock.wall_ms()));
    for (replaced, reached) in &restoration.replaced {
        next.replace(replaced, *reached);
    }
    history::write_pending(&place.data, &next)?;
    let ca = authority::opened(&held.cluster, key).map_err(anyhow::Error::msg)?;
    let identity = init::make_identity(place, &ca, held.by.0, Instant(SystemClock.wall_ms()))?;
    // The key is outside the data directory, so it is written only after all checks.
    if let Some(installed) = installed_key {
        setup::install_key(&flags.cluster_key, installed)?;
    }
    // Save the identity last, because its presence marks the data directory as complete.
    identity.save(&directory)?;
    if let Some((context, carried)) = context.zip(flags.context.as_ref()) {
        // Also update the copy given with `--context`, because parikshactl prefers an ops.json in its own folder. That
        // may fail on a read-only USB drive.
        let _ = context.write_to(carried);
    }
    Ok(restoration)
}

/// Reads an `ops.json`, and puts this machine's URL first in its list.
fn context_with_own_url(place: &MachineArguments, file: &Path) -> Result<ContextFile> {
    let read = || anyhow::Ok(serde_json::from_slice::<ContextFile>(&fs::read(file)?)?);
    let mut context = read().with_context(|| format!("{} is not a copy of ops.json", file.display()))?;
    context.urls.retain(|url| *url != place.ops_url());
    context.urls.insert(0, place.ops_url());
    Ok(context)
}
