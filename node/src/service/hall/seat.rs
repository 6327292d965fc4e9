//! Derives one candidate's state in one exam for the hall page, from the log's records and their exam page's
//! heartbeats.

use std::{cell::LazyCell, sync::Arc};

use protocol::{
    choices::{self, Electives},
    hall::{Act, DoorCase, Hall, HallId, Progress, TimeParts, is_present, silent_ms},
    ids::{AttemptKey, CandidateId, SittingId},
    needs::Needs,
    record::SubmittedBy,
    sitting::Sitting,
    time::Instant,
};
use serde::Serialize;

use super::signs::Signs;
use crate::{
    attempts::{
        eligibility,
        placement::{self, Placement},
        presence::{Presence, SILENT_AFTER_MS},
        rules::is_closed_by_person,
        state::AttemptState,
        table::Slot,
    },
    feed::Catalogue,
    service::Service,
};

/// How long after being marked present a candidate who has not signed in is flagged as needing help.
const SIGN_IN_TAKES_MS: i64 = 3 * 60_000;
/// A candidate who has not signed in is flagged at the earliest this long before the exam opens. See
/// [`SIGN_IN_TAKES_MS`].
const SIGN_IN_BY_MS: i64 = 10 * 60_000;
/// The longest that a running node takes to submit an attempt after its deadline, even if the attempt ran at a node
/// that has failed.
const HANDED_IN_WITHIN_MS: i64 = 2 * 60_000;

/// One candidate's row on the hall page. Nothing in it changes while all is well, so an unchanged hall need not be sent
/// again.
#[derive(Debug, Clone, Default, Hash, Serialize)]
pub(super) struct SeatView {
    pub(super) candidate: CandidateId,
    pub(super) name: String,
    roll: String,
    #[serde(skip)]
    pub(super) hall: Hall,
    pub(super) seat: String,
    needs: Needs,
    medium: String,
    /// The candidate's electives among those that the paper offers. After the start, these are the ones that the
    /// attempt began with.
    electives: Electives,
    /// The original sitting, even if the candidate sits a reserve. One candidate can be in the same room for two
    /// sittings.
    exam: SittingId,
    /// The sitting that the candidate actually sits: the original or a reserve.
    pub(super) sitting: SittingId,
    pub(super) state: SeatState,
    /// Since when the candidate's page has been silent or, before the start, when their attendance was marked.
    since: Option<Instant>,
    /// The number of unsent answers that the candidate's computer last reported.
    unsent: u16,
    #[serde(flatten)]
    uncounted: Uncounted,
    present: Option<bool>,
    /// When `present` was recorded.
    marked: Option<Instant>,
    /// Set if the candidate began without being checked at the door. It is independent of `state`.
    pub(super) unchecked: Option<DoorCase>,
    #[serde(flatten)]
    pub(super) written: Remarks,
    pub(super) signs: Signs,
    /// Whether the seat is free for somebody else.
    pub(super) done: bool,
    pub(super) deadline: Option<Instant>,
    time: TimeParts,
    /// The total time for which the candidate's page was silent. `given_ms` is the extra time granted for lost time or
    /// with a reopening.
    silent_ms: i64,
    given_ms: u32,
    /// Whether the attempt can get more time: it has begun, neither the candidate nor an invigilator has submitted it,
    /// and it is not `closed`. More time also reopens an attempt that was submitted automatically at its deadline.
    extendable: bool,
    /// Whether the board has closed the exam.
    pub(super) closed: bool,
}

/// The numbers of a candidate's answers that are stored, and do not count by themselves.
#[derive(Debug, Clone, Default, Hash, Serialize)]
struct Uncounted {
    /// Answers that arrived after the time, or in a test after an invigilator's hand-in. The board or the examiner
    /// decides, and a node never learns the decision.
    late: usize,
    /// Answers that arrived after any other hand-in by a person. They can count only once the attempt is reopened.
    set_aside: usize,
}

impl Uncounted {
    fn new(state: &AttemptState, catalogue: &Catalogue, sitting: &Sitting) -> Self {
        let late = state.answers.late_count();
        if late == 0 || !is_closed_by_person(&state.merged) {
            return Self { late, set_aside: 0 };
        }
        let after = state.unpack().set_aside().after.len();
        let is_test = sitting.exam().is_some_and(|exam| catalogue.test(exam).is_some());
        let by = state.merged.submission().map(|one| one.submission.by);
        if is_test && by == Some(SubmittedBy::Invigilator) {
            Self {
                late: after,
                set_aside: 0,
            }
        } else {
            Self {
                late: 0,
                set_aside: after,
            }
        }
    }
}

