//! What-if computations on a closed exam's sheets, for officers to read before they act: the item analysis, and whose
//! marks a different key or different sheets would change.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    sync::Arc,
};

use ops_api::{CHANGES_NAMED_MAX, KeyEffect, MarksChange, publish::results::ResultDifference};
use papers::{
    KeySet,
    analysis::{Analysis, ItemOrder},
};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, PaperRef, SittingId},
    paper::Paper,
};
use results::{Status, Table};

use super::{difference, explain::status_in_words, inputs, sheets::Sheets, stored, view::View};
use crate::{
    Service, ServiceError, lookup,
    mark::doubts::{self, Batch, Finding},
    prepare::papers::publish,
};

/// Computes one sitting's item analysis with `key`, and a histogram from whole marks to the number of candidates.
/// Blocks the thread.
pub(crate) fn analysis(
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

/// Judges the newest keys of a class test by the answers of all its closed batches and make-ups, and of no other exam.
/// A result's inputs have no sealed key, so neither has this. Blocks the thread.
pub(crate) fn findings(service: &Service, exam: ExamId) -> Result<Arc<Vec<Finding>>, ServiceError> {
    let version = service.centre.version();
    service.result_caches.findings.get((exam, version), || {
        let sheets = Sheets::load(service, exam, None)?;
        let inputs = inputs::current(service, &sheets, None)?;
        let (mut opened, mut analysed) = (BTreeMap::<PaperRef, Paper>::new(), Vec::new());
        for (&sitting, facts) in &inputs.decisions.sittings {
            let secret = service
                .centre
                .read(|state| state.sitting(sitting).map(|one| one.order_secret));
            let set = inputs.key(&facts.paper).filter(|_| facts.cancelled.is_empty());
            let Some((set, secret)) = set.zip(secret) else {
                continue;
            };
            let name = lookup::paper_ref(&facts.paper)?;
            let paper = match opened.entry(name) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(free) => free.insert(publish::opened(service, name)?),
            };
            let order = ItemOrder::of(paper, secret);
            let (sums, _) =
                results::analysis::analyse(&sheets.table, &inputs, (sitting, &set.common), &order)
                    .map_err(ServiceError::fault)?;
            if sums.candidates() > 0 {
                analysed.push((sitting, name, &set.common, sums));
            }
        }
        let batches = analysed.iter().map(|(sitting, name, key, sums)| Batch {
            sitting: *sitting,
            paper: &opened[name],
            key,
            analyses: std::slice::from_ref(sums),
        });
        Ok(doubts::find(&batches.collect::<Vec<_>>()))
    })
}

