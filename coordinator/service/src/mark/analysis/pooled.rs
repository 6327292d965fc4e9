//! Adds up the analyses of a class test's batches. Counts are sums. Each statistic is the mean of the batches that have
//! it, weighted by their candidates. For the facility that equals the facility of everybody together.

use std::{cmp::Reverse, collections::BTreeMap};

use ops_api::{AnalysisRow, SittingItem};
use papers::analysis::{GivenReport, ItemReport};
use protocol::ids::ItemNo;
use rust_decimal::{Decimal, RoundingStrategy};

/// Returns the analysis of the batch that had `copy`, and its report on that item.
pub(super) fn find(rows: &[AnalysisRow], copy: SittingItem) -> Option<(&AnalysisRow, &ItemReport)> {
    let row = rows.iter().find(|row| row.sitting == copy.sitting)?;
    Some((row, row.items.iter().find(|one| one.item == copy.item)?))
}

/// Makes one analysis of `rows`, of which there must be at least one. `questions` has the copies of each question.
pub(super) fn add_up(rows: &[AnalysisRow], questions: Vec<Vec<SittingItem>>) -> AnalysisRow {
    let mut whole = AnalysisRow {
        candidates: rows.iter().map(|row| row.candidates).sum(),
        items: Vec::new(),
        totals: BTreeMap::new(),
        questions: BTreeMap::new(),
        doubts: BTreeMap::new(),
        typed_answers: BTreeMap::new(),
        sittings: rows.iter().map(|row| row.sitting).collect(),
        ..rows[0].clone()
    };
    for (total, count) in rows.iter().flat_map(|row| &row.totals) {
        *whole.totals.entry(*total).or_default() += count;
    }
    let mut last = rows[0]
        .items
        .iter()
        .map(|one| one.item.0)
        .max()
        .unwrap_or_default();
    for copies in questions {
        let found: Vec<_> = copies.iter().filter_map(|copy| find(rows, *copy)).collect();
        let Some(&(row, first)) = found.first() else {
            continue;
        };
        let own = first.item.0;
        let number = if row.sitting == whole.sitting {
            own
        } else {
            last = last.saturating_add(1);
            last
        };
        // A batch's doubts and typed answers count the whole test already.
        whole
            .questions
            .extend(row.questions.get(&own).map(|one| (number, one.clone())));
        whole
            .doubts
            .extend(row.doubts.get(&own).map(|one| (number, one.clone())));
        whole
            .typed_answers
            .extend(row.typed_answers.get(&own).map(|one| (number, one.clone())));
        let reports: Vec<_> = found.iter().map(|(_, report)| *report).collect();
        whole.items.push(add_reports(ItemNo(number), &reports));
        whole.copies.insert(number, copies);
    }
    whole
}

fn add_reports(item: ItemNo, all: &[&ItemReport]) -> ItemReport {
    let mean = |statistic: fn(&ItemReport) -> Option<&str>| {
        weighted_mean(
            all.iter()
                .filter_map(|one| Some((statistic(one)?, one.candidates))),
        )
    };
    ItemReport {
        item,
        max: all[0].max.clone(),
        candidates: all.iter().map(|one| one.candidates).sum(),
        undecided: all.iter().map(|one| one.undecided).sum(),
        facility: mean(|one| one.facility.as_deref()),
        item_rest: mean(|one| one.item_rest.as_deref()),
        upper_lower: mean(|one| one.upper_lower.as_deref()),
        omitted: all.iter().map(|one| one.omitted).sum(),
        not_reached: all.iter().map(|one| one.not_reached).sum(),
        given: add_given(all),
        // A class test is held in one district.
        districts: Vec::new(),
    }
}

/// Matches the responses by their words, because the papers may number the options differently.
fn add_given(all: &[&ItemReport]) -> Vec<GivenReport> {
    let mut alike = BTreeMap::<&str, Vec<&GivenReport>>::new();
    for one in all.iter().flat_map(|report| &report.given) {
        let words = if one.words.is_empty() {
            &one.given
        } else {
            &one.words
        };
        alike.entry(words).or_default().push(one);
    }
    let sums = alike.into_values().map(|same| {
        let totals = same.iter().map(|one| (one.mean_total.as_str(), one.candidates));
        GivenReport {
            candidates: same.iter().map(|one| one.candidates).sum(),
            mean_total: weighted_mean(totals).unwrap_or_default(),
            ..same[0].clone()
        }
    });
    let mut sums: Vec<_> = sums.collect();
    sums.sort_by_key(|one| Reverse(one.candidates));
    sums
}

/// Takes decimal texts with their weights, and returns four decimal places. Returns `None` if nothing has weight.
fn weighted_mean<'a>(values: impl Iterator<Item = (&'a str, u32)>) -> Option<String> {
    let (mut sum, mut weights) = (Decimal::ZERO, Decimal::ZERO);
    for (value, weight) in values {
        sum += value.parse::<Decimal>().ok()? * Decimal::from(weight);
        weights += Decimal::from(weight);
    }
    let mean = sum
        .checked_div(weights)?
        .round_dp_with_strategy(4, RoundingStrategy::MidpointAwayFromZero);
    Some(format!("{:.4}", mean.normalize()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_batch_weighs_more_than_a_make_up() {
        let mean = |values: &[(&str, u32)]| weighted_mean(values.iter().copied());
        assert_eq!(mean(&[("0.5000", 30), ("1.0000", 2)]).unwrap(), "0.5313");
        assert_eq!(mean(&[("-0.2500", 2), ("0.2500", 2)]).unwrap(), "0.0000");
        assert_eq!([mean(&[]), mean(&[("1.0000", 0)])], [None, None]);
    }
}
