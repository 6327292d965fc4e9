//! Starting, resuming and moving an attempt.

use protocol::{
    amendment::BoardTime,
    choices::{self, Electives},
    deadline,
    epoch::Epoch,
    ids::{CandidateId, DeviceTag, GrantId, NodeId},
    record::Event,
    sitting::Sitting,
    time::Instant,
    token::AttemptClaim,
};

use super::{extend::known_grants, is_closed_by_person};
use crate::attempts::state::AttemptState;

/// What a candidate asks who wants to begin or go on.
#[derive(Debug, Clone, Copy)]
pub struct StartRequest<'a> {
    /// In which sitting, with the window that it has now.
    pub sitting: &'a Sitting,
    /// What the board has added to it.
    pub board: BoardTime,
    /// The candidate's extra time in thousandths.
    pub extra_permille: u16,
    /// What a new attempt begins with, if the paper has electives.
    pub electives: Option<&'a Electives>,
    /// At which device.
    pub device: DeviceTag,
    /// At which node.
    pub node: NodeId,
    /// What to do when another device holds the attempt.
    pub elsewhere: Elsewhere,
    /// Whether the paper's key is here.
    pub release: ReleaseState,
    /// The stay that the device proves by its token: this node may not have heard of it.
    pub stay: Option<AttemptClaim>,
}

/// What to do when another device holds the attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Elsewhere {
    /// Refuse the start and tell the candidate about the other device.
    Refuse,
    /// Take it over.
    Move,
    /// Say that an invigilator must unlock it first.
    Locked,
}

/// Whether the paper's key is at this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReleaseState {
    /// It is, and so is the sealed paper.
    Released,
    /// It is, but the sealed paper has not come yet.
    NoPaper,
    /// The key has not reached this node yet.
    Sealed,
}

/// Why an attempt cannot be begun or gone on with.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum StartRefusal {
    /// The sitting's window has not opened.
    #[error("this sitting has not opened yet; try again when it does")]
    NotOpen {
        /// How long until then.
        wait_ms: i64,
    },
    /// The key is not here.
    #[error(
        "the paper has not been released to this exam server yet; stay on this page, it will start as soon as it is"
    )]
    NotReleased,
    /// Nothing could be shown, and the time would run.
    #[error(
        "the paper has not come to this exam server yet; stay on this page, the exam will start as soon as it has, or use another exam server"
    )]
    NoPaper,
    /// The window in which an attempt can be started has closed.
    #[error("this sitting is over; an attempt cannot be started any more")]
    Closed,
    /// Another device holds it.
    #[error("this exam is open on another device; choose to continue here to move it to this one")]
    OpenElsewhere,
    /// Another device holds it, and no invigilator has said that this one may.
    #[error(
        "this exam is open on another device; the invigilator unlocks it at the exam server: pariksha-node attempt unlock {candidate}"
    )]
    UnlockNeeded {
        /// Whose it is.
        candidate: CandidateId,
    },
    /// The exam needs a locked computer, and no invigilator has allowed this one without.
    #[error(
        "this exam needs the exam stick, or Safe Exam Browser with the exam's file; the invigilator can allow this computer on the hall page"
    )]
    LockNeeded,
}

/// The events that begin an attempt or take it over; none when it simply goes on. More time that people granted at a node
/// that this one has not heard from comes with the device.
pub fn decide_start(
    state: &AttemptState,
    request: StartRequest<'_>,
    now: Instant,
) -> Result<Vec<Event>, StartRefusal> {
    let grants = known_grants(state, request.stay);
    if grants.is_empty() {
        return decide(state, request, now);
    }
    let mut informed = state.clone();
    informed.merged.extensions.extend(grants.iter().copied());
    let mut events: Vec<Event> = grants
        .into_iter()
        .map(|(id, extra_ms)| Event::Extended { id, extra_ms })
        .collect();
    events.extend(decide(&informed, request, now)?);
    Ok(events)
}

/// Whether a device may be given questions and answers. After a person handed the exam in there is the receipt and nothing
/// else. What the deadline handed in may go on with more time, at a device that has, or had, the attempt.
pub fn sees_questions(state: &AttemptState, device: DeviceTag, stay: Option<AttemptClaim>) -> bool {
    let has_sat = stay.is_some() || state.merged.epochs.iter().any(|epoch| epoch.device == device);
    has_sat && !is_closed_by_person(&state.merged)
}

