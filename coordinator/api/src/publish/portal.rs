//! The portals on which candidates see their answers and results: which there are, what they show and when, and whether they have it.
//!
//! The leading coordinator sends each portal what it lacks, and collects its objections, every few seconds. No operation starts that.

use std::collections::BTreeMap;

use exams::Stage;
use serde::{Deserialize, Serialize};

use crate::{Download, operation::operations};

operations! {
    /// Lists the portals, and asks each what it holds. That takes up to 3 seconds if one does not answer.
    Get "/api/v1/portals", Monitor,
    ListPortals {} => Vec<PortalRow>;

    /// Adds a portal, or changes the one with this address, and gives its invitation. An address always gets the same one.
    Post "/api/v1/portals", Recover,
    InvitePortal {} with NewPortal => PortalInvitation;

    /// Stops sending to a portal, and collecting from it. It goes on showing what it has until somebody turns it off.
    Post "/api/v1/portals/remove", Recover,
    RemovePortal {} with PortalAddress => ();

    /// Lists the files that every portal should have, in the order in which it should get them.
    Get "/api/v1/portal-files", Records,
    ListPortalFiles {} => Vec<PortalFile>;

    /// Gives one of those files, for a stick. A publication of 250,000 candidates takes some seconds to begin.
    Get "/api/v1/portal-files/{file}", Records [Shows("file for a portal")],
    ExportPortalFile { file: String } => Download as [BINARY];

    /// Lists an exam's publications with their times on the portals and their objections, the oldest first.
    Get "/api/v1/exams/{exam}/schedule", Objections,
    GetSchedule { exam: String } => Vec<ScheduledPublication>;

    /// Says when a publication goes live on the portals, and until when it takes objections. A live one cannot be taken down, and its
    /// closing time can only move to a later one.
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

/// A portal as an engineer describes it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPortal {
    /// Where candidates and the centre reach it, such as `https://results.example.org`. Certificates print it, so it must last. Only a
    /// loopback address may have `http`.
    pub url: String,
    /// The CA of its certificate as PEM, if the coordinators' systems do not trust that. Left out, a known portal keeps its CA.
    #[serde(default)]
    pub ca_certificate: String,
    /// Whether it gets its files on a stick. The centre then never calls it.
    #[serde(default)]
    pub is_offline: bool,
    /// Whether it is the one that takes objections. Null leaves that as it is; the first portal then takes them.
    #[serde(default)]
    pub takes_objections: Option<bool>,
}

/// Names a portal.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PortalAddress {
    /// As it was invited.
    pub url: String,
}

/// What `pariksha-portal setup` asks for.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalInvitation {
    /// The portal's address in its normal form.
    pub url: String,
    /// One line. Keep it secret: together with a node's disk and a portal's files, it opens candidates' records.
    pub invitation: crate::access::accounts::Secret,
    /// Whether this portal takes objections now.
    pub takes_objections: bool,
}

/// A portal, and what it said just now.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalRow {
    /// Identifies it.
    pub url: String,
    /// Whether it gets its files on a stick. Nothing is known of such a portal.
    pub is_offline: bool,
    /// At most one does.
    pub takes_objections: bool,
    /// Its program's version; null if it did not answer.
    pub version: Option<String>,
    /// Whether it answered, has every file, and has no objection that the centre lacks.
    pub is_current: bool,
    /// Each file that it should have or has. Empty if it did not answer.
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
    /// Such as `tet-1.3.portal`.
    pub name: String,
    /// The exam that it belongs to; null for the notices.
    pub exam: Option<String>,
    /// The publication that it holds, if it holds one.
    pub publication: Option<u32>,
    /// When its content last changed.
    pub revision: i64,
}

/// One file at one portal.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PortalFileRow {
    /// With the centre's revision, or with the portal's if the centre lacks the file.
    pub file: PortalFile,
    /// How the portal's compares.
    pub state: PortalFileState,
}

/// Whether a portal has a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PortalFileState {
    /// It has checked and installed it.
    Held,
    /// It lacks it or has an older one, and the centre is sending it.
    Sending,
    /// It refused the last one that was sent. `problems` says why.
    Refused,
    /// It has a newer one than the centre, or another publication of that number. That happens after the centre was restored.
    Ahead,
}

/// The times of a publication as an officer sets them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTiming {
    /// Null keeps the time that it has, and otherwise means now. A past time means now too.
    #[serde(default)]
    pub live_at: Option<i64>,
    /// The closing time for objections. Null keeps the one that it has, and otherwise means that it takes none.
    #[serde(default)]
    pub objections_until: Option<i64>,
}

/// The times that were set.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Scheduled {
    /// When the portals begin to show it.
    pub live_at: i64,
    /// Null if it takes no objections.
    pub objections_until: Option<i64>,
    /// What may be a slip, in English.
    pub warnings: Vec<String>,
}

/// A publication, as far as the portals are concerned.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScheduledPublication {
    /// From 1 within the exam.
    pub number: u32,
    /// A provisional key takes objections to questions, and any other to the result.
    pub stage: Stage,
    /// Null until an officer schedules it. No portal has it until then.
    pub live_at: Option<i64>,
    /// Null if it takes no objections. If a later publication went live before the closing time, it is that moment.
    pub objections_until: Option<i64>,
    /// How many are collected and not withdrawn.
    pub objections: u32,
    /// How many of those have no answer yet.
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
    /// Plain text of up to 2,000 characters, by language: `mr`, `hi`, `en` or `ur`. Empty ones are left out, and one is enough.
    pub text: BTreeMap<String, String>,
}

/// A notice on the portals.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "NoticeRow"))]
pub struct PortalNoticeRow {
    /// When it was posted, which also identifies it.
    pub id: i64,
    /// By the code of a language.
    pub text: BTreeMap<String, String>,
}
