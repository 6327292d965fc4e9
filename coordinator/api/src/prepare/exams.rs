//! Exams: their settings, their status and their lists. In paths, `{exam}` is an exam's name.

use std::collections::BTreeSet;

use exams::{Stage, Topic};
use protocol::{choices::Electives, ids::SittingId};
use serde::{Deserialize, Serialize};

use crate::{Download, NamedCandidates, SittingRow, operation::operations};

operations! {
    /// Lists the exams, the newest first.
    Get "/api/v1/exams", Overview,
    ListExams {
        /// Omits the exams whose sittings are all closed and ended over 12 hours ago, except those with one of the
        /// newest 200 sittings.
        recent: bool,
    } => Vec<ExamRow>;

    /// Creates an exam, without candidates or sittings.
    Post "/api/v1/exams", Manage,
    CreateExam {} with NewExam => ExamRow;

    /// Returns an exam's status and problems. It reads every registration.
    Get "/api/v1/exams/{exam}", Records,
    GetExam { exam: String } => ExamDetail;

    /// Changes what an exam's admit cards say about it, or whether it needs locked computers.
    Post "/api/v1/exams/{exam}", Manage,
    UpdateExam { exam: String } with ExamChange => ExamDetail;

    /// Replaces electives and mediums that the exam's papers lack, in all its registrations. Later imports apply the
    /// same replacements of electives. If it is interrupted, repeat it for what is still unmatched. It is refused once
    /// the exam has begun.
    Post "/api/v1/exams/{exam}/matches", Manage,
    MatchChoices { exam: String } with Vec<ChoiceMatch> => Matched;

    /// Exports one of an exam's lists.
    Get "/api/v1/exams/{exam}/export", Records [Shows("list of an exam")],
    ExportExam {
        exam: String,
        /// Which list: `registrations` (the default), `details` (with all personal columns), `seating` (by hall and
        /// seat), `unseated`, `absentees`, or `changes` (all changes since the exam could first be begun).
        list: Option<String>,
        /// Includes only this district, given by name or number.
        district: Option<String>,
        /// Includes only the venues of this name.
        venue: Option<String>,
        /// Exports an Excel workbook instead of CSV.
        workbook: bool,
    } => Download as [CSV, XLSX];

    /// Returns the Safe Exam Browser files of an exam that needs locked computers. There is one file for each node that
    /// has the exam.
    Get "/api/v1/exams/{exam}/seb", Halls,
    ListSebFiles {
        exam: String,
        /// The district's name or number. The default is all districts that the caller may see.
        district: Option<String>,
        /// Returns the files for the screen readers NVDA and JAWS instead. Nodes accept them from
        /// candidates with the need `reader`.
        screen_reader: bool,
    } => Vec<SebFile>;
}

/// An exam to be created.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewExam {
    /// The exam's short name, such as `tet-1`: 1 to 40 lower-case letters, digits, `-`, `_` and `.`. It never changes.
    pub name: String,
    /// The title that candidates see.
    pub title: String,
    /// The board's name on the admit cards. The default is the name in the board's details, or else the board's name in
    /// the newest exam, or else the cluster's name.
    pub board: Option<String>,
    /// How long before a sitting opens its candidates must be at the venue. The default is 60.
    pub report_before_minutes: Option<u16>,
}

/// Changes to an exam. A field that is null keeps its value.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ExamChange {
    /// The title that candidates see.
    pub title: Option<String>,
    /// The board's name on the cards.
    pub board: Option<String>,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: Option<u16>,
    /// Whether candidates can begin only on a locked computer: one booted from the exam USB stick, or running Safe Exam
    /// Browser. It is false for a new exam. Switching it off needs two officers.
    pub needs_lock: Option<bool>,
}

/// The settings with which Safe Exam Browser opens one node's exam page. The other nodes of that exam centre or
/// district accept them too.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SebFile {
    /// The district's name.
    pub district: String,
    /// The exam centre that the node belongs to. Empty for a district's node, which serves all exam centres without
    /// nodes of their own.
    pub venue: String,
    /// The node's name.
    pub node: String,
    /// The address that the file opens.
    pub url: String,
    /// The password that quits Safe Exam Browser before the receipt is shown. It is for staff only.
    pub quit_password: String,
    /// Whether it is the file for screen readers.
    #[serde(default)]
    pub screen_reader: bool,
    /// The name under which to save the file.
    pub name: String,
    /// The file's content. If any setting in it is changed, the nodes refuse it.
    pub text: String,
}

