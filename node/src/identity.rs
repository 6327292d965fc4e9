//! The node's keys and certificates: joining the cluster, renewal, the certificate that browsers trust, and a change of
//! address. Private keys never leave this machine.

pub mod credentials;
pub mod join;
pub mod relocation;
pub mod renewal;
pub mod web_certificate;
