//! Exams: where each stands, its lists, and the lot that gives its seats. `{exam}` is an exam's name.

use std::collections::BTreeSet;

use exams::{Stage, Topic, allot::Reason};
use protocol::{choices::Electives, ids::SittingId};
use serde::{Deserialize, Serialize};

use crate::{Download, NamedCandidates, SittingRow, operation::operations};

/// The share of each hall's computers that stays spare, unless another is asked for.
pub const SPARE_PERCENT: u8 = 10;

operations! {
    /// Lists the exams, the newest first.
    Get "/api/v1/exams", Overview,
    ListExams {
        /// Leave out what is over, except what belongs to the newest 200 sittings.
        recent: bool,
    } => Vec<ExamRow>;

    /// Creates an exam, without candidates or sittings.
    Post "/api/v1/exams", Manage,
    CreateExam {} with NewExam => ExamRow;

    /// Says where an exam stands, and what is wrong with it. It reads every registration.
    Get "/api/v1/exams/{exam}", Records,
    GetExam { exam: String } => ExamDetail;

    /// Changes what an exam's admit cards say about it, or whether it needs locked computers.
    Post "/api/v1/exams/{exam}", Manage,
    UpdateExam { exam: String } with ExamChange => ExamDetail;

    /// Replaces electives and mediums that the exam's papers lack, in all its registrations. Later imports remember the electives.
    /// If it breaks off, ask again for what is still unmatched. It is refused once the exam has begun.
    Post "/api/v1/exams/{exam}/matches", Manage,
    MatchChoices { exam: String } with Vec<ChoiceMatch> => Matched;

    /// Gives one of an exam's lists.
    Get "/api/v1/exams/{exam}/export", Records [Shows("list of an exam")],
    ExportExam {
        exam: String,
        /// `registrations` (the default), `details` (with all personal columns), `seating` (by hall and seat), `unseated`, `absentees`, or
        /// `changes` (all that changed since anybody could begin).
        list: Option<String>,
        /// Only this district, by name or number.
        district: Option<String>,
        /// Only the venues of this name.
        venue: Option<String>,
        /// As an Excel workbook, and not as CSV.
        workbook: bool,
    } => Download as [CSV, XLSX];

    /// Gives the files for Safe Exam Browser of an exam that needs locked computers: one for each node that has the exam.
    Get "/api/v1/exams/{exam}/seb", Halls,
    ListSebFiles {
        exam: String,
        /// Its name or number. Left out: all that the caller sees.
        district: Option<String>,
        /// Gives the files for NVDA and JAWS instead. Nodes from 0.6.0 on take them, from candidates with the need `reader`.
        screen_reader: bool,
    } => Vec<SebFile>;

    /// Shows the seats that a draw would give. Changes nothing.
    Post "/api/v1/exams/{exam}/allotment/preview", Manage,
    PreviewAllotment { exam: String } with Draw => Allotment;

    /// Draws seats for those who have none. If it breaks off, the seats given so far stay.
    Post "/api/v1/exams/{exam}/allotment", Manage,
    AllotSeats { exam: String } with Draw => Allotment;

    /// Shows the seats that a draw would give the candidates of a resit. Changes nothing.
    Post "/api/v1/exams/{exam}/resits/{sitting}/allotment/preview", Manage,
    PreviewResitSeats { exam: String, sitting: SittingId } with ResitDraw => Allotment;

    /// Gives the candidates of a resit new seats in their districts. It is refused unless each of them gets one.
    Post "/api/v1/exams/{exam}/resits/{sitting}/allotment", Manage,
    AllotResitSeats { exam: String, sitting: SittingId } with ResitDraw => Allotment;

    /// Shows the seats that one draw for the exams of a day would give, exam by exam. Changes nothing.
    Post "/api/v1/allotment/preview", Manage,
    PreviewJointAllotment {} with JointDraw => Vec<Allotment>;

    /// Draws seats in the exams of a day at once. For a single exam it is that exam's own draw.
    Post "/api/v1/allotment", Manage,
    AllotJointly {} with JointDraw => Vec<Allotment>;

    /// Takes seats back, so that a later draw gives new ones. Seats of sittings that have opened stay.
    Post "/api/v1/exams/{exam}/unseat", Manage,
    UnseatCandidates { exam: String } with Unseat => Unseated;
}

