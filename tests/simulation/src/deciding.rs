//! What a node decides about a request by the real rules, and what it then tells the candidate.

use node::{
    attempts::{
        rules::{
            Decision, ReleaseState, StartRefusal, StartRequest, SubmitOutcome, SubmitRefusal, SubmitRequest,
            Verdict, decide_answers, decide_start, decide_submit,
        },
        state::RecordPosition,
    },
    log::Durability,
};
use protocol::{
    amendment::BoardTime,
    epoch::Stays,
    ids::{AttemptKey, NodeId, Sequence},
    record::Event as RecordEvent,
};
use store::frames::FrameStore;

use super::{
    event::{ReplyKind, Request, RequestKind, Saved},
    exam::{self, GRANTS, key_of},
    node::Live,
};

/// Records to make and, for a save, what becomes of each answer; or what to say at once.
type Decided = Result<(Vec<RecordEvent>, Option<Decision>), ReplyKind>;

impl Live {
    /// Decides by the rules.
    pub fn decide(
        &mut self,
        node: NodeId,
        key: AttemptKey,
        request: &Request,
        board: BoardTime,
        now_ms: u64,
    ) -> Decided {
        let now = self.now(now_ms);
        let slot = self.book.slot(key);
        slot.read(|held| match &request.kind {
            RequestKind::Start { elsewhere, stay } => {
                let sitting = exam::amended(board);
                let start = StartRequest {
                    sitting: &sitting,
                    electives: None,
                    board,
                    extra_permille: 0,
                    device: request.device,
                    node,
                    elsewhere: *elsewhere,
                    release: ReleaseState::Released,
                    stay: *stay,
                    has_new_code: false,
                };
                let mut events = decide_start(held, start, now).map_err(|refusal| ReplyKind::NotStarted {
                    is_elsewhere: refusal == StartRefusal::OpenElsewhere,
                })?;
                if held.merged.signed_in.is_none() && !events.is_empty() {
                    let device = request.device;
                    events.insert(0, RecordEvent::SignedIn { device });
                }
                Ok((events, None))
            }
            RequestKind::Save { sender, answers } => {
                let decision = decide_answers(held, exam::outline(), sender, answers, now);
                Ok((decision.events.clone(), Some(decision)))
            }
            RequestKind::Submit { id, digest, epoch } => {
                let submit = SubmitRequest {
                    id: *id,
                    digest: *digest,
                    epoch: *epoch,
                };
                match decide_submit(held, submit, now) {
                    Ok(SubmitOutcome::Record(events)) => Ok((events, None)),
                    Ok(SubmitOutcome::Repeated | SubmitOutcome::Already) => Ok((Vec::new(), None)),
                    Err(SubmitRefusal::DigestDiffers { expected }) => {
                        Err(ReplyKind::DigestDiffers { expected })
                    }
                    Err(SubmitRefusal::NotStarted) => Err(ReplyKind::NotStarted { is_elsewhere: false }),
                    Err(SubmitRefusal::OpenElsewhere) => Err(ReplyKind::NotStarted { is_elsewhere: true }),
                }
            }
        })
    }

    /// What a candidate is told of what was decided, with where its records lie.
    pub fn told(
        &self,
        request: &Request,
        decision: Option<&Decision>,
        first: Option<Sequence>,
        durability: Durability,
    ) -> ReplyKind {
        let slot = self.book.slot(key_of(request.candidate));
        match (&request.kind, decision) {
            (RequestKind::Save { .. }, Some(Decision { refusal: Some(_), .. })) => ReplyKind::Over,
            (RequestKind::Save { sender, answers }, Some(decision)) => {
                let mut next = first;
                let log = self.own.id();
                let answers = decision.verdicts.iter().zip(answers).map(|(verdict, answer)| {
                    let place = match verdict {
                        Verdict::Save { .. } => next.map(|sequence| {
                            next = Some(sequence.next());
                            RecordPosition { log, sequence }
                        }),
                        Verdict::AlreadySaved { place, .. } => *place,
                        Verdict::Superseded | Verdict::Refused(_) => None,
                    };
                    Saved {
                        answer: answer.clone(),
                        verdict: verdict.clone(),
                        place,
                    }
                });
                ReplyKind::Saved {
                    epoch: sender.epoch,
                    durability,
                    answers: answers.collect(),
                    is_epoch_current: decision.is_epoch_current,
                }
            }
            (RequestKind::Submit { id, .. }, _) => slot.read(|held| {
                let current = held.merged.submission().map(|current| current.submission.id);
                let id = current.unwrap_or(*id);
                let own = held.own_place_of(&id, self.own.id().node);
                let any = held
                    .submissions
                    .iter()
                    .find(|one| one.id == id)
                    .map(|one| one.place);
                let first = first.map(|sequence| RecordPosition {
                    log: self.own.id(),
                    sequence,
                });
                ReplyKind::HandedIn {
                    id,
                    place: own.or(first).or(any),
                    durability,
                }
            }),
            (RequestKind::Start { .. } | RequestKind::Save { .. }, _) => {
                slot.read(|held| match (held.merged.epoch(), held.merged.deadline()) {
                    (Some(epoch), Some(deadline)) => ReplyKind::Started {
                        epoch,
                        deadline,
                        granted_ms: GRANTS.map(|id| held.merged.granted_ms(id)),
                        next_seq: held.next_seq(),
                        stays: Stays::of(held.merged.epochs.iter().copied()),
                    },
                    _ => ReplyKind::NotStarted { is_elsewhere: false },
                })
            }
        }
    }
}
