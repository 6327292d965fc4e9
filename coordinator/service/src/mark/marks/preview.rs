//! Shows the second officer the marks that wait for approval, each with its answer. It never says whose answer it is.

use std::collections::BTreeMap;

use ops_api::{ChangedMark, RequestedMark, access::approvals::ActPreview};
use protocol::{
    ids::{ItemNo, SittingId},
    merge::LatePolicy,
};
use state::{MarkerRole, NewMark, ScriptId};

use super::{by_hand, scripts::shown};
use crate::{Service, ServiceError, blocking, query::CANDIDATES_AT_ONCE};

/// Lists `marks` with their answers. The markers' marks are shown only beside a moderator's, because the officer may
/// still have to mark these scripts blind.
pub(crate) async fn preview(
    service: &Service,
    (sitting, item): (SittingId, ItemNo),
    (marker, role): (&str, MarkerRole),
    marks: &[NewMark],
) -> Result<ActPreview, ServiceError> {
    let wanted = marks.iter().map(|new| (new.script, None)).collect();
    let mut responses = responses(service, (sitting, item), wanted).await?;
    let listed = service.centre.read(|state| {
        let requested = |new: &NewMark| {
            let held = state.script_marks(sitting, item, new.script);
            let own = held.and_then(|held| held.by(marker, role));
            let moderated = held.filter(|_| role == MarkerRole::Moderator);
            let markers = moderated.into_iter().flat_map(state::ScriptMarks::markers);
            RequestedMark {
                change: ChangedMark {
                    item,
                    script: new.script.to_string(),
                    from: own.map_or_default(|given| given.marks.clone()),
                    to: new.marks.clone(),
                },
                response: responses.remove(&new.script).flatten(),
                markers: markers.map(|given| given.marks.clone()).collect(),
            }
        };
        marks.iter().map(requested).collect()
    });
    Ok(ActPreview::Marks(listed))
}

/// Fills in the text of each `wanted` script. A script's id does not reveal its candidate, so all attempts are read.
async fn responses(
    service: &Service,
    (sitting, item): (SittingId, ItemNo),
    mut wanted: BTreeMap<ScriptId, Option<String>>,
) -> Result<BTreeMap<ScriptId, Option<String>>, ServiceError> {
    let scripts = by_hand(service, sitting).await?;
    let candidates = service.centre.read(|state| state.candidates_of([sitting]));
    blocking::run(move || {
        for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
            let chunks = candidates.chunks(CANDIDATES_AT_ONCE);
            for (script, response) in chunks.flat_map(|some| scripts.read(some, item, policy)) {
                if let Some(text) = wanted.get_mut(&script.id) {
                    *text = Some(shown(&response));
                }
            }
            if wanted.values().all(Option::is_some) {
                break;
            }
        }
        wanted
    })
    .await
}
