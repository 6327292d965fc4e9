//! Maps a method and a path to an operation. [`crate::api`] and [`portal_format::wire`] list the routes.
//!
//! No name in a path needs percent-encoding, so paths are not decoded.

use hyper::{Method, Uri};
use portal_format::{FileName, is_exam_name, wire};
use protocol::{hash::Hash, ids::CandidateId, sign_in_link::PORTAL_PATH};

use crate::service::Subject;

/// The maximum number of segments that a path is split into. No route has that many.
const SEGMENTS_MAX: usize = 8;

pub(super) enum Route {
    Health,
    Live,
    Ready,
    /// The page that leads a sign-in link to an exam server.
    Go,
    /// Any other path, which may be a static file of the page.
    Page,
    /// A path under `/api`. `None` if there is no such operation.
    Api(Option<ApiRoute>),
    Centre(Option<CentreRoute>),
}

pub(super) enum ApiRoute {
    Board,
    /// Contains the exam's name, the publication's number and the requested part.
    Publication(String, u32, PublicationPart),
    Check,
    CheckCompletion,
    MyCompletion,
    SignIn,
    /// The sign-in without objections. One PC's node asks for it while a sitting runs.
    Marks,
    /// Contains the exam's name and the requested part of the candidate's data.
    Mine(String, MyPart),
    Object(Subject),
    Withdraw(Subject),
    /// Contains the exam's name and the hash of an evidence file that an objection has announced.
    Evidence(String, Hash),
}

pub(super) enum PublicationPart {
    Summary,
    Proof,
    Paper(String),
    Keys(String),
}

#[derive(Clone, Copy)]
pub(super) enum MyPart {
    Sheet,
    Proof,
    Certificate,
    Statement,
}

pub(super) enum CentreRoute {
    Status,
    Tests,
    Chunk(FileName),
    Install(FileName),
    Objections(String),
    Evidence(String, CandidateId, Hash),
    RestoreList(String, CandidateId),
    RestoreEvidence(String, CandidateId, Hash),
}

impl Route {
    pub(super) fn parse(method: &Method, path: &str) -> Self {
        let method = if method == Method::HEAD {
            "GET"
        } else {
            method.as_str()
        };
        let below = |prefix: &str| {
            let rest = path.strip_prefix(prefix)?.strip_prefix('/')?;
            Some(rest.splitn(SEGMENTS_MAX, '/').collect::<Vec<_>>())
        };
        if let Some(segments) = below("/api") {
            Self::Api(
                segments
                    .strip_prefix(&["v1"])
                    .and_then(|rest| ApiRoute::parse(method, rest)),
            )
        } else if let Some(segments) = below(wire::PREFIX) {
            Self::Centre(CentreRoute::parse(method, &segments))
        } else if (method, path) == ("GET", "/healthz") {
            Self::Health
        } else if (method, path) == ("GET", "/live") {
            Self::Live
        } else if (method, path) == ("GET", "/ready") {
            Self::Ready
        } else if (method, path) == ("GET", PORTAL_PATH) {
            Self::Go
        } else {
            Self::Page
        }
    }

    /// Like [`Self::parse`], for a request that a node has forwarded. Such a request can never reach the centre's
    /// routes.
    pub(super) fn parse_forwarded(method: &Method, path: &str) -> Self {
        match Self::parse(method, path) {
            Self::Centre(_) | Self::Health | Self::Live | Self::Ready | Self::Go => Self::Api(None),
            route @ (Self::Page | Self::Api(_)) => route,
        }
    }

    /// Returns the route's label in the metrics.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Health | Self::Live | Self::Ready => "health",
            Self::Go => "go",
            Self::Page => "page",
            Self::Api(None) | Self::Centre(None) => "unknown",
            Self::Api(Some(route)) => match route {
                ApiRoute::Board => "board",
                ApiRoute::Publication(.., PublicationPart::Summary) => "publication",
                ApiRoute::Publication(.., PublicationPart::Proof) => "publication-proof",
                ApiRoute::Publication(.., PublicationPart::Paper(_)) => "paper",
                ApiRoute::Publication(.., PublicationPart::Keys(_)) => "keys",
                ApiRoute::Check | ApiRoute::CheckCompletion => "certificate-check",
                ApiRoute::SignIn | ApiRoute::Marks => "me",
                ApiRoute::Mine(_, MyPart::Sheet) => "sheet",
                ApiRoute::Mine(_, MyPart::Proof) => "proof",
                ApiRoute::Mine(_, MyPart::Certificate) | ApiRoute::MyCompletion => "certificate",
                ApiRoute::Mine(_, MyPart::Statement) => "statement",
                ApiRoute::Object(_) => "object",
                ApiRoute::Withdraw(_) => "withdraw",
                ApiRoute::Evidence(..) => "evidence",
            },
            Self::Centre(Some(route)) => match route {
                CentreRoute::Status | CentreRoute::Tests => "centre-status",
                CentreRoute::Chunk(_) => "centre-chunk",
                CentreRoute::Install(_) => "centre-install",
                CentreRoute::Objections(_) => "centre-objections",
                CentreRoute::Evidence(..) => "centre-evidence",
                CentreRoute::RestoreList(..) | CentreRoute::RestoreEvidence(..) => "centre-restore",
            },
        }
    }
}

