//! Plans, moves, cancels and repeats a programme's rounds. Each operation only previews unless it is `confirmed`. It stores
//! what is wanted, and the leader then makes and changes the tests.

use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{
    BadRequest, Body, InputError, JSON_BYTES_MAX, Operation, Upload,
    operation::operations,
    prepare::{
        class_tests::{ClassDraw, ClassQuestions},
        test_banks::{BankSaved, SaveBank},
    },
};

operations! {
    /// Plans a programme's next round, which gives each trainer's batch a test. Whatever the request leaves out comes from
    /// the last round. Repeating a request while its round is not over returns that round.
    Post "/api/v1/programmes/{programme}/rounds", Officers,
    PlanRound {
        programme: String,
        /// Plans the round. Otherwise it is only previewed.
        confirmed: bool,
    } with NewRound => RoundPlan;

    /// Plans a round like `PlanRound`, with its questions from a file. The body is that operation's JSON without `questions`
    /// on one line, and then the file. A file that is drawn from becomes the programme's bank. The parameters from
    /// `recognise` on mean the same as in `SaveBank`.
    Post "/api/v1/programmes/{programme}/rounds-from-file", Officers,
    PlanRoundFromFile {
        programme: String,
        /// Plans the round. Otherwise it is only previewed.
        confirmed: bool,
        recognise: bool,
        title: Option<String>,
        gone: Option<u32>,
        file_keys: Option<String>,
        corrected_keys: Option<String>,
        partial: bool,
        format: Option<String>,
        language: Option<String>,
        keep_order: Option<String>,
        penalty: Option<String>,
        columns: Option<String>,
        key_from_emphasis: Option<bool>,
    } with Upload => RoundPlan;

    /// Gives a round other days or times, in all districts or in some. Tests that have opened stay as they are.
    Post "/api/v1/programmes/{programme}/rounds/{round}/move", Officers,
    MoveRound {
        programme: String,
        round: String,
        /// Moves the round. Otherwise that is only previewed.
        confirmed: bool,
    } with RoundMove => RoundPlan;

    /// Cancels a round's tests that have not opened. If none had opened, the next round that is planned takes its number.
    Post "/api/v1/programmes/{programme}/rounds/{round}/cancel", Officers,
    CancelRound {
        programme: String,
        round: String,
        /// Cancels the round. Otherwise that is only previewed.
        confirmed: bool,
    } => RoundPlan;

    /// Holds a round again for its absentees, or for those below a mark. They sit with their present groups. People whose
    /// marks are still awaited are left out.
    Post "/api/v1/programmes/{programme}/rounds/{round}/repeat", Officers [Quotes],
    RepeatRound {
        programme: String,
        round: String,
        /// Plans the repeat. Otherwise it is only previewed.
        confirmed: bool,
    } with NewRepeat => RoundPlan;

    /// Reports how far the main server is with making or changing a round's tests. It can be polled.
    Get "/api/v1/programmes/{programme}/rounds/{round}/planning", Records,
    GetPlanning { programme: String, round: String } => Planning;
}

/// A round that is to be planned.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct NewRound {
    /// The title that candidates see. If it is empty, it follows from the last round's or the programme's.
    pub title: String,
    /// The districts, trainers or batches that sit the round. The default is the last round's, or else the whole list.
    pub audience: Option<RoundAudience>,
    /// The papers of a bank, or the number of an earlier round under `same_as`. The default is the last round's questions.
    pub questions: Option<ClassQuestions>,
    /// How a paper is drawn for each slot. Without it, everybody gets all the questions.
    pub draw: Option<ClassDraw>,
    /// The days, such as `2027-01-31`. If the last round took several and only one is given, the others follow it as they
    /// did then. It must be empty if the slots count from now.
    pub days: Vec<String>,
    /// The default is the last round's slots, or those that the list's batches need.
    pub slots: Vec<NewSlot>,
    /// The minutes of an attempt. The default is the last round's, or 60.
    pub minutes: Option<u16>,
    /// How many minutes late somebody may begin and still get the full time. The default is the last round's, or 15.
    pub grace_minutes: Option<u16>,
    /// Whether its tests need no invigilator. The round then opens for all on its one day, at 09:00 or at the time of its one
    /// slot, and stays open. The default is the last round's, or false.
    pub unsupervised: Option<bool>,
    /// For how many days an unsupervised round is open, at most 14. It replaces `grace_minutes`. Without either, it is open
    /// as long as the last round, or for 7 days.
    pub open_days: Option<u16>,
}

/// The groups that sit a round. A group must match each list that is not empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RoundAudience {
    /// Districts' names or numbers.
    pub districts: Vec<String>,
    /// Trainers' names.
    pub trainers: Vec<String>,
    /// Batches' names.
    pub batches: Vec<String>,
}

