//! The sample of versions up to 0.5.0: a roster with three sittings planned by batch, and two exams with allotted
//! seats. A data directory that has this sample keeps it. The tests of batch sittings request it, and rely on the
//! numbers of its papers and sittings.

use std::{fs, path::PathBuf, time::Duration};

use anyhow::Context;
use daemon::{Clock, SystemClock};
use serde_json::Value;

use super::{
    Found, have_all_handed_in, import_paper, most_in_a_district, rows, staff,
    upcoming::{self, Planned},
};
use crate::demo::{
    officers,
    plan::DISTRICTS,
    sample::{self, CANDIDATES_PER_DISTRICT, PAPER_TITLE},
    sign_ins, simulation,
    system::System,
};

const HAND_IN_POLLS_MAX: usize = 80;

const PAPERS: [(&str, &str); 6] = [
    (PAPER_TITLE, sample::PAPER),
    ("Essay paper", sample::essays::PAPER),
    ("Second paper", sample::PAPER),
    ("Reserve paper", sample::PAPER),
    ("Paper I", sample::PAPER),
    ("Paper II", sample::PAPER),
];

/// The sittings' titles and flags. Each has its own batch and is short, so that it does not clash with sittings that a
/// user plans.
const SITTINGS: [(&str, &str); 3] = [
    (
        "Sample sitting",
        "--paper 1v1 --batch today --opens now --closes +2h --duration 60m",
    ),
    (
        "Essay sitting",
        "--paper 2v1 --batch essay --opens now --closes +1m --duration 1m",
    ),
    (
        "Second sitting",
        "--paper 3v1 --reserve 4v1 --batch tomorrow --opens +24h --closes +2h --duration 60m",
    ),
];

const EXAMS: [Planned; 2] = [
    Planned {
        name: "tet-1",
        title: "Sample TET, Paper I",
        paper_title: "Paper I",
        sitting_title: "Morning",
        opens_minute: 10 * 60 + 30,
    },
    Planned {
        name: "tet-2",
        title: "Sample TET, Paper II",
        paper_title: "Paper II",
        sitting_title: "Afternoon",
        opens_minute: 14 * 60 + 30,
    },
];

/// Returns whether an earlier start has begun to import this sample's roster.
pub(super) fn has_begun(system: &System) -> bool {
    system.plan.codes().exists() || new_codes(system).exists()
}

/// Adds whatever the system still lacks of this sample.
pub(super) async fn fill(system: &mut System, found: &Found, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if !system.plan.codes().exists() {
        say("importing the sample roster");
        register(system, 1, CANDIDATES_PER_DISTRICT).await?;
    }
    if !found.has_officers() {
        say("sealing the sample's papers, and planning its sittings");
        plan_sittings(system, found).await?;
        say("letting simulated teachers write essays");
        system.wait_until_ready().await?;
        // After an interrupted start the sitting may have closed. The rest of the sample is still worth having.
        if !matches!(
            tokio::time::timeout(Duration::from_mins(1), simulation::write_essays(&system.plan)).await,
            Ok(Ok(()))
        ) {
            say("not all simulated teachers could hand in an essay");
        }
        say("registering applicants for two exams, and drawing their seats");
        upcoming::add(system, &EXAMS).await?;
        for exam in &EXAMS {
            system.ask(&["exam", "allot", exam.name, "--seed", "7"]).await?;
        }
    }
    say("making the sample's accounts");
    staff::add(system).await?;
    score_essay_sitting(system).await
}

async fn plan_sittings(system: &mut System, found: &Found) -> anyhow::Result<()> {
    for (title, csv) in PAPERS.into_iter().skip(rows(&found.papers).len()) {
        import_paper(system, (title, csv)).await?;
    }
    for paper in ["1v1", "2v1"] {
        system.ask(&["paper", "release", paper]).await?;
    }
    for (title, flags) in SITTINGS.into_iter().skip(rows(&found.sittings).len()) {
        plan_sitting(system, (title, flags)).await?;
    }
    Ok(())
}

async fn plan_sitting(system: &mut System, (title, flags): (&str, &str)) -> anyhow::Result<()> {
    let command = ["sitting", "create", "--districts", "all", "--title", title]
        .into_iter()
        .chain(flags.split(' '));
    system.ask(&command.collect::<Vec<_>>()).await?;
    Ok(())
}

/// Plans the sample's first sitting again if it has closed, and returns whether it did. The centre refuses this while
/// the sitting's candidates have another sitting.
pub(super) async fn reopen(system: &mut System, found: &Found) -> bool {
    let last = rows(&found.sittings)
        .iter()
        .rfind(|row| row["title"] == SITTINGS[0].0 && row["batch"] == sample::TODAY);
    last.is_some_and(|row| row["closes"].as_i64() < Some(SystemClock.wall_ms()))
        && plan_on_a_copy(system, found).await.is_ok()
}

