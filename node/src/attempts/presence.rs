//! Tracks when a candidate's page last made a request, and which devices are waiting for the invigilator. This state is
//! kept in memory and shared with the site's other nodes ([`crate::peers::presence`]). Only a long silence is logged.
//! No answer and no deadline depends on it. Pure.

use protocol::{
    hall::{Act, Entry, EntryId},
    ids::{DeviceTag, NodeId},
    record::{Event, SubmittedBy},
    time::Instant,
    wire::peer::Sighting,
};

use super::state::AttemptState;

/// How long a page may make no request before it counts as silent. A page sends a heartbeat every 20 seconds, and the
/// other node learns of it within 2.
pub const SILENT_AFTER_MS: i64 = 25_000;
/// The shortest silence that is logged. A page can take up to half this time just to fail over to another node.
const RECORDED_FROM_MS: i64 = 60_000;
/// How long a device counts as waiting after its last request. A waiting page retries every 6 to 8 seconds.
const WAITING_MS: i64 = 20_000;
/// The maximum number of waiting devices that are remembered for one attempt. The most recent ones are kept.
const WAITING_MAX: usize = 64;

/// When one attempt's page was last heard from, and which other devices are waiting for the attempt.
#[derive(Debug, Default)]
pub struct Presence {
    /// The merged observations of this node and its peers.
    pub sighting: Sighting,
    /// When a request to this node last updated `sighting`.
    pub changed: Option<Instant>,
    /// Whether the page's latest request came to this node.
    is_own: bool,
    /// The last finished period in which the page made no request.
    ended: Option<Silence>,
}

#[derive(Debug, Clone, Copy)]
struct Silence {
    from: Instant,
    to: Instant,
    /// Whether the page's last request before the silence came to this node.
    is_own: bool,
}

impl Presence {
    /// Records a request from the page that holds the attempt. `unsent` is set only by heartbeats. `stopped` is when
    /// this node last ran before its current start, so that a power cut counts as a silence.
    pub fn hear(&mut self, now: Instant, unsent: Option<u16>, stopped: Option<Instant>) {
        let before = self.sighting.heard.replace(now).or(stopped);
        if let Some(from) = before.filter(|from| now.since_ms(*from) >= RECORDED_FROM_MS) {
            self.ended = Some(Silence {
                from,
                to: now,
                is_own: self.is_own,
            });
        }
        self.sighting.unsent = unsent.or(self.sighting.unsent);
        (self.changed, self.is_own) = (Some(now), true);
    }

    /// Records that `device` asked for the attempt and was refused, so it is waiting for the invigilator.
    pub fn wait(&mut self, device: DeviceTag, now: Instant) {
        self.note_waiting(device, now);
        self.changed = Some(now);
    }

    fn note_waiting(&mut self, device: DeviceTag, at: Instant) {
        let waiting = &mut self.sighting.waiting;
        waiting
            .retain(|(known, asked)| (*known != device || *asked > at) && at.since_ms(*asked) < WAITING_MS);
        if waiting.iter().all(|(known, _)| *known != device) {
            waiting.insert(0, (device, at));
            waiting.truncate(WAITING_MAX);
        }
    }

    /// Returns the devices that are currently waiting to take over the attempt from another device.
    pub fn waiting(&self, state: &AttemptState, now: Instant) -> Vec<DeviceTag> {
        self.refused(now)
            .filter(|device| state.is_at_another(*device))
            .collect()
    }

    /// Returns the devices that were refused within the last `WAITING_MS`, even if the attempt has not begun.
    pub fn refused(&self, now: Instant) -> impl Iterator<Item = DeviceTag> {
        let all = self.sighting.waiting.iter();
        all.filter_map(move |(device, asked)| (now.since_ms(*asked) < WAITING_MS).then_some(*device))
    }

    /// Merges a peer's observations.
    pub fn join(&mut self, theirs: &Sighting) {
        if let Some((silence, heard)) = self.ended.as_mut().zip(theirs.heard)
            && (silence.from..silence.to).contains(&heard)
        {
            silence.from = heard;
        }
        if theirs.heard > self.sighting.heard {
            self.sighting.heard = theirs.heard;
            self.sighting.unsent = theirs.unsent.or(self.sighting.unsent);
            self.is_own = false;
        }
        for (device, asked) in &theirs.waiting {
            self.note_waiting(*device, *asked);
        }
    }

    /// Returns the event for a finished silence that is not yet in the log, if there is one.
    ///
    /// All peers have reported their observations up to `peers_heard`. A silence that ends later is deferred, because
    /// the page may have been using a peer. It is not deferred if the page's last request before it came to this node.
    /// A silence that lasted until the exam's end is logged only by the node that serves the attempt.
    pub fn due(&self, state: &AttemptState, own: NodeId, peers_heard: Instant) -> Option<Event> {
        let submitted = state
            .merged
            .submission()
            .filter(|one| one.submission.by != SubmittedBy::Candidate && state.node() == Some(own));
        let to_the_end = submitted.zip(self.sighting.heard).map(|(one, from)| Silence {
            from,
            to: one.at,
            is_own: false,
        });
        let mut unrecorded = self
            .ended
            .into_iter()
            .chain(to_the_end)
            .filter_map(|silence| self.unrecorded(state, silence));
        let Silence { from, to, .. } =
            unrecorded.find(|silence| silence.is_own || peers_heard >= silence.to)?;
        Some(
            Entry {
                at: to,
                by: String::new(),
                act: Act::Silence { from },
            }
            .event(id_of(to)),
        )
    }