/// Flags that summarise the invigilator's entries about a candidate.
#[derive(Debug, Clone, Default, Hash, Serialize)]
pub(super) struct Remarks {
    /// Whether the candidate's medium, electives or seat differ from the registration.
    corrected: bool,
    /// Whether an incident about the candidate was written since the sitting closed, and not crossed out. An earlier
    /// one cannot explain why they never began.
    pub(super) noted: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum SeatState {
    #[default]
    Expected,
    Absent,
    Present,
    /// The candidate has been present for a while, and has not signed in.
    SigningIn,
    Ready,
    /// The candidate was present, but the sitting closed before they began.
    NotBegun,
    Sitting,
    Silent,
    Unsent,
    /// Another device is waiting for the invigilator's unlock.
    Asks,
    /// The time is over, and the computer may still hold unsent answers.
    Unreceived,
    HandedIn,
}

/// An original sitting and its reserve sittings, which replace it with a reserve paper.
pub(super) struct Exam<'a> {
    pub(super) original: &'a Sitting,
    papers: Vec<&'a Sitting>,
    catalogue: &'a Catalogue,
    service: &'a Service,
    pub(super) now: Instant,
    /// Whether this node has been running long enough to count a page as silent if it has never heard from it.
    is_settled: bool,
}

impl<'a> Exam<'a> {
    pub(super) fn new(service: &'a Service, catalogue: &'a Catalogue, original: &'a Sitting) -> Self {
        let later = catalogue.sittings.range(original.id..).map(|(_, one)| one);
        let up_ms = service
            .deps
            .time
            .monotonic_ms()
            .saturating_sub(service.shared.started_ms);
        Self {
            original,
            papers: later
                .filter(|one| catalogue.original_of(one.id) == original.id)
                .collect(),
            catalogue,
            service,
            now: service.deps.time.now(),
            is_settled: up_ms.cast_signed() > SILENT_AFTER_MS,
        }
    }

