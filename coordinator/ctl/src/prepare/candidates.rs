//! `parikshactl candidate` finds, shows, exports, corrects and removes individual candidates.

mod person;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use ops_api::{
    access::approvals::Reason,
    prepare::{
        candidate_data::ExportCandidate,
        candidates::{
            CandidateExam, CandidateRecord, CandidateRow, CandidatesFound, ExamEventKind, ExamStatus,
            FindCandidates, GetCandidate, RemoveCandidate, RestoreCandidate,
        },
        registrations::RegistrationRow,
    },
};
use protocol::{
    choices,
    ids::{CandidateId, SittingId},
    needs,
    record::SubmittedBy,
    wording::and_more,
};

use super::{
    debarments::{self, DebarOptions, DebarredCommand},
    registrations::{
        self, ListCommand,
        correction::{self, Correction},
    },
};
use crate::{
    client::Client,
    failure::Failure,
    files::NewFile,
    output::{Output, table},
    times,
};

const WITHOUT_A_LINE: &str =
    "A district without a line learns of it when the line is back, or from a bundle.";

#[derive(Debug, Subcommand)]
pub(crate) enum CandidateCommand {
    #[command(flatten)]
    List(ListCommand),
    /// Finds candidates by a number on their admit card, slip or certificate, by their ID, or by part of a name
    Find {
        /// For example 27001, PUN-0042, sunita patil, sunita patil pune or पाटील
        #[arg(required = true)]
        text: Vec<String>,
        /// Only on this programme's list
        #[arg(long)]
        programme: Option<String>,
    },
    /// Shows a candidate and what happened in their exams; for the people of tests, with their marks
    Show {
        /// The number on the admit card or slip
        candidate: CandidateId,
        /// Only this sitting, however long ago it was
        #[arg(long)]
        sitting: Option<SittingId>,
    },
    /// Gives all that the main server holds about one person as JSON, for a request under the data protection law
    Export {
        /// The number on the admit card
        candidate: CandidateId,
        /// The file to write (mode 0600) [default: standard output]
        #[arg(long, value_name = "FILE.json")]
        out: Option<PathBuf>,
    },
    /// Changes a candidate's details or seat, or gives them a new access code
    ///
    /// After an exam's closing, a change of details is an exception: see `exam exception add`. An examiner's person is
    /// corrected in all her tests, and a programme's person on its list.
    Correct(Box<Correction>),
    /// Takes a candidate out of their exams
    ///
    /// An attempt that they have begun goes on and is scored, and their results stay. `candidate restore` undoes it.
    Remove {
        /// The number on the admit card
        candidate: CandidateId,
        /// Why; `candidate show` shows it
        #[arg(long)]
        reason: String,
        /// Only out of this exam
        #[arg(long)]
        exam: Option<String>,
    },
    /// Undoes a removal: the candidate has their access code, extra time and needs again
    Restore {
        /// The number on the admit card
        candidate: CandidateId,
        /// Only into this exam
        #[arg(long)]
        exam: Option<String>,
    },
    /// Bars somebody from the board's exams; takes two officers
    ///
    /// Imports, closings and publications then name them. It changes no registration and no result.
    Debar(Box<DebarOptions>),
    /// Lists, imports and exports the debarred, or lifts a debarment
    #[command(subcommand)]
    Debarred(DebarredCommand),
}

