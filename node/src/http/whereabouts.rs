//! After a failed sign-in, asks the centre where the candidate is seated. It asks for every well-formed code, even if
//! the candidate number belongs to this site, so that a refusal's timing does not reveal which numbers exist.

use std::{
    sync::{Mutex, PoisonError},
    time::Duration,
};

use link::Connection;
use protocol::{
    hash::Hash,
    ids::CandidateId,
    wire::{centre::Open, whereabouts::Whereabouts},
};
use tokio::{
    sync::Semaphore,
    time::{Instant, timeout},
};

use crate::uplink::Uplink;

/// The timeout for the centre's answer, which bounds how long a refusal is delayed.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);

/// After a query times out, the centre is not asked again for this long.
const PAUSE: Duration = Duration::from_secs(30);

/// The maximum number of concurrent queries, which leaves room on the link for the streams that carry candidates'
/// answers.
const QUESTIONS_MAX: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Seated {
    /// The code is right, and another site serves the candidate. The text is the URL of a node there, if that is
    /// public.
    Elsewhere(Whereabouts, Option<String>),
    /// The code is wrong, the candidate has no sitting that they can still begin, or this site serves the earliest such
    /// sitting.
    Nowhere,
    /// The centre could not be asked, or did not answer in time.
    Unknown,
}

/// Queries the centre for a candidate's seat, with a concurrency limit and a pause after timeouts.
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

    /// Asks where `candidate` is seated. `code_hash` is the hash of the typed access code, before it is rehashed for a
    /// site. The code itself never leaves the node.
    pub(super) async fn find(&self, candidate: CandidateId, code_hash: Hash) -> Seated {
        let unanswered_at = || self.unanswered_at.lock().unwrap_or_else(PoisonError::into_inner);
        let is_paused = unanswered_at().is_some_and(|at| at.elapsed() < PAUSE);
        let link = self.uplink.linked().filter(|_| !is_paused);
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
    let Some(place) = answer else {
        return Some(Seated::Nowhere);
    };
    // The place is worth telling even if the URL does not arrive.
    let url: Option<Option<String>> = stream.recv_message().await.unwrap_or_default();
    Some(Seated::Elsewhere(place, url.flatten()))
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
        // This coordinator sends no URL after the place.
        coordinator.held(|held| held.whereabouts = Some(Whereabouts::default()));
        assert_eq!(
            finder.find(CandidateId(1), Hash::ZERO).await,
            Seated::Elsewhere(Whereabouts::default(), None)
        );
        coordinator.held(|held| held.ignores_questions = true);
        for _ in 0..3 {
            assert_eq!(finder.find(CandidateId(1), Hash::ZERO).await, Seated::Unknown);
        }
        assert_eq!(coordinator.held(|held| held.questions), 3);
    }
}
