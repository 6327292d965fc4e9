//! Finds the candidates who scored well in far less time than others of their medium.
//!
//! Somebody who gives up is fast too, so only the better half is compared. Their working times are assumed to be
//! log-normal. The end of the exam truncates the slow side, so the curve is fitted to the fast side alone: through its
//! 5th and 25th percentiles.

use std::collections::BTreeMap;

use crate::sitting::Sitting;

/// The smallest group whose times are compared. A smaller group has no meaningful 5th percentile.
const TIMED_MIN: usize = 100;

/// `LOW` and `HIGH` are the two percentiles of the fit, each as a fraction and its z-score.
const LOW: (f64, f64) = (0.05, -1.645);
const HIGH: (f64, f64) = (0.25, -0.674);

/// A floor on the standard deviation of the log times. If nearly everybody works until the end, both percentiles are at
/// the end, and without the floor leaving ten minutes early would be flagged.
const DEVIATION_MIN: f64 = 0.15;

/// Somebody who was implausibly fast.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Fast {
    /// The index of the candidate's script in the sitting.
    pub script: usize,
    pub seconds: u32,
    /// The median working time of the candidates with whom they were compared.
    pub usual_seconds: u32,
    /// The probability that one honest candidate is at least this fast.
    pub p_value: f64,
}

/// For each medium, the working times to be compared, in ascending order and each with its script's index.
pub(crate) struct Times(Vec<Vec<(u32, usize)>>);

impl Times {
    pub(crate) fn of(sitting: &Sitting) -> Self {
        let mut mediums = BTreeMap::<u32, Vec<_>>::new();
        for (index, script) in sitting.scripts.iter().enumerate() {
            mediums.entry(script.medium).or_default().push((index, script));
        }
        let timed = mediums.into_values().map(|mut all| {
            all.sort_by(|(_, one), (_, other)| one.score.total_cmp(&other.score));
            let median = all[all.len() / 2].1.score;
            let better = all.iter().filter(|(_, script)| script.score >= median);
            let mut times: Vec<_> = better
                .filter_map(|(index, script)| Some((script.working_seconds?, *index)))
                .collect();
            times.sort_unstable();
            times
        });
        Self(timed.filter(|times| times.len() >= TIMED_MIN).collect())
    }

    pub(crate) fn tests(&self) -> u64 {
        self.0.iter().map(Vec::len).sum::<usize>() as u64
    }

    /// Returns the candidates whose p-value is at most `threshold`, with the lowest p-value first.
    pub(crate) fn fast(&self, threshold: f64) -> Vec<Fast> {
        let mut found = Vec::new();
        for times in &self.0 {
            let all = times.iter().map(|(seconds, script)| Fast {
                script: *script,
                seconds: *seconds,
                usual_seconds: times[times.len() / 2].0,
                p_value: lower_tail(times, *seconds),
            });
            found.extend(all.take_while(|one| one.p_value <= threshold));
        }
        found.sort_by(|one, other| one.p_value.total_cmp(&other.p_value));
        found
    }
}

fn lower_tail(times: &[(u32, usize)], seconds: u32) -> f64 {
    let (count, log) = (times.len() as f64, |seconds: u32| f64::from(seconds.max(1)).ln());
    let [low, high] = [LOW, HIGH].map(|(share, _)| log(times[(share * count) as usize].0));
    let deviation = ((high - low) / (HIGH.1 - LOW.1)).max(DEVIATION_MIN);
    let beyond = (log(seconds) - high) / deviation;
    // The percentiles are estimates. Their sampling variance is about (1.9 + 4.3 × beyond²) ÷ count, in units of the deviation.
    let uncertainty = (1.0 + (1.9 + 4.3 * beyond * beyond) / count).sqrt();
    0.5 * libm::erfc(-(HIGH.1 + beyond) / uncertainty / std::f64::consts::SQRT_2)
}
