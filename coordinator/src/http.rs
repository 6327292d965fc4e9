//! The ops API's socket.

mod listener;
#[cfg(test)]
mod tests;

pub use listener::{Listener, ListenerError};
