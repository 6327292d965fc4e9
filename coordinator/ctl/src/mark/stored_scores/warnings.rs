//! Warnings about stored scores, each with the command that resolves it. They go to stderr, with or without `--json`.

use std::collections::BTreeSet;

use ops_api::{ScoreSetRow, ScoreWarning, WarningKind, prepare::sittings::ListSittings};
use protocol::ids::SittingId;

use super::sets;
use crate::{client::Client, output::Output};

/// The API's name for the policy under which late answers count.
pub(super) const COUNT_LATE: &str = "count-late";

/// Fetches and prints the warnings for the set of scores that a command has just read: the set of `key_version`, or
/// else the current set. Returns that set's policy, if the set is found.
pub(super) async fn fetch(
    sitting: SittingId,
    key_version: Option<u16>,
    client: &Client,
    output: &Output,
) -> Option<String> {
    let all = sets::list(sitting, client).await.inspect_err(|failure| {
        output.warn(&format!(
            "it is not known whether the scores of sitting {sitting} are current: {failure}"
        ));
    });
    let all = all.ok()?;
    let set = sets::select(&all, key_version)?;
    about(sitting, set, &all, output);
    Some(set.policy.clone())
}

/// If any of `sittings` belongs to an exam, warns that its stored scores are not that exam's result.
pub(super) async fn of_exams(sittings: &[SittingId], client: &Client, output: &Output) {
    if sittings.is_empty() {
        return;
    }
    // Ignore a failure: if the centre is unreachable, the command itself fails next.
    let all = client
        .call(ListSittings { recent: false })
        .await
        .unwrap_or_default();
    let named = all
        .into_iter()
        .filter(|row| sittings.contains(&SittingId(row.id)));
    for exam in named.filter_map(|row| row.exam).collect::<BTreeSet<_>>() {
        output.warn(&format!(
            "this is not the result of exam {exam}. A sitting's scores and ranks ignore the exam's rules and orders, and include \
             disqualified candidates. For the result: parikshactl exam results {exam}"
));
    }
}

/// Returns `sittings` plus their reserve sittings and resits that have scores, because a merit list includes those.
pub(super) async fn with_related(mut sittings: Vec<SittingId>, client: &Client) -> Vec<SittingId> {
    let all = client.call(ListSittings { recent: false }).await;
    // The sittings are in numerical order, so one pass also finds the reserve sitting of a resit.
    for row in all.unwrap_or_default() {
        let id = SittingId(row.id);
        let is_related = row
            .reserve_of
            .or(row.resit_of)
            .is_some_and(|original| sittings.contains(&original));
        if is_related
            && !sittings.contains(&id)
            && sets::list(id, client).await.is_ok_and(|sets| !sets.is_empty())
        {
            sittings.push(id);
        }
    }
    sittings
}

/// Prints the warnings for each sitting of a merit list, and another if late answers count in only some of the
/// sittings.
pub(super) async fn fetch_all(sittings: &[SittingId], client: &Client, output: &Output) {
    let mut counting_late = Vec::new();
    for sitting in sittings {
        if fetch(*sitting, None, client, output).await.as_deref() == Some(COUNT_LATE) {
            counting_late.push(sitting.to_string());
        }
    }
    if (1..sittings.len()).contains(&counting_late.len()) {
        output.warn(&format!(
            "on this list late answers count only in sitting {}",
            counting_late.join(", ")
        ));
    }
}

/// Turns the warnings header of a merit list response into sentences. These warnings come from comparing sittings, so
/// they are not among any one sitting's warnings.
pub(super) fn of_slots(header: &str) -> Vec<String> {
    let slots = |kind: WarningKind| {
        let all = header.split(',').filter_map(|one| one.trim().split_once('='));
        let slots: Vec<&str> = all
            .filter(|(_, name)| *name == kind.name())
            .map(|(slot, _)| slot)
            .collect();
        (!slots.is_empty()).then(|| slots.join(", "))
    };
    let same = slots(WarningKind::SamePaper).map(|slots| {
        format!(
            "sittings {slots} are ranked apart, though each had the same paper as another, so fewer marks can stand above more. An \
             exam ranks them together: parikshactl exam results EXAM"
        )
    });
    let small = slots(WarningKind::SmallSlot).map(|slots| {
        format!(
            "fewer than {} candidates are ranked in sitting {slots}, too few to compare their percentiles with another sitting's. \
             The best of each gets 100, whatever their marks",
            ::results::equating::CANDIDATES_MIN
        )
    });
    same.into_iter().chain(small).collect()
}

