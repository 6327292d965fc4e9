//! The installation's time zone, in which people read and type every time. The API itself carries only instants.

use protocol::zone::Zone;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Returns the installation's time zone.
    Get "/api/v1/zone", Anyone,
    GetZone {} => Zone;

    /// Shows what another time zone would change. It fails while a sitting is near, or an exam server could not get the
    /// zone at once.
    Post "/api/v1/zone/preview", Officers,
    PreviewZone {} with NewZone => ZonePreview;

    /// Approves a change of the time zone. No sitting moves.
    Post "/api/v1/zone", Officers,
    SetZone {} with NewZone => Decided;
}

/// A request to change the time zone.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewZone {
    /// The IANA name, such as `Europe/Berlin`.
    pub zone: String,
}

/// What a change of the time zone would do.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ZonePreview {
    /// The present zone.
    pub from: Zone,
    /// The new zone.
    pub to: Zone,
    /// The next sittings, at most 100.
    pub sittings: Vec<ZonedSitting>,
    /// How many further sittings are planned.
    pub more_sittings: usize,
    /// What must be printed again, in sentences.
    pub reprint: Vec<String>,
}

/// A coming sitting, with its opening as people read it before and after the change.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ZonedSitting {
    /// The sitting's title, with its exam's.
    pub title: String,
    /// The opening in the present zone.
    pub before: String,
    /// The same instant in the new zone.
    pub after: String,
    /// Whether the opening falls on another day, so that its printed hall codes stop working.
    pub has_new_hall_codes: bool,
}
