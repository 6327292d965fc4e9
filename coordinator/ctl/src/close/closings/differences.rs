//! Formats the changes made during an exam, for the preview of a closing or an exception.

use ops_api::close::differences::{DifferenceRow, Differences, FieldChange};
use papers::plural::counted;
use protocol::wording::first_few;

use crate::{output::printable, times};

/// A group with more routine changes than this is summarised in one line.
const SHOWN_MAX: usize = 10;

pub(super) fn lines(found: &Differences) -> Vec<String> {
    if found.count == 0 {
        return Vec::new();
    }
    let mut lines = vec![format!(
        "you sign {} made during the exam. For all values: parikshactl exam export {} --list changes --out changes.xlsx",
        counted(found.count, "change", "changes"),
        printable(&found.exam)
    )];
    for (attention, rows) in found.unusual_sections() {
        lines.push(format!("{}:", attention.to_string().to_uppercase()));
        lines.extend(rows.iter().map(row));
    }
    for (attention, groups) in found.grouped_sections() {
        lines.push(format!("{attention}:"));
        for group in groups {
            if group.first.len() <= SHOWN_MAX {
                lines.extend(group.first.iter().map(row));
            } else {
                let (who, by) = (
                    first_few(&group.candidates, SHOWN_MAX),
                    first_few(&group.by, SHOWN_MAX),
                );
                lines.push(printable(&format!(
                    "  {} × {}: {who} ({by})",
                    group.count, group.title
                )));
            }
        }
    }
    lines
}

fn row(one: &DifferenceRow) -> String {
    let subject = match one.candidate {
        Some(number) => format!("{number} {}", one.subject),
        None if one.touched.is_empty() => one.subject.clone(),
        None => format!("{}, for {}", one.subject, first_few(&one.touched, SHOWN_MAX)),
    };
    let changes = FieldChange::joined(&one.changes);
    printable(&format!(
        "  {subject}: {changes} ({}, {})",
        one.by,
        times::shown(one.at)
    ))
}
