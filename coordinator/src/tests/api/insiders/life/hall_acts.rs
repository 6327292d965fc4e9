//! What candidates and invigilators do, as the records that a node writes, and the lines that carry them.

use std::collections::BTreeSet;

use protocol::{
    hall::{Act, Deed},
    ids::{GrantId, SittingId},
    record::Event,
    time::Instant,
};
use state::{Command, SubjectCommand, deliveries::DeliveryCommand};

use super::{
    super::{
        cases::entry,
        hall::{answers, submitted},
    },
    model::{Attempt, LoneChange, answers_with},
    steps::District,
    world::World,
};

impl World {
    /// Answers all questions, and begins first if need be.
    pub(super) async fn answer(&mut self, id: u32, right: usize) -> Option<()> {
        let running = self.model.running().filter(|one| one.people.contains(&id))?;
        let (sitting, paper) = running.served[District::of(id) as usize];
        let mut events = Vec::new();
        let attempt = running.attempts.entry(id).or_insert_with(|| {
            events.push(self.board.started(sitting));
            Attempt {
                sitting,
                paper,
                answers: [0; 3],
                is_handed_in: false,
                has_unsent_reopening: false,
            }
        });
        if attempt.is_handed_in {
            return None;
        }
        attempt.answers = answers_with(right);
        events.extend(answers(answers_with(right), self.records_of(id), false));
        self.record(id, events, None).await
    }

    pub(super) async fn hand_in(&mut self, id: u32, right: usize) -> Option<()> {
        self.answer(id, right).await?;
        self.attempt(id)?.is_handed_in = true;
        self.record(id, vec![submitted()], None).await
    }

    pub(super) async fn reopen(&mut self, id: u32, right: usize) -> Option<()> {
        let is_cut = self.cut.contains_key(&District::of(id));
        let attempt = self.attempt(id).filter(|one| one.is_handed_in)?;
        (attempt.is_handed_in, attempt.has_unsent_reopening) = (false, is_cut);
        let event = Event::Reopened {
            id: GrantId(self.records_of(id).into()),
        };
        self.invigilate(
            id,
            "attempt",
            Some(event),
            Act::Reopened { why: "A slip".into() }.into(),
        )
        .await?;
        self.hand_in(id, right).await
    }

    pub(super) async fn add_time(&mut self, id: u32) -> Option<()> {
        self.attempt(id).filter(|one| !one.is_handed_in)?;
        let event = Event::Extended {
            id: GrantId::EXTRA_TIME,
            extra_ms: 1000 * self.records_of(id),
        };
        let deed = Deed::TimeAdded {
            minutes: 1,
            entitled: true,
            why: "A scribe".into(),
            added_ms: 1000,
        };
        self.invigilate(id, "added time", Some(event), deed).await
    }

    pub(super) async fn replace_photo(&mut self, id: u32) -> Option<()> {
        self.invigilate(id, "photo", None, Deed::PhotoReplaced).await
    }

    pub(super) fn cut_line(&mut self, district: District) -> Option<()> {
        (!self.cut.contains_key(&district)).then(|| {
            self.cut.insert(district, Vec::new());
            self.model.ever_cut.insert(district);
        })
    }

    pub(super) async fn heal(&mut self, district: District) -> Option<()> {
        for (frame, change) in self.cut.remove(&district)? {
            self.board.deliver(frame).await;
            self.model.unseen.extend(change);
        }
        for (id, attempt) in self.model.sittings.iter_mut().flat_map(|one| &mut one.attempts) {
            attempt.has_unsent_reopening &= District::of(*id) != district;
        }
        self.confirm_deliveries().await;
        Some(())
    }

    /// Each node that has a line says that it has delivered everything.
    pub(super) async fn confirm_deliveries(&self) {
        let connected = District::BOTH
            .into_iter()
            .filter(|one| !self.cut.contains_key(one));
        let nodes: Vec<_> = connected
            .map(|one| self.board.logs.lock().unwrap()[one as usize].0.node)
            .collect();
        let now = Instant(self.now());
        let opened = self.model.plans.iter().filter(|one| one.opens <= now.0);
        let held = self.model.sittings.iter().map(|one| one.id);
        let sittings: BTreeSet<_> = opened.map(|one| one.id).chain(held).map(SittingId).collect();
        for id in sittings {
            // Records that come after a closing must be counted first. The confirmer does that a moment later.
            for stale in self.board.read(|state| state.to_recount(id).collect::<Vec<_>>()) {
                self.board.cluster.running.centre().load(stale).await.unwrap();
            }
            let due = self.board.read(|state| {
                state.due_confirmations(state.sitting(id).unwrap(), |node| {
                    nodes.contains(&node).then_some(now)
                })
            });
            if !due.is_empty() {
                self.board
                    .propose(Command::Subject(SubjectCommand::Deliveries(
                        DeliveryCommand::Confirm(id, due),
                    )))
                    .await;
            }
        }
    }

    fn attempt(&mut self, id: u32) -> Option<&mut Attempt> {
        self.model.running()?.attempts.get_mut(&id)
    }

    /// The length of the log at a candidate's node, which serves as an id that only grows.
    fn records_of(&self, id: u32) -> u32 {
        self.board.logs.lock().unwrap()[District::of(id) as usize]
            .1
            .sequence
            .0 as u32
    }

    async fn invigilate(
        &mut self,
        id: u32,
        field: &'static str,
        event: Option<Event>,
        deed: Deed,
    ) -> Option<()> {
        let events = event
            .into_iter()
            .chain(entry(self.records_of(id) as u8, deed))
            .collect();
        let change = LoneChange {
            candidate: id,
            field,
            by: "Kale",
            sitting: Some(self.model.running()?.id),
        };
        self.record(id, events, Some(change)).await
    }

    async fn record(&mut self, id: u32, events: Vec<Event>, change: Option<LoneChange>) -> Option<()> {
        let (district, sitting) = (District::of(id), self.attempt(id)?.sitting);
        let frame = self
            .board
            .frame_from((district as usize, Some(self.now())), (sitting, id), events)
            .await;
        if let Some(held) = self.cut.get_mut(&district) {
            held.push((frame, change));
        } else {
            self.board.deliver(frame).await;
            self.model.unseen.extend(change);
        }
        Some(())
    }
}
