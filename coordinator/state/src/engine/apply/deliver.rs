//! Applies delivered frames. It checks each frame's hash, its node, and that it continues its log; then it merges the
//! records and advances the log's watermark. One command does all of this, so a watermark is never ahead of the merged
//! records.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use protocol::{
    frame::{Frame, FrameError},
    ids::LogId,
    limits::ENTRY_BYTES_MAX,
    time::Instant,
    total::FinalHandIn,
    watermark::{Continuity, Watermark},
    wire::centre::Refusal,
};

use crate::{
    model::{
        alarm::AlarmKind,
        bounds::{FRAMES_PER_COMMAND_MAX, count_within, size},
        effects::{Changes, Delivery, Outcome},
        rejection::Rejection,
    },
    state::State,
    subjects::{cases, deliveries::Activity},
};

#[derive(Clone, Copy)]
pub(super) struct Courier<'a> {
    pub(super) at: Instant,
    pub(super) by: &'a str,
}

impl State {
    pub(super) fn deliver(
        &mut self,
        frames: &[Bytes],
        bringer: Courier<'_>,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("frames in one command", frames.len(), FRAMES_PER_COMMAND_MAX)?;
        size(
            "one command's frames",
            frames.iter().map(Bytes::len).sum(),
            ENTRY_BYTES_MAX,
        )?;
        let mut logs: BTreeMap<LogId, Result<Watermark, Refusal>> = BTreeMap::new();
        let mut damaged = Vec::new();
        for bytes in frames {
            match Frame::parse(bytes.clone()) {
                Ok(frame) => {
                    if !matches!(logs.get(&frame.log()), Some(Err(_))) {
                        let result = self.take(&frame, bringer, changes);
                        logs.insert(frame.log(), result);
                    }
                }
                Err(error @ FrameError::Hash { log, .. }) => {
                    self.alarm(AlarmKind::Damaged, log, error.to_string(), bringer.at, changes);
                    logs.insert(log, Err(Refusal::Damaged(error.to_string())));
                }
                Err(error) => damaged.push(error.to_string()),
            }
        }
        // Write each log's watermark once for all its accepted frames, even if a later frame was refused.
        let advanced: BTreeSet<LogId> = changes.frames.iter().map(Frame::log).collect();
        for log in advanced {
            self.ledger.watermarks.write(changes, &log);
        }
        let logs = logs
            .into_iter()
            .map(|(log, result)| Delivery { log, result })
            .collect();
        Ok(Outcome::Delivered { logs, damaged })
    }

    fn take(
        &mut self,
        frame: &Frame,
        bringer: Courier<'_>,
        changes: &mut Changes,
    ) -> Result<Watermark, Refusal> {
        let log = frame.log();
        self.check_log_allowed(log, bringer, changes)?;
        let watermark = self.ledger.watermark(&log);
        match watermark.continuity(frame) {
            Continuity::Next => Ok(self.advance(frame, bringer, changes)),
            Continuity::Gap { from } => Err(Refusal::Gap(from)),
            Continuity::Held => {
                if self.ledger.holds(frame) {
                    Ok(watermark)
                } else {
                    Err(self.fork(frame, bringer, changes))
                }
            }
            Continuity::Fork => Err(self.fork(frame, bringer, changes)),
        }
    }

    fn check_log_allowed(
        &mut self,
        log: LogId,
        bringer: Courier<'_>,
        changes: &mut Changes,
    ) -> Result<(), Refusal> {
        if !self.registry.nodes.contains(&log.node) {
            let detail = format!(
                "frames of node {} came, which this cluster does not know",
                log.node
            );
            self.alarm(AlarmKind::UnknownNode, log, detail.clone(), bringer.at, changes);
            return Err(Refusal::NotYours(detail));
        }
        let max = self.registry.capacity().logs_per_node;
        if self.ledger.watermarks.contains(&log) || self.logs_of(log.node).count() < max {
            return Ok(());
        }
        Err(Refusal::NotYours(format!(
            "node {} has {max} logs already; find out why it begins new ones",
            log.node
        )))
    }

    fn advance(&mut self, frame: &Frame, bringer: Courier<'_>, changes: &mut Changes) -> Watermark {
        let log = frame.log();
        let (mut indexed, has_cases) = (Vec::new(), self.has_exams());
        let (mut activity, mut times, mut hand_ins) = (Activity::default(), Vec::new(), Vec::new());
        let unreadable = self.ledger.fold(frame, &mut self.attempts, |sequence, record| {
            activity.add(record);
            hand_ins.extend(FinalHandIn::named_by(record).map(|one| (record.attempt, one)));
            if has_cases && cases::is_indexed(record) {
                indexed.push((sequence, record.clone()));
            } else if crate::subjects::differences::changes_time(record) {
                times.push((sequence, record.clone()));
            }
        });
        for (attempt, hand_in) in hand_ins {
            self.note_hand_in(log.node, attempt, hand_in, changes);
        }
        for (sequence, record) in times {
            self.record_grant((log, sequence), &record, changes);
        }
        for (sequence, record) in indexed {
            self.index_record((log, sequence), &record, bringer.at, changes);
        }
        if self.tracks_deliveries() {
            self.note_activity(log.node, activity, changes);
        }
        if unreadable > 0 {
            let detail = format!(
                "{unreadable} records of log {log} from sequence {} cannot be read; they are kept, update the coordinators",
                frame.first()
            );
            self.alarm(AlarmKind::Unreadable, log, detail, bringer.at, changes);
        }
        if self.registry.left.contains(&log.node) {
            let detail = format!(
                "answers of node {} came after it was removed, up to sequence {}. They count; if the machine was in strange hands, look at \
                 them before the results: parikshactl log frames {log}",
                log.node,
                frame.last()
            );
            self.alarm(AlarmKind::AfterRemoval, log, detail, bringer.at, changes);
        }
        self.watch_frame(frame, bringer.at, changes);
        let watermark = Watermark::after(frame);
        self.ledger.watermarks.hold(log, watermark);
        changes.frames.push(frame.clone());
        watermark
    }

    fn fork(&mut self, frame: &Frame, bringer: Courier<'_>, changes: &mut Changes) -> Refusal {
        let log = frame.log();
        self.ledger.keep_fork(frame, bringer.at, bringer.by, changes);
        let detail = format!(
            "another history came for sequence {} of log {log}; it is kept as evidence and was not merged. The node's disk \
             was restored or altered: let it take a new incarnation",
            frame.first()
        );
        self.alarm(AlarmKind::Fork, log, detail, bringer.at, changes);
        Refusal::Fork(frame.first())
    }
}
