//! `POST /api/v1/attempt/notices`: the page reports which of the board's notices it has shown, so that the centre knows
//! whom they have reached.

use axum::{Json, extract::State};
use protocol::amendment::Notice;

use crate::http::{
    backend::Backend,
    extract::{JsonBody, OnAttempt},
    forms::ShownNotices,
    problem::Problem,
};

/// Records in the attempt's log that the notices were shown, once for each notice.
pub async fn shown(
    State(backend): State<Backend>,
    token: OnAttempt,
    JsonBody(form): JsonBody<ShownNotices>,
) -> Result<Json<ShownNotices>, Problem> {
    backend.limiter().read(&token.claims)?;
    token.stay()?;
    let catalogue = backend.feed().catalogue();
    let notices = catalogue.amendment(token.attempt.sitting).notices.iter();
    let shown: Vec<&Notice> = notices.filter(|notice| form.shown.contains(&notice.at)).collect();
    let recorded = backend.attempts().complete(token.key(), |state, _| {
        let new = shown
            .iter()
            .filter(|notice| !state.merged.incidents.contains_key(&notice.receipt_id()));
        new.map(|notice| notice.receipt()).collect()
    });
    recorded.await?;
    Ok(Json(ShownNotices {
        shown: shown.iter().map(|notice| notice.at).collect(),
    }))
}
