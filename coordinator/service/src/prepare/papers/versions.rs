//! Versions of a paper that have the same questions, such as a class test and its make-up. Each has its own answer key,
//! so a correction to one must be offered for the others. That is only for the board's exams: tests have rulings.

use std::collections::BTreeMap;

use papers::KeySet;
use protocol::{
    exam::ExamId,
    ids::{KeyVersion, PaperRef},
    paper::Paper,
};

use super::{answer_key, publish};
use crate::{Service, ServiceError};

/// Finds the exam's unsealed papers that lack a key correction made to another version with the same questions. Returns
/// each with the most recently corrected key, renumbered for it. Blocks the thread.
pub(crate) fn older_keys(
    service: &Service,
    exam: ExamId,
) -> Result<BTreeMap<PaperRef, KeySet>, ServiceError> {
    let corrected_at: BTreeMap<PaperRef, _> = service.centre.read(|state| {
        let open = state
            .sittings_in(Some(exam))
            .filter(|one| state.test(exam).is_none() && state.sealed_by_exam(one.paper).is_none());
        let last_correction = |paper| {
            let version =
                Some(state.paper(paper)?.key_version).filter(|version| *version != KeyVersion(1))?;
            Some(state.answer_key(paper, version)?.since)
        };
        open.map(|one| (one.paper, last_correction(one.paper))).collect()
    });
    let mut found = BTreeMap::new();
    for (&paper, own) in &corrected_at {
        let later = corrected_at
            .iter()
            .filter(|(other, at)| other.paper == paper.paper && *at > own);
        let Some((&source, _)) = later.max_by_key(|(_, at)| **at) else {
            continue;
        };
        let keys = answer_key::newest(service, source)?.numbered(paper);
        if keys != answer_key::newest(service, paper)?
            && publish::opened(service, paper)?
                == (Paper {
                    paper,
                    ..publish::opened(service, source)?
                })
        {
            found.insert(paper, keys);
        }
    }
    Ok(found)
}
