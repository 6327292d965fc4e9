//! Brings the sample into an empty system, by the same commands that a person would use: a roster with three sittings, two
//! exams, two officers, and what the portal shows. A system that holds anything else is left as it is.

mod exams;
pub(crate) mod published;

use std::{fs, path::PathBuf, time::Duration};

use anyhow::Context;
use daemon::{Clock, SystemClock};
use serde_json::Value;

use crate::{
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

/// Each is for a batch of its own, and none lasts long, so that they stand in nobody's way.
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

/// How much of the sample a new system gets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// What a newcomer gets.
    Whole,
    /// Nothing is left to add in the background, so a test knows the numbers of its own papers and sittings. No venue has nodes.
    WithoutPortal,
}

/// What a centre has that decides whether the sample belongs there.
struct Found {
    papers: Value,
    sittings: Value,
    officers: Value,
    candidates: u64,
}

// === impl Found ===

impl Found {
    /// Whether nothing is here but what an interrupted start may have left of the sample; `has_begun`: with its roster.
    fn lacks_the_sample(&self, has_begun: bool) -> bool {
        let is_own = |paper: &Value| paper["title"] == PAPER_TITLE;
        rows(&self.sittings).is_empty()
            && rows(&self.papers).iter().all(is_own)
            && rows(&self.officers)
                .iter()
                .all(|officer| officer["removed"] == true)
            && (has_begun || self.candidates == 0)
    }
}

fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// The greatest sum of some of the centre's counts of candidates in any district.
async fn most_in_a_district(system: &mut System, counts: &[&str]) -> anyhow::Result<u64> {
    let status = system.ask(&["status"]).await?;
    let of = |district: &Value| -> u64 {
        let counted = counts
            .iter()
            .filter_map(|count| district["candidates"][count].as_u64());
        counted.sum()
    };
    Ok(rows(&status["districts"]).iter().map(of).max().unwrap_or(0))
}

