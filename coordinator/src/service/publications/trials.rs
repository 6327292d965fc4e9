//! What officers try on a closed exam's sheets before they correct its key: the item analysis, and whose marks another key changes.

use std::{cmp::Ordering, collections::BTreeMap};

use ops_api::{CHANGES_NAMED_MAX, KeyEffect, MarksChange};
use papers::{
    KeySet,
    analysis::{Analysis, ItemOrder},
};
use protocol::{exam::ExamId, ids::SittingId};
use results::Scorer;

use super::{inputs, sheets::Sheets};
use crate::service::{Service, ServiceError};

/// The sums of one sitting by this key, and how many have each whole number of marks. Blocks.
pub(in crate::service) fn analysis(
    service: &Service,
    (exam, sitting): (ExamId, SittingId),
    key: &KeySet,
    order: &ItemOrder,
) -> Result<(Analysis, BTreeMap<i64, u32>), ServiceError> {
    let sheets = Sheets::load(service, exam, None)?;
    let inputs = inputs::current(service, &sheets, Some(key))?;
    results::analysis::analyse(&sheets.table, &inputs, (sitting, &key.common), order)
        .map_err(ServiceError::fault)
}

/// Whose marks this key would change, in each sitting of its paper that somebody sat. Blocks.
pub(in crate::service) fn key_effects(
    service: &Service,
    exam: ExamId,
    after: &KeySet,
) -> Result<Vec<KeyEffect>, ServiceError> {
    let (sheets, paper) = (Sheets::load(service, exam, None)?, after.common.paper.to_string());
    let inputs = [
        inputs::current(service, &sheets, None)?,
        inputs::current(service, &sheets, Some(after))?,
    ];
    let [mut old, mut new] = inputs.each_ref().map(Scorer::new);
    let mut effects = Vec::new();
    for (sitting, closed) in sheets
        .manifest()
        .sittings
        .iter()
        .filter(|(_, one)| one.paper == paper)
    {
        let mut effect = KeyEffect {
            sitting: *sitting,
            title: closed.title.clone(),
            gain: 0,
            lose: 0,
            same: 0,
            candidates: Vec::new(),
        };
        for (entry, name) in sheets.table.entries().iter().zip(&sheets.names) {
            let Some(attempt) = entry.attempt(*sitting) else {
                continue;
            };
            let from = old.score(entry, attempt).map_err(ServiceError::fault)?.marks;
            let to = new.score(entry, attempt).map_err(ServiceError::fault)?.marks;
            *match to.total.cmp(&from.total) {
                Ordering::Greater => &mut effect.gain,
                Ordering::Less => &mut effect.lose,
                Ordering::Equal => &mut effect.same,
            } += 1;
            if from.total != to.total && effect.candidates.len() < CHANGES_NAMED_MAX {
                effect.candidates.push(MarksChange {
                    candidate: entry.candidate,
                    roll: name.roll().to_owned(),
                    name: name.name.to_string(),
                    from: Some(from.total.to_string()),
                    to: to.total.to_string(),
                    why: (from.max != to.max)
                        .then(|| format!("out of {}, and no longer {}", to.max, from.max))
                        .unwrap_or_default(),
                });
            }
        }
        effects.extend((effect.gain + effect.lose + effect.same > 0).then_some(effect));
    }
    Ok(effects)
}
