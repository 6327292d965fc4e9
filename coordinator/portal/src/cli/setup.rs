//! `setup`: validates all its input, and only then writes the invitation and the settings. It can be run again to
//! change either, and restarts the service only then.

use std::{
    fs::{self, DirBuilder},
    io::{self, Read as _},
    net::SocketAddr,
    os::unix::fs::DirBuilderExt as _,
    path::{self, Path, PathBuf},
};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use daemon::stdout;
use portal_format::Invitation;
use store::whole_file;
use upkeep::{Findings, Outcome, prompt, setting};

use super::{
    doctor,
    place::{PACKAGE, PortalDirectory},
};
use crate::{
    certificate_files::CertificateFiles,
    settings::{self, HttpSettings, PROXIED_ADDRESS, PortalSettings},
};

const INVITATION_BYTES_MAX: u64 = 16 * 1024;

const SETTINGS_HEADING: &str = "# `pariksha-portal config show` lists every setting.\n[http]\n";

/// The flags of `setup`.
#[derive(clap::Args)]
#[command(group = clap::ArgGroup::new("https").required(true).args(["certificate", "behind_proxy"]))]
pub(super) struct Setup {
    /// The invitation, a file with it, or `-` for stdin. Without it, a portal keeps the one it has, and a new one asks.
    #[arg(long, value_name = "TEXT")]
    invitation: Option<String>,
    /// The HTTPS certificate and its chain, in PEM. A renewed one is used without a restart.
    #[arg(long, value_name = "FILE", requires = "key")]
    certificate: Option<PathBuf>,
    /// Its private key, in PEM.
    #[arg(
        long,
        value_name = "FILE",
        requires = "certificate",
        conflicts_with = "behind_proxy"
    )]
    key: Option<PathBuf>,
    /// Serve plain HTTP to a reverse proxy that does HTTPS and sets X-Forwarded-For.
    #[arg(long)]
    behind_proxy: bool,
    /// Where to listen [default: 0.0.0.0:443, or 127.0.0.1:7600 behind a proxy].
    #[arg(long, value_name = "ADDR")]
    listen: Option<SocketAddr>,
    /// Where to serve /metrics [default: 127.0.0.1:7601].
    #[arg(long, value_name = "ADDR")]
    metrics_listen: Option<SocketAddr>,
}

pub(super) fn run(place: &PortalDirectory, flags: &Setup) -> Result<Outcome> {
    let is_service = place.is_service_directory();
    ensure!(
        !is_service || rustix::process::geteuid().is_root(),
        "this needs root: put sudo before it"
    );
    let (invitation, old, files) = check(place, flags).context("nothing was changed")?;

    let made = DirBuilder::new().recursive(true).mode(0o700).create(place.path());
    made.with_context(|| format!("{} cannot be made", place.path().display()))?;
    whole_file::sync_parent(place.path())?;
    let mut outcome = write_settings(place, &changes(flags, &old, files.as_ref()))?;
    if place
        .stored_invitation()?
        .is_none_or(|held| held.to_string() != invitation.to_string())
    {
        whole_file::replace(&place.0.invitation(), format!("{invitation}\n").as_bytes())?;
        outcome = Outcome::Changed;
    }
    place.0.chown_to_owner(&place.0.invitation())?;

    let mut findings = Findings::default();
    findings.add(doctor::https(place, &place.settings()?.http, &invitation));
    if is_service {
        outcome = outcome.or(Outcome::changed_if(!PACKAGE.is_in_service()));
        if outcome.is_changed() {
            PACKAGE.systemctl("enable")?;
            PACKAGE.systemctl("restart")?;
        }
        stdout::line(format_args!("{findings}The portal for {} runs.", invitation.url))?;
    } else {
        let start = place.command("run");
        stdout::line(format_args!(
            "{findings}The portal for {} is set up. Start it with: {start}",
            invitation.url
        ))?;
    }
    Ok(outcome)
}

fn check(
    place: &PortalDirectory,
    flags: &Setup,
) -> Result<(Invitation, HttpSettings, Option<CertificateFiles>)> {
    let mut files = None;
    if let Some((chain, key)) = flags.certificate.as_ref().zip(flags.key.as_ref()) {
        // Do not resolve symbolic links, because a renewal points them at new files.
        let given = files.insert(CertificateFiles {
            chain: path::absolute(chain)?,
            key: path::absolute(key)?,
        });
        given.load()?;
        if let Some(finding) = doctor::unreadable_for_service(place, given) {
            bail!("{} Type: {}", finding.said, finding.remedy.unwrap_or_default());
        }
    }
    Ok((
        invitation(place, flags.invitation.as_deref())?,
        place.settings()?.http,
        files,
    ))
}

fn invitation(place: &PortalDirectory, given: Option<&str>) -> Result<Invitation> {
    let stored = place.stored_invitation()?;
    let read = |source: &mut dyn io::Read| io::read_to_string(source.take(INVITATION_BYTES_MAX));
    let text = match (given, &stored) {
        (Some("-"), _) => read(&mut io::stdin())?,
        (Some(file), _) if Path::new(file).is_file() => read(&mut fs::File::open(file)?)?,
        (Some(text), _) => text.to_owned(),
        (None, Some(stored)) => return Ok(stored.clone()),
        (None, None) => prompt::ask(
            "Paste the invitation that the board gave, and press Enter:",
            "--invitation",
        )?,
    };
    let new: Invitation = text.parse().map_err(|why| anyhow!("{why}"))?;
    ensure!(
        stored.is_none_or(|old| old.board_key == new.board_key && old.keys == new.keys),
        "this portal belongs to another main server than the invitation. If it was set up by mistake, stop it, move {} aside, and \
         give the command again",
        place.path().display()
    );
    Ok(new)
}

/// Returns the settings to write for `flags`. An empty value resets a setting to its default.
fn changes(
    flags: &Setup,
    old: &HttpSettings,
    files: Option<&CertificateFiles>,
) -> Vec<(&'static str, String)> {
    let path = |path: Option<&PathBuf>| path.map_or_default(|path| path.display().to_string());
    let mut changes = vec![
        ("http.behind_proxy", flags.behind_proxy.to_string()),
        ("http.certificate_file", path(files.map(|one| &one.chain))),
        ("http.key_file", path(files.map(|one| &one.key))),
    ];
    let usual = if flags.behind_proxy {
        PROXIED_ADDRESS
    } else {
        HttpSettings::default().address
    };
    let address = flags
        .listen
        .or((flags.behind_proxy != old.behind_proxy).then_some(usual));
    changes.extend(address.map(|one| ("http.address", one.to_string())));
    changes.extend(
        flags
            .metrics_listen
            .map(|one| ("http.metrics_address", one.to_string())),
    );
    changes
}

fn write_settings(place: &PortalDirectory, changes: &[(&str, String)]) -> Result<Outcome> {
    let file = place.0.settings();
    if !file.exists() {
        whole_file::replace_public(&file, SETTINGS_HEADING.as_bytes())?;
    }
    let mut outcome = Outcome::Unchanged;
    for (key, value) in changes {
        outcome = outcome.or(setting::set(&file, key, value, |trial| {
            Ok(settings::layers(trial)?.load::<PortalSettings>().map(drop)?)
        })?);
    }
    place.0.chown_to_owner(&file)?;
    Ok(outcome)
}
