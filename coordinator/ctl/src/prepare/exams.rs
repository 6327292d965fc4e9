//! `parikshactl exam`: create an exam, show its progress, allot its seats and export its lists.

mod arguments;
mod releases;
mod resit_seats;
mod view;

use std::path::Path;

use export::workbook::Layout;
use ops_api::prepare::{
    allotment::{AllotJointly, Allotment, JointDraw, PreviewJointAllotment, Unseat, UnseatCandidates},
    exams::{
        CreateExam, ExamChange, ExamStep, ExportExam, GetExam, ListExams, ListSebFiles, NewExam, UpdateExam,
    },
};
use ops_api::publish::results::GetResultProgress;
use papers::plural::counted;

pub(crate) use self::arguments::ExamCommand;
use self::arguments::{AllotOptions, Among, ExportOptions, SebOptions};
use crate::{
    client::{self, Client},
    close::closings::{self, ClosingCommand},
    failure::Failure,
    files::NewFile,
    output::Output,
    prepare::sittings::venues::VenueOptions,
    publish::{publications, results},
    table_file,
};

pub(crate) async fn run(command: ExamCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ExamCommand::Create {
            name,
            title,
            board,
            report_before,
        } => {
            let body = NewExam {
                name,
                title,
                board,
                report_before_minutes: report_before,
            };
            let exam = client.call(CreateExam { body }).await?;
            output.show(&exam, |exam| view::list(std::slice::from_ref(exam)))?;
            output.note(&format!("next: {}", view::next_step(&exam)));
            Ok(())
        }
        ExamCommand::Set {
            name,
            title,
            board,
            report_before,
            lock,
        } => {
            let body = ExamChange {
                title,
                board,
                report_before_minutes: report_before,
                needs_lock: lock,
            };
            output.show(
                &output
                    .spin("counting", client.call(UpdateExam { exam: name, body }))
                    .await?,
                |detail| view::detail(detail, &[]),
            )
        }
        ExamCommand::List => output.show(&client.call(ListExams { recent: false }).await?, |rows| {
            view::list(rows)
        }),
        ExamCommand::Show { name } => show(name, client, output).await,
        ExamCommand::Schedule(options) => releases::run(options, client, output).await,
        ExamCommand::Seb(options) => seb_files(options, client, output).await,
        ExamCommand::Allot(options) => allot(options, client, output).await,
        ExamCommand::Unseat { name, among } => unseat(name, among, client, output).await,
        ExamCommand::Export(options) => export(options, client, output).await,
        ExamCommand::Closing(ClosingCommand::TakeBack { name, folder })
            if publications::folder::is_set(&folder) =>
        {
            publications::take_back(&name, &folder, client, output).await
        }
        ExamCommand::Closing(command) => closings::run(command, client, output).await,
        ExamCommand::Result(command) => results::run(command, client, output).await,
        ExamCommand::Publication(command) => publications::run(command, client, output).await,
    }
}

async fn show(exam: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let detail = output
        .spin("counting", client.call(GetExam { exam: exam.clone() }))
        .await?;
    let mut blockers = Vec::new();
    // Some roles may read an exam but not its result. On a refusal, just omit the list of what blocks publication.
    if detail.exam.step == ExamStep::Closed
        && !output.is_json()
        && let Ok(progress) = output
            .spin("computing the result", client.call(GetResultProgress { exam }))
            .await
    {
        blockers = progress.blockers;
    }
    output.show(&detail, |detail| view::detail(detail, &blockers))
}

async fn seb_files(options: SebOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let SebOptions {
        name,
        out,
        district,
        screen_reader,
    } = options;
    let within = district.as_ref().map_or_default(|name| format!(" in {name}"));
    let files = client
        .call(ListSebFiles {
            exam: name,
            district,
            screen_reader,
        })
        .await?;
    if files.is_empty() {
        return Err(Failure::Other(format!(
            "no exam server{within} has this exam yet; plan a sitting{within}, and let the exam servers join"
        )));
    }
    std::fs::create_dir_all(&out).map_err(|error| Failure::file(&out, &error))?;
    for one in &files {
        let path = out.join(Path::new(&one.name).file_name().unwrap_or_default());
        let mut file = NewFile::create(&path)?;
        file.write(one.text.as_bytes())?;
        file.finish()?;
    }
    output.show(&files, |files| view::seb_files(files))?;
    output.note(if screen_reader {
        "exam servers take these files only from candidates with the need `reader`"
    } else {
        "NVDA and JAWS do not work with these files; --screen-reader writes theirs"
    });
    output.note(&format!(
        "the files are in {}; give the passwords to staff only",
        out.display()
    ));
    Ok(())
}

