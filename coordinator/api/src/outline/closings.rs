//! Words a closing, an exception, and the changes during the exam that they sign.

use protocol::wording::first_few;

use super::{people, prelude::*, results};
use crate::{
    OutstandingSite,
    close::{
        closings::{ClosingPreview, ExceptionPreview, MissingNode, SheetChange},
        differences::{Attention, DifferenceRow, Differences},
    },
};

/// A change of details covers at most this many sheets, and an officer must see every name that changes.
const SHEETS_UNFOLDED_MAX: u64 = 500;

pub(super) fn closing(out: &mut Outline, found: &ClosingPreview, reader: Reader) {
    out.heading("What the closing would find");
    let sittings = match reader {
        Reader::Examiner => "batches",
        Reader::Board | Reader::Alone => "sittings",
    };
    out.counts([
        (sittings, found.sittings.len() as u64),
        ("registered", found.registered),
        ("began", found.attempts),
    ]);
    let numbers = first_few(&found.sittings, usize::MAX);
    let covered = (!numbers.is_empty()).then(|| format!("It covers sittings {numbers}."));
    out.say(covered.map(Span::Hint));
    deliveries(out, found, reader);
    attempts(out, found, reader);
    let irregular = &found.irregularities;
    let count = irregular
        .len()
        .counted("# {irregularity is|irregularities are} recorded.");
    let lead = words![strong(count), "Make sure that there was a good reason."];
    out.list(Look, lead, irregular.iter().map(message));
    out.good(irregular.is_empty().then_some("No irregularity is recorded."));
    out.add(people::to_check(&found.people));
    differences(out, &found.differences, reader);
    signs_differently(out, &found.signs_differently);
    if let Some(cases) = &found.cases {
        let page = Span::Page("See the cases", "/cases".into());
        let hint = Span::Hint("`parikshactl case list` has them, and results can be withheld later.".into());
        out.look(words![
            message(cases),
            "They stay open after the closing.",
            page,
            hint
        ]);
    }
    if let Some(scale) = &found.scale {
        out.add(results::scale(scale));
        let address = format!("/exams/{}/rules#scale", scale.exam);
        out.say(Span::Page("Change the rules", address));
    }
    let does =
        "Closing writes an answer sheet for each candidate, and opens the answer key. It cannot be undone.";
    let takes = for_board(
        reader,
        "two officers and a reason.",
        "an exception, with a reason.",
    );
    out.say(format!("{does} Afterwards, each change to a sheet takes {takes}"));
    // The console shows the refusal in the place of its button.
    let refusal = found
        .refusal
        .as_ref()
        .map(|why| format!("NOT POSSIBLE NOW: {why}"));
    out.say(refusal.map(Span::Hint));
}

fn for_board(reader: Reader, board: &'static str, others: &'static str) -> &'static str {
    if reader == Reader::Board { board } else { others }
}

fn deliveries(out: &mut Outline, found: &ClosingPreview, reader: Reader) {
    let admitted = for_board(reader, "when two officers admit it", "only by an exception");
    let wait = format!("Wait if you can. What arrives after the closing is kept, and counts {admitted}.");
    if !found.outstanding.is_empty() {
        let count = found
            .outstanding
            .len()
            .counted("# {place has|places have} not delivered all answers.");
        let signs = "The closing signs this list. Nobody there is called absent.";
        let sites = found.outstanding.iter().map(outstanding);
        out.list(Unknown, words![strong(count), signs, wait], sites);
    } else if !found.nodes.is_empty() {
        let count = found
            .nodes
            .len()
            .counted("# exam {server|servers} may hold more answers.");
        let nodes = found.nodes.iter().map(missing_node);
        out.list(Unknown, words![strong(count), wait], nodes);
    } else {
        let text = match found.open.count + found.cancelled.count {
            0 => "Everybody who began has handed in, and every exam server has delivered everything.",
            _ => "Every exam server has delivered everything.",
        };
        out.good(text);
    }
}

