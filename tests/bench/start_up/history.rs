//! Writes what a stopped node holds after an exam: a whole sitting in its log.

use std::path::Path;

use anyhow::{Result, bail};
use protocol::{
    choices::{self, Electives},
    epoch::Epoch,
    frame::{EncodedRecord, FrameBuilder},
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, ItemNo, LogId, OptionId, PaperId, PaperRef, PaperVersion,
        ResponseSeq, SittingId,
    },
    record::{Event, HandedInAnswer, HandedInPart, Record, Submission, SubmittedBy},
    response::Response,
    time::{Instant, When},
    watermark::Watermark,
};
use rand::{SeedableRng, rngs::StdRng, seq::SliceRandom};
use store::{
    durable::{Batch, Durable},
    frames::{FrameLog, OpenOutcome},
};

use crate::{backlog::Written, fixture::NUMBER_FIRST};

const AT: Instant = Instant(1_790_000_000_000);
const EPOCH: Epoch = Epoch {
    number: 1,
    device: DeviceTag(0x1234_5678),
};
const COMMIT_BYTES: usize = 1024 * 1024;

/// Everybody starts, answers each item once in turn with the others, and hands in.
pub(super) struct WholeSitting {
    pub(super) id: SittingId,
    pub(super) candidates: u32,
    pub(super) items: u16,
    pub(super) records_per_frame: usize,
    pub(super) seed: u64,
}

impl WholeSitting {
    /// Appends it to the log, many frames in one commit.
    pub(super) fn write(&self, data: &Path, log: LogId) -> Result<Written> {
        let directory = data.join(format!("answers/{:016x}", log.incarnation.0));
        let settings = store::Settings::default();
        let end = match FrameLog::open(&directory, Some(log), &settings, &mut |_| {}, &mut |_| {})? {
            OpenOutcome::Opened { head, .. } => head,
            OpenOutcome::Doubt { reason } => bail!("the node's log is in doubt: {reason}"),
        };
        let rows = Durable::open(&directory.join("sled"), &settings)?;
        let (mut batch, mut written) = (
            Batch::default(),
            Written {
                frame_bytes: 0,
                frames: 0,
                end,
            },
        );
        for event in self.events()? {
            let encode = |number| {
                EncodedRecord::new(&Record {
                    when: When {
                        at: AT,
                        elapsed_ms: 1_000_000,
                        error_ms: 12,
                    },
                    attempt: AttemptKey {
                        sitting: self.id,
                        candidate: CandidateId(NUMBER_FIRST + number),
                    },
                    event: event.clone(),
                })
            };
            let records: Vec<_> = (0..self.candidates).map(encode).collect::<Result<_, _>>()?;
            let mut records = records.iter().peekable();
            while records.peek().is_some() {
                let mut builder = FrameBuilder::new(log, written.end.sequence.next(), written.end.hash);
                for _ in 0..self.records_per_frame {
                    if let Some(record) = records.next_if(|record| builder.fits(record)) {
                        builder.push(record);
                    }
                }
                let frame = builder.finish()?;
                written.frame_bytes += frame.bytes().len() as u64;
                written.frames += 1;
                written.end = Watermark::after(&frame);
                batch.put(&frame.first().0.to_be_bytes(), frame.bytes());
                if batch.bytes() >= COMMIT_BYTES {
                    rows.commit(std::mem::take(&mut batch))?;
                }
            }
        }
        rows.commit(batch)?;
        Ok(written)
    }

    /// What each candidate does.
    fn events(&self) -> Result<Vec<Event>> {
        let paper = PaperRef {
            paper: PaperId(1),
            version: PaperVersion(1),
        };
        let mut events = vec![
            Event::SignedIn { device: EPOCH.device },
            Event::Started {
                epoch: EPOCH,
                paper,
                deadline: AT.plus_ms(9_000_000),
            },
            choices::note(&electives()?, AT),
        ];
        let mut order: Vec<ItemNo> = (1..=self.items).map(ItemNo).collect();
        order.shuffle(&mut StdRng::seed_from_u64(self.seed));
        let mut answers = Vec::new();
        for (seq, item) in (1..).map(ResponseSeq).zip(order) {
            let (epoch, response, marked, late) = (EPOCH, Some(Response::Choice(OptionId(2))), false, false);
            answers.push(HandedInAnswer {
                item,
                epoch,
                seq,
                response: response.clone(),
                marked,
                late,
            });
            events.push(Event::Answered {
                item,
                epoch,
                seq,
                response,
                marked,
                late,
            });
        }
        answers.sort_by_key(|answer| answer.item);
        let (id, digest) = ([1; 16], Hash::ZERO);
        let heard = vec![(EPOCH.device, ResponseSeq(self.items.into()))];
        events.push(Event::HandedIn(HandedInPart {
            submission: id,
            digest,
            at: AT,
            heard,
            answers,
        }));
        events.push(Event::Submitted(Submission {
            id,
            by: SubmittedBy::Candidate,
            digest,
            answered: self.items,
        }));
        Ok(events)
    }
}

fn electives() -> Result<Electives> {
    Ok([
        "lang1-marathi".parse()?,
        "lang2-english".parse()?,
        "science".parse()?,
    ]
    .into())
}
