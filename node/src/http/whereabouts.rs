//! Asks the centre where somebody is seated whose sign-in failed here. Every well-formed code is asked about, also that of a number of this
//! site, so that the time of a refusal does not tell which numbers there are.

use std::{
    sync::{Mutex, PoisonError},
    time::Duration,
};

use link::Connection;
use protocol::{
    feed::EXAMS_SINCE,
    hash::Hash,
    ids::CandidateId,
    wire::{centre::Open, whereabouts::Whereabouts},
};
use tokio::{
    sync::Semaphore,
    time::{Instant, timeout},
};

use crate::uplink::Uplink;

/// The longest that a refusal waits.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);

/// After a question without an answer, nobody waits for the line for so long.
const PAUSE: Duration = Duration::from_secs(30);

/// Questions at once. The link's other streams carry answers, and must find room.
const QUESTIONS_MAX: usize = 4;

/// What the centre said.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Seated {
    /// The code is right, and another site serves them.
    Elsewhere(Whereabouts),
    /// The code is wrong, or no sitting of theirs is ahead.
    Nowhere,
    /// It could not be asked, or did not answer in time.
    Unknown,
}

/// Puts the questions, within their bounds.
#[derive(Debug)]
pub(super) struct SeatFinder {
    uplink: Uplink,
    places: Semaphore,
    unanswered_at: Mutex<Option<Instant>>,
}

impl SeatFinder {
    pub(super) fn new(uplink: Uplink) -> Self {
        Self {
            uplink,
            places: Semaphore::new(QUESTIONS_MAX),
            unanswered_at: Mutex::default(),
        }
    }

    /// `code_hash` is the first hash of what was typed: the code itself never leaves the node.
    pub(super) async fn find(&self, candidate: CandidateId, code_hash: Hash) -> Seated {
        let unanswered_at = || self.unanswered_at.lock().unwrap_or_else(PoisonError::into_inner);
        let is_paused = unanswered_at().is_some_and(|at| at.elapsed() < PAUSE);
        let link = self
            .uplink
            .linked()
            .filter(|link| link.protocol_version() >= EXAMS_SINCE && !is_paused);
        let (Some(link), Ok(_place)) = (link, self.places.try_acquire()) else {
            return Seated::Unknown;
        };
        let question = Open::Whereabouts { candidate, code_hash };
        timeout(ANSWER_WITHIN, ask(&link, &question)).await.map_or_else(
            |_| {
                *unanswered_at() = Some(Instant::now());
                Seated::Unknown
            },
            |answer| answer.unwrap_or(Seated::Unknown),
        )
    }
}

async fn ask(link: &Connection, question: &Open) -> Option<Seated> {
    let mut stream = link.open().await.ok()?;
    stream.send_message(question).await.ok()?;
    let answer: Option<Whereabouts> = stream.recv_message().await.ok()??;
    Some(answer.map_or(Seated::Nowhere, Seated::Elsewhere))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use link::PeerName;

    use super::*;
    use crate::testbed::{Cluster, Coordinator, tasks, uplink_to};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_line_that_does_not_answer_is_waited_for_once() {
        let (cluster, tasks) = (Cluster::new(), tasks());
        let coordinator = Coordinator::start(&cluster, 0, Arc::default());
        let uplink = uplink_to(
            &[coordinator.address],
            cluster.endpoint(PeerName::Node(1), 0),
            &tasks,
        );
        uplink.connection().await;
        let finder = SeatFinder::new(uplink);
        assert_eq!(finder.find(CandidateId(1), Hash::ZERO).await, Seated::Nowhere);
        coordinator.held(|held| held.ignores_questions = true);
        for _ in 0..3 {
            assert_eq!(finder.find(CandidateId(1), Hash::ZERO).await, Seated::Unknown);
        }
        assert_eq!(coordinator.held(|held| held.questions), 2);
    }
}
