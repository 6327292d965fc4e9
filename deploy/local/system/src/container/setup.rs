//! The setup container. It has the operators' token, and serves every volume that is mounted below `/servers`:
//! `main/HOST`, `exam/NAME` and `portal`. The mount's place alone decides what a volume is invited as.

use std::{fs, io::ErrorKind, path::Path};

use anyhow::{Context, Result, ensure};
use daemon::{stdout, telemetry::say};
use protocol::zone::Zone;

use super::{
    address::PublicUrl,
    admission::{self, Member},
    founding::{self, Founder},
    officers, portal_invitation,
    volume::Volume,
};
use crate::{ctl::Ctl, retry::with_retry, role::CONTEXT_FILE};

const SERVERS: &str = "/servers";

/// The volume with `ops.json`, which no server mounts.
const OPERATOR: &str = "/operator";

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The installation's name
    #[arg(long, env = "PARIKSHA_NAME")]
    name: String,
    /// Its time zone, such as Europe/Berlin
    #[arg(long, env = "PARIKSHA_ZONE", default_value = "Asia/Kolkata", value_parser = crate::zone::parse)]
    zone: Zone,
    /// The console's address
    #[arg(long, env = "PARIKSHA_URL")]
    url: PublicUrl,
    /// The names of the first two officers' accounts
    #[arg(long, env = "PARIKSHA_OFFICERS", value_delimiter = ',', required = true)]
    officers: Vec<String>,
    /// The district of the exam servers
    #[arg(long, env = "PARIKSHA_DISTRICT")]
    district: Option<String>,
    /// The portal's address
    #[arg(long, env = "PARIKSHA_RESULTS_URL")]
    results_url: Option<PublicUrl>,
    /// The portal has a publicly trusted certificate, so none is made for it
    #[arg(long, env = "PARIKSHA_RESULTS_TRUSTED")]
    results_trusted: bool,
}

/// A server's name and volume.
type Named = (String, Volume);

pub(super) async fn run(options: &Options) -> Result<()> {
    let (operator, servers) = (Volume(OPERATOR.into()), Path::new(SERVERS));
    let (mains, exams) = (mounted(&servers.join("main"))?, mounted(&servers.join("exam"))?);
    let portal = Some(Volume(servers.join("portal"))).filter(|volume| volume.0.exists());
    let officers = officers::names(&options.officers)?;
    let district = options.district.as_deref().unwrap_or_default();
    ensure!(
        exams.is_empty() || !district.is_empty(),
        "set PARIKSHA_DISTRICT to the district of the exam servers"
    );
    ensure!(
        portal.is_none() || options.results_url.is_some(),
        "set PARIKSHA_RESULTS_URL to the portal's address"
    );
    // `docker compose run setup` may come while the setup that `up` started is still at work.
    let _alone = operator.lock().await?;
    let others = exams.iter().map(|(_, volume)| volume).chain(&portal);
    let founder = Founder {
        name: &options.name,
        zone: &options.zone,
        console: &options.url,
    };
    founding::ensure_founded(&founder, &operator, &mains, others.collect()).await?;
    let ctl = Ctl::new(operator.0.join(CONTEXT_FILE));
    let caller = with_retry(async || ctl.ask_now(&["whoami"]).await)
        .await
        .context("the main server has not started; see its containers' logs")?;

    // One lost volume must not keep the other servers from joining.
    let mut outcomes = Vec::new();
    for (host, volume) in &mains {
        outcomes.push(admission::admit(&ctl, Member::Coordinator { host }, volume).await);
    }
    for (name, volume) in &exams {
        outcomes.push(admission::admit(&ctl, Member::Node { name, district }, volume).await);
    }
    // The portal comes before the officers, who would otherwise have to approve it.
    if let Some((volume, url)) = portal.as_ref().zip(options.results_url.as_ref()) {
        let certificate = if options.results_trusted {
            portal_invitation::Certificate::Trusted
        } else {
            portal_invitation::Certificate::MadeHere
        };
        outcomes.push(portal_invitation::admit(&ctl, url, certificate, volume).await);
    }
    let failures: Vec<_> = outcomes.into_iter().filter_map(Result::err).collect();
    for failure in &failures {
        say(format_args!("{failure:#}"));
    }
    ensure!(
        failures.is_empty(),
        "not every server is set up; mend the above, and run the setup again"
    );

    // In strict mode there are officers, and the operators' token may not list them.
    if caller["strict"] != true {
        for line in officers::links(&ctl, &officers, &options.url).await? {
            stdout::line(line)?;
        }
    }
    Ok(stdout::line(format_args!(
        "Ready. The console is at {}",
        options.url.text
    ))?)
}

/// Lists the volumes in `folder`, sorted by name.
fn mounted(folder: &Path) -> Result<Vec<Named>> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.with_context(|| format!("{} cannot be read", folder.display()))?,
    };
    let mut volumes = Vec::new();
    for entry in entries {
        let entry = entry?;
        volumes.push((
            entry.file_name().to_string_lossy().into_owned(),
            Volume(entry.path()),
        ));
    }
    volumes.sort_by(|one, other| one.0.cmp(&other.0));
    Ok(volumes)
}