/// Fills an empty system, and says whether it opened a sitting. Goes on where an earlier start was interrupted.
pub async fn with_sample(system: &mut System, extent: Extent, say: &dyn Fn(&str)) -> anyhow::Result<bool> {
    let (unfinished, sittings) = (
        system.plan.data.join("sample.unfinished"),
        system.ask(&["sitting", "list"]).await?,
    );
    let found = Found {
        papers: system.ask(&["paper", "list"]).await?,
        sittings,
        officers: system.ask(&["officer", "list"]).await?,
        candidates: most_in_a_district(system, &["registered"]).await?,
    };
    let has_sign_ins = system.plan.codes().exists();
    if !unfinished.exists() && !found.lacks_the_sample(has_sign_ins || new_codes(system).exists()) {
        return Ok(reopen(system, &found).await);
    }
    fs::write(&unfinished, "")?;
    // An empty system of an earlier version has no accounts until then.
    if system.ask(&["upgrade", "show"]).await?["finished"] != true {
        system.ask(&["upgrade", "finish"]).await?;
    }
    if !has_sign_ins {
        say("importing the sample roster");
        register(system, 1, CANDIDATES_PER_DISTRICT).await?;
    }
    if rows(&found.officers)
        .iter()
        .all(|officer| officer["removed"] == true)
    {
        say("sealing the sample's papers, and planning its sittings");
        plan_sittings(system, &found).await?;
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
        exams::add(system).await?;
    }
    say("making the sample's accounts");
    add_people(system).await?;
    score_essay_sitting(system).await?;
    if extent == Extent::Whole {
        published::prepare(&system.plan)?;
        fs::write(system.plan.venue_mark(), "")?;
    }
    fs::remove_file(unfinished)?;
    Ok(true)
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

/// Gives the paper's row.
async fn import_paper(system: &mut System, (title, csv): (&str, &str)) -> anyhow::Result<Value> {
    let name = title.to_lowercase().replace(' ', "-");
    let file = system.plan.data.join(name).with_extension("csv");
    fs::write(&file, csv).context("a sample paper cannot be written")?;
    system
        .ask(&["paper", "import", &file.to_string_lossy(), "--title", title])
        .await
}

async fn plan_sitting(system: &mut System, (title, flags): (&str, &str)) -> anyhow::Result<()> {
    let command = ["sitting", "create", "--districts", "all", "--title", title]
        .into_iter()
        .chain(flags.split(' '));
    system.ask(&command.collect::<Vec<_>>()).await?;
    Ok(())
}

/// Opens the sample's first sitting once more when it has closed. The centre refuses that while its candidates have any other.
async fn reopen(system: &mut System, found: &Found) -> bool {
    let last = rows(&found.sittings)
        .iter()
        .rfind(|row| row["title"] == SITTINGS[0].0 && row["batch"] == sample::TODAY);
    last.is_some_and(|row| row["closes"].as_i64() < Some(SystemClock.wall_ms()))
        && plan_on_a_copy(system, found).await.is_ok()
}

/// A further sitting of a released paper would be an incident. A copy that an earlier start could not plan is taken again.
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

/// The officers come last: from then on, everything takes two of them.
async fn add_people(system: &mut System) -> anyhow::Result<()> {
    let mut people = vec![("Duty engineer".to_owned(), vec!["engineer"])];
    for (district, _) in DISTRICTS {
        let name = district[..1].to_uppercase() + &district[1..];
        system.ask(&["district", "rename", district, &name]).await?;
        people.push((
            format!("{name} office"),
            vec!["district", "--districts", district],
        ));
    }
    people.extend(officers::NAMES.map(|name| (name.to_owned(), vec!["officer"])));
    let accounts = system.ask(&["account", "list"]).await?;
    for (name, roles) in people
        .iter()
        .filter(|(name, _)| rows(&accounts).iter().all(|row| row["name"] != **name))
    {
        system
            .ask(
                &[
                    &["account", "add", name, "--phone", "00000 00000", "--roles"],
                    &roles[..],
                ]
                .concat(),
            )
            .await?;
    }
    for name in officers::NAMES {
        if !rows(&accounts)
            .iter()
            .any(|row| row["name"] == name && row["active"] == true)
        {
            let invitation = system.ask(&["account", "invitation", name]).await?;
            officers::activate(
                &system.plan,
                name,
                invitation["code"].as_str().unwrap_or_default(),
            )
            .await?;
        }
    }
    Ok(())
}

/// By what `sitting show` gives.
fn have_all_handed_in(sitting: &Value) -> bool {
    rows(&sitting["districts"])
        .iter()
        .all(|row| row["counts"]["handed_in"] == row["counts"]["expected"])
}

/// Waits a little for the hand-ins. After an interrupted start some never come.
async fn score_essay_sitting(system: &mut System) -> anyhow::Result<()> {
    for _ in 0..HAND_IN_POLLS_MAX {
        if have_all_handed_in(&system.ask(&["sitting", "show", "2"]).await?) {
            break;
        }
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
    system.ask(&["result", "score", "2"]).await.map(drop)
}

/// Registers more sample candidates where fewer than `teachers` are left who have not sat yet. Where others were registered
/// too, it lets be: a number of the sample may be one of theirs.
pub async fn with_candidates(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let all = sign_ins::read(&system.plan.codes())?;
    let in_each = DISTRICTS.map(|(district, _)| sign_ins::of_district(&all, district).count());
    let there = in_each.into_iter().min().unwrap_or(0);
    let sat = most_in_a_district(system, &["open", "submitted"]).await?;
    // The first of each district is left to people.
    let needed = 1 + sample::IN_OTHER_BATCHES + sat as usize + teachers.div_ceil(DISTRICTS.len());
    let applicants = if exams::codes(system).exists() {
        exams::PER_DISTRICT
    } else {
        0
    };
    let registered = most_in_a_district(system, &["registered"]).await? as usize;
    // Those of the published exams are registered in the background, so they may be yet to come.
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

/// Where an import writes sign-ins, before anybody is registered with them, until they stand with the others.
fn new_codes(system: &System) -> PathBuf {
    system.plan.codes().with_extension("new")
}

/// Registers the sample candidates of each district from one place in its list to another, and adds their sign-ins to the others.
async fn register(system: &mut System, from: usize, to: usize) -> anyhow::Result<()> {
    let (roster, codes) = (system.plan.data.join("sample-roster.csv"), system.plan.codes());
    let new_codes = new_codes(system);
    let before = fs::read_to_string(&codes).unwrap_or_default();
    // An older sample has no halls, and new sign-ins must have the columns of its file.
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
    // Left by a start that was interrupted: nobody has seen these codes.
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
    // One step brings the sign-ins and takes away the file by which a later start knows of an unfinished import.
    fs::write(&new_codes, all)
        .and_then(|()| fs::rename(&new_codes, &codes))
        .context("the sign-ins cannot be written")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn empty() -> Found {
        Found {
            papers: json!([]),
            sittings: json!([]),
            officers: json!([]),
            candidates: 0,
        }
    }

    #[test]
    fn the_sample_goes_into_an_empty_system_and_into_one_that_has_a_part_of_it() {
        assert!(empty().lacks_the_sample(false));
        let half_done = Found {
            papers: json!([{ "paper": "1v1", "title": PAPER_TITLE }]),
            candidates: 20,
            ..empty()
        };
        assert!(half_done.lacks_the_sample(true));
    }

    #[test]
    fn the_sample_never_comes_to_what_others_made() {
        let others = [
            Found {
                sittings: json!([{ "id": 1, "title": "Sample sitting" }]),
                ..empty()
            },
            Found {
                papers: json!([{ "paper": "1v1", "title": "TET 2027" }]),
                ..empty()
            },
            Found {
                officers: json!([{ "name": "meera", "removed": false }]),
                ..empty()
            },
            Found {
                candidates: 1,
                ..empty()
            },
        ];
        for found in others {
            assert!(!found.lacks_the_sample(false));
        }
    }
}
