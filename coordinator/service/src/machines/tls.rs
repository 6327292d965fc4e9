//! The TLS certificates of all machines as the centre knows them: their expiry, alarms about it, and offline renewal by
//! file.
//!
//! The submodule `web` handles the certificates that browsers trust.

pub(crate) mod web;

use link::PeerName;
use ops_api::{Alarm, AlarmKind, AlarmPlace, CertificateCause, NodeRenewed, machines::members::RenewNode};
use protocol::{
    ids::NodeId,
    time::Instant,
    wire::{
        join::Newcomer,
        renewal::{ALARM_DAYS, CertificatesInUse, days_until},
    },
};

use crate::{Caller, Handler, Remedy, Service, ServiceError, machines::districts::place::node_place};

/// How long before the CA expires an alarm is raised. Installing its successor on every hall's computers takes months.
const CA_ALARM_DAYS: i64 = 365;

/// A node or coordinator.
pub(crate) struct Machine {
    pub(crate) id: Newcomer,
    pub(crate) name: String,
    /// The certificates that the machine last reported. Older versions report none.
    pub(crate) used: Option<CertificatesInUse>,
}

/// Returns all nodes and coordinators that have joined and were not removed.
pub(crate) fn machines(service: &Service) -> Vec<Machine> {
    let (own, own_used) = (
        Newcomer::Coordinator(service.centre.id()),
        service.certificates.in_use().ok(),
    );
    service.centre.read(|state| {
        let coordinators = state
            .coordinators()
            .filter(|(_, row)| !row.removed)
            .map(|(id, _)| (Newcomer::Coordinator(id), format!("coordinator {id}")));
        let nodes = state
            .nodes()
            .filter(|(_, row)| row.contact.is_some())
            .map(|(id, row)| (Newcomer::Node(id), row.name.clone()));
        let machine = |(id, name)| Machine {
            id,
            name,
            used: own_used.filter(|_| id == own).or_else(|| state.certificates(id)),
        };
        coordinators.chain(nodes).map(machine).collect()
    })
}

/// Returns the days until the first certificate of machine `id` expires, if that is known.
pub(crate) fn days_of(machines: &[Machine], id: Newcomer, now: Instant) -> Option<i64> {
    Some(machines.iter().find(|one| one.id == id)?.used?.days_left(now))
}

pub(crate) fn ca_days(service: &Service) -> i64 {
    let ends = service
        .certificates
        .endpoint
        .identity()
        .authorities()
        .validity()
        .not_after;
    days_until(ends.into(), service.now())
}

/// Returns alarms for machine certificates that expire soon, and for a CA that expires soon or is being replaced.
pub(crate) fn alarms(service: &Service) -> Vec<Alarm> {
    let alarm = |machine: Machine| {
        let kind = ending(&machine.used?, service.now())?;
        let place = match machine.id {
            Newcomer::Node(id) => service.centre.read(|state| node_place(state, id)),
            Newcomer::Coordinator(id) => AlarmPlace::coordinator(id),
        };
        Some(Alarm::new(kind, place))
    };
    let mut alarms: Vec<Alarm> = machines(service).into_iter().filter_map(alarm).collect();
    let days_left = ca_days(service);
    if service.certificates.endpoint.identity().authorities().overlap() {
        alarms.push(Alarm::new(AlarmKind::CaBeingReplaced, AlarmPlace::CENTRE));
    } else if days_left <= CA_ALARM_DAYS {
        alarms.push(Alarm::new(AlarmKind::CaEnds { days_left }, AlarmPlace::CENTRE));
    }
    alarms
}

fn ending(used: &CertificatesInUse, now: Instant) -> Option<AlarmKind> {
    let cause = if days_until(used.link_ends, now) <= ALARM_DAYS {
        CertificateCause::NotRenewed
    } else if used.https_issuer.is_none() {
        CertificateCause::ExternalIssuer
    } else {
        CertificateCause::AwaitsIdle
    };
    let days_left = used.days_left(now);
    (days_left <= ALARM_DAYS).then_some(AlarmKind::CertificateEnds { days_left, cause })
}

/// Signs a node's renewal request that somebody brought to the centre as a file.
impl Handler for RenewNode {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let renewed = service.gateway.renew_carried(&self.body);
        let (name, renewed) =
            renewed.map_err(|why| ServiceError::conflict(format!("nothing was renewed: {why}")))?;
        let PeerName::Node(id) = name else {
            return Err(
                ServiceError::bad_request("this is a certificate of the main server")
                    .remedy(Remedy::RenewCoordinator),
            );
        };
        let node = service
            .centre
            .read(|state| state.node(NodeId(id)).map(|row| row.name.clone()))
            .unwrap_or_default();
        tracing::info!(node, "a node gets new certificates by a file");
        Ok(NodeRenewed { node, renewed })
    }
}

#[cfg(test)]
mod tests {
    use protocol::{hash::Hash, ids::CoordinatorId};

    use super::*;

    #[test]
    fn the_centre_judges_and_words_a_certificate_as_a_node_does() {
        let remedy =
            "Check its clock and its file cluster.key. If that does not help, stop it and renew it by hand";
        let ends = [-1, 14, 15, 60, 61].map(|days| Instant(days * 24 * 3_600_000));
        let issuer = Hash::blake3(b"CA");
        for (link_ends, https_ends) in ends.into_iter().flat_map(|link| ends.map(|https| (link, https))) {
            for https_issuer in [None, Some(issuer)] {
                let used = CertificatesInUse {
                    link_ends,
                    https_ends,
                    link_issuer: issuer,
                    https_issuer,
                };
                let alarm = ending(&used, Instant(0))
                    .map(|kind| Alarm::new(kind, AlarmPlace::coordinator(CoordinatorId(1))));
                assert_eq!(
                    alarm.map(|alarm| alarm.to_string()),
                    used.alarm(Instant(0), remedy)
                        .map(|text| format!("machine 1 of the main server: {text}"))
                );
            }
        }
    }
}
