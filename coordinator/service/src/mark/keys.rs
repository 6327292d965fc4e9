//! Corrects answer keys. The stored key is decrypted, corrected from a file, encrypted again and stored as its next
//! version. Earlier versions remain, and so do the results computed with them. A preview describes the new right
//! answers of the items that the file names, and whose marks change. It reveals nothing about the rest of the key. In a
//! test, a correction is also a ruling.

mod effect;
mod shared;

use import::{
    key_correction::{self, CorrectedSet, Scope},
    mapping::ColumnMapping,
};
use ops_api::{
    InputError, KeyCorrected, KeyPreview,
    prepare::papers::{CorrectKey, PreviewKey},
};
use papers::KeySet;
use protocol::{
    hash::Hash,
    ids::{KeyVersion, PaperRef},
    outline::Outline,
    paper::Paper,
};
use state::{
    Act, KeyCorrection,
    rulings::{CorrectedKey, Ruling},
};

use super::rulings::{Draft, Source};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    blocking,
    lookup::{paper_ref, unknown_paper},
    prepare::{
        papers::{answer_key, publish, unsealed},
        questions::rulings,
    },
    verdicts,
};

/// Previews a correction. It changes nothing, and reveals nothing about the key while somebody may still sit the paper.
impl Handler for PreviewKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        let held = held(&service, &caller, paper).await?;
        let work = move || {
            let before = answer_key::open(&service.cluster_key, paper, &held.wrapped)?;
            let texts = publish::opened(&service, paper)?;
            let corrected = held.correct(&before, &texts, &self.body.0, self.columns.as_deref())?;
            let mut preview = compare(
                &service,
                &caller,
                (paper, &texts),
                &held,
                (&before, &corrected.set),
            )?;
            let draft = held.draft(
                &service,
                &caller,
                (&texts, &corrected.set),
                self.leave_out.as_deref(),
            )?;
            if let Some(draft) = draft.filter(|_| !preview.is_hidden) {
                draft.describe(&service, &mut preview)?;
            }
            preview
                .warnings
                .splice(..0, corrected.warnings.into_iter().map(InputError::from));
            Ok(preview)
        };
        blocking::run(work).await?
    }
}

/// A paper's latest stored answer key, with the paper's outline (its structure), which the key must match.
struct Held {
    version: KeyVersion,
    wrapped: Vec<u8>,
    outline: Outline,
    /// Whether the key is unsealed for this caller, so that the reply may depend on its contents.
    is_open: bool,
    /// The name of the paper's exam, if it has one. Such an exam is always closed, because [`held`] fails otherwise.
    exam: Option<String>,
    /// Whether that exam is a test. `wrapped` then has all rulings, even those that are not stored in it yet.
    is_in_test: bool,
}

impl Held {
    /// Drafts the ruling that corrects a test's key to `after`. Returns `None` for any other paper. Blocks the thread.
    fn draft(
        &self,
        service: &Service,
        caller: &Caller,
        (texts, after): (&Paper, &KeySet),
        leave_out: Option<&str>,
    ) -> Result<Option<Draft>, ServiceError> {
        let names = leave_out.unwrap_or_default().split(',').map(str::trim);
        let names: Vec<_> = names.filter(|name| !name.is_empty()).collect();
        if !self.is_in_test {
            let why = "only a test's correction reaches other tests, so none can be left out here";
            return names
                .is_empty()
                .then_some(None)
                .ok_or_else(|| ServiceError::bad_request(why));
        }
        let before = &answer_key::open(&service.cluster_key, texts.paper, &self.wrapped)?;
        let (source, items) = (
            Source { texts, before, after },
            rulings::differences(before, after),
        );
        Draft::new(service, caller, (&source, self.version), items, &names).map(Some)
    }

