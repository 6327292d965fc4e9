//! Accepts an imported log export as a node's confirmation of delivery. Each log in the file has a signed time and a
//! signed end, which is the same information as in a node's online report.

use std::collections::{BTreeMap, BTreeSet};

use cluster::{gateway::access, keys::evidence};
use ops_api::machines::logs::{ExportEnd, FinishLogImport, FinishedImport};
use protocol::{
    cluster::ClusterKeys,
    export::{ExportError, ExportHeader, ExportReader, Piece},
    ids::{NodeId, Sequence, SittingId},
    time::Instant,
};
use state::{Command, State, SubjectCommand, deliveries::DeliveryCommand};

use crate::{
    APPLIED_WITHIN, Caller, Handler, Service, ServiceError, blocking, machines::heartbeats, query::shortfalls,
};

/// The logs that one node has exported, each with its last sequence number.
type Sections = Vec<(ExportHeader, Sequence)>;

impl Handler for FinishLogImport {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let keys = evidence::keys(&service.centre, &service.cluster_key)
            .await?
            .public;
        let checked = move || {
            self.body
                .logs
                .iter()
                .map(|one| check(one, &keys))
                .collect::<Result<Sections, _>>()
        };
        let mut by_node = BTreeMap::<NodeId, Sections>::new();
        for section in blocking::run(checked).await?? {
            // After a restore, a new node may have the id of a lost one, whose export says nothing about the new one.
            let maker = &section.0.maker.endorsement;
            if access::signing_key_of(&service.centre, maker.node).is_none_or(|key| key == maker.signing_key)
            {
                by_node.entry(maker.node).or_default().push(section);
            }
        }
        let mut finished = FinishedImport::default();
        for (node, sections) in by_node {
            confirm(&service, &caller, (node, &sections), &mut finished).await?;
            let unknown = service
                .centre
                .read(|state| Vec::from_iter(state.unknown_sittings(node)));
            finished.warnings.extend(unknown.iter().map(|id| {
                format!(
                    "the file has answers of sitting {id}, which this main server does not know, so they count nowhere; keep the old disk, and see \"A sitting that the backup lacks\" in the manual's page \"Recover\""
                )
            }));
        }
        let centre = service.centre.clone();
        if blocking::run(move || centre.require_archive(|_| true))
            .await?
            .is_err()
        {
            finished.warnings.push(
                "the archive still lacks answers; import the whole export of each exam server that held the sittings which the status names".to_owned(),
            );
        }
        Ok(finished)
    }
}

fn check(section: &ExportEnd, cluster: &ClusterKeys) -> Result<(ExportHeader, Sequence), ExportError> {
    let bytes = &section.bytes.0;
    let (mut reader, header_bytes) = ExportReader::open(bytes)?.ok_or(ExportError::NotAnExport)?;
    reader.header().maker.check(cluster)?;
    reader.resume(section.frames, Sequence(section.last));
    match reader.next(&bytes[header_bytes..])? {
        Some((Piece::End(extent), _)) => Ok((reader.header().clone(), extent.head.sequence)),
        Some((Piece::Frame(_), _)) | None => Err(ExportError::CutOff(reader.last())),
    }
}

async fn confirm(
    service: &Service,
    caller: &Caller,
    (node, sections): (NodeId, &Sections),
    finished: &mut FinishedImport,
) -> Result<(), ServiceError> {
    let (now, waiting) = (
        service.now(),
        service
            .centre
            .read(|state| sittings_waiting_for(state, node, service.now())),
    );
    let name = service
        .centre
        .read(|state| state.node(node).map_or_default(|row| row.name.clone()));
    let until = service
        .centre
        .read(|state| delivered_until(state, node, sections));
    if let (Err(why), false) = (until, waiting.is_empty()) {
        finished.warnings.push(format!(
            "the file does not show that exam server {name} has nothing more: {why}"
        ));
    }
    for id in &waiting {
        for evicted in service
            .centre
            .read(|state| state.to_recount(*id).collect::<Vec<_>>())
        {
            service.centre.load(evicted).await?;
        }
        let said = |of| until.ok().filter(|_| of == node).map(|until| until.min(now));
        let due = service
            .centre
            .read(|state| state.due_confirmations(state.sitting(*id)?, said).pop());
        if let Some((_, until)) = due {
            let command = SubjectCommand::Deliveries(DeliveryCommand::ConfirmCarried(*id, node, until));
            service.propose(caller, Command::Subject(command)).await?;
            finished.confirmed.push(format!(
                "exam server {name} has now delivered all of sitting {id}"
            ));
        }
    }
    service.centre.is_up_to_date(APPLIED_WITHIN).await;
    let sessions = heartbeats::all_sessions(service).await;
    service.centre.read(|state| {
        for original in waiting.iter().filter_map(|id| state.sitting(*id)) {
            let mut own = shortfalls::ended(state, original, now);
            own.retain(|one| Some(one.terms.site) == state.site_of_node(node));
            if until.is_ok() && own.iter().any(|one| one.nodes.contains(&node)) {
                finished.warnings.push(format!(
                    "the file was made before sitting {} was over at exam server {name}, by that machine's clock, or lacks a log of it; export again",
                    original.id
                ));
            }
            if state.closing_of(original.id).is_some() {
                finished.warnings.push(format!(
                    "sitting {} is closed, so new answers count only when an exception admits the district's logs",
                    original.id
                ));
            }
            let rows = super::rows(state, &own, &sessions, now);
            finished.warnings.extend(rows.iter().map(ToString::to_string));
        }
    });
    Ok(())
}

/// Returns the sittings that have opened at a node's site, and that the site has not delivered.
fn sittings_waiting_for(state: &State, node: NodeId, now: Instant) -> Vec<SittingId> {
    let site = state.site_of_node(node);
    let is_own = |terms: &state::Terms<'_>| Some(terms.site) == site && terms.opens() <= now;
    let all = state.unsettled_sittings();
    all.filter(|one| !state.shortfalls(one, is_own).is_empty())
        .map(|one| one.id)
        .collect()
}

/// Returns the time up to which the export proves that `node` has delivered everything, or the reason why it proves
/// nothing.
///
/// A full export has at least two sections, and one made with `--log` has one. So several files from `log export --log`
/// that were concatenated are mistaken for a full export.
fn delivered_until(state: &State, node: NodeId, sections: &Sections) -> Result<Instant, &'static str> {
    let distinct: BTreeSet<_> = sections.iter().map(|(header, _)| header.ephemeral).collect();
    let made = sections.iter().map(|(header, _)| header.at).min();
    let made = made.filter(|_| distinct.len() > 1).ok_or(
        "it has only one log. Export again without `--log`; an exam server of version 0.5.0 or older that has only one log must be upgraded first",
    )?;
    let mut own = sections.iter().filter(|(header, _)| header.log.node == node);
    if own.any(|(header, last)| state.watermark(&header.log).sequence < *last) {
        return Err("not all of its logs are imported");
    }
    Ok(made)
}