/// An exam: what people register for, and get one result in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about one exam")]
pub struct ExamRow {
    /// The exam's short name, which commands and paths use.
    pub name: String,
    /// The title that candidates see.
    pub title: String,
    /// The board's name on the cards.
    pub board: String,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: u16,
    /// Whether candidates can begin only on a locked computer: one booted from the exam USB stick, or running Safe Exam
    /// Browser.
    #[serde(default)]
    pub needs_lock: bool,
    /// The number of candidates, not counting removed ones.
    pub registered: u64,
    /// The number of registered candidates who have a seat.
    pub seated: u64,
    /// The number of candidates for whom an admit card was made, whether it is outdated or not.
    pub cards: u64,
    /// When the exam was created from a list of names, so that its candidates get sign-in slips. Absent for an exam
    /// with applicants, seats and admit cards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slips_since: Option<i64>,
    /// Whether the console's lists leave it out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_hidden: bool,
    /// Whether it is a test that needs no invigilator.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unsupervised: bool,
    /// Its sittings, reserves and resits.
    pub sittings: Vec<SittingRow>,
    /// The electives that the papers of the exam's sittings offer.
    pub electives: Electives,
    /// The first step of preparing the exam that is not done yet.
    pub step: ExamStep,
    /// The actions that the exam's state allows now, regardless of the caller's permissions. In the list of exams,
    /// `draw` and `close` are estimated from the exam's counts and times only.
    #[serde(default)]
    pub possible: BTreeSet<ExamAction>,
    /// The furthest stage that the exam's publications have reached. Null before its first publication.
    #[serde(default)]
    pub published: Option<Stage>,
    /// Whether its result has changed since its latest final or revised result, so that a revised result is due.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_revision: bool,
    /// The stages that its next publication can have. Empty until it is closed.
    #[serde(default)]
    pub next_stages: Vec<Stage>,
}

impl ExamRow {
    /// Returns the exam's sittings and resits, each [joined with its reserves](SittingRow::with_reserves).
    pub fn joined_sittings(&self) -> Vec<SittingRow> {
        let originals = self.sittings.iter().filter(|row| row.reserve_of.is_none());
        originals.map(|row| row.with_reserves(&self.sittings)).collect()
    }

    /// Whether the exam's candidates get sign-in slips, and so need neither seats nor admit cards.
    pub fn has_slips(&self) -> bool {
        self.slips_since.is_some()
    }

    /// Whether the exam's state allows this action now. It says nothing about the caller's permissions.
    pub fn can(&self, action: ExamAction) -> bool {
        self.possible.contains(&action)
    }
}

/// Something that staff can do during only a part of an exam's life.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ExamAction {
    /// Import applicants, and change their registrations.
    Import,
    /// Plan a further sitting.
    Plan,
    /// Draw seats for the candidates who have none.
    Draw,
    /// Clear allotted seats.
    Unseat,
    /// Print admit cards. A resit has its own.
    Cards,
    /// Print the invigilators' sheets.
    HallSheets,
    /// Require locked computers, or allow any.
    Lock,
    /// Close the exam, or its resits.
    Close,
    /// Mark answers, correct the key, issue orders on candidates' results, admit exceptions and publish.
    Results,
    /// End a class test without waiting for its absentees.
    EndEarly,
    /// Replace the paper in those sittings of a class test that nobody has begun.
    ReplacePaper,
    /// Plan a make-up (a resit) of a class test.
    MakeUp,
}

/// How far an exam has come. During its preparation, this is the first step that is not done yet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ExamStep {
    /// Nobody is registered.
    #[default]
    Import,
    /// The exam has no sitting, or none that will take place.
    Plan,
    /// Somebody has no seat. An exam with sign-in slips skips this step.
    Allot,
    /// Somebody has no admit card. An exam with sign-in slips skips this step.
    Cards,
    /// A paper is neither released nor scheduled.
    Release,
    /// The exam is prepared, and no sitting has opened yet.
    Ready,
    /// A sitting has opened with its paper released or scheduled, and the last sitting has not ended.
    Running,
    /// All sittings have ended, so two officers can close it.
    Over,
    /// The centre is writing its answer sheets.
    Closing,
    /// Its answer sheets are signed, so its sittings can be marked and scored.
    Closed,
}