/// An exam to be created.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewExam {
    /// Such as `tet-1`: 1 to 40 small letters, digits, `-`, `_` and `.`. It never changes.
    pub name: String,
    /// What candidates see it called.
    pub title: String,
    /// The board's name on the cards. Left out: the one that the board entered, or else that of the newest exam, or else the cluster's name.
    pub board: Option<String>,
    /// How long before a sitting opens its candidates must be at the venue. Left out: 60.
    pub report_before_minutes: Option<u16>,
}

/// What is null stays as it is.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ExamChange {
    /// What candidates see it called.
    pub title: Option<String>,
    /// The board's name on the cards.
    pub board: Option<String>,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: Option<u16>,
    /// Whether candidates can begin only with the exam stick or in Safe Exam Browser. A new exam does not need that. Taking the lock
    /// off takes two officers.
    pub needs_lock: Option<bool>,
}

/// The settings with which Safe Exam Browser opens one node's exam page. The other nodes of that exam centre or district take them too.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SebFile {
    /// The district's name.
    pub district: String,
    /// The exam centre whose own node it is. Empty for a district's node, which serves all exam centres without any.
    pub venue: String,
    /// The node's name.
    pub node: String,
    /// The address that the file opens.
    pub url: String,
    /// Ends Safe Exam Browser before the receipt. For staff only.
    pub quit_password: String,
    /// Whether it is the file for screen readers. Coordinators before 0.6.0 have none.
    #[serde(default)]
    pub screen_reader: bool,
    /// What to call the file.
    pub name: String,
    /// Its content. With any change to a setting, the nodes refuse it.
    pub text: String,
}

/// What people register for, and get one result in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamRow {
    /// By what commands name it.
    pub name: String,
    /// What candidates see it called.
    pub title: String,
    /// The board's name on the cards.
    pub board: String,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: u16,
    /// Whether candidates can begin only with the exam stick or in Safe Exam Browser.
    #[serde(default)]
    pub needs_lock: bool,
    /// Its candidates, without those who were removed.
    pub registered: u64,
    /// Those of them who have a seat.
    pub seated: u64,
    /// For how many an admit card was made, whether it is still right or not.
    pub cards: u64,
    /// When it was made from a list of names. Absent for an exam with applicants, seats and admit cards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slips_since: Option<i64>,
    /// Whether the console's lists leave it out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_hidden: bool,
    /// Its sittings, reserves and resits.
    pub sittings: Vec<SittingRow>,
    /// The electives that the papers of those sittings offer.
    pub electives: Electives,
    /// The first step of preparing the exam that is not done yet.
    pub step: ExamStep,
    /// What can be done with it now, whoever asks. In the list, `draw` and `close` go by its counts and times alone.
    #[serde(default)]
    pub possible: BTreeSet<ExamAction>,
    /// The furthest stage that it has published; null before its first publication.
    #[serde(default)]
    pub published: Option<Stage>,
    /// The stages that its next publication can have. Empty until it is closed.
    #[serde(default)]
    pub next_stages: Vec<Stage>,
}

impl ExamRow {
    /// Its sittings and resits, each [joined with its reserves](SittingRow::with_reserves).
    pub fn joined_sittings(&self) -> Vec<SittingRow> {
        let originals = self.sittings.iter().filter(|row| row.reserve_of.is_none());
        originals.map(|row| row.with_reserves(&self.sittings)).collect()
    }

