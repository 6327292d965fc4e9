//! `GET /api/v1/attempt/total`: returns the provisional total of an unsupervised test after the candidate's own hand-in.

use axum::{Json, extract::State};
use protocol::total::Total;
use schemars::JsonSchema;
use serde::Serialize;

use crate::http::{backend::Backend, extract::OnAttempt, problem::Problem};

/// The total of an attempt, if it has one yet.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(tag = "state", rename_all = "kebab-case")]
pub enum TotalReply {
    /// The main server has not scored the hand-in yet. Ask again.
    Waiting,
    /// No total is shown: the test is not unsupervised, the candidate did not hand in by themselves, or the total could
    /// still change.
    None,
    /// The provisional total. A correction of the answer key can still change it.
    Ready {
        /// A decimal number, such as `4.5`.
        marks: String,
        /// A decimal number.
        maximum: String,
        /// The number of answers that a person has yet to mark. They are not in `marks`.
        unmarked: u16,
    },
}

pub async fn total(State(backend): State<Backend>, token: OnAttempt) -> Result<Json<TotalReply>, Problem> {
    backend.limiter().read(&token.claims)?;
    let (attempts, key) = (backend.attempts(), token.key());
    // A link for one test opens no marks, except those of the attempt that it was used for.
    if !attempts.is_unsupervised(key) || (token.claims.test.is_some() && token.stay().is_err()) {
        return Ok(Json(TotalReply::None));
    }
    let is_ended_by_others = attempts.table().get(key).is_some_and(|slot| {
        slot.read(|state| state.merged.submission().is_some() && !state.merged.has_own_hand_in())
    });
    // An attempt that is open here may have been handed in at the other node, which only the centre knows.
    let total = match backend.total_fetcher() {
        _ if is_ended_by_others => Total::None,
        Some(fetcher) => fetcher.fetch(key).await,
        None => Total::Waiting,
    };
    Ok(Json(match total {
        Total::Waiting => TotalReply::Waiting,
        Total::None => TotalReply::None,
        Total::Ready(found) => {
            attempts.note_total(key, found.hand_in).await?;
            TotalReply::Ready {
                marks: found.marks,
                maximum: found.maximum,
                unmarked: found.unmarked,
            }
        }
    }))
}
