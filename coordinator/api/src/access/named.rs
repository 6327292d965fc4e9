//! What each parameter of an operation names. The service uses this to keep examiners within their tests, and other
//! roles out of them.

/// The kind of thing that a parameter names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Named {
    /// An exam, by its short name.
    Exam,
    /// Sittings' numbers, separated by commas.
    Sittings,
    /// A paper's version, such as `1v1`.
    Paper,
    /// The versions of papers that questions are drawn from, separated by commas.
    Sources,
    /// The number of a paper that gets a new version.
    PaperNumber,
    /// A candidate number.
    Candidate,
    /// A programme, by its short name.
    Programme,
    /// Nothing that can be a test's, or only a part of what another parameter names.
    Nothing,
}

impl Named {
    /// Returns `None` for a parameter that nobody has classified. The service refuses an examiner who sends one.
    pub fn by_parameter(name: &str) -> Option<Self> {
        Some(match name {
            "exam" => Self::Exam,
            "sitting" | "sittings" => Self::Sittings,
            "paper" => Self::Paper,
            "sources" | "part" => Self::Sources,
            "version_of" => Self::PaperNumber,
            "candidate" => Self::Candidate,
            "programme" => Self::Programme,
            _ if HARMLESS.contains(&name) => Self::Nothing,
            _ => return None,
        })
    }
}

/// The other parameters of [`super::examiners::OPERATIONS`].
const HARMLESS: &[&str] = &[
    // The service checks these two for every caller.
    "district",
    "marker",
    // Each handler finds a bank only among those that its caller may read.
    "bank",
    // The report's handler checks these itself, because the role `district` may name its districts' tests there.
    "districts",
    "exams",
    // A correction's handler finds these only among the tests that its caller runs.
    "leave_out",
    // The handler of a link finds these only in the test or round that another parameter names.
    "person_id",
    "person_number",
    // The handler of tokens checks these.
    "examiner",
    "token",
    // Parts of an exam or a sitting that another parameter names.
    "differences",
    "item",
    "key_version",
    "publication",
    "ticket",
    // How a file is read or written.
    "columns",
    "extended",
    "for_test",
    "format",
    "keep_order",
    "key_from_emphasis",
    "language",
    "partial",
    "penalty",
    "preview",
    "qr",
    "title",
    // How a file becomes a bank.
    "blueprint",
    "confirmed",
    "corrected_keys",
    "file_keys",
    "gone",
    "recognise",
    "share",
    // Filters and switches.
    "count_late",
    "cursor",
    "day",
    "first_day",
    "gain",
    "groups",
    "join_by_name",
    "last_day",
    "limit",
    "marked",
    "minutes",
    "moderate",
    "need",
    "recent",
    "renew",
    "reuse",
    "skip",
    "status",
    "text",
    "topics",
    "round",
    "rounds",
    "trainer",
    "whole_test",
    "workbook",
];
