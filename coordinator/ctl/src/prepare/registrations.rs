//! `parikshactl candidate import|cards`, and the older `parikshactl roster`. Files are parsed and access codes are
//! generated locally, and the rows are sent to the centre in chunks.

mod applicants;
mod arguments;
mod cards;
mod check;
mod class_list;
pub(crate) mod correction;
mod input;
mod past;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use export::access_codes;
use import::{
    roster::{
        RosterRow,
        difference::{Change, Difference, FieldChange},
    },
    template,
};
use lists::roster_file::{self, Registrations, RosterFile};
use ops_api::{
    Concerned, InputError, NamesCorrected, Operation, PastSitting, RosterChunk, RosterTaken,
    by_batch::roster::{ImportRoster, PreviewRoster},
    machines::districts::ListDistricts,
};
use papers::plural::counted;
use protocol::{ids::SittingId, limits::ROSTER_PAGE_MAX, wording::and_more};

pub(crate) use self::arguments::{ListCommand, RosterCommand};
use self::{
    applicants::{ExamFlags, List},
    arguments::Import,
    past::Stage,
};
use super::{import_flags::ColumnFlags, sittings};
use crate::{client::Client, failure::Failure, files, output::Output, table_file, times};

/// At most this many changes are printed as text. `--json` prints all of them.
const CHANGES_SHOWN_MAX: usize = 50;

/// The rest of the error message "PATH exists" for a file of access codes.
const CODES_KEPT: &str = "; it may hold codes that are in use, so it is not overwritten: name another file";

/// The result of a roster's import, as `--json` prints it.
#[derive(serde::Serialize)]
struct ImportReport {
    imported: u64,
    codes_made: usize,
    /// The number of candidates who keep their existing access code. Those codes are in the file that an earlier import
    /// wrote.
    codes_kept: usize,
    codes_file: Option<PathBuf>,
    skipped: Vec<InputError>,
    #[serde(flatten)]
    difference: Difference,
    concerned: Vec<Concerned>,
    /// The past sittings of renamed candidates, except those whose results were corrected.
    past: Vec<PastSitting>,
    corrected_results: BTreeMap<SittingId, NamesCorrected>,
    /// The first row's access code, which `candidate correct` also copies to the candidate's exam registrations.
    #[serde(skip)]
    first_code: Option<String>,
}

/// The result of a roster's preview, as `--json` prints it.
#[derive(serde::Serialize)]
struct PreviewReport {
    #[serde(flatten)]
    difference: Difference,
    concerned: Vec<Concerned>,
    past: Vec<PastSitting>,
}

struct ImportOptions {
    /// The error message for a roster with errors.
    refusal: String,
    /// The last words of the advice "finish it by importing CODES, then … again": the roster's path, or a description
    /// of the command.
    repeat: String,
    partial: bool,
    codes: Option<PathBuf>,
    replace_codes: bool,
    correct_results: Vec<SittingId>,
}

pub(crate) async fn run(command: RosterCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        RosterCommand::Template => output.data(format!("{}\n", template::ROSTER).as_bytes()),
        RosterCommand::Preview { file, columns } => preview(&file, &columns, client, output).await,
        RosterCommand::Import {
            flags,
            correct_results,
        } => import_roster(*flags, correct_results, client, output).await,
    }
}

pub(crate) async fn run_on_list(
    command: ListCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        ListCommand::Import { flags, exams } => import_applicants(*flags, *exams, client, output).await,
        ListCommand::Cards(options) => cards::run(*options, client, output).await,
    }
}

async fn import_applicants(
    flags: Import,
    exams: ExamFlags,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let has_only_names = exams.names;
    let list = List::new(flags.file, &flags.columns, exams);
    if has_only_names {
        return if flags.partial || flags.replace_codes {
            Err(Failure::Usage(
                "--names takes a whole list and replaces no code; leave out --partial and --replace-codes"
                    .into(),
            ))
        } else if flags.dry_run {
            class_list::preview(list, client, output).await
        } else {
            class_list::import(list, flags.codes.as_deref(), client, output).await
        };
    }
    let list = if flags.replace_codes {
        list.replacing_codes()
    } else {
        list
    };
    let checked = list.check(client, output).await?;
    if flags.dry_run {
        return checked.preview(output);
    }
    if checked.has_errors() && !flags.partial {
        return Err(checked.refusal("nothing was imported"));
    }
    checked.import(flags.codes.as_deref(), client, output).await
}

