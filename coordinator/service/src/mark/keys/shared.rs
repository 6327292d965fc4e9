//! Copies a key correction between the paper of a board's exam with slips and that of its make-up, in either direction.

use ops_api::publish::class_marks::{PreviewSharedKey, ShareKey};
use protocol::{exam::ExamId, hash::Hash};
use state::{Act, KeyCorrection};

use super::{held, preview_waiting};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    blocking, lookup,
    prepare::papers::{answer_key, versions},
};

impl Handler for PreviewSharedKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        preview_waiting(
            &service,
            &caller,
            &correction(&service, &caller, &self.paper).await?,
        )
        .await
    }
}

impl Handler for ShareKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let act = Act::CorrectKey(correction(&service, &caller, &self.paper).await?);
        approvals::decide(&service, &caller, act).await
    }
}

async fn correction(service: &Service, caller: &Caller, name: &str) -> Result<KeyCorrection, ServiceError> {
    let paper = lookup::paper_ref(name)?;
    let nothing = || {
        ServiceError::conflict(format!(
            "no other version of paper {paper} in its exam has a newer key; nothing was done"
        ))
    };
    let (own, worker) = (held(service, caller, paper).await?, service.clone());
    let exam = ExamId::of(&own.exam.ok_or_else(nothing)?);
    let keys = blocking::run(move || versions::older_keys(&worker, exam))
        .await??
        .remove(&paper);
    let keys = keys.ok_or_else(nothing)?;
    Ok(KeyCorrection {
        paper,
        follows: own.version,
        file: Hash::sha256(&keys.to_bytes().map_err(ServiceError::fault)?),
        wrapped: answer_key::wrap(service, &keys)?,
    })
}
