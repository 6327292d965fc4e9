//! Words what a programme's manager confirms.

use super::{
    blocks::{
        Outline,
        Tone::{Plain, Quiet, Warning},
    },
    line::{Line, Span, counted, quiet, strong},
    people::change,
};
use crate::{
    cells,
    programmes::{
        certificates::{CertificateRule, CertificateRulePreview},
        list::ListChanges,
        planning::RoundPlan,
    },
    words,
};

pub const UNSUPERVISED: &str = "It is unsupervised: people may change their device, and see their total when they hand in. Nothing stops them from sharing the questions.";

/// A list of more people than this is folded.
const UNFOLDED_MAX: usize = 10;

/// Words what a file changes in a programme's list.
pub fn list(found: &ListChanges) -> Outline {
    let mut out = Outline::default();
    out.subheading(counted(found.people, "The file has # {person|people}"));
    for warning in &found.warnings {
        out.say(Warning, warning.as_str());
    }
    for (title, people) in [
        ("# removed", &found.removed),
        ("# moved to another district, trainer or batch", &found.moved),
        ("# corrected", &found.corrected),
        ("# back on the list, with the old {slip|slips}", &found.returning),
        ("# added", &found.added),
    ] {
        let lines = people.first.iter().map(|one| {
            let values = one
                .values
                .iter()
                .map(|own| change(&own.column, &own.old, &own.new));
            Line::stacked([
                words![quiet(&one.id), &one.name, quiet(format!("({})", one.group))],
                Line::stacked(values),
            ])
        });
        out.fold(
            Plain,
            counted(people.count, title),
            people.count <= UNFOLDED_MAX,
            |out| {
                out.list(Plain, Line::default(), lines);
                out.first_of(people.first.len(), people.count as u64);
            },
        );
    }
    for (title, names) in [
        (
            "# new {trainer gets an account|trainers get accounts}",
            &found.new_trainers,
        ),
        (
            "# {trainer has|trainers have} an account already",
            &found.known_trainers,
        ),
    ] {
        let lines = names.chunks(UNFOLDED_MAX).map(|some| Span::Name(some.join(", ")));
        let is_open = names.len() <= UNFOLDED_MAX;
        out.fold(Plain, counted(names.len(), title), is_open, |out| {
            out.list(Plain, Line::default(), lines)
        });
    }
    if found.is_imported {
        out.say(
            Plain,
            "The list equals this file already. There is nothing to import.",
        );
    } else {
        out.say_count(Plain, found.unchanged, "# unchanged");
    }
    let rows = found
        .districts
        .iter()
        .map(|one| cells![&one.name, one.people, one.trainers, one.groups]);
    out.table("District|People|Trainers|Groups", rows);
    out.list(Quiet, Line::default(), &found.notes);
    out
}

/// Words a round that is planned, moved, repeated or cancelled. The caller shows its refusals.
pub fn round(plan: &RoundPlan) -> Outline {
    let mut out = Outline::default();
    out.heading(words![format!("Round {}:", plan.round), &plan.title]);
    out.messages(Warning, &plan.warnings);
    let starts = plan.starts.iter();
    let starts = starts.map(|one| cells![Span::Time(one.opens, None), &one.slot, one.tests, one.people]);
    let sum = (plan.starts.len() > 1).then(|| cells!["In all", "", plan.tests, plan.people]);
    out.part("round-starts", |out| {
        out.table("Opens|Slot|Tests|People", starts.chain(sum))
    });
    if plan.tests > 0 {
        let stay = "# {test has opened, and stays as it is|tests have opened, and stay as they are}.";
        out.say_count(Plain, plan.opened, stay);
    }
    let awaited = counted(
        plan.awaited,
        "# {person is|people are} left out, because their marks are still awaited",
    );
    out.fold(Warning, awaited, false, |out| {
        let names = plan
            .awaited_names
            .iter()
            .map(|(number, name)| words![name, quiet(number.to_string())]);
        out.list(Plain, Line::default(), names);
        out.first_of(plan.awaited_names.len(), plan.awaited.into());
    });
    if !plan.questions.is_empty() {
        out.say(Plain, format!("Questions: {}", plan.questions));
        let minutes = counted(u32::from(plan.minutes), "Everybody has # {minute|minutes},");
        let late = format!("and may begin up to {} min late.", plan.grace_minutes);
        let when = match plan.unsupervised_until {
            Some(at) => words![
                "at any time until",
                Span::Time(at, None),
                ". Newcomers to the list can join until then.",
                UNSUPERVISED
            ],
            None => words![late, "The tests follow the list until they open."],
        };
        out.say(Plain, words![minutes, when]);
    }
    out
}

pub(super) fn certificate_rule(out: &mut Outline, change: &CertificateRulePreview) {
    let before = change
        .before
        .as_ref()
        .map(|rule| words![completed(rule), ":", conditions(rule)]);
    out.facts([
        ("Programme", words![&change.programme_title]),
        ("What people have completed", completed(&change.rule)),
        ("It is for everybody who", conditions(&change.rule)),
        ("Until now", before.into()),
    ]);
    match change.gaining {
        0 => out.say(
            Plain,
            "Nobody gets a certificate at once. People get theirs when their marks meet the rule.",
        ),
        count => out.say(
            Plain,
            strong(counted(
                count,
                "# {person gets|people get} a certificate at once.",
            )),
        ),
    }
    let losing = "# {person has|people have} a certificate, and would not meet this rule. Such a certificate stays valid until a manager withdraws it.";
    out.say_count(Warning, change.losing, losing);
    out.say(
        Quiet,
        "Check the spelling. Once a certificate is issued, its title and hours cannot change.",
    );
}

pub fn completed(rule: &CertificateRule) -> Line {
    words![
        strong(&rule.title),
        counted(u32::from(rule.hours), ", # {hour|hours}")
    ]
}

/// Returns the end of the sentence "It is for everybody who".
pub fn conditions(rule: &CertificateRule) -> Line {
    let each = rule.conditions.iter().map(|one| match one.percent {
        Some(percent) => format!("has at least {percent} % in round {}", one.round),
        None => format!("sat round {}", one.round),
    });
    words![strong(each.collect::<Vec<_>>().join(", and ")), "."]
}
