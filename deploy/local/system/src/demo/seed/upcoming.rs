//! Next week's exam, with its applicants, venues and sitting. Its seats, its admit cards and its paper's release are left
//! to the user. Each step may be repeated after an interrupted start.

use std::{fmt::Write, fs};

use anyhow::Context;
use daemon::{Clock, SystemClock};
use protocol::{time::Instant, zone::Zone};

use super::{ensure_exam, ensure_paper, rows};
use crate::demo::{plan::DISTRICTS, sample, system::System};

const NAME: &str = "winter";
const PER_DISTRICT: usize = 12;

/// The first applicant's number. It is above the numbers of today's candidates, whose list grows with the number of
/// simulated teachers.
const FIRST_NUMBER: usize = 800_001;

fn applicants() -> String {
    let mut csv = String::from("number,application,name,district,medium,category,disability\n");
    for (place, (district, _)) in DISTRICTS.iter().enumerate() {
        for index in 0..PER_DISTRICT {
            let (number, name) = (
                FIRST_NUMBER + place * PER_DISTRICT + index,
                sample::name(place, 61 + index),
            );
            let medium = ["mr", "en", "mr", "hi"][index % 4];
            let (category, disability) = (
                ["OPEN", "OBC", "SC", "ST", "OPEN"][index % 5],
                if index == 3 { "yes" } else { "no" },
            );
            // Writing to a string cannot fail.
            let _ = writeln!(
                csv,
                "{number},TET{number},{name},{district},{medium},{category},{disability}"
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

/// Prepares the exam up to the point where its seats can be allotted.
pub(super) async fn add(system: &mut System) -> anyhow::Result<()> {
    let exam = ensure_exam(system, NAME, "Teacher Eligibility Test, winter").await?;
    // All applicants go in one request, so either all are registered or none.
    if exam["registered"] == 0 {
        register(system).await?;
    }
    let halls = system.plan.data.join("sample-venues.csv");
    fs::write(&halls, venues())?;
    system.ask(&["venue", "import", &halls.to_string_lossy()]).await?;
    if rows(&exam["sittings"]).is_empty() {
        plan_sitting(system).await?;
    }
    Ok(())
}

async fn register(system: &mut System) -> anyhow::Result<()> {
    let [list, codes] = ["sample-applicants.csv", "exam-codes.csv"].map(|name| system.plan.data.join(name));
    fs::write(&list, applicants())?;
    // An interrupted start may have left codes with which nobody was registered.
    let _ = fs::remove_file(&codes);
    let (list, codes) = (list.to_string_lossy(), codes.to_string_lossy());
    system
        .ask(&["candidate", "import", &list, "--codes", &codes, "--exam", NAME])
        .await
        .map(drop)
}

async fn plan_sitting(system: &mut System) -> anyhow::Result<()> {
    let paper = ensure_paper(system, "Winter paper").await?;
    let paper = paper["paper"].as_str().context("a paper has no name")?;
    let zone: Zone = serde_json::from_value(system.ask(&["zone", "show"]).await?)?;
    let day = zone.format(Instant(SystemClock.wall_ms()).plus_ms(7 * 86_400_000), "%Y-%m-%d");
    let opens = format!("{day}T10:30");
    let create = ["sitting", "create", "--exam", NAME, "--paper", paper];
    let times = ["--opens", &opens, "--closes", "+60m", "--duration", "60m"];
    system
        .ask(&[&create[..], &["--title", "Morning"], &times].concat())
        .await
        .map(drop)
}
