//! The request that creates a class test, and what its check reports.

use exams::{Patch, blueprint::BlueprintRow};
use protocol::choices::Electives;
use serde::{Deserialize, Serialize};

use crate::{Decided, InputError, prepare::test_banks::BankSaved};

/// The minutes of an attempt, unless the request or an earlier test gives others.
pub const USUAL_MINUTES: u16 = 60;
/// The minutes of grace, unless the request or an earlier test gives others.
pub const USUAL_GRACE_MINUTES: u16 = 15;
/// The days for which an unsupervised test is open, unless the request or an earlier test gives others.
pub const USUAL_OPEN_DAYS: u16 = 7;
/// The maximum number of a list's further columns that a test keeps.
pub const COLUMNS_MAX: usize = 6;

/// A class test that is to be checked or created.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewClassTest {
    /// The short name. Without it, a free one is derived from the title. Send the name that the check returned, and a
    /// repeated request completes the first instead of being refused.
    pub name: Option<String>,
    /// Whether `name` is only what a check proposed. An examiner then gets a free one if another test has taken it since.
    #[serde(default)]
    pub may_rename: bool,
    /// The title. If it is empty, it is the bank's, or the earlier test's with `, post-test`.
    #[serde(default)]
    pub title: String,
    /// The district's name or number. The default is the earlier test's district, or the caller's only one.
    pub district: Option<String>,
    /// Who sits the test.
    pub people: ClassPeople,
    /// Where the questions come from. It may be null in a check, and whenever the check says `has_paper`.
    pub questions: Option<ClassQuestions>,
    /// How a paper is drawn for each batch. Without it, everybody gets all the questions.
    pub draw: Option<ClassDraw>,
    /// From when the first batch may start. A time within the last five minutes means now.
    pub opens: i64,
    /// The starts of the batches, in their order. A batch that has none starts when the one before has ended, or in a
    /// post-test as long after it as in the earlier test.
    #[serde(default)]
    pub starts: Vec<BatchStart>,
    /// The minutes of an attempt. The default is the earlier test's, or 60.
    pub minutes: Option<u16>,
    /// How many minutes late somebody may begin and still get the full time. The default is the earlier test's, or 15.
    pub grace_minutes: Option<u16>,
    /// Whether the test needs no invigilator. It then has one batch, which may be open for days. This cannot be changed
    /// later. The default is the earlier test's, or false.
    pub unsupervised: Option<bool>,
    /// For how many days an unsupervised test is open, at most 14. It replaces `grace_minutes`. Without either, it is open
    /// as long as the earlier test, or for 7 days.
    pub open_days: Option<u16>,
    /// Splits the people into this many batches of equal size. Without it, the batches are those of the list.
    pub batches: Option<u16>,
    /// Whether the test closes by itself and shows the marks. The default is true for an examiner, and for an
    /// unsupervised test.
    pub closes_itself: Option<bool>,
    /// Whether candidates see their rank and percentile.
    #[serde(default)]
    pub shows_rank: bool,
}

/// The start of one batch.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct BatchStart {
    /// From when the batch's attempts may start.
    pub opens: i64,
    /// Replaces `opens` by so many seconds after the test's creation. A repeated request then means the same time.
    #[serde(default)]
    pub after_seconds: Option<u32>,
}

/// Who sits a class test.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ClassPeople {
    /// The people of a list, at most 500.
    List(Vec<ListedName>),
    /// The people of the earlier test with this short name. They keep their slips, batches and extra time.
    Earlier(String),
}

