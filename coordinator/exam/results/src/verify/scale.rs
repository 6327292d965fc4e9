//! Checks that a result has the equating scale that the closing signed, or that the board's earlier results froze.

use std::collections::BTreeMap;

use exams::Stage;

use super::{
    edition::Edition,
    report::{FaultKind, Report},
    sheets::by_number,
};
use crate::{
    Error, Inputs, Results, Table, fixing,
    normalisation::Method,
    publication::{Manifest, Publication},
    rules::scale_in_words,
};

/// Checks that `inputs` repeat the scale that the first closing signed, with the time that tells later rules from
/// earlier ones.
pub(super) fn check_signed(report: &mut Report, inputs: &Inputs, editions: &[Edition<'_>]) {
    let signed = editions.first().and_then(|one| one.proof.manifest.scale.as_ref());
    let decisions = &inputs.decisions;
    let is_repeated = match (signed, &decisions.normalisation) {
        (None, _) => inputs.signed_scale().is_none(),
        (Some(_), None) => false,
        (Some(signed), Some(own)) => {
            (own.scale.as_ref(), &own.by_lot) == (Some(&signed.papers), &signed.by_lot)
                && decisions.closed_at.is_some()
        }
    };
    if !is_repeated {
        let signed = scale_in_words(signed.iter().flat_map(|one| &one.papers));
        report.fault(
            FaultKind::UnlistedChange,
            format!(
                "the publication does not repeat what the closing signed about the scale, which is {signed}"
            ),
        );
    }
}

/// Names the scale that `results` were computed with, and says who chose it.
pub(super) fn name(report: &mut Report, inputs: &Inputs, results: &Results) {
    if results.papers.len() < 2 && results.declared.is_none() {
        return;
    }
    report.scale = results.scale.keys().cloned().collect();
    let used = format!(
        "the scale of the normalisation is {}",
        scale_in_words(&report.scale)
    );
    let method = inputs.decisions.normalisation.as_ref().map(|one| one.method);
    match (inputs.signed_scale(), &results.declared) {
        (Some(signed), _) if signed.iter().eq(&report.scale) => {
            report.checked.push(format!("{used}, as the closing signed it"));
        }
        (Some(signed), _) => report.list_first(format!(
            "{used}, but the closing signed {}",
            scale_in_words(signed)
        )),
        (None, Some(_)) => report.list_first(format!("{used}, which officers declared after the closing")),
        (None, None) if results.papers.iter().all(|one| results.conversion(one).is_none()) => {
            report.checked.push("no paper's marks are normalised".into());
        }
        (None, None) => {
            report.checked.push(used);
            report.unchecked.push(
                "whether that scale was chosen before the marks were known: the closing signed none".into(),
            );
        }
    }
    if method == Some(Method::Mean) {
        report.unchecked.push(
            "whether the shifts were drawn by lot, and how many were placed by hand: that takes the board's audit log".into(),
        );
    }
}

/// Recomputes the frozen equating scale from the earlier results that `own` embeds, each with the sheets as they were
/// then, and checks that `own` uses it.
pub(super) fn check(report: &mut Report, own: &Publication, editions: &[Edition<'_>]) -> Result<(), Error> {
    let Publication { manifest, inputs, .. } = own;
    let (carried, anew_after) = (&inputs.decisions.fixed_by, inputs.normalised_anew_after());
    let results = fixing::open(carried, &inputs.keys)
        .map_err(|why| Error(format!("the result that fixed the scale: {why}")))?;
    let mut derived = None;
    for (files, result) in carried.iter().zip(&results) {
        let number = result.manifest.heading.number;
        if !fixing::is_in_chain(files, &result.manifest, manifest) {
            report.fault(FaultKind::UnlistedChange, format!("the scale comes from a publication {number} that is no earlier final or revised result of this exam"));
        }
        let mut lines = BTreeMap::new();
        for text in editions
            .iter()
            .take(result.manifest.editions.len())
            .filter_map(|one| one.sheets)
        {
            lines.extend(by_number(text)?);
        }
        derived = Some(fixing::derive(
            derived,
            result,
            &Table::from_lines(lines.into_values())?,
            &inputs.keys,
        )?);
    }
    let is_revised =
        manifest.format >= 3 && manifest.heading.stage == Stage::Correction && inputs.has_several_papers();
    if derived.as_ref() != inputs.fixed_scale() {
        report.fault(
            FaultKind::WrongResult,
            "the fixed scale does not follow from the result that fixed it".into(),
        );
    } else if let Some(fixed) = derived {
        report.checked.push(format!(
            "the scale of the normalisation is the one that publication {} fixed",
            fixed.publication
        ));
    } else if anew_after >= manifest.heading.number.max(1) || (is_revised && anew_after == 0) {
        report.fault(
            FaultKind::UnlistedChange,
            "the papers are normalised anew, and no listed rule orders that".into(),
        );
    }
    Ok(())
}

/// Checks that `own` keeps the equating scale and the method that `previous` had frozen. A board must neither drop
/// them, nor go back to a format that cannot record them.
pub(super) fn check_previous(report: &mut Report, own: &Publication, previous: &Publication) {
    let (now, then, heading) = (
        &own.inputs.decisions,
        &previous.inputs.decisions,
        &previous.manifest.heading,
    );
    let fixed_by = own.inputs.fixed_scale().map(|one| one.publication);
    let due = previous
        .inputs
        .fixed_scale()
        .map(|one| one.publication)
        .or(heading.stage.is_final().then_some(heading.number));
    let keeps_scale = match due
        .filter(|number| *number > own.inputs.normalised_anew_after() && own.inputs.has_several_papers())
    {
        None => true,
        // Before format 3 no scale was recorded, so any later revised result may have frozen it instead.
        Some(number) if !is_normalised_in_format_3(previous) => {
            own.manifest.format < 3 || fixed_by >= Some(number)
        }
        Some(number) => fixed_by == Some(number) && now.fixed_by.starts_with(&then.fixed_by),
    };
    let keeps_method = !previous.inputs.has_several_papers() || now.normalisation == then.normalisation;
    if heading.number < own.manifest.heading.number && !(keeps_scale && keeps_method) {
        let text = format!(
            "the normalisation of publication {} was changed or left out, and that is not listed",
            heading.number
        );
        report.fault(FaultKind::UnlistedChange, text);
    }
}

fn is_normalised_in_format_3(
    Publication {
        manifest: Manifest { format, .. },
        inputs,
        ..
    }: &Publication,
) -> bool {
    *format >= 3 && inputs.has_several_papers()
}
