//! The errors of `parikshactl`. Each kind has an exit code, which scripts rely on.

use import::ImportErrors;
use ops_api::{InputError, ProblemBody, input_errors};

pub(super) const USAGE: u8 = 2;

/// Shown at the end of `--help`.
pub(super) const EXIT_CODES: &str = "Exit codes:
  0  done; with --partial also if lines were left out, which it lists
  1  failed: a local file, an unexpected answer, a fault at the main server or at a portal
  2  the command line is wrong
  3  the main server could not be reached, or has no leader just now
  4  the main server refused: the message says what to change
  5  the input file has errors: nothing was imported; or a checked file was refused or has
     findings that block, or a case of conformance differs
  6  the reconciliation does not balance
  7  a receipt, a closing, a publication, the audit log or an exported file is forged, altered,
     incomplete, or from another installation
  8  an exam centre is not ready";

#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    /// Any failure that has no exit code of its own.
    #[error("{0}")]
    Other(String),
    /// The command line asks for something impossible.
    #[error("{0}")]
    Usage(String),
    /// No coordinator could be reached, or the centre is unavailable.
    #[error("{0}")]
    Unreachable(String),
    /// The title of the problem only names its HTTP status, so it is left out.
    #[error("{}", .0.detail)]
    Refused(Box<ProblemBody>),
    #[error("{message}")]
    Input {
        /// A sentence that says what was not done.
        message: String,
        errors: Vec<InputError>,
    },
    /// The input file's lines are well-formed, but the centre would refuse them.
    #[error("{message}")]
    LinesRefused {
        /// A sentence that says what was not done.
        message: String,
        /// The centre's reason for each line.
        errors: Vec<InputError>,
    },
    /// A sitting's reconciliation, which accounts for every candidate and answer, found this many differences. The
    /// report has been printed.
    #[error("the reconciliation does not balance: see the differences in the report ({0})")]
    Unbalanced(usize),
    /// This many venues are not ready. The report has been printed.
    #[error("exam centres that are not ready: {0}. With --district, the report lists each")]
    NotReady(u64),
    /// This many checked files have errors. The report has been printed.
    #[error("{0} of the checked files have errors; the report lists them")]
    Check(usize),
    /// This many conformance cases gave an unexpected result. The report has been printed, and its last line counts
    /// them.
    #[error("{0} cases came out otherwise than expected")]
    Differs(usize),
    /// A receipt, a signed file or an export failed verification.
    #[error("{0}")]
    NotProved(String),
    /// A publication has this many faults. The report has been printed.
    #[error("the publication does not hold; faults: {0}. Keep these files, and tell the board's auditor")]
    Faults(u64),
    /// The portals have a problem. Their status has been printed.
    #[error("{0}")]
    Portals(&'static str),
    /// The objections of this many candidates on a USB drive could not be imported. The report has been printed.
    #[error(
        "the objections of {0} candidates are damaged or for another installation, and the others were taken. Export them again, to another USB drive"
    )]
    UnreadableLists(usize),
}

impl Failure {
    pub(super) fn exit_code(&self) -> u8 {
        match self {
            Self::Other(_) | Self::Portals(_) => 1,
            Self::Usage(_) => USAGE,
            Self::Unreachable(_) => 3,
            Self::Refused(_) | Self::LinesRefused { .. } => 4,
            Self::Input { .. } | Self::Check(_) | Self::Differs(_) => 5,
            Self::Unbalanced(_) => 6,
            Self::NotProved(_) | Self::Faults(_) | Self::UnreadableLists(_) => 7,
            Self::NotReady(_) => 8,
        }
    }

    pub(super) fn from_problem(problem: ProblemBody) -> Self {
        match problem.status {
            422 if !problem.errors.is_empty() => Self::Input {
                message: problem.detail,
                errors: problem.errors,
            },
            502..=504 => Self::Unreachable(problem.detail),
            500..=599 => Self::Other(format!("{}: {}", problem.title, problem.detail)),
            _ => Self::Refused(Box::new(problem)),
        }
    }

    /// Creates a refusal from a reason that the centre gave inside a successful response, such as a preview.
    pub(super) fn conflict(detail: String) -> Self {
        Self::Refused(Box::new(ProblemBody {
            kind: "urn:pariksha:problem:conflict".into(),
            title: "Conflict".into(),
            status: 409,
            detail,
            errors: Vec::new(),
            awaited: None,
            retry_after_ms: None,
            more: std::collections::BTreeMap::new(),
        }))
    }

    /// Creates the failure for an input that the importer refused. `message` says what was not done.
    pub(super) fn input(message: &str, errors: ImportErrors) -> Self {
        let (message, errors) = (message.to_owned(), input_errors(errors));
        Self::Input { message, errors }
    }

    pub(super) fn file(path: &std::path::Path, error: &std::io::Error) -> Self {
        let path = path.display();
        Self::Other(match error.kind() {
            std::io::ErrorKind::NotFound => format!("{path} is not there; check its name and its folder"),
            std::io::ErrorKind::PermissionDenied => {
                format!("{path}: this user may not read or write there")
            }
            _ => format!("{path}: {error}"),
        })
    }
}

impl From<export::Error> for Failure {
    fn from(error: export::Error) -> Self {
        Self::Other(error.to_string())
    }
}
