//! The result of a closed exam, and what officers decide about it. The result is computed for each request. The
//! parameter `publication` selects the result that a publication declared. The default is the result that would be
//! declared now.

mod adjustments;

use std::collections::{BTreeMap, BTreeSet};

pub use exams::Hold;
use protocol::ids::{CandidateId, ItemNo, SittingId};
pub use results::{
    OutOf, PaperGroup, Points, Rules, Status,
    summary::{Counts, EquatedMarks, EquatingEffect, PassMark, SittingResult, Summary, VenueCounts},
};
use serde::{Deserialize, Serialize};

pub use self::adjustments::{NamedInOrder, NewAdjustment, NewAnnulment, NewAward, NewEffect, OrderKind};
use crate::{Decided, Download, operation::operations};

/// The maximum number of rows that one [`ListExamResults`] returns.
pub const RESULTS_PAGE: usize = 100;

/// The columns that an [`ExportExamResults`] begins with. One for each section follows, and then [`LAST_COLUMNS`].
pub const FIRST_COLUMNS: [&str; 8] = [
    "number", "name", "category", "total", "max", "needed", "status", "rank",
];

/// The columns that follow the sections' columns. `raw_total` and `raw_max` are the marks on the candidate's own paper.
/// They differ from `total` and `max` only by equating between papers, and by marks that officers awarded.
pub const LAST_COLUMNS: [&str; 9] = [
    "roll",
    "district",
    "medium",
    "disability",
    "paper",
    "raw_total",
    "raw_max",
    "percentile",
    "remark",
];

/// The columns that follow [`LAST_COLUMNS`] in an extended list. `awarded` is the part of `total` that officers added
/// by an order.
pub const EXTENDED_COLUMNS: [&str; 2] = ["venue", "awarded"];

operations! {
    /// Lists the versions of an exam's rules on who qualifies, the oldest first. The last version is in force.
    Get "/api/v1/exams/{exam}/rules", Records,
    ListRules { exam: String } => Vec<RulesRow>;

    /// Previews the effect of new rules. Changes nothing.
    Post "/api/v1/exams/{exam}/rules/preview", Manage [Shows("preview of rules")],
    PreviewRules { exam: String } with Rules => RulesPreview;

    /// Replaces an exam's rules, before or after its closing.
    Post "/api/v1/exams/{exam}/rules", Officers,
    SetRules { exam: String } with Rules => Decided;

    /// Lists the officers' orders on an exam's results, such as disqualifications and awards of marks, the oldest
    /// first.
    Get "/api/v1/exams/{exam}/orders", Records,
    ListOrders { exam: String } => Vec<OrderRow>;

    /// Reports whom an order would concern. Changes nothing.
    Post "/api/v1/exams/{exam}/orders/preview", Manage [Shows("preview of an order")],
    PreviewOrder { exam: String } with NewOrder => OrderPreview;

    /// Withholds, disqualifies or reinstates up to 40,000 candidates, before or after the closing.
    Post "/api/v1/exams/{exam}/orders", Officers [Quotes],
    GiveOrder { exam: String } with NewOrder => Decided;

    /// Previews an order that annuls attempts, awards marks, or revokes such an order. It reports whom the order would
    /// name and, once the exam is closed, who gains and loses. Changes nothing.
    Post "/api/v1/exams/{exam}/adjustments/preview", Manage [Shows("preview of an order")],
    PreviewAdjustment { exam: String } with NewAdjustment => AdjustmentPreview;

    /// Annuls attempts or awards marks for up to 40,000 candidates, or revokes one such order, before or after the closing.
    Post "/api/v1/exams/{exam}/adjustments", Officers [Quotes],
    GiveAdjustment { exam: String } with NewAdjustment => Decided;

    /// Counts an exam's results by status, sitting, district, exam centre, category and medium, and reports what blocks
    /// their publication.
    Get "/api/v1/exams/{exam}/summary", Records,
    SummariseExam { exam: String, publication: Option<u32> } => Summary;

    /// Reports a closed exam's progress towards its final result. Each call computes the result, unless a final or
    /// revised result was published since the answer sheets last changed.
    Get "/api/v1/exams/{exam}/result-progress", Records,
    GetResultProgress { exam: String } => ResultProgress;

    /// Exports every registration's result, by number.
    Get "/api/v1/exams/{exam}/results", Records [Shows("results of an exam")],
    ExportExamResults {
        exam: String,
        publication: Option<u32>,
        /// Adds the columns `venue` and `awarded` at the end. Without them, awarded marks are mentioned in `remark`.
        extended: Option<bool>,
    } => Download as [CSV];

    /// Lists up to 100 results by rank. Results without a declared rank come last, by number.
    Get "/api/v1/exams/{exam}/ranking", Records [Shows("ranking of an exam")],
    ListExamResults {
        exam: String,
        publication: Option<u32>,
        /// Lists only the results with this status, such as `withheld`.
        status: Option<String>,
        /// The number of results to skip.
        skip: Option<u32>,
        /// The most results to return: up to 100, which is the default.
        limit: Option<u32>,
    } => Vec<ExamResult>;

    /// Shows how one result came about: each question, each correction, the rule and the status.
    Get "/api/v1/exams/{exam}/results/{candidate}", Records [Shows("one result")],
    ExplainResult { exam: String, candidate: CandidateId, publication: Option<u32> } => Explanation;
}

