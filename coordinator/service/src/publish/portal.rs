//! The centre's side of the portals: which files they should have, sending those, and fetching what candidates left there.
//!
//! The centre always calls the portal, never the other way round. Whatever a portal replies is bounded, and trusted for nothing but its own
//! status.

mod alarms;
mod evidence;
mod evidence_copier;
mod evidence_sources;
mod files;
mod notices;
mod portals;
mod refill;
mod schedule;
mod status;
mod sync;

pub(crate) use self::alarms::alarms;
pub(crate) use self::evidence_copier::run as copy_evidence;
pub(crate) use self::sync::PortalSync;
