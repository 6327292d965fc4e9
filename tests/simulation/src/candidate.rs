//! A candidate with one browser, sometimes two: answers items, sends what was not acknowledged again, goes to the other
//! node when one is silent, moves to another device, hands in. Remembers every word it was told.

use node::{
    attempts::rules::{AnswerRefusal, AnswerRequest, Elsewhere, Sender, Verdict},
    attempts::state::RecordPosition,
    log::Durability,
};
use protocol::{
    digest,
    epoch::{Epoch, Stays},
    hash::Hash,
    ids::{DeviceTag, ItemNo, OptionId, ResponseSeq},
    record::SubmissionId,
    response::Response,
    time::Instant,
    token::AttemptClaim,
};
use rand::RngExt;
use std::collections::{BTreeMap, BTreeSet};

use super::{
    event::{Event, Party, Reply, ReplyKind, Request, RequestKind, Saved},
    exam,
    step::Step,
};

/// A browser waits so long for an answer.
const PATIENCE_MS: u64 = 1_500;
/// Answers in one request.
const ANSWERS_MAX: usize = 5;

/// A simulated candidate, with their browsers and all that was acknowledged to them.
pub struct Candidate {
    pub number: usize,
    pub browsers: Vec<Browser>,
    /// Everything that was acknowledged with a record.
    pub told: Vec<Acknowledged>,
    /// Everything that any browser ever sent.
    pub sent: BTreeSet<(Epoch, ItemNo, ResponseSeq, Option<Response>, bool)>,
    /// Submissions that were acknowledged.
    pub handed_in: Vec<(SubmissionId, RecordPosition, Durability, usize)>,
    requests: u64,
}

/// An answer as it was acknowledged.
#[derive(Debug, Clone)]
pub struct Acknowledged {
    pub epoch: Epoch,
    pub answer: AnswerRequest,
    pub is_late: bool,
    pub place: RecordPosition,
    pub durability: Durability,
    /// The node that said it: a promise of its disk alone may be lost with that disk.
    pub by: usize,
}

/// One device of a candidate, with what it still has to send.
pub struct Browser {
    pub device: DeviceTag,
    node: usize,
    epoch: Option<Epoch>,
    /// Whether the node in use has been asked for the attempt.
    is_started: bool,
    deadline: Instant,
    /// How much of it people granted, as the node in use said.
    pub granted_ms: [u32; 3],
    /// The stays that nodes know of, as its token says.
    stays: Stays,
    seq: u32,
    outbox: BTreeMap<ItemNo, AnswerRequest>,
    /// What came after the time, and is told again when there is more of it.
    late: BTreeMap<ItemNo, AnswerRequest>,
    given: BTreeMap<ItemNo, Response>,
    under_way: Option<(u64, u64)>,
    elsewhere: Elsewhere,
    submission: Option<(SubmissionId, Hash)>,
    is_done: bool,
}

impl Candidate {
    /// A candidate before the exam.
    pub fn new(number: usize, step: &mut Step<'_>) -> Self {
        let node = number % 2;
        Self {
            number,
            browsers: vec![Browser::new(node, Elsewhere::Refuse, step)],
            told: Vec::new(),
            sent: BTreeSet::new(),
            handed_in: Vec::new(),
            requests: 0,
        }
    }

    /// Whether nothing is to be sent any more.
    pub fn is_quiet(&self) -> bool {
        let quiet = |browser: &Browser| {
            browser.is_done || (browser.outbox.is_empty() && browser.submission.is_none())
        };
        self.browsers.iter().all(quiet)
    }