/// Reports whose normalised marks and status `key` would change, grouped by the sitting that counts for them. Through
/// equating, a key also affects candidates of other papers. Blocks the thread.
pub(crate) fn key_effects(
    service: &Service,
    exam: ExamId,
    key: &KeySet,
) -> Result<Vec<KeyEffect>, ServiceError> {
    let before = View::of(service, exam, None)?;
    let after = View::new(
        before.sheets.clone(),
        inputs::current(service, &before.sheets, Some(key))?,
    )?;
    let (sheets, paper) = (&before.sheets, key.common.paper.to_string());
    let certified = View::certified(service, exam)?;
    let mut effects = BTreeMap::<SittingId, KeyEffect>::new();
    for (place, (old, new)) in before.results.rows.iter().zip(&after.results.rows).enumerate() {
        let Some((from, to)) = old.score.as_ref().zip(new.score.as_ref()) else {
            continue;
        };
        let effect = effects.entry(to.sitting).or_default();
        let raw = new.equated.map(|_| {
            format!(
                "normalised; on the paper itself, {} becomes {}",
                from.marks, to.marks
            )
        });
        let (from, to) = (old.equated.unwrap_or(from.marks), new.equated.unwrap_or(to.marks));
        *match to.total.cmp(&from.total) {
            Ordering::Greater => &mut effect.gain,
            Ordering::Less => &mut effect.lose,
            Ordering::Equal => &mut effect.same,
        } += 1;
        let [did, does] = [old, new].map(|row| row.status == Status::Qualified);
        effect.now_qualified += u64::from(does && !did);
        effect.no_longer_qualified += u64::from(did && !does);
        effect.lost_certificates +=
            u64::from(did && !does && certified.contains(&sheets.table.entries()[place].candidate));
        if (from.total != to.total || did != does) && effect.candidates.len() < CHANGES_NAMED_MAX {
            let max = (from.max != to.max).then(|| format!("out of {} instead of {}", to.max, from.max));
            let status = (did != does).then(|| format!("now {}", status_in_words(new.status)));
            effect.candidates.push(MarksChange {
                candidate: sheets.table.entries()[place].candidate,
                roll: sheets.names[place].roll().to_owned(),
                name: sheets.names[place].name.to_string(),
                from: Some(from.total.to_string()),
                to: to.total.to_string(),
                why: [max, status, raw]
                    .into_iter()
                    .flatten()
                    .collect::<Vec<_>>()
                    .join("; "),
            });
        }
    }
    let named = effects.into_iter().filter_map(|(sitting, effect)| {
        let closed = sheets.manifest().sittings.get(&sitting)?;
        let title = closed.title.clone();
        (closed.paper == paper || !effect.candidates.is_empty()).then_some(KeyEffect {
            sitting,
            title,
            ..effect
        })
    });
    Ok(named.collect())
}

/// Reports how the result would change if `newer` replaced its candidates' current sheets. Blocks the thread.
///
/// Returns `None` until a result is published, so that officers decide on late answers without knowing what they are
/// worth. Also returns `None` if the result cannot be computed, such as while a key is sealed.
pub(crate) fn sheet_effects(
    service: &Service,
    exam: ExamId,
    newer: &Table,
) -> Result<Option<ResultDifference>, ServiceError> {
    let is_published = service
        .centre
        .read(|state| state.publications(exam).any(|one| one.value.stage.has_results()));
    let Some(Ok(before)) = is_published.then(|| View::of(service, exam, None)) else {
        return Ok(None);
    };
    let sheets = Sheets {
        exam,
        editions: before.sheets.editions.clone(),
        table: before.sheets.table.with_replaced(newer),
        names: before.sheets.names.clone(),
    };
    let after = View::new(sheets.into(), before.inputs.clone()).ok();
    after
        .map(|after| difference::between(service, &before, &after))
        .transpose()
}

/// Returns the candidates who qualified in the latest final or revised result by their answers in the sitting `original`
/// or in its reserves. Blocks the thread.
pub(crate) fn certified_by(
    service: &Service,
    exam: ExamId,
    original: SittingId,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let Some(last) = stored::last_final(service, exam) else {
        return Ok(BTreeSet::new());
    };
    let view = View::of(service, exam, Some(last.number))?;
    let all = view.sheets.table.entries().iter().zip(&view.results.rows);
    let certified = all.filter(|(_, row)| {
        let counting = row.score.as_ref().filter(|_| row.status == Status::Qualified);
        counting.is_some_and(|score| view.inputs.decisions.original_of(score.sitting) == original)
    });
    Ok(certified.map(|(entry, _)| entry.candidate).collect())
}

/// Returns those of `candidates` whom an order disqualifies. It needs no answer sheets. Blocks the thread.
pub(crate) fn disqualified(
    service: &Service,
    exam: ExamId,
    mut candidates: BTreeSet<CandidateId>,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let (_, decisions) = inputs::rules_and_orders(service, exam)?;
    let standing = decisions.standing_orders();
    candidates.retain(|id| standing.kind(*id) == Some(exams::Hold::Disqualify));
    Ok(candidates)
}

/// Returns the candidates who currently have `status`. Blocks the thread.
pub(crate) fn with_status(
    service: &Service,
    exam: ExamId,
    status: Status,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    Ok(View::of(service, exam, None)?.with_status(status).collect())
}
