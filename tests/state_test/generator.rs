//! The order in which a node's candidates act, and the frames that a node writes for that. Pure.

use std::ops::Range;

use anyhow::Result;
use protocol::{
    choices,
    epoch::Epoch,
    frame::{EncodedRecord, Frame, FrameBuilder},
    ids::{AttemptKey, DeviceTag, LogId, PaperRef, ResponseSeq, SittingId},
    record::{Event, HandedInAnswer, HandedInPart, Record, Submission, SubmittedBy},
    time::{Instant, When},
    watermark::Watermark,
    wire::centre::Counts,
};
use rand::{RngExt, SeedableRng, rngs::SmallRng};

use crate::model::{Answer, Candidate, Model};

pub(crate) const EXAM_MS: i64 = 150 * 60_000;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Sitting {
    pub id: SittingId,
    pub paper: PaperRef,
    /// [`EXAM_MS`] before the run, so that no simulated record lies in the future.
    pub opens: Instant,
}

pub(crate) enum Action {
    Begin,
    Answer(Answer),
    HandIn,
}

/// Interleaves candidates: each action is the next one of somebody drawn at random.
pub(crate) struct Schedule {
    random: SmallRng,
    /// Those who have not handed in, with the number of their actions so far.
    sitting: Vec<(Candidate, u32)>,
    /// The first so many have yet to begin, and are not drawn. Every second action is the start of one of them.
    in_order: usize,
    is_start_next: bool,
}

/// A simulated node's log, made as it is read.
pub(crate) struct Generator {
    pub log: LogId,
    pub head: Watermark,
    pub counts: Counts,
    schedule: Schedule,
    sitting: Sitting,
    answers: u64,
    answers_per_frame: u32,
    /// Records for the next frame, the last first.
    pending: Vec<EncodedRecord>,
}

// === impl Schedule ===

impl Schedule {
    pub(crate) fn new(model: Model, candidates: impl Iterator<Item = u32>) -> Self {
        Self {
            random: SmallRng::seed_from_u64(model.seed),
            sitting: candidates.map(|index| (model.candidate(index), 0)).collect(),
            in_order: 0,
            is_start_next: true,
        }
    }
}

impl Iterator for Schedule {
    type Item = (Candidate, Action);

    fn next(&mut self) -> Option<Self::Item> {
        let drawn = if self.is_start_next && self.in_order > 0 {
            self.in_order -= 1;
            self.in_order
        } else {
            self.random
                .random_range(self.in_order..=self.sitting.len().checked_sub(1)?)
        };
        self.is_start_next = !self.is_start_next;
        let (candidate, done) = self.sitting[drawn];
        self.sitting[drawn].1 += 1;
        let action = if done == 0 {
            Action::Begin
        } else if done <= candidate.answers() {
            Action::Answer(candidate.answer(done))
        } else {
            self.sitting.swap_remove(drawn);
            Action::HandIn
        };
        Some((candidate, action))
    }
}

// === impl Generator ===

impl Generator {
    pub(crate) fn new(model: Model, candidates: Range<u32>, sitting: Sitting, log: LogId) -> Self {
        Self {
            log,
            head: Watermark::default(),
            counts: Counts::default(),
            schedule: Schedule::new(model, candidates.clone()),
            sitting,
            answers: model.answers(candidates),
            answers_per_frame: model.answers_per_frame,
            pending: Vec::new(),
        }
    }

    /// Makes every second action a start, until all have begun. Call it before the first frame.
    pub(crate) fn begin_in_a_rush(&mut self) {
        self.schedule.in_order = self.schedule.sitting.len();
    }

    /// The starts and answers so far.
    pub(crate) fn actions(&self) -> u64 {
        u64::from(self.counts.signed_in) + self.counts.acknowledged
    }

    /// The starts and answers in the first `share` of the log. The whole log has no limit, because hand-ins follow its last answer.
    pub(crate) fn actions_in(&self, share: f64) -> u64 {
        if share < 1.0 {
            (self.answers as f64 * share) as u64
        } else {
            u64::MAX
        }
    }

    /// `None` once everybody has handed in.
    pub(crate) fn next_frame(&mut self) -> Result<Option<Frame>> {
        let mut builder = FrameBuilder::new(self.log, self.head.sequence.next(), self.head.hash);
        for _ in 0..self.schedule.random.random_range(1..2 * self.answers_per_frame) {
            if self.pending.is_empty()
                && let Some((candidate, action)) = self.schedule.next()
            {
                self.record(candidate, &action)?;
            }
            while let Some(record) = self.pending.pop_if(|record| builder.fits(record)) {
                builder.push(&record);
            }
        }
        if builder.is_empty() {
            return Ok(None);
        }
        let frame = builder.finish()?;
        self.head = Watermark::after(&frame);
        Ok(Some(frame))
    }

    fn record(&mut self, candidate: Candidate, action: &Action) -> Result<()> {
        let elapsed_ms = EXAM_MS as u64 * self.counts.acknowledged / (self.answers + 1);
        let at = self.sitting.opens.plus_ms(elapsed_ms as i64);
        let when = When {
            at,
            elapsed_ms,
            error_ms: 12,
        };
        let attempt = AttemptKey {
            sitting: self.sitting.id,
            candidate: candidate.id(),
        };
        let epoch = Epoch {
            number: 1,
            device: DeviceTag(candidate.seed as u32),
        };
        let mut push = |event| {
            EncodedRecord::new(&Record { when, attempt, event }).map(|record| self.pending.insert(0, record))
        };
        match action {
            Action::Begin => {
                push(Event::SignedIn { device: epoch.device })?;
                push(choices::note(&[candidate.elective_name().parse()?].into(), at))?;
                push(Event::Started {
                    epoch,
                    paper: self.sitting.paper,
                    deadline: at.plus_ms(EXAM_MS),
                })?;
                self.counts.signed_in += 1;
                self.counts.open += 1;
            }
            Action::Answer(answer) => {
                push(Event::Answered {
                    item: answer.item,
                    epoch,
                    seq: ResponseSeq(answer.seq),
                    response: answer.response(),
                    marked: false,
                    late: false,
                })?;
                self.counts.acknowledged += 1;
            }
            Action::HandIn => {
                hand_in(candidate, epoch, at).into_iter().try_for_each(push)?;
                self.counts.open -= 1;
                self.counts.submitted += 1;
            }
        }
        Ok(())
    }
}

/// Like a real node, it repeats all answers before the submission.
fn hand_in(candidate: Candidate, epoch: Epoch, at: Instant) -> [Event; 2] {
    let sheet = candidate.sheet();
    let (id, digest) = (u128::from(candidate.seed).to_be_bytes(), sheet.digest());
    let answers = sheet.0.iter().map(|answer| HandedInAnswer {
        item: answer.item,
        epoch,
        seq: ResponseSeq(answer.seq),
        response: answer.response(),
        marked: false,
        late: false,
    });
    [
        Event::HandedIn(HandedInPart {
            submission: id,
            digest,
            at,
            heard: vec![(epoch.device, ResponseSeq(candidate.answers()))],
            answers: answers.collect(),
        }),
        Event::Submitted(Submission {
            id,
            by: SubmittedBy::Candidate,
            digest,
            answered: sheet.answered() as u16,
        }),
    ]
}