/// Plans the first sitting on a new copy of its paper, because another sitting of a released paper would count as an
/// incident. It reuses a copy that an earlier start imported but could not plan.
async fn plan_on_a_copy(system: &mut System, found: &Found) -> anyhow::Result<()> {
    let is_unused = |row: &&Value| row["title"] == PAPER_TITLE && row["released"] == false;
    let row = match rows(&found.papers).iter().find(is_unused) {
        Some(row) => row.clone(),
        None => import_paper(system, PAPERS[0]).await?,
    };
    let (paper, (title, flags)) = (row["paper"].as_str().context("a paper has no name")?, SITTINGS[0]);
    plan_sitting(system, (title, &flags.replace("1v1", paper))).await?;
    officers::both(&system.plan, &["paper", "release", paper]).await
}

/// Scores the essay sitting, after waiting a limited time for the hand-ins. After an interrupted start, some never
/// arrive.
async fn score_essay_sitting(system: &mut System) -> anyhow::Result<()> {
    for _ in 0..HAND_IN_POLLS_MAX {
        if have_all_handed_in(&system.ask(&["sitting", "show", "2"]).await?) {
            break;
        }
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
    system.ask(&["result", "score", "2"]).await.map(drop)
}

/// Registers more sample candidates if fewer than `teachers` have yet to sit. Except to finish an interrupted import,
/// it does nothing if the user has registered other candidates, because their numbers might clash with the sample's.
pub(super) async fn with_candidates(
    system: &mut System,
    teachers: usize,
    say: &dyn Fn(&str),
) -> anyhow::Result<()> {
    let all = sign_ins::read(&system.plan.codes())?;
    let in_each = DISTRICTS.map(|(district, _)| sign_ins::of_district(&all, district).count());
    let there = in_each.into_iter().min().unwrap_or(0);
    let sat = most_in_a_district(system, &["open", "submitted"]).await?;
    // The `1` is each district's first candidate, who is reserved for the user.
    let needed = 1 + sample::IN_OTHER_BATCHES + sat as usize + teachers.div_ceil(DISTRICTS.len());
    let applicants = if upcoming::codes(system).exists() {
        upcoming::PER_DISTRICT
    } else {
        0
    };
    let registered = most_in_a_district(system, &["registered"]).await? as usize;
    // The published exams' candidates are registered in the background, so they may or may not be counted yet.
    let published = usize::from(system.plan.portal_codes().exists()) * sample::published::PER_DISTRICT;
    let are_alone = [0, published]
        .iter()
        .any(|more| registered == there + applicants + more);
    if there > 0 && needed > there && (are_alone || new_codes(system).exists()) {
        say("registering more candidates for the simulated teachers");
        register(system, there + 1, needed).await?;
    }
    Ok(())
}

/// Returns the path of the temporary file to which an import writes access codes before registering anybody. It exists
/// until they are merged into the system's file of codes.
fn new_codes(system: &System) -> PathBuf {
    system.plan.codes().with_extension("new")
}

/// Registers each district's sample candidates at the positions `from` to `to`, and appends their access codes to the
/// system's file of codes.
async fn register(system: &mut System, from: usize, to: usize) -> anyhow::Result<()> {
    let (roster, codes) = (system.plan.data.join("sample-roster.csv"), system.plan.codes());
    let new_codes = new_codes(system);
    let before = fs::read_to_string(&codes).unwrap_or_default();
    // An older sample has no halls, and the new rows must have the same columns as its existing file.
    let csv = if before
        .lines()
        .next()
        .is_none_or(|header| header.contains(",hall,"))
    {
        sample::seated_roster(from..=to)
    } else {
        sample::roster_of(from..=to, sample::batch)
    };
    fs::write(&roster, csv).context("the sample roster cannot be written")?;
    // An interrupted start may have left this file. Nobody has seen its codes.
    let _ = fs::remove_file(&new_codes);
    let (roster, to) = (roster.to_string_lossy(), new_codes.to_string_lossy());
    system
        .ask(&["roster", "import", &roster, "--codes", &to, "--replace-codes"])
        .await?;
    let added = fs::read_to_string(&new_codes).context("the sign-ins were not written")?;
    let rows_only = added.split_once('\n').map_or("", |(_, rows)| rows);
    let all = if before.is_empty() {
        added
    } else {
        before + rows_only
    };
    // One atomic rename both publishes the access codes and removes the file that marks the import as unfinished.
    fs::write(&new_codes, all)
        .and_then(|()| fs::rename(&new_codes, &codes))
        .context("the sign-ins cannot be written")
}
