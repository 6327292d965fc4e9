//! Replays the retired commands, and checks that the proposer refuses them.

mod refusal;
mod roster;
mod roster_history;
mod scores;
