//! Exports a merit list over several sittings, ranked by each candidate's percentile within their own sitting.

pub(crate) mod slots;

use std::collections::{BTreeMap, BTreeSet};

use cluster::raft::LoadedScores;
use daemon::blocking::ChunkError;
use ops_api::{ScoreWarning, WarningKind, mark::stored_scores::ExportMeritList, tables::NORMALISED};
use papers::normalise::{self, Placed, Sat};
use protocol::ids::SittingId;
use results::equating::CANDIDATES_MIN;
use state::ScoreSetKey;

use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    mark::stored_scores::{
        rows::Results,
        set::{SetQuery, chosen},
        warnings::WarningCells,
    },
    query::CANDIDATES_AT_ONCE,
    verdicts,
};

const SITTINGS_MAX: usize = 100;

impl Handler for ExportMeritList {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let mut named = BTreeSet::new();
        for text in self.sittings.split(',').take(SITTINGS_MAX + 1) {
            let number = text.trim().parse();
            let number = number.map_err(|_| {
                ServiceError::bad_request(format!("sittings: `{text}` is not a sitting's number"))
            })?;
            named.insert(known_sitting(&service, number)?);
        }
        if named.len() > SITTINGS_MAX {
            return Err(ServiceError::bad_request(format!(
                "at most {SITTINGS_MAX} sittings make one list"
            )));
        }
        let worker = service.clone();
        let sittings = blocking::run(move || slots::sittings_of(&worker, &named)).await??;
        if caller.profile().is_some() {
            verdicts::require_exam_over(&service, sittings.clone()).await?;
        }
        let query = SetQuery {
            key_version: None,
            count_late: self.count_late,
        };
        let sets = sittings
            .into_iter()
            .map(|sitting| Ok((sitting, chosen(&service, sitting, query)?)));
        let sets = sets.collect::<Result<Sets, ServiceError>>()?;
        let (mut results, mut all_warnings) = (BTreeMap::new(), Vec::new());
        for (sitting, set) in &sets {
            let mut warnings = service.score_warnings(*set).await?;
            if sets.values().any(|other| other.policy != set.policy) {
                let text = "other sittings of the list treat late answers differently";
                warnings.push(ScoreWarning::new(WarningKind::Policy, text));
            }
            // The merit list already accounts for cancellations, reserves and resits, so its rows are not flagged for
            // them.
            let mut of_rows = warnings.clone();
            of_rows.retain(|one| {
                !matches!(
                    one.kind,
                    WarningKind::Cancelled | WarningKind::Reserve | WarningKind::Resit
                )
            });
            results.insert(
                *sitting,
                Results::new(service.clone(), *set, WarningCells::of(&of_rows))?,
            );
            all_warnings.push((*sitting, warnings));
        }
        let (list, loaded) = ranking(service.clone(), sets).await?;
        let doubts = doubts(&service, &list);
        let of_slots = doubts.clone();
        let rows = blocking::split(list, CANDIDATES_AT_ONCE).map(move |some| {
            let _until_the_last_row = &loaded;
            some.iter()
                .map(|placed| row(&results, &of_slots, placed))
                .collect()
        });
        let mut download = blocking::table(NORMALISED.header(), rows);
        for (sitting, warnings) in all_warnings {
            download = download.with_warnings(sitting, &warnings);
        }
        download.warnings.extend(doubts);
        Ok(download)
    }
}

type Sets = BTreeMap<SittingId, ScoreSetKey>;

/// An entry of the merit list, and the sitting in which its score was earned.
type Ranked = (Placed, SittingId);

async fn ranking(service: Service, sets: Sets) -> Result<(Vec<Ranked>, Vec<LoadedScores>), ServiceError> {
    let version = service.report_version(sets.keys().copied());
    let key: Vec<_> = sets.values().copied().collect();
    let (centre, wanted, worker) = (service.centre.clone(), key.clone(), service.clone());
    let loaded = blocking::run(move || {
        wanted
            .iter()
            .map(|set| centre.load_scores(set.sitting))
            .collect::<Result<_, _>>()
    })
    .await??;
    let list = async { blocking::run(move || placed(&worker, &sets)).await? };
    Ok((
        service.caches.ranking.get(key, version, list).await?.to_vec(),
        loaded,
    ))
}

fn placed(service: &Service, sets: &Sets) -> Result<Vec<Ranked>, ServiceError> {
    let (mut slots, mut scored_in) = (BTreeMap::<SittingId, Vec<Sat>>::new(), BTreeMap::new());
    for one in slots::counted(service, sets.values().copied())? {
        slots.entry(one.slot).or_default().push(one.sat);
        scored_in.insert(one.sat.candidate, one.scored_in);
    }
    let list = normalise::normalise(&slots).map_err(|error| ServiceError::conflict(error.to_string()))?;
    Ok(list
        .into_iter()
        .map(|placed| (placed, scored_in[&placed.sat.candidate]))
        .collect())
}

/// Returns a warning for each slot (a group ranked together) whose percentiles are hard to compare with the others: it
/// shares its paper with another slot, or has too few candidates.
fn doubts(service: &Service, list: &[Ranked]) -> Vec<(SittingId, WarningKind)> {
    let mut sizes = BTreeMap::<SittingId, u32>::new();
    for (placed, _) in list {
        *sizes.entry(placed.sitting).or_default() += 1;
    }
    let mut doubts = Vec::new();
    service.centre.read(|state| {
        let paper = |slot: SittingId| state.sitting(slot).map(|sitting| sitting.paper);
        for (&slot, &size) in &sizes {
            if sizes
                .keys()
                .any(|&other| other != slot && paper(other) == paper(slot))
            {
                doubts.push((slot, WarningKind::SamePaper));
            }
            if sizes.len() > 1 && size < CANDIDATES_MIN {
                doubts.push((slot, WarningKind::SmallSlot));
            }
        }
    });
    doubts
}

fn row(
    results: &BTreeMap<SittingId, Results>,
    doubts: &[(SittingId, WarningKind)],
    (placed, scored_in): &Ranked,
) -> Result<Vec<String>, ChunkError> {
    let results = results
        .get(scored_in)
        .ok_or("a sitting that was not asked for is on the list")?;
    let result = results
        .row_of(placed.sat.candidate)?
        .ok_or("a ranked candidate has no score")?;
    let of_slot = doubts.iter().filter(|(slot, _)| *slot == placed.sitting);
    let of_set = Some(result.warnings).filter(|kinds| !kinds.is_empty());
    let warnings: Vec<String> = of_set
        .into_iter()
        .chain(of_slot.map(|(_, kind)| kind.name()))
        .collect();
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
        warnings.join("; "),
    ])
}
