//! Tests and their examiners. A test is an exam with an owner, who runs it alone.
//!
//! An examiner is an account without a role, which may call only [`OPERATIONS`], and only about its own tests.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{
    Decided, Operation, PaperRow,
    access::{accounts, tokens},
    exam_day::{amendments, overview},
    machines::{districts, lan, one_pc},
    operation::operations,
    prepare::{
        banks, class_tests,
        exams::{self, ExamRow, ExamStep},
        papers, sittings, slips, test_banks,
    },
    programmes::charter,
};

/// The names of the operations that an examiner may call. The service checks what their parameters name. Each handler
/// must itself check what its body names, and must list nothing of the board's or of another examiner's.
pub const OPERATIONS: &[&str] = &[
    // Her own account, and the installation.
    accounts::GetCaller::SPEC.name,
    accounts::ChangePassword::SPEC.name,
    accounts::SignOut::SPEC.name,
    lan::GetLan::SPEC.name,
    one_pc::GetInstallation::SPEC.name,
    districts::ListDistricts::SPEC.name,
    // Her tokens.
    tokens::ListTokens::SPEC.name,
    tokens::AddOwnToken::SPEC.name,
    tokens::RemoveToken::SPEC.name,
    // Her tests.
    ListTests::SPEC.name,
    FindTest::SPEC.name,
    SetTestOptions::SPEC.name,
    SetColleagues::SPEC.name,
    exams::ListExams::SPEC.name,
    exams::GetExam::SPEC.name,
    sittings::ListSittings::SPEC.name,
    class_tests::CheckClassTest::SPEC.name,
    class_tests::CreateClassTest::SPEC.name,
    class_tests::CreateTestFromFile::SPEC.name,
    class_tests::AddLatecomers::SPEC.name,
    class_tests::HideExam::SPEC.name,
    // Her programmes.
    charter::ListProgrammes::SPEC.name,
    charter::GetProgramme::SPEC.name,
    crate::programmes::certificates::GetCertificates::SPEC.name,
    crate::programmes::certificates::ExportCertificates::SPEC.name,
    crate::programmes::certificates::WithdrawCertificates::SPEC.name,
    charter::InviteTrainers::SPEC.name,
    charter::SettleSlips::SPEC.name,
    crate::programmes::list::ImportList::SPEC.name,
    crate::programmes::list::ExportList::SPEC.name,
    crate::programmes::planning::PlanRound::SPEC.name,
    crate::programmes::planning::PlanRoundFromFile::SPEC.name,
    crate::programmes::planning::MoveRound::SPEC.name,
    crate::programmes::planning::CancelRound::SPEC.name,
    crate::programmes::planning::RepeatRound::SPEC.name,
    crate::programmes::planning::GetPlanning::SPEC.name,
    // Papers and banks.
    banks::CountBank::SPEC.name,
    banks::ListDraws::SPEC.name,
    banks::PreviewDraw::SPEC.name,
    banks::DrawPapers::SPEC.name,
    banks::TracePaper::SPEC.name,
    test_banks::ListBanks::SPEC.name,
    test_banks::GetBank::SPEC.name,
    test_banks::ReadBank::SPEC.name,
    test_banks::SaveBank::SPEC.name,
    papers::ListPapers::SPEC.name,
    papers::ImportPaper::SPEC.name,
    papers::ExportPaper::SPEC.name,
    // People and slips.
    crate::prepare::candidates::FindCandidates::SPEC.name,
    crate::prepare::candidates::GetCandidate::SPEC.name,
    slips::RegisterNames::SPEC.name,
    slips::ListSlips::SPEC.name,
    slips::GetSignInLink::SPEC.name,
    slips::RegisterAgain::SPEC.name,
    slips::RenewSlip::SPEC.name,
    slips::RenewSlips::SPEC.name,
    crate::prepare::registrations::CorrectRegistration::SPEC.name,
    // The day of the test.
    crate::exam_day::halls::MakeTestSheets::SPEC.name,
    crate::exam_day::halls::ReplaceTestCode::SPEC.name,
    class_tests::StartNow::SPEC.name,
    class_tests::GetTestAttendance::SPEC.name,
    class_tests::ReplacePaper::SPEC.name,
    class_tests::EndEarly::SPEC.name,
    class_tests::PlanMakeUp::SPEC.name,
    overview::GetProgress::SPEC.name,
    amendments::GetSitting::SPEC.name,
    amendments::PreviewChange::SPEC.name,
    amendments::ChangeSitting::SPEC.name,
    // Closing and marking.
    crate::close::endings::GetEnding::SPEC.name,
    crate::close::endings::CloseTest::SPEC.name,
    crate::close::closings::PreviewClosing::SPEC.name,
    crate::close::closings::CloseExam::SPEC.name,
    crate::close::closings::ListEditions::SPEC.name,
    crate::close::closings::ListArrivals::SPEC.name,
    crate::close::closings::PreviewException::SPEC.name,
    crate::close::closings::AdmitException::SPEC.name,
    crate::mark::marks::GetMarkingStatus::SPEC.name,
    crate::mark::marks::GetMarkedQuestion::SPEC.name,
    crate::mark::marks::GetScript::SPEC.name,
    crate::mark::marks::GiveMark::SPEC.name,
    crate::mark::review::ListReviews::SPEC.name,
    crate::mark::review::DecideReview::SPEC.name,
    crate::mark::analysis::AnalyseItems::SPEC.name,
    papers::PreviewKey::SPEC.name,
    papers::CorrectKey::SPEC.name,
    crate::mark::corrections::GetCorrectionProgress::SPEC.name,
    crate::mark::corrections::ListDisagreements::SPEC.name,
    crate::mark::corrections::PreviewKeyChoice::SPEC.name,
    crate::mark::corrections::ChooseKey::SPEC.name,
    crate::publish::results::ListRules::SPEC.name,
    crate::publish::results::PreviewRules::SPEC.name,
    crate::publish::results::SetRules::SPEC.name,
    crate::publish::results::GetResultProgress::SPEC.name,
    // Marks.
    crate::publish::class_marks::GetShownMarks::SPEC.name,
    crate::publish::class_marks::ListExplanations::SPEC.name,
    crate::publish::class_marks::ShowMarks::SPEC.name,
    crate::publish::class_marks::ListMarkedSheets::SPEC.name,
    crate::publish::class_marks::GetMarkList::SPEC.name,
    crate::publish::held_marks::ListHeldMarks::SPEC.name,
    crate::publish::held_marks::DecideHeldMarks::SPEC.name,
    crate::publish::results::ListExamResults::SPEC.name,
    crate::publish::results::ExplainResult::SPEC.name,
    crate::publish::results::ExportExamResults::SPEC.name,
    crate::publish::results::SummariseExam::SPEC.name,
    crate::publish::reports::GetReport::SPEC.name,
    crate::publish::reports::ListReportChoices::SPEC.name,
    crate::programmes::marks::ExportRoundMarks::SPEC.name,
    crate::programmes::marks::AnalyseRound::SPEC.name,
    crate::publish::changes::ListMarkChanges::SPEC.name,
];