/// A closed exam's progress towards its final result.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ResultProgress {
    /// What the board should do next.
    pub step: ResultStep,
    /// How many candidates have answers that wait for a marker or a decision. It is 0 while a final or revised result
    /// declares the present result.
    pub unmarked: u64,
    /// Why the final result cannot be published, in English. Each says what to do.
    #[serde(default)]
    pub blockers: Vec<String>,
    /// Whether any portal has been added.
    pub has_portal: bool,
    /// The exam's publications, the oldest first.
    pub publications: Vec<super::portal::ScheduledPublication>,
}

impl ResultProgress {
    /// Returns the publication that should be scheduled on the portals next. An unscheduled final or revised result
    /// comes first, because a later provisional key does not replace it.
    pub fn unscheduled(&self) -> Option<&super::portal::ScheduledPublication> {
        let result = self.publications.iter().rfind(|one| one.stage.is_final());
        result
            .into_iter()
            .chain(self.publications.last())
            .find(|one| one.live_at.is_none())
    }
}

/// The next step of a closed exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ResultStep {
    /// Some answers wait for a marker or a decision.
    Mark,
    /// The rules on who qualifies are missing or incomplete, or `blockers` names another obstacle in the result, such
    /// as a key that differs between two papers.
    Rules,
    /// A resit is not closed, or an edition of the sheets is not signed.
    Close,
    /// The final result can be published.
    Publish,
    /// The result has changed since the latest final or revised result, and a revised result can be published.
    Revise,
    /// The newest publication, or the newest final or revised result, is not yet scheduled to go live on the portals.
    Schedule,
    /// Objections to the newest publication have no answer.
    Answer,
    /// Candidates can still object to the newest publication.
    AwaitObjections,
    /// The final result is published, and nothing waits.
    Done,
}

/// One version of an exam's rules.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RulesRow {
    /// The complete rules, not only what changed.
    pub rules: Rules,
    /// The officers who approved them.
    pub by: String,
    /// When the second officer approved.
    pub at: i64,
}

/// The effect that new rules would have. Until the exam is closed it has only `before`, `after` and the warnings in
/// `summary`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RulesPreview {
    /// The rules that count now, on one line in English.
    pub before: String,
    /// The new rules, on one line in English.
    pub after: String,
    /// Whether the exam is closed, so that there are marks to count.
    pub is_closed: bool,
    /// The result under the new rules.
    pub summary: Summary,
    /// How the result under the new rules differs from the result under the current rules.
    pub difference: ResultDifference,
    /// The scale under the new rules. Null if the exam has none to choose, or is closed, so that `summary` has it.
    #[serde(default)]
    pub scale: Option<crate::publish::scale::ScaleView>,
}

/// How one result differs from another.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ResultDifference {
    /// The counts of the earlier result.
    pub before: Counts,
    /// The number of candidates who qualify now and did not before.
    pub now_qualified: u32,
    /// The number of candidates who qualified before and no longer do.
    pub no_longer_qualified: u32,
    /// The number of candidates whose status changes, including `now_qualified` and `no_longer_qualified`.
    pub other_status: u32,
    /// The number of candidates whose marks or maximum change.
    pub other_marks: u32,
    /// The number of candidates who are affected indirectly: their marks or status change, although the order does not
    /// name them. Null for a change that names nobody, such as new rules.
    #[serde(default)]
    pub bystanders: Option<u32>,
    /// The number of certificates from the latest final or revised result that the change cancels or suspends, once it
    /// is published.
    #[serde(default)]
    pub lost_certificates: u32,
    /// The number of certificates from the latest final or revised result that stay valid with other marks, and must be
    /// printed again.
    #[serde(default)]
    pub changed_certificates: u32,
    /// The first 1,000 candidates whose status changes. Those with `is_bystander` come first. After that the order is:
    /// no longer qualified, newly qualified, and then the rest.
    pub candidates: Vec<StatusChange>,
}

