//! Keeps a file's order from giving its keys away, because the exam page gets each option's number. Files often list an
//! order's items in their right order, or the right option first. Such items and options are sorted by a hash of their texts.

use std::collections::BTreeMap;

use papers::answer_key::{ALSO_MAX, Key, PairLine};
use protocol::{hash::Hash, ids::OptionId, paper::Choice};

use super::{Draft, DraftOption, Interaction, Passage};
use crate::text::order::{has_phrases, may_refer_to_others};

/// The fewest shuffled choices in which one place of the right option is taken for a habit.
const HABIT_QUESTIONS_MIN: usize = 5;

/// The place at which a file has most of its right options.
pub(crate) struct Habit {
    /// The option's index, or `None` for the last option of each question.
    pub(crate) place: Option<usize>,
    /// The number of questions whose right option is there.
    pub(crate) count: usize,
    /// The number of shuffled choices in the file.
    pub(crate) of: usize,
}

/// Returns the options of a choice whose candidates get all of them shuffled.
fn shuffled(draft: &Draft) -> Option<&[DraftOption]> {
    let (Interaction::Choice(options) | Interaction::Choices(options, _)) = &draft.interaction else {
        return None;
    };
    let mut texts = options.iter().flat_map(|option| option.text.values());
    let is_fixed = draft.is_fixed
        || !draft.fixed_options.is_empty()
        || texts.any(|text| may_refer_to_others(&text.text()));
    (!is_fixed).then_some(options)
}

/// Returns the place that is right in at least two thirds of a file's shuffled choices, if there is one.
pub(crate) fn habit(drafts: &[Draft]) -> Option<Habit> {
    let (mut counts, mut of) = (BTreeMap::new(), 0);
    for options in drafts.iter().filter_map(shuffled) {
        of += 1;
        for place in (0..options.len()).filter(|place| options[*place].fraction.is_positive()) {
            *counts.entry(Some(place)).or_insert(0) += 1;
            *counts.entry(None).or_insert(0) += usize::from(place + 1 == options.len());
        }
    }
    let (place, count) = counts.into_iter().max_by_key(|(_, count)| *count)?;
    (of >= HABIT_QUESTIONS_MIN && count * 3 >= of * 2).then_some(Habit { place, count, of })
}

/// Sorts the options of every shuffled choice if the file has a [`habit`], and says so at its first question.
pub(crate) fn hide_habit(drafts: &mut [Draft]) {
    let Some(Habit { place, .. }) = habit(drafts) else {
        return;
    };
    let remark = "the right option mostly has the same place, so this file's options got new letters; correct a key by the option's words, or by the letters of `paper proof`";
    drafts[0].remarks.push(remark.to_owned());
    for draft in drafts.iter_mut().filter(|draft| shuffled(draft).is_some()) {
        let stem: String = draft.stem.values().map(Passage::sense).collect();
        let is_last_kept = !draft.stem.keys().any(|language| has_phrases(language));
        if let Interaction::Choice(options) | Interaction::Choices(options, _) = &mut draft.interaction {
            let count = options.len()
                - usize::from(is_last_kept && place.is_some_and(|place| options.len() > 2.max(place + 1)));
            options[..count].sort_by_cached_key(|option| {
                let text: String = option.text.values().map(Passage::sense).collect();
                Hash::blake3((text + &stem).as_bytes())
            });
        }
    }
}

/// Sorts and renumbers `options`, except those that keep their place. Returns their lines in the file's order, for corrections.
pub(crate) fn renumber(options: &mut [Choice]) -> Vec<PairLine> {
    let listed = options.to_vec();
    let places = || (0..listed.len()).filter(|place| !listed[*place].is_fixed);
    let mut sorted: Vec<usize> = places().collect();
    sorted.sort_by_cached_key(|place| {
        let words = listed[*place]
            .text
            .values()
            .flat_map(|text| text.split_whitespace());
        Hash::blake3(words.collect::<String>().as_bytes())
    });
    let mut ids: Vec<OptionId> = listed.iter().map(|option| option.id).collect();
    for (to, from) in places().zip(sorted) {
        ids[from] = listed[to].id;
        options[to] = Choice {
            id: ids[from],
            ..listed[from].clone()
        };
    }
    let line = |(option, id): (&Choice, &OptionId)| {
        let first = listed
            .iter()
            .position(|one| (&one.text, &one.body) == (&option.text, &option.body));
        PairLine {
            row: first.map(|place| ids[place]),
            column: *id,
        }
    };
    listed.iter().zip(&ids).map(line).collect()
}

/// Translates an order of places in the file, counted from 1, into the paper's ids.
pub(crate) fn by_ids(lines: &[PairLine], places: &[OptionId]) -> Vec<OptionId> {
    let line = |place: &OptionId| lines.get(usize::from(place.0).checked_sub(1)?);
    places.iter().filter_map(line).map(|line| line.column).collect()
}

/// Returns the other orders that read like `right`, because they only exchange equal items. `None` if they are too many.
pub(crate) fn alike(lines: &[PairLine], right: &[OptionId]) -> Option<Vec<Key>> {
    let text = |id: OptionId| lines.iter().find(|line| line.column == id).map(|line| line.row);
    let mut orders = vec![right.to_vec()];
    for last in 1..right.len() {
        let equal = (0..last).filter(|place| text(right[*place]) == text(right[last]));
        let earlier = orders.clone();
        for (place, mut order) in equal.flat_map(|place| earlier.iter().map(move |one| (place, one.clone())))
        {
            order.swap(place, last);
            orders.push(order);
        }
        if orders.len() > ALSO_MAX + 1 {
            return None;
        }
    }
    Some(orders.into_iter().skip(1).map(Key::Order).collect())
}
