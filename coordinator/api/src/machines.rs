//! Operations for the cluster's engineer: districts, nodes and coordinators, their TLS certificates and logs, upgrades,
//! the time zone, and one-PC installations.

pub mod backups;
pub mod districts;
pub(crate) mod invitation;
pub mod lan;
pub mod logs;
pub mod members;
pub mod one_pc;
pub mod settled;
pub(crate) mod tls;
pub(crate) mod upgrade;
pub(crate) mod web_certificates;
pub mod zone;
