//! Counts a sitting's records for its reconciliation: in memory if the sitting is loaded, and from its frames if it is
//! evicted. This blocks the thread.
//!
//! The state's lock is held only briefly. Once a writer waits for it, every reader waits too, and so do Raft's
//! heartbeats.

use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    thread,
};

use cluster::raft::{Centre, StateDiskError};
use protocol::ids::{Sequence, SittingId};
use state::{Reconciliation, Recount, RecountPart};

use crate::{Service, ServiceError, lookup::unknown_sitting, query::CANDIDATES_AT_ONCE};

pub(super) fn reconcile(service: &Service, sitting: SittingId) -> Result<Reconciliation, ServiceError> {
    let centre = &service.centre;
    // The guard keeps the scores loaded, and also keeps attempts that are in memory from being evicted.
    let _pinned = centre.load_scores(sitting)?;
    let mut draft = if let Some(draft) = centre.read(|state| state.begin_reconciliation(sitting)) {
        draft
    } else {
        let _one = lock(&service.caches.recounting);
        let recount = centre.read(|state| Recount::begin(state, sitting));
        let mut recount = recount.ok_or_else(|| unknown_sitting(sitting))?;
        while let Some(parts) = recount.next_round() {
            merge(centre, parts, &mut recount)?;
        }
        centre.read(|state| recount.into_draft(state))
    };
    while centre.read(|state| draft.check_attempts(state, CANDIDATES_AT_ONCE)) {}
    Ok(centre.read(|state| draft.finish(state)))
}

/// Recounts `parts` from disk on two threads, so that the answers of at most two sites are in memory at once.
fn merge(centre: &Centre, parts: Vec<RecountPart>, recount: &mut Recount) -> Result<(), ServiceError> {
    let (parts, recount) = (Mutex::new(parts.into_iter()), Mutex::new(recount));
    let next = || lock(&parts).next();
    let work = || -> Result<(), StateDiskError> {
        while let Some(mut part) = next() {
            for (log, end) in part.logs() {
                centre.visit_frames(log, (Sequence(0), end), |frame| part.add(frame))?;
            }
            let recounted = part.finish();
            lock(&recount).add(recounted);
        }
        Ok(())
    };
    let (own, other) = thread::scope(|scope| {
        let other = scope.spawn(work);
        (work(), other.join())
    });
    other.map_err(|_| ServiceError::fault("reading the logs failed"))??;
    Ok(own?)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