    fn correct(
        &self,
        set: &KeySet,
        texts: &Paper,
        file: &[u8],
        columns: Option<&str>,
    ) -> Result<CorrectedSet, ServiceError> {
        let mapping: ColumnMapping = columns
            .unwrap_or_default()
            .parse()
            .map_err(|error| ServiceError::bad_request(format!("columns: {error}")))?;
        let apply = |scope| key_correction::apply(set, &self.outline, Some(texts), file, &mapping, scope);
        if self.is_open && self.exam.is_some() {
            return Ok(apply(Scope::ByMedium)?);
        }
        // Refuse, because a correction here would drop the key's existing rules for single mediums, and its `spread` or
        // `attempted` cancellations.
        if !set.is_plain() {
            return Err(ServiceError::conflict(
                "there are key corrections by medium, or with `spread` or `attempted`, so the key can be corrected only while its exam is closed",
            ));
        }
        Ok(apply(if self.is_open { Scope::Open } else { Scope::Sealed })?)
    }
}

impl Handler for CorrectKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        if let Some(test) = service.centre.read(|state| state.closed_test_of(paper)) {
            rulings::write_keys(&service, test).await?;
        }
        let held = held(&service, &caller, paper).await?;
        let (before, exam, is_in_test) = (held.version, held.exam.clone(), held.is_in_test);
        let file = Hash::sha256(&self.body.0);
        let (worker, own) = (service.clone(), caller.clone());
        let (corrected, wrapped, draft) = blocking::run(move || {
            let texts = publish::opened(&worker, paper)?;
            let (corrected, wrapped) =
                corrected(&worker, &texts, &held, &self.body.0, self.columns.as_deref())?;
            let draft = held.draft(&worker, &own, (&texts, &corrected.set), self.leave_out.as_deref())?;
            Ok::<_, ServiceError>((corrected, wrapped, draft))
        })
        .await??;
        if corrected.changed == 0 {
            return Err(ServiceError::conflict(
                "the file changes nothing of the key that is held; nothing was done",
            ));
        }
        let waits = if let Some(draft) = draft {
            let key = CorrectedKey { file, wrapped };
            Some(draft.submit(&service, &caller, Some(key)).await?).filter(|decided| !decided.done)
        } else {
            let act = Act::CorrectKey(KeyCorrection {
                paper,
                follows: before,
                file,
                wrapped,
            });
            Some(approvals::decide(&service, &caller, act).await?).filter(|decided| !decided.done)
        };
        let mediums: Vec<String> = corrected.set.corrected_mediums().map(str::to_owned).collect();
        Ok(KeyCorrected {
            paper: paper.to_string(),
            waits,
            key_version: before.0 + 1,
            changed: corrected.changed as u64,
            dropped: corrected.dropped as u64,
            bonus: corrected.bonus as u64,
            warnings: corrected.warnings.into_iter().map(InputError::from).collect(),
            exam,
            is_in_test,
            programme: caller.programme().map(str::to_owned),
            mediums,
        })
    }
}

/// Previews a correction that awaits its second approval. The file is not stored, so the warnings about its lines are
/// missing.
pub(crate) async fn preview_waiting(
    service: &Service,
    caller: &Caller,
    correction: &KeyCorrection,
) -> Result<KeyPreview, ServiceError> {
    let (paper, wrapped) = (correction.paper, correction.wrapped.clone());
    let held = held(service, caller, paper).await?;
    let (service, caller) = (service.clone(), caller.clone());
    blocking::run(move || {
        let before = answer_key::open(&service.cluster_key, paper, &held.wrapped)?;
        let after = answer_key::open(&service.cluster_key, paper, &wrapped)?;
        let texts = publish::opened(&service, paper)?;
        compare(&service, &caller, (paper, &texts), &held, (&before, &after))
    })
    .await?
}

