//! The index ω of J. A. Wollack (1997), "A nominal response model approach for detecting answer copying".
//!
//! Take the source's answers as given. The model says how likely the copier was to choose each of them on their own, so the number of
//! equal answers is a sum of independent trials. ω is that number less its mean, in standard deviations.

use crate::{model::Models, sitting::Script};

/// The number of copiers who are compared with one source at once, so that the compiler can use vector instructions.
pub(crate) const LANES: usize = 16;

type Lanes = [f32; LANES];

/// Up to [`LANES`] candidates in the role of the copier.
pub(crate) struct Copiers {
    chances: Vec<Vec<f32>>,
    /// For each option of each item, what a source who chose it adds to each copier's excess of equal answers, and to
    /// its variance.
    terms: Vec<(Lanes, Lanes)>,
}

impl Copiers {
    pub(crate) fn new<'a>(models: &Models<'_>, scripts: impl Iterator<Item = &'a Script>) -> Self {
        let mut terms = vec![([0.0; LANES], [0.0; LANES]); models.cell_count()];
        let mut all = Vec::new();
        for (lane, script) in scripts.enumerate() {
            let chances = models.chances(script);
            for ((excess, variance), chance) in terms.iter_mut().zip(&chances) {
                (excess[lane], variance[lane]) = (-chance, chance * (1.0 - chance));
            }
            models.chosen(script).for_each(|cell| terms[cell].0[lane] += 1.0);
            all.push(chances);
        }
        Self { chances: all, terms }
    }

    /// Returns each copier's ω against one source. `source` has the source's answers, from [`Models::chosen`].
    pub(crate) fn omegas(&self, source: &[usize]) -> Lanes {
        let (mut excess, mut variance) = ([0.0_f32; LANES], [0.0_f32; LANES]);
        for cell in source {
            let terms = &self.terms[*cell];
            for lane in 0..LANES {
                excess[lane] += terms.0[lane];
                variance[lane] += terms.1[lane];
            }
        }
        std::array::from_fn(|lane| excess[lane] / variance[lane].max(f32::EPSILON).sqrt())
    }

    /// Returns, for each item that both answered, the probability that the copier in `lane` would choose the source's
    /// answer.
    pub(crate) fn trials(&self, lane: usize, source: &[usize]) -> Vec<f64> {
        let all = source.iter().map(|cell| f64::from(self.chances[lane][*cell]));
        all.filter(|chance| *chance > 0.0).collect()
    }
}

/// Returns the probability that at least `successes` of the independent `trials` succeed. It is computed exactly,
/// because the thresholds are so far out in the tail that ω is not normally distributed there.
pub(crate) fn upper_tail(trials: &[f64], successes: usize) -> f64 {
    let Some(failures_max) = trials.len().checked_sub(successes) else {
        return 0.0;
    };
    let mut by_failures = vec![0.0; failures_max + 1];
    by_failures[0] = 1.0;
    for chance in trials {
        for failures in (1..=failures_max).rev() {
            by_failures[failures] =
                by_failures[failures] * chance + by_failures[failures - 1] * (1.0 - chance);
        }
        by_failures[0] *= chance;
    }
    by_failures.iter().sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tail_is_that_of_the_trials() {
        let is_near = |found: f64, right: f64| (found / right - 1.0).abs() < 1e-12;
        assert!(is_near(upper_tail(&[0.5; 10], 8), 56.0 / 1024.0));
        assert!(is_near(upper_tail(&[0.1, 0.2, 0.7], 2), 0.202));
        assert!(is_near(upper_tail(&[0.25; 150], 150), 0.25_f64.powi(150)));
        assert!(is_near(upper_tail(&[0.3, 0.9], 0), 1.0));
    }
}
