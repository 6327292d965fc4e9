//! The nodes' certificates for browsers: lists which nodes need one, and sends a new one to its node through the feed.
//! `parikshactl web` obtains the certificates.

use std::sync::PoisonError;

use link::web::{self, Request};
use ops_api::{
    Alarm, AlarmKind, WebRow,
    machines::{
        members::{ListWebCertificates, SetWebCertificate},
        settled::Settled,
    },
};
use protocol::{
    hash::Hash,
    ids::NodeId,
    time::Instant,
    wire::renewal::{URGENT_DAYS, days_until},
};
use state::{Command, State};

use crate::{Caller, Handler, Remedy, Service, ServiceError, machines::districts::place::node_place};

impl Handler for ListWebCertificates {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(rows(&service).into_iter().map(|(_, row)| row).collect())
    }
}

impl Handler for SetWebCertificate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let name = self.node;
        let its_row = || {
            let found = rows_named(&service, |node| node.eq_ignore_ascii_case(&name))
                .into_iter()
                .next();
            found.ok_or_else(|| {
                ServiceError::not_found(format!("there is no exam server {name}"))
                    .remedy(Remedy::ListWebCertificates)
            })
        };
        let (node, row) = its_row()?;
        let refused =
            |why: String| ServiceError::conflict(format!("the certificate for {name} was not taken: {why}"));
        let request = row.request.and_then(|request| Request::read(&request).ok());
        let request = request.ok_or_else(|| {
            refused("the exam server has asked for none".into()).remedy(Remedy::CheckWebRequests)
        })?;
        let chain = web::certificates_in(&self.body.chain).map_err(|error| refused(error.to_string()))?;
        if Instant::from(request.answered_by(&chain).map_err(refused)?.not_after) <= service.now() {
            return Err(refused("it has ended".into()));
        }
        let is_held = |state: &State| (state.web(node)?.chain == chain).then_some(());
        let changed = service.centre.read(is_held).is_none();
        if changed {
            let chain = chain.clone();
            service
                .propose(&caller, Command::SetWebCertificate { node, chain })
                .await?;
            service.wait_until_applied(is_held).await?;
        }
        Ok(Settled {
            now: its_row()?.1,
            changed,
        })
    }
}

pub(crate) fn alarms(service: &Service) -> Vec<Alarm> {
    let alarm = |(id, row): (NodeId, WebRow)| {
        let days_left = row.days_left.filter(|days| *days <= URGENT_DAYS)?;
        let place = service.centre.read(|state| node_place(state, id));
        Some(Alarm::new(AlarmKind::WebCertificateEnds { days_left }, place))
    };
    rows(service).into_iter().filter_map(alarm).collect()
}

pub(crate) fn rows(service: &Service) -> Vec<(NodeId, WebRow)> {
    rows_named(service, |_| true)
}

/// Returns the browser certificate status of the joined nodes whose names satisfy `is_wanted`. Requests and chains are
/// parsed outside the state's lock.
fn rows_named(service: &Service, is_wanted: impl Fn(&str) -> bool) -> Vec<(NodeId, WebRow)> {
    let nodes: Vec<_> = service.centre.read(|state| {
        let nodes = state
            .nodes()
            .filter(|(_, row)| is_wanted(&row.name))
            .filter_map(|(id, row)| {
                let host = web::name_in(&row.contact.as_ref()?.candidate_url);
                Some((
                    id,
                    row.name.clone(),
                    host,
                    state.web(id).cloned().unwrap_or_default(),
                ))
            });
        nodes.collect()
    });
    let now = service.now();
    let rows = nodes.into_iter().map(|(id, node, host, held)| {
        // Cache the result, because every status request needs it for all nodes, and verifying signatures is slow.
        let of = Hash::blake3(
            [host.as_deref().unwrap_or_default(), &held.request, &held.chain]
                .join("\0")
                .as_bytes(),
        );
        let checks = || {
            service
                .caches
                .web_checks
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
        };
        let known = checks().get(&id).copied().filter(|(hash, _)| *hash == of);
        let (_, (is_requested, times)) = known.unwrap_or_else(|| {
            let request = Request::read(&held.request)
                .ok()
                .filter(|request| Some(&request.name) == host.as_ref());
            let validity = request
                .as_ref()
                .and_then(|request| request.answered_by(&held.chain).ok());
            let times = validity.map(|good| (Instant::from(good.not_before), Instant::from(good.not_after)));
            let checked = (of, (request.is_some(), times));
            checks().insert(id, checked);
            checked
        });
        let row = WebRow {
            node,
            host,
            days_left: times.map(|(_, ends)| days_until(ends, now)),
            due: is_requested && times.is_none_or(|(began, ends)| now.since_ms(began) >= ends.since_ms(now)),
            request: is_requested.then_some(held.request),
        };
        (id, row)
    });
    rows.collect()
}