pub(super) fn outstanding(site: &OutstandingSite) -> Line {
    let written_off = site.written_off.as_ref();
    let written_off = written_off.map(|one| format!("Written off by {}: “{}”.", one.by, one.reason));
    words![
        Span::Hint(format!("Sitting {},", site.sitting)),
        Span::Link(site.name(), format!("/sittings/{}#outstanding", site.sitting)),
        ":",
        written_off.map(strong),
        format!("{}.", site.detail())
    ]
}

fn missing_node(one: &MissingNode) -> Line {
    let state = if one.is_heard {
        "has not delivered everything"
    } else {
        "is not heard"
    };
    let missing = one
        .undelivered
        .counted("At least # {record is|records are} missing.");
    let node = format!("{}, {}: {state}.", one.district, one.node);
    words![node, (one.undelivered > 0).then(|| quiet(missing))]
}

fn attempts(out: &mut Outline, found: &ClosingPreview, reader: Reader) {
    let cancelled = match reader {
        Reader::Examiner => "# {candidate|candidates} began a batch that was cancelled.",
        Reader::Board | Reader::Alone => {
            "# {candidate|candidates} began a sitting that was cancelled or annulled."
        }
    };
    let open = "# {candidate|candidates} began and {has|have} not handed in.";
    // If every exam server has delivered too, one sentence has said both.
    let is_unsaid = found.cancelled.count == 0 && !(found.nodes.is_empty() && found.outstanding.is_empty());
    let all_in = is_unsaid.then_some("Everybody who began has handed in.");
    let disputed = "# {candidate has|candidates have} two answers to one question, from two computers or from before a restore.";
    let kept = for_board(
        reader,
        "Both are kept, and two officers decide later which counts.",
        "Both are kept, and which counts is decided later.",
    );
    let none_disputed = Some("Nobody has two answers to one question.");
    let late = "# {candidate|candidates} saved answers after their time was up.";
    let by_exception = "Those answers are kept, and count only by an exception.";
    let none_late = Some("Nobody saved an answer after their time was up.");
    for (who, what, then, otherwise) in [
        (&found.cancelled, cancelled, "Those answers do not count.", None),
        (&found.open, open, "The answers that have arrived count.", all_in),
        (&found.disputed, disputed, kept, none_disputed),
        (&found.late, late, by_exception, none_late),
    ] {
        match who.count {
            0 => out.good(otherwise),
            count => out.look(words![strong(count.counted(what)), then, Span::Break, who]),
        }
    }
}

pub(super) fn exception(out: &mut Outline, exception: &ExceptionPreview, reader: Reader) {
    out.say(Span::Hint(format!("This admits {}.", exception.what)));
    let count = exception
        .changed
        .counted("# answer {sheet changes|sheets change}.");
    out.say(words![
        strong(count),
        "The exception stays on record, with its reason."
    ]);
    signs_differently(out, &exception.signs_differently);
    if exception.differences.count > 0 && reader != Reader::Examiner {
        differences(out, &exception.differences, reader);
        out.subheading("Answer sheets");
    }
    let unusual =
        "# {change is|changes are} unusual for answers that arrived late, and {stands|stand} first.";
    out.say_count(Look, exception.unusual, unusual);
    let row = |(place, one): (usize, &SheetChange)| {
        let number = words![one.candidate, (place < exception.unusual).then(|| tag("unusual"))];
        cells![number, &one.name, Line::stacked(one.changes.iter().map(message))]
    };
    let is_long = exception.changed > SHEETS_UNFOLDED_MAX;
    let unfolded = if is_long { exception.unusual } else { usize::MAX };
    let mut rows = exception.sheets.iter().enumerate().map(row);
    let header = "Number|Name until now|Change";
    out.table(header, rows.by_ref().take(unfolded));
    out.fold(Plain, "The usual changes", false, |out| out.table(header, rows));
    out.first_of(exception.sheets.len(), exception.changed);
    if let Some(difference) = &exception.result {
        out.subheading("Result");
        results::difference(out, difference);
    }
}

fn signs_differently(out: &mut Outline, changes: &[String]) {
    let lead = strong("You also sign what has changed since the last closing or exception:");
    out.list(Look, lead, changes.iter().map(message));
}

