//! Operations for sittings that are planned for a batch of the roster, outside any exam. New operations do not belong
//! here.

pub mod roster;
