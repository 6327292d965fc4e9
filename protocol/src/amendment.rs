//! The board's changes to a sitting at one site. The [`Sitting`] itself always stays as it was planned.
//!
//! An [`Amendment`] only grows: [`Amendment::join`] is commutative, associative and idempotent. So changes may reach a
//! node over the link, in a bundle or by telephone, in any order, and a centre that was restored from a backup cannot
//! undo them. See decision 35.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use serde::{Deserialize, Serialize};

use crate::{
    choices::{self, ElectiveItems},
    deadline,
    hash::Hash,
    ids::{CandidateId, GrantId, ItemNo, PaperRef, SittingId},
    merge::{MergedAttempt, Start},
    record::{Event, SubmittedBy},
    sitting::Sitting,
    time::Instant,
};

/// The most that the board can delay a start by, and the most time that it can add. A longer delay needs a resit.
pub const BOARD_TIME_MS_MAX: u32 = 12 * 3_600_000;

/// The high bits of the id of a [`Notice::receipt`]. They are stored in logs, so never change them.
const NOTICE_RECEIPTS: u64 = 0x4e4f << 48;

/// The sum of all changes to one sitting at one site. A venue's amendment includes the changes for its whole district.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amendment {
    /// When the sitting was last rescheduled, and by how many milliseconds that shifts the planned window.
    pub moved: Option<(Instant, i64)>,
    /// The delay of the window's opening. A late start that is ordered after the sitting has opened does not change
    /// this, so that nobody is locked out.
    pub opens_late_ms: u32,
    /// The time that the board adds to deadlines.
    pub time: BoardTime,
    /// The reserve sitting (the same exam on another paper), once it is activated. Candidates who have not begun sit it
    /// instead of the planned one.
    pub reserve: Option<SittingId>,
    /// The reason for cancelling, or `None` if the sitting is not cancelled. The text may be empty, because a telephone
    /// code carries no reason.
    pub cancelled: Option<String>,
    /// The time and text of the latest reason given for a change other than a cancellation.
    pub reason: Option<(Instant, String)>,
    /// The board's notices to candidates, oldest first.
    pub notices: BTreeSet<Notice>,
}

/// The time that the board adds to deadlines. Each field is a total, not an increment: the greatest value ever decided
/// applies.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoardTime {
    /// The delay of the window's close, after a late start.
    pub late_ms: u32,
    /// The extra time for every attempt.
    pub more_ms: u32,
}

/// A message from the board to the candidates of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Notice {
    /// When the notice was decided. This is unique within a sitting, so it also serves as the notice's id.
    pub at: Instant,
    /// The notice's text, and the question that it is about.
    pub message: Message,
}

/// The content of a [`Notice`].
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Message {
    /// The question that the notice is about, if any. Candidates who sit another paper do not get the notice.
    pub question: Option<(PaperRef, ItemNo)>,
    /// The plain text, shown if there is no translation for the page's language.
    pub text: String,
    /// Translations of `text`, by language tag.
    pub translations: BTreeMap<String, String>,
}

/// An amendment as it travels between the centre and a site's nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingAmendment {
    /// The amended sitting. It is never a reserve sitting, because a reserve shares the amendment of the sitting that
    /// it replaces.
    pub sitting: SittingId,
    /// The sitting's [`Sitting::order_secret`]. It identifies the sitting even if a restored centre reuses its number.
    pub order_secret: Hash,
    /// All changes to the sitting so far.
    pub amendment: Amendment,
}

/// How one sitting replaces another.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Replacement {
    /// The same exam on another paper. Nobody sits it until [`Amendment::reserve`] names it.
    Reserve {
        /// The sitting whose times, candidates and amendments the reserve shares.
        original: SittingId,
    } = 0,
    /// A second sitting for some candidates, whose result replaces that of their first.
    Resit {
        /// The sitting within which the resit's candidates are ranked.
        original: SittingId,
        /// The only candidates who may begin the resit.
        candidates: BTreeSet<CandidateId>,
    } = 1,
}

