//! How the API says what [`crate::scoring::staleness`] found: in a header of every stream, and in two columns of every table of totals.

use axum::{http::HeaderValue, response::Response};
use ops_api::{ScoreWarning, WARNINGS_HEADER, WarningKind};
use protocol::ids::SittingId;
use state::ScoreSetKey;

use crate::service::{Api, long, problem::Problem};

/// The cells `outdated` and `warnings`, the same in all rows of a set.
#[derive(Debug, Clone, Default)]
pub(super) struct WarningCells {
    pub(super) outdated: String,
    pub(super) warnings: String,
}

impl WarningCells {
    /// A file is passed on without the terminal's output, so it says what makes all of it doubtful. What concerns single rows stands in
    /// these rows.
    pub(super) fn of(warnings: &[ScoreWarning]) -> Self {
        let kinds = warnings.iter().filter(|warning| {
            !warning.outdated
                && !matches!(
                    warning.kind,
                    WarningKind::Review | WarningKind::Roster | WarningKind::Policy
                )
        });
        let kinds: Vec<String> = kinds.map(|warning| warning.kind.name()).collect();
        Self {
            outdated: ScoreWarning::why_outdated(warnings).unwrap_or_default(),
            warnings: kinds.join("; "),
        }
    }
}

/// Checks a set on a thread that may take its time.
pub(in crate::service) async fn of(api: &Api, set: ScoreSetKey) -> Result<Vec<ScoreWarning>, Problem> {
    let staleness = api.staleness.clone();
    Ok(long::work(move || staleness.warnings(set)).await??)
}

/// Adds a sitting's warnings to the header.
pub(super) fn announce(mut response: Response, sitting: SittingId, warnings: &[ScoreWarning]) -> Response {
    let before = response.headers().get(WARNINGS_HEADER);
    let before = before.and_then(|value| value.to_str().ok()).map(str::to_owned);
    let named = warnings
        .iter()
        .map(|warning| format!("{sitting}={}", warning.kind.name()));
    let all: Vec<String> = before.into_iter().chain(named).collect();
    if !all.is_empty()
        && let Ok(value) = HeaderValue::try_from(all.join(", "))
    {
        response.headers_mut().insert(WARNINGS_HEADER, value);
    }
    response
}
