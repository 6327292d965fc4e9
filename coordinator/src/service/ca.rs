//! Replacing the cluster's CA while everything runs, in two steps: a new one issues beside the old; when no machine needs the old one, it
//! is trusted no more. Machines follow by themselves.

use axum::extract::State;
use link::Authorities;
use ops_api::{CaMachine, CaState, Trusted};
use protocol::{hash::Hash, wire::renewal::days_until};
use state::{Cluster, Command};

use super::{
    Api, alarms,
    certificates::{self, Machine},
    extract::Json,
    problem::Problem,
};
use crate::keys::{authority, cluster_key::Secret};

pub(super) async fn show(State(api): State<Api>) -> Result<axum::Json<CaState>, Problem> {
    Ok(axum::Json(state_of(&api, &held(&api)?.1)))
}

pub(super) async fn replace(State(api): State<Api>) -> Result<axum::Json<CaState>, Problem> {
    let (cluster, authorities) = held(&api)?;
    if !alarms::is_upgrade_finished(&api) {
        return Err(Problem::conflict(
            "the CA can be replaced when the upgrade is finished: see `parikshactl upgrade show`",
        ));
    }
    if authorities.overlap() {
        return Err(Problem::conflict(
            "the CA is being replaced already: `parikshactl ca show` says what is left to do",
        ));
    }
    all_follow(&api, &authorities)?;
    let ca = authority::opened(&cluster, &api.cluster_key).map_err(Problem::fault)?;
    let next = ca
        .successor(&cluster.name, authority::system_time(api.now()))
        .map_err(Problem::fault)?;
    let key = api
        .cluster_key
        .wrap(Secret::Ca, next.key_pem().as_bytes())
        .map_err(Problem::fault)?;
    change(api, &authorities, next.certificate_pem(), key).await
}

pub(super) async fn finish(State(api): State<Api>) -> Result<axum::Json<CaState>, Problem> {
    let (cluster, authorities) = held(&api)?;
    if !authorities.overlap() {
        return show(State(api)).await;
    }
    all_follow(&api, &authorities)?;
    change(
        api,
        &authorities,
        &authorities.without_former(),
        cluster.wrapped_ca_key,
    )
    .await
}

/// What a tool should trust from now on.
pub(super) async fn follow(
    State(api): State<Api>,
    Json(now): Json<Trusted>,
) -> Result<axum::Json<Trusted>, Problem> {
    let later = held(&api)?.1.in_place_of(&now.ca);
    Ok(axum::Json(later.map_or(now, |ca| Trusted { ca })))
}

/// The cluster, and whom its members trust.
pub(super) fn held(api: &Api) -> Result<(Cluster, Authorities), Problem> {
    let cluster = authority::cluster(&api.centre).map_err(Problem::unavailable)?;
    let authorities = Authorities::from_pem(&cluster.ca_certificate).map_err(Problem::fault)?;
    Ok((cluster, authorities))
}

async fn change(
    api: Api,
    before: &Authorities,
    after: &str,
    wrapped_ca_key: Vec<u8>,
) -> Result<axum::Json<CaState>, Problem> {
    api.propose(Command::SetAuthorities {
        before: before.pem().into(),
        ca_certificate: after.into(),
        wrapped_ca_key,
    })
    .await?;
    api.wait_until_applied(|state| (state.cluster()?.ca_certificate != before.pem()).then_some(()))
        .await?;
    show(State(api)).await
}

/// No step leaves a machine behind.
fn all_follow(api: &Api, authorities: &Authorities) -> Result<(), Problem> {
    let machines = state_of(api, authorities).machines.into_iter();
    let late: Vec<String> = machines
        .filter(|one| one.waits_for.is_some())
        .map(|one| one.name)
        .collect();
    if late.is_empty() {
        return Ok(());
    }
    Err(Problem::conflict(format!(
        "nothing was changed, because these would be locked out: {}. `parikshactl ca show` says what each waits for. Remove a machine that will not come back",
        late.join(", ")
    )))
}

fn state_of(api: &Api, authorities: &Authorities) -> CaState {
    let issuing = Hash(*authorities.fingerprint().as_bytes());
    let row = |one: Machine| CaMachine {
        days_left: one.used.map(|used| used.days_left(api.now())),
        waits_for: waits_for(&one, issuing).map(str::to_owned),
        name: one.name,
    };
    CaState {
        fingerprint: authorities.fingerprint().to_string(),
        certificate: authorities.issuing_pem(),
        days_left: days_until(authorities.validity().not_after.into(), api.now()),
        replacing: authorities.overlap(),
        machines: certificates::machines(api).into_iter().map(row).collect(),
    }
}

fn waits_for(machine: &Machine, issuing: Hash) -> Option<&'static str> {
    match machine.used {
        None => Some("this version of the program, a finished upgrade, and a line to the centre"),
        Some(used) if used.link_issuer != issuing => {
            Some("its new certificate: it must be on and have a line to the centre")
        }
        Some(used) if used.https_issuer.is_some_and(|issuer| issuer != issuing) => {
            Some("a time when nobody sits and no sitting is open or within 3 days")
        }
        Some(_) => None,
    }
}
