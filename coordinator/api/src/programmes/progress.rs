//! How far a programme's rounds have come, what in them needs somebody, and their slips. A trainer gets only her own
//! groups.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{Call, exam_day::halls::HallSheet, operation::operations, prepare::slips::Slip};

/// The maximum number of rounds in one reply of [`ListRounds`].
pub const ROUNDS_AT_ONCE: usize = 6;

/// The maximum number of slips in one reply of [`ListRoundSlips`].
pub const ROUND_SLIPS_AT_ONCE: u64 = 2_000;

operations! {
    /// Lists a programme's rounds with their counts, the newest first, six at a time. It reads no answer, so it can be
    /// polled.
    Get "/api/v1/programmes/{programme}/rounds", Records,
    ListRounds {
        programme: String,
        /// How many of the newest rounds to leave out.
        skip: Option<u32>,
        /// The most rounds to return: up to 6, which is the default.
        limit: Option<u32>,
    } => RoundList;

    /// Returns a round's counts by district, and what needs somebody. A round of up to 60 tests comes with its trainers
    /// and their tests, and a larger one if `district` or `need` is given. It reads no answer, so it can be polled.
    Get "/api/v1/programmes/{programme}/rounds/{round}", Records,
    GetRound {
        programme: String,
        round: String,
        /// Lists the trainers and tests of this district.
        district: Option<String>,
        /// Lists the trainers and tests that have a need of this kind, such as `essays`.
        need: Option<String>,
    } => RoundDetail;

    /// Returns a round's slips with the invigilators' sheets, group by group, and at most 2,000 slips at a time.
    Get "/api/v1/programmes/{programme}/rounds/{round}/slips", Manage [Shows("slips with access codes and hall codes")],
    ListRoundSlips {
        programme: String,
        round: String,
        /// Returns only this district's groups.
        district: Option<String>,
        /// Returns only this trainer's groups.
        trainer: Option<String>,
        /// How many groups to leave out: the `next` of the reply before.
        skip: Option<u32>,
        /// The most groups to return: up to 100, which is the default.
        limit: Option<u32>,
        /// The language of those for whom the list names none: `en`, `hi`, `mr` or `ur`.
        language: Option<String>,
        /// Adds the QR code of this field to each slip: `link` or `server_link`.
        qr: Option<String>,
    } => RoundSlips;
}

/// One page of a programme's rounds.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundList {
    /// At most six rounds, the newest first.
    pub rounds: Vec<RoundRow>,
    /// The value of `skip` for the older rounds. Null if there are none.
    pub next: Option<u32>,
}

/// A round in all.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundRow {
    /// Its number, such as `2`, or `2.1` for a repeat.
    pub round: String,
    /// The title that candidates see.
    pub title: String,
    /// How far its slowest test has come.
    pub stage: RoundStage,
    /// Whether its tests need no invigilator.
    #[serde(default)]
    pub unsupervised: bool,
    /// Whether it can still be moved or cancelled, because some of its tests have not opened.
    #[serde(default)]
    pub can_change: bool,
    /// When its first test opens.
    pub opens: i64,
    /// When its last test ends.
    pub ends: i64,
    /// The number of its tests that have people.
    pub tests: u32,
    /// The number of its tests whose candidates can see their marks.
    pub tests_shown: u32,
    /// Where its people are.
    pub counts: RoundCounts,
    /// How many tests the main server has made or changed, and how many it has to, which is 0 until they are counted.
    /// Null once it has finished.
    pub planning: Option<[u32; 2]>,
    /// What needs somebody, the most urgent first, with one entry for each kind.
    pub needs: Vec<Need>,
    /// The caller's own tests, if she is a trainer.
    pub own_tests: Vec<GroupRow>,
}

/// How far a round, or one of its tests, has come.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RoundStage {
    /// Nobody can begin yet.
    #[default]
    Planned,
    /// It has opened, and somebody can still begin or answer.
    UnderWay,
    /// Its time is over, and it is not closed yet.
    Over,
    /// It is closed, and the marks are not shown yet.
    Closed,
    /// Everybody who sat can see their marks, unless those are held back. A test that nobody sat is done too.
    Done,
    /// A manager has cancelled it.
    Cancelled,
}

/// The people of a round, a district, a trainer or a test. The other numbers add up to `expected`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundCounts {
    /// Everybody who is to sit, or has begun.
    pub expected: u64,
    /// The number of people who have not begun, and still can.
    pub not_begun: u64,
    /// The number of people who have begun, and have not handed in.
    pub sitting: u64,
    /// The number of people who have handed in.
    pub done: u64,
    /// The number of people who have not begun in time, as their exam servers have confirmed.
    pub absent: u64,
    /// Those who are not known to have handed in, and whose exam servers are cut off or have not delivered.
    pub not_known: u64,
}