    /// Looks at the screen. `is_calm`: the storm is over, nothing new is begun.
    pub fn act(&mut self, is_calm: bool, step: &mut Step<'_>) {
        let ms = step.between(150, 900);
        step.after(ms, Event::Candidate(self.number));
        if !is_calm && self.browsers.len() < 3 && step.one_in(150) {
            let node = step.rng.random_range(0..2);
            self.browsers.push(Browser::new(node, Elsewhere::Move, step));
        }
        for index in 0..self.browsers.len() {
            let is_newest = index + 1 == self.browsers.len();
            let browser = &mut self.browsers[index];
            if let Some(kind) = browser.kind(is_calm, is_newest, step) {
                if let RequestKind::Save { sender, answers } = &kind {
                    for answer in answers {
                        let AnswerRequest {
                            item,
                            seq,
                            response,
                            marked,
                            epoch: told,
                        } = answer.clone();
                        let epoch = told.unwrap_or(sender.epoch);
                        self.sent.insert((epoch, item, seq, response, marked));
                    }
                }
                self.requests += 1;
                let browser = &mut self.browsers[index];
                browser.under_way = Some((self.requests, step.now_ms));
                let (node, candidate) = (browser.node, self.number);
                let request = Request {
                    candidate,
                    number: self.requests,
                    device: browser.device,
                    kind,
                };
                step.send(
                    Party::Candidate(candidate),
                    Party::Node(node),
                    Event::Request { node, request },
                );
            }
        }
    }

    /// Hears an answer. Also one that comes late or twice was said.
    pub fn receive(&mut self, reply: Reply, step: &mut Step<'_>) {
        let Some(browser) = self
            .browsers
            .iter_mut()
            .find(|browser| browser.device == reply.device)
        else {
            return;
        };
        if browser
            .under_way
            .is_some_and(|(number, _)| number == reply.number)
        {
            browser.under_way = None;
        }
        match reply.told {
            ReplyKind::Started {
                epoch,
                deadline,
                granted_ms,
                next_seq,
                stays,
            } => {
                if epoch.device == browser.device {
                    let own = Stays::of(browser.epoch);
                    browser.stays = std::mem::take(&mut browser.stays).with(&own).with(&stays);
                    browser.epoch = Some(epoch.max(browser.epoch.unwrap_or(epoch)));
                    browser.is_started = true;
                    browser.has_until(deadline, granted_ms);
                    browser.seq = browser.seq.max(next_seq.0);
                } else {
                    // Another device holds it, or handed it in.
                    browser.is_done = true;
                }
            }
            ReplyKind::NotStarted { is_elsewhere } => {
                browser.is_done |= is_elsewhere;
                browser.is_started = false;
            }
            ReplyKind::Saved {
                epoch,
                durability,
                answers,
                is_epoch_current: _,
            } => {
                for saved in answers {
                    let epoch = saved.answer.epoch.unwrap_or(epoch);
                    browser.acknowledged(epoch, &saved.answer, &saved.verdict, step);
                    self.told
                        .extend(acknowledged(saved, epoch, durability, reply.node, step));
                }
            }
            ReplyKind::HandedIn {
                id,
                place,
                durability,
            } => {
                browser.is_done = true;
                step.tally.submitted += 1;
                match place {
                    Some(place) => self.handed_in.push((id, place, durability, reply.node)),
                    None => step.wrong("a submission was acknowledged that lies nowhere".to_owned()),
                }
            }
            ReplyKind::Over => browser.is_done = true,
            ReplyKind::DigestDiffers { expected } => {
                if let Some((_, digest)) = &mut browser.submission {
                    *digest = expected;
                }
            }
            ReplyKind::Busy => {}
        }
    }
}

/// What is promised by an answer's verdict, if anything lies anywhere for it.
fn acknowledged(
    saved: Saved,
    epoch: Epoch,
    durability: Durability,
    by: usize,
    step: &mut Step<'_>,
) -> Option<Acknowledged> {
    let (is_late, durability) = match saved.verdict {
        Verdict::Save { late } => (late, durability),
        // A repeat's place may be another node's log, of which this one cannot vouch.
        Verdict::AlreadySaved { late, .. } => (late, Durability::Node),
        Verdict::Superseded | Verdict::Refused(_) => return None,
    };
    let place = saved.place?;
    step.tally.acknowledged += 1;
    step.tally.district += u64::from(durability == Durability::District);
    Some(Acknowledged {
        epoch,
        answer: saved.answer,
        is_late,
        place,
        durability,
        by,
    })
}

impl Browser {
    fn new(node: usize, elsewhere: Elsewhere, step: &mut Step<'_>) -> Self {
        Self {
            device: DeviceTag(step.rng.random()),
            node,
            epoch: None,
            is_started: false,
            deadline: Instant(0),
            granted_ms: [0; 3],
            stays: Stays::default(),
            seq: 1,
            outbox: BTreeMap::new(),
            late: BTreeMap::new(),
            given: BTreeMap::new(),
            under_way: None,
            elsewhere,
            submission: None,
            is_done: false,
        }
    }