/// The names of the operations that a programme's trainer may call, about the groups that she trains. None of them shows
/// her a key, a paper or a bank.
pub const TRAINERS_OPERATIONS: &[&str] = &[
    // Her own account, and the installation.
    accounts::GetCaller::SPEC.name,
    accounts::ChangePassword::SPEC.name,
    accounts::SignOut::SPEC.name,
    lan::GetLan::SPEC.name,
    one_pc::GetInstallation::SPEC.name,
    districts::ListDistricts::SPEC.name,
    // Her programmes and their tests.
    crate::programmes::progress::ListRounds::SPEC.name,
    crate::programmes::progress::GetRound::SPEC.name,
    crate::programmes::progress::ListRoundSlips::SPEC.name,
    charter::ListProgrammes::SPEC.name,
    charter::GetProgramme::SPEC.name,
    ListTests::SPEC.name,
    FindTest::SPEC.name,
    exams::ListExams::SPEC.name,
    exams::GetExam::SPEC.name,
    sittings::ListSittings::SPEC.name,
    // Her people.
    crate::prepare::candidates::FindCandidates::SPEC.name,
    crate::prepare::candidates::GetCandidate::SPEC.name,
    slips::ListSlips::SPEC.name,
    slips::GetSignInLink::SPEC.name,
    crate::prepare::registrations::CorrectRegistration::SPEC.name,
    // The day of her test.
    crate::exam_day::halls::MakeTestSheets::SPEC.name,
    crate::exam_day::halls::ReplaceTestCode::SPEC.name,
    class_tests::GetTestAttendance::SPEC.name,
    overview::GetProgress::SPEC.name,
    amendments::GetSitting::SPEC.name,
    amendments::PreviewChange::SPEC.name,
    amendments::ChangeSitting::SPEC.name,
    crate::close::endings::GetEnding::SPEC.name,
    // Her essays and marks.
    crate::mark::marks::GetMarkingStatus::SPEC.name,
    crate::mark::marks::GetMarkedQuestion::SPEC.name,
    crate::mark::marks::GetScript::SPEC.name,
    crate::mark::marks::GiveMark::SPEC.name,
    crate::publish::results::GetResultProgress::SPEC.name,
    crate::publish::results::ListExamResults::SPEC.name,
    crate::publish::results::SummariseExam::SPEC.name,
    crate::publish::class_marks::GetShownMarks::SPEC.name,
    crate::publish::class_marks::ShowMarks::SPEC.name,
    crate::publish::class_marks::GetMarkList::SPEC.name,
    crate::publish::held_marks::ListHeldMarks::SPEC.name,
    crate::publish::reports::GetReport::SPEC.name,
    crate::publish::reports::ListReportChoices::SPEC.name,
    crate::programmes::marks::ExportRoundMarks::SPEC.name,
];

