//! Operations for the cluster's engineer: districts, nodes and coordinators, their TLS certificates and logs, upgrades,
//! and one-PC installations.

mod backups;
mod ca;
pub(crate) mod districts;
pub(crate) mod heartbeats;
mod host;
mod join_tokens;
pub(crate) mod lan;
pub(crate) mod logs;
mod members;
pub(crate) mod one_pc;
pub(crate) mod tls;
mod upgrade;
mod venue_nodes;
pub(crate) mod zone;
