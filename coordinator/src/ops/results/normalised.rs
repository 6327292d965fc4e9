//! The merit list over several sittings, by percentile within each.

use std::collections::BTreeMap;

use axum::{extract::State, response::Response};
use ops_api::tables::NORMALISED;
use papers::normalise::{self, Placed, Sat};
use protocol::ids::SittingId;
use serde::Deserialize;
use state::ScoreSetKey;

use super::{
    scored,
    set::{SetQuery, chosen},
};
use crate::{
    ops::{
        Api,
        extract::{Query, known_sitting},
        long,
        problem::Problem,
    },
    query::{self, CANDIDATES_AT_ONCE, policy_name},
    raft::ScoresAwake,
};

/// Slots of one list.
const SITTINGS_MAX: usize = 100;

#[derive(Debug, Deserialize)]
pub(in crate::ops) struct NormaliseQuery {
    /// Their numbers, with commas between.
    sittings: String,
    count_late: Option<bool>,
}

pub(in crate::ops) async fn normalise(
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
    let (of, asked) = (api.clone(), sets.clone());
    let (list, awake) = long::work(move || placed(&of, &asked)).await??;
    let rows = long::split(list, CANDIDATES_AT_ONCE).map(move |some| {
        let _until_the_last_row = &awake;
        let rows = |state: &state::State| some.iter().map(|placed| row(state, &sets, placed)).collect();
        Ok(api.centre.read(rows))
    });
    Ok(long::table(NORMALISED.header(), rows))
}

type Sets = BTreeMap<SittingId, ScoreSetKey>;

fn placed(api: &Api, sets: &Sets) -> Result<(Vec<Placed>, Vec<ScoresAwake>), Problem> {
    let (mut slots, mut awake) = (BTreeMap::new(), Vec::new());
    for (sitting, set) in sets {
        awake.push(api.centre.wake_scores(*sitting)?);
        slots.insert(*sitting, slot(api, *set)?);
    }
    let list = normalise::normalise(&slots).map_err(|error| Problem::conflict(error.to_string()))?;
    Ok((list, awake))
}

fn slot(api: &Api, set: ScoreSetKey) -> Result<Vec<Sat>, Problem> {
    let mut slot = Vec::new();
    for page in scored::pages(&api.centre, set, CANDIDATES_AT_ONCE)? {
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

fn row(state: &state::State, sets: &Sets, placed: &Placed) -> Vec<String> {
    let candidate = state.candidate(placed.sat.candidate);
    let set = sets.get(&placed.sitting);
    let review = set
        .and_then(|set| state.score(*set, placed.sat.candidate))
        .map_or(0, |row| row.review);
    vec![
        placed.rank.to_string(),
        placed.percentile.text(),
        placed.sat.candidate.to_string(),
        candidate.map(|of| of.roll.clone()).unwrap_or_default(),
        candidate.map(|of| of.name.clone()).unwrap_or_default(),
        candidate
            .map(|of| query::district_name(state, of.district))
            .unwrap_or_default(),
        placed.sitting.to_string(),
        placed.sat.total.normalize().to_string(),
        placed.sat.wrong.to_string(),
        placed.at_most.to_string(),
        placed.slot.to_string(),
        review.to_string(),
        set.map(|set| set.key_version.to_string()).unwrap_or_default(),
        set.map(|set| policy_name(set.policy).to_owned())
            .unwrap_or_default(),
    ]
}
