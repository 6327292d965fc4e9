//! Words what a programme's manager confirms.

use super::{
    blocks::{
        Outline,
        Tone::{Plain, Quiet, Warning},
    },
    line::{Line, counted, strong},
};
use crate::{
    programmes::certificates::{CertificateRule, CertificateRulePreview},
    words,
};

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