/// The examiners' operations that are refused for a programme. Its tests get their people from its list, and their
/// papers from its rounds.
pub const NOT_FOR_PROGRAMMES: &[&str] = &[
    SetColleagues::SPEC.name,
    class_tests::CheckClassTest::SPEC.name,
    class_tests::CreateClassTest::SPEC.name,
    class_tests::CreateTestFromFile::SPEC.name,
    class_tests::AddLatecomers::SPEC.name,
    class_tests::ReplacePaper::SPEC.name,
    class_tests::PlanMakeUp::SPEC.name,
    slips::RegisterNames::SPEC.name,
    slips::RegisterAgain::SPEC.name,
];

/// The maximum number of tests in one reply of [`ListTests`].
pub const TESTS_AT_ONCE: usize = 50;

operations! {
    /// Lists the tests, the newest first, 50 at a time. An examiner gets her own, and officers and auditors get all.
    /// Other roles get only titles and times, and the role `district` only those of its own districts. A programme's
    /// tests are listed only by their name, and otherwise as one row for each round.
    Get "/api/v1/tests", Status,
    ListTests {
        /// Lists only the test of this name. The list is empty for an exam that is no test.
        exam: Option<String>,
        /// Lists only the tests and rounds of this district.
        district: Option<String>,
        /// How many of the newest tests to leave out.
        skip: Option<u32>,
        /// The most tests to return: up to 50, which is the default.
        limit: Option<u32>,
    } => TestList;

    /// Returns the rows of one test, which the lists of exams, sittings and papers leave out for the board's staff. Give
    /// one of the parameters. The result is null if it names nothing that belongs to a test.
    Get "/api/v1/tests/find", Records,
    FindTest {
        /// The test's name.
        exam: Option<String>,
        /// One of its sittings.
        sitting: Option<SittingId>,
        /// One of its papers, such as `2v1`.
        paper: Option<String>,
    } => Option<FoundTest>;

    /// Changes whether a test closes by itself, and whether its candidates see their rank.
    Post "/api/v1/exams/{exam}/options", Officers,
    SetTestOptions { exam: String } with TestOptionsChange => Decided;

    /// Replaces a test's further examiners, who may do what its owner may, except print or renew slips and choose a paper.
    Post "/api/v1/exams/{exam}/colleagues", Officers,
    SetColleagues { exam: String } with Colleagues => Decided;

    /// Gives a test to another examiner. Its former owner and colleagues lose it, and her other open tests of its people.
    Post "/api/v1/exams/{exam}/owner", Officers,
    GiveTest { exam: String } with NewOwner => Decided;
}