async fn allot(mut options: AllotOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    options.venue = VenueOptions {
        venue: options.venue,
        venues_file: options.venues_file.take(),
    }
    .names()?;
    if let Some(resit) = options.resit {
        return resit_seats::run(options, resit, client, output).await;
    }
    let all = output.spin("drawing seats", draw(&options, client)).await?;
    match all.as_slice() {
        [only] => output.show(only, view::allotment)?,
        _ => output.show(&all, |all| {
            let each = all
                .iter()
                .map(|one| format!("exam {}\n{}", one.exam, view::allotment(one)));
            each.collect::<Vec<_>>().join("\n\n")
        })?,
    }
    if let Some(first) = all.first() {
        view::warn_of_seed(options.seed, first, output);
    }
    for one in &all {
        crate::outline::warn_script(&ops_api::outline::preparation::seats(one), output);
        if !one.unseated.is_empty() {
            output.warn(&format!("not everybody has a seat in {}; mend the reasons and draw again, which seats only the others", one.exam));
        }
    }
    if !options.venue.is_empty() && all.iter().any(|one| !one.unseated.is_empty()) {
        output.note("the draw kept to the exam centres that you named; name more with --venue");
    }
    let names = options.names.join(" ");
    if let Some(first) = all.first().filter(|_| options.dry_run) {
        let venues = if options.venue.is_empty() {
            ""
        } else {
            ", with the same exam centres"
        };
        output.note(&format!(
            "this was a dry run. To draw the lot: parikshactl exam allot {names} --spare {}%{venues}",
            first.spare_percent
        ));
    }
    if let Some(others) = all
        .iter()
        .map(|one| one.left_out.join(" "))
        .find(|others| !others.is_empty())
    {
        output.note(&format!("on the same day, seats are also needed in {others}. One draw for all can seat more people: parikshactl exam allot {names} {others}"));
    }
    Ok(())
}

/// Allots the seats at random, or previews the allotment.
async fn draw(options: &AllotOptions, client: &Client) -> Result<Vec<Allotment>, Failure> {
    let body = JointDraw {
        exams: options.names.clone(),
        venues: options.venue.clone(),
        seed: options.seed,
        spare_percent: options.spare,
    };
    if options.dry_run {
        client.call(PreviewJointAllotment { body }).await
    } else {
        client.call(AllotJointly { body }).await
    }
}

async fn unseat(
    exam: String,
    Among { district, venue }: Among,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if district.is_none() && venue.is_none() && !output.agreed(&format!("Take back every seat of {exam}?")) {
        return Err(Failure::Other("no seat was taken back".to_owned()));
    }
    let request = UnseatCandidates {
        exam,
        body: Unseat { district, venue },
    };
    let done = output.spin("taking seats back", client.call(request)).await?;
    output.show(&done, |done| {
        format!("{} taken back", counted(done.unseated, "seat was", "seats were"))
    })?;
    if done.outdated_cards.count > 0 {
        output.warn(&format!(
            "the admit cards of {} have the old seat; make them again after the next draw",
            done.outdated_cards
        ));
    }
    Ok(())
}

async fn export(options: ExportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let ExportOptions {
        name,
        out,
        list,
        among: Among { district, venue },
    } = options;
    let request = ExportExam {
        exam: name,
        list: Some(list),
        district,
        venue,
        workbook: false,
    };
    output
        .spin("writing the list", download(request, &out, client))
        .await?;
    output.show(&serde_json::json!({ "file": out.to_string_lossy() }), |_| {
        format!("the list is in {}", out.display())
    })
}

/// Downloads a CSV list to `path`, converting it to a workbook if the path ends in `.xlsx`.
pub(crate) async fn download(
    request: impl ops_api::Operation,
    path: &Path,
    client: &Client,
) -> Result<(), Failure> {
    if table_file::is_workbook(path)? {
        return table_file::save(&mut client.download(request).await?, Layout::Table, path).await;
    }
    if is_codes_file(path) {
        return Err(Failure::Usage(format!(
            "{} holds access codes, which would be lost; name another file",
            path.display()
        )));
    }
    let mut file = NewFile::create(path)?;
    let mut response = client.download(request).await?;
    while let Some(piece) = client::piece(&mut response).await? {
        file.write(&piece)?;
    }
    file.finish()
}

/// Returns whether `path` is a CSV file of access codes. It must not be overwritten, because the codes exist nowhere
/// else.
fn is_codes_file(path: &Path) -> bool {
    let header = path
        .is_file()
        .then(|| csv::Reader::from_path(path).ok()?.byte_headers().ok().cloned());
    header
        .flatten()
        .is_some_and(|header| header.iter().any(|name| name == b"access_code"))
}
