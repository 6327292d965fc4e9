//! `parikshactl hall`: the codes by which invigilators sign in, and the attendance that they took.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use export::hall_sheets;
use ops_api::exam_day::halls::{
    Attendance, AttendanceRow, ExportAttendance, GetAttendance, HallSheet, HallSheets, MakeHallSheets,
    NewHallCode, ReplaceHallCode,
};
use protocol::ids::SittingId;

use crate::{
    client::Client,
    dry_run,
    failure::Failure,
    files::NewFile,
    output::{Output, printable, table},
    prepare::exams,
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum HallCommand {
    /// Lists each hall's code of the day, or writes pages to print
    ///
    /// Without --day, it covers each hall's next seven days with an exam. A code stays the same until it is replaced, or its hall or exam
    /// centre is renamed.
    Sheet {
        /// Only this district
        #[arg(long)]
        district: Option<String>,
        /// Every hall on this day, with or without an exam; `today` works too
        #[arg(long, value_name = "YYYY-MM-DD")]
        day: Option<String>,
        /// Writes a page for each hall and day, to print from a browser
        #[arg(long, value_name = "FILE.html")]
        out: Option<PathBuf>,
    },
    /// Ends a hall's code of a day, and prints the new one
    ///
    /// Whoever signed in with the old code is signed out. In a district without a line that happens when somebody signs in with the new
    /// one, so read it out by telephone.
    ///
    /// This cannot be undone. --dry-run checks it first.
    ReplaceCode {
        /// The hall's district
        #[arg(long)]
        district: String,
        /// As its sheet has it, such as "Modern College, Hall 3"; "" for the candidates without a hall
        #[arg(long)]
        hall: String,
        /// The day on its sheet [default: today]
        #[arg(long, value_name = "YYYY-MM-DD")]
        day: Option<String>,
        /// Why, for the audit log
        #[arg(long)]
        reason: String,
        /// Writes its new sheet, to print from a browser
        #[arg(long, value_name = "FILE.html")]
        out: Option<PathBuf>,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Lists who began without being marked present, and what the halls corrected at the door
    Attendance {
        /// Its number, as `sitting list` shows it
        sitting: SittingId,
        /// Writes every candidate's mark, seat and time instead, as CSV or as a workbook (.xlsx)
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
}

pub(crate) async fn run(command: HallCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let zone = client.zone().await?;
    let date = |day: Option<String>| {
        day.map(|day| {
            if day == "today" {
                zone.day(protocol::time::Instant(times::now_ms())).to_string()
            } else {
                day
            }
        })
    };
    match command {
        HallCommand::Sheet { district, day, out } => {
            let made = client
                .call(MakeHallSheets {
                    district,
                    day: date(day),
                })
                .await?;
            show_sheets(&made, out.as_deref(), output)
        }
        HallCommand::ReplaceCode {
            district,
            hall,
            day,
            reason,
            out,
            dry_run,
        } => {
            let body = NewHallCode {
                hall,
                day: date(day),
                reason,
            };
            let request = ReplaceHallCode { district, body };
            if dry_run {
                let consequence =
                    "The printed code would stop working, and whoever used it would be signed out.";
                return dry_run::show(request, consequence, client, output).await;
            }
            let made = client.call(request).await?;
            show_sheets(&made, out.as_deref(), output)
        }
        HallCommand::Attendance { sitting, out: None } => {
            output.show(&client.call(GetAttendance { sitting }).await?, attendance)
        }
        HallCommand::Attendance {
            sitting,
            out: Some(path),
        } => {
            exams::download(ExportAttendance { sitting }, &path, client).await?;
            output.show(&serde_json::json!({ "file": path.to_string_lossy() }), |_| {
                format!("the attendance is in {}", path.display())
            })
        }
    }
}

fn attendance(found: &Attendance) -> String {
    let row = |one: &AttendanceRow, what: String| {
        let cells = [
            &one.number.to_string(),
            &one.name,
            &one.district,
            &one.hall,
            &one.seat,
            &what,
        ];
        cells.map(|cell| printable(cell)).to_vec()
    };
    let unchecked = found
        .unchecked
        .iter()
        .map(|one| row(one, one.door.map_or_default(|door| door.to_string())));
    let corrected = found
        .corrected
        .iter()
        .map(|one| row(&one.candidate, format!("corrected: {}", one.changes.join("; "))));
    let rows: Vec<_> = unchecked.chain(corrected).collect();
    let counts = format!(
        "{} began without being marked present, {} were corrected at the door; --out writes everybody",
        found.unchecked_count, found.corrected_count
    );
    if rows.is_empty() {
        return counts;
    }
    format!(
        "{}\n{counts}",
        table(&["number", "name", "district", "hall", "seat", "what"], rows)
    )
}

pub(crate) fn show_sheets(made: &HallSheets, out: Option<&Path>, output: &Output) -> Result<(), Failure> {
    for warning in &made.warnings {
        output.warn(warning);
    }
    if let Some(path) = out.filter(|_| !made.sheets.is_empty()) {
        NewFile::replacing(path, hall_sheets::BEGINNING)?
            .save(hall_sheets::document(&made.sheets, &times::shown_zone()).as_bytes())?;
    }
    output.show(&made.sheets, |sheets| match out {
        _ if sheets.is_empty() => {
            "There are no sheets. Import the applicants, and plan a sitting or name a --day.".to_owned()
        }
        Some(path) => format!(
            "The sheets are in {}. Print it from a browser, and keep it from candidates.",
            path.display()
        ),
        None => table(
            &[
                "district",
                "day",
                "hall",
                "candidates",
                "code",
                "address",
                "extra digits",
            ],
            sheets.iter().map(row),
        ),
    })
}

fn row(sheet: &HallSheet) -> Vec<String> {
    vec![
        sheet.district.clone(),
        sheet.day.clone(),
        sheet.title(),
        sheet.candidates.to_string(),
        sheet.code.clone(),
        sheet.addresses.first().cloned().unwrap_or_default(),
        sheet.extra_digits.clone(),
    ]
}