/// A change that a node has, but that the centre lost when it was restored from a backup.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LostChange {
    /// The amendment of a sitting at the node's site.
    Amendment(SittingAmendment) = 0,
    /// A reserve or a resit.
    Replacement(Sitting, Replacement) = 1,
}

impl Amendment {
    /// The amendment of a sitting that was never changed.
    pub const NONE: &'static Self = &Self {
        moved: None,
        opens_late_ms: 0,
        time: BoardTime {
            late_ms: 0,
            more_ms: 0,
        },
        reserve: None,
        cancelled: None,
        reason: None,
        notices: BTreeSet::new(),
    };

    /// Merges two amendments. Each field takes the greater value, and `notices` the union.
    #[must_use]
    pub fn join(&self, other: &Self) -> Self {
        Self {
            moved: self.moved.max(other.moved),
            opens_late_ms: self.opens_late_ms.max(other.opens_late_ms),
            time: BoardTime {
                late_ms: self.time.late_ms.max(other.time.late_ms),
                more_ms: self.time.more_ms.max(other.time.more_ms),
            },
            reserve: self.reserve.max(other.reserve),
            cancelled: self.cancelled.clone().max(other.cancelled.clone()),
            reason: self.reason.clone().max(other.reason.clone()),
            notices: &self.notices | &other.notices,
        }
    }

    /// Returns whether joining `other` would change nothing.
    pub fn includes(&self, other: &Self) -> bool {
        self.join(other) == *self
    }

    /// Returns how far the window was moved, which is negative if it is earlier than planned.
    pub fn moved_ms(&self) -> i64 {
        self.moved.map_or(0, |(_, by_ms)| by_ms)
    }

    /// Returns the earliest time at which an attempt may begin.
    pub fn opens(&self, planned: &Sitting) -> Instant {
        planned
            .opens
            .plus_ms(self.moved_ms())
            .plus_ms(self.opens_late_ms.into())
    }

    /// Returns the time until which an attempt may begin.
    pub fn closes(&self, planned: &Sitting) -> Instant {
        planned
            .closes
            .plus_ms(self.moved_ms())
            .plus_ms(self.time.late_ms.into())
    }

    /// Returns the sitting with its amended window.
    pub fn apply(&self, planned: &Sitting) -> Sitting {
        Sitting {
            opens: self.opens(planned),
            closes: self.closes(planned),
            ..planned.clone()
        }
    }

    /// Returns the deadline of an attempt that began at `started`, not counting time granted in the hall. The result is
    /// the same whether a change was made before the start or after it.
    pub fn deadline(&self, planned: &Sitting, started: Instant, extra_permille: u16) -> Instant {
        deadline::at_start(&self.apply(planned), started, extra_permille).plus_ms(self.time.more_ms.into())
    }

    /// Returns whether `sitting` is the one that candidates now begin: the activated reserve if there is one, and
    /// otherwise `original`.
    pub fn selects(&self, original: SittingId, sitting: SittingId) -> bool {
        self.reserve.unwrap_or(original) == sitting
    }
}

impl BoardTime {
    /// Returns an [amended](Amendment::apply) sitting with its closing time as it was before the late start. An
    /// attempt's first record always computes its deadline from this sitting, so the deadline reveals how much extra
    /// time the attempt began with.
    pub fn without_late_start(self, amended: &Sitting) -> Sitting {
        Sitting {
            closes: amended.closes.plus_ms(-i64::from(self.late_ms)),
            ..amended.clone()
        }
    }

    /// Returns the time that a late start gives back to an attempt begun at `started`: the part of its duration that
    /// the earlier closing time would have cut off, at most `late_ms`. This is the amount of its
    /// [`GrantId::LATE_START`] grant.
    pub fn restored_ms(self, amended: &Sitting, started: Instant) -> u32 {
        let earlier_close = amended.closes.plus_ms(-i64::from(self.late_ms));
        let cut_ms = started
            .plus_ms(amended.duration_ms.into())
            .since_ms(earlier_close);
        cut_ms.clamp(0, self.late_ms.into()) as u32
    }

