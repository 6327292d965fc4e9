//! Words debarments, and the people whose identity an officer should check.

use super::prelude::*;
use crate::prepare::{
    debarments::{Debarment, DebarmentPreview},
    namesakes::{OtherExam, PeopleToCheck, SanctionMatch},
};

pub const MATCHES: &str = "# {match|matches} with somebody who is debarred or disqualified";
pub const APPLIED_TWICE: &str = "# {person seems|people seem} to have applied twice";
const CHECK_THEM: &str = "Namesakes exist, so check first. Then you can remove or disqualify a candidate.";

/// The most candidates that one line names.
const NAMED_MAX: usize = 20;
/// The most people who are listed as having applied twice.
const TWICE_MAX: usize = 2_000;

/// Words changed values, one below the other. Each is a field's name, its old value and its new one.
pub fn changes<'a>(all: impl Iterator<Item = [&'a String; 3]>) -> Line {
    Line::stacked(all.map(|[field, old, new]| {
        let old = (!old.is_empty()).then(|| words![old, "→"]);
        let new = strong(if new.is_empty() { "none" } else { new });
        words![field_label(field), ":", old, new]
    }))
}

pub(super) fn debarment(out: &mut Outline, change: &DebarmentPreview) {
    let count = change.people.len();
    out.heading(if change.is_lifting {
        count.counted("This lifts # {debarment|debarments}")
    } else {
        count.counted("This debars # {person|people}")
    });
    out.messages(Look, &change.warnings);
    let rows = change.people.iter().map(debarred);
    out.fold(Plain, "Who they are", count <= NAMED_MAX, |out| {
        out.table("Name|Date of birth, mother|Debarred", rows);
    });
}

/// Returns the cells for a person's name, date of birth and mother, and debarment.
pub fn debarred(one: &Debarment) -> Vec<Line> {
    let reason = quiet(format!("“{}”", one.reason));
    let name = words![strong(&one.name), one.number];
    cells![
        words![name, Span::Break, quiet(&one.application)],
        words![&one.date_of_birth, Span::Break, quiet(&one.mothers_name)],
        words![capitalised(&one.term()), Span::Break, reason]
    ]
}

pub fn to_check(people: &PeopleToCheck) -> Outline {
    let (matches, twice) = (&people.sanctioned, &people.applied_twice);
    let mut out = Outline::default();
    let page = Span::Page("Debarred people", "/candidates/debarred".into());
    let matched =
        |one: &SanctionMatch| words![Line::candidates(&one.candidates, usize::MAX), message(&one.what)];
    let title = people.match_count().counted(MATCHES);
    out.part("sanctioned", |out| {
        out.fold(Warning, title, matches.len() <= 10, |out| {
            out.list(Plain, words![CHECK_THEM, page], matches.iter().map(matched));
        });
    });
    let same = "The candidates on each line have the same name and date of birth.";
    let lines = twice.iter().map(|all| Line::candidates(all, NAMED_MAX));
    let title = twice.len().counted(APPLIED_TWICE);
    out.part("applied-twice", |out| {
        out.fold(Look, title, twice.len() <= 10, |out| {
            out.list(Plain, words![same, CHECK_THEM], lines.take(TWICE_MAX));
            out.first_of(TWICE_MAX, twice.len() as u64);
        });
    });
    out
}

/// Words another exam of the people whom an act names. The first officer can include it, and the second reads whether
/// it was included.
pub(super) fn other_exam(out: &mut Outline, other: &OtherExam, ticked: Option<&[String]>) {
    let (exam, title) = (&other.exam, &other.title);
    if !other.candidates.is_empty() {
        let is_ticked = ticked.is_some_and(|all| all.contains(exam));
        let state = match ticked {
            _ if other.is_included && !is_ticked => words!["A request for that exam waits too."],
            None => words![
                "That exam is not included, and stays as it is.",
                Span::Hint(format!("--also {exam} includes it."))
            ],
            Some(_) => words![Span::Choice {
                label: format!("Do the same in {title}"),
                field: "also",
                value: exam.clone(),
                is_ticked,
            }],
        };
        let at_once = "That exam is open, so the details change there at once if it is included.";
        let who = Line::candidates(&other.candidates, NAMED_MAX);
        let who = words![strong(format!("Also in {title}:")), who, "."];
        out.warn(words![who, state, other.is_immediate.then_some(at_once)]);
    }
    if !other.namesakes.is_empty() {
        let same = "has the same name and date of birth under another number. Check whether that is the same person:";
        let name = Span::Hint(format!("({exam})"));
        out.warn(words![
            title,
            name,
            same,
            Line::candidates(&other.namesakes, NAMED_MAX)
        ]);
    }
}
