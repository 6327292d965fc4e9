//! Words the previews of an exam's preparation: a bank's new file, a draw of papers and a draw of seats.

use super::{
    blocks::{
        Outline,
        Tone::{Look, Plain, Warning},
    },
    line::{Line, Span, capitalised, counted, message, quiet, strong, tag},
    people::change,
};
use crate::{
    cells,
    prepare::{allotment::Allotment, banks::DrawPreview, test_banks::BankSaved},
    words,
};

/// The most questions that are listed for one kind of change.
const LISTED_MAX: usize = 1_000;

/// Words what a file changes in its bank. It is empty for a new bank.
pub fn bank_changes(found: &BankSaved) -> Outline {
    let mut out = Outline::default();
    let Some(changes) = &found.changes else { return out };
    out.subheading(format!("Compared with the bank “{}”", found.title));
    if let Some((before, after)) = &changes.languages {
        let mend = "If that is wrong, choose its language and check it again.";
        out.say(
            Warning,
            format!("The bank is in {before}, but this file is read as {after}. {mend}"),
        );
    }
    let kinds = [
        (Plain, "# changed", &changes.changed, 100),
        (Plain, "# new", &changes.new, 10),
        (Warning, "# gone", &changes.gone, 10),
    ];
    for (tone, title, all, unfolded_max) in kinds {
        let lines = all.iter().take(LISTED_MAX).map(|one| {
            let mended = one
                .mended
                .iter()
                .map(|own| change(&capitalised(&own.what), &own.before, &own.after));
            Line::stacked([
                words![quiet(format!("Question {}:", one.number)), &one.text],
                Line::stacked(mended),
            ])
        });
        out.fold(
            tone,
            counted(all.len(), title),
            all.len() <= unfolded_max,
            |out| {
                out.list(Plain, Line::default(), lines);
                out.first_of(LISTED_MAX, all.len() as u64);
            },
        );
    }
    if changes.is_same {
        out.say(Plain, "The bank has this file already.");
    } else if kinds.iter().all(|(_, _, all, _)| all.is_empty()) {
        let other = "Something else differs, such as their order or formatting.";
        out.say(
            Plain,
            words!["Its questions have the same words, keys and tags.", other],
        );
    }
    out
}

/// Words how many questions a bank has for each row of a blueprint.
pub fn supply(preview: &DrawPreview) -> Outline {
    let rows = preview.rows.iter().enumerate().map(|(place, one)| {
        let section = (!one.row.section.is_empty()).then(|| tag(&one.row.section));
        let name = words![
            format!("{}.", place + 1),
            Span::Name(one.row.to_string()),
            section
        ];
        cells![
            name,
            usize::from(one.row.questions),
            one.needed,
            one.available,
            (one.lacking > 0).then_some(one.lacking)
        ]
    });
    Outline::new(|out| {
        out.say(Plain, message(preview.to_string()));
        out.table("Questions|For each paper|Needed|Available|Lacking", rows);
    })
}

/// Words who gets a seat in a draw, and why the others get none.
pub fn seats(allotment: &Allotment) -> Outline {
    let mut out = Outline::default();
    out.counts([
        ("get a seat", allotment.seated),
        ("of them not in their first district", allotment.elsewhere),
        ("keep theirs", allotment.kept),
        (
            "get none",
            allotment
                .unseated
                .iter()
                .map(|group| group.candidates.count as u64)
                .sum(),
        ),
    ]);
    for group in &allotment.unseated {
        let district = (!group.district.is_empty()).then(|| strong(format!("{},", group.district)));
        let count = counted(group.candidates.count, "# {candidate|candidates}:");
        let lead = Span::Hint("No seat for".into());
        out.say(
            Look,
            words![
                lead,
                district,
                strong(count),
                message(&group.why),
                Span::Break,
                &group.candidates
            ],
        );
    }
    let outdated =
        "# admit {card was|cards were} made without {its seat|these seats}. Print {it|them} again.";
    out.say_count(Warning, allotment.outdated_cards, outdated);
    out
}