/// Lists the unusual changes one by one, and the others in groups. An examiner has nobody to answer to for hers.
fn differences(out: &mut Outline, found: &Differences, reader: Reader) {
    if reader == Reader::Examiner {
        return;
    }
    if found.count == 0 {
        return out.good("No change is recorded since the exam began.");
    }
    let (exam, header) = (&found.exam, "About|Change|Made by");
    let count = found
        .count
        .counted("# {change was|changes were} made during the exam.");
    let signs = for_board(
        reader,
        "Both officers sign this list.",
        "You sign this list with the closing.",
    );
    let file = Span::File("Download it for Excel", format!("/exams/{exam}/files/changes"));
    let hint = format!("For all values: parikshactl exam export {exam} --list changes --out changes.xlsx");
    out.part("differences", |out| {
        out.say(words![strong(count), signs, file, Span::Hint(hint)]);
        for (attention, rows) in found.unusual_sections() {
            out.look(strong(rows.len().counted(title(attention))));
            out.table(header, rows.iter().map(difference));
        }
        for (attention, groups) in found.grouped_sections() {
            out.subheading(title(attention));
            for group in groups {
                let count = group.count.counted("# {change|changes}");
                let by = first_few(&group.by, 10);
                let title = words![capitalised(&group.title), quiet(format!("({count}, by {by})"))];
                out.fold(Plain, title, false, |out| {
                    out.table(header, group.first.iter().map(difference));
                    out.first_of(group.first.len(), group.count);
                });
            }
        }
    });
}

fn title(attention: Attention) -> &'static str {
    match attention {
        Attention::AfterStart => "# {change|changes} after the candidate had begun",
        Attention::StartUnknown => "# {change|changes} at exam centres that have not delivered",
        Attention::NewIdentity => "# {change|changes} after which a number may be another person's",
        Attention::Exam => "# {change|changes} to the exam or a sitting",
        Attention::Hall => "Done in the halls, or by their exam servers",
        Attention::Routine => "Changes for people who had not begun",
    }
}

/// The fields of a difference whose values nobody has typed, so that the console may restate them.
const UNTYPED_FIELDS: [&str; 9] = [
    "added time",
    "closes later by",
    "district",
    "districts",
    "duration",
    "more time",
    "opens later by",
    "paper",
    "time left at least",
];

fn difference(row: &DifferenceRow) -> Vec<Line> {
    let subject = match row.candidate {
        Some(number) => words![number, Span::Break, quiet(&row.subject)],
        None => capitalised(&row.subject).into(),
    };
    let touched = (!row.touched.is_empty()).then(|| quiet(first_few(&row.touched, 10)));
    let changes = Line::stacked(row.changes.iter().map(|one| {
        if !UNTYPED_FIELDS.contains(&one.field.as_str()) {
            return people::changes(std::iter::once([&one.field, &one.old, &one.new]));
        }
        let old = (!one.old.is_empty()).then(|| words![one.old.as_str(), "→"]);
        let new = if one.new.is_empty() {
            "none"
        } else {
            one.new.as_str()
        };
        words![field_label(&one.field), ":", old, new]
    }));
    let by = words![&row.by, Span::Break, Span::Time(row.at, None)];
    cells![Line::stacked(cells![subject, touched]), changes, by]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_board_reads_of_two_officers_and_an_examiner_reads_of_batches() {
        let one = serde_json::json!({"count": 1, "first": [7]});
        let found = serde_json::json!({
            "sittings": [1], "registered": 2, "attempts": 1, "irregularities": [],
            "open": one, "cancelled": one, "disputed": one, "late": one,
            "nodes": [{"node": "pune-1", "district": "Pune", "is_heard": false, "undelivered": 0}],
            "differences": {"exam": "tet", "count": 1, "unusual": [], "groups": []},
        });
        let found = serde_json::from_str(&found.to_string()).unwrap();
        let counts = [Reader::Board, Reader::Alone, Reader::Examiner].map(|reader| {
            let text = format!("{:?}", Outline::new(|out| closing(out, &found, reader)));
            ["officers", "batch"].map(|word| text.matches(word).count())
        });
        assert_eq!(counts, [[4, 0], [0, 0], [0, 2]]);
    }
}
