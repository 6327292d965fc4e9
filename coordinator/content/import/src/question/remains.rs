//! What could be read of a refused question. It becomes that question's row in the workbook of corrections, so that its
//! author mends it without typing it again. It is never part of a paper.
//!
//! A reader adds one to [`super::questions::Questions::remains`] for each question that it refuses before there is a
//! draft. A draft that is refused later needs none.

use protocol::paper::Text;

use super::draft::{AttachedFile, Passages};

/// The parts of a refused question, as its file writes them. Any of them may be empty.
#[derive(Clone, Default)]
pub(crate) struct Remains {
    /// The question's position among the drafts, counted as their `line` is.
    pub(crate) line: u64,
    /// Why the question is refused, each exactly as the `problem` of its error. An error that no question lists here
    /// gets a row of its own.
    pub(crate) problems: Vec<String>,
    /// The question's number in the file.
    pub(crate) number: String,
    pub(crate) section: String,
    /// The headings or categories above the question, and its other tags.
    pub(crate) tags: Vec<String>,
    /// The kind as a table names it, such as `number`. Empty if it is a choice or unknown.
    pub(crate) kind: &'static str,
    pub(crate) about: Passages,
    /// The question's text. If its parts cannot be told apart, this has all its lines.
    pub(crate) stem: Passages,
    pub(crate) options: Vec<Passages>,
    pub(crate) key: String,
    pub(crate) marks: String,
    pub(crate) penalty: String,
    pub(crate) explanation: Text,
    /// The pictures that the texts show.
    pub(crate) files: Vec<AttachedFile>,
}