async fn import_roster(
    flags: Import,
    correct_results: Vec<SittingId>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let Import {
        file,
        columns,
        dry_run,
        partial,
        codes,
        replace_codes,
    } = flags;
    if dry_run {
        return preview(&file, &columns, client, output).await;
    }
    let options = ImportOptions {
        refusal: format!("{} has errors; nothing was imported", file.display()),
        repeat: file.display().to_string(),
        partial,
        codes,
        replace_codes,
        correct_results,
    };
    let roster = read(&file, &columns, client, output).await?;
    let done = import(roster, &options, client, output).await?;
    show(&done, output)?;
    let stage = if replace_codes {
        Stage::ImportedWithNewCodes
    } else {
        Stage::Imported
    };
    past::warn(&done.past, stage, output);
    sittings::warnings::of_shared_seats(client, output).await;
    Ok(())
}

fn show(done: &ImportReport, output: &Output) -> Result<(), Failure> {
    output.list(
        &format!(
            "{} left out:",
            counted(done.skipped.len(), "line was", "lines were")
        ),
        &done.skipped,
    );
    output.show(done, |done| {
        let codes = done.codes_file.as_ref().map_or(String::new(), |path| {
            let made = format!(
                "; {} made: see {}",
                counted(done.codes_made, "access code was", "access codes were"),
                path.display()
            );
            let kept = match done.codes_kept {
                0 => String::new(),
                kept => format!(
                    ". The other {kept} keep their codes, which are in the codes file of an earlier import"
                ),
            };
            made + &kept
        });
        let changes = described(&done.difference, &done.concerned);
        let corrected = done
            .corrected_results
            .iter()
            .map(|(sitting, names)| past::described(*sitting, names));
        let lines = [
            format!(
                "{} imported{codes}",
                counted(done.imported, "candidate", "candidates")
            ),
            changes,
        ];
        lines.into_iter().chain(corrected).collect::<Vec<_>>().join("\n")
    })
}

async fn preview(
    file: &Path,
    columns: &ColumnFlags,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut read = read(file, columns, client, output).await?;
    let findings = check::run(&mut read, client, output).await?;
    let refusal = format!("{} has errors; an import would take nothing", file.display());
    if read.rows.is_empty() && !findings.errors.is_empty() {
        return Err(check::failure(findings, refusal));
    }
    let difference = read.difference();
    let rows: Vec<&RosterRow> = read
        .rows
        .iter()
        .filter(|row| read.known.has(row.number))
        .collect();
    let RosterTaken { concerned, past, .. } =
        send(|body| PreviewRoster { body }, &rows, &read.known, client, output).await?;
    let previewed = PreviewReport {
        difference,
        concerned,
        past,
    };
    output.show(&previewed, |previewed| {
        described(&previewed.difference, &previewed.concerned)
    })?;
    past::warn(&previewed.past, Stage::Preview, output);
    check::warn_of_removed(&findings, output);
    if findings.errors.is_empty() {
        return Ok(());
    }
    Err(check::failure(findings, refusal))
}

fn described(difference: &Difference, concerned: &[Concerned]) -> String {
    let (only_codes, changed): (Vec<&Change>, Vec<&Change>) = difference
        .changed
        .iter()
        .partition(|change| change.is_only_access_code());
    let mut lines = vec![format!(
        "{} new, {} changed, {} unchanged; {} as they are",
        difference.new.len(),
        changed.len(),
        difference.unchanged + only_codes.len() as u64,
        counted(
            difference.not_in_file,
            "registered candidate is not in the file and stays",
            "registered candidates are not in the file and stay"
        )
    )];
    for change in changed.iter().take(CHANGES_SHOWN_MAX) {
        let fields: Vec<String> = change.fields.iter().map(FieldChange::describe).collect();
        lines.push(format!(
            "{} (line {}): {}",
            change.number,
            change.line,
            fields.join(", ")
        ));
    }
    if changed.len() > CHANGES_SHOWN_MAX {
        let more = changed.len() - CHANGES_SHOWN_MAX;
        lines.push(format!("{} changed (--json lists all)", and_more(more)));
    }
    if !only_codes.is_empty() {
        lines.push(format!(
            "{} get the access code of the file, and nothing else",
            only_codes.len()
        ));
    }
    if !concerned.is_empty() {
        let people: BTreeSet<u32> = concerned.iter().map(|one| one.candidate).collect();
        lines.push(format!("{} of them while an exam is open:", people.len()));
    }
    let who = |one: &Concerned| {
        format!(
            "{} ({}), sitting {}: {}",
            one.candidate, one.name, one.sitting, one.what
        )
    };
    lines.extend(concerned.iter().map(who));
    lines.join("\n")
}