/// Something that keeps tests of a round from going on.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Need {
    /// What it is.
    pub kind: NeedKind,
    /// Who must act: `manager`, `trainer`, `officer` or `engineer`.
    pub who: String,
    /// What has happened, in English.
    pub text: String,
    /// What to do, in English.
    pub remedy: String,
    /// The number of tests that it concerns.
    pub tests: u32,
    /// The name of the first of these tests.
    pub first_test: Option<String>,
}

/// What a round needs, the most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum NeedKind {
    /// The main server cannot bring every test in line with the round and the list.
    Planning,
    /// An exam of the board sits in the district on that day.
    BoardsDay,
    /// The test opens within a day, and no exam server of its district is connected.
    NotConnected,
    /// The test has opened, and none of its exam servers is connected and up to date.
    CutLine,
    /// The test is over, and one of its exam servers has not delivered.
    Undelivered,
    /// The test does not go on by itself, for example after an outage or a restore.
    Waiting,
    /// A question has different keys in the programme's tests and banks.
    Keys,
    /// Marks are held back until somebody decides.
    HeldMarks,
    /// The test has essays to be marked.
    Essays,
    /// The test's essays are marked, and its marks are not shown.
    Marked,
    /// There is no portal on which marks could be shown.
    NoPortal,
    /// The trainer has not activated her account.
    NotActivated,
}

/// A round by district.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundDetail {
    /// The round in all.
    #[serde(flatten)]
    pub row: RoundRow,
    /// Its districts, by name.
    pub districts: Vec<RoundDistrict>,
}

/// One district in a round.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundDistrict {
    /// The district's name.
    pub name: String,
    /// Where its people are.
    pub counts: RoundCounts,
    /// The most urgent need of its tests, other than a trainer's account.
    pub need: Option<NeedKind>,
    /// Its trainers, by name. It is empty for a district that was not asked for.
    pub trainers: Vec<RoundTrainer>,
}

/// One trainer's tests in one district.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundTrainer {
    /// The name of her account. It is empty for the people without a trainer.
    pub name: String,
    /// Where the people of `tests` are.
    pub counts: RoundCounts,
    /// Her tests, in the order of their start.
    pub tests: Vec<GroupRow>,
}

/// The test of one group: one trainer's batch in one district.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct GroupRow {
    /// The test's short name, which commands and paths use.
    pub test: String,
    /// The number of its sitting.
    pub sitting: SittingId,
    /// The district's name.
    pub district: String,
    /// The name of the trainer's account; may be empty.
    pub trainer: String,
    /// The batch as the list names it, or else the name of its slot.
    pub batch: String,
    /// From when attempts may start.
    pub opens: i64,
    /// When it ends, without anybody's extra time.
    pub ends: i64,
    /// How far it has come.
    pub stage: RoundStage,
    /// Where its people are.
    pub counts: RoundCounts,
    /// What it needs, the most urgent first.
    pub needs: Vec<NeedKind>,
}

/// A part of a round's slips.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundSlips {
    /// The round's title.
    pub title: String,
    /// Who holds the tests, as the slips name it.
    pub board: String,
    /// The groups, by district, trainer and start.
    pub groups: Vec<GroupSlips>,
    /// The number of people in all groups that were asked for, on all pages.
    pub total: u64,
    /// The value of `skip` for the further groups. Null if there are none.
    pub next: Option<u32>,
    /// The names of all districts in which the caller has groups.
    pub districts: Vec<String>,
}

/// What one group needs on its day.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct GroupSlips {
    /// The short name of the group's test.
    pub test: String,
    /// The district's name.
    pub district: String,
    /// The name of the trainer's account; may be empty.
    pub trainer: String,
    /// The batch as the list names it, or else the name of its slot.
    pub batch: String,
    /// From when attempts may start.
    pub opens: i64,
    /// The invigilator's sheet for each day on which the test can still be sat.
    pub sheets: Vec<HallSheet>,
    /// The slips of its people.
    pub slips: Vec<Slip>,
}

impl ListRoundSlips {
    /// Fetches every page from the first, and returns them as one.
    pub async fn all_pages<E>(self, api: &impl Call<Self, E>) -> Result<RoundSlips, E> {
        let from = |skip| Self { skip, ..self.clone() };
        let mut all = api.run(from(None)).await?;
        while all.next.is_some() {
            let more = api.run(from(all.next)).await?;
            all.groups.extend(more.groups);
            all.next = more.next;
        }
        Ok(all)
    }
}

impl std::iter::Sum for RoundCounts {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), |sum, one| Self {
            expected: sum.expected + one.expected,
            not_begun: sum.not_begun + one.not_begun,
            sitting: sum.sitting + one.sitting,
            done: sum.done + one.done,
            absent: sum.absent + one.absent,
            not_known: sum.not_known + one.not_known,
        })
    }
}

impl NeedKind {
    /// Returns the kind's name in JSON, which is also the value of the parameter `need`.
    pub fn name(self) -> String {
        let value = serde_json::to_value(self).unwrap_or_default();
        value.as_str().unwrap_or_default().to_owned()
    }
}
