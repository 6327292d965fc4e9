//! The candidates' API over a real listener, a real log and a real feed; only the clock is set by hand.

mod access;
mod answers_file;
mod by_batch;
mod closed;
mod decided;
mod devices;
mod erasure;
mod exam;
mod hall;
mod handed_in;
mod keys;
mod link;
mod lobby;
mod new_code;
mod node;
mod overload;
mod parking;
mod refusals;
mod serving;
mod sign_in;
