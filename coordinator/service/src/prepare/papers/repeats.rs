//! Finds a paper's questions that were already used in an earlier shift, or whose answer key was unsealed in another
//! paper. Planning a sitting, releasing a paper and closing an exam all warn about them.
//!
//! Known gap: a question that two shifts share raises no alarm. If all releases were approved beforehand, it is first
//! reported when the exam is closed.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, PoisonError},
};

use ops_api::prepare::{papers::GetRepeats, sittings::RepeatedQuestions};
use protocol::{
    ids::{PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::State;

use super::{
    fingerprints::{self, Fingerprints},
    publish,
};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

impl Handler for GetRepeats {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.paper)?;
        service
            .centre
            .read(|state| state.paper(paper).map(drop))
            .ok_or_else(|| lookup::unknown_paper(paper))?;
        at_release(&service, paper).await
    }
}

/// Returns the warning about repeated questions. The second officer reads it before approving a release, a dealing of
/// key shares or a further sitting.
pub(crate) async fn warning(service: &Service, paper: PaperRef) -> Result<Option<String>, ServiceError> {
    Ok(at_release(service, paper).await?.map(|found| found.to_string()))
}

/// Returns the repeated questions that officers must know of before a paper leaves the centre. Papers used only outside
/// exams, in sittings for a batch, are exempt: they may reuse questions, as practice tests do.
async fn at_release(service: &Service, paper: PaperRef) -> Result<Option<RepeatedQuestions>, ServiceError> {
    let is_by_batch =
        |state: &State| state.exam_of_paper(paper).is_none() && state.sittings_on(paper).next().is_some();
    if service.centre.read(is_by_batch) {
        return Ok(None);
    }
    of_paper(service, paper).await
}

/// Returns the questions that a paper repeats from other papers, if any.
pub(crate) async fn of_paper(
    service: &Service,
    paper: PaperRef,
) -> Result<Option<RepeatedQuestions>, ServiceError> {
    let service = service.clone();
    blocking::run(move || compare(&service, paper)).await
}

/// Returns a warning for each paper of `sittings` that repeats questions. Unused reserve papers are left out.
pub(crate) async fn of_sittings(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
) -> Result<Vec<String>, ServiceError> {
    let now = service.now();
    let papers: BTreeSet<PaperRef> = service.centre.read(|state| {
        let is_used = |one: &&Sitting| {
            state.all_terms(one).any(|terms| terms.takes_place()) || state.was_sat(one.paper, now)
        };
        let known = sittings.iter().filter_map(|id| state.sitting(*id));
        known.filter(is_used).map(|one| one.paper).collect()
    });
    let mut sentences = Vec::new();
    for paper in papers {
        sentences.extend(of_paper(service, paper).await?.map(|found| found.to_string()));
    }
    Ok(sentences)
}

/// Returns the papers whose answer keys have been unsealed. Outside an exam, unsealing is recorded only if the cluster
/// has officers, so a scored sitting's paper counts too. That paper must have been sat: otherwise one officer could
/// score an empty sitting with guessed questions, and test them against a sealed paper.
pub(crate) fn papers_with_open_keys(state: &State, now: Instant) -> BTreeSet<PaperRef> {
    let is_open = |one: &&Sitting| {
        state.key_opened(one.paper).is_some()
            || (state.current_scores(one.id).is_some() && state.was_sat(one.paper, now))
    };
    state.sittings().filter(is_open).map(|one| one.paper).collect()
}

/// Returns the papers that were sat before `paper`, in exams that are not closed yet. All their sittings must have
/// ended both by `now` and by the opening of the last sitting of `paper`. An earlier warning would confirm a guess at a
/// sealed question.
fn sat_before(state: &State, paper: PaperRef, now: Instant) -> BTreeSet<PaperRef> {
    let terms_of = |paper| state.sittings_on(paper).flat_map(|one| state.all_terms(one));
    let until = terms_of(paper)
        .map(|terms| terms.opens())
        .max()
        .map_or(now, |opens| opens.min(now));
    let open = state
        .sittings()
        .filter(|one| one.exam().is_some() && !state.is_closed(one.id));
    open.map(|one| one.paper)
        .filter(|other| terms_of(*other).all(|terms| terms.ends() <= until) && state.was_sat(*other, now))
        .collect()
}

/// Compares a paper with others by fingerprint, so a reworded question is missed. Another version of the same paper is
/// named even if nothing matches. A paper drawn from a question bank is compared only after its release; the draw has
/// already excluded known questions.
fn compare(service: &Service, paper: PaperRef) -> Option<RepeatedQuestions> {
    let now = service.now();
    let mut others = service.centre.read(|state| {
        state
            .paper(paper)
            .filter(|_| !state.is_drawn_and_unreleased(paper))
            .map(|_| papers_with_open_keys(state, now))
    })?;
    let sealed = &service.centre.read(|state| sat_before(state, paper, now)) - &others;
    others.extend(&sealed);
    others.remove(&paper);
    if others.is_empty() {
        return None;
    }
    let own = questions(service, paper);
    let (mut repeated, mut sources) = (BTreeSet::new(), Vec::new());
    let mut places = BTreeMap::<u64, Vec<usize>>::new();
    for (index, fingerprints) in own.iter().enumerate() {
        for one in fingerprints {
            places.entry(*one).or_default().push(index);
        }
    }
    for other in others {
        let shared: Vec<usize> = questions(service, other)
            .iter()
            .flatten()
            .filter_map(|one| places.get(one))
            .flatten()
            .copied()
            .collect();
        if !shared.is_empty() || other.paper == paper.paper {
            sources.push(other.to_string());
        }
        repeated.extend(shared);
    }
    (!sources.is_empty()).then(|| RepeatedQuestions {
        paper: paper.to_string(),
        repeated: repeated.len(),
        questions: own.len(),
        is_key_sealed: sealed.iter().any(|one| sources.contains(&one.to_string())),
        sources,
    })
}

/// Returns a paper's fingerprints, which are cached because a paper never changes. A paper that cannot be decrypted
/// yields none, so that an old paper cannot block today's release.
///
/// Known gap: the cache is in memory, so the first plan or release after a start opens the papers of all years.
pub(crate) fn questions(service: &Service, paper: PaperRef) -> Arc<[Fingerprints]> {
    let cache = || {
        service
            .caches
            .fingerprints
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    };
    if let Some(held) = cache().get(&paper) {
        return held.clone();
    }
    match publish::opened(service, paper) {
        Ok(texts) => {
            let found = fingerprints::of_paper(&texts).into();
            cache().entry(paper).or_insert(found).clone()
        }
        Err(error) => {
            tracing::warn!(%error, %paper, "a paper is not checked for repeated questions");
            Arc::default()
        }
    }
}