async fn read(
    file: &Path,
    columns: &ColumnFlags,
    client: &Client,
    output: &Output,
) -> Result<RosterFile, Failure> {
    let bytes = input::read(file)?;
    let districts = client.call(ListDistricts {}).await?;
    let (today, mapping) = (times::today(), columns.mapping());
    let numbers = async { Ok(import::roster::numbers(&bytes, &today, &mapping)) };
    let known = Registrations::fetch(|request| client.call(request), numbers).await?;
    let file = RosterFile::read_mapped(&bytes, districts, known, &today, &mapping);
    for (note, columns) in [
        ("not read, because no exam needs it", &file.ignored_columns),
        ("read, though these columns are hidden", &file.hidden_columns),
        (
            "these mediums name no language, so their candidates get none",
            &file.unknown_mediums,
        ),
    ] {
        if !columns.is_empty() {
            output.note(&format!("{note}: {}", columns.join(", ")));
        }
    }
    file.weak_codes.iter().for_each(|warning| output.warn(warning));
    Ok(file)
}

async fn import(
    mut roster: RosterFile,
    options: &ImportOptions,
    client: &Client,
    output: &Output,
) -> Result<ImportReport, Failure> {
    past::check(&options.correct_results, client).await?;
    let findings = check::run(&mut roster, client, output).await?;
    let difference = roster.difference();
    let RosterFile {
        mut rows,
        districts,
        known,
        ..
    } = roster;
    if rows.is_empty() || (!findings.errors.is_empty() && !options.partial) {
        return Err(check::failure(findings, options.refusal.clone()));
    }
    check::warn_of_removed(&findings, output);
    let made = make_codes(&mut rows, options, &known)?;
    let codes_file = options.codes.clone().filter(|_| !made.is_empty());
    if let Some(path) = &codes_file {
        write_codes_file(
            path,
            || access_codes::csv(&rows, &districts),
            || access_codes::workbook(&rows, &districts),
        )?;
    }
    let renamed = if options.correct_results.is_empty() {
        Vec::new()
    } else {
        roster_file::name_corrections(&rows, &known.candidates)
    };
    // Correct the results first. If the import is interrupted, the retry needs the roster to still have the former
    // names.
    let corrected = past::correct(&options.correct_results, &renamed, client).await;
    if let (Err(_), Some(path)) = (&corrected, &codes_file) {
        // Delete the codes file, because none of its codes is in use and it would block the retry.
        let _ = std::fs::remove_file(path);
    }
    let corrected_results = corrected?;
    let all: Vec<&RosterRow> = rows.iter().collect();
    let sent = send(|body| ImportRoster { body }, &all, &known, client, output).await;
    let mut taken = sent.inspect_err(|_| {
        if let Some(path) = &codes_file {
            output.note(&format!(
                "the import broke off; finish it by importing {}, then {} again",
                path.display(),
                options.repeat
            ));
        }
    })?;
    taken
        .past
        .retain(|past| !corrected_results.contains_key(&past.sitting));
    Ok(ImportReport {
        imported: taken.imported,
        codes_made: made.len(),
        codes_kept: rows.iter().filter(|row| row.access_code.is_none()).count(),
        codes_file,
        skipped: findings.errors,
        difference,
        concerned: taken.concerned,
        past: taken.past,
        corrected_results,
        first_code: rows.first().and_then(|row| row.access_code.clone()),
    })
}

/// Generates an access code for each candidate who needs one, and returns those candidates' numbers.
fn make_codes(
    rows: &mut [RosterRow],
    options: &ImportOptions,
    known: &Registrations,
) -> Result<BTreeSet<u32>, Failure> {
    let made = access_codes::assign(rows, |number| options.replace_codes || !known.has(number));
    if !made.is_empty() && options.codes.is_none() {
        return Err(Failure::Usage(format!(
            "{} an access code: say with --codes OUT.csv where to write them",
            counted(made.len(), "candidate needs", "candidates need")
        )));
    }
    Ok(made)
}

/// Writes the file of access codes, which must not exist yet.
fn write_codes_file(
    path: &Path,
    csv: impl FnOnce() -> Result<Vec<u8>, export::Error>,
    workbook: impl FnOnce() -> Result<Vec<u8>, export::Error>,
) -> Result<(), Failure> {
    if table_file::is_wanted(path) {
        return table_file::create(path, &workbook()?);
    }
    files::check_name(path)?;
    files::create_new(path, &csv()?, CODES_KEPT)
}

/// Sends rows in chunks, and returns the merged results: how many were imported, and whose exams that affects.
async fn send<O: Operation<Output = RosterTaken>>(
    request: impl Fn(RosterChunk) -> O,
    rows: &[&RosterRow],
    known: &Registrations,
    client: &Client,
    output: &Output,
) -> Result<RosterTaken, Failure> {
    let progress = output.bar(Some(rows.len() as u64), "sending candidates");
    let mut all = RosterTaken::default();
    for chunk in rows.chunks(ROSTER_PAGE_MAX) {
        let taken = client.call(request(known.chunk(chunk.iter().copied()))).await?;
        all.add(taken);
        progress.inc(chunk.len() as u64);
    }
    progress.finish_and_clear();
    Ok(all)
}
