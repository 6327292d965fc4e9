//! Recovers publications from the board's exported copy ("taking back"), after the centre was restored from an older
//! backup. One officer is enough, because the board's signature proves that two approved.
//!
//! Rules, orders and cancellations need no command of their own, because a result's inputs always continue from the
//! last publication.

use cluster::keys::cluster_key::Secret;
use ops_api::publish::publications::TakeBackPublication;
use papers::KeySet;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{KeyVersion, PaperRef},
};
use results::publication::{Publication, SignedFiles};
use state::results::ResultCommand;

use super::files::shown;
use crate::{
    APPLIED_WITHIN, Caller, Handler, Service, ServiceError, lookup,
    publish::results::{handler::on_exam, stored, view::View},
};

impl Handler for TakeBackPublication {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        service.centre.is_up_to_date(APPLIED_WITHIN).await;
        let (number, lacking) = on_exam(&service, &self.exam, move |service, exam| {
            let (publication, root) = opened(service, exam, &self.body.0)?;
            let number = publication.manifest.heading.number;
            if is_held(service, exam, &publication, root)? {
                return Ok((number, None));
            }
            let keys = lacking_keys(service, exam, &publication)?;
            Ok((number, Some((keys, publication, root))))
        })
        .await?;
        if let Some((keys, publication, root)) = lacking {
            for (paper, wrapped) in keys {
                stored::propose(&service, &caller, ResultCommand::TakeBackKey(paper, wrapped)).await?;
            }
            let new = stored::write((&service, &caller), exam, (publication, root), None).await?;
            stored::propose(&service, &caller, ResultCommand::TakeBack(exam, new)).await?;
        }
        let row = |state: &state::State| {
            state
                .publications(exam)
                .find(|one| one.value.number == number)
                .map(shown)
        };
        service.wait_until_applied(row).await
    }
}

fn opened(service: &Service, exam: ExamId, body: &[u8]) -> Result<(Publication, Hash), ServiceError> {
    let files: SignedFiles = serde_json::from_slice(body).map_err(|error| {
        ServiceError::bad_request(format!("these are not the files of a publication: {error}"))
    })?;
    let (publication, root) = files.open().map_err(|why| ServiceError::bad_request(why.0))?;
    if publication.manifest.key != service.cluster_key.board_key().public() {
        return Err(ServiceError::conflict(
            "another main server signed this publication; take this board's own files",
        ));
    }
    if ExamId::of(&publication.manifest.exam) != exam {
        return Err(ServiceError::conflict(format!(
            "this is a publication of exam {}",
            publication.manifest.exam
        )));
    }
    Ok((publication, root))
}

/// Returns whether the publication is already stored. Refuses one that is neither stored nor next in sequence, or whose
/// results differ from the centre's sheets.
fn is_held(
    service: &Service,
    exam: ExamId,
    publication: &Publication,
    root: Hash,
) -> Result<bool, ServiceError> {
    let (manifest, number) = (&publication.manifest, publication.manifest.heading.number);
    let (held, editions): (Vec<_>, Vec<_>) = service.centre.read(|state| {
        let editions = state.editions(exam).filter_map(|row| Some(row.signature()?.root));
        (
            state.publications(exam).map(|one| one.value.root).collect(),
            editions.collect(),
        )
    });
    let signed = manifest.heading.previous.iter().chain([&root]);
    let its_editions = manifest.editions.iter().map(|one| &one.root);
    let why = if signed
        .zip(&held)
        .chain(its_editions.zip(&editions))
        .any(|(one, other)| one != other)
    {
        format!(
            "publication {number} does not fit what this main server has signed: one number was used twice. Tell the board's auditor"
        )
    } else if number as usize <= held.len() {
        return Ok(true);
    } else if number as usize > held.len() + 1 {
        format!("take publication {} back first", held.len() + 1)
    } else if editions.len() < manifest.editions.len() {
        format!(
            "publication {number} rests on edition {} of the answer sheets; take the closing back first",
            manifest.editions.len()
        )
    } else {
        let view = View::published(service, exam, publication)?;
        if publication.tree(&view.sheets.table, &view.results).root() == root {
            return Ok(false);
        }
        format!("the answer sheets do not give the results of publication {number}. Tell the board's auditor")
    };
    Err(ServiceError::conflict(why))
}

/// Returns, wrapped, the answer key versions that first appear in this publication and that the centre lacks.
fn lacking_keys(
    service: &Service,
    exam: ExamId,
    publication: &Publication,
) -> Result<Vec<(PaperRef, Vec<u8>)>, ServiceError> {
    let before = stored::last(service, exam)?.map_or(0, |one| one.inputs.keys.len());
    let mut lacking = Vec::new();
    for one in publication.inputs.keys.iter().skip(before) {
        let (paper, key) = (one.set.common.paper, &service.cluster_key);
        let held = service
            .centre
            .read(|state| state.answer_key(paper, KeyVersion(one.version)).cloned());
        let held = held
            .and_then(|row| KeySet::from_bytes(&key.unwrap(Secret::Answers(paper), &row.wrapped).ok()?).ok());
        if held.as_ref() != Some(&one.set) {
            let bytes = one.set.to_bytes().map_err(ServiceError::fault)?;
            lacking.push((
                paper,
                key.wrap(Secret::Answers(paper), &bytes)
                    .map_err(ServiceError::fault)?,
            ));
        }
    }
    Ok(lacking)
}