/// A named time of day. A batch takes the slot that its name contains, or else any in which its trainer is free.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewSlot {
    /// Such as `Morning`.
    pub name: String,
    /// A time in the installation's zone, such as `09:00`. Or else `now`, or a time from now such as `+90s`, `+5m` or `+2h`.
    pub time: String,
}

/// The new days or times of a round.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RoundMove {
    /// The districts' names or numbers. Without any, the whole round moves.
    pub districts: Vec<String>,
    /// The new days, as in a new round. Without any, the days stay.
    pub days: Vec<String>,
    /// The slots that get another time, by their names.
    pub slots: Vec<NewSlot>,
}

/// A repeat that is to be planned.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct NewRepeat {
    /// Whether it is for those who have sat neither the round nor one of its repeats.
    pub absent: bool,
    /// It is also for those whose best marks are below this percentage.
    pub below_percent: Option<u8>,
    /// Its days, and whatever else differs from the round.
    pub round: NewRound,
}

/// What a request about a round would do, or has done.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundPlan {
    /// The round's number, such as `2`, or `2.1` for a repeat.
    pub round: String,
    /// The title that candidates see.
    pub title: String,
    /// Whether this request, or the same one earlier, was carried out.
    pub is_done: bool,
    /// The number of people whose tests are made, moved or cancelled.
    pub people: u32,
    /// The number of those tests.
    pub tests: u32,
    /// The number of tests that stay as they are, because they have opened.
    pub opened: u32,
    /// Where the questions come from, in English. It is empty for a move or a cancellation.
    pub questions: String,
    /// The minutes of an attempt.
    pub minutes: u16,
    /// How many minutes late somebody may begin and still get the full time.
    pub grace_minutes: u16,
    /// Until when attempts may start in an unsupervised round. Null for a round that has invigilators.
    #[serde(default)]
    pub unsupervised_until: Option<i64>,
    /// All slots with their times of day.
    pub slots: Vec<NewSlot>,
    /// Each slot on each day on which it has tests, the earliest first.
    pub starts: Vec<SlotStart>,
    /// The number of people whom a repeat leaves out, because their marks are still awaited.
    pub awaited: u32,
    /// The numbers and names of the first 100 of them.
    pub awaited_names: Vec<(CandidateId, String)>,
    /// What may go wrong, in English, such as an exam of the board on one of the days.
    pub warnings: Vec<String>,
    /// Why the request would be refused if it were confirmed, in English.
    pub refusals: Vec<String>,
    /// What a file that is drawn from does to the programme's banks. Only a preview has it.
    pub bank: Option<BankSaved>,
    /// The lines of a file that were accepted but look like mistakes.
    pub file_warnings: Vec<InputError>,
}

/// One slot on one day.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SlotStart {
    /// The slot's name.
    pub slot: String,
    /// From when attempts may start.
    pub opens: i64,
    /// The number of its tests.
    pub tests: u32,
    /// The number of their people.
    pub people: u32,
}

/// How far the main server is with bringing a round's tests in line with the round and the list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Planning {
    /// Whether it has still to try something. Once this is false, only what `problems` names is missing.
    pub is_running: bool,
    /// The number of tests that it has made or changed since the round or the list last changed.
    pub done: u32,
    /// The number that it has to make or change. It is 0 until they are counted.
    pub total: u32,
    /// What could not be done, in English. The main server keeps trying.
    pub problems: Vec<String>,
}

impl PlanRoundFromFile {
    /// Takes the file, and those parameters that both operations have, from `file`.
    pub fn new(programme: &str, round: &NewRound, file: &SaveBank) -> Result<Self, BadRequest> {
        let json = serde_json::to_vec(round).map_err(|error| BadRequest(error.to_string()))?;
        let own = SaveBank {
            programme: Some(programme.to_owned()),
            ..file.clone()
        };
        Self::decode(
            &own.parameters(),
            [&json[..], b"\n", &file.body.0].concat().into(),
        )
    }

    /// Reverses [`Self::new`].
    pub fn split(&self) -> Result<(NewRound, SaveBank), BadRequest> {
        let body = &self.body.0;
        let end = body.iter().take(JSON_BYTES_MAX).position(|byte| *byte == b'\n');
        let end =
            end.ok_or_else(|| BadRequest("send the round as one line of JSON, and then its file".into()))?;
        let round = <NewRound as Body>::decode(body.slice(..end))?;
        if round.questions.is_some() {
            return Err(BadRequest("give `questions` or a file, but not both".into()));
        }
        Ok((
            round,
            SaveBank::decode(&self.parameters(), body.slice(end + 1..))?,
        ))
    }
}
