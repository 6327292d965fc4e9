//! The end of a class test (an exam with sign-in slips): what stands between now and the shown marks, and closing it
//! by hand in one step.

use serde::{Deserialize, Serialize};

use crate::{Decided, access::accounts::Secret, operation::operations};

operations! {
    /// Reports what happens next on a test's way to its shown marks, and what that waits for.
    Get "/api/v1/exams/{exam}/ending", Records,
    GetEnding { exam: String } => Ending;

    /// Ends a test, so that no absentee can begin, and closes it. It waits up to 20 seconds for the answer sheets. It is
    /// refused while somebody is answering, while a batch is still to open, and where two officers must approve.
    Post "/api/v1/exams/{exam}/ending", Officers,
    CloseTest { exam: String } with TestClosing => Decided;
}

/// How a test is closed by hand.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TestClosing {
    /// Closes although an exam server has not delivered its answers. If they arrive later, an exception admits them.
    #[serde(default)]
    pub without_missing: bool,
    /// The `differences.count` of a closing's preview. If it is given, the closing is refused if there are more by now.
    #[serde(default)]
    pub differences: Option<u64>,
    /// The one-time code from an officer's authenticator app, if they have one.
    #[serde(default)]
    pub code: Option<Secret>,
}

/// How far a test is on its way to the shown marks.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Ending {
    /// The step that comes next.
    pub step: EndingStep,
    /// Whether the main server takes that step by itself, once `waits_for` is empty.
    pub is_automatic: bool,
    /// What happens next, or what to do, in one or two English sentences.
    pub next: String,
    /// What the step waits for.
    pub waits_for: Vec<TestWait>,
    /// Whether nothing but absentees and exam servers stands in the way of `CloseTest`.
    pub may_close: bool,
    /// Whether answers have arrived that do not count until somebody decides on them.
    pub has_later_answers: bool,
    /// The number of people whom `ListHeldMarks` lists.
    #[serde(default)]
    pub held_marks: u64,
}

/// A step on a test's way to the shown marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum EndingStep {
    /// A batch or a make-up is still to open, or somebody can still answer.
    Sit,
    /// Nobody has sat the test, and nobody can any more.
    NotSat,
    /// The batches are over, and the test is still to be closed.
    Close,
    /// The main server is writing the answer sheets.
    Sign,
    /// Essays, or answers under review, need a person.
    Mark,
    /// The present marks are still to be shown.
    Show,
    /// Candidates see the present marks.
    Done,
}

/// One thing that a test waits for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TestWait {
    /// What kind of thing it is.
    pub kind: WaitKind,
    /// One English sentence, with the name of the batch or exam server, and the time.
    pub text: String,
}

/// The kinds of things that a test waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum WaitKind {
    /// A batch or a make-up that is not over.
    Batch,
    /// An exam server that may hold answers and is not connected.
    ExamServer,
    /// A connected exam server that is still delivering.
    Delivery,
    /// The last answers of somebody who did not hand in.
    LateAnswers,
    /// An outage or a restore, after which only the examiner takes the next step.
    Examiner,
    /// Essays to mark, or answers under review.
    Marking,
    /// The portal on which candidates see their marks.
    Portal,
    /// Anything else, such as a time that nobody has confirmed.
    Other,
}
