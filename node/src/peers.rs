//! Everything between the nodes of one site: replication of their logs, gossip, drills, and the requests that they send
//! each other. Started by [`crate::app`]. None of it needs the centre.

pub mod acceptor;
pub mod drill;
pub mod first_contact;
pub mod gossip;
pub mod links;
pub mod occupant;
pub mod presence;
pub mod replication;
pub mod requests;
