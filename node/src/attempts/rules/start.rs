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

#[derive(Debug, Clone, Copy)]
pub struct StartRequest<'a> {
    /// The sitting, with its current (amended) window.
    pub sitting: &'a Sitting,
    /// The time that the board has added to the sitting.
    pub board: BoardTime,
    /// The candidate's extra time in thousandths of the duration.
    pub extra_permille: u16,
    /// The electives with which a new attempt begins, if the paper has any.
    pub electives: Option<&'a Electives>,
    pub device: DeviceTag,
    /// The node that handles the request.
    pub node: NodeId,
    pub elsewhere: Elsewhere,
    pub release: ReleaseState,
    /// The claim to the attempt in the device's token. It may name an epoch that this node does not know yet.
    pub stay: Option<AttemptClaim>,
    /// Whether `stay` comes from a sign-in with an access code that was replaced since. The attempt then gets a new
    /// epoch, so that a copy of the older token cannot displace the answers that follow.
    pub has_new_code: bool,
}

/// What to do when the attempt is open on another device.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Elsewhere {
    /// Refuse the start, and tell the candidate about the other device.
    Refuse,
    /// Move the attempt. Most nodes turn this into [`Self::Locked`] unless an invigilator has unlocked it.
    Move,
    /// Move the attempt without an invigilator, as in an unsupervised test.
    MoveUnsupervised,
    /// Refuse the start until an invigilator has unlocked the attempt.
    Locked,
}

/// Whether a paper and its key are at this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReleaseState {
    /// Both the key and the sealed paper are here.
    Released,
    /// The key is here, but the sealed paper has not arrived yet.
    NoPaper,
    /// The key has not reached this node yet.
    Sealed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum StartRefusal {
    #[error("this sitting has not opened yet; try again when it does")]
    NotOpen { wait_ms: i64 },
    #[error(
        "the paper has not been released to this exam server yet; stay on this page, it will start as soon as it is"
    )]
    NotReleased,
    /// The sealed paper has not reached this node. The candidate's time would run with no questions to show.
    #[error(
        "the paper has not come to this exam server yet; stay on this page, the exam will start as soon as it has, or use another exam server"
    )]
    NoPaper,
    /// The window in which an attempt can be started has closed.
    #[error("this sitting is over; an attempt cannot be started any more")]
    Closed,
    #[error("this exam is open on another device; choose to continue here to move it to this one")]
    OpenElsewhere,
    /// Another device holds the attempt, and no invigilator has unlocked it for this device.
    #[error(
        "this exam is open on another device; the invigilator unlocks it at the exam server: pariksha-node attempt unlock {candidate}"
    )]
    UnlockNeeded { candidate: CandidateId },
    /// The exam requires a locked-down computer, and no invigilator has waived that for this computer.
    #[error(
        "this exam needs the exam stick, or Safe Exam Browser with the exam's file; the invigilator can allow this computer on the hall page"
    )]
    LockNeeded,
}

/// Returns the events that begin or move an attempt. There are none if it simply continues on the same device and node.
/// If the device's token proves extra time that this node lacks, those grants come first.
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

/// Returns whether a device may be sent the questions and answers. It must be, or have been, the attempt's device.
/// After the candidate or an invigilator has submitted the attempt, only the receipt is shown. An attempt that was
/// auto-submitted at its deadline stays visible, because it may continue with more time.
pub fn sees_questions(state: &AttemptState, device: DeviceTag, stay: Option<AttemptClaim>) -> bool {
    let has_sat = stay.is_some() || state.merged.epochs.iter().any(|epoch| epoch.device == device);
    has_sat && !is_closed_by_person(&state.merged)
}

fn decide(state: &AttemptState, request: StartRequest<'_>, now: Instant) -> Result<Vec<Event>, StartRefusal> {
    if request.release == ReleaseState::Sealed {
        // Before the window opens, "not open yet" is the more useful refusal.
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

/// Begins an attempt whose start record this node lacks. `known` is the attempt's latest known epoch, if it was begun
/// at a node whose log has not arrived. In that case its time runs from the original start, and it belongs to that
/// epoch's device.
fn begin(
    state: &AttemptState,
    known: Option<Epoch>,
    request: StartRequest<'_>,
    now: Instant,
) -> Result<Vec<Event>, StartRefusal> {
    let StartRequest { sitting, board, .. } = request;
    let (deadline, grants) = if let Some(stay) = request.stay {
        // The token proves that the attempt was begun in time. Accept it even after the window, because its answers
        // must be submitted. Subtract the grants, which are logged as separate events.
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
        // If the attempt was begun at another node, that start and its grant take effect once their records arrive.
        let deadline = |window: &Sitting| deadline::at_start(window, now, request.extra_permille);
        let (deadline, restored_ms) = match known {
            None => (
                deadline(&board.without_late_start(sitting)),
                board.restored_ms(sitting, now),
            ),
            // The amended window already includes the sitting's late start, so subtract any `LATE_START` grant that
            // came with the device's token.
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
    // An attempt that was begun elsewhere continues even without the paper, because its time is running anyway.
    if known.is_none() && request.release == ReleaseState::NoPaper {
        return Err(StartRefusal::NoPaper);
    }
    let epoch = match known {
        None => Epoch::first(request.device),
        Some(epoch) => next(state, epoch, request)?,
    };
    // Log the grants first: without them, the deadline of a late start would already have passed.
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
    if here && epoch.device == request.device && !request.has_new_code {
        return Ok(Vec::new());
    }
    let epoch = next(state, epoch, request)?;
    Ok(vec![Event::Moved { epoch }])
}

/// Returns the epoch that follows `epoch`, for the requesting device. This needs [`Elsewhere::Move`] if either `epoch`
/// or the latest epoch known here belongs to another device. So an earlier device cannot reclaim an attempt merely by
/// continuing at another node.
fn next(state: &AttemptState, epoch: Epoch, request: StartRequest<'_>) -> Result<Epoch, StartRefusal> {
    let known = [Some(epoch), state.merged.epoch()];
    let is_elsewhere = known.iter().flatten().any(|stay| stay.device != request.device);
    match request.elsewhere {
        Elsewhere::Refuse if is_elsewhere => Err(StartRefusal::OpenElsewhere),
        Elsewhere::Locked if is_elsewhere => Err(StartRefusal::UnlockNeeded {
            candidate: state.key.candidate,
        }),
        Elsewhere::Refuse | Elsewhere::Locked | Elsewhere::Move | Elsewhere::MoveUnsupervised => {
            Ok(epoch.moved_to(request.device))
        }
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
