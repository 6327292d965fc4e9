//! Words the previews of an exam's preparation: a bank's new file, a draw of papers and a draw of seats.

use super::{people, prelude::*};
use crate::prepare::{allotment::Allotment, banks::DrawPreview, test_banks::BankSaved};

/// Words what a file changes in its bank. It is empty for a new bank.
pub fn bank_changes(found: &BankSaved) -> Outline {
    let mut out = Outline::default();
    let Some(changes) = &found.changes else { return out };
    out.subheading(format!("Compared with the bank “{}”", found.title));
    if let Some((before, after)) = &changes.languages {
        let mend = "If that is wrong, choose its language and check it again.";
        out.warn(format!(
            "The bank is in {before}, but this file is read as {after}. {mend}"
        ));
    }
    let kinds = [
        (Note, "# changed", &changes.changed),
        (Plain, "# new", &changes.new),
        (Warning, "# gone", &changes.gone),
    ];
    for (tone, title, all) in kinds {
        let lines = all.iter().map(|one| {
            let mended = people::changes(one.mended.iter().map(|own| [&own.what, &own.before, &own.after]));
            let question = words![quiet(format!("Question {}:", one.number)), &one.text];
            Line::stacked([question, mended])
        });
        out.fold_list(tone, title, all.len(), lines);
    }
    if changes.is_same {
        out.say("The bank has this file already.");
    } else if kinds.iter().all(|(_, _, all)| all.is_empty()) {
        let other = "Something else differs, such as their order or formatting.";
        out.say(words!["Its questions have the same words, keys and tags.", other]);
    }
    out
}

/// Words how many questions a bank has for each row of a blueprint.
pub fn supply(preview: &DrawPreview) -> Outline {
    let rows = preview.rows.iter().enumerate().map(|(place, one)| {
        let section = (!one.row.section.is_empty()).then(|| tag(&one.row.section));
        let name = words![format!("{}.", place + 1), &one.row.to_string(), section];
        let (each, lacking) = (usize::from(one.row.questions), one.lacking);
        cells![
            name,
            each,
            one.needed,
            one.available,
            (lacking > 0).then_some(lacking)
        ]
    });
    Outline::new(|out| {
        out.say(message(preview.to_string()));
        out.table("Questions|For each paper|Needed|Available|Lacking", rows);
    })
}

/// Words who gets a seat in a draw, and why the others get none.
pub fn seats(allotment: &Allotment) -> Outline {
    let mut out = Outline::default();
    let unseated = allotment.unseated.iter().map(|group| group.candidates.count);
    out.counts([
        ("get a seat", allotment.seated),
        ("of them not in their first district", allotment.elsewhere),
        ("keep theirs", allotment.kept),
        ("get none", unseated.sum::<usize>() as u64),
    ]);
    for group in &allotment.unseated {
        let district = (!group.district.is_empty()).then(|| strong(format!("{},", group.district)));
        let count = group.candidates.count.counted("# {candidate|candidates}:");
        let who = words![Span::Hint("No seat for".into()), district, strong(count)];
        out.look(words![who, message(&group.why), Span::Break, &group.candidates]);
    }
    let outdated =
        "# admit {card was|cards were} made without {its seat|these seats}. Print {it|them} again.";
    out.say_count(Warning, allotment.outdated_cards, outdated);
    out
}
