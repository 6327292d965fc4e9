//! The engineer's commands: `district`, `node`, `coordinator`, `cluster`, `ca`, `web`, `log`, `upgrade`, `clock`, `zone` and `capacity`.

pub(crate) mod capacity;
pub(crate) mod clock;
pub(crate) mod cluster;
pub(crate) mod districts;
pub(crate) mod invitations;
pub(crate) mod logs;
pub(crate) mod members;
pub(crate) mod tls;
pub(crate) mod web_certificates;
pub(crate) mod zone;
