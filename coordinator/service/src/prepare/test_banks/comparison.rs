//! Pairs the questions of a file with those of the bank that it replaces, and describes the differences. Everything here is
//! pure.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ops_api::prepare::test_banks::{BankChanges, ChangedQuestion, Mended};
use papers::{
    answer_key::{question_words, words},
    medium_names,
};
use protocol::paper::{Paper, Text};

use crate::prepare::{
    banks::{Bank, Question},
    deals::Origin,
    papers::tags::Notes,
};

/// The share of their words that two questions must have in common for one to be the other reworded.
const COMMON_PERCENT_MIN: usize = 75;

/// The most bytes that are read to compare each new question with each vanished one. That is about 1,000 of each, of the usual
/// length. With more, no question counts as reworded.
const COMPARED_BYTES_MAX: usize = 300_000_000;

/// One file of a bank, sealed or not.
pub(super) struct Contents {
    pub(super) bank: Bank,
    /// The notes of each of the bank's sources.
    pub(super) notes: Vec<Notes>,
}

/// For each question of the file that the bank has too, the bank's copy.
pub(super) type Pairs<'a> = BTreeMap<Origin, &'a Question>;

/// Pairs questions by their fingerprints, and what remains by the words that they have in common.
pub(super) fn pair<'a>(old: &'a Bank, new: &Bank) -> Pairs<'a> {
    let mut gone: Vec<_> = old.in_order().into_iter().map(Some).collect();
    let mut places = HashMap::<u64, Vec<usize>>::new();
    for (place, one) in gone.iter().flatten().enumerate() {
        for print in &one.prints {
            places.entry(*print).or_default().push(place);
        }
    }
    let (mut pairs, mut added) = (Pairs::new(), Vec::new());
    for one in new.in_order() {
        let mut same = one.prints.iter().filter_map(|print| places.get(print)).flatten();
        match same.find_map(|place| gone[*place].take()) {
            Some(before) => pairs.extend([(one.origin, before)]),
            None => added.push(one),
        }
    }
    let gone: Vec<_> = gone.into_iter().flatten().collect();
    let before: Vec<_> = gone.iter().map(|one| wording(old, one)).collect();
    let after: Vec<_> = added.iter().map(|one| wording(new, one)).collect();
    // A short text counts as 50 bytes, which bounds the number of pairs too.
    let bytes = |texts: &[String]| texts.iter().map(|text| text.len().max(50)).sum::<usize>();
    if bytes(&before) * after.len() + bytes(&after) * before.len() <= COMPARED_BYTES_MAX {
        let reworded = alike(&before, &after).into_iter();
        pairs.extend(reworded.map(|(from, to)| (added[to].origin, gone[from])));
    }
    pairs
}

/// Pairs the indices of texts that have nearly the same words, the most alike first. No text is in two pairs.
fn alike(before: &[String], after: &[String]) -> Vec<(usize, usize)> {
    let [before, after] =
        [before, after].map(|texts| texts.iter().map(|text| word_set(text)).collect::<Vec<_>>());
    let mut candidates = Vec::new();
    for (from, old) in before.iter().enumerate() {
        for (to, new) in after.iter().enumerate() {
            let percent = 200 * old.intersection(new).count() / (old.len() + new.len()).max(1);
            if percent >= COMMON_PERCENT_MIN {
                candidates.push((100 - percent, from, to));
            }
        }
    }
    candidates.sort_unstable();
    let (mut pairs, mut taken) = (BTreeMap::new(), BTreeSet::new());
    for (_, from, to) in candidates {
        if !pairs.contains_key(&from) && taken.insert(to) {
            pairs.insert(from, to);
        }
    }
    pairs.into_iter().collect()
}

