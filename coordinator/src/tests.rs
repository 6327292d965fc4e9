//! Tests of a whole coordinator within the process, by the way in that they use.

mod api;
mod console;
mod gateway;
