//! Runs the load generators `swarm` and `state-test` at a small scale, and checks what their oracles report.

mod state_test;
mod swarm;
