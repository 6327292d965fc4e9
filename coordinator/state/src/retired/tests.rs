//! Replays the retired commands, and checks that the proposer refuses them.

mod refusal;
mod roster_history;
mod scores;