/// One candidate's status before and after.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct StatusChange {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The name on the candidate's answer sheet.
    pub name: String,
    /// Whether the candidate is affected only indirectly, by an order that names others.
    #[serde(default)]
    pub is_bystander: bool,
    /// The status before the change. Null if the candidate had no sheet.
    pub from: Option<Status>,
    /// The status after the change.
    pub to: Status,
    /// The marks before the change. Null without an attempt that counts.
    pub marks_before: Option<OutOf>,
    /// The marks after the change. Null without an attempt that counts.
    pub marks_after: Option<OutOf>,
}

/// A request for an order to withhold, disqualify or reinstate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    /// What it does.
    pub kind: Hold,
    /// The candidates, by the numbers on their admit cards.
    #[serde(default)]
    pub candidates: BTreeSet<CandidateId>,
    /// Further candidates, by their application numbers.
    #[serde(default)]
    pub applications: BTreeSet<String>,
    /// The reason, as one line of at most 390 bytes. Each of the candidates, and the auditor, may read it.
    pub reason: String,
    /// The exams that also get this order, each as a request of its own. The preview offers them in `other_exams`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub also: BTreeSet<String>,
}

/// Whom an order would concern.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OrderPreview {
    /// What it does.
    pub kind: Hold,
    /// The number of candidates whom the order names.
    pub named: u32,
    /// The number of named candidates for whom nothing changes, such as those who are withheld already.
    pub unchanged: u32,
    /// How the order would change the result.
    pub difference: ResultDifference,
    /// Everybody whose disqualification or removal it lifts.
    #[serde(default)]
    pub lifted: Vec<LiftedDisqualification>,
    /// The cases of the order's candidates, each with whether the order decides it. The most serious come first.
    #[serde(default)]
    pub cases: Vec<OrderCase>,
    /// Whether the exam is still open. `difference` is then empty, because marks would reveal the answer key.
    #[serde(default)]
    pub is_open: bool,
    /// The first 1,000 candidates whom the order names. It is filled only while the exam is open.
    #[serde(default)]
    pub people: Vec<NamedInOrder>,
    /// The other exams in which this disqualification or reinstatement would change something too.
    #[serde(default)]
    pub other_exams: Vec<crate::prepare::namesakes::OtherExam>,
}

/// The effect of an order that annuls attempts, awards marks, or revokes such an order.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AdjustmentPreview {
    /// The order in English, such as `award of 1 mark`.
    pub what: String,
    /// How many candidates it concerns.
    pub named: u32,
    /// The first 1,000 candidates whom the order concerns. The largest awards come first.
    pub people: Vec<NamedInOrder>,
    /// What the officers should know before they approve, in English.
    pub warnings: Vec<String>,
    /// Who gains and loses. It is null while the exam is open, because marks would reveal the answer key.
    pub difference: Option<ResultDifference>,
}

/// A candidate whose disqualification a reinstatement would lift.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct LiftedDisqualification {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The name on their sheet.
    pub name: String,
    /// Why they were disqualified.
    pub reason: String,
}

/// What an order does to a case.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OrderCase {
    /// The case's id, such as `7-2-5e1ca07b33d0`.
    pub id: String,
    /// What the case is about.
    pub kind: crate::exam_day::cases::CaseKind,
    /// The candidates who are in both the order and the case, and to whom this entry applies.
    pub candidates: Vec<CandidateId>,
    /// Whether the order decides the case for these candidates, for as long as the order is in force. Otherwise the
    /// case is open afterwards.
    pub is_decided: bool,
    /// Whether the case is open for any of them now.
    pub was_open: bool,
}

/// An order that two officers approved.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OrderRow {
    /// What it did.
    pub kind: OrderKind,
    /// The number of an annulment, an award or a revocation. The other orders have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<u32>,
    /// For a numbered order, its description in English, such as `award of 1 mark`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub what: String,
    /// For an order that awards marks, the marks that each candidate gets.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub marks: BTreeMap<CandidateId, Points>,
    /// Whom it named. A revocation has the candidates of the order that it ended.
    pub candidates: BTreeSet<CandidateId>,
    /// The number of the order's candidates for whom it is still in force, because no later order has replaced or
    /// revoked it.
    pub standing: u32,
    /// The reason that the first officer gave.
    pub reason: String,
    /// The officers who approved it.
    pub by: String,
    /// When the second officer approved.
    pub at: i64,
}

