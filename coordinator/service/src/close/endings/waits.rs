//! What stands between an open test and its closing: its batches, and the exam servers that may hold its answers.

use std::collections::{BTreeMap, BTreeSet};

use cluster::clock::Confidence;
use ops_api::close::endings::{TestWait, WaitKind};
use papers::plural;
use protocol::{
    exam::ExamId,
    ids::{NodeId, SittingId},
    time::Instant,
};
use state::{State, Terms};

use super::{
    automatic, patience,
    wording::{moment, wait},
};
use crate::{
    Service, ServiceError, blocking,
    close::closings::conditions::{self, Running},
    exam_day::{board_days, deliveries::Sessions},
    machines::heartbeats,
    verdicts,
};

const TIME_UNCONFIRMED: &str = "Nobody has confirmed the main server's time.";

#[derive(Default)]
pub(super) struct Waits {
    pub(super) all: Vec<TestWait>,
    /// Whether somebody has begun the test, or it was closed before.
    pub(super) was_sat: bool,
    /// The first thing that even a closing by hand must wait for.
    obstacle: Option<String>,
}

impl Waits {
    pub(super) async fn of(service: &Service, exam: ExamId) -> Result<Self, ServiceError> {
        let (worker, sessions) = (service.clone(), heartbeats::all_sessions(service).await);
        let mut found = blocking::run(move || Self::of_batches(&worker, exam)).await?;
        let now = service.now();
        service.centre.read(|state| {
            found.was_sat = automatic::was_sat(state, exam);
            let sittings = state.unclosed_sittings(exam).map(|one| one.id).collect();
            if found.obstacle.is_none()
                && let Err(why) = state.check_close(exam, &sittings, now)
            {
                found.add_obstacle(WaitKind::Other, &state.zone().restate(&why.to_string()));
            }
            found.add_grace(state, exam, now);
            found.add_servers(state, exam, &sessions, now);
            found.all.extend(patience::for_examiner(state, exam));
            if automatic::owner(state, exam).is_some()
                && !found.has(WaitKind::Batch)
                && !found.has(WaitKind::Examiner)
                && !found.has(WaitKind::LateAnswers)
            {
                found
                    .all
                    .extend(patience::for_late_answers(state, exam, service.tests, now));
            }
        });
        if let Err(why) = conditions::require_nodes_after_restore(service).await {
            found.add_obstacle(WaitKind::Other, &why.message);
        }
        if service.clock.confidence() == Confidence::Unconfirmed {
            found.all.push(wait(WaitKind::Other, TIME_UNCONFIRMED));
        }
        Ok(found)
    }

    pub(super) fn has(&self, kind: WaitKind) -> bool {
        self.all.iter().any(|one| one.kind == kind)
    }

    /// Returns why the test cannot be closed by hand, not even without its absentees and missing exam servers.
    pub(super) fn refusal(&self) -> Option<String> {
        let is_early = self.has(WaitKind::Batch) && !self.was_sat && !self.has(WaitKind::ExamServer);
        let early = is_early.then(|| "No exam server has reported yet that anybody has begun it. Try again in a moment, or cancel it if nobody comes.".to_owned());
        self.obstacle.clone().or(early)
    }

    fn add_obstacle(&mut self, kind: WaitKind, text: &str) {
        let found = wait(kind, text);
        self.obstacle.get_or_insert_with(|| found.text.clone());
        self.all.push(found);
    }

    /// Blocks the thread.
    fn of_batches(service: &Service, exam: ExamId) -> Self {
        let (mut found, mut opened, now) = (Self::default(), BTreeSet::<SittingId>::new(), service.now());
        service.centre.read(|state| {
            for sitting in state.unclosed_sittings(exam) {
                let held = state.all_terms(sitting).filter(Terms::takes_place);
                if let Some(opens) = held.map(|terms| terms.opens()).find(|opens| now < *opens) {
                    let text = format!("“{}” opens on {}.", sitting.title, moment(state.zone(), opens));
                    found.add_obstacle(WaitKind::Batch, &text);
                } else {
                    opened.insert(sitting.id);
                }
                let taken = board_days::warning(state, sitting.id, now);
                found.all.extend(taken.map(|why| wait(WaitKind::Other, &why)));
            }
        });
        for sitting in verdicts::all_still_sat(service, &opened).filter(|one| opened.contains(&one.id)) {
            let Running { begun, until, .. } = Running::of(service, &sitting);
            let over = format!(
                "“{}” is over by {} at the latest (with any extra time)",
                sitting.title,
                moment(&service.zone(), until)
            );
            if begun == 0 {
                let text = format!("{over}. Until then its absentees can begin.");
                found.all.push(wait(WaitKind::Batch, &text));
            } else {
                let who = plural::counted(begun, "candidate has", "candidates have");
                let text = format!("{over}, and {who} not handed in.");
                found.add_obstacle(WaitKind::Batch, &text);
            }
        }
        found
    }

    /// Keeps an unsupervised test open while answers after somebody's deadline still count.
    fn add_grace(&mut self, state: &State, exam: ExamId, now: Instant) {
        let all = state
            .unclosed_sittings(exam)
            .filter_map(|one| state.grace_ends(one.id));
        if let Some(until) = all.max().filter(|until| now < *until && self.obstacle.is_none()) {
            let text = format!(
                "Somebody did not hand in before their time ended, and answers that are still on their device count until {}.",
                moment(state.zone(), until)
            );
            self.add_obstacle(WaitKind::LateAnswers, &text);
        }
    }

    /// Adds each node that has not confirmed an opened batch. A connected node confirms only once a batch is over, so
    /// it is left out until then.
    fn add_servers(&mut self, state: &State, exam: ExamId, sessions: &Sessions, now: Instant) {
        let awaited: BTreeMap<NodeId, &str> = automatic::undelivered(state, exam, now)
            .filter_map(|id| Some((id, state.node(id)?.name.as_str())))
            .collect();
        for (id, name) in awaited {
            let (kind, what) = match sessions.get(&id) {
                _ if state.left_at(id).is_some() => (
                    WaitKind::ExamServer,
                    "was removed before it had delivered its answers".to_owned(),
                ),
                Some(one) if heartbeats::is_connected(one, now) => {
                    (WaitKind::Delivery, "is still delivering its answers".to_owned())
                }
                Some(one) => (
                    WaitKind::ExamServer,
                    format!(
                        "may hold answers, and has not been connected since {}",
                        moment(state.zone(), one.last_heard)
                    ),
                ),
                None => (
                    WaitKind::ExamServer,
                    "may hold answers, and is not connected".to_owned(),
                ),
            };
            if kind == WaitKind::ExamServer || !(self.has(WaitKind::Batch) || self.has(WaitKind::LateAnswers))
            {
                self.all.push(wait(kind, &format!("Exam server {name} {what}.")));
            }
        }
    }
}
