//! Finds the texts of a bank's new file that are its former texts reworded. Everything here is pure.
//!
//! Two texts that are alike enough share one of their rarest words, so only such texts are compared. This is the prefix
//! filter of set similarity joins.

use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The share of their words that two questions must have in common for one to be the other reworded.
const COMMON_PERCENT_MIN: usize = 75;

/// How many of the most similar former texts are remembered for each new one. Questions from one template are all alike.
const RIVALS_MAX: usize = 8;

/// A text's distinct words as ascending numbers. Rarer words have lower numbers.
type Words = Vec<usize>;

/// Pairs the indices of texts that have nearly the same words, the most alike first. No text is in two pairs.
pub(super) fn pair(before: &[String], after: &[String]) -> Vec<(usize, usize)> {
    let [before, after] = numbered([before, after]);
    let mut with_word = HashMap::<usize, Vec<usize>>::new();
    for (from, words) in before.iter().enumerate() {
        for word in rarest(words) {
            with_word.entry(*word).or_default().push(from);
        }
    }
    let (mut candidates, mut compared_with) = (Vec::new(), vec![usize::MAX; before.len()]);
    for (to, new) in after.iter().enumerate() {
        let mut rivals = Vec::new();
        for &from in rarest(new)
            .iter()
            .filter_map(|word| with_word.get(word))
            .flatten()
        {
            if std::mem::replace(&mut compared_with[from], to) == to {
                continue;
            }
            let percent = common_percent(&before[from], new);
            if percent >= COMMON_PERCENT_MIN {
                rivals.push((100 - percent, from.abs_diff(to), from, to));
            }
        }
        if rivals.len() > RIVALS_MAX {
            rivals.select_nth_unstable(RIVALS_MAX);
        }
        candidates.extend(rivals.into_iter().take(RIVALS_MAX));
    }
    candidates.sort_unstable();
    let (mut pairs, mut taken) = (BTreeMap::new(), BTreeSet::new());
    for (_, _, from, to) in candidates {
        if !pairs.contains_key(&from) && taken.insert(to) {
            pairs.insert(from, to);
        }
    }
    pairs.into_iter().collect()
}

fn numbered(files: [&[String]; 2]) -> [Vec<Words>; 2] {
    let files = files.map(|texts| texts.iter().map(|text| word_set(text)).collect::<Vec<_>>());
    let mut counts = HashMap::<&String, usize>::new();
    for word in files.iter().flatten().flatten() {
        *counts.entry(word).or_default() += 1;
    }
    let mut by_rarity: Vec<_> = counts.into_iter().map(|(word, count)| (count, word)).collect();
    by_rarity.sort_unstable();
    let numbers: HashMap<_, _> = by_rarity.into_iter().map(|(_, word)| word).zip(0..).collect();
    let words = |set: &BTreeSet<String>| {
        let mut own: Words = set.iter().map(|word| numbers[word]).collect();
        own.sort_unstable();
        own
    };
    files.each_ref().map(|sets| sets.iter().map(words).collect())
}

fn word_set(text: &str) -> BTreeSet<String> {
    let each = text
        .split_whitespace()
        .map(|word| word.trim_matches(|sign: char| sign.is_ascii_punctuation()));
    each.filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Returns so many of a text's rarest words that every text which is alike enough has one of them.
fn rarest(words: &[usize]) -> &[usize] {
    let common_min = (words.len() * COMMON_PERCENT_MIN).div_ceil(200 - COMMON_PERCENT_MIN);
    &words[..words.len() - common_min.saturating_sub(1)]
}

fn common_percent(one: &[usize], other: &[usize]) -> usize {
    let (mut left, mut right, mut common) = (0, 0, 0);
    while left < one.len() && right < other.len() {
        let (own, theirs) = (one[left], other[right]);
        common += usize::from(own == theirs);
        left += usize::from(own <= theirs);
        right += usize::from(theirs <= own);
    }
    200 * common / (one.len() + other.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mended_word_leaves_the_same_question_but_other_numbers_make_another() {
        let before = [
            "What is 5 + 5? | 11 | 10",
            "Captial of France? | Paris | Rome",
            "",
        ]
        .map(String::from);
        let after = [
            "",
            "Capital of France? | Paris | Rome",
            "What is 7 + 7? | 15 | 14",
        ]
        .map(String::from);
        assert_eq!(pair(&before, &after), [(1, 1)]);
    }

    #[test]
    fn a_question_is_reworded_into_the_closest_one_alone() {
        let before = ["a b c d e f g h".to_owned()];
        let after = ["a b c d e f x y", "a b c d e f g x"].map(String::from);
        assert_eq!(pair(&before, &after), [(0, 1)]);
    }

    #[test]
    fn exactly_three_quarters_are_enough_even_if_the_other_words_are_the_rarest() {
        let (long, short) = (["a b c d e f g h i j".to_owned()], ["e f g h i j".to_owned()]);
        assert_eq!([pair(&long, &short), pair(&short, &long)], [[(0, 0)]; 2]);
        assert_eq!(pair(&long, &["f g h i j".to_owned()]), []);
    }

    #[test]
    fn every_question_of_the_largest_bank_can_be_reworded_at_once() {
        let text =
            |first: &str, n| format!("{first} of the lesson t{n} is true? | p{n} | q{n} | r{n} | s{n}");
        let before: Vec<_> = (0..5_000).map(|n| text("Wich", n)).collect();
        let after: Vec<_> = (0..5_000).rev().map(|n| text("Which", n)).collect();
        assert!(
            pair(&before, &after)
                .into_iter()
                .eq((0..5_000).zip((0..5_000).rev()))
        );
    }
}
