//! `pariksha-coordinator join` exchanges a one-time token for this machine's identity. Nothing is written until the
//! centre has accepted the token. A failed join can be retried with the same command, or with a new token if the old
//! one was consumed. A machine that has joined is only compared with the arguments.

use std::{path::PathBuf, slice};

use anyhow::{Context, Result, bail};
use cluster::keys::cluster_key::ClusterKey;
use link::{Fingerprint, Identity, Joining, Limits, PeerName, PrivateKey, join_connect};
use protocol::wire::{
    invitation::Invitation,
    join::{JoinAnswer, JoinRequest, JoinToken, Joined, Newcomer},
};
use upkeep::Outcome;

use super::place::{self, HOW_TO_DIFFER, MachineArguments};
use crate::data_dir::members_file::MembersFile;

#[derive(Debug, clap::Args)]
pub(super) struct Join {
    #[command(flatten)]
    pub(super) place: MachineArguments,
    /// The link address of one of the main server's machines
    #[arg(long = "main-server", value_name = "HOST:PORT")]
    pub(super) from: String,
    /// The invitation from `parikshactl coordinator invite`. A machine that has joined needs none
    #[arg(long, env = "PARIKSHA_JOIN_TOKEN", hide_env_values = true)]
    pub(super) token: Option<String>,
    /// The file with the main server's key, copied from where it is kept
    #[arg(long, value_name = "FILE")]
    pub(super) cluster_key: PathBuf,
}

impl Join {
    fn token(&self) -> Result<Option<JoinToken>> {
        let text = self.token.as_deref().filter(|text| !text.is_empty());
        Ok(text
            .map(str::parse::<Invitation>)
            .transpose()?
            .map(|invitation| invitation.token))
    }
}

pub(super) async fn run(join: &Join) -> Result<Outcome> {
    if let Some(identity) = place::identity(&join.place.data)? {
        let mut differences = join.place.differences(&join.cluster_key)?;
        if let Some(token) = join.token()? {
            differences.compare_token(&identity, &token);
        }
        return differences.refuse(&join.place.data, HOW_TO_DIFFER);
    }
    let name = joined(join).await?;
    daemon::telemetry::say(format_args!("Joined as {name}. {}", join.place.how_to_start()));
    Ok(Outcome::Changed)
}

/// Joins with the token and writes the data directory. Returns this coordinator's new name.
pub(super) async fn joined(join: &Join) -> Result<PeerName> {
    let place = &join.place;
    place.refuse_existing()?;
    let token = join
        .token()?
        .context("give --token, with the invitation of `parikshactl coordinator invite`")?;
    if !matches!(token.newcomer, Newcomer::Coordinator(_)) {
        bail!("this token is for an exam server; make one with parikshactl coordinator invite");
    }
    let key_path = std::path::absolute(&join.cluster_key)?;
    ClusterKey::read(&key_path)?;
    let (link_key, https_key) = (PrivateKey::generate()?, PrivateKey::generate()?);
    let advertised = place.advertised();
    let link_address = link::dialable(advertised, slice::from_ref(&join.from)).await;
    let request = JoinRequest {
        newcomer: token.newcomer,
        secret: token.secret,
        link_csr: link_key.signing_request()?.into_bytes(),
        https_csr: https_key.signing_request()?.into_bytes(),
        https_names: place.https_names(),
        link_address: link_address.unwrap_or_else(|| advertised.to_owned()),
        public_url: place.ops_url(),
        // A dummy value: only nodes sign checkpoints.
        signing_key: rand::random(),
    };
    let fingerprint = Fingerprint::from(token.ca_fingerprint.0);
    let joined = ask(&join.from, fingerprint, &request).await?;

    let identity = Identity::new(&joined.link_certificate, link_key, &joined.ca_certificate)?;
    let directory = place.make()?;
    MembersFile {
        coordinators: joined.coordinators,
    }
    .write(&place.data)?;
    let chain = identity.authorities().https_chain(&joined.https_certificate);
    place.write_https(&chain, &https_key)?;
    place.write_config(&key_path)?;
    // Save the identity last, because its presence marks the data directory as complete.
    identity.save(&directory)?;
    Ok(identity.name())
}

async fn ask(from: &str, fingerprint: Fingerprint, request: &JoinRequest) -> Result<Joined> {
    let joining = dial(from, fingerprint).await?;
    let authority = joining.authority_pem().to_owned();
    let answer = joining.ask(request).await?;
    match answer.context("the main server closed the link without an answer; try again")? {
        JoinAnswer::Joined(joined) if joined.ca_certificate.contains(authority.trim()) => Ok(*joined),
        JoinAnswer::Joined(_) => {
            bail!("the main server sent another CA than the token names; ask for a new token")
        }
        JoinAnswer::Refused(reason) => bail!("the main server refused: {reason}"),
    }
}

/// Dials the coordinator at `from`. If the name resolves to several addresses, uses the first that answers.
async fn dial(from: &str, fingerprint: Fingerprint) -> Result<Joining> {
    let found = link::addresses(from)
        .await
        .with_context(|| format!("`{from}` is not the main server's host:port"))?;
    let mut failure = None;
    for address in found {
        match join_connect(address, fingerprint, &Limits::default()).await {
            Ok(joining) => return Ok(joining),
            Err(error) => failure = Some(error),
        }
    }
    let failure = failure.with_context(|| format!("`{from}` has no address"))?;
    Err(failure.into())
}
