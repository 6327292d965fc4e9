//! `parikshactl paper import --dry-run` reads a file locally, without sending it anywhere, and summarises what an
//! import would publish. It shows the number of questions of each kind and any errors, but never the answer key.

use import::{KeepOrder, bank, summary::Summary};
use ops_api::{InputError, input_errors};
use papers::plural::counted;
use serde::Serialize;

use super::input::Input;
use crate::{failure::Failure, output::Output, prepare::import_flags::PaperFlags};

/// The result of the dry run, as `--json` prints it.
#[derive(Debug, Serialize)]
struct DryRun {
    #[serde(flatten)]
    summary: Summary,
    /// The other parts of a file that is too long for one paper.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further: Vec<Summary>,
    warnings: Vec<InputError>,
    skipped: Vec<InputError>,
}

pub(super) struct ImportOptions<'a> {
    pub(super) flags: &'a PaperFlags,
    pub(super) title: &'a str,
    /// Whether questions with errors are left out.
    pub(super) partial: bool,
    /// Which parts keep the file's order instead of being shuffled.
    pub(super) keep_order: Option<KeepOrder>,
    pub(super) penalty: Option<papers::Marks>,
}

/// Imports `input` locally and prints the summary. Questions with errors are listed if `options.partial` is set, and
/// otherwise fail the command.
pub(super) fn run(input: &Input, options: &ImportOptions<'_>, output: &Output) -> Result<(), Failure> {
    let refused = |errors| Failure::input("nothing would be published", errors);
    let partly = input
        .import(options.flags, options.title, &|_| None)
        .map_err(refused)?;
    if !options.partial && !partly.errors.is_empty() {
        return Err(refused(partly.errors));
    }
    let (mut further, mut warnings) = (Vec::new(), Vec::new());
    for bank::Part { mut imported, .. } in partly.parts {
        if let Some(penalty) = options.penalty {
            imported.set_penalty(penalty);
        }
        if let Some(keep_order) = options.keep_order {
            keep_order.keep(&mut imported);
        }
        further.push(Summary::of(&imported, options.title, input.format));
        warnings.extend(imported.warnings.into_iter().map(InputError::from));
    }
    let dry_run = DryRun {
        summary: further.remove(0),
        further,
        warnings,
        skipped: input_errors(partly.errors),
    };
    output.left_out("would be left out:", &dry_run.skipped);
    if options.partial
        && let Some(taken) = input.taken_in_part(options.flags, &|_| None)
    {
        output.note(&format!("only {taken} would be taken"));
    }
    output.list("look at these:", &dry_run.warnings);
    output.show(&dry_run, |dry_run| {
        let parts: Vec<_> = [&dry_run.summary]
            .into_iter()
            .chain(&dry_run.further)
            .map(text)
            .collect();
        parts.join("\n\nThe next part of this bank:\n") + "\nNothing was sent."
    })
}

fn text(summary: &Summary) -> String {
    let kinds: Vec<String> = summary
        .kinds
        .iter()
        .map(|(kind, count)| format!("{count} {kind}"))
        .collect();
    let mut lines = vec![
        format!(
            "{} ({}), {}{}",
            counted(summary.items, "question", "questions"),
            kinds.join(", "),
            counted(&summary.marks, "mark", "marks"),
            if summary.electives.is_empty() {
                ""
            } else {
                " for a candidate"
            }
        ),
        format!("languages: {}", summary.languages.join(", ")),
    ];
    if !summary.sections.is_empty() {
        lines.push(format!("sections: {}", summary.sections.join(", ")));
    }
    for (elective, (items, marks)) in &summary.electives {
        lines.push(match elective.as_str() {
            "" => format!(
                "for everybody: {}, {}",
                counted(items, "question", "questions"),
                counted(marks, "mark", "marks")
            ),
            _ => format!(
                "elective {elective}: {}, {}",
                counted(items, "question", "questions"),
                counted(marks, "mark", "marks")
            ),
        });
    }
    if summary.marked_by_hand > 0 {
        lines.push(format!(
            "{} marked by hand",
            counted(summary.marked_by_hand, "question is", "questions are")
        ));
    }
    if summary.pictures > 0 {
        lines.push(counted(summary.pictures, "picture", "pictures"));
    }
    lines.push(match summary.shuffled {
        "" => "every candidate gets the questions in the file's order".to_owned(),
        shuffled => format!(
            "every candidate gets the {shuffled} in an order of their own (--keep-order changes that)"
        ),
    });
    lines.push("It begins:".to_owned());
    lines.extend(summary.first.iter().map(|first| format!("  {first}")));

    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use import::{csv, format::Format};

    use super::*;

    #[test]
    fn the_marks_are_those_of_one_candidate() {
        let file = "stem,a,b,key,marks,elective\nA?,x,y,A,60,\nB?,x,y,A,30,lang1-urdu\nC?,x,y,A,30,lang1-hindi\n\
                    D?,x,y,A,60,science\nE?,x,y,A,60,social\n";
        let summary = Summary::of(&csv::paper(file.as_bytes(), "T").unwrap(), "T", Format::Csv);
        assert!(text(&summary).contains("150 marks for a candidate"));
    }
}
