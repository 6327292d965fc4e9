//! The addresses to which candidates are sent, and their approval by two officers.

use std::collections::BTreeSet;

use ops_api::publish::portal::{ApprovePortalLinks, ListPortalLinks, PortalLink};
use state::{Act, State, SubjectCommand, portal::PortalCommand};

use crate::{Caller, Handler, Service, ServiceError, access::approvals};

impl Handler for ListPortalLinks {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let links = service.centre.read(State::links).into_iter();
        Ok(links
            .map(|one| PortalLink {
                url: one.url,
                district: one.district,
                is_approved: one.is_approved,
            })
            .collect())
    }
}

impl Handler for ApprovePortalLinks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let links = service.centre.read(State::links);
        let typed = self.body.urls.iter();
        let urls: BTreeSet<String> = typed.map(|url| url.trim().trim_end_matches('/').into()).collect();
        if let Some(unknown) = urls.iter().find(|url| links.iter().all(|one| one.url != **url)) {
            return Err(ServiceError::not_found(format!(
                "there is no link to {}; write an address as the list of links has it",
                unknown.escape_debug()
            )));
        }
        let command = PortalCommand::ApproveLinks(urls);
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::Portal(command))).await
    }
}
