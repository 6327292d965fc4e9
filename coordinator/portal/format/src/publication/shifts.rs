//! Which rows of the result by sitting anybody may see.

use results::summary::SittingResult;

/// The mean and the pass rate of fewer people say too much about each of them.
const GROUP_MIN: u32 = 30;

/// Leaves out the small groups. The exam's totals are public, so those that are left out must together be a large group too.
pub(super) fn for_the_public(mut rows: Vec<SittingResult>) -> Vec<SittingResult> {
    if rows.len() < 2 {
        return Vec::new();
    }
    rows.sort_by_key(|one| one.counted);
    let mut hidden = 0;
    rows.retain(|one| {
        let is_shown = one.counted >= GROUP_MIN && !(1..GROUP_MIN).contains(&hidden);
        if !is_shown {
            hidden += one.counted;
        }
        is_shown
    });
    rows.sort_by_key(|one| one.sitting);
    for marks in rows
        .iter_mut()
        .flat_map(|one| [&mut one.before, &mut one.after])
        .flatten()
    {
        marks.at_least.clear();
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_small_group_is_shown_or_follows_from_the_others() {
        let shown = |sizes: &[u32]| -> Vec<u32> {
            let rows = sizes.iter().map(|&counted| SittingResult {
                counted,
                ..SittingResult::default()
            });
            for_the_public(rows.collect())
                .iter()
                .map(|one| one.counted)
                .collect()
        };
        assert_eq!(shown(&[0, 30, 900]), [30, 900]);
        assert_eq!(shown(&[1, 800, 900]), [900]);
        assert_eq!(shown(&[15, 15, 800, 900]), [800, 900]);
    }
}
