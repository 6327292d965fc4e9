//! The sample's two exams, from the applications to the seats. Each step may be repeated after an interrupted start.

use std::{fmt::Write, fs, path::PathBuf};

use daemon::{Clock, SystemClock};
use protocol::{hall::Day, time::Instant};

use super::rows;
use crate::{plan::DISTRICTS, sample, system::System};

/// Applicants in each district.
pub(super) const PER_DISTRICT: usize = 12;

pub(super) const BOARD: &str = "Sample Council of Examination";

/// Above the numbers of the sample's roster, which grows with the simulated teachers.
const FIRST_NUMBER: usize = 800_001;

/// Name, title, paper, the sitting's title, and the minute of the day at which it opens.
const EXAMS: [(&str, &str, &str, &str, i64); 2] = [
    ("tet-1", "Sample TET, Paper I", "5v1", "Morning", 10 * 60 + 30),
    ("tet-2", "Sample TET, Paper II", "6v1", "Afternoon", 14 * 60 + 30),
];

pub(super) fn codes(system: &System) -> PathBuf {
    system.plan.data.join("exam-codes.csv")
}

/// A third applies for each paper alone, and a third for both.
fn applicants() -> String {
    let mut csv = String::from("number,application,name,district,exam,medium,category,disability\n");
    for (place, (district, _)) in DISTRICTS.iter().enumerate() {
        for index in 0..PER_DISTRICT {
            let (number, name) = (
                FIRST_NUMBER + place * PER_DISTRICT + index,
                sample::name(place, 61 + index),
            );
            let (exam, medium) = (
                ["Both", "tet-1", "tet-2"][index % 3],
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

pub(super) async fn add(system: &mut System) -> anyhow::Result<()> {
    let known = system.ask(&["exam", "list"]).await?;
    let known = |name: &str| rows(&known).iter().find(|exam| exam["name"] == name);
    for (name, title, ..) in EXAMS.into_iter().filter(|(name, ..)| known(name).is_none()) {
        system
            .ask(&["exam", "create", name, "--title", title, "--board", BOARD])
            .await?;
    }
    let [list, halls] =
        ["sample-applicants.csv", "sample-venues.csv"].map(|name| system.plan.data.join(name));
    fs::write(&list, applicants())?;
    fs::write(&halls, venues())?;
    let (list, halls, codes) = (list.to_string_lossy(), halls.to_string_lossy(), codes(system));
    // All applicants go in one request, so codes without registrations were never used.
    if known(EXAMS[0].0).is_none_or(|exam| exam["registered"] == 0) {
        let _ = fs::remove_file(&codes);
    }
    let both = [
        "--exam",
        "tet-1",
        "--exam",
        "tet-2",
        "--means",
        "Both=tet-1,tet-2",
    ];
    let (file, codes) = (codes.to_string_lossy(), codes.exists());
    let to = if codes {
        format!("{file}.more.csv")
    } else {
        file.into_owned()
    };
    system
        .ask(&[&["roster", "import", &list, "--codes", &to], &both[..]].concat())
        .await?;
    system.ask(&["venue", "import", &halls]).await?;
    let day = Day(Day::of(Instant(SystemClock.wall_ms())).0 + 7).begins();
    for (name, _, paper, title, minute) in EXAMS {
        if known(name).is_none_or(|exam| rows(&exam["sittings"]).is_empty()) {
            let opens = jiff::Timestamp::from_millisecond(day.plus_ms(minute * 60_000).0)?.to_string();
            let times = ["--opens", &opens, "--closes", "+60m", "--duration", "60m"];
            system
                .ask(
                    &[
                        &[
                            "sitting", "create", "--exam", name, "--paper", paper, "--title", title,
                        ],
                        &times[..],
                    ]
                    .concat(),
                )
                .await?;
        }
        system.ask(&["exam", "allot", name, "--seed", "7"]).await?;
    }
    Ok(())
}
