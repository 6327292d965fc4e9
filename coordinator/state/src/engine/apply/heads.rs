//! Records the signed heads (latest positions) that nodes report for their logs. A head never moves backwards: such a
//! report raises an alarm, and the stored head remains.

use protocol::{checkpoint::SignedCheckpoint, ids::LogId, time::Instant};

use crate::{
    model::{
        alarm::AlarmKind,
        effects::{Changes, Outcome},
    },
    state::State,
};

impl State {
    /// Stores a newer signed head, or raises an alarm if it contradicts the stored head or the delivered frames. A head
    /// that was signed before the stored one was merely delayed, and is ignored.
    pub(super) fn note_head(
        &mut self,
        signed: &SignedCheckpoint,
        at: Instant,
        changes: &mut Changes,
    ) -> Outcome {
        let said = signed.checkpoint;
        let held = self.evidence.heads.get(&said.log).map(|held| held.checkpoint);
        if held.is_some_and(|held| said.at < held.at || (said.at, said.head) == (held.at, held.head)) {
            return Outcome::Done;
        }
        let contradiction = match held {
            Some(held) if said.head.sequence < held.head.sequence => Some(format!(
                "the node signed sequence {} as the head of log {}, after it had signed {}",
                said.head.sequence, said.log, held.head.sequence
            )),
            Some(held) if said.head.sequence == held.head.sequence && said.head.hash != held.head.hash => {
                Some(format!(
                    "the node signed two different histories of log {} up to sequence {}",
                    said.log, said.head.sequence
                ))
            }
            _ if self.contradicts(&said.log, said.head) => Some(format!(
                "the node signed a head of log {} at sequence {} that is not in the frames it delivered",
                said.log, said.head.sequence
            )),
            _ => None,
        };
        if let Some(what) = contradiction {
            let detail = format!(
                "{what}: its disk was set back or altered, or two machines have its identity; stop the node and keep its disk"
            );
            self.alarm(AlarmKind::HeadWentBack, said.log, detail, at, changes);
        } else if held.is_some() || self.has_room_for_head(said.log) {
            self.evidence.heads.put(changes, said.log, signed.clone());
        }
        Outcome::Done
    }

    fn has_room_for_head(&self, log: LogId) -> bool {
        let heads = self.evidence.heads.iter();
        self.registry.nodes.contains(&log.node)
            && heads.filter(|(held, _)| held.node == log.node).count()
                < self.registry.capacity().logs_per_node
    }
}
