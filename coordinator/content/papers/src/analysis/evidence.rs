//! What the answers to one question say about its key. Two rules doubt a key.
//!
//! The correlation needs many candidates, and finds nothing if everybody misses the key. The majority works in a small
//! class, but cannot tell a wrong key from a mistake that most candidates share. `docs/reference/scoring.md` says how
//! often each rule errs.

use std::{cmp::Reverse, collections::BTreeMap};

use protocol::response::Response;
use qti::{number::Number, typed::comparable};

use super::labels::LABELS_MAX;
use crate::scoring::Verdict;

/// Chance exceeds this many standard deviations in 5 % of the cases.
pub(super) const CRITICAL_Z: f64 = 1.645;

/// The smallest clear majority. Four tosses of a coin still come out alike in more than 5 % of the cases.
const MAJORITY_MIN: u32 = 5;

/// A clear majority is at least this many times those who gave the key. A hard question's key keeps its strong candidates, while a
/// wrong key is only one more distractor.
const MAJORITY_RATIO: u32 = 3;

/// A longer typed answer is no spelling of a short answer, and is not kept.
const TYPED_CHARS_MAX: usize = 200;

/// The sums by which a question's key is doubted. Those of several sittings can be added up.
#[derive(Debug, Clone, Default)]
pub struct KeyEvidence {
    answered: u32,
    right: u32,
    /// How many candidates gave each wrong answer, for the first [`LABELS_MAX`] distinct answers.
    wrong: BTreeMap<Response, u32>,
    /// The sum of each sitting's item-rest correlation times its degrees of freedom.
    weighted_correlations: f64,
    /// The sum of those degrees of freedom, which is also the variance that chance gives `weighted_correlations`.
    degrees_of_freedom: u32,
}

impl KeyEvidence {
    /// Counts `candidates` who gave `response`. Cancelled questions and undecided answers say nothing about a key.
    pub(super) fn count(&mut self, verdict: Verdict, response: &Response, candidates: u32) {
        let is_wrong = match verdict {
            Verdict::Right => false,
            Verdict::Wrong => true,
            // A single option or text earns a share only if the key names it. A set earns one by overlapping the key.
            Verdict::Partial => matches!(response, Response::Choices(_) | Response::Pairs(_)),
            Verdict::Omitted | Verdict::Review | Verdict::Dropped | Verdict::Bonus | Verdict::Unmarked => {
                return;
            }
        };
        self.answered += candidates;
        self.right += if is_wrong { 0 } else { candidates };
        if is_wrong && let Some(answer) = normalised(response) {
            self.count_wrong(answer, candidates);
        }
    }

    fn count_wrong(&mut self, answer: Response, candidates: u32) {
        if self.wrong.len() < LABELS_MAX || self.wrong.contains_key(&answer) {
            *self.wrong.entry(answer).or_default() += candidates;
        }
    }

    pub(super) fn add_correlation(&mut self, correlation: f64, candidates: u32) {
        let degrees = candidates.saturating_sub(1);
        self.weighted_correlations += correlation * f64::from(degrees);
        self.degrees_of_freedom += degrees;
    }

    /// Adds the evidence of another sitting that had the same question and key. `translate` rewrites an answer for
    /// this copy of the question, whose options may have another order, or returns `None` if it cannot.
    pub fn add(&mut self, other: &Self, translate: impl Fn(&Response) -> Option<Response>) {
        self.answered += other.answered;
        self.right += other.right;
        self.weighted_correlations += other.weighted_correlations;
        self.degrees_of_freedom += other.degrees_of_freedom;
        for (answer, candidates) in &other.wrong {
            if let Some(answer) = translate(answer) {
                self.count_wrong(answer, *candidates);
            }
        }
    }

    /// Returns the number of candidates whose answer the key has judged.
    pub fn answered(&self) -> u32 {
        self.answered
    }

    /// Returns the number of those whose answer the key accepts.
    pub fn right(&self) -> u32 {
        self.right
    }

    /// Returns the answers that the key rejects, each with its number of candidates, the most frequent first.
    pub fn wrong_answers(&self) -> Vec<(&Response, u32)> {
        let mut all: Vec<_> = self
            .wrong
            .iter()
            .map(|(answer, count)| (answer, *count))
            .collect();
        all.sort_by_key(|(_, count)| Reverse(*count));
        all
    }

    /// Returns the wrong answer that has a clear majority, and how many gave it. They are more than half of those who answered,
    /// at least five, and at least three times those who gave the key.
    pub fn majority(&self) -> Option<(&Response, u32)> {
        let (answer, count) = self.wrong.iter().max_by_key(|(_, count)| **count)?;
        let least = MAJORITY_MIN
            .max(self.answered / 2 + 1)
            .max(self.right.saturating_mul(MAJORITY_RATIO));
        (*count >= least).then_some((answer, *count))
    }

    /// Returns whether more than half of those who answered gave the key.
    pub fn has_majority_for_key(&self) -> bool {
        self.right > self.answered / 2
    }

    /// Returns whether weak candidates did significantly better than strong ones. Candidates are compared only within
    /// their sitting. For a single sitting, this is [`super::ItemReport::is_doubtful`].
    pub fn favours_weak(&self) -> bool {
        self.weighted_correlations < -CRITICAL_Z * f64::from(self.degrees_of_freedom).sqrt()
    }
}

/// Gives equal answers one form, however they were typed. Returns `None` for an answer that is not compared.
fn normalised(response: &Response) -> Option<Response> {
    match response {
        Response::Text(text) => {
            (text.chars().count() <= TYPED_CHARS_MAX).then(|| Response::Text(comparable(text)))
        }
        Response::Number(typed) => {
            let number = comparable(typed).parse::<Number>().ok()?;
            Some(Response::Number(number.to_string()))
        }
        Response::Parts(_) => None,
        Response::Choice(_) | Response::Choices(_) | Response::Order(_) | Response::Pairs(_) => {
            Some(response.clone())
        }
    }
}

#[cfg(test)]
mod tests;
