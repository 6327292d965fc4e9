//! Imports exported logs. Each uploaded part consists of the file's header and some of its pieces. A part is verified
//! on its own, decrypted with the cluster's secret, and delivered like frames from a node's link, so it is deduplicated
//! by log and sequence number. Its frames also repair the archive.

use bytes::Bytes;
use cluster::{
    gateway::{access, entries},
    keys::evidence,
};
use ops_api::{
    ClusterRow, ImportedPart,
    machines::logs::{GetCluster, ImportLog},
};
use protocol::{
    cluster::Endorsement,
    export::{ExportError, ExportReader, Piece},
    frame::Frame,
    ids::{LogId, Sequence},
    wire::centre::Refusal,
};
use state::{Command, Outcome, SubjectCommand, histories::HistoryCommand};

use crate::{Caller, Handler, Service, ServiceError, blocking};

struct Part {
    log: LogId,
    frames: Vec<Frame>,
}

impl Handler for GetCluster {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let name = service
            .centre
            .read(|state| state.cluster().map(|cluster| cluster.name.clone()));
        Ok(ClusterRow {
            name: name.unwrap_or_default(),
            id: keys.public.id().to_string(),
            public_key: keys.public.to_string(),
        })
    }
}

impl Handler for ImportLog {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.has_room()?;
        let keys = evidence::keys(&service.centre, &service.cluster_key).await?;
        let secret = evidence::sealing_secret(&keys, &service.cluster_key)?;
        // Pass a clone, so that `self` keeps the upload's permit until the frames, which are as large as the upload,
        // are delivered.
        let request = self.clone();
        let (part, maker) = blocking::run(move || opened(&request, &keys.public, &secret)).await??;
        let log = part.log;
        admit(&service, &caller, log, &maker).await?;
        let before = service.centre.read(|state| state.watermark(&log)).sequence;
        let count = part.frames.len() as u64;
        let centre = service.centre.clone();
        let repair = blocking::run(move || centre.repair_from_import(part.frames)).await?;
        let repair = repair.map_err(ServiceError::fault)?;
        let frames = repair.deliverable;
        let after = deliver(&service, &caller, Part { log, frames }, before).await?;
        Ok(ImportedPart {
            log: log.to_string(),
            frames: count,
            before: before.0,
            after: after.0,
            has_repaired: repair.has_repaired,
        })
    }
}

/// Checks that `maker` may bring `log`, which must be of its district. A maker that joined after the
/// backup from which the centre was restored is registered first.
async fn admit(
    service: &Service,
    caller: &Caller,
    log: LogId,
    maker: &Endorsement,
) -> Result<(), ServiceError> {
    let district = service
        .centre
        .read(|state| state.node(log.node).map(|row| row.district));
    match district {
        None if log.node == maker.node => {
            access::check_district(&service.centre, maker.district).map_err(ServiceError::conflict)?;
            let note = HistoryCommand::NoteLostNode(maker.node, maker.district, maker.signing_key);
            service
                .propose(caller, Command::Subject(SubjectCommand::Histories(note)))
                .await
                .map(drop)
        }
        None => Err(ServiceError::conflict(format!(
            "log {log} is a copy from exam server {}, which this main server does not know; let that one connect, or import its own export first",
            log.node
        ))),
        Some(district) if district == maker.district => Ok(()),
        Some(_) => Err(ServiceError::conflict(format!(
            "exam server {} is of another district than log {log}; only its district's exam servers bring it",
            maker.node
        ))),
    }
}

fn opened(
    request: &ImportLog,
    cluster: &protocol::cluster::ClusterKeys,
    secret: &[u8; 32],
) -> Result<(Part, Endorsement), ExportError> {
    let bytes: &[u8] = &request.body.0;
    let (mut reader, mut at) = ExportReader::open(bytes)?.ok_or(ExportError::NotAnExport)?;
    let header = reader.header().clone();
    if header.cluster != cluster.id() {
        return Err(ExportError::OtherCluster {
            found: header.cluster,
            expected: cluster.id(),
        });
    }
    header.maker.check(cluster)?;
    if let Some(after) = request.after {
        reader.resume(request.index.unwrap_or_default(), Sequence(after));
    }
    let opener = reader.opener(secret)?;
    let mut frames = Vec::new();
    while at < bytes.len() {
        match reader.next(&bytes[at..])? {
            None => return Err(ExportError::CutOff(reader.last())),
            Some((Piece::Frame(piece), used)) => {
                frames.push(opener.frame(&piece)?);
                at += used;
            }
            Some((Piece::End(_), used)) => at += used,
        }
    }
    let log = header.log;
    Ok((Part { log, frames }, header.maker.endorsement))
}

/// Proposes the frames, and returns the last sequence number that the centre then has of the log.
async fn deliver(
    service: &Service,
    caller: &Caller,
    part: Part,
    before: Sequence,
) -> Result<Sequence, ServiceError> {
    let bytes: Vec<Bytes> = part.frames.iter().map(|frame| frame.bytes().clone()).collect();
    let mut after = before;
    for command in entries(bytes) {
        let Outcome::Delivered { logs, .. } = service.propose(caller, command).await? else {
            return Err(ServiceError::fault(
                "the main server gave an unexpected answer to frames",
            ));
        };
        for delivery in logs {
            after = delivery
                .result
                .map_err(|refusal| refused(part.log, &refusal))?
                .sequence;
        }
    }
    // Wait, so that the caller's next request to this coordinator sees the frames.
    service
        .wait_until_applied(|state| (state.watermark(&part.log).sequence >= after).then_some(()))
        .await?;
    Ok(after)
}

fn refused(log: LogId, refusal: &Refusal) -> ServiceError {
    match refusal {
        Refusal::Busy(_) => ServiceError::unavailable(refusal.to_string()),
        Refusal::Gap(from) => ServiceError::conflict(format!(
            "the main server holds log {log} only up to sequence {}; export it again from sequence {from}",
            from.0.saturating_sub(1)
        )),
        Refusal::Fork(sequence) => ServiceError::conflict(format!(
            "the main server holds another history of log {log} from sequence {sequence} on: both are kept for the auditor, nothing was merged"
        )),
        Refusal::Damaged(_) | Refusal::NotYours(_) => ServiceError::conflict(format!("log {log}: {refusal}")),
    }
}
