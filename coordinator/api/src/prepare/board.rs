//! The board's name, telephone, e-mail and privacy notice, which portals and admit cards show.

use std::collections::BTreeMap;

pub use exams::board::{BoardDetails, Contact, LANGUAGES, PRIVACY_CHARS_MAX};
use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Returns the board's name, telephone, e-mail and privacy notice.
    Get "/api/v1/board", Overview,
    GetBoard {} => BoardDetails;

    /// Changes the board's name, telephone, e-mail or privacy notice. Open exams that show the board's former name, or
    /// the cluster's name, get the new name.
    Post "/api/v1/board", Manage,
    SetBoard {} with BoardChange => BoardChanged;
}

/// Changes to the board's details. An omitted field keeps its value. An empty string clears any field except `name`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct BoardChange {
    /// The board's name. It is required the first time that the details are set.
    pub name: Option<String>,
    /// One telephone number, or several with commas between them.
    pub telephone: Option<String>,
    /// One e-mail address.
    pub email: Option<String>,
    /// The privacy notice by language (`mr`, `hi`, `en` or `ur`), as plain text of up to 1,000 characters. One language
    /// is enough.
    pub privacy: BTreeMap<String, String>,
}

/// The result of changing the board's details.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BoardChanged {
    /// The details as they are now.
    pub board: BoardDetails,
    /// The short names of the open exams that got the new name.
    pub exams: Vec<String>,
}
