//! Numbers the items of an ordering question by a hash of their texts. Files often list them in their right order, so the
//! file's numbers would be the solution. The file's order is kept with the key, for corrections.

use papers::answer_key::{ALSO_MAX, Key, PairLine};
use protocol::{hash::Hash, ids::OptionId, paper::Choice};

/// Sorts and renumbers `options`, except those that keep their place. Returns their lines in the file's former order.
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