/// Like [`preview_waiting`], for a ruling in a test that two officers run.
pub(crate) async fn preview_waiting_ruling(
    service: &Service,
    caller: &Caller,
    ruling: &Ruling,
    key: Option<&CorrectedKey>,
) -> Result<KeyPreview, ServiceError> {
    let (worker, own, ruling, paper) = (service.clone(), caller.clone(), ruling.clone(), ruling.paper);
    let Some(CorrectedKey { file, wrapped }) = key.cloned() else {
        return blocking::run(move || super::rulings::preview_choice(&worker, &own, ruling)).await?;
    };
    let correction = KeyCorrection {
        paper,
        follows: ruling.before,
        file,
        wrapped,
    };
    let mut preview = preview_waiting(service, caller, &correction).await?;
    blocking::run(move || {
        let source = Source {
            texts: &publish::opened(&worker, paper)?,
            before: &answer_key::set_of_version(&worker, paper, ruling.before)?,
            after: &answer_key::open(&worker.cluster_key, paper, &correction.wrapped)?,
        };
        Draft::of_ruling(&worker, &own, ruling, &source).describe(&worker, &mut preview)?;
        Ok(preview)
    })
    .await?
}

/// Builds the preview of a key correction, for both officers. It scores the paper's attempts, so it blocks the thread.
fn compare(
    service: &Service,
    caller: &Caller,
    (paper, texts): (PaperRef, &Paper),
    held: &Held,
    (before, after): (&KeySet, &KeySet),
) -> Result<KeyPreview, ServiceError> {
    let mut preview = KeyPreview {
        paper: paper.to_string(),
        key_version: held.version.0,
        is_hidden: !held.is_open || !verdicts::may_see_key(service, caller, paper),
        ..KeyPreview::default()
    };
    if preview.is_hidden {
        // Even reporting whether the file changes anything would reveal the right answers.
        preview.changes = vec![unsealed::sealed_key_placeholder()];
    } else {
        preview.changes = effect::changes(texts, before, after);
        preview.sittings = effect::effects(service, paper, after)?;
        preview.warnings.extend(effect::replaced_whole(before, after));
    }
    preview
        .changes
        .extend(crate::mark::marks::scalings(&before.common, &after.common));
    let drawn = |state: &_| crate::prepare::questions::late_corrections::already_drawn_from(state, paper);
    preview.warnings.extend(
        service
            .centre
            .read(drawn)
            .filter(|_| !held.is_in_test)
            .map(|problem| InputError {
                line: 0,
                column: String::new(),
                problem,
            }),
    );
    Ok(preview)
}

async fn held(service: &Service, caller: &Caller, paper: PaperRef) -> Result<Held, ServiceError> {
    if let Some(why) = service.centre.read(|state| state.sealed_by_exam(paper)) {
        return Err(ServiceError::forbidden(why));
    }
    verdicts::require_not_secret_draw(service, paper)?;
    let is_open = verdicts::is_open(service, caller, paper).await?;
    let found = service.centre.read(|state| {
        let row = state.paper(paper)?;
        let key = state.answer_key(paper, row.key_version)?;
        Some(Held {
            version: row.key_version,
            wrapped: key.wrapped.clone(),
            outline: row.outline.clone(),
            is_open,
            exam: state.exam_of_paper(paper).map(str::to_owned),
            is_in_test: state.closed_test_of(paper).is_some(),
        })
    });
    let mut held = found.ok_or_else(|| unknown_paper(paper))?;
    if let Some(test) = service.centre.read(|state| state.closed_test_of(paper)) {
        let worker = service.clone();
        let mut unwritten = blocking::run(move || rulings::unwritten(&worker, test))
            .await??
            .into_iter();
        if let Some(own) = unwritten.find(|one| one.keys.common.paper == paper) {
            (held.version, held.wrapped) = (own.follows, answer_key::wrap(service, &own.keys)?);
        }
    }
    Ok(held)
}

fn corrected(
    service: &Service,
    texts: &Paper,
    held: &Held,
    file: &[u8],
    columns: Option<&str>,
) -> Result<(CorrectedSet, Vec<u8>), ServiceError> {
    let before = answer_key::open(&service.cluster_key, texts.paper, &held.wrapped)?;
    let corrected = held.correct(&before, texts, file, columns)?;
    for key in corrected.set.mediums.values().chain([&corrected.set.common]) {
        key.check(&held.outline)
            .map_err(|error| ServiceError::conflict(error.to_string()))?;
    }
    let wrapped = answer_key::wrap(service, &corrected.set)?;
    Ok((corrected, wrapped))
}