impl OrderRow {
    /// Returns the number that a revocation can name, if this is an annulment or an award that is still in force.
    pub fn revocable_number(&self) -> Option<u32> {
        self.number
            .filter(|_| self.kind != OrderKind::Revoke && self.standing > 0)
    }
}

/// One candidate's result. It has no marks if the candidate is withheld or disqualified, or has no attempt that counts.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamResult {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The name on the candidate's answer sheet.
    pub name: String,
    /// Their roll number, or else their application number.
    pub roll: String,
    /// The candidate's category, in the board's own words.
    pub category: String,
    /// Whether they have a disability.
    pub disability: bool,
    /// The name of the district in which they sat.
    pub district: String,
    /// The exam centre at which they sat, or else were to sit; empty without a seat.
    #[serde(default)]
    pub venue: String,
    /// The language code of the candidate's medium.
    pub medium: String,
    /// Every candidate has a status, even without marks.
    pub status: Status,
    /// The marks that decide passing and rank. They are the equated marks if the candidate's paper was equated, and
    /// include any award.
    pub marks: Option<OutOf>,
    /// The part of `marks` that officers added by an order.
    #[serde(default)]
    pub awarded: Option<Points>,
    /// The marks on the candidate's own paper, before equating and without awarded marks.
    pub raw_marks: Option<OutOf>,
    /// The version of the candidate's paper, such as `1v1`.
    pub paper: Option<String>,
    /// The lowest total with which the candidate passes.
    pub needed: Option<Points>,
    /// The candidate's rank, from 1.
    pub rank: Option<u32>,
    /// The candidate's percentile, with seven decimal places.
    pub percentile: Option<String>,
    /// The marks in each section that the candidate had, in the paper's order.
    pub sections: Vec<SectionResult>,
    /// A remark on the status, such as the reason of an order or a cancellation, a missed minimum, or answers that have
    /// not arrived or wait for marking. Empty if there is none.
    pub remark: String,
}

/// A candidate's marks in one section.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SectionResult {
    /// The section's name in the paper.
    pub name: String,
    /// The marks, out of the candidate's own maximum in this section.
    pub marks: OutOf,
    /// The section's minimum, if the candidate missed it. Otherwise null.
    pub missed: Option<Points>,
}

/// How one result came about.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Explanation {
    /// The result, in the same form as in the list of results.
    pub result: ExamResult,
    /// The sitting of the attempt that counts.
    pub sitting: Option<SittingId>,
    /// Exam centre, hall and seat, as the answer sheet has them; each may be empty.
    #[serde(default)]
    pub seat: [String; 3],
    /// The steps from the answer sheet to the status, one English sentence each. They show the marks even if the result
    /// is withheld.
    pub steps: Vec<String>,
    /// Each question that they had, by its number in the paper.
    pub questions: Vec<ExplainedQuestion>,
    /// Their marks by topic. Empty unless the exam is a class test whose paper has topics.
    #[serde(default)]
    pub topics: Vec<super::reports::OwnTopic>,
}

/// One question of one attempt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExplainedQuestion {
    /// The question's number in the paper, not the position at which the candidate saw it.
    pub item: ItemNo,
    /// The name of the question's section; may be empty.
    pub section: String,
    /// The beginning of the question, in the candidate's medium if the paper has it.
    pub question: String,
    /// The whole question with its line breaks. Absent if `question` has all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub whole_question: Option<String>,
    /// Whether people mark the answer.
    #[serde(default)]
    pub is_essay: bool,
    /// What they answered, in the question's words; empty for nothing.
    pub answer: String,
    /// The candidate's response as it is stored. There are several if devices disagree and nobody has decided.
    pub response: Vec<protocol::response::Response>,
    /// The correct answer for the candidate's medium, with its marks.
    pub key: String,
    /// `right`, `wrong`, `partial`, `omitted`, `dropped`, `bonus`, `review` or `unmarked`.
    pub verdict: String,
    /// The marks that the answer earned, rounded like a total.
    pub marks: Points,
    /// The corrections of the question's key since the exam was closed, and the manual decisions on this answer, in
    /// English.
    pub notes: Vec<String>,
}

impl ExplainedQuestion {
    /// Returns the question without shortening it.
    pub fn full_question(&self) -> &str {
        self.whole_question.as_deref().unwrap_or(&self.question)
    }

    /// Returns the answer. A typed text keeps its line breaks.
    pub fn full_answer(&self) -> &str {
        match self.response.as_slice() {
            [protocol::response::Response::Text(whole)] => whole,
            _ => &self.answer,
        }
    }
}
