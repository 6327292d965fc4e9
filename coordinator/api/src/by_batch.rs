//! Operations that only sittings by batch use. New operations do not belong here.

pub mod roster;
