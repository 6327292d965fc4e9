//! The portal file that belongs to no exam: the board's name, contact details and notices, and which portal accepts
//! objections.

use std::{collections::BTreeMap, io::Write};

use exams::{board::Contact, portal::Notice, tlog::BoardKey};
use protocol::{ids::DistrictId, time::Instant, zone::Zone};
use serde::{Deserialize, Serialize};

use crate::{
    Error, FileName,
    signed_file::{Revision, SignedFile, Writer},
};

const SECTION: &str = "board";

/// The content of the board's file, which is the same for all portals.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    pub name: String,
    /// How candidates reach the board. A centre of 0.5.0 sends none, and a portal of 0.5.0 ignores it.
    #[serde(default)]
    pub contact: Contact,
    /// The board's notices, newest first.
    pub notices: Vec<Notice>,
    /// When somebody last changed the notices or the board's details. A portal refuses a file in which it has gone
    /// back, because that comes from a restored centre.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notices_revision: Option<Revision>,
    /// The public URLs of the districts' own exam servers, by the district's name. A centre of 0.7.0 sends none, and a
    /// portal of 0.7.0 ignores them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub exam_servers: BTreeMap<String, Vec<String>>,
    /// The ids by which sign-in links name the districts of `exam_servers`. A centre of 0.8.0 sends none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub district_ids: BTreeMap<String, DistrictId>,
    /// The address of the only portal that accepts objections. The other portals send candidates there.
    pub objections_url: Option<String>,
    /// Whether the other portals must not link to `objections_url`, because officers have not approved it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hides_objections_url: bool,
    /// Whether the centre can process objections about a candidate's own answer sheet while a provisional key is open
    /// to objections. A centre of 0.5.0 cannot, and omits this field.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub takes_sheet_objections: bool,
    /// Each time zone of the installation with the time from which it was in force, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub zones: Vec<(Instant, Zone)>,
}

impl Board {
    /// Returns the time zone that is in force.
    pub fn zone(&self) -> Zone {
        self.zone_at(Instant(i64::MAX))
    }

    /// Returns the time zone that was in force at `at`. A certificate's dates use it, so that they never change.
    pub fn zone_at(&self, at: Instant) -> Zone {
        let found = self.zones.iter().rfind(|(since, _)| *since <= at);
        found.map_or_default(|(_, zone)| zone.clone())
    }

    pub fn write(&self, out: impl Write, revision: Revision, key: &BoardKey) -> Result<(), Error> {
        let mut writer = Writer::new(out);
        writer.json(SECTION, self)?;
        writer.finish(FileName::Board, revision, key)
    }

    /// Fails for a file of another kind.
    pub fn read(file: &SignedFile) -> Result<Self, Error> {
        file.json(SECTION)
    }
}
