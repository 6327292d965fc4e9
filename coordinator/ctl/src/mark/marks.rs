//! `parikshactl marks` exports answer scripts for markers, imports their marks, and shows the progress of marking.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use daemon::telemetry::say;
use export::workbook::Layout;
use import::marks;
use ops_api::{
    ChangedMark, Download, MarkingRow, Operation, SetTolerance, SittingItem, Upload,
    mark::marks::{
        ChangeTolerance, ExportScripts, GetMarkedQuestion, GetMarkingStatus, ImportMarks, WithdrawMarks,
    },
};
use papers::plural::counted;
use protocol::ids::{ItemNo, SittingId};

use super::review;
use crate::{
    client::{self, Client},
    failure::Failure,
    files::{NewFile, read_input},
    output::{Output, table},
    table_file,
};

#[derive(Debug, Subcommand)]
pub(crate) enum MarksCommand {
    /// Writes the answers to a question for a marker, without saying whose they are
    ///
    /// Two markers mark each answer, and neither sees the other's mark. --moderate writes the answers on which they differ, for a third
    /// person.
    Export {
        /// The sitting's number
        sitting: SittingId,
        /// The question's number
        #[arg(value_name = "QUESTION")]
        item: ItemNo,
        /// Who marks: always the same name for the same person. The file is imported under this name only
        #[arg(long)]
        marker: String,
        /// Only answers to be moderated
        #[arg(long)]
        moderate: bool,
        /// Include answers that came after the deadline
        #[arg(long)]
        count_late: bool,
        /// Into a file (created with mode 0600) instead of stdout; a workbook with the question where its name ends in .xlsx
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Takes a file of `marks export` back with its column `marks` filled in; all of it or nothing
    ///
    /// Lines without marks are left for later. A mark that differs from an earlier one of the same marker is a change of
    /// mind; it is listed, and both are kept. An older file that would bring back a corrected mark is refused.
    Import {
        /// The file that the marker filled in
        file: PathBuf,
        /// The name of the person who marked
        #[arg(long)]
        marker: String,
        /// As the moderator
        #[arg(long)]
        moderate: bool,
        /// Takes the file even if it brings back marks that were corrected since
        #[arg(long)]
        overwrite: bool,
    },
    /// Withdraws marks that were imported by mistake, so that another marker can give them
    ///
    /// They stay on record, with the reason. If an answer is left with fewer than two markers, its moderator's mark is withdrawn too.
    Withdraw {
        /// The sitting's number
        sitting: SittingId,
        /// The question's number
        #[arg(value_name = "QUESTION")]
        item: ItemNo,
        /// The name under which the marks were imported
        #[arg(long)]
        marker: String,
        /// Why they must not count
        #[arg(long)]
        reason: String,
        /// Only the marks of this imported file, instead of all under that name; marks that it replaced count again
        #[arg(long, value_name = "FILE")]
        file: Option<PathBuf>,
    },
    /// Shows how far the marking of each question is
    Status {
        /// The sitting's number
        sitting: SittingId,
        /// Include answers that came after the deadline
        #[arg(long)]
        count_late: bool,
    },
    /// Sets how far two markers may differ before a moderator must decide
    ///
    /// It is 0 at first. Within it the mean counts: with a tolerance of 1, marks of 3 and 4 make 3.5.
    Tolerance {
        /// The sitting's number
        sitting: SittingId,
        /// The question's number
        #[arg(value_name = "QUESTION")]
        item: ItemNo,
        /// Marks, e.g. 0.5
        marks: String,
    },
    /// Shows the answers that wait for a person's decision, because a question has two or the key cannot judge them
    Review {
        /// The sitting's number
        sitting: SittingId,
    },
    /// Decides an answer under review; a later decision replaces an earlier one, and both are kept
    Decide(review::DecisionOptions),
}

pub(crate) async fn run(command: MarksCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        MarksCommand::Review { sitting } => review::list(sitting, client, output).await,
        MarksCommand::Decide(options) => review::decide(options, client, output).await,
        MarksCommand::Export {
            sitting,
            item,
            marker,
            moderate,
            count_late,
            out,
        } => {
            let request = ExportScripts {
                sitting,
                item,
                marker,
                moderate,
                count_late,
            };
            export(request, out.as_deref(), client, output).await
        }
        MarksCommand::Import {
            file,
            marker,
            moderate,
            overwrite,
        } => {
            let body = read(&file)?;
            let request = ImportMarks {
                marker,
                moderate,
                overwrite,
                body,
            };
            import(request, client, output).await
        }
        MarksCommand::Withdraw {
            sitting,
            item,
            marker,
            reason,
            file,
        } => {
            let (all, body) = (
                file.is_none(),
                file.as_deref().map(read).transpose()?.unwrap_or_default(),
            );
            let request = WithdrawMarks {
                sitting,
                item,
                marker,
                reason,
                all,
                body,
            };
            withdraw(request, client, output).await
        }
        MarksCommand::Status { sitting, count_late } => {
            let request = GetMarkingStatus {
                sitting,
                count_late,
                whole_test: false,
            };
            show_status(request, client, output).await
        }
        MarksCommand::Tolerance { sitting, item, marks } => {
            tolerate(sitting, item, marks, client, output).await
        }
    }
}

