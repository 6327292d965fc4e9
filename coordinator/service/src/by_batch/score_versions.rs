//! Lists a sitting's sets of scores, and compares two sets.

use std::collections::BTreeSet;

use daemon::blocking::ChunkError;
use ops_api::{
    ChangedItem, ChangedRow, Download, ScoreSetRow, ScoreWarning,
    download::NDJSON,
    mark::stored_scores::{CompareScores, ListScoreSets},
};
use papers::scoring::{ItemScore, decode_items};
use protocol::ids::{CandidateId, ItemNo, SittingId};
use rust_decimal::Decimal;
use state::{ScoreRow, ScoreSetKey};

use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    mark::{
        scoring::score_pages,
        stored_scores::set::{SetQuery, chosen},
    },
    query::{CANDIDATES_AT_ONCE, policy_name},
};

/// Lists every set of scores of a sitting, including unfinished ones.
impl Handler for ListScoreSets {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let sets: Vec<(ScoreSetKey, ScoreSetRow)> = service.centre.read(|state| {
            let standing = state.current_scores(sitting);
            let row = |(key, set): (ScoreSetKey, &state::ScoreSet)| {
                let row = ScoreSetRow {
                    key_version: key.key_version.0,
                    policy: policy_name(key.policy).to_owned(),
                    finished: set.finished.map(|at| at.0),
                    rows: state.score_count(key),
                    stands: standing == Some(key),
                    outdated: None,
                    warnings: Vec::new(),
                };
                (key, row)
            };
            state.score_sets(sitting).map(row).collect()
        });
        let mut rows = Vec::with_capacity(sets.len());
        for (set, mut row) in sets {
            if row.finished.is_some() {
                row.warnings = service.score_warnings(set).await?;
                row.outdated = ScoreWarning::why_outdated(&row.warnings).filter(|_| row.stands);
            }
            rows.push(row);
        }
        Ok(rows)
    }
}

/// Streams one JSON line for each candidate whose total or item marks differ between the two sets.
impl Handler for CompareScores {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let of = |version| {
            let query = SetQuery {
                key_version: Some(version),
                count_late: self.count_late,
            };
            chosen(&service, sitting, query)
        };
        let (from, to) = (of(self.from)?, of(self.to)?);
        let warnings = service.score_warnings(to).await?;
        // Iterating over `to` is enough. Scores are never removed, so it contains every candidate of `from`, and also
        // those whose attempts have arrived since.
        let centre = service.centre.clone();
        let pages = blocking::run(move || score_pages::pages(&centre, to, CANDIDATES_AT_ONCE)).await??;
        let lines = pages.map(move |rows| {
            let mut lines = Vec::new();
            for row in &rows {
                let held = service
                    .centre
                    .read(|state| state.score(from, row.candidate).cloned());
                if held
                    .as_ref()
                    .is_some_and(|held| held.items == row.items && held.total == row.total)
                {
                    continue;
                }
                let changed = changed(&service, sitting, held.as_ref(), row)?;
                if changed.from != changed.to || !changed.items.is_empty() {
                    serde_json::to_writer(&mut lines, &changed)?;
                    lines.push(b'\n');
                }
            }
            Ok(lines)
        });
        Ok(Download::new(NDJSON, lines).with_warnings(sitting, &warnings))
    }
}

fn changed(
    service: &Service,
    sitting: SittingId,
    from: Option<&ScoreRow>,
    to: &ScoreRow,
) -> Result<ChangedRow, ChunkError> {
    let items = |row: &ScoreRow| decode_items(&row.items);
    let before = from.map(items).transpose()?.unwrap_or_default();
    let after = items(to)?;
    let numbers: BTreeSet<ItemNo> = before.keys().chain(after.keys()).copied().collect();
    let marks = |score: Option<&ItemScore>| score.map(ItemScore::marks_text);
    let item = |item: ItemNo| ChangedItem {
        item,
        from: marks(before.get(&item)),
        to: marks(after.get(&item)),
    };
    let differing = numbers.into_iter().map(item).filter(|item| item.from != item.to);
    let total = |row: &ScoreRow| row.total.parse::<Decimal>();
    let difference = match from {
        Some(from) => Some((total(to)? - total(from)?).normalize().to_string()),
        None => None,
    };
    Ok(ChangedRow {
        candidate: to.candidate,
        roll: roll(service, sitting, to.candidate),
        from: from.map(|row| row.total.clone()),
        to: Some(to.total.clone()),
        difference,
        items: differing.collect(),
    })
}

fn roll(service: &Service, sitting: SittingId, candidate: CandidateId) -> String {
    let roll = |state: &state::State| Some(state.person(sitting, candidate)?.roll.to_owned());
    service.centre.read(roll).unwrap_or_default()
}
