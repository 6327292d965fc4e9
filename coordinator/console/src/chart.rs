//! The geometry of charts. They are SVG with attributes, because the Content Security Policy allows no inline styles.

use std::{borrow::Borrow, collections::BTreeMap};

/// The maximum number of columns in a chart. More would be too thin to point at.
const COLUMNS_MAX: i64 = 60;

/// A part of a bar. `start` and `length` are percentages of the bar's length.
pub(crate) struct Segment {
    pub(crate) class: &'static str,
    pub(crate) start: f32,
    pub(crate) length: f32,
}

/// A stacked column chart.
pub(crate) struct Chart {
    pub(crate) columns: Vec<(String, Vec<Segment>)>,
    pub(crate) max: u64,
    /// The axis labels, spread evenly under the columns from the left edge to the right.
    pub(crate) ticks: Vec<String>,
}

/// Formats `part` as a percentage of `whole`, such as `12.5%`. Returns an empty string if `whole` is 0.
pub(crate) fn percent(part: impl Borrow<u32>, whole: impl Borrow<u32>) -> String {
    match *whole.borrow() {
        0 => String::new(),
        whole => format!("{:.1}%", 100.0 * f64::from(*part.borrow()) / f64::from(whole)),
    }
}

/// Returns the segments of one full-length bar. Each of `parts` is a CSS class and a count.
pub(crate) fn split(parts: &[(&'static str, u64)]) -> Vec<Segment> {
    stack(parts, parts.iter().map(|(_, count)| count).sum())
}

pub(crate) fn stack(parts: &[(&'static str, u64)], max: u64) -> Vec<Segment> {
    let shown = parts.iter().filter(|(_, count)| *count > 0);
    shown
        .scan(0.0, |end, &(class, count)| {
            let (start, length) = (*end, 100.0 * count as f32 / max.max(1) as f32);
            *end += length;
            Some(Segment { class, start, length })
        })
        .collect()
}

/// Returns the edges of equal ranges that cover `from` to `to`. The width of a range is a multiple of `unit`, and the
/// number of ranges is a multiple of four.
pub(crate) fn edges(from: i64, to: i64, unit: i64) -> Vec<i64> {
    let width = ((to - from).max(0) / unit / COLUMNS_MAX + 1) * unit;
    let columns = ((to - from).max(0) / width / 4 + 1) * 4;
    (0..=columns).map(|index| from + index * width).collect()
}

pub(crate) fn ticks(edges: &[i64], label: impl Fn(i64) -> String) -> Vec<String> {
    edges
        .iter()
        .step_by(edges.len() / 4)
        .map(|edge| label(*edge))
        .collect()
}

/// Builds a histogram from `values`, which maps each value to its count. Returns `None` if `values` is empty.
pub(crate) fn histogram(
    values: &BTreeMap<i64, u32>,
    label: impl Fn(i64, i64, u64) -> String,
) -> Option<Chart> {
    let edges = edges(
        0.min(*values.first_key_value()?.0),
        *values.last_key_value()?.0,
        1,
    );
    let count = |range: &[i64]| {
        values
            .range(range[0]..range[1])
            .map(|(_, count)| u64::from(*count))
            .sum::<u64>()
    };
    let max = edges.windows(2).map(count).max()?;
    let columns = edges.windows(2).map(|range| {
        (
            label(range[0], range[1], count(range)),
            stack(&[("sitting", count(range))], max),
        )
    });
    Some(Chart {
        columns: columns.collect(),
        max,
        ticks: ticks(&edges, |edge| edge.to_string()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    proptest::proptest! {
        #[test]
        fn a_histogram_counts_everybody_once(values in proptest::collection::btree_map(-50..900i64, 1..99u32, 1..40)) {
            let chart = histogram(&values, |_, _, count| count.to_string()).unwrap();
            let counted: u32 = chart.columns.iter().map(|(label, _)| label.parse::<u32>().unwrap()).sum();
            assert_eq!((counted, chart.ticks.len()), (values.values().sum(), 5));
            assert!(chart.columns.len() <= COLUMNS_MAX as usize);
        }
    }
}
