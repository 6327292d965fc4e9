//! The inputs and outputs of the state machine: commands, their bounds and audit wording, effects and rejections.

pub(crate) mod act;
pub(crate) mod actor;
pub(crate) mod alarm;
pub mod bounds;
pub(crate) mod command;
pub(crate) mod effects;
pub(crate) mod owner;
pub(crate) mod rejection;
pub(crate) mod script;
pub(crate) mod wording;