/// One page of the list of tests.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TestList {
    /// At most 50 tests, the newest first.
    pub tests: Vec<TestRow>,
    /// The number of tests on all pages, not counting those of rounds.
    pub total: u64,
    /// The ten newest rounds of programmes, each in place of its tests. Only the first page has them.
    #[serde(default)]
    pub rounds: Vec<ListedRound>,
}

/// A programme's round, as far as the caller may see its tests.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListedRound {
    /// The programme and the number by which commands name the round.
    #[serde(flatten)]
    pub name: RoundName,
    /// The number of its tests.
    pub tests: u32,
    /// The names of their districts.
    pub districts: Vec<String>,
    /// When the first of them opens.
    pub opens: i64,
    /// When the last of them ends.
    pub ends: i64,
}

/// What names a programme's round.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundName {
    /// The programme's short name.
    pub programme: String,
    /// The programme's title.
    pub programme_title: String,
    /// The round's number, such as `2` or `2.1`.
    pub round: String,
    /// The round's title.
    pub title: String,
}

/// A test. For roles other than officer and auditor, `owner`, `colleagues`, `options` and `registered` are empty.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about one test")]
pub struct TestRow {
    /// The exam's short name, which commands and paths use.
    pub name: String,
    /// The title that candidates see.
    pub title: String,
    /// The name of the examiner who owns it. Null for a test of one PC's sole officer.
    pub owner: Option<String>,
    /// The names of its further examiners.
    pub colleagues: Vec<String>,
    /// The name of the district whose exam servers hold it.
    pub district: String,
    /// The choices that its examiners can change at any time.
    pub options: TestOptions,
    /// Whether it needs no invigilator. That was chosen at its creation.
    #[serde(default)]
    pub unsupervised: bool,
    /// Its batches and make-ups, in the order of their start.
    pub batches: Vec<TestBatch>,
    /// The number of candidates, not counting removed ones.
    pub registered: u64,
    /// How far it has come.
    pub step: ExamStep,
    /// Whether its examiner has hidden it from the console's lists.
    pub is_hidden: bool,
    /// Whether one of its batches cannot start, because an exam of the board sits in the district on that day.
    pub is_blocked: bool,
    /// The number of people whose marks are held back until its examiner decides, or shows the new marks.
    #[serde(default)]
    pub held_marks: u64,
    /// Whether it would close by itself, but waits for its examiner after an outage or a restore.
    #[serde(default)]
    pub waits_for_examiner: bool,
    /// Whether somebody who does not run it, such as a former colleague, could have printed slips that still work.
    #[serde(default)]
    pub has_exposed_slips: bool,
    /// The round of a programme that it belongs to, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub round: Option<RoundName>,
    /// The trainer and the batch of a round's test, in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
}

/// A test, in the forms of the ordinary lists.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FoundTest {
    /// The test as an exam, with its sittings.
    pub exam: ExamRow,
    /// The papers of its sittings.
    pub papers: Vec<PaperRow>,
}

/// One batch or make-up of a test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TestBatch {
    /// The number of its sitting.
    pub sitting: SittingId,
    /// Its title, such as `Morning`.
    pub title: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// Whether it cannot start, because an exam of the board sits in the district on that day.
    pub is_blocked: bool,
}

/// The choices that a test's examiners can change at any time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TestOptions {
    /// Whether the test closes once its last batch is over and every answer has arrived. A test without essays then
    /// shows the marks, without the answers.
    pub closes_itself: bool,
    /// Whether candidates see their rank and percentile.
    pub shows_rank: bool,
}

/// Changes to a test's options. A field that is null keeps its value.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TestOptionsChange {
    /// Whether the test closes by itself.
    pub closes_itself: Option<bool>,
    /// Whether candidates see their rank and percentile.
    pub shows_rank: Option<bool>,
}

/// The further examiners of a test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Colleagues {
    /// The names of at most 20 examiners' accounts. An empty list leaves the test to its owner.
    pub names: Vec<String>,
}

/// The examiner who is to own a test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewOwner {
    /// The name of an examiner's account.
    pub examiner: String,
}
