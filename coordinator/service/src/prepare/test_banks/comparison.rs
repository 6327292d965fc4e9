//! Pairs the questions of a file with those of the bank that it replaces, and describes the differences. Everything here is
//! pure.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ops_api::prepare::test_banks::{BankChanges, ChangedQuestion, Mended};
use papers::{
    answer_key::{question_words, words},
    medium_names,
};
use protocol::paper::{Paper, Text};

use super::rewording;
use crate::prepare::{
    banks::{Bank, Question},
    deals::Origin,
    papers::tags::Notes,
};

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
    let reworded = rewording::pair(&before, &after).into_iter();
    pairs.extend(reworded.map(|(from, to)| (added[to].origin, gone[from])));
    pairs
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
            explanation.map_or_default(|own| plain(&own.text, source)),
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