/// An exam with the details that require reading all its registrations.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamDetail {
    /// The exam, in the same form as in the list of exams.
    #[serde(flatten)]
    pub exam: ExamRow,
    /// The exam centres to which the exam's seat draws are restricted, such as `Pune/Modern College`. Empty if they use
    /// all.
    #[serde(default)]
    pub own_venues: Vec<String>,
    /// Each venue and sitting in which somebody is seated.
    pub venues: Vec<VenueFill>,
    /// The number of candidates in each category, ignoring case. The empty category counts the candidates who have
    /// none.
    pub categories: Vec<(String, u64)>,
    /// The number of candidates for each medium, by the language's code.
    pub mediums: Vec<(String, u64)>,
    /// The first 50 electives that its candidates chose, in alphabetical order.
    #[serde(default)]
    pub chosen_electives: Electives,
    /// The seat draws so far, the oldest first.
    pub draws: Vec<DrawRow>,
    /// The names of the other exams on the same days in which seats are still to be drawn.
    #[serde(default)]
    pub draw_with: Vec<String>,
    /// Up to 50 problems that somebody should fix before the exam day. Empty once the exam is over.
    pub problems: Vec<ExamProblem>,
    /// The first 50 electives and mediums that candidates chose but none of the exam's papers has. Empty before the
    /// exam has a sitting, and after it has begun.
    #[serde(default)]
    pub unmatched: Vec<UnmatchedChoice>,
    /// The candidates who match a debarred or disqualified person, or who seem to have applied twice.
    #[serde(default)]
    pub people: crate::prepare::namesakes::PeopleToCheck,
    /// The scale of the normalisation. Null if the exam has none to choose, as with one shift, or after its final result.
    #[serde(default)]
    pub scale: Option<crate::publish::scale::ScaleView>,
}

/// An elective or a medium that the list of applicants has and the exam's papers lack.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UnmatchedChoice {
    /// `electives` or `medium`.
    pub topic: Topic,
    /// The elective's name, or the language's code.
    pub value: String,
    /// How many registrations have it.
    pub candidates: u64,
    /// The electives or languages that the papers have.
    pub offered: Vec<String>,
    /// The offered elective with the most similar name, if there is one.
    pub suggestion: Option<String>,
    /// Whether these candidates miss questions until the value is replaced with an offered one. With an unmatched
    /// medium they get the paper's main language.
    pub loses_questions: bool,
}

/// The replacement for an unmatched elective or medium.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ChoiceMatch {
    /// `electives` or `medium`.
    pub topic: Topic,
    /// The unmatched elective or language.
    pub value: String,
    /// The replacement, which must be one of the offered values. Null removes the choice.
    pub means: Option<String>,
}

/// The result of replacing unmatched electives and mediums.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Matched {
    /// How many registrations have another elective or medium now.
    pub changed: u64,
}

/// Something that is wrong for some of an exam's candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamProblem {
    /// The kind of problem, for programs that must not parse `what`.
    pub kind: ExamProblemKind,
    /// The candidates who have this problem.
    pub candidates: NamedCandidates,
    /// What is wrong and how to fix it, in English. It is worded to follow the candidates' numbers and a colon.
    pub what: String,
}

/// The kinds of problem that an exam's candidates can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ExamProblemKind {
    /// They cannot sit: they have no district, or no sitting there that takes place.
    NoSitting,
    /// A late start or more time has made their seat or their time overlap with another sitting.
    Clash,
    /// Their papers of one day are at different venues.
    TwoVenues,
    /// They have a disability or need accommodations, and their hall is not accessible.
    NotAccessible,
    /// They have a scribe, and somebody has the next seat.
    NoRoomForScribe,
    /// Their venue is not among the venues that were imported for its district.
    UnknownVenue,
    /// They are registered under a different name in another exam on the same day.
    TwoNames,
    /// Their paper lacks their medium.
    Medium,
    /// Their paper lacks one of their electives, or offers electives and they chose none.
    Elective,
    /// Their admit card is outdated.
    Card,
}

/// How full a venue is in one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenueFill {
    /// The district's name.
    pub district: String,
    /// The venue's name.
    pub venue: String,
    /// The sitting. Null for candidates who have a seat but no sitting yet.
    pub sitting: Option<SittingId>,
    /// The number of the venue's computers, including spare ones. It is 0 for a venue that was never imported, but only
    /// named in a list of candidates.
    pub seats: u32,
    /// The number of this exam's candidates who are seated at the venue.
    pub seated: u32,
    /// The number of the venue's halls in which these candidates sit.
    pub halls: u32,
}

/// A random draw of seats that was made.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrawRow {
    /// The random seed that the draw used.
    pub seed: u64,
    /// The percentage of computers that the draw kept spare.
    pub spare_percent: u8,
    /// When the draw was recorded, before its seats were written; milliseconds since 1970.
    pub at: i64,
    /// Who asked for it.
    pub by: String,
    /// The other exams of the same draw, by name.
    #[serde(default)]
    pub together_with: Vec<String>,
}
