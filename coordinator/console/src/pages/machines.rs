//! The engineer's pages: coordinators and nodes, their invitations, and the installation on one PC.

pub(crate) mod invitations;
pub(crate) mod members;
pub(crate) mod one_pc;
pub(crate) mod zone;
