//! The file that belongs to no exam: the board's name, contact and notices, and which portal takes objections.

use std::io::Write;

use exams::{board::Contact, portal::Notice, tlog::BoardKey};
use serde::{Deserialize, Serialize};

use crate::{
    Error, FileName,
    signed_file::{Revision, SignedFile, Writer},
};

const SECTION: &str = "board";

/// The same for all portals.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    /// The board's name.
    pub name: String,
    /// How candidates reach the board. A centre of 0.5.0 sends none, and a portal of 0.5.0 ignores it.
    #[serde(default)]
    pub contact: Contact,
    /// The newest first.
    pub notices: Vec<Notice>,
    /// The one portal that takes objections. The others send candidates there.
    pub objections_url: Option<String>,
    /// Whether the centre can read personal objections in a provisional key's round. A centre of 0.5.0 cannot, and leaves this out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub takes_sheet_objections: bool,
}

impl Board {
    /// Writes the whole file.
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