/// One line of a class list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct ListedName {
    /// The name, and whatever else is known, such as a roll number or extra time.
    pub person: Patch,
    /// The batch's name; may be empty. It is read only when a test is created.
    pub batch: String,
    /// A staff number, PRN or the like; may be empty. Within one examiner's tests, the same ID is the same person with
    /// the same slip. An exam that is no test ignores it, and `columns` too.
    pub id: String,
    /// At most six further columns, such as the school, as pairs of header and value.
    pub columns: Vec<(String, String)>,
    /// Extra time in minutes, at most the test's own length. It replaces the share in `person`.
    pub extra_minutes: Option<u16>,
    /// Settles the doubt if the ID is known under another name: it is the same person, and has this name.
    pub keeps: Option<KeptName>,
}

/// Which of a person's two names is right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum KeptName {
    /// The name in their last test.
    Known,
    /// The name in the new list. Earlier tests keep the name that they have.
    Listed,
}

/// Where a class test's questions come from.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ClassQuestions {
    /// Sealed papers, such as `1v1`: a paper that was uploaded for this test, or the parts of a bank. Several need a
    /// draw. A test seals its own copy of a bank.
    Papers(Vec<String>),
    /// A sealed copy of the papers of the earlier test with this short name, with their corrected keys.
    SameAs(String),
}

/// How each batch's paper is drawn from a bank.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct ClassDraw {
    /// The kinds of question in each paper.
    pub rows: Vec<BlueprintRow>,
    /// The marks that a wrong answer costs. Without it, each question keeps its own penalty.
    pub penalty: Option<String>,
    /// Whether used questions may be drawn when there are too few unused ones.
    pub reuse: bool,
}

/// What a request would create.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about one test")]
pub struct ClassTestPlan {
    /// The short name.
    pub name: String,
    /// The title.
    pub title: String,
    /// The district's name.
    pub district: String,
    /// Whether it is a test, which has an owner. Otherwise it is an exam that officers run.
    pub is_test: bool,
    /// Whether it needs no invigilator.
    #[serde(default)]
    pub unsupervised: bool,
    /// Whether an earlier request with this name got as far as the paper, so that no file need be uploaded again.
    pub has_paper: bool,
    /// Whether an earlier request with this name has registered the people too, so that nothing is left to create.
    #[serde(default)]
    pub exists: bool,
    /// The electives that the questions offer.
    #[serde(default)]
    pub electives: Electives,
    /// Each person's name and roll number, in the order of the list.
    pub people: Vec<(String, String)>,
    /// How many of the people keep a slip that they have.
    pub known: usize,
    /// The IDs that are known under another name. Each must be settled before the test can be created.
    pub doubts: Vec<NameDoubt>,
    /// The batches, in their order. A class that is not divided is one batch.
    pub batches: Vec<PlannedBatch>,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// What may go wrong, in English, such as an exam of the board on that day.
    pub warnings: Vec<String>,
}

/// An ID that an earlier test has under another name.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NameDoubt {
    /// The person's index in the list, from 0.
    pub place: usize,
    /// The ID as the list has it.
    pub id: String,
    /// The name in the list.
    pub listed: String,
    /// The name in the person's last test.
    pub known: String,
    /// How the request settles the doubt. Null if it does not.
    pub keeps: Option<KeptName>,
}

/// One batch of a class test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PlannedBatch {
    /// Its sitting's title, such as `Batch A`.
    pub title: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// The indices of its people in the list.
    pub people: Vec<usize>,
}

/// A class test that was created.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CreatedClassTest {
    /// What was created.
    pub plan: ClassTestPlan,
    /// The releases of its papers that this request asked for. Where two officers decide, each waits for the second.
    pub releases: Vec<Decided>,
    /// What a file that is drawn from does to its examiner's banks. Only a check of a file has it.
    #[serde(default)]
    pub bank: Option<BankSaved>,
    /// The lines of a file that were accepted but look like mistakes.
    #[serde(default)]
    pub warnings: Vec<InputError>,
}

impl Default for ClassPeople {
    fn default() -> Self {
        Self::List(Vec::new())
    }
}

impl From<Patch> for ListedName {
    fn from(person: Patch) -> Self {
        Self {
            person,
            ..Self::default()
        }
    }
}
