//! Loads the sample into an empty system, with the same commands that a person would use. A system that contains
//! anything else is left unchanged.
//!
//! The sample has an exam at each stage of its life. The exam in `upcoming` is being prepared, the one in `running` can
//! be sat now, and those in `published` are closed. An examiner holds the tests in `training`. `by_batch` is the sample of earlier versions.

mod by_batch;
pub(crate) mod published;
mod running;
mod staff;
mod training;
mod upcoming;

use std::fs;

use anyhow::Context;
use serde_json::Value;

use crate::demo::{
    sample::{self, PAPER_TITLE},
    system::System,
};

/// The board's name on admit cards and certificates.
const BOARD: &str = "Sample Council of Examination";

/// The flags of `board set` for the sample. The telephone number and the email address are fictitious.
const BOARD_DETAILS: [[&str; 2]; 7] = [
    ["--name", BOARD],
    ["--telephone", "020 0000 0000"],
    ["--email", "help@council.example"],
    [
        "--privacy-en",
        "The Council uses your details, photo and answers only to hold this exam and to confirm your certificate. Write to us to see or correct them.",
    ],
    [
        "--privacy-mr",
        "परिषद तुमची माहिती, फोटो आणि उत्तरे फक्त ही परीक्षा घेण्यासाठी आणि तुमचे प्रमाणपत्र पडताळण्यासाठी वापरते. ती पाहण्यासाठी किंवा दुरुस्त करण्यासाठी आम्हाला लिहा.",
    ],
    [
        "--privacy-hi",
        "परिषद आपकी जानकारी, फ़ोटो और उत्तरों का उपयोग केवल यह परीक्षा लेने और आपके प्रमाणपत्र की पुष्टि के लिए करती है। उन्हें देखने या सुधारने के लिए हमें लिखें।",
    ],
    [
        "--privacy-ur",
        "کونسل آپ کی معلومات، تصویر اور جوابات صرف یہ امتحان لینے اور آپ کی سند کی تصدیق کے لیے استعمال کرتی ہے۔ انہیں دیکھنے یا درست کرانے کے لیے ہمیں لکھیں۔",
    ],
];

/// Which sample an empty system gets. A system that has a sample keeps it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sample {
    /// The default sample: only exams, with a portal and a venue that has its own nodes.
    Exams,
    /// For tests: a roster whose sittings are planned by batch, not by exam. Nothing is added in the background, so a
    /// test knows the numbers of its own papers and sittings.
    ByBatch,
}

/// What the centre already contains, which decides whether the sample may be loaded.
struct Found {
    papers: Value,
    sittings: Value,
    officers: Value,
    candidates: u64,
}

// === impl Found ===

impl Found {
    fn has_officers(&self) -> bool {
        rows(&self.officers)
            .iter()
            .any(|officer| officer["removed"] != true)
    }

    /// Returns whether the centre is empty, apart from what an interrupted start may have left of the sample.
    /// `has_begun` means that the import of the sample's roster has begun, so candidates may exist.
    fn lacks_the_sample(&self, has_begun: bool) -> bool {
        let is_own = |paper: &Value| paper["title"] == PAPER_TITLE;
        rows(&self.sittings).is_empty()
            && rows(&self.papers).iter().all(is_own)
            && !self.has_officers()
            && (has_begun || self.candidates == 0)
    }
}

fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Adds up the candidate counts named in `counts` for each district, and returns the greatest sum.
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

/// Loads the sample into an empty system, resuming if an earlier start was interrupted. In a system that already has
/// the sample, it opens a new sitting if the last one has ended. Returns whether it opened a sitting. A newly opened
/// exam gets enough candidates for `teachers` simulated teachers.
pub async fn with_sample(
    system: &mut System,
    wanted: Sample,
    teachers: usize,
    say: &dyn Fn(&str),
) -> anyhow::Result<bool> {
    let found = Found {
        papers: system.ask(&["paper", "list"]).await?,
        sittings: system.ask(&["sitting", "list"]).await?,
        officers: system.ask(&["officer", "list"]).await?,
        candidates: most_in_a_district(system, &["registered"]).await?,
    };
    let (unfinished, mark) = (
        system.plan.data.join("sample.unfinished"),
        system.plan.exams_mark(),
    );
    if !unfinished.exists() {
        let has_begun = by_batch::has_begun(system);
        if !found.lacks_the_sample(has_begun) {
            return Ok(if mark.exists() {
                running::reopen(system, teachers).await
            } else {
                by_batch::reopen(system, &found).await
            });
        }
        if wanted == Sample::Exams && !has_begun {
            fs::write(&mark, "")?;
        }
        fs::write(&unfinished, "")?;
    }
    // An empty system created by an earlier version cannot have accounts until its upgrade is finished.
    if system.ask(&["upgrade", "show"]).await?["finished"] != true {
        system.ask(&["upgrade", "finish"]).await?;
    }
    if mark.exists() {
        fill(system, &found, teachers, say).await?;
    } else {
        by_batch::fill(system, &found, say).await?;
    }
    if wanted == Sample::Exams {
        published::prepare(&system.plan)?;
        fs::write(system.plan.venue_mark(), "")?;
    }
    fs::remove_file(unfinished)?;
    Ok(true)
}

async fn fill(system: &mut System, found: &Found, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if !found.has_officers() {
        system
            .ask(&[&["board", "set"], BOARD_DETAILS.as_flattened()].concat())
            .await?;
        say("planning today's exam, and releasing its paper");
        running::add(system, teachers).await?;
        say("registering applicants for next week's exam");
        upcoming::add(system, &[upcoming::WINTER]).await?;
        say("adding an examiner, with a district of her own");
        training::add_examiner(system).await?;
    }
    say("making the sample's accounts");
    staff::add(system).await
}

/// Registers more sample candidates, if needed so that at least `teachers` of them have yet to sit.
pub async fn with_candidates(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if system.plan.exams_mark().exists() {
        running::with_candidates(system, teachers, say).await
    } else {
        by_batch::with_candidates(system, teachers, say).await
    }
}

/// Returns the exam's row in `exam list`, creating the exam first if necessary.
async fn ensure_exam(system: &mut System, name: &str, title: &str) -> anyhow::Result<Value> {
    let exams = system.ask(&["exam", "list"]).await?;
    match rows(&exams).iter().find(|row| row["name"] == name) {
        Some(row) => Ok(row.clone()),
        None => {
            system
                .ask(&["exam", "create", name, "--title", title, "--board", BOARD])
                .await
        }
    }
}

/// Returns the row of the paper with this `title`. If there is none, it first imports the sample's questions under that
/// title.
async fn ensure_paper(system: &mut System, title: &str) -> anyhow::Result<Value> {
    let papers = system.ask(&["paper", "list"]).await?;
    match rows(&papers).iter().find(|row| row["title"] == title) {
        Some(row) => Ok(row.clone()),
        None => import_paper(system, (title, sample::PAPER)).await,
    }
}

async fn import_paper(system: &mut System, (title, csv): (&str, &str)) -> anyhow::Result<Value> {
    let name = title.to_lowercase().replace(' ', "-");
    let file = system.plan.data.join(name).with_extension("csv");
    fs::write(&file, csv).context("a sample paper cannot be written")?;
    system
        .ask(&["paper", "import", &file.to_string_lossy(), "--title", title])
        .await
}

/// Returns whether all expected candidates have handed in. `sitting` is the output of `sitting show`.
fn have_all_handed_in(sitting: &Value) -> bool {
    rows(&sitting["districts"])
        .iter()
        .all(|row| row["counts"]["handed_in"] == row["counts"]["expected"])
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
