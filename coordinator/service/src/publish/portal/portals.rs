//! Inviting, listing and removing portals.

use daemon::local_portal;
use ops_api::{
    access::accounts::Secret,
    publish::portal::{InvitePortal, ListPortals, PortalInvitation, PortalRow, RemovePortal},
};
use portal_format::Invitation;
use protocol::hash::Hash;
use state::{
    State,
    portal::{Portal, PortalCommand},
};

use super::{alarms, files, status};
use crate::{
    Caller, Handler, Service, ServiceError,
    publish::{
        objections::command,
        portal_client::{Client, normal_url},
    },
};

impl Handler for ListPortals {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let portals = service.centre.read(State::portal_board).portals;
        Ok(futures::future::join_all(portals.iter().map(|one| ask(&service, one))).await)
    }
}

impl Handler for InvitePortal {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (url, held) = (
            normal_url(&self.body.url)?,
            service.centre.read(State::portal_board).portals,
        );
        // Nobody outside the computer lab can reach a one-PC installation's own portal, so by default the first
        // external portal takes over receiving objections.
        let as_it_is = || {
            held.iter()
                .all(|one| one.url != url && local_portal::is_url(&one.url))
                || held.iter().any(|one| one.url == url && one.takes_objections)
        };
        let held_ca = held.iter().find(|one| one.url == url);
        let ca_certificate = match self.body.ca_certificate.trim() {
            "" => held_ca.map_or("", |one| &one.ca_certificate),
            given => given,
        };
        let new = Portal {
            takes_objections: self.body.takes_objections.unwrap_or_else(as_it_is),
            url: url.clone(),
            ca_certificate: ca_certificate.to_owned(),
            is_offline: self.body.is_offline,
        };
        if new.ca_certificate.contains("PRIVATE KEY") {
            return Err(ServiceError::bad_request(
                "this file has a private key; give only the CA's certificate",
            ));
        }
        if !new.is_offline {
            Client::new(&service.cluster_key, &new)?;
        }
        let changed = !held.contains(&new);
        if changed {
            service
                .propose(&caller, command(PortalCommand::SetPortal(new.clone())))
                .await?;
            service
                .wait_until_applied(|state| state.portal_board().portals.contains(&new).then_some(()))
                .await?;
        }
        let invitation = Invitation {
            url: url.clone(),
            board_key: service.cluster_key.board_key().public(),
            token_hash: Hash::blake3(service.cluster_key.portal_key().token(&url).as_bytes()),
            keys: files::portal_keys(&service)?,
        };
        Ok(PortalInvitation {
            url,
            invitation: Secret(invitation.to_string()),
            takes_objections: new.takes_objections,
            changed,
        })
    }
}

impl Handler for RemovePortal {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let url = normal_url(&self.body.url)?;
        service
            .propose(&caller, command(PortalCommand::RemovePortal(url.clone())))
            .await?;
        service
            .wait_until_applied(|state| {
                state
                    .portal_board()
                    .portals
                    .iter()
                    .all(|one| one.url != url)
                    .then_some(())
            })
            .await
    }
}

async fn ask(service: &Service, portal: &Portal) -> PortalRow {
    if portal.is_offline {
        return status::silent_row(portal, None);
    }
    let mut row = status::ask(
        service,
        portal,
        Client::new(&service.cluster_key, portal).as_ref(),
    )
    .await;
    if !service.centre.read(|state| state.may_serve(portal)) {
        row.problems
            .push("it gets nothing until officers approve the link to it".into());
    }
    if row.problems.is_empty() && !row.is_current {
        row.problems = alarms::of_leader(service, &portal.url);
    }
    row
}
