//! The portal as its users meet it: over sockets and by its commands, on real signed files, with a clock that the test moves.

mod centre;
mod commands;
mod files;
mod guessing;
mod objections;
mod results;
mod running;
mod serving;
