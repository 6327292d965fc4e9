//! Next week's exams, with their applicants, venues and sittings. Each step may be repeated after an interrupted start.

use std::{fmt::Write, fs, path::PathBuf};

use anyhow::Context;
use daemon::{Clock, SystemClock};
use protocol::{time::Instant, zone::Zone};

use super::{ensure_exam, ensure_paper, rows};
use crate::demo::{plan::DISTRICTS, sample, system::System};

pub(super) const PER_DISTRICT: usize = 12;

/// The first applicant's number. It is above the numbers of today's candidates, whose list grows with the number of
/// simulated teachers.
const FIRST_NUMBER: usize = 800_001;

/// An exam whose only sitting is a week away.
pub(super) struct Planned {
    pub(super) name: &'static str,
    pub(super) title: &'static str,
    pub(super) paper_title: &'static str,
    pub(super) sitting_title: &'static str,
    /// The minute of the day at which the sitting opens.
    pub(super) opens_minute: i64,
}

/// The exam that is left for the user to finish preparing: its seats, its admit cards and its paper's release.
pub(super) const WINTER: Planned = Planned {
    name: "winter",
    title: "Teacher Eligibility Test, winter",
    paper_title: "Winter paper",
    sitting_title: "Morning",
    opens_minute: 10 * 60 + 30,
};

pub(super) fn codes(system: &System) -> PathBuf {
    system.plan.data.join("exam-codes.csv")
}

/// Returns the applicants as CSV. Their column `exam` cycles through `choices`.
fn applicants(choices: &[&str]) -> String {
    let mut csv = String::from("number,application,name,district,exam,medium,category,disability\n");
    for (place, (district, _)) in DISTRICTS.iter().enumerate() {
        for index in 0..PER_DISTRICT {
            let (number, name) = (
                FIRST_NUMBER + place * PER_DISTRICT + index,
                sample::name(place, 61 + index),
            );
            let (exam, medium) = (
                choices[index % choices.len()],
                ["mr", "en", "mr", "hi"][index % 4],
            );
            let (category, disability) = (
                ["OPEN", "OBC", "SC", "ST", "OPEN"][index % 5],
                if index == 3 { "yes" } else { "no" },
            );
            // Writing to a string cannot fail.
            let _ = writeln!(
                csv,
                "{number},TET{number},{name},{district},{exam},{medium},{category},{disability}"
            );
        }
    }
    csv
}

fn venues() -> String {
    let halls = DISTRICTS.map(|(district, _)| {
        format!("{district},Station Road School,1 Station Road,Ground floor,4,yes\n{district},Station Road School,1 Station Road,Lab,10,no\n")
    });
    "district,venue,address,hall,seats,accessible\n".to_owned() + &halls.concat()
}

/// Prepares one or two exams up to the point where their seats can be allotted.
pub(super) async fn add(system: &mut System, exams: &[Planned]) -> anyhow::Result<()> {
    let mut known = Vec::new();
    for exam in exams {
        known.push(ensure_exam(system, exam.name, exam.title).await?);
    }
    // All applicants go in one request, so either all are registered or none.
    if known.iter().all(|row| row["registered"] == 0) {
        register(system, exams).await?;
    }
    let halls = system.plan.data.join("sample-venues.csv");
    fs::write(&halls, venues())?;
    system.ask(&["venue", "import", &halls.to_string_lossy()]).await?;
    for (exam, row) in exams.iter().zip(known) {
        if rows(&row["sittings"]).is_empty() {
            plan_sitting(system, exam).await?;
        }
    }
    Ok(())
}

/// Registers the applicants. With two exams, a third of them apply for both, and a third for each exam alone.
async fn register(system: &mut System, exams: &[Planned]) -> anyhow::Result<()> {
    let mut choices: Vec<&str> = exams.iter().map(|exam| exam.name).collect();
    let both = format!("Both={}", choices.join(","));
    let mut flags: Vec<&str> = exams.iter().flat_map(|exam| ["--exam", exam.name]).collect();
    if exams.len() > 1 {
        choices.insert(0, "Both");
        flags.extend(["--means", &both]);
    }
    let (list, codes) = (system.plan.data.join("sample-applicants.csv"), codes(system));
    fs::write(&list, applicants(&choices))?;
    // An interrupted start may have left codes with which nobody was registered.
    let _ = fs::remove_file(&codes);
    let (list, codes) = (list.to_string_lossy(), codes.to_string_lossy());
    system
        .ask(&[&["candidate", "import", &list, "--codes", &codes], &flags[..]].concat())
        .await
        .map(drop)
}

async fn plan_sitting(system: &mut System, exam: &Planned) -> anyhow::Result<()> {
    let paper = ensure_paper(system, exam.paper_title).await?;
    let paper = paper["paper"].as_str().context("a paper has no name")?;
    let zone: Zone = serde_json::from_value(system.ask(&["zone", "show"]).await?)?;
    let day = zone.format(Instant(SystemClock.wall_ms()).plus_ms(7 * 86_400_000), "%Y-%m-%d");
    let opens = format!(
        "{day}T{:02}:{:02}",
        exam.opens_minute / 60,
        exam.opens_minute % 60
    );
    let create = ["sitting", "create", "--exam", exam.name, "--paper", paper];
    let times = ["--opens", &opens, "--closes", "+60m", "--duration", "60m"];
    system
        .ask(&[&create[..], &["--title", exam.sitting_title], &times].concat())
        .await
        .map(drop)
}
