//! Fetches an evidence file from this coordinator's disk, another coordinator or a portal. Each copy is verified by
//! decrypting it.

use cluster::{evidence_files::EvidenceId, raft::Member};
use futures::future::join_all;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId};
use state::State;
use tokio::sync::OnceCell;

use crate::{Service, ServiceError, blocking, publish::portal_client::Client};

pub(super) struct Attached {
    pub(super) exam: String,
    pub(super) candidate: CandidateId,
    pub(super) id: Hash,
}

/// The coordinators and portals that responded when they were first needed. A dead machine then costs one timeout,
/// rather than one for each file.
pub(super) struct Sources<'a> {
    service: &'a Service,
    members: OnceCell<Vec<Member>>,
    portals: OnceCell<Vec<Client>>,
}

impl Attached {
    fn stored_id(&self) -> EvidenceId {
        EvidenceId {
            exam: ExamId::of(&self.exam),
            candidate: self.candidate,
            hash: self.id,
        }
    }

    pub(super) fn open(&self, service: &Service, sealed: &[u8]) -> Result<Vec<u8>, ServiceError> {
        let key = service
            .cluster_key
            .portal_key()
            .record_key(&self.exam, self.candidate);
        key.open_evidence(self.id, sealed).map_err(|_| {
            ServiceError::conflict(
                "this is not that evidence, or it is damaged; export it from the portal again",
            )
        })
    }

    /// Reads this coordinator's encrypted copy. Returns `None` if it is missing or damaged.
    pub(super) async fn read(&self, service: &Service) -> Option<Vec<u8>> {
        let (files, id) = (service.centre.evidence().clone(), self.stored_id());
        let sealed = blocking::run(move || files.read(&id)).await.ok()?.ok()?;
        self.open(service, &sealed).is_ok().then_some(sealed)
    }

    pub(super) async fn store(&self, service: &Service, sealed: Vec<u8>) -> Result<(), ServiceError> {
        self.open(service, &sealed)?;
        let (files, id) = (service.centre.evidence().clone(), self.stored_id());
        blocking::run(move || files.write(&id, &sealed))
            .await?
            .map_err(|error| {
                ServiceError::conflict(format!(
                    "evidence cannot be stored ({error}); make room on the machine's disk"
                ))
            })
    }
}

impl<'a> Sources<'a> {
    pub(super) fn new(service: &'a Service) -> Self {
        Self {
            service,
            members: OnceCell::new(),
            portals: OnceCell::new(),
        }
    }

    /// Returns the encrypted file from the first source that has an intact copy.
    pub(super) async fn get(&self, file: &Attached) -> Option<Vec<u8>> {
        if let Some(own) = file.read(self.service).await {
            return Some(own);
        }
        let is_sound = |sealed: &Vec<u8>| file.open(self.service, sealed).is_ok();
        for member in self.members.get_or_init(|| live_members(self.service)).await {
            if let Some(sealed) = self
                .service
                .centre
                .evidence_at(member, &file.stored_id())
                .await
                .filter(is_sound)
            {
                return Some(sealed);
            }
        }
        for portal in self.portals.get_or_init(|| live_portals(self.service)).await {
            if let Some(sealed) = portal
                .evidence(&file.exam, file.candidate, file.id)
                .await
                .ok()
                .filter(is_sound)
            {
                return Some(sealed);
            }
        }
        None
    }
}

async fn live_members(service: &Service) -> Vec<Member> {
    let asked = service
        .centre
        .other_members()
        .into_iter()
        .map(|member| async move { service.centre.clock_of(&member).await.map(|_| member) });
    join_all(asked).await.into_iter().flatten().collect()
}

/// Returns clients for all approved portals that respond. Any of them may have a file, because a different portal may
/// have accepted the objections earlier.
async fn live_portals(service: &Service) -> Vec<Client> {
    let asked = service
        .centre
        .read(State::served_online_portals)
        .into_iter()
        .map(|portal| async move {
            let client = Client::new(&service.cluster_key, &portal).ok()?;
            client.status().await.ok().map(|_| client)
        });
    join_all(asked).await.into_iter().flatten().collect()
}