    /// Where that is more time than before, what came late is told again.
    fn has_until(&mut self, deadline: Instant, granted_ms: [u32; 3]) {
        if deadline > self.deadline {
            for (item, answer) in std::mem::take(&mut self.late) {
                self.outbox.entry(item).or_insert(answer);
            }
        }
        (self.deadline, self.granted_ms) = (deadline, granted_ms);
    }

    fn acknowledged(&mut self, epoch: Epoch, answer: &AnswerRequest, verdict: &Verdict, step: &mut Step<'_>) {
        if let Verdict::Refused(why) = verdict
            && *why != AnswerRefusal::Overtaken
        {
            step.wrong(format!("an honest answer was refused: {why}"));
        }
        if self.outbox.get(&answer.item) == Some(answer) {
            self.outbox.remove(&answer.item);
            if let Verdict::Save { late: true } | Verdict::AlreadySaved { late: true, .. } = verdict {
                let epoch = Some(epoch);
                self.late.insert(
                    answer.item,
                    AnswerRequest {
                        epoch,
                        ..answer.clone()
                    },
                );
            }
        }
    }

    fn kind(&mut self, is_calm: bool, is_newest: bool, step: &mut Step<'_>) -> Option<RequestKind> {
        if self.is_done {
            return None;
        }
        if let Some((_, since_ms)) = self.under_way {
            if step.now_ms < since_ms + PATIENCE_MS {
                return None;
            }
            self.under_way = None;
            if step.one_in(2) {
                self.go_to_other_node();
            }
        } else if !is_calm && step.one_in(200) {
            self.go_to_other_node();
        }
        let Some(epoch) = self.epoch.filter(|_| self.is_started) else {
            let is_needed = !is_calm || !self.outbox.is_empty() || self.submission.is_some();
            return is_needed.then_some(self.start());
        };
        if !is_calm && is_newest && self.submission.is_none() {
            if step.one_in(60) {
                let given = self.given.iter().map(|(item, response)| (*item, response));
                self.submission = Some((step.rng.random(), digest::of_responses(given)));
            } else {
                self.think(step);
            }
        }
        if !self.outbox.is_empty() {
            let answers = self.outbox.values().take(ANSWERS_MAX).cloned().collect();
            let sender = Sender {
                epoch,
                deadline: self.deadline,
                stays: self.stays.clone(),
                replaced_in: None,
                is_unsupervised: false,
            };
            return Some(RequestKind::Save { sender, answers });
        }
        self.submission
            .map(|(id, digest)| RequestKind::Submit { id, digest, epoch })
    }

    /// A start, with what proves the stay that the browser is in.
    fn start(&self) -> RequestKind {
        let stay = self.epoch.map(|epoch| AttemptClaim {
            sitting: exam::sitting().id,
            epoch,
            deadline: self.deadline,
            extra_time_ms: self.granted_ms[0],
            entitled_ms: 0,
            board_ms: self.granted_ms[1],
            late_start_ms: self.granted_ms[2],
            electives: None,
        });
        RequestKind::Start {
            elsewhere: self.elsewhere,
            stay,
        }
    }

    /// The other node must be asked to take the attempt over; what was not acknowledged is sent there again.
    fn go_to_other_node(&mut self) {
        self.node = 1 - self.node;
        self.is_started = false;
    }

    fn think(&mut self, step: &mut Step<'_>) {
        for _ in 0..step.between(1, 4) {
            let item = ItemNo(step.rng.random_range(1..=exam::ITEMS));
            let option = step.rng.random_range(0..=exam::OPTIONS);
            let response = (option > 0).then_some(Response::Choice(OptionId(option)));
            match &response {
                Some(response) => self.given.insert(item, response.clone()),
                None => self.given.remove(&item),
            };
            let seq = ResponseSeq(self.seq);
            self.seq += 1;
            let marked = step.one_in(10);
            self.outbox.insert(
                item,
                AnswerRequest {
                    item,
                    seq,
                    response,
                    marked,
                    epoch: None,
                },
            );
        }
    }
}
