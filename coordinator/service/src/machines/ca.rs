//! Replaces the cluster's CA without downtime, in two steps. First a new CA starts issuing while the old one is still
//! trusted. Once no machine needs the old one, it is removed. Machines renew their certificates automatically.

use cluster::keys::{authority, cluster_key::Secret};
use link::Authorities;
use ops_api::{
    CaMachine, CaState, Trusted,
    machines::members::{FinishCaReplacement, FollowCa, GetCa, ReplaceCa},
};
use protocol::{hash::Hash, wire::renewal::days_until};
use state::{Cluster, Command};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError,
    exam_day::status::alarms,
    machines::tls::{self, Machine},
};

impl Handler for GetCa {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        current(&service)
    }
}

impl Handler for ReplaceCa {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (cluster, authorities) = held(&service)?;
        if !alarms::is_upgrade_finished(&service) {
            return Err(
                ServiceError::conflict("the CA can be replaced when the upgrade is finished")
                    .remedy(Remedy::CheckUpgrade),
            );
        }
        if authorities.overlap() {
            return Err(ServiceError::conflict("the CA is being replaced already").remedy(Remedy::CheckCa));
        }
        require_all_machines_ready(&service, &authorities)?;
        let ca = authority::opened(&cluster, &service.cluster_key).map_err(ServiceError::fault)?;
        let next = ca
            .successor(&cluster.name, authority::system_time(service.now()))
            .map_err(ServiceError::fault)?;
        let key = service
            .cluster_key
            .wrap(Secret::Ca, next.key_pem().as_bytes())
            .map_err(ServiceError::fault)?;
        change(&service, &caller, &authorities, next.certificate_pem(), key).await
    }
}

impl Handler for FinishCaReplacement {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (cluster, authorities) = held(&service)?;
        if !authorities.overlap() {
            return current(&service);
        }
        require_all_machines_ready(&service, &authorities)?;
        change(
            &service,
            &caller,
            &authorities,
            &authorities.without_former(),
            cluster.wrapped_ca_key,
        )
        .await
    }
}

/// Returns the CA that a client should trust from now on, given the one that it trusts now.
impl Handler for FollowCa {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let now = self.body;
        let later = held(&service)?.1.in_place_of(&now.ca);
        Ok(later.map_or(now, |ca| Trusted { ca }))
    }
}

/// Returns the cluster's record and the CAs that its members trust.
pub(super) fn held(service: &Service) -> Result<(Cluster, Authorities), ServiceError> {
    let cluster = authority::cluster(&service.centre).map_err(ServiceError::unavailable)?;
    let authorities = Authorities::from_pem(&cluster.ca_certificate).map_err(ServiceError::fault)?;
    Ok((cluster, authorities))
}

async fn change(
    service: &Service,
    caller: &Caller,
    before: &Authorities,
    after: &str,
    wrapped_ca_key: Vec<u8>,
) -> Result<CaState, ServiceError> {
    service
        .propose(
            caller,
            Command::SetAuthorities {
                before: before.pem().into(),
                ca_certificate: after.into(),
                wrapped_ca_key,
            },
        )
        .await?;
    service
        .wait_until_applied(|state| (state.cluster()?.ca_certificate != before.pem()).then_some(()))
        .await?;
    current(service)
}

fn current(service: &Service) -> Result<CaState, ServiceError> {
    Ok(state_of(service, &held(service)?.1))
}

/// Fails if the next step of a CA replacement would lock any machine out.
fn require_all_machines_ready(service: &Service, authorities: &Authorities) -> Result<(), ServiceError> {
    let machines = state_of(service, authorities).machines.into_iter();
    let late: Vec<String> = machines
        .filter(|one| one.waits_for.is_some())
        .map(|one| one.name)
        .collect();
    if late.is_empty() {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "nothing was changed, because these would be locked out: {}. Remove a machine that will not come back",
        late.join(", ")
    )).remedy(Remedy::CheckCa))
}

fn state_of(service: &Service, authorities: &Authorities) -> CaState {
    let issuing = Hash(*authorities.fingerprint().as_bytes());
    let row = |one: Machine| CaMachine {
        days_left: one.used.map(|used| used.days_left(service.now())),
        waits_for: waits_for(&one, issuing).map(str::to_owned),
        name: one.name,
    };
    CaState {
        fingerprint: authorities.fingerprint().to_string(),
        certificate: authorities.issuing_pem(),
        days_left: days_until(authorities.validity().not_after.into(), service.now()),
        replacing: authorities.overlap(),
        machines: tls::machines(service).into_iter().map(row).collect(),
    }
}

fn waits_for(machine: &Machine, issuing: Hash) -> Option<&'static str> {
    match machine.used {
        None => Some("this version of the program, a finished upgrade, and a line to the main server"),
        Some(used) if used.link_issuer != issuing => {
            Some("its new certificate: it must be on and have a line to the main server")
        }
        Some(used) if used.https_issuer.is_some_and(|issuer| issuer != issuing) => {
            Some("a time when nobody sits and no sitting is open or within 3 days")
        }
        Some(_) => None,
    }
}
