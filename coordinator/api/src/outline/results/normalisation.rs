//! Words an exam's scale, and what normalisation and awards do to its marks.

use protocol::ids::CandidateId;
use results::rules::Treatment;

use crate::{
    outline::prelude::*,
    publish::{
        results::{EquatedMarks, EquatingEffect, Summary},
        scale::{ScalePaper, ScaleStatus, ScaleView},
    },
};

pub fn scale(view: &ScaleView) -> Outline {
    let mut out = Outline::default();
    out.heading(words!["The scale", Span::Hint(format!("of exam {}", view.exam))]);
    out.say(message(&view.summary));
    out.messages(Warning, &view.warnings);
    let papers = view.papers.iter().map(|one| {
        let name = words![
            strong(one.titles.join(", ")),
            quiet(&one.paper),
            tag(one.role_in_words())
        ];
        Line::stacked([name, placement(view, one)])
    });
    let is_open = view.papers.len() <= 8 || !view.warnings.is_empty();
    out.fold(Plain, "How each paper got its candidates", is_open, |out| {
        out.items(papers);
    });
    if view.scale.is_empty() && !view.warnings.is_empty() {
        let held = view.papers.iter().filter(|one| one.is_shift && !one.is_cancelled);
        out.say(declaration(held.clone().map(|one| &one.paper)));
        if view.status == ScaleStatus::Undecided {
            let each: Vec<_> = held.map(|one| format!("{} = \"as-scored\"", one.paper)).collect();
            let lead = "To let the marks count as they are, which suits small groups";
            out.say(Span::Hint(format!("{lead}: papers = {{ {} }}", each.join(", "))));
        }
    }
    out
}

/// Words how a paper got its candidates.
pub fn placement(view: &ScaleView, one: &ScalePaper) -> Line {
    if one.is_cancelled {
        return "Cancelled".into();
    }
    let count = one.candidates.counted(if view.counts_attempts {
        "# began"
    } else {
        "# registered"
    });
    let placed = one.placed.map(|by| {
        let [lot, other, hand] = [by.by_lot, by.by_other_draws, by.by_hand].map(|count| count.grouped());
        format!(". By lot: {lot}. By other draws: {other}. By hand: {hand}.")
    });
    let districts = (!one.districts.is_empty()).then(|| format!("Districts: {}", one.districts_in_words()));
    Line::stacked([words![count, placed], districts.into()])
}

/// Tells how to declare these papers as the scale in a file of rules. The console has a form for that.
fn declaration<'a>(papers: impl Iterator<Item = &'a String>) -> Span {
    let quoted: Vec<_> = papers.map(|paper| format!("\"{paper}\"")).collect();
    let lead = "To normalise to the mean of these papers, write in the rules, above any table";
    Span::Hint(format!("{lead}: scale = [{}]", quoted.join(", ")))
}

/// Words the result of each sitting and how each paper counts, if there are several.
pub fn shifts(summary: &Summary) -> Outline {
    let mut out = Outline::default();
    let rows = summary
        .sittings
        .iter()
        .filter(|_| summary.sittings.len() > 1)
        .map(|one| {
            let mut row = cells![words![&one.title, quiet(&one.paper)], one.allotted, one.sat];
            row.extend(one.cells().map(|cell| Line::from(Span::Number(cell))));
            row
        });
    let papers = summary
        .papers
        .iter()
        .filter(|_| summary.papers.len() > 1)
        .map(|one| {
            let how = one.treatment.map_or("waits for a decision", Treatment::in_words);
            let is_part = summary.scale.len() > 1 && summary.scale.contains(&one.paper);
            let ranked = format!(
                "{}, with {} ranked, {how}",
                capitalised(&one.name()),
                one.candidates.grouped()
            );
            words![ranked, is_part.then_some(", and is part of the scale"), "."]
        });
    out.part("shift-results", |out| {
        out.table(
            "Sitting|Allotted|Sat|Mean|Normalised mean|Pass rate|Normalised rate",
            rows,
        );
        out.items(papers);
    });
    if let Some(one) = summary.papers.iter().find(|one| one.treatment.is_none()) {
        let papers = summary.papers.iter().map(|one| &one.paper);
        out.say(summary.scale.is_empty().then(|| declaration(papers)));
        let rule = format!("{} = \"equate\", or \"as-scored\"", one.paper);
        out.say(Span::Hint(format!(
            "To decide, write under [papers] in the rules: {rule}"
        )));
    }
    if let Some(question) = summary
        .differing_keys
        .keys()
        .next()
        .filter(|_| !summary.blockers.is_empty())
    {
        let rule = format!("keep_keys = [\"{question}\"]");
        out.say(Span::Hint(format!(
            "To let a differing key stand, write in the rules: {rule}"
        )));
    }
    out
}

/// Words what awards and normalisation do to the marks.
pub fn moved_marks(summary: &Summary, exam: &str) -> Outline {
    let mut out = Outline::default();
    if summary.awarded > 0 {
        let have = summary
            .awarded
            .counted("# {candidate has|candidates have} marks that were awarded by an order.");
        let qualify = summary
            .qualified_by_award
            .counted("# {qualifies|qualify} only by them.");
        out.note(words![have, strong(qualify)]);
    }
    out.messages(Plain, summary.scale_in_words());
    let by_hand = summary.placed_by_hand.unwrap_or_default();
    out.say_count(Plain, by_hand, "# got their shift by hand, not by the draw.");
    let effects = |out: &mut Outline| {
        for one in &summary.equating {
            effect(out, summary, one, exam);
        }
    };
    match summary.equating.len() {
        0 | 1 => effects(&mut out),
        count => out.fold(
            Plain,
            count.counted("What normalisation does to each of # papers"),
            false,
            effects,
        ),
    }
    out
}

fn effect(out: &mut Outline, summary: &Summary, effect: &EquatingEffect, exam: &str) {
    out.subheading(format!(
        "What normalisation does to {}",
        summary.paper_name(&effect.paper)
    ));
    let largest = |one: Option<EquatedMarks>| match one {
        Some(one) => words![strong(one.by.to_string()), format!("({} → {})", one.from, one.to)],
        None => "None".into(),
    };
    let crossing = |all: &[CandidateId]| Line::from((!summary.pass_marks.is_empty()).then_some(all.len()));
    out.facts([
        ("Largest gain", largest(effect.largest_gain)),
        ("Largest loss", largest(effect.largest_loss)),
        ("Pass only by normalisation", crossing(&effect.lifted)),
        ("Fail only by normalisation", crossing(&effect.lowered)),
    ]);
    let link =
        |number: &CandidateId| Span::Link(number.to_string(), format!("/exams/{exam}/ranking/{number}"));
    for (title, all) in [
        ("Who passes only by it (#)", &effect.lifted),
        ("Who fails only by it (#)", &effect.lowered),
    ] {
        out.fold_list(Plain, title, all.len(), all.iter().map(link));
    }
}
