//! Invites the portal through its volume. A portal has no identity, and the centre has all its files, so one whose
//! volume was lost is simply invited again.

use std::time::{Duration, SystemTime};

use anyhow::{Context, Result};
use daemon::{Clock, SystemClock, telemetry::say};
use link::{CertificateAuthority, PrivateKey, Validity};
use tokio::time::{sleep, timeout};

use super::{
    address::PublicUrl,
    admission::{JOIN_WITHIN, invitation_in},
    volume::{CERTIFICATE_KEY_FILE, CHAIN_FILE, Contents, LOOK_EVERY, Volume},
};
use crate::ctl::Ctl;

/// Where the portal's certificate comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Certificate {
    /// The portal or its proxy has one from a public CA.
    Trusted,
    MadeHere,
}

pub(super) async fn admit(
    ctl: &Ctl,
    url: &PublicUrl,
    certificate: Certificate,
    volume: &Volume,
) -> Result<()> {
    if volume.contents()? == Contents::Server {
        return Ok(());
    }
    let set_up = async {
        invite(ctl, url, certificate, volume).await?;
        while volume.contents()? != Contents::Server {
            sleep(LOOK_EVERY).await;
        }
        anyhow::Ok(())
    };
    timeout(JOIN_WITHIN, set_up)
        .await
        .context("the portal is not set up; see its container's log")?
        .context("the portal")?;
    say(format_args!("The portal is set up for {}", url.text));
    Ok(())
}

async fn invite(ctl: &Ctl, url: &PublicUrl, certificate: Certificate, volume: &Volume) -> Result<()> {
    let _lock = volume.lock().await?;
    // The invitation is written last, and never expires. With it, everything else is there.
    if volume.contents()? != Contents::Nothing {
        return Ok(());
    }
    let mut command = vec!["portal", "invite", &url.text];
    let authority = tempfile::NamedTempFile::new().context("mount a tmpfs at /tmp")?;
    let authority_path = authority.path().to_string_lossy();
    if certificate == Certificate::MadeHere {
        std::fs::write(&authority, make_certificate(url, volume)?)?;
        command.extend(["--ca", &authority_path]);
    }
    volume.write(
        &volume.invitation(),
        &invitation_in(&ctl.ask_now(&command).await?)?,
    )
}

/// Writes a key and a certificate for `url` into the volume, and returns the certificate of their CA. That CA's key is
/// not kept, so nothing can renew the certificate, which therefore lasts as long as the CA.
fn make_certificate(url: &PublicUrl, volume: &Volume) -> Result<String> {
    let now = SystemTime::UNIX_EPOCH + Duration::from_millis(SystemClock.wall_ms().try_into()?);
    let (ca, key) = (
        CertificateAuthority::generate("portal", now)?,
        PrivateKey::generate()?,
    );
    let names = [url.certified_name().to_owned()];
    let leaf = ca.issue_https(&names, &key.signing_request()?, Validity::authority(now))?;
    volume.write(&volume.0.join(CERTIFICATE_KEY_FILE), &key.to_pem())?;
    volume.write(&volume.0.join(CHAIN_FILE), &ca.authorities().https_chain(&leaf))?;
    Ok(ca.certificate_pem().to_owned())
}
