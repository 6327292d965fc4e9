//! What a node does every so often: keeps its time, hands in attempts whose time is over, looks after its links.

use node::{attempts::rules::decide_expiry, clock::Floor};

use super::{
    committer::{Asked, QUEUE_MAX},
    node::Node,
    step::Step,
};

/// How often a node does what it does every so often.
const TICK_MS: u64 = 300;

impl Node {
    /// What happens every so often: the floor, expired attempts, the links.
    pub fn tick(&mut self, step: &mut Step<'_>) {
        self.keep_floor(step.now_ms);
        self.expire(step);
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

    fn expire(&mut self, step: &mut Step<'_>) {
        let Some(live) = self.live.as_mut() else { return };
        let now = live.now(step.now_ms);
        let mut keys = live.book.select(|held| decide_expiry(held, now).is_some());
        keys.sort_unstable();
        for key in keys {
            if live.committer.is_taken(&key) || live.committer.queue_length() >= QUEUE_MAX {
                continue;
            }
            if let Some(event) = live.book.slot(key).read(|held| decide_expiry(held, now)) {
                let when = live.when(step.now_ms);
                live.committer.enqueue(key, when, &[event], Asked::Nobody);
            }
        }
        self.commit(step);
    }
}
