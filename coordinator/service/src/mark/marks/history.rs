//! The table `marks` of a sitting's export: every mark that was ever given, as it was given, withdrawn ones included.

use std::{collections::BTreeMap, iter};

use ops_api::{Download, tables::MARKS};
use papers::manual::WorthHistory;
use protocol::ids::{ItemNo, SittingId};
use state::{GivenMark, MarkerRole, ScriptId, State, WithdrawnMark};

use crate::{Service, blocking, mark::scripts::KeyVersions, query::CANDIDATES_AT_ONCE};

/// The key by which scripts are ordered and paged.
type ScriptPosition = (ItemNo, ScriptId);

type Worths = BTreeMap<ItemNo, WorthHistory>;

/// Streams the table as CSV, ordered by item, script and time.
pub(crate) fn history(service: Service, sitting: SittingId) -> Download {
    let versions = service.centre.read(|state| KeyVersions::of(state, sitting));
    let worths = versions.worths(&service.cluster_key);
    let mut next = Some((ItemNo(0), ScriptId(0)));
    let pages = iter::from_fn(move || {
        let from = next?;
        let rows;
        (rows, next) = service.centre.read(|state| page(state, sitting, &worths, from));
        Some(Ok(rows))
    });
    blocking::table(MARKS.header(), pages)
}

fn page(
    state: &State,
    sitting: SittingId,
    worths: &Worths,
    from: ScriptPosition,
) -> (Vec<Vec<String>>, Option<ScriptPosition>) {
    let mut rows = Vec::new();
    let scripts = state.marked_scripts_from(sitting, from.0, from.1);
    for (count, (item, script, held)) in scripts.enumerate() {
        if count == CANDIDATES_AT_ONCE {
            return (rows, Some((item, script)));
        }
        let withdrawn = state.withdrawn_marks(sitting, item, script);
        let mut all: Vec<_> = held.given.iter().map(|given| (given, None)).collect();
        for one in withdrawn {
            let place = all.partition_point(|(given, _)| given.at <= one.given.at);
            all.insert(place, (&one.given, Some(one)));
        }
        let row = |(given, withdrawn)| row(worths, (item, script), given, withdrawn);
        rows.extend(all.into_iter().map(row));
    }
    (rows, None)
}

fn row(
    worths: &Worths,
    (item, script): ScriptPosition,
    given: &GivenMark,
    withdrawn: Option<&WithdrawnMark>,
) -> Vec<String> {
    let role = match given.role {
        MarkerRole::Marker => "marker",
        MarkerRole::Moderator => "moderator",
    };
    let mark = worths
        .get(&item)
        .and_then(|worths| worths.mark(&given.marks, given.at));
    vec![
        item.to_string(),
        script.to_string(),
        role.to_owned(),
        given.marker.clone(),
        mark.map_or_else(|| given.marks.clone(), |mark| mark.marks.to_string()),
        given.at.0.to_string(),
        mark.map_or_default(|mark| mark.out_of.to_string()),
        withdrawn.map_or_default(|one| one.at.0.to_string()),
        withdrawn.map_or_default(|one| one.reason.clone()),
    ]
}