async fn show_status(request: GetMarkingStatus, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = output.spin("counting", client.call(request)).await?;
    output.show(&rows, |rows| status(rows))
}

async fn tolerate(
    sitting: SittingId,
    item: ItemNo,
    tolerance: String,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let body = SetTolerance { item, tolerance };
    let set = client.call(ChangeTolerance { sitting, body }).await?;
    output.show(&set, |set| {
        format!(
            "question {}: two markers may differ by {}",
            set.item, set.tolerance
        )
    })
}

async fn export(
    request: ExportScripts,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match out {
        Some(out) if table_file::is_wanted(out) => save_workbook(request, out, client, output).await,
        out => save(request, out, client, output).await,
    }
}

/// Reads a marker's file, and reduces it to the columns that are uploaded.
fn read(file: &Path) -> Result<Upload, Failure> {
    Ok(without_responses(&read_input(file)?)?.into())
}

/// Streams a download into the file `out`, or to stdout.
pub(crate) async fn save(
    request: impl Operation<Output = Download>,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut response = output.spin("asking", client.download(request)).await?;
    if let Some(path) = out
        && table_file::is_workbook(path)?
    {
        table_file::save(&mut response, Layout::Table, path).await?;
        output.note(&format!("it is in {}", path.display()));
        return Ok(());
    }
    let mut file = out.map(NewFile::create).transpose()?;
    while let Some(piece) = client::piece(&mut response).await? {
        match &mut file {
            Some(file) => file.write(&piece)?,
            None => output.data(&piece)?,
        }
    }
    if let (Some(file), Some(path)) = (file, out) {
        file.finish()?;
        output.note(&format!("it is in {}", path.display()));
    }
    Ok(())
}

/// Writes the answer scripts into a workbook for the marker, including the question if the centre provides it.
async fn save_workbook(
    request: ExportScripts,
    out: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (sitting, item) = (request.sitting, request.item);
    let mut response = output.spin("asking", client.download(request)).await?;
    let question = match client.call(GetMarkedQuestion { sitting, item }).await {
        Ok(question) => Some(question),
        Err(Failure::Refused(problem)) => {
            say(format_args!(
                "warning: the workbook lacks the question: {}",
                problem.detail
            ));
            None
        }
        Err(failure) => return Err(failure),
    };
    if question.as_ref().is_some_and(|question| question.has_pictures) {
        say(format_args!(
            "warning: the workbook lacks the question's pictures; give the marker a copy of them"
        ));
    }
    table_file::save(&mut response, Layout::Marker(question), out).await?;
    output.note(&format!("it is in {}", out.display()));
    Ok(())
}

async fn import(request: ImportMarks, client: &Client, output: &Output) -> Result<(), Failure> {
    let marker = request.marker.clone();
    let taken = output.spin("taking marks", client.call(request)).await?;
    for warning in &taken.warnings {
        say(format_args!("warning: {warning}"));
    }
    for SittingItem { sitting, item } in &taken.suspected_copies {
        say(format_args!(
            "to withdraw them: parikshactl marks withdraw {sitting} {item} --marker \"{marker}\" --file FILE --reason TEXT"
        ));
    }
    output.show(&taken, |taken| {
        format!(
            "{} taken, {} given before, {} without marks{}",
            counted(taken.taken, "mark", "marks"),
            taken.unchanged,
            counted(taken.empty, "line", "lines"),
            changes("these marks were replaced", &taken.changed)
        )
    })
}

