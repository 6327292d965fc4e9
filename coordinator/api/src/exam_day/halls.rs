//! Halls: the printed sheets with the codes that invigilators sign in with, and what the halls report.

use std::fmt;

use protocol::{
    hall::Hall,
    ids::{CandidateId, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::{Download, operation::operations};

operations! {
    /// Returns the halls' sheets with their codes for the day. A code stays the same until it is replaced, and the
    /// audit log records who requested it.
    Post "/api/v1/halls/sheets", Halls,
    MakeHallSheets {
        /// The district's name or number. The default is all districts that the caller may see.
        district: Option<String>,
        /// A day such as `2027-01-31`, for which every hall gets a sheet. By default, each hall gets sheets for its
        /// next seven exam days, from today.
        day: Option<String>,
    } => HallSheets;

    /// Replaces a hall's code for a day, and returns the new sheet. Whoever signed in with the old code is signed out.
    /// A node that is cut off accepts the old code until somebody uses the new one.
    Post "/api/v1/halls/code", Halls,
    ReplaceHallCode {
        /// The district's name or number.
        district: String,
    } with NewHallCode => HallSheets;

    /// Returns the invigilator's sheets of an examiner's test, one for each of its next seven days. Their codes act
    /// only on this test's people.
    Post "/api/v1/exams/{exam}/hall-sheets", Halls,
    MakeTestSheets { exam: String } => HallSheets;

    /// Replaces the invigilator's code of an examiner's test for a day, and returns the new sheet. Whoever signed in
    /// with the old code is signed out.
    Post "/api/v1/exams/{exam}/hall-code", Halls,
    ReplaceTestCode {
        exam: String,
        /// The day, such as `2027-01-31`. The default is today.
        day: Option<String>,
    } => HallSheets;

    /// Lists who began without being marked present, and whose medium, electives or seat a hall corrected.
    Get "/api/v1/sittings/{sitting}/attendance", Candidates [Shows("attendance")],
    GetAttendance { sitting: SittingId } => Attendance;

    /// Exports a sitting's attendance. Each candidate has their attendance mark, whether they began, the hall's
    /// corrections and a breakdown of their time.
    Get "/api/v1/sittings/{sitting}/attendance/file", Candidates [Shows("file of attendance")],
    ExportAttendance { sitting: SittingId } => Download as [CSV];
}

/// Which code is replaced, and why.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewHallCode {
    /// The hall as its sheet names it, such as `Modern College, Hall 3`. The hall's own name is enough if it is unique.
    /// Empty for the candidates who have no hall.
    #[serde(default)]
    pub hall: String,
    /// The day, such as `2027-01-31`. The default is today.
    pub day: Option<String>,
    /// The reason, which is recorded in the audit log.
    pub reason: String,
}

/// What the board should look at in a sitting's attendance, as far as the nodes have delivered.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Attendance {
    /// How many candidates began without being marked present. Halls that took no attendance are left out.
    pub unchecked_count: u64,
    /// The first 1,000 candidates who began without being marked present, by number.
    pub unchecked: Vec<AttendanceRow>,
    /// How many candidates have a correction by their hall.
    pub corrected_count: u64,
    /// The first 1,000 candidates with a correction, by number.
    pub corrected: Vec<CorrectionRow>,
}

/// A candidate and where they sat, after the hall's corrections.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AttendanceRow {
    /// The number on the admit card.
    pub number: CandidateId,
    /// The name as the sitting's results show it.
    pub name: String,
    /// The district's name.
    pub district: String,
    /// Exam centre and hall; may be empty.
    pub hall: String,
    /// The seat in the hall; may be empty.
    pub seat: String,
    /// How the attendance mark disagrees with the candidate's attempt. Null if they agree.
    pub door: Option<Door>,
}

/// A hall's corrections to one registration.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CorrectionRow {
    /// The candidate whose registration was corrected.
    #[serde(flatten)]
    pub candidate: AttendanceRow,
    /// How the corrected values differ from the current registration, such as `medium ur instead of mr`. Empty if they
    /// do not differ.
    pub changes: Vec<String>,
    /// Each correction with its time and invigilator, the oldest first.
    pub entries: Vec<HallEntry>,
}

/// One thing that happened to a candidate in the hall.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HallEntry {
    /// When it happened, by the clock of the node that recorded it.
    pub at: i64,
    /// A description in English, with the invigilator's name.
    pub what: String,
}

/// How a candidate's attendance mark disagrees with whether they began the exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Door {
    /// The candidate began, but is marked absent.
    BegunAbsent,
    /// The candidate began without an attendance mark, in a hall that marked others.
    BegunUnmarked,
    /// The candidate is marked present, but had not begun when the sitting closed.
    NotBegun,
}

impl fmt::Display for Door {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::BegunAbsent => "began, although marked absent",
            Self::BegunUnmarked => "began without being marked present",
            Self::NotBegun => "marked present, but never began",
        })
    }
}

/// The sheets that were asked for.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HallSheets {
    /// The sheets, sorted by district, day and hall.
    pub sheets: Vec<HallSheet>,
    /// Why a sheet may not work, such as nodes that are too old.
    pub warnings: Vec<String>,
}

/// What an invigilator needs in one hall on one day.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HallSheet {
    /// The district's name.
    pub district: String,
    /// The exam centre's name; may be empty.
    pub centre: String,
    /// The hall's name; may be empty.
    pub hall: String,
    /// The day in the installation's time zone, such as `2027-01-31`.
    pub day: String,
    /// A secret of twelve digits, such as `4729-1806-3355`.
    pub code: String,
    /// Eight more secret digits, such as `5530-0917`. Typed after the code, they pass the limit on wrong codes.
    #[serde(default)]
    pub extra_digits: String,
    /// The number of candidates who have a seat in this hall, including those who sit on
    /// other days.
    pub candidates: usize,
    /// The URL of the hall page at each node that serves these candidates: the exam centre's own nodes, or else the
    /// district's.
    pub addresses: Vec<String>,
    /// The hall's sittings on that day, in the order in which they open.
    pub exams: Vec<HallExam>,
}

/// A sitting in one hall.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HallExam {
    /// The title of the sitting.
    pub title: String,
    /// From when attempts may start at this exam centre.
    pub opens: i64,
    /// The number of the hall's candidates whom the sitting is for.
    pub candidates: usize,
}

/// What one hall has reported for a sitting.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HallReport {
    /// The exam centre and hall, after the halls' corrections. Empty for the candidates who have neither.
    pub name: String,
    /// When the hall was last reported ready, and by whom.
    pub ready: Option<(i64, String)>,
    /// The number of candidates whose last attendance mark is present.
    pub present: u32,
    /// The number of candidates whose last attendance mark is absent, and who have not begun.
    pub absent: u32,
    /// The number of candidates without an attendance mark, whether they began or not.
    pub not_marked: u32,
    /// The number of candidates who began although their last attendance mark is absent.
    #[serde(default)]
    pub begun_absent: u32,
    /// How many of `not_marked` began. It is 0 in a hall that took no attendance.
    #[serde(default)]
    pub begun_unmarked: u32,
}

impl HallSheet {
    /// Returns the exam centre and hall as one line, which is never empty.
    pub fn title(&self) -> String {
        let hall = Hall {
            centre: self.centre.clone(),
            name: self.hall.clone(),
        };
        if hall == Hall::default() {
            "All candidates without a named hall".to_owned()
        } else {
            hall.to_string()
        }
    }
}
