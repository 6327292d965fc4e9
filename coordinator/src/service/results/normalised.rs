//! The merit list over several sittings, by percentile within each.

use std::collections::BTreeMap;

use axum::{extract::State, response::Response};
use ops_api::{ScoreWarning, WarningKind, tables::NORMALISED};
use papers::normalise::{self, Placed, Sat};
use protocol::ids::SittingId;
use serde::Deserialize;
use state::ScoreSetKey;

use super::{
    rows::Results,
    set::{SetQuery, chosen},
    warnings::{self, WarningCells},
};
use crate::{
    blocking_stream::ChunkError,
    query::CANDIDATES_AT_ONCE,
    raft::LoadedScores,
    scoring::score_pages,
    service::{
        Api,
        extract::{Query, known_sitting},
        long,
        problem::Problem,
    },
};

/// Slots of one list.
const SITTINGS_MAX: usize = 100;

#[derive(Debug, Deserialize)]
pub(in crate::service) struct NormaliseQuery {
    /// Their numbers, with commas between.
    sittings: String,
    count_late: Option<bool>,
}

pub(in crate::service) async fn normalise(
    State(api): State<Api>,
    Query(query): Query<NormaliseQuery>,
) -> Result<Response, Problem> {
    let mut sets = BTreeMap::new();
    for text in query.sittings.split(',').take(SITTINGS_MAX + 1) {
        let sitting = known_sitting(&api, text.trim())?;
        let named = SetQuery {
            key_version: None,
            count_late: query.count_late,
        };
        sets.insert(sitting, chosen(&api, sitting, named)?);
    }
    if sets.len() > SITTINGS_MAX {
        return Err(Problem::bad_request(format!(
            "at most {SITTINGS_MAX} sittings make one list"
        )));
    }
    let (mut results, mut all_warnings) = (BTreeMap::new(), Vec::new());
    for (sitting, set) in &sets {
        let mut warnings = warnings::of(&api, *set).await?;
        if sets.values().any(|other| other.policy != set.policy) {
            let text = "other sittings of the list treat late answers differently";
            warnings.push(ScoreWarning::new(WarningKind::Policy, text));
        }
        results.insert(
            *sitting,
            Results::new(api.clone(), *set, WarningCells::of(&warnings))?,
        );
        all_warnings.push((*sitting, warnings));
    }
    let (list, loaded) = long::work(move || placed(&api, &sets)).await??;
    let rows = long::split(list, CANDIDATES_AT_ONCE).map(move |some| {
        let _until_the_last_row = &loaded;
        some.iter().map(|placed| row(&results, placed)).collect()
    });
    let mut response = long::table(NORMALISED.header(), rows);
    for (sitting, warnings) in all_warnings {
        response = warnings::announce(response, sitting, &warnings);
    }
    Ok(response)
}

type Sets = BTreeMap<SittingId, ScoreSetKey>;

fn placed(api: &Api, sets: &Sets) -> Result<(Vec<Placed>, Vec<LoadedScores>), Problem> {
    let (mut slots, mut loaded) = (BTreeMap::new(), Vec::new());
    for (sitting, set) in sets {
        loaded.push(api.centre.load_scores(*sitting)?);
        slots.insert(*sitting, slot(api, *set)?);
    }
    let list = normalise::normalise(&slots).map_err(|error| Problem::conflict(error.to_string()))?;
    Ok((list, loaded))
}

fn slot(api: &Api, set: ScoreSetKey) -> Result<Vec<Sat>, Problem> {
    let mut slot = Vec::new();
    for page in score_pages::pages(&api.centre, set, CANDIDATES_AT_ONCE)? {
        for row in page {
            slot.push(Sat {
                candidate: row.candidate,
                total: row.total.parse().map_err(Problem::fault)?,
                wrong: row.wrong,
            });
        }
        if slot.len() > normalise::CANDIDATES_MAX {
            let error = normalise::NormaliseError::TooMany(slot.len());
            return Err(Problem::conflict(error.to_string()));
        }
    }
    Ok(slot)
}

fn row(results: &BTreeMap<SittingId, Results>, placed: &Placed) -> Result<Vec<String>, ChunkError> {
    let results = results
        .get(&placed.sitting)
        .ok_or("a sitting that was not asked for is on the list")?;
    let result = results
        .row_of(placed.sat.candidate)?
        .ok_or("a ranked candidate has no score")?;
    Ok(vec![
        placed.rank.to_string(),
        placed.percentile.text(),
        placed.sat.candidate.to_string(),
        result.roll,
        result.name,
        result.district,
        placed.sitting.to_string(),
        placed.sat.total.normalize().to_string(),
        placed.sat.wrong.to_string(),
        placed.at_most.to_string(),
        placed.slot.to_string(),
        result.review.to_string(),
        result.key_version.to_string(),
        result.policy,
        result.below_minimum,
        result.outdated,
        result.warnings,
    ])
}