/// Prints the warnings for the score set `set`. `all` lists the sitting's score sets, to tell whether `set` is out of
/// date.
pub(super) fn about(sitting: SittingId, set: &ScoreSetRow, all: &[ScoreSetRow], output: &Output) {
    let current = sets::select(all, None).unwrap_or(set);
    let warnings = sets::warnings(set);
    if set.key_version < current.key_version {
        output.warn(&format!(
            "these scores of sitting {sitting} are out of date: they are by answer key version {}, and those that stand by version {}",
            set.key_version, current.key_version
        ));
        let others: Vec<ScoreWarning> = warnings.into_iter().filter(|warning| !warning.outdated).collect();
        return show(sitting, &current.policy, &others, output);
    }
    show(sitting, &current.policy, &warnings, output);
}

/// Prints `warnings` with advice. `policy` must be that of the current scores, so that the advice does not undo the
/// board's decision on late answers.
pub(crate) fn show(sitting: SittingId, policy: &str, warnings: &[ScoreWarning], output: &Output) {
    for line in lines(sitting, policy, warnings) {
        output.warn(&line);
    }
}

pub(super) fn score_again(sitting: SittingId, policy: &str) -> String {
    let flag = if policy == COUNT_LATE { " --count-late" } else { "" };
    format!("parikshactl result score {sitting}{flag}")
}

fn lines(sitting: SittingId, policy: &str, warnings: &[ScoreWarning]) -> Vec<String> {
    let score = score_again(sitting, policy);
    let outdated = ScoreWarning::why_outdated(warnings).map(|why| {
        format!("the scores of sitting {sitting} are out of date. After it was scored, {why}. Score it again: {score}")
    });
    let others = warnings.iter().filter(|warning| !warning.outdated).map(|warning| {
        let advice = match warning.kind {
            WarningKind::Rules => format!(". To take the new marks: {score}"),
            WarningKind::Open | WarningKind::Unheard => {
                format!(". Before you publish, see: parikshactl sitting reconcile {sitting}")
            }
            WarningKind::Review => {
                format!(". See: parikshactl marks status {sitting}, parikshactl marks review {sitting}")
            }
            WarningKind::Unregistered => format!(". Import them, then: {score}"),
            WarningKind::Roster => {
                format!(". If a spelling was wrong: parikshactl result correct-name {sitting} NUMBER --name NAME")
            }
            WarningKind::Irregular => ". Have it explained before you publish; see: parikshactl incident list".to_owned(),
            WarningKind::Mediums | WarningKind::Orders => ". See: parikshactl exam results EXAM".to_owned(),
            _ => String::new(),
        };
        format!("sitting {sitting}: {}{advice}", warning.text)
    });
    outdated.into_iter().chain(others).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_merit_lists_header_names_the_slots_that_cannot_be_compared() {
        let lines = of_slots("1=open, 1=same-paper, 2=same-paper, 2=small-slot");
        assert!(
            lines[0].starts_with("sittings 1, 2 are ranked apart"),
            "{lines:?}"
        );
        assert!(lines[1].contains("ranked in sitting 2,"), "{lines:?}");
        assert_eq!(of_slots("1=open"), [""; 0]);
    }

    #[test]
    fn the_advice_keeps_the_policy_on_late_answers() {
        let warnings = [ScoreWarning::new(
            WarningKind::Key,
            "its answer key was corrected",
        )];
        let advice = |policy| lines(SittingId(3), policy, &warnings).concat();
        assert!(advice(COUNT_LATE).ends_with("parikshactl result score 3 --count-late"));
        assert!(advice("in-time-only").ends_with("parikshactl result score 3"));
    }
}
