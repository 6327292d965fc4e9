//! How messages shorten a long list. The state machine writes these words into the audit log, so they must never change.

use std::fmt::Display;

/// Returns the ending of a list that omits `count` entries, such as `and 11 more`.
pub fn and_more(count: impl Display) -> String {
    format!("and {count} more")
}

/// Names at most `named_max` entries and counts the rest, such as `A, B, C and 11 more`.
pub fn first_few(all: impl IntoIterator<Item: Display>, named_max: usize) -> String {
    let mut rest = all.into_iter();
    let named: Vec<_> = rest.by_ref().take(named_max).map(|one| one.to_string()).collect();
    match rest.count() {
        0 => named.join(", "),
        more => format!("{} {}", named.join(", "), and_more(more)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_count_is_written_without_grouping() {
        assert_eq!(and_more(475_669), "and 475669 more");
    }

    #[test]
    fn only_entries_beyond_the_limit_are_counted() {
        assert_eq!(
            [0, 1, 2, 3, 9].map(|count| first_few(0..count, 2)),
            ["", "0", "0, 1", "0, 1 and 1 more", "0, 1 and 7 more"]
        );
    }
}
