//! Words debarments, and the people whose identity an officer should check.

use super::{
    blocks::{
        Outline,
        Tone::{Look, Plain, Warning},
    },
    line::{Line, Span, capitalised, counted, message, quiet, strong},
};
use crate::{
    cells,
    prepare::{
        debarments::{Debarment, DebarmentPreview},
        namesakes::{OtherExam, PeopleToCheck},
    },
    words,
};

pub const MATCHES: &str = "# {match|matches} with somebody who is debarred or disqualified";
pub const APPLIED_TWICE: &str = "# {person seems|people seem} to have applied twice";
const CHECK_THEM: &str = "Namesakes exist, so check first. Then you can remove or disqualify a candidate.";

/// The most candidates that one line names.
const NAMED_MAX: usize = 20;
/// The most people who are listed as having applied twice.
const TWICE_MAX: usize = 2_000;

/// Words one changed value.
pub fn change(label: &str, old: &str, new: &str) -> Line {
    let old = (!old.is_empty()).then(|| words![Span::Name(old.into()), "→"]);
    words![
        format!("{label}:"),
        old,
        strong(if new.is_empty() { "none" } else { new })
    ]
}

pub(super) fn debarment(out: &mut Outline, change: &DebarmentPreview) {
    let count = change.people.len();
    out.heading(if change.is_lifting {
        counted(count, "This lifts # {debarment|debarments}")
    } else {
        counted(count, "This debars # {person|people}")
    });
    out.messages(Look, &change.warnings);
    out.fold(Plain, "Who they are", count <= NAMED_MAX, |out| {
        out.table(
            "Name|Date of birth, mother|Debarred",
            change.people.iter().map(debarred),
        );
    });
}

/// Returns the cells for a person's name, date of birth and mother, and debarment.
pub fn debarred(one: &Debarment) -> Vec<Line> {
    let reason = quiet(format!("“{}”", one.reason));
    cells![
        words![
            strong(&one.name),
            one.number,
            Span::Break,
            quiet(&one.application)
        ],
        words![&one.date_of_birth, Span::Break, quiet(&one.mothers_name)],
        words![capitalised(&one.term()), Span::Break, reason]
    ]
}

pub fn to_check(people: &PeopleToCheck) -> Outline {
    let (matches, twice) = (&people.sanctioned, &people.applied_twice);
    let mut out = Outline::default();
    out.part("sanctioned", |out| {
        out.fold(
            Warning,
            counted(people.match_count(), MATCHES),
            matches.len() <= 10,
            |out| {
                let lead = words![
                    CHECK_THEM,
                    Span::Page("Debarred people", "/candidates/debarred".into())
                ];
                let lines = matches
                    .iter()
                    .map(|one| words![Line::candidates(&one.candidates, usize::MAX), message(&one.what)]);
                out.list(Plain, lead, lines);
            },
        );
    });
    out.part("applied-twice", |out| {
        out.fold(
            Look,
            counted(twice.len(), APPLIED_TWICE),
            twice.len() <= 10,
            |out| {
                let lead = words![
                    "The candidates on each line have the same name and date of birth.",
                    CHECK_THEM
                ];
                out.list(
                    Plain,
                    lead,
                    twice
                        .iter()
                        .take(TWICE_MAX)
                        .map(|all| Line::candidates(all, NAMED_MAX)),
                );
                out.first_of(TWICE_MAX, twice.len() as u64);
            },
        );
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
        let who = words![
            strong(format!("Also in {title}:")),
            Line::candidates(&other.candidates, NAMED_MAX),
            "."
        ];
        out.say(Warning, words![who, state, other.is_immediate.then_some(at_once)]);
    }
    if !other.namesakes.is_empty() {
        let same = "has the same name and date of birth under another number. Check whether that is the same person:";
        let name = Span::Hint(format!("({exam})"));
        out.say(
            Warning,
            words![title, name, same, Line::candidates(&other.namesakes, NAMED_MAX)],
        );
    }
}
