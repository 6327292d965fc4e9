//! Words what a programme's manager confirms.

use super::{people, prelude::*};
use crate::programmes::{
    certificates::{CertificateRule, CertificateRulePreview},
    list::ListChanges,
    planning::RoundPlan,
};

pub const UNSUPERVISED: &str = "It is unsupervised: people may change their device, and see their total when they hand in. Nothing stops them from sharing the questions.";

/// Words what a file changes in a programme's list.
pub fn list(found: &ListChanges) -> Outline {
    let mut out = Outline::default();
    out.subheading(found.people.counted("The file has # {person|people}"));
    for warning in &found.warnings {
        out.warn(warning.as_str());
    }
    for (title, people) in [
        ("# removed", &found.removed),
        ("# moved to another district, trainer or batch", &found.moved),
        ("# corrected", &found.corrected),
        ("# back on the list, with the old {slip|slips}", &found.returning),
        ("# added", &found.added),
    ] {
        let lines = people.first.iter().map(|one| {
            let values = people::changes(one.values.iter().map(|own| [&own.column, &own.old, &own.new]));
            let who = words![quiet(&one.id), &one.name, quiet(format!("({})", one.group))];
            Line::stacked([who, values])
        });
        out.fold_list(Plain, title, people.count, lines);
    }
    let (new, known) = (&found.new_trainers, &found.known_trainers);
    let title = "# new {trainer gets an account|trainers get accounts}";
    out.fold_list(Plain, title, new.len(), new);
    let title = "# {trainer has|trainers have} an account already";
    out.fold_list(Note, title, known.len(), known);
    if found.is_imported {
        out.say("The list equals this file already. There is nothing to import.");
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
        out.table("Opens|Slot|Tests|People", starts.chain(sum));
    });
    if plan.tests > 0 {
        let stay = "# {test has opened, and stays as it is|tests have opened, and stay as they are}.";
        out.say_count(Plain, plan.opened, stay);
    }
    let awaited = "# {person is|people are} left out, because their marks are still awaited";
    let names = plan.awaited_names.iter();
    let names = names.map(|(number, name)| words![name, quiet(number.to_string())]);
    out.fold_list(Note, awaited, plan.awaited as usize, names);
    if !plan.questions.is_empty() {
        out.say(format!("Questions: {}", plan.questions));
        let minutes = u32::from(plan.minutes).counted("Everybody has # {minute|minutes},");
        let late = format!("and may begin up to {} min late.", plan.grace_minutes);
        let join = ". Newcomers to the list can join until then.";
        let when = match plan.unsupervised_until {
            Some(at) => words!["at any time until", Span::Time(at, None), join, UNSUPERVISED],
            None => words![late, "The tests follow the list until they open."],
        };
        out.say(words![minutes, when]);
    }
    out
}

pub(super) fn certificate_rule(out: &mut Outline, change: &CertificateRulePreview) {
    let whole = |rule| words![completed(rule), ":", conditions(rule)];
    out.facts([
        ("Programme", words![&change.programme_title]),
        ("What people have completed", completed(&change.rule)),
        ("It is for everybody who", conditions(&change.rule)),
        ("Until now", change.before.as_ref().map(whole).into()),
    ]);
    match change.gaining {
        0 => out.say("Nobody gets a certificate at once. People get theirs when their marks meet the rule."),
        count => out.say(strong(
            count.counted("# {person gets|people get} a certificate at once."),
        )),
    }
    let losing = "# {person has|people have} a certificate, and would not meet this rule. Such a certificate stays valid until a manager withdraws it.";
    out.say_count(Warning, change.losing, losing);
    out.aside("Check the spelling. Once a certificate is issued, its title and hours cannot change.");
}

pub fn completed(rule: &CertificateRule) -> Line {
    words![
        strong(&rule.title),
        u32::from(rule.hours).counted(", # {hour|hours}")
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