    /// Returns the length of a finished silence that is not logged yet, or 0 if there is none. For example, a peer may
    /// not have confirmed it. The invigilator can judge whether it was real.
    pub fn unconfirmed_ms(&self, state: &AttemptState) -> i64 {
        self.ended
            .and_then(|silence| self.unrecorded(state, silence))
            .map_or(0, |silence| silence.to.since_ms(silence.from))
    }

    /// Returns the part of `silence` that falls within the exam, if that part is long enough to log and is not logged
    /// yet.
    fn unrecorded(&self, state: &AttemptState, silence: Silence) -> Option<Silence> {
        // Ignore a client that sends no heartbeats: it is silent whenever its candidate is thinking.
        self.sighting.unsent?;
        let merged = &state.merged;
        let to = merged
            .submission()
            .map_or(silence.to, |one| one.at.min(silence.to))
            .min(merged.deadline()?);
        let is_long = |from: &Instant| to.since_ms(*from) >= RECORDED_FROM_MS;
        let from = Some(silence.from.max(merged.started?.at))
            .max(merged.reopened_until())
            .filter(is_long)
            .filter(|_| !state.has_entry(id_of(to)))?;
        // The silence starts no earlier than the last answer before its end. This node may have been down while the
        // page was still using the other node.
        let from = state
            .items
            .latest_times()
            .filter(|at| *at < to)
            .chain([from])
            .max()
            .filter(is_long)?;
        Some(Silence { from, to, ..silence })
    }
}

fn id_of(end: Instant) -> EntryId {
    EntryId::derived(&end.0.to_be_bytes())
}

#[cfg(test)]
mod tests {
    use protocol::{ids::AttemptKey, merge::Start};

    use super::*;

    fn at(seconds: i64) -> Instant {
        Instant(seconds * 1000)
    }

    /// Returns the silence that is due to be logged, in an exam that runs from second 100 to second 1,000.
    fn due(presence: &Presence, peers_heard: i64) -> Option<(i64, i64)> {
        let mut state = AttemptState::new(AttemptKey::OF_NO_CANDIDATE);
        state.merged.started = Some(Start {
            at: at(100),
            deadline: at(1_000),
            paper: "1v1".parse().unwrap(),
        });
        let Event::Incident { id, note } = presence.due(&state, NodeId(1), at(peers_heard))? else {
            unreachable!()
        };
        let (
            _,
            Entry {
                at: to,
                act: Act::Silence { from },
                ..
            },
        ) = Entry::parse(id, &note).unwrap()
        else {
            unreachable!()
        };
        state.merged.incidents.insert(id, note);
        assert_eq!(
            presence.due(&state, NodeId(1), at(peers_heard)),
            None,
            "it is recorded once"
        );
        Some((from.0 / 1000, to.0 / 1000))
    }

    #[test]
    fn of_too_many_waiting_devices_the_last_are_kept_each_once() {
        let mut presence = Presence::default();
        for device in (0..100).chain([99]) {
            presence.wait(DeviceTag(device), at(0));
        }
        let last: Vec<_> = (0..100)
            .rev()
            .take(WAITING_MAX)
            .map(|device| (DeviceTag(device), at(0)))
            .collect();
        assert_eq!(presence.sighting.waiting, last);
        presence.wait(DeviceTag(7), Instant(WAITING_MS));
        assert_eq!(presence.sighting.waiting, [(DeviceTag(7), Instant(WAITING_MS))]);
    }

    #[test]
    fn a_minute_of_silence_within_the_exam_is_recorded_of_a_page_that_sends_heartbeats() {
        let mut presence = Presence::default();
        for (second, unsent, expected) in [
            (100, None, None),
            (159, None, None),
            (300, None, None),
            (301, Some(0), Some((159, 300))),
            (2_000, None, Some((301, 1_000))),
        ] {
            presence.hear(at(second), unsent, Some(at(0)));
            assert_eq!(due(&presence, 0), expected, "{second}");
        }
    }

    #[test]
    fn the_time_that_a_node_was_off_is_a_silence_unless_the_other_node_heard_the_page() {
        let mut presence = Presence::default();
        presence.hear(at(600), Some(0), Some(at(200)));
        assert_eq!(due(&presence, 0), None, "the other node has not told yet");
        assert_eq!(due(&presence, 601), Some((200, 600)));
        presence.join(&Sighting {
            heard: Some(at(590)),
            ..Sighting::default()
        });
        assert_eq!(due(&presence, 601), None);
    }
}