    /// Returns the board's time grants that a begun attempt still lacks, and its deadline once it has them. Returns
    /// `None` if a person has handed the attempt in, or if it is over even with those grants. Nodes write these grants,
    /// and the centre's preview shows this deadline.
    ///
    /// `first` is the attempt's first start. It is `None` at a node that took the attempt over without knowing when it
    /// began. In that case the late-start grant is left to the first node.
    pub fn due(
        self,
        amended: &Sitting,
        attempt: &MergedAttempt,
        first: Option<Start>,
        extra_permille: u16,
        now: Instant,
    ) -> Option<(Vec<Event>, Instant)> {
        if attempt
            .submission()
            .is_some_and(|submitted| submitted.submission.by != SubmittedBy::Deadline)
        {
            return None;
        }
        let restored_ms = first.map_or(0, |start| {
            // Never grant more than the full duration: the attempt may have begun at a node that did not know that the
            // window had moved.
            let room_ms = deadline::at_start(amended, start.at, extra_permille).since_ms(start.deadline);
            room_ms.clamp(0, self.restored_ms(amended, start.at).into()) as u32
        });
        let (mut events, mut ends) = (Vec::new(), attempt.deadline()?);
        for (id, extra_ms) in [
            (GrantId::BOARD_TIME, self.more_ms),
            (GrantId::LATE_START, restored_ms),
        ] {
            if let lacking_ms @ 1.. = extra_ms.saturating_sub(attempt.granted_ms(id)) {
                events.push(Event::Extended { id, extra_ms });
                ends = ends.plus_ms(lacking_ms.into());
            }
        }
        (now < ends).then_some((events, ends))
    }
}

impl Notice {
    /// Returns whether candidates who sit `paper` get this notice.
    pub fn is_for(&self, paper: PaperRef) -> bool {
        self.message.question.is_none_or(|(about, _)| about == paper)
    }

    /// Returns whether `attempt` has begun and, if the notice is about a question, includes that question. `electives`
    /// are the electives of the attempt's paper.
    pub fn concerns(&self, attempt: &MergedAttempt, electives: Option<&ElectiveItems>) -> bool {
        let mut question = self.message.question.zip(electives).into_iter();
        attempt.started.is_some_and(|start| self.is_for(start.paper))
            && question.all(|((_, item), electives)| electives.includes(&choices::fixed(attempt), item))
    }

    /// Returns the event which records that a candidate's page has shown this notice.
    pub fn receipt(&self) -> Event {
        let note = format!("the page showed the board's notice: {}", self.message.text);
        Event::Incident {
            id: self.receipt_id(),
            note: note.chars().take(crate::limits::NOTE_CHARS_MAX).collect(),
        }
    }

    /// Returns the id of the [`Self::receipt`] event, which is the same at every node.
    pub fn receipt_id(&self) -> GrantId {
        GrantId(NOTICE_RECEIPTS ^ self.at.0.unsigned_abs())
    }
}

impl Replacement {
    /// Returns the original sitting if this is a reserve, and `None` for a resit.
    pub fn reserve_of(&self) -> Option<SittingId> {
        match self {
            Self::Reserve { original } => Some(*original),
            Self::Resit { .. } => None,
        }
    }

    /// Returns the sitting that this one replaces.
    pub fn original(&self) -> SittingId {
        match self {
            Self::Reserve { original } | Self::Resit { original, .. } => *original,
        }
    }

    /// Returns the candidates of a resit, or `None` for a reserve.
    pub fn candidates(&self) -> Option<&BTreeSet<CandidateId>> {
        match self {
            Self::Reserve { .. } => None,
            Self::Resit { candidates, .. } => Some(candidates),
        }
    }
}
