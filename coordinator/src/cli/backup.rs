//! `pariksha-coordinator backup` and `restore`. A backup file gets its final name only after a trial restore into a
//! folder beside it has succeeded.

use std::{
    fs::{self, OpenOptions},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use cluster::{
    backup::{Forked, Restoration},
    history,
    keys::{
        authority,
        cluster_key::{ClusterKey, ClusterKeyError},
        own_certificates::IDENTITY_DIRECTORY,
    },
    raft::Restored,
};
use daemon::{Clock, SystemClock, stdout};
use link::{Authorities, Limits, TrustAnchor};
use ops_api::{
    access::officer_secret::token_hash, context_file::ContextFile, exam_day::monitoring::GetBackup,
};
use protocol::{india, time::Instant};
use store::whole_file;
use upkeep::{Package, block_on, centre::Reachability};

use super::{
    Run, follow, init, local_client,
    place::MachineArguments,
    recover,
    setup::{self, Reached},
};
use crate::data_dir::BACKUP_MARK;

/// FAT32 refuses a file of this size, and a state's backup is larger.
const FAT32_FILE_BYTES: u64 = 4 << 30;
const CARRY_A_FOLDER: &str = "FAT32 takes no file of 4 GiB. To carry a copy on such a drive, copy the newest `.full` folder of the automatic backup \
     there, with the `.changes` files beside it, and keep their names";
const DAY_AND_TIME: &str = "%-d %B %Y, %H:%M";

#[derive(Debug, clap::Args)]
pub(super) struct Backup {
    #[command(flatten)]
    run: Run,
    /// The file to write, which must not exist; or a folder, in which it is named by day and time
    #[arg(value_name = "FILE|DIR", required_unless_present = "stop")]
    out: Option<PathBuf>,
    /// Keep a backup current in this folder from now on. It must be on another disk. With the package, a drive's device will do
    #[arg(long)]
    follow: bool,
    /// End what --follow began. Nothing is deleted
    #[arg(long, conflicts_with_all = ["out", "follow"])]
    stop: bool,
}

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

pub(super) fn backup(flags: &Backup) -> Result<()> {
    match &flags.out {
        Some(folder) if flags.follow => follow::start(&flags.run, folder),
        Some(out) => write_file(&flags.run, out),
        None => follow::stop(&flags.run),
    }
}

fn write_file(run: &Run, out: &Path) -> Result<()> {
    let settings = run.settings()?;
    ensure!(
        run.data.join(IDENTITY_DIRECTORY).exists(),
        "no backup was made: no main server is set up in {}",
        run.data.display()
    );
    ensure!(
        !std::path::absolute(out)?.starts_with(std::path::absolute(&run.data)?),
        "no backup was made: it would be lost with the data folder; name another place, such as /var/backups"
    );
    let key = ClusterKey::read(&settings.cluster_key_file)?;
    let out = if out.is_dir() {
        out.join(format!(
            "centre-{}.backup",
            shown(Instant(SystemClock.wall_ms()), "%Y-%m-%d-%H%M%S")?
        ))
    } else {
        out.to_owned()
    };
    ensure!(
        !out.exists(),
        "{} is there already; name another file, or a folder",
        out.display()
    );
    let part = out.with_extension(format!("{}.part", std::process::id()));
    let made =
        block_on(fetch(run, &part))?.and_then(|()| checked(&part, &key, &part.with_extension("check")));
    let held = made
        .inspect_err(|_| drop(fs::remove_file(&part)))
        .map_err(with_fat32_advice)
        .context("no backup was made")?;
    fs::rename(&part, &out)?;
    whole_file::sync_parent(&out)?;
    whole_file::replace(&run.data.join(BACKUP_MARK), b"")?;
    let bytes = fs::metadata(&out)?.len();
    let mut lines = vec![format!(
        "{} is written ({} KiB), and was restored as a check: {}.",
        out.display(),
        bytes.div_ceil(1024),
        held.state.holds
    )];
    lines.extend(
        held.state
            .incomplete
            .iter()
            .map(|text| format!("WARNING: {text}.")),
    );
    lines.push(what_else_to_keep(&held.state, &key).to_owned());
    lines.extend((bytes >= FAT32_FILE_BYTES).then(|| format!("{CARRY_A_FOLDER}.")));
    Ok(stdout::line(lines.join("\n"))?)
}

/// Replaces the system's "File too large", which names no remedy.
fn with_fat32_advice(error: anyhow::Error) -> anyhow::Error {
    let mut causes = error
        .chain()
        .filter_map(|cause| cause.downcast_ref::<io::Error>());
    if causes.any(|cause| cause.kind() == io::ErrorKind::FileTooLarge) {
        anyhow::anyhow!("it is too large for one file on this drive. {CARRY_A_FOLDER}")
    } else {
        error
    }
}

/// Returns whether the ops API's token is derived from the cluster key, as it is on one PC. A restore then needs no
/// `ops.json`.
fn key_gives_token(held: &Restored, key: &ClusterKey) -> bool {
    token_hash(&key.one_pc_ops_token()) == held.cluster.ops_token_hash
}

fn what_else_to_keep(held: &Restored, key: &ClusterKey) -> &'static str {
    if key_gives_token(held, key) {
        "It does not hold the main server's key, and cannot be opened without it. Keep the key in a safe, apart from it."
    } else {
        "It holds neither the main server's key nor ops.json. Without the key it cannot be opened: keep both in a safe, apart from it."
    }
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
    place.refuse_existing()?;
    let held = make_centre(flags, &place, &key).inspect_err(|_| {
        // The directory was empty before, and a retry needs it empty again.
        for entry in place.entries() {
            let _ = fs::remove_dir_all(&entry).or_else(|_| fs::remove_file(&entry));
        }
    })?;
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

async fn fetch(run: &Run, to: &Path) -> Result<()> {
    let mut answer = local_client::get::<GetBackup>(run).await?;
    let file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(to);
    let mut file = file.with_context(|| format!("{} cannot be written", to.display()))?;
    while let Some(bytes) = answer
        .chunk()
        .await
        .context("the main server broke it off; its log says why")?
    {
        file.write_all(&bytes)
            .with_context(|| format!("{} cannot be written", to.display()))?;
    }
    Ok(file.sync_all()?)
}

fn checked(file: &Path, key: &ClusterKey, folder: &Path) -> Result<Restoration> {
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

fn make_centre(flags: &Restore, place: &MachineArguments, key: &ClusterKey) -> Result<Restoration> {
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
    let key_file = match flags.data {
        Some(_) => std::path::absolute(&flags.cluster_key)?,
        None => setup::install_key(&flags.cluster_key)?,
    };
    place.write_config(&key_file)?;
    if let Some((context, carried)) = context.zip(flags.context.as_ref()) {
        context.write(&place.data)?;
        // Also update the copy given with `--context`, because parikshactl prefers an ops.json in its own folder. That
        // may fail on a read-only USB drive.
        let _ = context.write_to(carried);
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
    // Save the identity last, because its presence marks the data directory as complete.
    init::make_identity(place, &ca, held.by.0, Instant(SystemClock.wall_ms()))?.save(&directory)?;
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

fn describe(Restoration { state, cautions, .. }: &Restoration) -> Result<String> {
    let mut lines = vec![describe_state(state)?];
    let warnings = state.warnings.iter().chain(cautions);
    lines.extend(warnings.map(|warning| format!("WARNING: {warning}.")));
    Ok(lines.join("\n"))
}

fn describe_state(state: &Restored) -> Result<String> {
    let made = shown(state.made, DAY_AND_TIME)?;
    Ok(format!(
        "The main server {} as of {made}: {}.",
        state.cluster.name, state.holds
    ))
}

/// Says what each history in a forked folder holds, and how to choose one.
fn describe_forks(forked: &Forked) -> Result<String> {
    let mut lines = vec![format!(
        "{forked}, so nothing was restored. Neither has all that the other has."
    )];
    for fork in &forked.0 {
        let origin = match fork.began {
            Some(began) => format!("It was restored or put back on {}.", shown(began, DAY_AND_TIME)?),
            None => "It was never restored.".to_owned(),
        };
        lines.push(format!(
            "\n{}\n    {}\n    {origin}",
            fork.folder.display(),
            describe_state(&fork.state)?
        ));
        lines.extend(
            fork.state
                .warnings
                .iter()
                .map(|warning| format!("    WARNING: {warning}.")),
        );
    }
    lines.push(
        "\nGive the same command with the folder of the one that was really in use. A later time proves nothing: a lost machine that is \
         switched on for a moment has one too"
            .to_owned(),
    );
    Ok(lines.join("\n"))
}

fn shown(at: Instant, format: &str) -> Result<String> {
    Ok(jiff::Timestamp::from_millisecond(at.0)?
        .in_tz(india::ZONE)?
        .strftime(format)
        .to_string())
}
