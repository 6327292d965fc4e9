//! How one candidate stands in one exam, from the log's records and from what the nodes have heard of their page.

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

/// Somebody who is present needs help with signing in after this long,
const SIGN_IN_TAKES_MS: i64 = 3 * 60_000;
/// but not earlier than this before the exam opens.
const SIGN_IN_BY_MS: i64 = 10 * 60_000;
/// A running node hands an attempt in this soon after its deadline, also one that another node left behind.
const HANDED_IN_WITHIN_MS: i64 = 2 * 60_000;

/// Nothing in it changes while all is well, so a quiet hall is not sent again.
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
    /// Of those that the paper offers; after the start, those that they began with.
    electives: Electives,
    /// The original sitting. One person can be in the room for two.
    exam: SittingId,
    /// The original or the reserve that they sit.
    pub(super) sitting: SittingId,
    pub(super) state: SeatState,
    /// Since when they are silent, or at the sign-in.
    since: Option<Instant>,
    /// Answers that their computer holds, as it said last.
    unsent: u16,
    present: Option<bool>,
    /// When `present` was written.
    marked: Option<Instant>,
    /// They began, and nobody checked them at the door. It stands beside any state.
    pub(super) unchecked: Option<DoorCase>,
    #[serde(flatten)]
    pub(super) written: Remarks,
    pub(super) signs: Signs,
    /// Whether the seat is free for somebody else.
    pub(super) done: bool,
    pub(super) deadline: Option<Instant>,
    time: TimeParts,
    /// The recorded silences, and the time that was given for such trouble.
    silent_ms: i64,
    given_ms: u32,
    /// Whether it has begun, no person has handed it in, and it is not `closed`. More time also opens what the deadline ended.
    extendable: bool,
    /// Whether the board has closed the exam.
    pub(super) closed: bool,
}

/// What the hall has written about a candidate.
#[derive(Debug, Clone, Default, Hash, Serialize)]
pub(super) struct Remarks {
    /// Whether their choices or their place differ from the registration.
    corrected: bool,
    /// Whether an incident about them stands that was written since the close. An earlier one cannot say why they never began.
    pub(super) noted: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum SeatState {
    #[default]
    Expected,
    Absent,
    Present,
    /// Present for a while, and not signed in.
    SigningIn,
    Ready,
    /// Present, and the sitting closed before they began.
    NotBegun,
    Sitting,
    Silent,
    Unsent,
    /// Another device waits for leave.
    Asks,
    /// The time is over, and the computer may still hold answers.
    Unreceived,
    HandedIn,
}

/// An original sitting and its reserves.
pub(super) struct Exam<'a> {
    pub(super) original: &'a Sitting,
    papers: Vec<&'a Sitting>,
    catalogue: &'a Catalogue,
    service: &'a Service,
    pub(super) now: Instant,
    /// Whether pages have had the time to be heard since this node started.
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

    /// The paper that somebody would begin now.
    pub(super) fn selected(&self) -> &'a Sitting {
        self.papers
            .iter()
            .copied()
            .find(|one| self.catalogue.is_selected(one.id))
            .unwrap_or(self.original)
    }

    /// Whether this candidate sits, or may still begin.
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

    /// The seats of all halls, by candidate.
    pub(super) fn all_seats(&self) -> impl Iterator<Item = SeatView> {
        let table = self.service.deps.attempts.table();
        let theirs = self
            .papers
            .iter()
            .flat_map(|one| eligibility::candidates_of(self.catalogue, table, one));
        let ids: std::collections::BTreeSet<CandidateId> = theirs.collect();
        ids.into_iter().filter_map(|id| self.seat(id))
    }

    /// The seats of one hall, by candidate. Only these say who is `unchecked`.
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

    /// Until when this candidate sits, or could sit if they began at the last moment.
    pub(super) fn end_of(&self, seat: &SeatView) -> Instant {
        let extra_ms = seat.time.roster_ms + seat.time.board_ms;
        seat.deadline
            .unwrap_or(self.original.closes.plus_ms(extra_ms.into()))
    }

    /// The close, or the last deadline in a hall if that is later.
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

    /// `None` if the exam is not theirs.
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
        let listing = catalogue.listing(self.original.exam(), person);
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
            // A node of an earlier version tells nothing of its pages, but their answers are copied here.
            last = state.last_answer().map_or(last, |answer| answer.max(last));
        }
        let is_on = self
            .catalogue
            .stopped(&self.catalogue.sittings[&view.sitting])
            .is_none();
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
            // What was heard before a restart is forgotten. A late hand-in shows that the nodes were off at the end.
            let was_off = stopped < Some(deadline) || submitted.since_ms(deadline) > HANDED_IN_WITHIN_MS;
            let was_silent = heard.map_or(is_recorded || was_off, |heard| heard < deadline);
            (was_silent || view.unsent > 0) && !since_the_end(|act| *act == Act::ComputerChecked)
        };
        view.state = match merged.submission().map(|one| (one.submission.by, one.at)) {
            Some((SubmittedBy::Deadline, at)) if is_on && may_hold_answers(at) => {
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

/// The state of somebody who had not begun at the close.
fn missed(present: Option<bool>) -> SeatState {
    match DoorCase::of(present, Progress::Missed, || true) {
        Some(_) => SeatState::NotBegun,
        None if present.is_some() => SeatState::Absent,
        None => SeatState::Expected,
    }
}
