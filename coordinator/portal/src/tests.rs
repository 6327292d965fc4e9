//! The portal as its users meet it: over sockets and by its commands, on real signed files, with a clock that the test moves.

mod centre;
mod certificates;
mod changes;
mod commands;
mod completions;
mod damage;
mod evidence;
mod files;
mod guessing;
mod objections;
mod released;
mod results;
mod running;
mod serving;
mod shown_tests;
