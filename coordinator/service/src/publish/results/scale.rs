//! Gathers the inputs of an exam's normalisation: which shifts were assigned by lot, and which scale earlier results
//! have fixed. Everything here blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{exam::ExamId, ids::SittingId};
use results::{
    Inputs, fixing,
    normalisation::{Method, Normalisation},
};
use state::State;

use super::{
    sheets::{Fixed, Sheets},
    stored,
};
use crate::{Service, ServiceError};

/// A shift still counts as assigned by lot if at most one in this many of its candidates was placed there by hand.
const ONE_BY_HAND_IN: u32 = 10;

/// Fills in `normalisation`, `fixed` and `fixed_by` in `inputs.decisions`. `published` are the inputs of the latest
/// publication.
pub(super) fn add(
    service: &Service,
    sheets: &Sheets,
    published: Option<&Inputs>,
    inputs: &mut Inputs,
) -> Result<(), ServiceError> {
    if !inputs.has_several_papers() || !service.centre.read(State::has_shifts) {
        return Ok(());
    }
    // Prefer the published normalisation, because a restored centre may have lost the record of the draw.
    inputs.decisions.normalisation = match published.filter(|one| one.has_several_papers()) {
        Some(published) => published.decisions.normalisation.clone(),
        None => lots(service, sheets, inputs),
    };
    if let Some(last) =
        stored::last_final(service, sheets.exam).filter(|one| one.number > inputs.normalised_anew_after())
    {
        let found = service
            .result_caches
            .scales
            .get((last.root, inputs.keys.clone()), || {
                fixed(service, sheets.exam, &last, inputs)
            })?;
        (inputs.decisions.fixed, inputs.decisions.fixed_by) = Fixed::clone(&found);
    }
    Ok(())
}

fn fixed(
    service: &Service,
    exam: ExamId,
    last: &state::results::Publication,
    inputs: &Inputs,
) -> Result<Fixed, ServiceError> {
    let publication = stored::read(service, exam, last)?;
    let sheets = Sheets::load(service, exam, Some(publication.manifest.editions.len()))?;
    let tree = stored::tree(service, exam, last, &publication)?;
    let carried = fixing::carried_after(&publication, &sheets.table, &tree).map_err(ServiceError::fault)?;
    let mut scale = None;
    for result in fixing::open(&carried, &inputs.keys).map_err(ServiceError::fault)? {
        let sheets = Sheets::load(service, exam, Some(result.manifest.editions.len()))?;
        scale =
            Some(fixing::derive(scale, &result, &sheets.table, &inputs.keys).map_err(ServiceError::fault)?);
    }
    Ok((scale, carried))
}

/// Works out which papers were assigned by lot. A paper qualifies if it was planned in every district that has
/// candidates, and a seat draw assigned nearly all of its candidates to it.
fn lots(service: &Service, sheets: &Sheets, inputs: &Inputs) -> Option<Normalisation> {
    let shifts: BTreeMap<SittingId, _> = service.centre.read(|state| {
        let all = inputs
            .decisions
            .sittings
            .iter()
            .filter(|(_, facts)| facts.is_shift());
        let each = all.filter_map(|(id, facts)| {
            Some((
                *id,
                (
                    &facts.paper,
                    state.drawn_into(*id),
                    state.sitting(*id)?.districts.clone(),
                ),
            ))
        });
        state.records_lots(sheets.exam).then(|| each.collect())
    })?;
    let (mut counts, mut districts) = (BTreeMap::<&String, [u32; 2]>::new(), BTreeSet::new());
    for entry in sheets.table.entries().iter().filter(|one| !one.removed) {
        if let Some((paper, drawn, _)) = entry.sitting.and_then(|id| shifts.get(&id)) {
            let [all, by_hand] = counts.entry(paper).or_default();
            *all += 1;
            *by_hand += u32::from(!drawn.contains(entry.candidate.0));
            districts.insert(entry.registered.district);
        }
    }
    let is_everywhere = |paper: &String| {
        districts.iter().all(|district| {
            shifts
                .values()
                .any(|(of, _, own)| *of == paper && own.contains(district))
        })
    };
    let by_lot = counts
        .iter()
        .filter(|(paper, [all, by_hand])| by_hand * ONE_BY_HAND_IN <= *all && is_everywhere(paper));
    let slips = service.centre.read(|state| state.slips_since(sheets.exam));
    Some(Normalisation {
        method: slips.map_or(Method::Mean, |_| Method::AsScored),
        by_lot: by_lot.map(|(paper, _)| (*paper).clone()).collect(),
        placed_by_hand: counts.values().map(|[_, by_hand]| by_hand).sum(),
    })
}
