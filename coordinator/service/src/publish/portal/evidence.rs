//! Operations on evidence, the files that candidates attach to objections. A coordinator stores them encrypted, and
//! decrypts a file only when it is requested.

use std::ops::Bound;

use exams::portal::Objection;
use ops_api::{
    Document, Permission,
    download::BINARY,
    publish::objections::{ExportEvidence, ImportEvidence, OpenEvidence},
};
use protocol::{hash::Hash, ids::ItemNo};

use super::evidence_sources::{Attached, Sources};
use crate::{Caller, Handler, Service, ServiceError, lookup, publish::objections::Round};

impl Handler for ExportEvidence {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let attached = find(&service, &caller, (&self.exam, self.number), &self.id).await?;
        let sealed = Sources::new(&service).get(&attached).await.ok_or_else(|| {
            let why = "the main server has no copy of this file, and reaches no portal that has it; check the portal, or collect the USB drive with its objections";
if service.centre.read(state::State::portal_board).portals.iter().all(|one| one.is_offline) { ServiceError::conflict(why) } else { ServiceError::unavailable(why) }
        })?;
        Ok(Document::new(BINARY, attached.open(&service, &sealed)?))
    }
}

impl Handler for OpenEvidence {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let attached = find(&service, &caller, (&self.exam, self.number), &self.id).await?;
        Ok(Document::new(BINARY, attached.open(&service, &self.body.0)?))
    }
}

impl Handler for ImportEvidence {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, candidate, id) = (
            lookup::exam(&service, &self.exam)?,
            self.candidate,
            self.id.parse().map_err(|_| unknown())?,
        );
        let is_named = service.centre.read(|state| {
            state.publications(exam.id()).any(|publication| {
                let rest = state.objections(
                    (exam.id(), publication.value.number),
                    Bound::Included((candidate, ItemNo(0))),
                );
                let own = rest.take_while(|(of, _)| *of == candidate);
                own.flat_map(|(_, one)| state.earlier_versions(exam.id(), candidate, one).chain([one]))
                    .any(|one| names(one, id))
            })
        });
        let attached = Attached {
            exam: exam.name,
            candidate,
            id,
        };
        if is_named && attached.read(&service).await.is_none() {
            attached.store(&service, self.body.0.into()).await?;
        }
        Ok(())
    }
}

/// Finds the evidence with this `id`, among only the objections that the caller may list.
async fn find(
    service: &Service,
    caller: &Caller,
    (exam, number): (&str, u32),
    id: &str,
) -> Result<Attached, ServiceError> {
    let (exam, id) = (
        lookup::exam(service, exam)?.name,
        id.parse().map_err(|_| unknown())?,
    );
    let reads_records = caller.has(Permission::Records);
    let found = Round::with(service, (&exam, number), move |round| {
        let has_it = |(_, one): &(_, Objection)| names(one, id);
        Ok(if reads_records {
            round.all_versions().find(has_it)
        } else {
            round.key_objections().find(has_it)
        })
    });
    let (candidate, _) = found.await?.ok_or_else(unknown)?;
    Ok(Attached { exam, candidate, id })
}

fn names(objection: &Objection, id: Hash) -> bool {
    objection.evidence.is_some_and(|file| file.id == id)
}

fn unknown() -> ServiceError {
    ServiceError::not_found("no objection has this evidence; its candidate may have replaced it")
}
