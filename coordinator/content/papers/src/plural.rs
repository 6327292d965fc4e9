//! English words that agree with a count, for the console's texts, the service's messages and `parikshactl`.
//!
//! Audit entries, alarms and exported tables must keep their released wording, so they do not use this.

use std::fmt::Display;

/// Chooses `one` if `count` is written as `1`, and `many` otherwise, as for `0` and `1.5`.
pub fn form<'a>(count: impl Display, one: &'a str, many: &'a str) -> &'a str {
    if count.to_string() == "1" { one } else { many }
}

/// Writes `count` and the [`form`] that agrees with it: `1 mark`, `2 marks`.
pub fn counted(count: impl Display, one: &str, many: &str) -> String {
    let words = form(&count, one, many);
    format!("{count} {words}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_takes_the_singular() {
        assert_eq!(
            ["0", "1", "1.5", "21", "1,000"].map(|count| counted(count, "mark", "marks")),
            ["0 marks", "1 mark", "1.5 marks", "21 marks", "1,000 marks"]
        );
    }
}
