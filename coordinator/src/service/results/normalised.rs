//! The merit list over several sittings, by percentile within each.

use std::collections::BTreeMap;

use ops_api::{ScoreWarning, WarningKind, operations::results::ExportMeritList, tables::NORMALISED};
use papers::normalise::{self, Placed, Sat};
use protocol::ids::SittingId;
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
    service::{Caller, Handler, Service, ServiceError, blocking, lookup::known_sitting},
};

/// Slots of one list.
const SITTINGS_MAX: usize = 100;

impl Handler for ExportMeritList {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let mut sets = BTreeMap::new();
        for text in self.sittings.split(',').take(SITTINGS_MAX + 1) {
            let number = text.trim().parse();
            let number = number.map_err(|_| {
                ServiceError::bad_request(format!("sittings: `{text}` is not a sitting's number"))
            })?;
            let sitting = known_sitting(&service, number)?;
            let named = SetQuery {
                key_version: None,
                count_late: self.count_late,
            };
            sets.insert(sitting, chosen(&service, sitting, named)?);
        }
        if sets.len() > SITTINGS_MAX {
            return Err(ServiceError::bad_request(format!(
                "at most {SITTINGS_MAX} sittings make one list"
            )));
        }
        let (mut results, mut all_warnings) = (BTreeMap::new(), Vec::new());
        for (sitting, set) in &sets {
            let mut warnings = warnings::of(&service, *set).await?;
            if sets.values().any(|other| other.policy != set.policy) {
                let text = "other sittings of the list treat late answers differently";
                warnings.push(ScoreWarning::new(WarningKind::Policy, text));
            }
            results.insert(
                *sitting,
                Results::new(service.clone(), *set, WarningCells::of(&warnings))?,
            );
            all_warnings.push((*sitting, warnings));
        }
        let (list, loaded) = blocking::run(move || placed(&service, &sets)).await??;
        let rows = blocking::split(list, CANDIDATES_AT_ONCE).map(move |some| {
            let _until_the_last_row = &loaded;
            some.iter().map(|placed| row(&results, placed)).collect()
        });
        let mut download = blocking::table(NORMALISED.header(), rows);
        for (sitting, warnings) in all_warnings {
            download = download.with_warnings(sitting, &warnings);
        }
        Ok(download)
    }
}

type Sets = BTreeMap<SittingId, ScoreSetKey>;

fn placed(service: &Service, sets: &Sets) -> Result<(Vec<Placed>, Vec<LoadedScores>), ServiceError> {
    let (mut slots, mut loaded) = (BTreeMap::new(), Vec::new());
    for (sitting, set) in sets {
        loaded.push(service.centre.load_scores(*sitting)?);
        slots.insert(*sitting, slot(service, *set)?);
    }
    let list = normalise::normalise(&slots).map_err(|error| ServiceError::conflict(error.to_string()))?;
    Ok((list, loaded))
}

fn slot(service: &Service, set: ScoreSetKey) -> Result<Vec<Sat>, ServiceError> {
    let mut slot = Vec::new();
    for page in score_pages::pages(&service.centre, set, CANDIDATES_AT_ONCE)? {
        for row in page {
            slot.push(Sat {
                candidate: row.candidate,
                total: row.total.parse().map_err(ServiceError::fault)?,
                wrong: row.wrong,
            });
        }
        if slot.len() > normalise::CANDIDATES_MAX {
            let error = normalise::NormaliseError::TooMany(slot.len());
            return Err(ServiceError::conflict(error.to_string()));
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