pub(crate) async fn run(command: CandidateCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        CandidateCommand::List(command) => registrations::run(command, client, output).await,
        CandidateCommand::Debar(options) => debarments::debar(*options, client, output).await,
        CandidateCommand::Debarred(command) => debarments::run(command, client, output).await,
        CandidateCommand::Find { text, programme } => {
            let search = client.call(FindCandidates {
                text: text.join(" "),
                programme,
                skip: None,
                limit: None,
            });
            output.show(&output.spin("searching", search).await?, list)
        }
        CandidateCommand::Show { candidate, sitting } => {
            let record = client.call(GetCandidate { candidate, sitting });
            output.show(&output.spin("reading the exam", record).await?, |record| {
                describe(record, sitting)
            })?;
            output.note("\nThis is what has reached the main server. `parikshactl status` shows whether the district has more.");
            Ok(())
        }
        CandidateCommand::Export { candidate, out } => {
            export(candidate, out.as_deref(), client, output).await
        }
        CandidateCommand::Correct(correction) => {
            correction::run(*correction, client, output).await?;
            output.note(WITHOUT_A_LINE);
            Ok(())
        }
        CandidateCommand::Remove {
            candidate,
            reason,
            exam,
        } => {
            let body = Reason { reason };
            let record = client
                .call(RemoveCandidate {
                    candidate,
                    exam: exam.clone(),
                    body,
                })
                .await?;
            output.show(&record, registration)?;
            let has_begun = |one: &&CandidateExam| {
                matches!(one.status, ExamStatus::Open | ExamStatus::HandedIn)
                    && (exam.is_none() || one.exam == exam)
            };
            for exam in record.exams.iter().filter(has_begun) {
                output.warn(&format!(
                    "they began sitting {} before: that exam stays theirs, and is scored",
                    exam.sitting
                ));
            }
            output.note(WITHOUT_A_LINE);
            Ok(())
        }
        CandidateCommand::Restore { candidate, exam } => {
            output.show(
                &client.call(RestoreCandidate { candidate, exam }).await?,
                registration,
            )?;
            output.note("If they had a photo, have the district import it again.");
            output.note(WITHOUT_A_LINE);
            Ok(())
        }
    }
}

async fn export(
    candidate: CandidateId,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let file = out.map(NewFile::create).transpose()?;
    let data = output
        .spin("gathering the data", client.call(ExportCandidate { candidate }))
        .await?;
    let json = serde_json::to_string_pretty(&data).map_err(|error| Failure::Other(error.to_string()))? + "\n";
    match file.zip(out) {
        Some((file, path)) => {
            file.save(json.as_bytes())?;
            let written = serde_json::json!({ "file": path.to_string_lossy(), "left_out": data.left_out });
            output.show(&written, |_| format!("{} is written", path.display()))?;
        }
        None => output.data(json.as_bytes())?,
    }
    output.note(&format!("Left out:\n  {}", data.left_out.join("\n  ")));
    output.note("Read it before you hand it over: it may have an unpublished result, and what staff wrote may name other people.");
    Ok(())
}

fn list(found: &CandidatesFound) -> String {
    if found.total == 0 {
        return "nobody matches; try fewer words, or the beginning of the surname".to_owned();
    }
    let has_slips = found.candidates.iter().any(|row| row.has_slip);
    let columns = |row: &CandidateRow| {
        let is_removed = row.removed.is_some() || row.is_off_list;
        let roll = if row.roll == row.id { "" } else { &row.roll };
        [
            ("number", row.number.to_string()),
            ("name", row.name.clone()),
            ("ID", row.id.clone()),
            (if has_slips { "roll" } else { "admit card" }, roll.to_owned()),
            ("district", row.district.clone()),
            ("of", row.owner.clone()),
            ("trainer", row.trainer.clone()),
            ("batch", row.batch.clone()),
            (
                "state",
                if is_removed { "removed" } else { "registered" }.to_owned(),
            ),
        ]
    };
    let rows: Vec<_> = found.candidates.iter().map(columns).collect();
    let is_filled = |place: &usize| rows.iter().any(|row| !row[*place].1.is_empty());
    let all = columns(&CandidateRow::default());
    let filled: Vec<_> = (0..all.len()).filter(is_filled).collect();
    let header: Vec<_> = filled.iter().map(|place| all[*place].0).collect();
    let cells = rows.iter().map(|row| {
        filled
            .iter()
            .map(|place| row[*place].1.clone())
            .collect::<Vec<_>>()
    });
    let table = table(&header, cells);
    match found.total.saturating_sub(found.candidates.len() as u64) {
        0 => table,
        more => format!(
            "{table}\n{}; add the district, or more of the name",
            and_more(more)
        ),
    }
}

