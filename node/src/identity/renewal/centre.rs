//! The node's messages to the centre about certificates: it requests new ones, and reports those in use.

use std::time::Duration;

use link::{Connection, Endpoint};
use protocol::wire::{
    centre::Open,
    renewal::{CertificatesInUse, RenewalAnswer, RenewalRequest, Renewed},
};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

use super::status::RenewalStatus;
use crate::uplink::{Uplink, coordinators::Coordinators};

/// How long the link may make no progress while the node waits for the centre to acknowledge a report.
const SILENCE_MAX: Duration = Duration::from_secs(15);

/// The delay before repeating a report that the centre did not acknowledge.
const TELL_AGAIN: Duration = Duration::from_secs(5);

/// Requests a renewal from each coordinator in turn, until one answers. This works even with an expired certificate.
pub(super) async fn ask_any(
    endpoint: &Endpoint,
    coordinators: &Coordinators,
    request: &RenewalRequest,
) -> Result<Renewed, String> {
    let mut failures = Vec::new();
    for name in coordinators.addresses() {
        let found = link::addresses(&name).await.unwrap_or_default();
        for address in found {
            let answer = match endpoint.ask_for_renewal(address).await {
                Ok(asking) => timeout(link::GUEST_TIME_MAX, asking.ask(request)).await,
                Err(error) => {
                    failures.push(format!("{name}: {error}"));
                    continue;
                }
            };
            match answer {
                Ok(Ok(Some(RenewalAnswer::Renewed(renewed)))) => return Ok(renewed),
                Ok(Ok(Some(RenewalAnswer::Refused(why)))) => return Err(why),
                Ok(Ok(None)) | Err(_) => failures.push(format!("{name} did not answer")),
                Ok(Err(why)) => failures.push(format!("{name}: {why}")),
            }
        }
    }
    if failures.is_empty() {
        return Err("the main server cannot be found: see link.coordinators".to_owned());
    }
    Err(failures.join("; "))
}

/// Reports the certificates in use on each new connection and after each change. The centre uses this to warn of their
/// expiry, and to drop a CA only when no node needs it.
pub(super) async fn report_loop(uplink: Uplink, mut status: watch::Receiver<RenewalStatus>) {
    loop {
        let connection = uplink.connection().await;
        let used = status.borrow_and_update().used;
        let is_done = connection
            .progress()
            .timeout(SILENCE_MAX, report(&connection, used))
            .await
            == Ok(Some(true));
        tokio::select! {
            Ok(()) = status.changed() => {}
            _ = connection.closed() => {}
            () = sleep(TELL_AGAIN), if !is_done => {}
        }
    }
}

async fn report(connection: &Connection, used: CertificatesInUse) -> Option<bool> {
    let mut stream = connection.open().await.ok()?;
    stream.send_message(&Open::Certificates(used)).await.ok()?;
    stream.finish().ok()?;
    stream.recv_message().await.ok()?
}
