//! One module for each subject, with its commands, rules, tables, queries, audit wording and golden bytes. [`incidents`] is a short example.

pub mod access;
mod case_id;
pub mod cases;
pub mod closings;
pub mod countersigned;
pub mod deliveries;
pub mod departures;
pub mod differences;
pub mod exam;
pub mod hall_codes;
pub mod incidents;
pub mod irregularities;
pub mod keys;
pub mod lan;
pub mod locks;
pub mod one_pc;
pub mod places;
pub mod plans;
pub mod portal;
pub mod results;
pub mod retirement;
pub mod shares;
pub mod sites;
pub mod slips;
pub mod venues;
