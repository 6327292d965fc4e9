//! Finds out whether sums of marks reveal the marks of a single question, and thereby its key.
//!
//! A sum is a row with a 1 for each of its questions. A question's marks follow from the sums if Gauss-Jordan elimination
//! leaves a row that has only that question.

/// The arithmetic is modulo this prime, so it is exact and cannot overflow.
const PRIME: u64 = (1 << 31) - 1;

/// The sums that a candidate knows, in reduced row echelon form. Each row comes with the index of its pivot.
#[derive(Debug, Clone, Default)]
pub(super) struct KnownSums(Vec<(usize, Vec<u64>)>);

impl KnownSums {
    /// Adds a sum. `is_part` says for each question whether the sum has it.
    pub(super) fn add(&mut self, is_part: impl Iterator<Item = bool>) {
        let mut new: Vec<_> = is_part.map(u64::from).collect();
        for (pivot, row) in &self.0 {
            eliminate(&mut new, row, *pivot);
        }
        if let Some(pivot) = new.iter().position(|factor| *factor != 0) {
            for (_, row) in &mut self.0 {
                eliminate(row, &new, pivot);
            }
            self.0.push((pivot, new));
        }
    }

    /// Adds a sum unless a single question would then be revealed. Returns whether it was added.
    pub(super) fn add_if_harmless(&mut self, is_part: impl Iterator<Item = bool>) -> bool {
        let mut wider = self.clone();
        wider.add(is_part);
        let is_single = |row: &[u64]| row.iter().filter(|factor| **factor != 0).count() == 1;
        let is_harmless = !wider.0.iter().any(|(_, row)| is_single(row));
        if is_harmless {
            *self = wider;
        }
        is_harmless
    }
}

/// Makes `row` zero at `pivot`, by subtracting a multiple of `other`.
fn eliminate(row: &mut [u64], other: &[u64], pivot: usize) {
    let (own, theirs) = (row[pivot], other[pivot]);
    if own != 0 {
        for (factor, other) in row.iter_mut().zip(other) {
            *factor = (*factor * theirs + (PRIME - own) * other) % PRIME;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter from `a` to `h` is a question. Returns the topics that may be shown beside the sections.
    fn shown<'a>(sections: &[&str], topics: &[&'a str]) -> Vec<&'a str> {
        let row = |sum: &str| {
            ('a'..='h')
                .map(|name| sum.contains(name))
                .collect::<Vec<_>>()
                .into_iter()
        };
        let mut known = KnownSums::default();
        for section in sections {
            known.add(row(section));
        }
        let all = topics.iter().copied();
        all.filter(|topic| known.add_if_harmless(row(topic))).collect()
    }

    #[test]
    fn no_sum_or_difference_of_what_is_shown_is_a_single_question() {
        assert_eq!(shown(&["abcde"], &["abc", "de"]), ["abc", "de"]);
        assert_eq!(shown(&["abcdefg"], &["abc", "de", "f", "g"]), ["abc", "de"]);
        assert_eq!(shown(&["abcdef"], &["abc", "de"]), ["abc"]);
        assert!(shown(&["abcd", "efgh"], &["abc", "efg", "d", "h"]).is_empty());
        assert_eq!(shown(&["abcdefgh"], &["abc", "ab"]), ["abc"]);
        assert_eq!(shown(&["abcdefgh"], &["ab", "bc", "ac"]), ["ab", "bc"]);
    }

    #[test]
    fn topics_may_cross_sections() {
        assert_eq!(shown(&["abc", "def"], &["ad", "be", "cf"]), ["ad", "be", "cf"]);
    }
}