/// A test's person may have hundreds of tests, so only the named `sitting` is told step by step.
fn describe(record: &CandidateRecord, sitting: Option<SittingId>) -> String {
    let mut parts = vec![match &record.person {
        Some(one) if sitting.is_none() => return person::describe(&record.candidate, one),
        Some(one) => person::describe(&record.candidate, one),
        None => registration(record),
    }];
    parts.extend(record.exams.iter().map(|one| exam(one, &record.candidate.name)));
    if record.exams.is_empty() {
        parts.push("no sitting of theirs was found".to_owned());
    }
    parts.join("\n\n")
}

/// Formats the candidate's roster entry, debarments and registrations.
fn registration(record: &CandidateRecord) -> String {
    let row = &record.candidate;
    let mut parts = vec![if record.in_roster {
        roster_entry(record)
    } else {
        format!("candidate {}, {}", row.number, row.name)
    }];
    parts.extend(record.debarments.iter().map(|one| {
        let what = if one.has_ended { "was debarred" } else { "DEBARRED" };
        let (term, reason) = (one.person.term(), &one.person.reason);
        format!("{what} {term} (entry {}): {reason}", one.entry)
    }));
    parts.extend(record.registrations.iter().map(|one| in_exam(one, &row.name)));
    parts.join("\n\n")
}

fn in_exam(row: &RegistrationRow, name: &str) -> String {
    let details = row.details.clone().unwrap_or_default();
    let card = row.card_is_right.map(|is_right| {
        if is_right {
            "made"
        } else {
            "NO LONGER RIGHT; make it again"
        }
    });
    let fields = [
        ("application", row.application.clone()),
        (
            "name",
            if row.name == name {
                String::new()
            } else {
                row.name.clone()
            },
        ),
        ("roll", row.roll.clone()),
        ("asked for", row.preferences.join(", ")),
        ("district", row.district.clone()),
        ("sitting", row.sitting.map_or_default(|id| id.to_string())),
        ("exam centre", row.venue.clone()),
        ("hall", row.hall.clone()),
        ("seat", row.seat.clone()),
        ("extra time", extra_time(row.extra_permille)),
        ("needs", needs::listed(&row.needs)),
        ("medium", row.medium.clone()),
        ("electives", choices::listed(&row.electives)),
        ("category", details.category),
        (
            "disability",
            if details.disability { "yes" } else { "" }.to_owned(),
        ),
        ("gender", details.gender),
        ("born", details.date_of_birth),
        ("mother", details.mothers_name),
        ("admit card", card.unwrap_or_default().to_owned()),
        ("removed", row.removed.as_ref().map_or_default(removal)),
    ];
    section(format!("exam {}, {}", row.exam, row.title), fields)
}

fn extra_time(permille: u16) -> String {
    match (u32::from(permille) * 60 + 500) / 1000 {
        0 => String::new(),
        minutes => format!("{minutes} minutes an hour"),
    }
}

fn removal(removal: &ops_api::prepare::registrations::Removal) -> String {
    format!(
        "{} by {}: {}",
        times::shown(removal.at),
        removal.by,
        removal.reason
    )
}

fn roster_entry(record: &CandidateRecord) -> String {
    let row = &record.candidate;
    let moves = record
        .moves_to
        .as_ref()
        .map(|to| format!("to {to}, once their exam is over and cannot be begun again there"));
    let removed = row.removed.as_ref().map(removal);
    let fields = [
        ("roll", row.roll.clone()),
        ("district", row.district.clone()),
        ("moves", moves.unwrap_or_default()),
        ("batch", row.batch.clone()),
        ("exam centre", record.centre.clone()),
        ("hall", record.hall.clone()),
        ("seat", record.seat.clone()),
        ("extra time", extra_time(record.extra_permille)),
        ("needs", needs::listed(&record.needs)),
        ("medium", record.medium.clone()),
        ("electives", choices::listed(&record.electives)),
        ("removed", removed.unwrap_or_default()),
    ];
    section(format!("candidate {}, {}", row.number, row.name), fields)
}

