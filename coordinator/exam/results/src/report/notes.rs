//! What a reader must know about a report's figures, in English.

use papers::plural::counted;

use super::Report;

impl Report {
    /// Returns a sentence for each kind of people who are left out, and for each doubt about those who count.
    pub fn notes(&self) -> Vec<String> {
        let left_out = [
            (self.left_out.without_marks, "absent or without a result"),
            (self.left_out.unmarked, "with answers that are not marked yet"),
            (self.left_out.only_before, "with marks only before"),
            (self.left_out.only_after, "with marks only after"),
            (self.left_out.listed_once, "in only one of the lists"),
        ];
        let some = left_out.iter().filter(|(count, _)| *count > 0);
        let some: Vec<_> = some.map(|(count, why)| format!("{count} {why}")).collect();
        let mut notes = Vec::from_iter((!some.is_empty()).then(|| format!("Left out: {}.", some.join("; "))));
        let doubts = [
            (
                self.with_unrelated_exams,
                "The first and the last test have no question or topic in common",
                "so their gain says little. Choose the tests by their bank, or one by one",
            ),
            (
                self.with_other_questions - self.with_unrelated_exams,
                "The questions before and after differ",
                "so a gain may come from easier questions",
            ),
            (
                self.counted_again,
                "Earlier and later marks on the same topics are added up",
                "so ask for the gain to see what they know now",
            ),
            (
                self.joined_by_name,
                "Only the name and the roll number match",
                "so check that each is one person",
            ),
            (
                self.with_other_name,
                "Somebody with another name has the same ID",
                "so they count as different people",
            ),
        ];
        for (count, what, advice) in doubts.into_iter().filter(|(count, ..)| *count > 0) {
            notes.push(format!(
                "{what} for {}, {advice}.",
                counted(count, "person", "people")
            ));
        }
        notes
    }
}
