//! The portals on which candidates see their answers and results: the list of portals, what they show and when, and
//! whether they have received their files.
//!
//! Every few seconds, the Raft leader sends each portal the files that it lacks, and collects its objections. No
//! operation triggers that.

use std::collections::BTreeMap;

use exams::Stage;
use serde::{Deserialize, Serialize};

use crate::{Decided, Download, operation::operations};

operations! {
    /// Lists the portals, and queries each for its files. That takes up to 3 seconds if one does not answer.
    Get "/api/v1/portals", Monitor,
    ListPortals {} => Vec<PortalRow>;

    /// Adds a portal, or changes the portal with this address, and returns its invitation. An address always gets the
    /// same invitation.
    Post "/api/v1/portals", Recover,
    InvitePortal {} with NewPortal => PortalInvitation;

    /// Stops sending to a portal, and collecting from it. It goes on showing what it has until somebody turns it off.
    Post "/api/v1/portals/remove", Recover,
    RemovePortal {} with PortalAddress => ();

    /// Lists the addresses to which candidates are sent once officers have approved them.
    Get "/api/v1/portal-links", Monitor,
    ListPortalLinks {} => Vec<PortalLink>;

    /// Approves links to addresses of that list. An approval ends when its address leaves the list.
    Post "/api/v1/portal-links/approve", Officers,
    ApprovePortalLinks {} with LinkAddresses => Decided;

    /// Lists the files that every portal should have, in the order in which it should get them.
    Get "/api/v1/portal-files", Records,
    ListPortalFiles {} => Vec<PortalFile>;

    /// Downloads a file for a portal, to carry on a USB drive. A publication of 250,000 candidates takes some seconds
    /// to begin.
    Get "/api/v1/portal-files/{file}", Records [Shows("file for a portal")],
    ExportPortalFile { file: String } => Download as [BINARY];

    /// Lists an exam's publications with their times on the portals and their objections, the oldest first.
    Get "/api/v1/exams/{exam}/schedule", Objections,
    GetSchedule { exam: String } => Vec<ScheduledPublication>;

    /// Sets when a publication goes live on the portals, and until when it accepts objections. A live publication
    /// cannot be taken down, and its closing time can only be moved later.
    Post "/api/v1/exams/{exam}/publications/{number}/schedule", Manage,
    SchedulePublication { exam: String, number: u32 } with NewTiming => Scheduled;

    /// Lists the notices on the portals, the newest first.
    Get "/api/v1/notices", Overview,
    ListNotices {} => Vec<PortalNoticeRow>;

    /// Posts a notice on the portals. They show 20 at most.
    Post "/api/v1/notices", Manage,
    PostNotice {} with NewNotice => ();

    /// Takes a notice off the portals.
    Post "/api/v1/notices/{id}/remove", Manage,
    RemoveNotice { id: i64 } => ();
}

/// The settings of a portal to be added or changed.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPortal {
    /// The address at which candidates and the centre reach the portal, such as `https://results.example.org`. It is
    /// printed on candidates' certificates, so it must be permanent. Only a loopback address may have `http`.
    pub url: String,
    /// The CA of the portal's certificate as PEM, if the coordinators' systems do not trust that CA. If it is omitted,
    /// a known portal keeps its CA.
    #[serde(default)]
    pub ca_certificate: String,
    /// Whether the portal gets its files on a USB drive. The centre then never calls it.
    #[serde(default)]
    pub is_offline: bool,
    /// Whether this is the portal that accepts objections. Null leaves that unchanged for a known portal. A new portal
    /// then accepts them if it is the first, not counting the built-in portal of an installation on one PC.
    #[serde(default)]
    pub takes_objections: Option<bool>,
}

/// Names a portal.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PortalAddress {
    /// The portal's address, as it was given for its invitation.
    pub url: String,
}

/// An address at which candidates would type their access codes.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalLink {
    /// The address, as an engineer has stated it.
    pub url: String,
    /// The district whose exam server has the address. Null for a portal.
    pub district: Option<String>,
    /// Whether officers have approved it. Until then nothing links to it.
    pub is_approved: bool,
}

/// Names the links to approve.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct LinkAddresses {
    /// Up to 200 addresses, as the list of links has them.
    pub urls: Vec<String>,
}

