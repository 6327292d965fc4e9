//! The centre's side of the portals: deciding which files they should have, uploading those, and fetching what
//! candidates submitted there.
//!
//! The centre always calls the portal, never the other way round. A portal's replies are limited in size, and are
//! trusted only about its own status.

mod alarms;
mod completion_file;
mod completion_sync;
mod evidence;
mod evidence_copier;
mod evidence_sources;
mod files;
mod links;
mod lost_publications;
mod notices;
mod portals;
mod refill;
mod schedule;
mod status;
mod sync;
mod test_sync;

pub(crate) use self::alarms::alarms;
pub(crate) use self::evidence_copier::run as copy_evidence;
pub(crate) use self::sync::PortalSync;
