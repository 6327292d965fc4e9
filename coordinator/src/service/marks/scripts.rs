//! Scripts of an item for one marker, as CSV to be filled in: in the order of their names, which says nothing of the
//! candidates.

use axum::{
    extract::{Path, State},
    response::Response as Answer,
};
use protocol::{
    ids::{CandidateId, ItemNo, SittingId},
    response::Response,
};
use serde::Deserialize;
use state::{GivenMark, MarkerRole, bounds::NAME_BYTES_MAX};

use super::{by_hand, is_open_to, item_number, known_as, not_by_hand, revision};
use crate::{
    query::policy_of,
    scoring::scripts::{self, ByHand, Script, Scripts},
    service::{
        Api,
        extract::{Query, known_sitting},
        long,
        problem::Problem,
    },
};

/// Scripts of one page: each text may have tens of kilobytes.
const SCRIPTS_AT_ONCE: usize = 50;

/// The columns; those of a moderator go on with what the two markers gave.
const HEADER: &str = "sitting,item,max,script,marks,response";
const MODERATOR: &str = ",first,second";
/// The last columns say for whom the file was made and how old it is.
const ORIGIN: &str = ",marker,revision";

#[derive(Debug, Deserialize)]
pub(in crate::service) struct ScriptsQuery {
    marker: String,
    #[serde(default)]
    moderate: bool,
    #[serde(default)]
    count_late: bool,
}

/// What every page needs.
struct Asked {
    api: Api,
    scripts: Scripts,
    sitting: SittingId,
    item: ItemNo,
    rules: ByHand,
    query: ScriptsQuery,
}

/// The scripts that wait for this marker, with the marks that they gave themselves.
pub(in crate::service) async fn scripts(
    State(api): State<Api>,
    Path((sitting, item)): Path<(String, String)>,
    Query(mut query): Query<ScriptsQuery>,
) -> Result<Answer, Problem> {
    let sitting = known_sitting(&api, &sitting)?;
    let item = item_number(&item)?;
    let scripts = by_hand(&api, sitting).await?;
    let rules = scripts
        .item(item)
        .ok_or_else(|| not_by_hand(sitting, item))?
        .clone();
    query.marker = known_as(&api, sitting, item, &query.marker);
    // The file would name a marker whose marks no import takes.
    if query.marker.len() > NAME_BYTES_MAX {
        return Err(Problem::bad_request(format!(
            "the marker's name has {} bytes, at most {NAME_BYTES_MAX} are taken; use a shorter form of it",
            query.marker.len()
        )));
    }
    let asked = Asked {
        api,
        scripts,
        sitting,
        item,
        rules,
        query,
    };
    let header = if asked.query.moderate {
        format!("{HEADER}{MODERATOR}{ORIGIN}\n")
    } else {
        format!("{HEADER}{ORIGIN}\n")
    };
    let (open, asked) = long::work(move || (asked.open(), asked)).await?;
    let rows = long::split(open, SCRIPTS_AT_ONCE).map(move |some| Ok(asked.page(&some)));
    Ok(long::table(header.into_bytes(), rows))
}

impl Asked {
    fn role(&self) -> MarkerRole {
        scripts::role(self.query.moderate)
    }

    /// The scripts that wait for this marker.
    fn open(&self) -> Vec<Script> {
        let mut scripts = self.scripts.of(self.item, policy_of(self.query.count_late));
        scripts.retain(|script| {
            self.api.centre.read(|state| {
                let held = state.script_marks(self.sitting, self.item, script.id);
                is_open_to(held, &self.query.marker, self.role(), &self.rules)
            })
        });
        scripts
    }

    fn page(&self, some: &[Script]) -> Vec<Vec<String>> {
        let candidates: Vec<CandidateId> = some.iter().map(|script| script.candidate).collect();
        let policy = policy_of(self.query.count_late);
        let read = self.scripts.read(&candidates, self.item, policy);
        // One whose response changed meanwhile is another script now, and not in this list.
        let still = read.iter().filter(|(script, _)| some.contains(script));
        still
            .map(|(script, response)| self.row(script, response))
            .collect()
    }

    fn row(&self, script: &Script, response: &Response) -> Vec<String> {
        let (marker, role) = (&self.query.marker, self.role());
        let (held, revision) = self.api.centre.read(|state| {
            let held = state.script_marks(self.sitting, self.item, script.id).cloned();
            let revision = revision(state, (self.sitting, self.item, script.id), marker, role);
            (held.unwrap_or_default(), revision)
        });
        let scaled = |given: &GivenMark| self.rules.shown(self.rules.mark(given));
        let mut row = vec![
            self.sitting.to_string(),
            self.item.to_string(),
            self.rules.max.to_string(),
            script.id.to_string(),
            held.by(marker, role).map(scaled).unwrap_or_default(),
            shown(response),
        ];
        if self.query.moderate {
            let mut two: Vec<String> = held.markers().into_iter().map(scaled).collect();
            two.resize(state::MARKERS, String::new());
            row.append(&mut two);
        }
        row.extend([marker.clone(), revision.to_string()]);
        row
    }
}

/// A response as a marker reads it.
fn shown(response: &Response) -> String {
    match response {
        Response::Text(text) => text.clone(),
        other => other.canonical(),
    }
}
