//! A sitting's stored scores, and the tables and reports derived from them. `key_version` and `count_late` choose a set
//! of scores. The default is the set that was finished last.

pub(crate) mod bodies;
pub(crate) mod sets;

use protocol::ids::SittingId;

use crate::{
    AnalysisRow, CorrectNames, Decide, Download, NamesCorrected, Reconciliation, ReviewRow, ScoreRequest,
    ScoreSetRow, Scored, operation::operations,
};

operations! {
    /// Scores a sitting by its newest answer key.
    Post "/api/v1/sittings/{sitting}/score", Scoring [Quotes],
    ScoreSitting { sitting: SittingId } with ScoreRequest => Scored;

    /// Exports the results of a scored sitting. As JSON they are an array of `ResultRow`.
    Get "/api/v1/sittings/{sitting}/results", Results [Shows("results")],
    ExportResults {
        sitting: SittingId,
        /// `csv` or `json`. The default is `json`.
        format: Option<String>,
        key_version: Option<u16>,
        count_late: Option<bool>,
    } => Download as [JSON, CSV];

    /// Exports one of a sitting's tables.
    Get "/api/v1/sittings/{sitting}/tables/{table}", Results [Shows("table of results")],
    ExportTable {
        sitting: SittingId,
        /// `results`, `responses`, `events` or `marks`.
        table: String,
        key_version: Option<u16>,
        count_late: Option<bool>,
        /// Includes the newer columns, which older clients refuse. Without it, `results` ends with the column
        /// `below_minimum`, `responses` ends with `script`, and `marks` ends with `at_ms` and omits withdrawn marks.
        all_columns: bool,
    } => Download as [CSV];

    /// Lists a sitting's sets of scores.
    Get "/api/v1/sittings/{sitting}/versions", Results,
    ListScoreSets { sitting: SittingId } => Vec<ScoreSetRow>;

    /// Lists the candidates whose marks differ between two versions of the key. Each line is a `ChangedRow`.
    Get "/api/v1/sittings/{sitting}/compare", Results [Shows("changed marks")],
    CompareScores {
        sitting: SittingId,
        /// The earlier version of the key.
        from: u16,
        /// The later version.
        to: u16,
        count_late: Option<bool>,
    } => Download as [NDJSON];

    /// Returns the item analysis of a scored or closed sitting. A closed sitting of an exam is analysed from its answer
    /// sheets.
    Get "/api/v1/sittings/{sitting}/analysis", Results,
    AnalyseItems {
        sitting: SittingId,
        key_version: Option<u16>,
        count_late: Option<bool>,
        /// The number of a question to return whole, in `question`.
        item: Option<u16>,
    } => AnalysisRow;

    /// Exports the merit list across sittings, with their reserves and resits. A resit's result replaces the
    /// candidate's first. Refused if a candidate was scored in two unrelated sittings.
    Get "/api/v1/normalised", Results [Shows("merit list")],
    ExportMeritList {
        /// The numbers of up to 100 sittings, separated by commas.
        sittings: String,
        count_late: Option<bool>,
    } => Download as [CSV];

    /// Checks that every candidate and answer is accounted for.
    Get "/api/v1/sittings/{sitting}/reconciliation", Records,
    Reconcile { sitting: SittingId } => Reconciliation;

    /// Lists the answers under review. Their questions are shown once the paper is released.
    Get "/api/v1/sittings/{sitting}/review", Results [Shows("answers under review")],
    ListReviews { sitting: SittingId } => Vec<ReviewRow>;

    /// Decides an answer under review.
    Post "/api/v1/sittings/{sitting}/review", Scoring,
    DecideReview { sitting: SittingId } with Decide => ReviewRow;

    /// Corrects up to 500 names in a sitting's results.
    Post "/api/v1/sittings/{sitting}/names", Manage [Quotes],
    CorrectResultNames { sitting: SittingId } with CorrectNames => NamesCorrected;
}
