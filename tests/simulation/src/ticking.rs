//! What a node does every so often: keeps its time, follows the board, hands in attempts whose time is over, looks after its links.

use node::{
    attempts::{
        rules::{decide_board_time, decide_expiry},
        state::AttemptState,
    },
    clock::Floor,
};

use super::{
    committer::{Asked, QUEUE_MAX},
    exam,
    node::Node,
    step::Step,
};

/// How often a node does what it does every so often.
const TICK_MS: u64 = 300;

impl Node {
    /// What happens every so often: the floor, expired attempts, the links.
    pub fn tick(&mut self, step: &mut Step<'_>) {
        self.keep_floor(step.now_ms);
        // Each node hears of a change in its own time.
        if step.one_in(8) {
            self.disk.board = exam::board_at(step.now_ms);
        }
        self.follow_and_expire(step);
        self.tick_streams(step);
        self.tick_uplink(step);
        let ms = TICK_MS + step.between(0, 50);
        step.after(ms, self.tick_event());
    }

    fn keep_floor(&mut self, now_ms: u64) {
        let wall_ms = self.wall_ms(now_ms);
        if let Some(live) = self.live.as_mut().filter(|live| live.time.is_measured()) {
            let at = live.now(now_ms);
            self.disk.floor = Some(Floor {
                at,
                wall_ms,
                error_ms: 10,
            });
        }
    }

    fn follow_and_expire(&mut self, step: &mut Step<'_>) {
        let Some(live) = self.live.as_mut() else { return };
        let now = live.now(step.now_ms);
        let (board, sitting) = (self.disk.board, exam::amended(self.disk.board));
        let due = |held: &AttemptState| {
            let grants = decide_board_time(held, &sitting, board, 0, now);
            if grants.is_empty() {
                Vec::from_iter(decide_expiry(held, now))
            } else {
                grants
            }
        };
        let mut keys = live.book.select(|held| !due(held).is_empty());
        keys.sort_unstable();
        for key in keys {
            if live.committer.is_taken(&key) || live.committer.queue_length() >= QUEUE_MAX {
                continue;
            }
            let (events, when) = (live.book.slot(key).read(due), live.when(step.now_ms));
            step.tally.board_grants += events
                .iter()
                .filter(|event| matches!(event, protocol::record::Event::Extended { .. }))
                .count() as u64;
            live.committer.enqueue(key, when, &events, Asked::Nobody);
        }
        self.commit(step);
    }
}