fn decide(state: &AttemptState, request: StartRequest<'_>, now: Instant) -> Result<Vec<Event>, StartRefusal> {
    if request.release == ReleaseState::Sealed {
        // Before the window opens, that is what the candidate should hear.
        not_yet_open(request.sitting, now)?;
        return Err(StartRefusal::NotReleased);
    }
    let proved = request.stay.map(|stay| stay.epoch);
    match (state.merged.started, state.merged.epoch().max(proved)) {
        (None, epoch) => begin(state, epoch, request, now),
        (Some(_), _) if state.merged.submission().is_some() => Ok(Vec::new()),
        (Some(_), None) => Ok(Vec::new()),
        (Some(_), Some(epoch)) => go_on(state, epoch, request),
    }
}

/// `known`: the attempt may have been begun at a node that this one has not heard from. Then its time runs since that, and
/// whoever has it there, or gave the answers that came here first, holds it.
fn begin(
    state: &AttemptState,
    known: Option<Epoch>,
    request: StartRequest<'_>,
    now: Instant,
) -> Result<Vec<Event>, StartRefusal> {
    let StartRequest { sitting, board, .. } = request;
    let (deadline, grants) = if let Some(stay) = request.stay {
        // It was begun in time. Also when that is over, what was given must be handed in. What was granted is an event of its own.
        let granted_ms: i64 = stay
            .grants()
            .iter()
            .map(|(_, extra_ms)| i64::from(*extra_ms))
            .sum();
        (stay.deadline.plus_ms(-granted_ms), None)
    } else {
        not_yet_open(sitting, now)?;
        if now >= sitting.closes {
            return Err(StartRefusal::Closed);
        }
        // Where it was begun at another node, that start and its grant will count once their records come.
        let deadline = |window: &Sitting| deadline::at_start(window, now, request.extra_permille);
        let (deadline, restored_ms) = match known {
            None => (
                deadline(&board.without_late_start(sitting)),
                board.restored_ms(sitting, now),
            ),
            // This window includes the late start, and a device may have brought its grant already.
            Some(_) => (
                deadline(sitting).plus_ms(-i64::from(state.merged.granted_ms(GrantId::LATE_START))),
                0,
            ),
        };
        let grants = [
            (GrantId::BOARD_TIME, board.more_ms),
            (GrantId::LATE_START, restored_ms),
        ];
        (deadline, Some(grants))
    };
    // What was begun elsewhere goes on: its time runs in any case.
    if known.is_none() && request.release == ReleaseState::NoPaper {
        return Err(StartRefusal::NoPaper);
    }
    let epoch = match known {
        None => Epoch::first(request.device),
        Some(epoch) => next(state, epoch, request)?,
    };
    // The grants come first: without them, the deadline of a late start has passed.
    let grants = grants.into_iter().flatten().filter(|(_, extra_ms)| *extra_ms > 0);
    let granted = grants.map(|(id, extra_ms)| Event::Extended { id, extra_ms });
    Ok(granted
        .chain(request.electives.map(|electives| choices::note(electives, now)))
        .chain([Event::Started {
            epoch,
            paper: sitting.paper,
            deadline,
        }])
        .collect())
}

fn go_on(state: &AttemptState, epoch: Epoch, request: StartRequest<'_>) -> Result<Vec<Event>, StartRefusal> {
    let is_known = state.merged.epochs.contains(&epoch);
    let here = is_known && state.node().is_none_or(|node| node == request.node);
    if here && epoch.device == request.device {
        return Ok(Vec::new());
    }
    let epoch = next(state, epoch, request)?;
    Ok(vec![Event::Moved { epoch }])
}

/// The stay after `epoch`. A device begins it only if it may where another one has the attempt, as this node knows it: that
/// it went on elsewhere by itself is no leave to take it back.
fn next(state: &AttemptState, epoch: Epoch, request: StartRequest<'_>) -> Result<Epoch, StartRefusal> {
    let known = [Some(epoch), state.merged.epoch()];
    let is_elsewhere = known.iter().flatten().any(|stay| stay.device != request.device);
    match request.elsewhere {
        Elsewhere::Refuse if is_elsewhere => Err(StartRefusal::OpenElsewhere),
        Elsewhere::Locked if is_elsewhere => Err(StartRefusal::UnlockNeeded {
            candidate: state.key.candidate,
        }),
        Elsewhere::Refuse | Elsewhere::Locked | Elsewhere::Move => Ok(epoch.moved_to(request.device)),
    }
}

fn not_yet_open(sitting: &Sitting, now: Instant) -> Result<(), StartRefusal> {
    if now < sitting.opens {
        return Err(StartRefusal::NotOpen {
            wait_ms: sitting.opens.since_ms(now),
        });
    }
    Ok(())
}
