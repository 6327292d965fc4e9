//! Decides which sections and topics a candidate may see beside the total while the key stays secret.
//!
//! She knows her answers and what each question is worth. So only the questions that she answered and that have a key matter,
//! and the choice never depends on whether she was right. The rule:
//!
//! 1. In a sum that is shown, these questions are all worth the same. It then tells only how many of them were right.
//! 2. So are the questions that no shown sum has, because the total gives their sum away. Otherwise only the total is shown.
//! 3. No single question follows from adding and subtracting the shown sums and the sums of all questions of one worth.

use std::{cmp::Reverse, collections::BTreeMap};

use papers::{
    Key, Verdict,
    answer_key::{ItemStatus, Share},
};
use protocol::ids::ItemNo;

use super::{
    OwnTopic, PaperFacts,
    known_sums::KnownSums,
    marks::{Columns, Summer, TOTAL},
};
use crate::{Attempt, Error, Inputs, Mark, Points, Results, Table, scorer::Form};

/// What one candidate sees beside the total.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ShownParts {
    /// For each section of the candidate's score, whether it is shown.
    pub sections: Vec<bool>,
    pub topics: Vec<OwnTopic>,
    /// Whether a section or a topic is left out.
    pub has_hidden: bool,
}

/// What an answer adds to a sum. A sum cannot tell two questions of the same worth apart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Worth {
    marks: Points,
    penalty: Points,
    /// The question's section, if a dropped question's marks are spread over that.
    scaled_in: Option<usize>,
    /// The question itself, if an answer can earn a part of its marks. Such a fraction can be recognised in any sum.
    divided: Option<ItemNo>,
}

/// Returns what each candidate sees, in the order of the table's entries. The topics are the tags of one `kind`, which may be
/// empty.
pub fn shown_parts(
    (table, inputs, results): (&Table, &Inputs, &Results),
    papers: &BTreeMap<String, PaperFacts>,
    kind: &str,
) -> Result<Vec<ShownParts>, Error> {
    let (mut columns, mut summer) = (Columns::new(kind), Summer::new(inputs, papers));
    let each = table.entries().iter().zip(&results.rows).map(|(entry, row)| {
        let Some(attempt) = inputs.decisions.counting(entry).filter(|_| row.is_declared()) else {
            return Ok(ShownParts::default());
        };
        let marks = summer.sum(&mut columns, entry, attempt)?;
        let form = summer.scorer.form(entry, attempt)?;
        let parts_of = &columns.layouts[marks.layout].parts_of;
        let named = (0..form.parts.len()).filter(|index| form.parts[*index].section.is_some());
        let mut sums: Vec<Vec<_>> = named
            .map(|index| form.items_with_sections().map(|(own, _)| own == index).collect())
            .collect();
        let (sections, topics): (_, Vec<_>) = (sums.len(), columns.topics(&marks).collect());
        let questions_in = |part: usize| parts_of.iter().map(|own| own.contains(&part)).collect::<Vec<_>>();
        sums.extend(topics.iter().map(|(part, _)| questions_in(*part)));
        let worths = worths(&form, attempt, inputs.marks_of(entry.candidate, attempt.sitting));
        let mut shown = choose(&worths, &sums, sections);
        // A section or topic that has the whole paper only repeats the total.
        let counted = questions_in(TOTAL);
        for (is_shown, sum) in shown.iter_mut().zip(&sums) {
            *is_shown |= sum.iter().zip(&counted).all(|(has, counts)| *has || !counts);
        }
        let topics = topics.into_iter().zip(&shown[sections..]);
        Ok(ShownParts {
            sections: shown[..sections].to_vec(),
            topics: topics
                .filter_map(|((_, topic), is_shown)| is_shown.then_some(topic))
                .collect(),
            has_hidden: shown.contains(&false),
        })
    });
    each.collect()
}

/// Returns the worth of each of the form's questions. It is `None` where the candidate's marks say nothing about a key.
fn worths(form: &Form<'_>, attempt: &Attempt, rulings: &[Mark]) -> Vec<Option<Worth>> {
    let each = form.items_with_sections().map(|(section, no)| {
        let item = &form.rules.key.items[&no];
        let (marks, penalty) = (
            Points::of(item.marks.decimal()),
            Points::of(item.penalty.decimal()),
        );
        let tells = item.standing == ItemStatus::Counts
            && item.key != Key::ByHand
            && marks.max(penalty) > Points(0)
            && form.score_item(no, attempt, rulings).2.verdict != Verdict::Omitted;
        tells.then(|| Worth {
            marks,
            penalty,
            scaled_in: form.parts[section].is_scaled().then_some(section),
            divided: item
                .also
                .iter()
                .chain([&item.key])
                .any(divides_marks)
                .then_some(no),
        })
    });
    each.collect()
}

fn divides_marks(key: &Key) -> bool {
    let is_part = |share: &Share| *share != Share::ALL;
    match key {
        Key::Choice(_) | Key::Choices(_) | Key::Number { .. } | Key::Order(_) | Key::ByHand => false,
        Key::Shares(shares) => shares
            .values()
            .any(|share| is_part(share) && *share != Share::NONE),
        Key::Texts(texts) => texts.accepted.iter().any(|one| is_part(&one.share)),
        Key::Numbers(ranges) => ranges.iter().any(|one| is_part(&one.share)),
        Key::Sum(_) | Key::Pairs(_) | Key::Program(_) => true,
        Key::Named(named) => divides_marks(&named.key),
    }
}