fn word_set(text: &str) -> BTreeSet<String> {
    let each = text
        .split_whitespace()
        .map(|word| word.trim_matches(|sign: char| sign.is_ascii_punctuation()));
    each.filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Lists what is new, changed and gone. The caller sets `is_same`.
pub(super) fn changes(old: &Contents, new: &Contents, pairs: &Pairs<'_>) -> BankChanges {
    let entry = |file: &Contents, number, one: &Question, mended| ChangedQuestion {
        number,
        text: question_words(&one.item, &file.bank.source(one).languages),
        mended,
    };
    let [before, after] = [old, new].map(|file| medium_names(&file.bank.sources[0].languages));
    let mut found = BankChanges {
        languages: (before != after).then_some((before, after)),
        ..BankChanges::default()
    };
    for (number, one) in (1..).zip(new.bank.in_order()) {
        match pairs
            .get(&one.origin)
            .map(|before| mended((old, before), (new, one)))
        {
            None => found.new.push(entry(new, number, one, Vec::new())),
            Some(mended) if mended.is_empty() => {}
            Some(mended) => found.changed.push(entry(new, number, one, mended)),
        }
    }
    let kept: BTreeSet<_> = pairs.values().map(|one| one.origin).collect();
    let gone = (1..)
        .zip(old.bank.in_order())
        .filter(|(_, one)| !kept.contains(&one.origin));
    found.gone = gone
        .map(|(number, one)| entry(old, number, one, Vec::new()))
        .collect();
    found
}

fn mended(old: (&Contents, &Question), new: (&Contents, &Question)) -> Vec<Mended> {
    let both = aspects(old.0, old.1).into_iter().zip(aspects(new.0, new.1));
    let mut all: Vec<_> = both
        .filter(|(before, after)| before != after)
        .map(|((what, before), (_, after))| Mended {
            what: what.into(),
            before,
            after,
        })
        .collect();
    // A fingerprint also covers what the plain words do not show.
    if old.1.prints != new.1.prints && all.iter().all(|one| one.what != "words") {
        all.push(Mended {
            what: "picture, formula or passage".into(),
            before: "the former one".into(),
            after: "another".into(),
        });
    }
    all
}

/// Returns all that is compared of a question, each with its name.
fn aspects(file: &Contents, one: &Question) -> [(&'static str, String); 5] {
    let source = file.bank.source(one);
    let explanation = file.notes[usize::from(one.origin.0)]
        .explanations
        .get(&one.item.no);
    let tags: Vec<_> = shown_tags(one).into_iter().map(|(_, value)| value).collect();
    [
        ("words", wording(&file.bank, one)),
        ("key", words(&one.item, &one.key, &source.languages)),
        ("negative marks", one.item.penalty.clone()),
        ("tags", tags.join(", ")),
        (
            "explanation",
            explanation
                .map(|own| plain(&own.text, source))
                .unwrap_or_default(),
        ),
    ]
}

/// Returns a question's plain text and options in all its languages.
fn wording(bank: &Bank, one: &Question) -> String {
    let texts =
        std::iter::once(&one.item.stem).chain(one.item.kind.options().iter().map(|option| &option.text));
    let languages = bank.source(one).languages.iter();
    let each = languages.flat_map(|language| texts.clone().filter_map(move |text| text.get(language)));
    each.map(String::as_str).collect::<Vec<_>>().join(" | ")
}

/// Returns a text in the first of the paper's languages that it has.
pub(super) fn plain(text: &Text, paper: &Paper) -> String {
    let found = paper.languages.iter().find_map(|language| text.get(language));
    found.cloned().unwrap_or_default()
}

/// Returns the tags that a question has from its file. The tag `paper` only names where it is sealed.
pub(super) fn shown_tags(one: &Question) -> Vec<(String, String)> {
    one.tags
        .iter()
        .filter(|(kind, _)| kind != "paper")
        .cloned()
        .collect()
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
        assert_eq!(alike(&before, &after), [(1, 1)]);
    }

    #[test]
    fn a_question_is_reworded_into_the_closest_one_alone() {
        let before = ["a b c d e f g h".to_owned()];
        let after = ["a b c d e f x y", "a b c d e f g x"].map(String::from);
        assert_eq!(alike(&before, &after), [(0, 1)]);
    }
}