    /// Whether its candidates get slips, and need neither seats nor admit cards.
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
    /// Take seats back.
    Unseat,
    /// Print admit cards. A resit has its own.
    Cards,
    /// Print the invigilators' sheets.
    HallSheets,
    /// Require locked computers, or allow any.
    Lock,
    /// Close the exam, or its resits.
    Close,
    /// Mark, correct the key, give orders, admit exceptions and publish.
    Results,
    /// End a test with slips without waiting for its absentees.
    EndEarly,
    /// Give another paper to the sittings with slips that nobody has begun.
    ReplacePaper,
    /// Plan a make-up in an exam with slips.
    MakeUp,
    /// An action of a newer version.
    #[serde(other)]
    Unknown,
}

/// The first thing that an exam lacks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ExamStep {
    /// Nobody is registered.
    #[default]
    Import,
    /// It has no sitting that takes place.
    Plan,
    /// Somebody has no seat.
    Allot,
    /// Somebody has no admit card.
    Cards,
    /// A paper is neither released nor scheduled.
    Release,
    /// It waits for its day.
    Ready,
    /// Its first sitting has opened, and its last has not ended.
    Running,
    /// All sittings have ended, so two officers can close it.
    Over,
    /// The centre is writing its answer sheets.
    Closing,
    /// Its answer sheets are signed, so its sittings can be marked and scored.
    Closed,
    /// A step of a newer version.
    #[serde(other)]
    Unknown,
}

/// One exam, with what takes a walk over its registrations.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamDetail {
    /// As the list of exams has it.
    #[serde(flatten)]
    pub exam: ExamRow,
    /// The only exam centres that its draws use, as `Pune/Modern College`. Empty if they use all.
    #[serde(default)]
    pub own_venues: Vec<String>,
    /// Each venue and sitting in which somebody is seated.
    pub venues: Vec<VenueFill>,
    /// How many candidates each category has, whatever its capitals. The empty one is of those without any.
    pub categories: Vec<(String, u64)>,
    /// The same by the code of the medium.
    pub mediums: Vec<(String, u64)>,
    /// The first 50 electives that its candidates chose, in alphabetical order.
    #[serde(default)]
    pub chosen_electives: Electives,
    /// The draws so far, the oldest first.
    pub draws: Vec<DrawRow>,
    /// The other exams of its days in which seats are still to be drawn, by name.
    #[serde(default)]
    pub draw_with: Vec<String>,
    /// What somebody should mend before the day.
    pub problems: Vec<ExamProblem>,
    /// The first 50 electives and mediums that candidates chose and none of its papers has. Empty until it has a sitting, and once it has begun.
    #[serde(default)]
    pub unmatched: Vec<UnmatchedChoice>,
    /// The candidates who match a debarred or disqualified person, or who seem to have applied twice.
    #[serde(default)]
    pub people: crate::prepare::namesakes::PeopleToCheck,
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
    /// Whether these candidates miss questions until it is matched. With an unmatched medium they get the paper's main language.
    pub loses_questions: bool,
}

/// What replaces an [`UnmatchedChoice`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ChoiceMatch {
    /// `electives` or `medium`.
    pub topic: Topic,
    /// The unmatched elective or language.
    pub value: String,
    /// One of the offered values. Null takes the choice away.
    pub means: Option<String>,
}

/// What matching has changed.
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
    /// What is wrong and what helps, in English. It follows the candidates' numbers and a colon.
    pub what: String,
}

/// The kinds of [`ExamProblem`].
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
    /// They have a disability or needs, and their hall is not accessible.
    NotAccessible,
    /// They have a scribe, and somebody has the next seat.
    NoRoomForScribe,
    /// Their venue is none of those that were imported for its district.
    UnknownVenue,
    /// Their other exam of the day has another name for them.
    TwoNames,
    /// Their paper lacks their medium.
    Medium,
    /// Their paper lacks one of their electives, or offers electives and they chose none.
    Elective,
    /// Their admit card no longer says what holds.
    Card,
    /// A kind of a newer version.
    #[serde(other)]
    Unknown,
}

