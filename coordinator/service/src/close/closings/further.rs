//! Finds the unintended changes that a further edition of a closed exam would sign. The previews of an exception and of
//! a resit's closing build the manifest and the sheets as the signer will, and compare them with the signed ones.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    edition::{Edition, Heads, Manifest},
    tree::Proof,
};
use protocol::{exam::ExamId, hash::Hash, ids::SittingId};
use results::listed::{self, manifests, sheets::differences_beside_attempts};

use crate::{Service, ServiceError};

/// Builds a placeholder for the exam's next edition, for use in previews. The caller fills in its sittings or its
/// exception.
pub(super) fn edition(service: &Service, exam: ExamId, heads: Heads) -> Edition {
    Edition {
        number: service
            .centre
            .read(|state| state.editions(exam).count() as u32 + 1),
        at: service.now(),
        by: String::new(),
        sittings: BTreeSet::new(),
        exception: None,
        heads,
        audit_entries: 0,
        audit_hash: Hash::ZERO,
    }
}

/// Describes how the exam's next manifest would differ from the last signed one. Returns an empty list if none is
/// signed yet.
pub(super) fn manifest_changes(service: &Service, exam: ExamId) -> Result<Vec<String>, ServiceError> {
    let Some(signed) = last_manifest(service, exam)? else {
        return Ok(Vec::new());
    };
    let next = service
        .sheets()
        .manifest(exam, &edition(service, exam, Heads::default()), &BTreeMap::new());
    let next = next
        .ok_or_else(|| ServiceError::fault("a closed sitting, its paper or its answer key cannot be read"))?;
    let mut lines = manifests::differences(&signed, &next);
    let undelivered = service
        .centre
        .read(|state| (state.current_format() >= 2).then(|| state.undelivered_in_closed(exam)));
    lines.extend(
        undelivered
            .into_iter()
            .flat_map(|now| listed::site_changes(&now, &signed.undelivered, &next.districts)),
    );
    Ok(lines)
}

fn last_manifest(service: &Service, exam: ExamId) -> Result<Option<Manifest>, ServiceError> {
    let file = service.centre.read(|state| {
        state
            .editions(exam)
            .rev()
            .find_map(|row| Some(row.signature()?.proof.clone()))
    });
    file.map(|file| Ok(Proof::verify(&file).map_err(ServiceError::fault)?.manifest))
        .transpose()
}

/// Describes what closing the resits in `sittings` would change in the manifest and in the sheets, besides adding the
/// attempts.
pub(super) async fn resit_changes(
    service: &Service,
    exam: ExamId,
    sittings: &BTreeSet<SittingId>,
) -> Result<Vec<String>, ServiceError> {
    if service.centre.read(|state| state.sheets_root(exam)).is_none() {
        return Ok(Vec::new());
    }
    let version = (
        service.feed_version().0,
        service.report_version(sittings.iter().copied()).1,
    );
    let in_sheets = service
        .caches
        .resit_changes
        .get(exam, version, sheet_changes(service, exam, sittings))
        .await?;
    let mut lines = manifest_changes(service, exam)?;
    lines.extend_from_slice(&in_sheets);
    Ok(lines)
}

async fn sheet_changes(
    service: &Service,
    exam: ExamId,
    sittings: &BTreeSet<SittingId>,
) -> Result<Vec<String>, ServiceError> {
    let heads = service
        .centre
        .read(|state| state.heads_of(|one| sittings.contains(&one)));
    let closing = Edition {
        sittings: sittings.clone(),
        ..edition(service, exam, heads)
    };
    let sheets = service.sheets();
    let draft = sheets.draft(exam, closing).await?;
    let compared = sheets.blocking(move |sheets| {
        let mut changes = Vec::new();
        for id in &draft.candidates {
            let what = sheets
                .replaced(&draft, *id)?
                .and_then(|(before, after, _)| match before {
                    Some(before) => differences_beside_attempts(&before, &after),
                    None => Some("a sheet for a number that was never registered".to_owned()),
                });
            changes.extend(what.map(|what| (*id, what)));
        }
        Ok(listed::grouped(changes)
            .map(|(whom, what)| format!("{what}: {whom}"))
            .collect::<Vec<_>>())
    });
    Ok(compared.await?)
}
