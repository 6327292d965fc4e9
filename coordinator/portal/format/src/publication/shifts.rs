//! Limits the statistics by sitting to what can be published without revealing individual results.

use results::{Points, summary::SittingResult};

/// The smallest group whose statistics are published. The mean and pass rate of fewer people reveal too much about each
/// of them.
const GROUP_MIN: u32 = 30;

/// Removes the rows of small sittings, and coarsens the remaining statistics. The exam's totals are public, so
/// subtraction reveals the sum of the removed rows. Further rows are therefore removed until they have at least
/// [`GROUP_MIN`] candidates together.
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
    for one in &mut rows {
        for marks in [&mut one.before, &mut one.after].into_iter().flatten() {
            marks.at_least.clear();
            marks.mean.total = blurred(marks.mean.total, one.counted);
        }
    }
    rows
}

/// Rounds the `mean` of `counted` candidates, more coarsely for a smaller group. Two exact means, from before and after
/// a result is withheld, would reveal that person's marks.
fn blurred(mean: Points, counted: u32) -> Points {
    let step = Points::ONE.0
        / match counted {
            0..1_000 => 1,
            1_000..10_000 => 10,
            _ => 100,
        };
    Points((mean.0 + step / 2).div_euclid(step) * step)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_smaller_groups_mean_has_fewer_places() {
        let shown = [33, 1_000, 10_000].map(|counted| blurred("9.45".parse().unwrap(), counted).to_string());
        assert_eq!(shown, ["9", "9.5", "9.45"]);
    }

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
