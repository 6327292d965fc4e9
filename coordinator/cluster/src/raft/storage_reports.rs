//! Exchanges the data that coordinators keep outside Raft: their reports on backups and files, and the evidence files
//! themselves.

use std::{
    collections::BTreeMap,
    sync::{MutexGuard, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use futures::future::join_all;
use portal_format::wire::SEALED_BYTES_MAX;
use protocol::{ids::CoordinatorId, time::Instant};

use super::{
    centre::{Centre, Member},
    message::{FRAMES_BYTES, PeerRequest, PeerResponse, StorageReport},
    target::TRANSFER_SILENCE,
};
use crate::evidence_files::{EvidenceFiles, EvidenceId};

const POLL_EVERY: Duration = Duration::from_secs(1);

impl Centre {
    /// Returns each coordinator's latest storage report. A coordinator that stops answering keeps its last report.
    #[must_use]
    pub fn storage_reports(&self) -> BTreeMap<CoordinatorId, StorageReport> {
        self.reports().clone()
    }

    #[must_use]
    pub fn storage_report(&self) -> StorageReport {
        self.reports().get(&self.id()).cloned().unwrap_or_default()
    }

    pub fn report_storage(&self, change: impl FnOnce(&mut StorageReport)) {
        change(self.reports().entry(self.id()).or_default());
    }

    /// Raises an alarm with this text for a day.
    pub(crate) fn raise_for_a_day(&self, text: String) {
        self.inner.others.note(self.now(), text);
    }

    fn reports(&self) -> MutexGuard<'_, BTreeMap<CoordinatorId, StorageReport>> {
        self.inner
            .storage_reports
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) async fn poll_storage_reports(self) {
        loop {
            let others = self.other_members();
            self.reports()
                .retain(|id, _| *id == self.id() || others.iter().any(|member| member.id == *id));
            join_all(others.iter().map(|member| self.poll_storage_report(member))).await;
            tokio::time::sleep(POLL_EVERY).await;
        }
    }

    async fn poll_storage_report(&self, member: &Member) {
        let request = if self.knows(member, &PeerRequest::StorageReport).await {
            PeerRequest::StorageReport
        } else {
            PeerRequest::Storage
        };
        let report = match self.ask_if_known(member, &request).await {
            Some(PeerResponse::StorageReport(report)) => report,
            Some(PeerResponse::Storage(report)) => report.into(),
            Some(_) | None => return,
        };
        let repaired_at = report.repaired_at;
        let known = self.reports().insert(member.id, report);
        if let Some(at) = repaired_at.filter(|at| known.and_then(|known| known.repaired_at) != Some(*at)) {
            self.note_repair(member.id, at);
        }
    }

    /// Raises an alarm for a day. Every coordinator does, because a repair may end the damage before anybody sees it.
    pub(super) fn note_repair(&self, id: CoordinatorId, at: Instant) {
        let text = format!(
            "the main server's machine {id} has repaired files of answers within the last day, and lost nothing; unless somebody deleted them, check its disk"
        );
        self.inner.others.note(at, text);
    }

    #[must_use]
    pub fn other_members(&self) -> Vec<Member> {
        self.members()
            .into_iter()
            .filter(|member| member.id != self.id())
            .collect()
    }

    #[must_use]
    pub fn evidence(&self) -> &EvidenceFiles {
        &self.inner.evidence
    }

    /// Fetches another coordinator's copy of an evidence file, or returns `None` on any failure. The caller must verify
    /// the content.
    pub async fn evidence_at(&self, member: &Member, id: &EvidenceId) -> Option<Vec<u8>> {
        let mut file = Vec::new();
        while file.len() <= SEALED_BYTES_MAX
            && self.knows(member, &PeerRequest::Evidence(id.clone(), 0)).await
        {
            let request = PeerRequest::Evidence(id.clone(), file.len() as u32);
            let reply =
                self.inner
                    .peers
                    .transfer(member.id, &member.link_address, &request, TRANSFER_SILENCE);
            let Ok(PeerResponse::Evidence(part)) = reply.await else {
                break;
            };
            file.extend_from_slice(&part);
            if part.len() < FRAMES_BYTES {
                return Some(file);
            }
        }
        None
    }

    pub(super) async fn evidence_part(&self, id: EvidenceId, offset: u32) -> PeerResponse {
        let files = self.evidence().clone();
        match daemon::blocking::spawn(move || files.read(&id)).await {
            Ok(Ok(file)) => {
                let rest = file.get(offset as usize..).unwrap_or_default();
                PeerResponse::Evidence(Bytes::copy_from_slice(&rest[..rest.len().min(FRAMES_BYTES)]))
            }
            Ok(Err(_)) | Err(_) => PeerResponse::Failed("it does not have this file".into()),
        }
    }
}