async fn withdraw(request: WithdrawMarks, client: &Client, output: &Output) -> Result<(), Failure> {
    let item = request.item;
    let done = output.spin("withdrawing marks", client.call(request)).await?;
    output.show(&done, |done| {
        let moderations = match done.moderations {
            0 => String::new(),
            count => format!(
                ", and with them {} of moderators, whose responses no longer have two markers",
                counted(count, "mark", "marks")
            ),
        };
        format!(
            "question {item}: {} of {} withdrawn{moderations}{}\n\
             the exam's result follows at once",
            counted(done.withdrawn, "mark", "marks"),
            done.marker,
            changes("these earlier marks count again", &done.changed)
        )
    })
}

/// Formats the changed marks as extra lines under `heading`. Returns an empty string if there are none.
fn changes(heading: &str, changed: &[ChangedMark]) -> String {
    if changed.is_empty() {
        return String::new();
    }
    let line = |one: &ChangedMark| {
        format!(
            "  question {}, script {}: {} becomes {}",
            one.item, one.script, one.from, one.to
        )
    };
    let lines: Vec<String> = changed.iter().map(line).collect();
    format!("\n{heading}:\n{}", lines.join("\n"))
}

/// Rewrites a marker's file with only the columns that the centre needs, dropping the responses and any notes that the
/// marker added.
fn without_responses(file: &[u8]) -> Result<Vec<u8>, Failure> {
    let scripts = marks::read(file)
        .map_err(|errors| Failure::input("the file has errors; nothing was taken", errors))?;
    let mut slim = csv::Writer::from_writer(Vec::new());
    let failed = |error: csv::Error| Failure::Other(error.to_string());
    slim.write_record([
        "sitting", "item", "script", "marks", "line", "max", "marker", "revision",
    ])
    .map_err(failed)?;
    for script in scripts {
        let line = script.line.to_string();
        let origin = [script.max, script.marker, script.revision];
        slim.write_record(
            [script.sitting, script.item, script.script, script.marks, line]
                .iter()
                .chain(&origin),
        )
        .map_err(failed)?;
    }
    slim.into_inner()
        .map_err(|error| Failure::Other(error.to_string()))
}

fn status(rows: &[MarkingRow]) -> String {
    if rows.is_empty() {
        return "no question of this sitting is marked by hand".to_owned();
    }
    let header = [
        "question",
        "max",
        "tolerance",
        "responses",
        "not begun",
        "marked once",
        "agreed",
        "DIFFERING",
        "moderated",
        "outdated",
    ];
    let row = |row: &MarkingRow| {
        let counts = [
            row.scripts,
            row.new,
            row.once,
            row.agreed,
            row.differing,
            row.moderated,
            row.outdated,
        ];
        [row.item.to_string(), row.max.clone(), row.tolerance.clone()]
            .into_iter()
            .chain(counts.iter().map(ToString::to_string))
            .collect()
    };
    table(&header, rows.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_marks_leave_the_markers_file_with_the_line_each_stands_in() {
        let file = "\u{feff}Script,response,marks,item,sitting,remark\n\
            00000000000000ab,\"two\nlines\",3,2,1,good\n00000000000000ac,x,,2,1\n";
        let slim = String::from_utf8(without_responses(file.as_bytes()).unwrap()).unwrap();
        let expected = "sitting,item,script,marks,line,max,marker,revision\n\
            1,2,00000000000000ab,3,2,,,\n1,2,00000000000000ac,,4,,,\n";
        assert_eq!(slim, expected);
        let saved = without_responses(file.replace('\n', "\r\n").as_bytes()).unwrap();
        assert_eq!(String::from_utf8(saved).unwrap(), expected);
        assert!(matches!(
            without_responses(b"script,marks\n"),
            Err(Failure::Input { .. })
        ));
    }
}
