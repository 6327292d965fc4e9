//! A programme's marks by person, and its rounds' answers by question. `GetReport` has its marks by topic and by group.

use protocol::ids::{ItemNo, SittingId};
use serde::{Deserialize, Serialize};

use crate::{
    Download,
    mark::doubts::{KeyDoubt, TypedAnswer},
    operation::operations,
};

/// The maximum number of rounds in one report or workbook.
pub const CHOSEN_ROUNDS_MAX: usize = 12;

operations! {
    /// Exports a programme's present marks, with a row for each person and four columns for each round. Of a round and its
    /// repeats, a person's best attempt counts. A trainer gets her own people, and the role `district` those of its districts.
    Get "/api/v1/programmes/{programme}/marks", Candidates [Shows("marks of a programme")],
    ExportRoundMarks {
        /// The programme's short name.
        programme: String,
        /// At most 12 rounds, such as `1,2`. A repeat that is named, such as `2.1`, gets columns of its own. The default is the
        /// newest 12 rounds that have marks.
        rounds: Option<String>,
        /// Keeps only the people who are now in these districts, whose names are separated by commas.
        districts: Option<String>,
        /// Keeps only the people whom this trainer has now.
        trainer: Option<String>,
        /// Exports an Excel workbook instead of CSV.
        workbook: bool,
    } => Download as [CSV, XLSX];

    /// Counts the answers to each question in all closed tests of a round and its repeats, and says which keys may be wrong. It is
    /// only for the programme's managers.
    Get "/api/v1/programmes/{programme}/questions", Records,
    AnalyseRound {
        /// The programme's short name.
        programme: String,
        /// A round, such as `2`. The default is the newest that has marks.
        round: Option<String>,
    } => Option<RoundAnalysis>;
}

/// What the answers in a round say about its questions.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundAnalysis {
    /// The round's number.
    pub round: String,
    /// The round's title.
    pub title: String,
    /// The number of its tests, including those of its repeats.
    pub tests: u32,
    /// How many of those are closed. Only their answers are counted.
    pub closed_tests: u32,
    /// The questions without the essays. Doubtful keys come first, then the hardest questions, and last those that do not count.
    pub questions: Vec<RoundQuestion>,
}

/// One question with one key, in all tests that had it so.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoundQuestion {
    /// The short name of a closed test that had the question.
    pub exam: String,
    /// That test's sitting.
    pub sitting: SittingId,
    /// That sitting's paper, such as `7v1`. A correction of it holds in all the programme's tests.
    pub paper: String,
    /// The question's number in that paper.
    pub item: ItemNo,
    /// How the question begins.
    pub question: String,
    /// The key in words.
    pub key: String,
    /// How many people answered it. It is 0 for a question that is dropped or a bonus.
    pub answered: u32,
    /// How many of them the key accepts.
    pub right: u32,
    /// The most frequent wrong answer in words, and how many gave it.
    pub most_given_wrong: Option<(String, u32)>,
    /// Why the key may be wrong.
    pub doubt: Option<KeyDoubt>,
    /// The most frequent typed answers that the key rejects.
    pub typed_answers: Vec<TypedAnswer>,
}