/// How full a venue is in one sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenueFill {
    /// The district's name.
    pub district: String,
    /// The venue's name.
    pub venue: String,
    /// Null for seats in an exam without a sitting.
    pub sitting: Option<SittingId>,
    /// Its computers, spare ones included. 0 for a venue that only a list of candidates has named.
    pub seats: u32,
    /// This exam's candidates there.
    pub seated: u32,
    /// In how many of its halls they sit.
    pub halls: u32,
}

/// The officer's part in a draw.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Draw {
    /// The same seed, registrations, sittings and venues give the same seats.
    pub seed: u64,
    /// The share of each hall's computers that nobody gets, from 0 to 50. Left out: 10.
    pub spare_percent: Option<u8>,
}

/// A [`Draw`] for several exams.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct JointDraw {
    /// The exam centres of these exams, for this draw and later ones, or `all`. Left out: those that were named last, or else all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// The names of 1 to 16 exams that share a day, in any order.
    pub exams: Vec<String>,
    /// The same seed, exams, registrations, sittings and venues give the same seats.
    pub seed: u64,
    /// The share of each hall's computers that nobody gets, from 0 to 50. Left out: 10.
    pub spare_percent: Option<u8>,
}

/// A [`Draw`] for the candidates of a resit.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ResitDraw {
    /// The same seed, registrations, sittings and venues give the same seats.
    pub seed: u64,
    /// The share of each hall's computers that nobody gets, from 0 to 50. Left out: 10.
    pub spare_percent: Option<u8>,
    /// The exam centres at which it is held, such as `Pune/Modern College`. Candidates of other districts keep their seats. Without any,
    /// everybody gets a seat at their present exam centre.
    #[serde(default)]
    pub venues: Vec<String>,
}

/// A draw that was made.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrawRow {
    /// What it was made with.
    pub seed: u64,
    /// The share of computers that it kept spare.
    pub spare_percent: u8,
    /// When the draw was recorded, before its seats were written; milliseconds since 1970.
    pub at: i64,
    /// Who asked for it.
    pub by: String,
    /// The other exams of the same draw, by name.
    #[serde(default)]
    pub together_with: Vec<String>,
}

/// What a draw gives in one exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Allotment {
    /// The exam's name.
    #[serde(default)]
    pub exam: String,
    /// The other exams of its days that wait for seats and are not in this draw, by name.
    #[serde(default)]
    pub left_out: Vec<String>,
    /// What it is made with.
    pub seed: u64,
    /// The share of computers that it keeps spare.
    pub spare_percent: u8,
    /// How many keep the seat that they have.
    pub kept: u64,
    /// How many get a seat by it.
    pub seated: u64,
    /// How many of those get it outside the district of their first choice.
    pub elsewhere: u64,
    /// Every venue of the sittings' districts afterwards, empty ones too.
    pub venues: Vec<VenueFill>,
    /// Who has no seat afterwards.
    pub unseated: Vec<UnseatedGroup>,
    /// How many of those who get a seat have an admit card that lacks it.
    pub outdated_cards: u64,
}

/// Candidates who have no seat, for one reason and in one place.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UnseatedGroup {
    /// Why they have no seat, for programs that must not parse `why`.
    pub reason: Reason,
    /// The same in English, with what helps.
    pub why: String,
    /// The name of their first choice, or of the district of the venue that they are bound to; empty for none.
    pub district: String,
    /// The candidates of this group, who all stay without a seat.
    pub candidates: NamedCandidates,
}

/// Whose seats are taken back. Without a district and a venue: everybody's.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Unseat {
    /// Only those of this district, by name or number.
    pub district: Option<String>,
    /// Only those in venues of this name.
    pub venue: Option<String>,
}

/// What came of taking seats back.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Unseated {
    /// How many have no seat now.
    pub unseated: u64,
    /// Those of them who have an admit card with the old seat.
    pub outdated_cards: NamedCandidates,
}