fn status(status: ExamStatus) -> &'static str {
    match status {
        ExamStatus::NotBegun => "not begun",
        ExamStatus::Absent => "absent",
        ExamStatus::NotReceived => "not known: their exam centre has not delivered",
        ExamStatus::Withdrawn => "the paper was withdrawn",
        ExamStatus::Cancelled => "the sitting was cancelled",
        ExamStatus::Open => "begun, not handed in",
        ExamStatus::HandedIn => "handed in",
        ExamStatus::Archived => "archived",
    }
}

fn exam(exam: &CandidateExam, current_name: &str) -> String {
    let status = match exam.status {
        ExamStatus::Archived => &format!("add --sitting {} to read it", exam.sitting),
        other => status(other),
    };
    let mut fields = vec![(
        "open",
        format!("{} to {}", times::shown(exam.opens), times::shown(exam.closes)),
    )];
    fields.extend(exam.events.iter().map(|event| {
        let (what, how) = match event.kind {
            ExamEventKind::SignedIn => ("signed in", ""),
            ExamEventKind::Started => ("began", ""),
            ExamEventKind::LastAnswer => ("last answer", ""),
            ExamEventKind::HandedIn { by } => ("handed in", handed_in_by(by)),
            ExamEventKind::Reopened => ("reopened", ""),
            ExamEventKind::HallEntry => ("hall", ""),
        };
        (what, times::shown(event.at) + how)
    }));
    if let Some(deadline) = exam.deadline {
        fields.push(("time ends", times::shown(deadline)));
        fields.push(("answered", exam.answered.to_string()));
        fields.extend((exam.late > 0).then(|| ("late answers", exam.late.to_string())));
        fields.push(("computers", exam.devices.to_string()));
    }
    fields.extend(exam.time.map(|time| ("time", time.to_string())));
    fields.extend(exam.door.map(|door| ("attendance", door.to_string())));
    fields.extend(exam.corrected.iter().map(|change| ("corrected", change.clone())));
    fields.extend((exam.name != current_name).then(|| ("name then", exam.name.clone())));
    fields.extend(exam.hall_entries.iter().map(|entry| {
        (
            "in the hall",
            format!("{}, {}", times::shown(entry.at), entry.what),
        )
    }));
    fields.extend(
        exam.electives
            .first()
            .map(|_| ("electives", choices::listed(&exam.electives))),
    );
    fields.extend(exam.notes.iter().map(|note| ("note", note.clone())));
    let of = exam.exam.as_ref().map_or_default(|name| format!(" of {name}"));
    section(
        format!("sitting {}{of}, {}: {status}", exam.sitting, exam.title),
        fields,
    )
}

fn handed_in_by(by: SubmittedBy) -> &'static str {
    match by {
        SubmittedBy::Candidate => ", by the candidate",
        SubmittedBy::Deadline => ", because the time was over",
        SubmittedBy::Invigilator => ", by an invigilator",
    }
}

/// Formats labelled fields under `heading`, omitting empty ones. Control characters are replaced, so that a note from a
/// node cannot control the terminal.
fn section(heading: String, fields: impl IntoIterator<Item = (&'static str, String)>) -> String {
    let filled = fields.into_iter().filter(|(_, value)| !value.is_empty());
    let lines =
        filled.map(|(label, value)| format!("\n  {label:<13}{}", value.replace(char::is_control, " ")));
    std::iter::once(heading).chain(lines).collect()
}
