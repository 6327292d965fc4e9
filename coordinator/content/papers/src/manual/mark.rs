//! A manual mark with the maximum that it was given out of, and its stored text form.
//!
//! The text is `3/10`. Coordinators below command level 5 write and read only `3`. Such a mark is out of the item's
//! maximum at the time it was given, which is derived from the versions of the answer key.

use std::fmt;

use protocol::time::Instant;
use qti::marks::{Marks, rounded};
use rust_decimal::Decimal;

/// A manual mark, such as 3 out of 10.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mark {
    /// The marks that the marker or moderator gave.
    pub marks: Marks,
    /// The item's maximum marks at the time of marking.
    pub out_of: Marks,
}

/// The history of an item's maximum marks across the versions of its answer key, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WorthHistory(Vec<(Instant, Marks)>);

impl Mark {
    /// Parses the stored text. For a plain number without `/`, `out_of` is called to supply the maximum.
    pub fn parse(stored: &str, out_of: impl FnOnce(Marks) -> Option<Marks>) -> Option<Self> {
        let (marks, out_of) = if let Some((marks, out_of)) = stored.split_once('/') {
            (marks.parse().ok()?, out_of.parse().ok()?)
        } else {
            let marks = stored.parse().ok()?;
            (marks, out_of(marks)?)
        };
        Some(Self { marks, out_of })
    }

    /// Scales the mark to the maximum `max`, without rounding. Returns `None` for a mark out of 0, unless `max` is 0
    /// too.
    pub fn scaled(self, max: Marks) -> Option<Decimal> {
        if self.out_of == max {
            return Some(self.marks.decimal());
        }
        (self.marks.decimal() * max.decimal()).checked_div(self.out_of.decimal())
    }

    /// Returns the mark scaled to `max`, at the precision used in a score.
    pub fn scored(self, max: Marks) -> Option<Decimal> {
        self.scaled(max).map(|marks| marks.round_dp(super::SCALED_PLACES))
    }

    /// Returns the mark scaled to `max` for display, with at most four decimal places.
    pub fn shown(self, max: Marks) -> Option<Decimal> {
        self.scaled(max).map(rounded)
    }

    /// Returns whether `new` equals this mark when both are scaled to the smaller maximum and rounded to four decimal
    /// places.
    pub fn is_repeated_by(self, new: Self) -> bool {
        let coarser = self.out_of.min(new.out_of);
        self.scaled(new.out_of).is_some() && self.shown(coarser) == new.shown(coarser)
    }
}

impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.marks, self.out_of)
    }
}

impl WorthHistory {
    /// Records the item's maximum under the next version of the key, in force from `since`.
    pub fn push(&mut self, since: Instant, worth: Marks) {
        if self.0.last().is_none_or(|(_, last)| *last != worth) {
            self.0.push((since, worth));
        }
    }

    /// Returns whether a key correction has ever changed the item's maximum.
    pub fn has_changed(&self) -> bool {
        self.0.len() > 1
    }

    /// Returns whether `worth` was the item's maximum under some version of the key.
    pub fn contains(&self, worth: Marks) -> bool {
        self.0.iter().any(|(_, held)| *held == worth)
    }

    /// Parses a mark that was stored at `at`. A plain number is taken as out of the item's maximum at that time.
    pub fn mark(&self, stored: &str, at: Instant) -> Option<Mark> {
        Mark::parse(stored, |marks| {
            // A mark above the item's maximum was never accepted, so smaller maximums are ruled out. This helps where
            // the clocks of two Raft leaders disagree on whether the mark or the key correction came first.
            let mut possible = self.0.iter().filter(|(_, worth)| marks <= *worth);
            let then = possible.clone().rfind(|(since, _)| *since <= at);
            then.or_else(|| possible.next()).map(|(_, worth)| *worth)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(worths: &[(i64, &str)]) -> WorthHistory {
        let mut history = WorthHistory::default();
        for (since, worth) in worths {
            history.push(Instant(*since), worth.parse().expect("marks"));
        }
        history
    }

    #[test]
    fn a_plain_mark_of_an_earlier_version_is_out_of_the_worth_at_its_time() {
        let history = history(&[(0, "10"), (50, "10"), (100, "5"), (200, "20")]);
        let read = |stored, at| history.mark(stored, Instant(at)).unwrap().to_string();
        assert_eq!(read("4", 99), "4/10");
        assert_eq!(read("4", 100), "4/5");
        assert_eq!(read("4", 300), "4/20");
        assert_eq!(read("4/10", 300), "4/10", "a mark that names its worth keeps it");
        assert_eq!(read("8", 101), "8/10", "it cannot have been out of 5");
        assert_eq!(read("15", 199), "15/20");
    }

    #[test]
    fn a_correction_of_something_else_is_no_change_of_worth() {
        assert!(!history(&[(0, "10"), (50, "10.0")]).has_changed());
        assert!(history(&[(0, "10"), (50, "5"), (60, "10")]).has_changed());
    }

    #[test]
    fn what_is_not_marks_is_no_mark() {
        for stored in ["five", "-1", "", "3/", "/10", "1/2/3", "11"] {
            assert_eq!(history(&[(0, "10")]).mark(stored, Instant(1)), None, "{stored}");
        }
    }

    #[test]
    fn a_scaled_mark_that_comes_back_in_a_file_is_the_same_mark() {
        let mark = |text| Mark::parse(text, |_| None).unwrap();
        for (held, new, is_same) in [
            ("3/10", "3/10", true),
            ("3/10", "1.5/5", true),
            ("3/10", "3/5", false),
            ("1/3", "3.3333/10", true),
            ("0.4286/3", "1/7", true),
            ("7/10", "0/0", true),
            ("0/0", "0/10", false),
        ] {
            assert_eq!(mark(held).is_repeated_by(mark(new)), is_same, "{held} {new}");
        }
    }
}