/// Returns which of the `sums` are shown. Each sum says for each question whether it has it. The first `sections` sums are
/// preferred, and then the larger ones.
fn choose(worths: &[Option<Worth>], sums: &[Vec<bool>], sections: usize) -> Vec<bool> {
    let telling: Vec<_> = (0..worths.len()).filter(|one| worths[*one].is_some()).collect();
    let are_alike = |has: &dyn Fn(usize) -> bool| {
        let mut own = telling.iter().filter(|one| has(**one)).map(|one| worths[*one]);
        own.next().is_none_or(|first| own.all(|other| other == first))
    };
    let (mut known, none) = (KnownSums::default(), vec![false; sums.len()]);
    for worth in worths.iter().flatten().collect::<std::collections::BTreeSet<_>>() {
        if !known.add_if_harmless(telling.iter().map(|one| worths[*one] == Some(*worth))) {
            return none;
        }
    }
    let (mut order, mut shown): (Vec<_>, _) = ((0..sums.len()).collect(), none.clone());
    order.sort_by_key(|index| {
        (
            *index >= sections,
            Reverse(sums[*index].iter().filter(|has| **has).count()),
        )
    });
    for index in order {
        let sum = &sums[index];
        shown[index] =
            are_alike(&|one| sum[one]) && known.add_if_harmless(telling.iter().map(|one| sum[*one]));
    }
    let is_left = |one: usize| {
        !sums
            .iter()
            .zip(&shown)
            .any(|(sum, is_shown)| *is_shown && sum[one])
    };
    if are_alike(&is_left) { shown } else { none }
}

#[cfg(test)]
mod tests {
    use proptest::{collection, prelude::*};

    use super::*;

    fn worth(marks: i64) -> Option<Worth> {
        (marks > 0).then(|| Worth {
            marks: Points(marks),
            ..Worth::default()
        })
    }

    /// Each digit of `marks` is a question, named from `a` on. A 0 was not answered.
    fn shown<'a>(marks: &str, sums: &[&'a str]) -> Vec<&'a str> {
        let worths: Vec<_> = marks.bytes().map(|digit| worth((digit - b'0').into())).collect();
        let row = |sum: &&str| ('a'..).take(marks.len()).map(|name| sum.contains(name)).collect();
        let chosen = choose(&worths, &sums.iter().map(row).collect::<Vec<_>>(), 0);
        sums.iter()
            .zip(chosen)
            .filter(|(_, is_shown)| *is_shown)
            .map(|(sum, _)| *sum)
            .collect()
    }

    #[test]
    fn a_sum_is_shown_only_if_it_and_the_rest_have_equal_marks() {
        assert_eq!(shown("111222", &["abc", "def"]), ["abc", "def"]);
        assert!(shown("124124", &["abc", "def"]).is_empty());
        assert!(shown("11551155", &["abcd", "efgh"]).is_empty());
        assert!(shown("1111122", &["abc", "defg"]).is_empty());
        assert!(shown("111112", &["abc", "de", "f"]).is_empty());
    }

    #[test]
    fn one_question_is_hidden_among_others_and_blanks_hide_nothing() {
        assert!(shown("1111", &["abc", "d"]).is_empty());
        assert_eq!(shown("111111", &["abc", "de", "f"]), ["abc"]);
        assert!(shown("100111", &["abc", "def"]).is_empty());
        assert_eq!(shown("000111", &["abc", "def"]), ["abc", "def"]);
    }

    proptest! {
        /// A candidate tries every combination of right and wrong against what she sees. She can be sure of a question only
        /// if the total alone tells it, or if a whole sum was right or wrong.
        #[test]
        fn no_trial_of_all_outcomes_finds_a_single_question(
            questions in collection::vec((prop_oneof![1 => Just(0), 6 => Just(1), 3 => Just(3_i64)], 0..3_usize), 4..10),
            right in any::<u16>(),
        ) {
            let worths: Vec<_> = questions.iter().map(|(marks, _)| worth(*marks)).collect();
            let sums: Vec<Vec<_>> = (0..3).map(|topic| questions.iter().map(|one| one.1 == topic).collect()).collect();
            let shown = choose(&worths, &sums, 0);
            // The hidden topics are one group, whose sum follows from the total.
            let group = |one: usize| Some(questions[one].1).filter(|topic| shown[*topic]);
            let answered: Vec<_> = (0..questions.len()).filter(|one| questions[*one].0 > 0).collect();
            let seen = |right: u16| {
                let mut all = BTreeMap::<_, i64>::new();
                for one in &answered {
                    *all.entry(group(*one)).or_default() += questions[*one].0 * i64::from((right >> one) & 1);
                }
                all
            };
            let fitting: Vec<_> = (0..1 << questions.len()).filter(|other| seen(*other) == seen(right)).collect();
            for one in answered.iter().filter(|_| shown.contains(&true)) {
                let fellows = || answered.iter().filter(|other| group(**other) == group(*one));
                let is_sure = fitting.iter().all(|other| ((other ^ right) >> one) & 1 == 0);
                let is_whole = fellows().all(|other| (right >> other) & 1 == (right >> one) & 1);
                prop_assert!(!is_sure || (is_whole && fellows().count() > 1));
            }
        }
    }
}
