//! The messages on the links. Each stream begins with the opener's first message, which says what the stream is for;
//! every message is one framed, length-capped, versioned payload in the one codec ([`crate::codec`]).
//!
//! | between | opened by | first message | then |
//! |---|---|---|---|
//! | node, coordinator | node | [`centre::Open`] | by its kind |
//! | node, node of the same site | either | [`peer::Open`] | by its kind |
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
