//! Combines the marks that two markers and a moderator gave to one answer (a "script") into one mark, or the reason why
//! there is none yet. The scorer and the ops API call it with the stored marks; nothing here knows whose script it is.
//!
//! A moderator's mark takes precedence. Two markers who differ by no more than the tolerance agree, and the mark is
//! their exact mean. Every other case waits for a person. Marks and tolerance are fractions of the item's maximum
//! marks, and are scaled when a corrected key changes that maximum.

mod mark;

pub use mark::{Mark, WorthHistory};
use qti::{
    marks::{Marks, rounded},
    typed::comparable,
};
use rust_decimal::Decimal;

/// The number of decimal places of a scaled mark in a score. It equals `SHARE_PLACES_MAX`, so that thirds add up and
/// the total is rounded only once.
const SCALED_PLACES: u32 = 14;

/// The marking status of a script, which is one candidate's answer to an item that is marked by hand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Marking {
    /// Nobody has marked the script.
    New,
    /// One marker has marked the script, and the second has not.
    Once,
    /// Two markers agree within the tolerance. Contains the mean of their marks.
    Agreed(Decimal),
    /// Two markers differ by more than the tolerance.
    Differs,
    /// A moderator has decided.
    Moderated(Decimal),
}

impl Marking {
    /// Returns the script's marks, or `None` while they are undecided.
    pub fn marks(self) -> Option<Decimal> {
        match self {
            Self::Agreed(marks) | Self::Moderated(marks) => Some(marks),
            Self::New | Self::Once | Self::Differs => None,
        }
    }
}

/// Returns whether two typed names are the same person's, ignoring case, spaces and full stops.
pub fn is_same_person(one: &str, other: &str) -> bool {
    let letters = |name: &str| comparable(name).to_lowercase().replace([' ', '.'], "");
    letters(one) == letters(other)
}

/// Determines a script's marking status for an item that is now worth `max`. Only the first two of `markers` are used.
pub fn marking(markers: &[Mark], moderator: Option<Mark>, tolerance: Mark, max: Marks) -> Marking {
    if let Some(marks) = moderator.and_then(|mark| mark.scored(max)) {
        return Marking::Moderated(marks);
    }
    let mut scaled = markers.iter().filter_map(|mark| mark.scaled(max));
    match (scaled.next(), scaled.next()) {
        (None, _) => Marking::New,
        (Some(_), None) => Marking::Once,
        (Some(first), Some(second)) => {
            // Compare at the displayed precision, so that a third of 10 equals the 3.3333 that somebody typed.
            let visible = |marks: Decimal| rounded(marks.round_dp(SCALED_PLACES));
            if visible((first - second).abs()) <= visible(tolerance.scaled(max).unwrap_or_default()) {
                Marking::Agreed(((first + second) / Decimal::TWO).round_dp(SCALED_PLACES))
            } else {
                Marking::Differs
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the marking status for marks out of 10, on an item that is still worth 10.
    fn of(markers: &[&str], moderator: Option<&str>, tolerance: &str) -> Marking {
        at_worth("10", markers, moderator, tolerance)
    }

    /// Returns the marking status on an item now worth `max`. Marks are out of 10 unless written like `3/5`.
    fn at_worth(max: &str, markers: &[&str], moderator: Option<&str>, tolerance: &str) -> Marking {
        let mark = |text: &str| Mark::parse(text, |_| "10".parse().ok()).expect("a mark");
        let markers: Vec<Mark> = markers.iter().copied().map(mark).collect();
        let max = max.parse().expect("marks");
        marking(&markers, moderator.map(mark), mark(tolerance), max)
    }

    fn decimal(text: &str) -> Decimal {
        text.parse().unwrap()
    }

    #[test]
    fn two_who_say_the_same_agree_and_one_alone_does_not() {
        assert_eq!(of(&[], None, "0"), Marking::New);
        assert_eq!(of(&["3"], None, "0"), Marking::Once);
        assert_eq!(of(&["3", "3.0"], None, "0"), Marking::Agreed(decimal("3")));
        assert_eq!(of(&["3", "3.0001"], None, "0"), Marking::Differs);
    }

    #[test]
    fn within_the_tolerance_the_mark_is_half_of_the_sum_exactly() {
        assert_eq!(of(&["3", "4"], None, "1"), Marking::Agreed(decimal("3.5")));
        assert_eq!(of(&["3", "4.0001"], None, "1"), Marking::Differs);
        assert_eq!(
            of(&["0.0001", "0.0002"], None, "1"),
            Marking::Agreed(decimal("0.00015"))
        );
    }

    #[test]
    fn a_moderator_stands_whatever_the_markers_said() {
        assert_eq!(
            of(&["3", "5"], Some("4.5"), "0"),
            Marking::Moderated(decimal("4.5"))
        );
        assert_eq!(of(&["3"], None, "0").marks(), None);
        assert_eq!(of(&["3", "5"], Some("0"), "0").marks(), Some(Decimal::ZERO));
    }

    #[test]
    fn one_person_is_typed_in_several_ways() {
        for name in ["asha  patil", "AshaPatil", "Asha\u{a0}Patil ", "Asha. Patil"] {
            assert!(is_same_person("Asha Patil", name), "{name}");
        }
        assert!(!is_same_person("Asha Patil", "Asha Patel"));
        assert!(!is_same_person("R1", "R2"));
    }

    #[test]
    fn marks_are_scaled_to_another_worth() {
        for (given, of_5, of_20) in [("10", "5", "20"), ("5", "2.5", "10"), ("2", "1", "4")] {
            for (max, scaled) in [("5", of_5), ("20", of_20)] {
                let agreed = at_worth(max, &[given, given], None, "0");
                assert_eq!(agreed, Marking::Agreed(decimal(scaled)));
                let moderated = at_worth(max, &["0", "1"], Some(given), "0");
                assert_eq!(moderated, Marking::Moderated(decimal(scaled)));
            }
        }
    }

    #[test]
    fn another_worth_does_not_change_who_agrees() {
        for max in ["1", "3", "7", "20", "1000"] {
            assert!(
                at_worth(max, &["1/3", "2/3"], None, "1/3").marks().is_some(),
                "{max}"
            );
            assert!(at_worth(max, &["3", "4"], None, "1").marks().is_some(), "{max}");
            assert_eq!(at_worth(max, &["3", "4.5"], None, "1"), Marking::Differs, "{max}");
        }
    }

    #[test]
    fn marks_from_before_and_after_a_correction_are_compared_as_shares() {
        assert_eq!(
            at_worth("5", &["4/10", "2/5"], None, "0"),
            Marking::Agreed(decimal("2"))
        );
        assert_eq!(at_worth("5", &["4/10", "4/5"], None, "0"), Marking::Differs);
        let thirds = at_worth("10", &["1/3", "3.3333/10"], None, "0").marks();
        assert_eq!(thirds.map(rounded), Some(decimal("3.3333")));
    }

    #[test]
    fn a_mark_given_while_the_item_was_worth_nothing_is_no_mark_once_it_is_worth_something() {
        assert_eq!(
            at_worth("0", &["0/0", "0/0"], None, "0"),
            Marking::Agreed(Decimal::ZERO)
        );
        assert_eq!(at_worth("5", &["0/0", "0/0"], None, "0"), Marking::New);
    }
}
