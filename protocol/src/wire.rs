//! The messages on the links. The side that opens a stream sends the first message, which states the stream's purpose.
//! Every message is one framed, length-capped and versioned payload, encoded with [`crate::codec`].
//!
//! | between | opened by | first message | then |
//! |---|---|---|---|
//! | node, coordinator | node | [`centre::Open`] | depends on the variant |
//! | node, coordinator | coordinator | [`crate::history::History`] | nothing |
//! | node, node of the same site | either | [`peer::Open`] | depends on the variant |
//! | coordinator, coordinator | either | the coordinators' own messages (`cluster::raft`) | |
//! | newcomer, coordinator | newcomer, without certificate | [`join::JoinRequest`] | [`join::JoinAnswer`] |
//! | member, coordinator | member, without showing its certificate | [`renewal::RenewalRequest`] | [`renewal::RenewalAnswer`] |
//! | anybody, coordinator | anybody, without showing a certificate | [`probe::Probe`] | [`probe::ProbeAnswer`] |

pub mod centre;
pub mod chain;
pub mod checkup;
pub mod invitation;
pub mod join;
pub mod peer;
pub mod preparation;
pub mod probe;
pub mod renewal;
pub mod whereabouts;