    /// Returns the sitting, original or reserve, that a candidate would begin now.
    pub(super) fn selected(&self) -> &'a Sitting {
        self.papers
            .iter()
            .copied()
            .find(|one| self.catalogue.is_selected(one.id))
            .unwrap_or(self.original)
    }

    /// Returns whether the candidate is still sitting the exam, or may still begin it.
    pub(super) fn is_unfinished(&self, seat: &SeatView) -> bool {
        use SeatState::{
            Absent, Asks, Expected, HandedIn, NotBegun, Present, Ready, SigningIn, Silent, Sitting,
            Unreceived, Unsent,
        };
        let is_on = self
            .catalogue
            .stopped(&self.catalogue.sittings[&seat.sitting])
            .is_none();
        match seat.state {
            Expected | Present | SigningIn | Ready => is_on && self.now < self.original.closes,
            Sitting | Silent | Unsent | Asks => is_on,
            Absent | NotBegun | HandedIn | Unreceived => false,
        }
    }

    /// Returns the seats of all halls, ordered by candidate.
    pub(super) fn all_seats(&self) -> impl Iterator<Item = SeatView> {
        let table = self.service.deps.attempts.table();
        let theirs = self
            .papers
            .iter()
            .flat_map(|one| eligibility::candidates_of(self.catalogue, table, one));
        let ids: std::collections::BTreeSet<CandidateId> = theirs.collect();
        ids.into_iter().filter_map(|id| self.seat(id))
    }

    /// Returns the seats of one hall, ordered by candidate. Only this method fills in `unchecked`.
    pub(super) fn seats_in(&self, hall: HallId) -> impl Iterator<Item = SeatView> {
        let takes_attendance = LazyCell::new(move || {
            let mut slots = self.slots_in(hall, self.original.id);
            slots.any(|slot| slot.read(|state| is_present(&state.entries).is_some()))
        });
        let seats = self.members(hall).filter_map(|id| self.seat(id));
        seats.map(move |mut seat| {
            if seat.deadline.is_some() {
                seat.unchecked = DoorCase::of(seat.present, Progress::Begun, || *takes_attendance);
            }
            seat
        })
    }

    /// Returns the candidate's deadline or, if they have not begun, the deadline that a start at the last moment would
    /// give.
    pub(super) fn end_of(&self, seat: &SeatView) -> Instant {
        let extra_ms = seat.time.roster_ms + seat.time.board_ms;
        seat.deadline
            .unwrap_or(self.original.closes.plus_ms(extra_ms.into()))
    }

    /// Returns the sitting's closing time, or the last deadline in `hall` if that is later.
    pub(super) fn ends_in(&self, hall: HallId) -> Instant {
        let slots = self.papers.iter().flat_map(|one| self.slots_in(hall, one.id));
        let deadlines = slots.filter_map(|slot| slot.read(|state| state.merged.deadline()));
        deadlines.fold(self.original.closes, Instant::max)
    }

    fn members(&self, hall: HallId) -> impl Iterator<Item = CandidateId> {
        let table = self.service.deps.attempts.table();
        let members = placement::members(self.catalogue, table, hall, self.original);
        members.into_owned().into_iter()
    }

    fn slots_in(&self, hall: HallId, sitting: SittingId) -> impl Iterator<Item = Arc<Slot>> {
        let table = self.service.deps.attempts.table();
        self.members(hall)
            .filter_map(move |candidate| table.get(AttemptKey { sitting, candidate }))
    }

    /// Builds the candidate's row, or returns `None` if this exam is not theirs.
    pub(super) fn seat(&self, candidate: CandidateId) -> Option<SeatView> {
        let (catalogue, table) = (self.catalogue, self.service.deps.attempts.table());
        if !self
            .papers
            .iter()
            .any(|one| eligibility::may_be_theirs(catalogue, table, one, candidate))
        {
            return None;
        }
        let person = eligibility::candidate(catalogue, table, candidate)?;
        let sitting = *self
            .papers
            .iter()
            .rfind(|one| eligibility::is_theirs(catalogue, table, one, person))?;
        let listing = catalogue.listing(self.original, person);
        let placed = Placement::of(catalogue, table, self.original, person);
        let (board, offered) = (
            catalogue.amendment(sitting.id).time,
            catalogue.electives.get(&sitting.paper),
        );
        let extra_permille = listing.candidate.extra_permille;
        let mut view = SeatView {
            candidate,
            name: listing.candidate.name.clone(),
            roll: listing.candidate.roll.clone(),
            hall: placed.seat.hall,
            seat: placed.seat.label,
            needs: listing.needs(),
            medium: placed.choices.medium,
            electives: offered.map_or_else(Electives::new, |items| {
                items.unmask(items.mask(&placed.choices.electives))
            }),
            written: Remarks {
                corrected: placed.is_corrected,
                noted: false,
            },
            exam: self.original.id,
            sitting: sitting.id,
            time: TimeParts::of(sitting, board, extra_permille, None),
            closed: catalogue.is_closed(sitting.id),
            ..SeatView::default()
        };
        let slot = |sitting| table.get(AttemptKey { sitting, candidate });
        if let Some(slot) = slot(self.original.id) {
            slot.read(|state| self.before_the_start(&mut view, state));
        }
        if let Some(slot) = slot(sitting.id) {
            slot.with_presence(|state, presence| {
                self.after_the_start(&mut view, state, presence);
                view.uncounted = Uncounted::new(state, catalogue, sitting);
                view.signs.read(state, presence, self.now);
                if state.merged.started.is_some() {
                    view.time = TimeParts::of(sitting, board, extra_permille, Some(&state.merged));
                    view.electives = choices::fixed(&state.merged);
                }
            });
        }
        if !catalogue.needs_lock(sitting) {
            view.signs.ignore_lock();
        }
        if view.deadline.is_none() && self.now >= sitting.closes && catalogue.stopped(sitting).is_none() {
            view.state = missed(view.present);
        }
        view.done = !self.is_unfinished(&view) && view.state != SeatState::Unreceived;
        Some(view)
    }

    fn before_the_start(&self, view: &mut SeatView, state: &AttemptState) {
        for (id, entry) in &state.entries {
            match &entry.act {
                Act::Present | Act::Absent => view.marked = Some(entry.at),
                Act::Incident { .. } => {
                    let crossed_out = Act::CrossedOut { entry: *id };
                    if state.entries.iter().all(|(_, other)| other.act != crossed_out) {
                        view.written.noted |= entry.at >= self.original.closes;
                        view.signs.incident = Some(entry.at);
                    }
                }
                _ => {}
            }
        }
        view.present = is_present(&state.entries);
        view.since = view.marked;
        let is_late = |since: Instant| {
            let from = since
                .plus_ms(SIGN_IN_TAKES_MS)
                .max(self.original.opens.plus_ms(-SIGN_IN_BY_MS));
            (from..self.original.closes).contains(&self.now)
        };
        view.state = match view.present {
            Some(false) => SeatState::Absent,
            _ if state.merged.signed_in.is_some() => SeatState::Ready,
            Some(true) if view.marked.is_some_and(is_late) => SeatState::SigningIn,
            Some(true) => SeatState::Present,
            None => SeatState::Expected,
        };
    }

    fn after_the_start(&self, view: &mut SeatView, state: &AttemptState, presence: &Presence) {
        let (merged, heard) = (&state.merged, presence.sighting.heard);
        let Some((start, deadline)) = merged.started.zip(merged.deadline()) else {
            if merged.signed_in.is_some() && view.state != SeatState::Absent {
                view.state = SeatState::Ready;
            }
            return;
        };
        let stopped = self.service.deps.time.stopped_at();
        let mut last = heard
            .or(stopped)
            .max(merged.reopened_until())
            .map_or(start.at, |last| last.max(start.at));
        if self.now.since_ms(last) > SILENT_AFTER_MS && !is_closed_by_person(merged) {
            // Answers replicated from a peer show that the page is alive, even if its heartbeats have not arrived.
            last = state.last_answer().map_or(last, |answer| answer.max(last));
        }
        let sitting = &self.catalogue.sittings[&view.sitting];
        let is_on = self.catalogue.stopped(sitting).is_none();
        let is_held = is_on || self.catalogue.has_ended(sitting, self.now);
        let is_silent =
            is_on && (heard.is_some() || self.is_settled) && self.now.since_ms(last) > SILENT_AFTER_MS;
        (view.deadline, view.extendable) = (Some(deadline), !view.closed && !is_closed_by_person(merged));
        view.unsent = presence.sighting.unsent.unwrap_or_default();
        (view.silent_ms, view.given_ms) = (
            silent_ms(&state.entries) + presence.unconfirmed_ms(state),
            merged.extra_time_ms(),
        );
        view.since = (is_silent && merged.submission().is_none()).then_some(last);
        let since_the_end = |is_so: fn(&Act) -> bool| {
            state
                .entries
                .iter()
                .any(|(_, entry)| entry.at >= deadline && is_so(&entry.act))
        };
        let is_recorded = since_the_end(|act| matches!(act, Act::Silence { .. }));
        let may_hold_answers = |submitted: Instant| {
            // The time of the last heartbeat is lost in a restart. Then assume that the page was silent if this node
            // stopped before the deadline, or if a late automatic submission shows that the nodes were off at the end.
            let was_off = stopped < Some(deadline) || submitted.since_ms(deadline) > HANDED_IN_WITHIN_MS;
            let was_silent = heard.map_or(is_recorded || was_off, |heard| heard < deadline);
            (was_silent || view.unsent > 0) && !since_the_end(|act| *act == Act::ComputerChecked)
        };
        view.state = match merged.submission().map(|one| (one.submission.by, one.at)) {
            Some((SubmittedBy::Deadline, at)) if is_held && may_hold_answers(at) => {
                view.since = Some(if is_recorded { deadline } else { last.min(deadline) });
                SeatState::Unreceived
            }
            Some(_) => SeatState::HandedIn,
            None if presence
                .waiting(state, self.now)
                .iter()
                .any(|device| !state.may_move_to(*device, self.now)) =>
            {
                SeatState::Asks
            }
            None if is_silent => SeatState::Silent,
            None if view.unsent > 0 => SeatState::Unsent,
            None => SeatState::Sitting,
        };
    }
}

/// Returns the state of a candidate who had not begun when the sitting closed.
fn missed(present: Option<bool>) -> SeatState {
    match DoorCase::of(present, Progress::Missed, || true) {
        Some(_) => SeatState::NotBegun,
        None if present.is_some() => SeatState::Absent,
        None => SeatState::Expected,
    }
}