impl ApiRoute {
    fn parse(method: &str, segments: &[&str]) -> Option<Self> {
        let subject = |exam: &str, number: &str, item: &str| {
            let (publication, item) = (number.parse().ok()?, item.parse().ok()?);
            Some(Subject {
                exam: exam.into(),
                publication,
                item,
            })
        };
        Some(match (method, segments) {
            ("GET", &["board"]) => Self::Board,
            ("GET", &["exams", exam, number, ref part @ ..]) => {
                let part = match *part {
                    [] => PublicationPart::Summary,
                    ["proof"] => PublicationPart::Proof,
                    ["papers", paper] => PublicationPart::Paper(paper.into()),
                    ["keys", paper] => PublicationPart::Keys(paper.into()),
                    _ => return None,
                };
                Self::Publication(exam.into(), number.parse().ok()?, part)
            }
            ("POST", &["certificates", "check"]) => Self::Check,
            ("POST", &["completions", "check"]) => Self::CheckCompletion,
            ("GET", &["me", "completion"]) => Self::MyCompletion,
            ("GET", &["me"]) => Self::SignIn,
            ("GET", &["marks"]) => Self::Marks,
            ("GET", &["me", exam, "sheet"]) => Self::Mine(exam.into(), MyPart::Sheet),
            ("GET", &["me", exam, "proof"]) => Self::Mine(exam.into(), MyPart::Proof),
            ("GET", &["me", exam, "certificate"]) => Self::Mine(exam.into(), MyPart::Certificate),
            ("GET", &["me", exam, "statement"]) => Self::Mine(exam.into(), MyPart::Statement),
            ("PUT", &["me", exam, "objections", number, item]) => Self::Object(subject(exam, number, item)?),
            ("PUT", &["me", exam, "evidence", blake3]) => Self::Evidence(exam.into(), blake3.parse().ok()?),
            ("DELETE", &["me", exam, "objections", number, item]) => {
                Self::Withdraw(subject(exam, number, item)?)
            }
            _ => return None,
        })
    }
}

impl CentreRoute {
    fn parse(method: &str, segments: &[&str]) -> Option<Self> {
        Some(match (method, segments) {
            ("GET", &["status"]) => Self::Status,
            ("GET", &["tests"]) => Self::Tests,
            ("PUT", &["objections", exam, candidate]) if is_exam_name(exam) => {
                Self::RestoreList(exam.into(), candidate.parse().ok()?)
            }
            ("PUT", &["evidence", exam, candidate, id]) if is_exam_name(exam) => {
                Self::RestoreEvidence(exam.into(), candidate.parse().ok()?, id.parse().ok()?)
            }
            ("PUT", &["files", name]) => Self::Chunk(name.parse().ok()?),
            ("POST", &["files", name]) => Self::Install(name.parse().ok()?),
            ("GET", &["objections", exam]) if is_exam_name(exam) => Self::Objections(exam.into()),
            ("GET", &["evidence", exam, candidate, id]) if is_exam_name(exam) => {
                Self::Evidence(exam.into(), candidate.parse().ok()?, id.parse().ok()?)
            }
            _ => return None,
        })
    }
}

/// Returns the query parameter `name`, unless it is missing or empty.
pub(super) fn parameter<'a>(uri: &'a Uri, name: &str) -> Option<&'a str> {
    let mut pairs = uri.query()?.split('&').filter_map(|pair| pair.split_once('='));
    pairs
        .find(|(key, value)| *key == name && !value.is_empty())
        .map(|(_, value)| value)
}
