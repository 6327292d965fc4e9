//! The commands for an exam's result: its rules, orders and publications under `exam`, and `portal`, `notice`, `objection`, `report` and `verify`.

pub(crate) mod notices;
pub(crate) mod objections;
pub(crate) mod portal;
pub(crate) mod publications;
pub(crate) mod reports;
pub(crate) mod results;
