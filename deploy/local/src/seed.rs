//! Brings the sample into an empty system, by the same commands that a person would use: a roster, a paper, a sitting. A
//! system that holds anything else is left as it is.

use std::{fs, path::PathBuf};

use anyhow::Context;
use serde_json::Value;

use crate::{
    plan::DISTRICTS,
    sample::{self, CANDIDATES_PER_DISTRICT, PAPER_TITLE},
    sign_ins,
    system::System,
};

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

/// Fills an empty system and opens a sitting for a week. Goes on where an earlier start was interrupted.
pub async fn with_sample(system: &mut System, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let found = Found {
        papers: system.ask(&["paper", "list"]).await?,
        sittings: system.ask(&["sitting", "list"]).await?,
        officers: system.ask(&["officer", "list"]).await?,
        candidates: most_in_a_district(system, &["registered"]).await?,
    };
    let has_sign_ins = system.plan.codes().exists();
    if !found.lacks_the_sample(has_sign_ins || new_codes(system).exists()) {
        return Ok(());
    }
    if !has_sign_ins {
        say("importing the sample roster");
        register(system, 1, CANDIDATES_PER_DISTRICT).await?;
    }
    if rows(&found.papers).is_empty() {
        say("importing and sealing the sample paper");
        let paper = system.plan.data.join("sample-paper.csv");
        fs::write(&paper, sample::PAPER).context("the sample paper cannot be written")?;
        let import = [
            "paper",
            "import",
            &paper.to_string_lossy(),
            "--title",
            PAPER_TITLE,
        ];
        system.ask(&import).await?;
    }
    system.ask(&["paper", "release", "1v1"]).await?;
    say("opening a sitting");
    // Last: a system with a sitting is never filled again.
    let what = ["sitting", "create", "--paper", "1v1", "--title", "Sample sitting"];
    let window = [
        "--opens",
        "now",
        "--closes",
        "+168h",
        "--duration",
        "60m",
        "--districts",
        "all",
    ];
    system.ask(&[&what[..], &window].concat()).await?;
    Ok(())
}

/// Registers more sample candidates where fewer than `teachers` are left who have not sat yet. Where others were registered
/// too, it lets be: a number of the sample may be one of theirs.
pub async fn with_candidates(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let all = sign_ins::read(&system.plan.codes())?;
    let in_each = DISTRICTS.map(|(district, _)| sign_ins::of_district(&all, district).count());
    let there = in_each.into_iter().min().unwrap_or(0);
    let sat = most_in_a_district(system, &["open", "submitted"]).await?;
    // The first of each district is left to people.
    let needed = 1 + sat as usize + teachers.div_ceil(DISTRICTS.len());
    let are_alone = most_in_a_district(system, &["registered"]).await? as usize == there;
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
    fs::write(&roster, sample::roster_of(from..=to)).context("the sample roster cannot be written")?;
    // Left by a start that was interrupted: nobody has seen these codes.
    let _ = fs::remove_file(&new_codes);
    let (roster, to) = (roster.to_string_lossy(), new_codes.to_string_lossy());
    system
        .ask(&["roster", "import", &roster, "--codes", &to, "--replace-codes"])
        .await?;
    let before = fs::read_to_string(&codes).unwrap_or_default();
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
