//! The files that candidates attached. They stay on the portal, and pass through a coordinator's memory only to be decrypted.

use exams::portal::Objection;
use ops_api::{
    Document, Permission,
    download::BINARY,
    publish::objections::{ExportEvidence, OpenEvidence},
};
use protocol::{hash::Hash, ids::CandidateId};
use state::State;

use crate::{
    Caller, Handler, Service, ServiceError, lookup,
    publish::{objections::Round, portal_client::Client},
};

/// A file that a collected objection names.
struct Attached {
    exam: String,
    candidate: CandidateId,
    id: Hash,
}

impl Handler for ExportEvidence {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let attached = Attached::find(&service, &caller, (&self.exam, self.number), &self.id).await?;
        let mut portals = service.centre.read(State::portal_board).portals;
        // Another one may have taken objections earlier. The error that is reported is the last one's.
        portals.sort_by_key(|one| one.takes_objections);
        let mut failure = ServiceError::conflict(
            "the main server reaches no portal; take the file from the USB drive with its objections",
        );
        for portal in portals.iter().filter(|one| !one.is_offline) {
            let fetch = async {
                let client = Client::new(&service.cluster_key, portal)?;
                let sealed = client.evidence(&attached.exam, attached.candidate, attached.id);
                attached.open(&service, &sealed.await?)
            };
            match fetch.await {
                Ok(file) => return Ok(file),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }
}

impl Handler for OpenEvidence {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Attached::find(&service, &caller, (&self.exam, self.number), &self.id)
            .await?
            .open(&service, &self.body.0)
    }
}

impl Attached {
    async fn find(
        service: &Service,
        caller: &Caller,
        (exam, number): (&str, u32),
        id: &str,
    ) -> Result<Self, ServiceError> {
        let unknown =
            || ServiceError::not_found("no objection has this evidence; its candidate may have replaced it");
        let (exam, id) = (
            lookup::exam(service, exam)?.name,
            id.parse::<Hash>().map_err(|_| unknown())?,
        );
        let reads_records = caller.has(Permission::Records);
        let found = Round::with(service, (&exam, number), move |round| {
            let has_it = |(_, one): &(_, Objection)| one.evidence.is_some_and(|file| file.id == id);
            // A caller gets the evidence of just the objections that they can list.
            Ok(if reads_records {
                round.all_versions().find(has_it)
            } else {
                round.key_objections().find(has_it)
            })
        });
        let (candidate, _) = found.await?.ok_or_else(unknown)?;
        Ok(Self { exam, candidate, id })
    }

    fn open(&self, service: &Service, sealed: &[u8]) -> Result<Document, ServiceError> {
        let key = service
            .cluster_key
            .portal_key()
            .record_key(&self.exam, self.candidate);
        let file = key.open_evidence(self.id, sealed);
        let file = file.map_err(|_| {
            ServiceError::conflict(
                "this is not that evidence, or it is damaged; take it from a backup of the portal",
            )
        })?;
        Ok(Document::new(BINARY, file))
    }
}
