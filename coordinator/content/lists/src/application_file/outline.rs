//! Words what an import would do, for the console and for `parikshactl`.

use ops_api::outline::{
    people::{self, APPLIED_TWICE, MATCHES},
    prelude::*,
};

use super::summary::{ExamSummary, Summary};

/// A list of more rows than this is folded.
const UNFOLDED_MAX: usize = 10;
/// The most applicants who are listed for one kind of doubt.
const LISTED_MAX: usize = 10_000;

impl Summary {
    pub fn outline(&self) -> Outline {
        let mut out = Outline::default();
        for one in &self.exams {
            exam(&mut out, one);
        }
        let imported = "These rows are imported too, because namesakes exist. The exam’s page names them until you remove or disqualify them.";
        for (tone, title, all) in [
            (Warning, MATCHES, &self.sanctioned),
            (Look, APPLIED_TWICE, &self.applied_twice),
        ] {
            let lines = all.iter().take(LISTED_MAX).map(|line| format!("{line}."));
            out.fold(tone, all.len().counted(title), all.len() <= UNFOLDED_MAX, |out| {
                out.list(Plain, imported, lines);
                out.first_of(LISTED_MAX, all.len() as u64);
            });
        }
        let left_out = "# {row is|rows are} left out, because {it is|they are} for none of these exams.";
        out.say_count(Warning, self.for_other_exams, left_out);
        if self.replaced_codes.count > 0 {
            let lead = "Registered candidates whose admit card will stop working: #. They get a new access code, in all their exams:";
            out.warn(words![
                self.replaced_codes.count.counted(lead),
                &self.replaced_codes
            ]);
        }
        out
    }
}

fn exam(out: &mut Outline, exam: &ExamSummary) {
    out.subheading(words![&exam.title, Span::Hint(format!("({})", exam.exam))]);
    out.counts([
        ("new", exam.new as u64),
        ("changed", exam.changed as u64),
        ("unchanged", exam.unchanged as u64),
        ("not in the file, and staying", exam.not_in_file),
    ]);
    let fields = exam.fields.iter();
    let fields =
        fields.map(|(field, count)| format!("{} ({})", field_label(field).to_lowercase(), count.grouped()));
    let title = format!("What changes: {}", fields.collect::<Vec<_>>().join(", "));
    let rows = exam.examples.iter().map(|one| {
        let changes = people::changes(one.changes.iter().map(|own| [&own.field, &own.old, &own.new]));
        cells![one.line.to_string(), one.number.to_string(), changes]
    });
    out.fold(Plain, title, exam.changed <= UNFOLDED_MAX, |out| {
        out.table("Row|Number|Change", rows);
        out.first_of(exam.examples.len(), exam.changed as u64);
    });
    let kept = "# {was|were} changed by hand, and the file has the values from before. The {change of details stays|changes of details stay}:";
    let restore = Span::Hint("(`parikshactl candidate restore` undoes a removal)".into());
    let wrong = "# admit {card becomes|cards become} wrong:";
    let removed = "# {was|were} removed from this exam, and {stays|stay} removed:";
    for (who, lead, hint) in [
        (&exam.outdated_cards, wrong, None),
        (&exam.removed, removed, Some(restore)),
        (&exam.kept_corrections, kept, None),
    ] {
        out.warn((who.count > 0).then(|| words![who.count.counted(lead), who, hint]));
    }
    let lead = exam
        .other_names
        .counted("# {name is|names are} already registered with another spelling:");
    let spellings = exam.other_name_examples.iter().map(|one| {
        format!(
            "Row {}: “{}” here, “{}” there, for number {}",
            one.line, one.name, one.other, one.number
        )
    });
    out.list(Warning, lead, spellings);
}
