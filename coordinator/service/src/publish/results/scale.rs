//! Gathers the inputs of an exam's normalisation: the scale that the closing signed, which shifts were assigned by
//! lot, and which scale earlier results have fixed. Everything here blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{exam::ExamId, ids::SittingId};
use results::{
    Inputs, fixing,
    normalisation::{Method, Normalisation},
};
use state::shifts::ScaleMethod;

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
    let signed = sheets.editions[0].manifest.scale.is_some();
    if !(signed || inputs.has_several_papers()) {
        return Ok(());
    }
    // Prefer the published normalisation, because a restored centre may have lost the record of the draw.
    inputs.decisions.normalisation = match published.filter(|one| signed || one.has_several_papers()) {
        Some(published) => published.decisions.normalisation.clone(),
        None => normalisation(service, sheets, inputs),
    };
    let last = stored::last_final(service, sheets.exam).filter(|_| inputs.has_several_papers());
    if let Some(last) = last.filter(|one| one.number > inputs.normalised_anew_after()) {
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

/// Returns the exam's method, with the scale that its closing signed. Returns `None` for an exam from before version
/// 0.7.0 whose closing signed none.
fn normalisation(service: &Service, sheets: &Sheets, inputs: &Inputs) -> Option<Normalisation> {
    let (exam, signed) = (sheets.exam, sheets.editions[0].manifest.scale.clone());
    let (by_lot, placed_by_hand) = match service.centre.read(|state| state.scale_method(exam)) {
        ScaleMethod::LargestPaper => signed.as_ref().map(|_| Default::default())?,
        ScaleMethod::Inferred => inferred_lots(service, sheets, inputs),
        ScaleMethod::Declared => service
            .centre
            .read(|state| crate::publish::scale::lots(state, exam)),
    };
    let slips = service.centre.read(|state| state.slips_since(exam));
    Some(Normalisation {
        method: slips.map_or(Method::Mean, |_| Method::AsScored),
        by_lot: signed.as_ref().map_or(by_lot, |one| one.by_lot.clone()),
        placed_by_hand,
        scale: signed.map(|one| one.papers),
    })
}

/// Works out which papers were assigned by lot and how many candidates were not, as version 0.7.0 did. A paper
/// qualifies if it was planned in every district that has candidates, and any draw assigned nearly all of its
/// candidates to it.
fn inferred_lots(service: &Service, sheets: &Sheets, inputs: &Inputs) -> (BTreeSet<String>, u32) {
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
        each.collect()
    });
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
    (
        by_lot.map(|(paper, _)| (*paper).clone()).collect(),
        counts.values().map(|[_, by_hand]| by_hand).sum(),
    )
}
