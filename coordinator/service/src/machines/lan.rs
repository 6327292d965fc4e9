//! The address that candidates type, and the certificate of the LAN CA.

use std::sync::atomic::Ordering;

use cluster::keys::lan_authority;
use ops_api::machines::lan::{GetLan, Lan, SetLanAddress};
use state::{Command, State, SubjectCommand, lan::LanCommand};

use crate::{Caller, Handler, Service, ServiceError};

impl Handler for GetLan {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(|state| lan(&service, state)))
    }
}

impl Handler for SetLanAddress {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let address = self.body.address;
        service.is_lan_untried.store(self.body.untried, Ordering::Relaxed);
        let once_set =
            |state: &State| (state.typed_address()?.address == address).then(|| lan(&service, state));
        if let Some(unchanged) = service.centre.read(once_set) {
            return Ok(unchanged);
        }
        // Candidates type their access codes at this address, so it must belong to one of the cluster's nodes.
        let url = url_of(&address);
        let is_ours = service.centre.read(|state| {
            let mut contacts = state.nodes().filter_map(|(_, row)| row.contact.as_ref());
            contacts.any(|contact| contact.candidate_url == url)
        });
        if !is_ours {
            return Err(ServiceError::conflict(
                "no exam server has this address; give one from the list of exam servers",
            ));
        }
        let command = SubjectCommand::Lan(LanCommand::SetAddress(address.clone()));
        service.propose(&caller, Command::Subject(command)).await?;
        service.wait_until_applied(once_set).await
    }
}

fn url_of(address: &str) -> String {
    format!("https://{}", address.strip_prefix("https://").unwrap_or(address))
}

fn lan(service: &Service, state: &State) -> Lan {
    let typed = state.typed_address();
    let (former_address, changed) = typed.and_then(|row| row.former.clone()).unzip();
    let ca = state.lan_authority();
    let certificate = ca.map(|ca| lan_authority::root_of(ca).to_owned());
    let (fingerprint, thumbprint) = certificate
        .as_deref()
        .and_then(lan_authority::fingerprints)
        .unzip();
    Lan {
        address: typed.map(|row| row.address.clone()),
        former_address,
        changed: changed.map(|at| at.0),
        certificate,
        fingerprint,
        thumbprint,
        certifies_address: ca
            .and(typed)
            .is_some_and(|row| lan_authority::address_in(&url_of(&row.address)).is_some()),
        has_intermediate: ca.is_some_and(|ca| lan_authority::root_of(ca) != ca.certificate),
        untried: service.is_lan_untried.load(Ordering::Relaxed),
    }
}
