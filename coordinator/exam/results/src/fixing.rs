//! A final result freezes ("fixes") the equating scale, and the set of attempts from which each paper's percentiles are
//! computed. So nobody's marks move when others are later disqualified, admitted or examined again. Later publications
//! embed ("carry") that result's inputs, and the centre and the verifier both [`derive`] the frozen numbers from them.

use std::collections::BTreeMap;

use exams::tlog::{Checkpoint, Tree};

use crate::{
    Error, FixingResult, Inputs, Table, compute,
    keys::KeyVersion,
    normalisation::{FixedPaper, FixedScale},
    publication::{Files, Manifest, Publication, json},
};

/// The number of decimal places to which a marker's rescaled marks are truncated.
const RULING_PLACES: u32 = 14;

/// Returns the earlier results that the next publication after `last` must embed, because they froze the equating
/// scale. `last` is a final or revised result, and `table` and `tree` belong to it. `last` joins the list if it is the
/// first such result, or the first to rank some paper.
pub fn carried_after(last: &Publication, table: &Table, tree: &Tree) -> Result<Vec<FixingResult>, Error> {
    let mut carried = last.inputs.decisions.fixed_by.clone();
    let is_fixed = |paper: &String| {
        last.inputs
            .fixed_scale()
            .is_some_and(|fixed| fixed.papers.contains_key(paper))
    };
    if carried.is_empty()
        || !compute(table, &last.inputs)?
            .papers
            .iter()
            .all(|one| is_fixed(&one.paper))
    {
        let before_list = last.files.decisions.strip_suffix(&ending(&carried));
        let before_list = before_list
            .ok_or_else(|| Error("the decisions of an earlier result do not end as expected".into()))?;
        carried.push(FixingResult {
            manifest: last.files.manifest.clone(),
            path: tree.path(0),
            decisions: before_list.to_owned() + &ending(&[]),
            marks: last.files.marks.clone(),
        });
    }
    Ok(carried)
}

/// Parses the earlier results that a publication embeds, and checks their files against their manifests. `keys` are the
/// embedding publication's answer keys.
pub fn open(carried: &[FixingResult], keys: &[KeyVersion]) -> Result<Vec<Publication>, Error> {
    let each = carried.iter().enumerate().map(|(place, one)| {
        let own_keys = keys
            .iter()
            .take(Manifest::parse(one.manifest.as_bytes())?.keys.len());
        Publication::read(Files {
            manifest: one.manifest.clone(),
            decisions: one
                .decisions
                .strip_suffix(&ending(&[]))
                .unwrap_or_default()
                .to_owned()
                + &ending(&carried[..place]),
            keys: own_keys.flat_map(|key| [key.line.as_str(), "\n"]).collect(),
            marks: one.marks.clone(),
        })
    });
    each.collect()
}

/// Extends the frozen scale `before` with any papers of `result` that it lacks. `table` has the sheets of `result`, and
/// `keys` are the newest answer keys.
pub fn derive(
    before: Option<FixedScale>,
    result: &Publication,
    table: &Table,
    keys: &[KeyVersion],
) -> Result<FixedScale, Error> {
    let declared = compute(table, &result.inputs)?;
    let mut totals = if keys == result.inputs.keys {
        declared.totals
    } else {
        compute(table, &with_keys(&result.inputs, keys))?.totals
    };
    let mut fixed = before.unwrap_or(FixedScale {
        publication: result.manifest.heading.number,
        scale: declared.scale,
        papers: BTreeMap::new(),
    });
    for group in declared.papers {
        if let Some((treatment, totals)) = group.treatment.zip(totals.remove(&group.paper)) {
            fixed
                .papers
                .entry(group.paper)
                .or_insert(FixedPaper { treatment, totals });
        }
    }
    Ok(fixed)
}

/// Returns whether the embedded result `carried` is a final or revised result, and one of the predecessors that `later`
/// lists. `own` is the manifest of `carried`.
pub(crate) fn is_in_chain(carried: &FixingResult, own: &Manifest, later: &Manifest) -> bool {
    let root = later
        .heading
        .previous
        .get((own.heading.number as usize).wrapping_sub(1));
    let signed = root.map(|root| Checkpoint {
        origin: own.origin(),
        size: u64::from(own.candidates) + 1,
        root: *root,
    });
    own.heading.stage.is_final()
        && later.editions.starts_with(&own.editions)
        && signed.is_some_and(|signed| signed.includes(carried.manifest.as_bytes(), 0, &carried.path))
}

/// Returns the last bytes of a `decisions.json` whose `fixed_by` list is `carried`.
fn ending(carried: &[FixingResult]) -> String {
    if carried.is_empty() {
        "}\n".into()
    } else {
        format!(",\"fixed_by\":{}}}\n", json(&carried))
    }
}

/// Returns a copy of `earlier` with the newer `keys`. Where a question's worth has changed, manually given marks are
/// rescaled in proportion.
fn with_keys(earlier: &Inputs, keys: &[KeyVersion]) -> Inputs {
    let mut inputs = Inputs {
        keys: keys.to_vec(),
        ..earlier.clone()
    };
    let mut marks = std::mem::take(&mut inputs.marks);
    for mark in &mut marks {
        let worth = |inputs: &Inputs| {
            let key = inputs.key(&inputs.decisions.sittings.get(&mark.sitting)?.paper)?;
            Some(key.common.items.get(&mark.item)?.marks.decimal())
        };
        if let Some((old, new)) = worth(earlier).zip(worth(&inputs)).filter(|(old, new)| old != new) {
            mark.ruling.marks = mark.ruling.marks.and_then(|given| {
                Some(
                    given
                        .checked_mul(new)?
                        .checked_div(old)?
                        .trunc_with_scale(RULING_PLACES),
                )
            });
        }
    }
    Inputs { marks, ..inputs }
}