/// What `pariksha-portal setup` asks for.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalInvitation {
    /// The portal's address in its normal form.
    pub url: String,
    /// The invitation, as one line. Keep it secret: together with a node's disk and a portal's files, it decrypts
    /// candidates' records.
    pub invitation: crate::access::accounts::Secret,
    /// Whether this portal takes objections now.
    pub takes_objections: bool,
    /// False if the portal was known so already.
    #[serde(default)]
    pub changed: bool,
}

/// A portal, and the state that it reported just now.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalRow {
    /// The portal's address, which identifies it.
    pub url: String,
    /// Whether the portal gets its files on a USB drive. The centre knows nothing of such a portal's state.
    pub is_offline: bool,
    /// Whether the portal accepts objections. At most one portal does.
    pub takes_objections: bool,
    /// Its program's version; null if it did not answer.
    pub version: Option<String>,
    /// Whether it answered, has every file, and has no objection that the centre lacks.
    pub is_current: bool,
    /// The state of each file that the portal has or should have. Empty if it did not answer.
    pub files: Vec<PortalFileRow>,
    /// The exams in which it has objections that are not collected yet.
    pub uncollected: Vec<String>,
    /// What a person must put right, in English, each with what to do. A file that is on its way is no problem.
    pub problems: Vec<String>,
}

/// A file that every portal should have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalFile {
    /// The file's name, such as `tet-1.3.portal`.
    pub name: String,
    /// The exam that it belongs to; null for the notices.
    pub exam: Option<String>,
    /// The number of the publication that the file contains. Null for other files.
    pub publication: Option<u32>,
    /// When its content last changed.
    pub revision: i64,
}

/// One file at one portal.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalFileRow {
    /// The file, with the centre's revision, or with the portal's if the centre lacks the file.
    pub file: PortalFile,
    /// How the portal's copy compares with the centre's.
    pub state: PortalFileState,
}

/// Whether a portal has a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PortalFileState {
    /// The portal has checked and installed the file.
    Held,
    /// The portal lacks the file or has an older revision, and the centre is sending it.
    Sending,
    /// The portal refused the last revision that was sent. `problems` gives the reason.
    Refused,
    /// The portal has a newer revision than the centre, or a different publication with the same number. That happens
    /// after the centre was restored.
    Ahead,
}

/// The times of a publication as an officer sets them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTiming {
    /// When the publication goes live. Null keeps the time that is already set, or means now if none is set. A past
    /// time means now, except that a publication that is already live keeps its time.
    #[serde(default)]
    pub live_at: Option<i64>,
    /// The closing time for objections. Null keeps the time that is already set. If none is set, the publication
    /// accepts no objections.
    #[serde(default)]
    pub objections_until: Option<i64>,
}

/// The times that were set.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Scheduled {
    /// When the portals begin to show it.
    pub live_at: i64,
    /// The closing time for objections. Null if the publication accepts none.
    pub objections_until: Option<i64>,
    /// Warnings about times that may be mistakes, in English.
    pub warnings: Vec<String>,
}

/// A publication, as far as the portals are concerned.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScheduledPublication {
    /// The publication's number within the exam, from 1.
    pub number: u32,
    /// The publication's stage. A provisional key accepts objections to questions, and every other stage accepts
    /// objections to the result.
    pub stage: Stage,
    /// When the publication goes live. Null until an officer schedules it, and no portal has it until then.
    pub live_at: Option<i64>,
    /// The closing time for objections, or null if the publication accepts none. If a later publication went live
    /// before the closing time, this is when that happened.
    pub objections_until: Option<i64>,
    /// The number of objections that are collected and not withdrawn.
    pub objections: u32,
    /// How many of `objections` have no answer yet.
    pub unanswered: u32,
    /// How many of the objections concern one candidate's own sheet or result. Officers answer these candidate by candidate.
    #[serde(default)]
    pub personal: u32,
    /// How many of the personal objections have no answer yet.
    #[serde(default)]
    pub personal_unanswered: u32,
    /// How many personal objections were withdrawn. The other counts leave them out.
    #[serde(default)]
    pub personal_withdrawn: u32,
}

/// A notice as an officer writes it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewNotice {
    /// The notice by language (`mr`, `hi`, `en` or `ur`), as plain text of up to 2,000 characters. Empty texts are
    /// dropped, and one language is enough.
    pub text: BTreeMap<String, String>,
}

/// A notice on the portals.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "NoticeRow"))]
pub struct PortalNoticeRow {
    /// When it was posted, which also identifies it.
    pub id: i64,
    /// The notice's text, by language code.
    pub text: BTreeMap<String, String>,
}
