//! An exam at level 10 whose commands and records have chosen times. Venue A has the nodes 3 and 4, and venue B the node 5.

use super::*;
use crate::deliveries::{DeliveryCommand, Shortfall};

pub(super) const OPENS: i64 = HOUR;
pub(super) const CLOSES: i64 = 2 * HOUR;

pub(super) struct Stage {
    pub(super) world: World,
    pub(super) now: i64,
    logs: BTreeMap<u32, Vec<Vec<Record>>>,
}

pub(super) fn deliveries(command: DeliveryCommand) -> Command {
    Command::Subject(SubjectCommand::Deliveries(command))
}

pub(super) fn start(deadline: i64) -> Event {
    Event::Started {
        epoch: Epoch::first(DeviceTag(9)),
        paper: PAPER,
        deadline: Instant(deadline),
    }
}

pub(super) fn hand_in() -> Event {
    submitted(1, Hash::ZERO).event
}

impl Stage {
    /// Candidates 11 and 13 are seated at A, and 12 at B.
    pub(super) fn new() -> Self {
        let mut stage = Self::before_the_upgrade();
        stage.apply(Command::FinishUpgrade { level: 10 });
        stage
    }

    pub(super) fn before_the_upgrade() -> Self {
        let mut world = world(1);
        world.apply(seat(13, "A"));
        world.apply(invite("A", &["a-1", "a-2"]));
        world.apply(invite("B", &["b-1"]));
        for (node, name) in [(3, "a-1"), (4, "a-2"), (5, "b-1")] {
            world.apply(join(node, name, &format!("10.0.0.{node}")));
        }
        Self {
            world,
            now: 20_000,
            logs: BTreeMap::new(),
        }
    }

    pub(super) fn state(&self) -> &State {
        &self.world.state
    }

    pub(super) fn sitting(&self) -> &protocol::sitting::Sitting {
        self.state().sitting(EXAM_SITTING).unwrap()
    }

    pub(super) fn try_apply(&mut self, command: Command) -> Result<Outcome, Rejection> {
        self.world.try_apply_at(Instant(self.now), command).outcome
    }

    pub(super) fn apply(&mut self, command: Command) {
        self.try_apply(command).unwrap();
    }

    /// Delivers one record that a node made at that time.
    pub(super) fn deliver(&mut self, node: u32, (who, at): (u32, i64), event: Event) {
        let mut record = record(who, at, event);
        record.attempt.sitting = EXAM_SITTING;
        let own = self.logs.entry(node).or_default();
        own.push(vec![record]);
        let frames = vec![chain(log(node), own).pop().unwrap().bytes().clone()];
        self.apply(Command::Frames { frames });
    }

    /// These nodes say that the centre has all that they recorded until then.
    pub(super) fn report(&mut self, nodes: &[u32], at: i64) {
        let said = |node: NodeId| nodes.contains(&node.0).then_some(Instant(at));
        let due = self.state().due_confirmations(self.sitting(), said);
        self.apply(deliveries(DeliveryCommand::Confirm(EXAM_SITTING, due)));
    }

    pub(super) fn shortfalls(&self) -> Vec<Shortfall<'_>> {
        self.state().shortfalls(self.sitting(), |_| true)
    }

    /// The nodes that have not confirmed, in ascending order.
    pub(super) fn awaited(&self) -> Vec<u32> {
        let nodes = self.shortfalls().into_iter().flat_map(|one| one.nodes);
        let sorted: std::collections::BTreeSet<_> = nodes.map(|node| node.0).collect();
        sorted.into_iter().collect()
    }

    /// Who may have sat at a venue that has not delivered.
    pub(super) fn awaited_at(&self, venue: &str) -> Vec<u32> {
        let own = self
            .shortfalls()
            .into_iter()
            .filter(|one| one.terms.site == site(venue));
        own.flat_map(|one| one.candidates).collect()
    }
}
