//! Manual marking. A script is one candidate's response to one item, without their name.

pub(crate) mod bodies;

use protocol::ids::{CandidateId, ItemNo, SittingId};

use crate::{
    Download, MarkedQuestion, MarkingRow, MarksTaken, MarksWithdrawn, NewMark, ScriptToMark, SetTolerance,
    Upload, operation::operations,
};

operations! {
    /// Shows the progress of each item's marking.
    Get "/api/v1/sittings/{sitting}/marks", Marking,
    GetMarkingStatus {
        sitting: SittingId,
        count_late: bool,
        /// Counts all closed batches and make-ups of the sitting's class test. A question that several of them had gets one row.
        whole_test: bool,
    } => Vec<MarkingRow>;

    /// Sets by how many marks two markers of an item may differ.
    Post "/api/v1/sittings/{sitting}/tolerance", Manage,
    ChangeTolerance { sitting: SittingId } with SetTolerance => SetTolerance;

    /// Exports the answers that a marker can mark, without names.
    Get "/api/v1/sittings/{sitting}/scripts/{item}", Marking,
    ExportScripts {
        sitting: SittingId,
        item: ItemNo,
        /// The name of the person who will mark them.
        marker: String,
        /// Selects the answers on which two markers differ, for a moderator.
        moderate: bool,
        count_late: bool,
    } => Download as [CSV];

    /// Returns a released question as plain text, without its key.
    Get "/api/v1/sittings/{sitting}/scripts/{item}/question", Marking,
    GetMarkedQuestion { sitting: SittingId, item: ItemNo } => MarkedQuestion;

    /// Returns one answer to mark, chosen at random. The list is empty if none is left for this person.
    Get "/api/v1/sittings/{sitting}/scripts/{item}/next", Marking,
    GetScript {
        sitting: SittingId,
        item: ItemNo,
        /// The name of the person who will mark it.
        marker: String,
        /// Selects an answer on which two markers differ, for a moderator.
        moderate: bool,
        count_late: bool,
        /// Returns the answer with this ticket again, so that its mark can be changed.
        ticket: Option<String>,
        /// Returns the last 200 answers that this person has marked, the newest first.
        marked: bool,
        /// Returns this candidate's answer, marked or not. Only in a class test, and only for its examiners and for
        /// officers. The list is empty if the answer is blank, or if somebody else's mark decides it.
        candidate: Option<CandidateId>,
        /// Also takes the answers to the same question in the other closed batches and make-ups of the sitting's class test.
        whole_test: bool,
    } => Vec<ScriptToMark>;

    /// Records the mark for one answer.
    Post "/api/v1/sittings/{sitting}/scripts/{item}/mark", Marking,
    GiveMark {
        sitting: SittingId,
        item: ItemNo,
        /// The name of the person who gives the mark.
        marker: String,
        /// Whether the mark is a moderator's.
        moderate: bool,
    } with NewMark => MarksTaken;

    /// Imports a marker's file, completely or not at all. It is CSV with `sitting, item, script, marks`. It may have
    /// `max, marker, revision` as exported and, if it was made from another file, `line`.
    Post "/api/v1/marks", Marking,
    ImportMarks {
        /// The name of the person who gave the marks.
        marker: String,
        /// Whether the marks are a moderator's.
        moderate: bool,
        /// Also accepts marks that would undo a correction made after the file was exported.
        overwrite: bool,
    } with Upload => MarksTaken;

    /// Withdraws a marker's marks for one item. The body is the CSV that was imported. Refused if none of these marks
    /// is in force.
    Post "/api/v1/sittings/{sitting}/scripts/{item}/withdraw", Manage,
    WithdrawMarks {
        sitting: SittingId,
        item: ItemNo,
        /// The name under which the marks were imported.
        marker: String,
        /// The reason, which is stored with the withdrawn marks.
        reason: String,
        /// Withdraws all of this marker's marks for the item. The body may then be empty.
        all: bool,
    } with Upload => MarksWithdrawn;
}
