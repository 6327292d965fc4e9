//! Computes the item analysis of a closed sitting from the table of answer sheets. Candidates who chose the same option
//! are first summed in integers, so `papers::analysis` gets one tally for each option, district and key.

use std::collections::BTreeMap;

use papers::{
    AnswerKey, KeyRules,
    analysis::{Analysis, Groups, ItemOrder, Tally},
};
use protocol::ids::{DistrictId, ItemNo, SittingId};

use crate::{
    Attempt, Entry, Error, Inputs, Points, Scorer, Table,
    table::{NO_CHOICE, answers_of},
};

type Cells = [Tally; NO_CHOICE as usize + 1];

/// The candidates of one district who are scored by the same key, with their attempts and totals.
type Group<'a> = Vec<(&'a Entry, &'a Attempt, Points)>;

/// Analyses the attempts in `sitting`, each scored by its medium's key, and leaves out annulled attempts. Also returns
/// how many candidates have each total, rounded down to whole marks.
pub fn analyse(
    table: &Table,
    inputs: &Inputs,
    (sitting, key): (SittingId, &AnswerKey),
    order: &ItemOrder,
) -> Result<(Analysis, BTreeMap<i64, u32>), Error> {
    let mut scorer = Scorer::new(inputs);
    let mut groups = BTreeMap::<(DistrictId, *const AnswerKey), Group<'_>>::new();
    let (mut totals, mut distribution) = (Vec::new(), BTreeMap::new());
    for entry in table.entries() {
        let is_annulled = inputs.decisions.annulment(sitting, entry.candidate).is_some();
        let Some(attempt) = entry.attempt(sitting).filter(|_| !is_annulled) else {
            continue;
        };
        let total = scorer.score(entry, attempt)?.marks.total;
        let group = groups.entry((
            entry.location(Some(attempt.sitting)).district,
            scorer.form(entry, attempt)?.rules.key,
        ));
        group.or_default().push((entry, attempt, total));
        totals.push((total, entry.candidate));
        *distribution.entry(total.0.div_euclid(Points::ONE.0)).or_default() += 1;
    }
    // Sorting the integer totals here is cheap, and leaves little work for the later sort of decimals.
    totals.sort_unstable();
    let count = totals.len() as u32;
    let totals = totals.into_iter().map(|(total, id)| (total.decimal(), id));
    let maxima = key.items.iter().map(|(no, item)| (*no, item.marks.decimal()));
    let mut analysis = Analysis::new(maxima.collect(), Groups::of(totals.collect()));
    analysis.count(count);
    for ((district, _), group) in groups {
        add_group(&mut analysis, (&mut scorer, inputs), (district, &group), order)?;
    }
    Ok((analysis, distribution))
}

fn add_group<'a>(
    analysis: &mut Analysis,
    (scorer, inputs): (&mut Scorer<'a>, &Inputs),
    (district, group): (DistrictId, &Group<'a>),
    order: &ItemOrder,
) -> Result<(), Error> {
    let Some((entry, attempt, _)) = group.first() else {
        return Ok(());
    };
    let rules = scorer.form(entry, attempt)?.rules;
    let mut cells: Vec<Cells> = vec![[Tally::default(); NO_CHOICE as usize + 1]; rules.key.items.len()];
    let (mut omitted, mut omitted_rows) = (Vec::new(), Vec::new());
    for (entry, attempt, total) in group {
        let (form, one) = (
            scorer.form(entry, attempt)?,
            analysis.tally_of(entry.candidate, total.decimal()),
        );
        let marks = inputs.marks_of(entry.candidate, attempt.sitting);
        let special = form.special_items(attempt, marks);
        // The items from `special_items` that turn out to have no response, because devices disagree or the answer that
        // counts was cleared.
        let mut unanswered = Vec::new();
        omitted.clear();
        omitted_rows.clear();
        for part in &form.parts {
            for (no, row) in &part.items {
                let mut choice = attempt.choice(*no);
                if special.binary_search(no).is_ok() {
                    let (answers, _, score) = form.score_item(*no, attempt, marks);
                    let response = answers
                        .first()
                        .and_then(Option::as_ref)
                        .filter(|_| answers.len() == 1);
                    if response.is_none() {
                        unanswered.push(*no);
                    }
                    if response.is_some() || answers.len() > 1 {
                        analysis.add_alike((*no, district), (&score, response), &one);
                        continue;
                    }
                    choice = NO_CHOICE;
                }
                cells[usize::from(*row)][usize::from(choice)] += &one;
                if choice == NO_CHOICE {
                    omitted.push(*no);
                    omitted_rows.push(*row);
                }
            }
        }
        let is_answered = |no: &ItemNo| {
            (attempt.choice(*no) != NO_CHOICE || attempt.other.contains_key(no)) && !unanswered.contains(no)
        };
        let answered = form.items().map(|(no, _)| no).filter(is_answered);
        let mut rows = omitted.iter().zip(&omitted_rows);
        for no in order.not_reached(entry.candidate, &omitted, answered) {
            if let Some((_, row)) = rows.find(|(own, _)| **own == no) {
                let cell = &mut cells[usize::from(*row)][usize::from(NO_CHOICE)];
                *cell = cell.with_not_reached(1);
            }
        }
    }
    add_cells(analysis, (district, rules), &cells);
    Ok(())
}

fn add_cells(analysis: &mut Analysis, (district, rules): (DistrictId, KeyRules<'_>), cells: &[Cells]) {
    for ((no, rule), cells) in rules.items().zip(cells) {
        for (choice, tally) in (0..).zip(cells).filter(|(_, tally)| !tally.is_empty()) {
            let answers = answers_of(choice);
            let response = answers.first().and_then(Option::as_ref);
            analysis.add_alike((no, district), (&rule.score(&answers, None), response), tally);
        }
    }
}
