//! The exam that a new user can sit and invigilate now. Each step first asks the centre whether it was done.
//!
//! A candidate sits an exam only once. So if the system starts after the exam has ended, it opens another **round**: a
//! new exam for the same people, with the same access codes and a copy of the paper.

use std::fs;

use anyhow::{Context, Result};
use serde_json::Value;

use super::{ask_as_board, ensure_exam, ensure_paper, rows};
use crate::demo::{
    officers,
    plan::{DISTRICTS, Plan},
    sample, sign_ins,
    system::System,
};

/// The number of candidates per district, unless more simulated teachers are requested.
const PER_DISTRICT_MIN: usize = 20;

/// Returns the name and the title of the sample exam for `round`. Each reopening of the exam is a new round, counted
/// from 1.
fn names(round: usize) -> (String, String) {
    let (name, title) = ("aptitude", "Teaching Aptitude Test");
    match round {
        1 => (name.to_owned(), title.to_owned()),
        _ => (format!("{name}-{round}"), format!("{title} {round}")),
    }
}

/// Returns the number of the latest round, and its row in `exams`, the output of `exam list`.
fn last_round(exams: &Value) -> Option<(usize, &Value)> {
    let row = |round| {
        Some((
            round,
            rows(exams).iter().find(|row| row["name"] == names(round).0)?,
        ))
    };
    (1..=rows(exams).len()).map_while(row).last()
}

/// Returns whether nobody can sit `exam` any more. The step `plan` counts too, because an exam returns to it when its
/// sitting is cancelled.
fn has_ended(exam: &Value) -> bool {
    !rows(&exam["sittings"]).is_empty()
        && matches!(
            exam["step"].as_str(),
            Some("plan" | "over" | "closing" | "closed")
        )
}

/// Opens the first round, in a system that has no officers yet.
pub(super) async fn add(system: &mut System, teachers: usize) -> Result<()> {
    if let Some(paper) = plan_round(system, 1, teachers).await? {
        system.ask(&["paper", "release", &paper]).await?;
    }
    Ok(())
}

/// Opens another round if the latest has ended, and returns whether it did. The user's own changes may make the centre
/// refuse, so an error is only printed and does not stop the system from starting.
pub(super) async fn reopen(system: &mut System, teachers: usize) -> bool {
    open_next_round(system, teachers).await.unwrap_or_else(|error| {
        daemon::telemetry::say(format_args!(
            "The sample has no exam to sit now, and the next start tries again: {error:#}"
        ));
        false
    })
}

async fn open_next_round(system: &mut System, teachers: usize) -> Result<bool> {
    let exams = system.ask(&["exam", "list"]).await?;
    let round = last_round(&exams).map_or(1, |(round, exam)| round + usize::from(has_ended(exam)));
    let Some(paper) = plan_round(system, round, teachers).await? else {
        return Ok(false);
    };
    officers::both(&system.plan, &["paper", "release", &paper]).await?;
    Ok(true)
}

/// Creates a round's exam, paper and sitting where they are missing. Returns the paper's name if it still has to be
/// released.
async fn plan_round(system: &mut System, round: usize, teachers: usize) -> Result<Option<String>> {
    let (name, title) = names(round);
    let exam = ensure_exam(system, &name, &title).await?;
    let row = ensure_paper(system, &title).await?;
    let paper = row["paper"].as_str().context("a paper has no name")?;
    if rows(&exam["sittings"]).is_empty() {
        register(system, &name, per_district(teachers, 0)).await?;
        let create = ["sitting", "create", "--exam", &name, "--paper", paper];
        ask_as_board(system, &[&create[..], &sample::SITTING_NOW].concat()).await?;
    }
    Ok((row["released"] != true).then(|| paper.to_owned()))
}

/// Adds candidates to the running round if fewer than `teachers` have yet to begin. The exam's closing will list them
/// as changes made during the exam.
pub(super) async fn with_candidates(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> Result<()> {
    let exams = system.ask(&["exam", "list"]).await?;
    let Some((round, exam)) = last_round(&exams).filter(|(_, exam)| exam["step"] == "running") else {
        return Ok(());
    };
    let sitting = ask_as_board(
        system,
        &["sitting", "show", &exam["sittings"][0]["id"].to_string()],
    )
    .await?;
    let count = |value: &Value| value.as_u64().unwrap_or(0) as usize;
    let begun = rows(&sitting["districts"])
        .iter()
        .map(|row| count(&row["counts"]["open"]) + count(&row["counts"]["handed_in"]));
    let needed = per_district(teachers, begun.max().unwrap_or(0));
    if count(&exam["registered"]) < needed * DISTRICTS.len() {
        say("registering more candidates for the simulated teachers");
        register(system, &names(round).0, needed).await?;
    }
    Ok(())
}

/// Returns the number of candidates that a district needs for its share of `teachers`, if `begun` candidates have
/// already begun. One more, the district's first candidate, is reserved for the user.
fn per_district(teachers: usize, begun: usize) -> usize {
    PER_DISTRICT_MIN.max(1 + begun + teachers.div_ceil(DISTRICTS.len()))
}

async fn register(system: &mut System, exam: &str, per_district: usize) -> Result<()> {
    extend_list(&system.plan, per_district).context("the sample's list of applicants cannot be written")?;
    let list = system.plan.codes().display().to_string();
    // `--partial` skips a number that the user has given to somebody else.
    let import = ["candidate", "import", &list, "--exam", exam, "--partial"];
    ask_as_board(system, &import).await.map(drop)
}

/// Extends the list of applicants to `per_district` candidates in each district. The list is also the file of access
/// codes. It only grows, so a code that was printed stays valid.
fn extend_list(plan: &Plan, per_district: usize) -> Result<()> {
    let (list, unfinished) = (plan.codes(), plan.codes().with_extension("unfinished"));
    let listed = sign_ins::read(&list)?.len() / DISTRICTS.len();
    let before = if listed == 0 {
        sample::APPLICANTS_HEADER.to_owned()
    } else {
        fs::read_to_string(&list)?
    };
    fs::write(
        &unfinished,
        before + &sample::applicants(listed + 1..=per_district),
    )?;
    Ok(fs::rename(unfinished, list)?)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_round_that_an_interrupted_start_left_without_a_sitting_has_not_ended() {
        let exams = json!([
            { "name": "aptitude-2", "step": "plan", "sittings": [] },
            { "name": "aptitude-2027", "step": "over", "sittings": [{}] },
            { "name": "aptitude", "step": "over", "sittings": [{}] },
        ]);
        assert_eq!(last_round(&exams), Some((2, &exams[0])));
        assert!(!has_ended(&exams[0]) && has_ended(&exams[2]));
    }

    #[test]
    fn a_longer_list_keeps_the_sign_ins_that_were_printed() {
        let folder = tempfile::tempdir().unwrap();
        let plan = Plan::of_directory(folder.path(), 20_000);
        let [first, longer, last] = [20, 70, 20].map(|count| {
            extend_list(&plan, count).unwrap();
            sign_ins::read(&plan.codes()).unwrap()
        });
        assert_eq!((first.len(), longer.len()), (100, 350));
        assert!(longer.starts_with(&first));
        assert_eq!(last, longer);
    }
}
