//! Keeps examiners' tests apart from the board's exams at a node that serves both. Pure.
//!
//! An examiner writes a test's questions, titles and notices. On a day of the board, a candidate could read them at a
//! locked computer. So this node then serves no examiner's test, whichever of the two was planned first. That
//! pauses an unsupervised test, whoever owns it.

use protocol::{
    amendment::Replacement,
    deadline,
    exam::ExamId,
    hall::Day,
    ids::{AttemptKey, CandidateId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{attempts::AttemptTable, feed::Catalogue};

/// The most days of the board in a row that [`pause_end`] looks past. No unsupervised test is open for longer.
const PAUSE_DAYS_MAX: i64 = 15;

/// Returns the examiner's test that `sitting` belongs to. Returns `None` for the board's sittings, and for the tests of
/// one PC's sole officer.
pub fn test_of(catalogue: &Catalogue, sitting: &Sitting) -> Option<ExamId> {
    sitting.exam().filter(|exam| is_walled(catalogue, *exam))
}

/// Returns whether `sitting` is a test that this node must not serve at `now`.
pub fn is_barred(catalogue: &Catalogue, sitting: &Sitting, now: Instant) -> bool {
    gives_way(catalogue, sitting) && has_board_day(catalogue, now, now)
}

/// Returns until when the board keeps `candidate` from beginning `sitting` at `now`, or `None` if it does not. It does so
/// on its days, and if the attempt could run over midnight into one.
pub fn start_barred_until(
    catalogue: &Catalogue,
    sitting: &Sitting,
    candidate: &Candidate,
    now: Instant,
) -> Option<Instant> {
    if !gives_way(catalogue, sitting) {
        return None;
    }
    let extra_permille = catalogue.listing(sitting, candidate).candidate.extra_permille;
    let more_ms = catalogue.amendment(sitting.id).time.more_ms;
    let ends = deadline::at_start(sitting, now, extra_permille).plus_ms(more_ms.into());
    has_board_day(catalogue, now, ends.max(now)).then(|| pause_end(catalogue, now))
}

/// Returns the beginning of the first day after that of `now` which the board does not have.
pub fn pause_end(catalogue: &Catalogue, now: Instant) -> Instant {
    let begins = |days| catalogue.zone.begins(Day(catalogue.zone.day(now).0 + days));
    let mut all = (1..PAUSE_DAYS_MAX).map(begins);
    let free = all.find(|at| !has_board_day(catalogue, *at, *at));
    free.unwrap_or_else(|| begins(PAUSE_DAYS_MAX))
}

/// Returns whether an unsupervised test lists this candidate and is open at `at`.
pub fn has_open_window(catalogue: &Catalogue, id: CandidateId, at: Instant) -> bool {
    catalogue.sittings.values().any(|sitting| {
        (sitting.opens..sitting.closes).contains(&at)
            && catalogue.is_unsupervised(sitting)
            && catalogue.admits(sitting, id)
            && catalogue.stopped(sitting).is_none()
    })
}

fn gives_way(catalogue: &Catalogue, sitting: &Sitting) -> bool {
    test_of(catalogue, sitting).is_some() || catalogue.is_unsupervised(sitting)
}

/// Returns whether only examiners' tests list this candidate. Somebody on no list counts if they began such a test,
/// because they can still sign in after they were removed or the test has retired.
pub fn is_only_in_tests(catalogue: &Catalogue, table: &AttemptTable, id: CandidateId) -> bool {
    if catalogue.knows(id) {
        return catalogue.exams_of(id).all(|exam| is_walled(catalogue, exam));
    }
    catalogue.sittings.values().any(|sitting| {
        let key = AttemptKey {
            sitting: sitting.id,
            candidate: id,
        };
        table.has_begun(key) && test_of(catalogue, sitting).is_some()
    })
}

/// Returns whether the board has any day between `from` and `until`. A sitting with a candidate at this site has every
/// day on which it may be sat, allowing for extra time of up to its duration. The centre predicts this in
/// `State::board_days`.
pub fn has_board_day(catalogue: &Catalogue, from: Instant, until: Instant) -> bool {
    catalogue.sittings.values().any(|sitting| {
        catalogue.zone.day(sitting.opens) <= catalogue.zone.day(until)
            && catalogue.zone.day(from)
                <= catalogue
                    .zone
                    .day(sitting.closes.plus_ms(sitting.duration_ms.into()))
            && claims_its_days(catalogue, sitting)
            && has_candidates(catalogue, sitting)
    })
}

fn has_candidates(catalogue: &Catalogue, sitting: &Sitting) -> bool {
    let resit = catalogue.replacements.get(&catalogue.original_of(sitting.id));
    match resit.and_then(Replacement::candidates) {
        Some(named) => named.iter().any(|id| catalogue.admits(sitting, *id)),
        None => catalogue.admitted(sitting).next().is_some(),
    }
}

fn is_walled(catalogue: &Catalogue, exam: ExamId) -> bool {
    catalogue.test(exam).is_some_and(|test| test.is_walled)
}

/// Every exam that is no test claims its days, and so does a sole officer's test that requires locked computers.
fn claims_its_days(catalogue: &Catalogue, sitting: &Sitting) -> bool {
    let test = sitting.exam().and_then(|exam| catalogue.test(exam));
    test.is_none_or(|test| !test.is_walled && catalogue.needs_lock(sitting))
        && !sitting.id.is_drill()
        && !catalogue.lapsed.contains(&catalogue.original_of(sitting.id))
        && catalogue.stopped(sitting).is_none()
        && catalogue.is_selected(sitting.id)
}
