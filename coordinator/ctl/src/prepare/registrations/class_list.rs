//! `parikshactl candidate import --names` registers a class list, as the console does for a small test, and writes the
//! access codes to a file.

use std::path::Path;

use export::access_codes;
use lists::{
    application_file::{Code, Known},
    names_file::NamesFile,
};
use ops_api::prepare::{
    exams::ExamRow,
    slips::{ListSlips, RegisterNames},
};
use papers::plural::counted;
use serde::Serialize;

use super::{
    applicants::{List, new_codes_file},
    input, write_codes_file,
};
use crate::{client::Client, failure::Failure, output::Output};

/// The result of an import or its preview, as `--json` prints it.
#[derive(Default, Serialize)]
struct Report<'a> {
    /// The number of people on the list who were not yet in the exam.
    new: usize,
    unchanged: usize,
    /// The number of people imported. It is 0 in a preview.
    imported: usize,
    codes_file: Option<&'a Path>,
    warnings: Vec<String>,
}

pub(super) async fn preview(list: List, client: &Client, output: &Output) -> Result<(), Failure> {
    let (.., report) = read(&list, client, output).await?;
    output.show(&report, |report| {
        format!(
            "nothing was imported; an import would add {}",
            counted(report.new, "candidate", "candidates")
        )
    })
}

pub(super) async fn import(
    list: List,
    codes: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let (exam, file, mut report) = read(&list, client, output).await?;
    // Write the file even if nobody is new. A class list's access codes can be fetched again, so repeating an
    // interrupted import still produces the file.
    report.codes_file = new_codes_file(codes, report.new)?.or(codes.filter(|path| !path.exists()));
    if report.new > 0 {
        report.imported = client
            .call(RegisterNames {
                exam: exam.clone(),
                body: file.people,
            })
            .await?
            .len();
    }
    if let Some(path) = report.codes_file {
        let slips = client.call(ListSlips::new(exam)).await?;
        let codes = || {
            slips.iter().filter_map(|slip| {
                Some(Code {
                    number: slip.number,
                    application: "",
                    name: &slip.name,
                    access_code: &slip.access_code.as_ref()?.0,
                })
            })
        };
        write_codes_file(
            path,
            || access_codes::applicants_csv_of(codes()),
            || access_codes::applicants_workbook_of(codes()),
        )?;
    }
    output.show(&report, |report| {
        let codes = report
            .codes_file
            .map(|path| format!("; the numbers and access codes are in {}", path.display()));
        format!(
            "{} imported{}",
            counted(report.imported, "candidate", "candidates"),
            codes.unwrap_or_default()
        )
    })
}

/// Reads the list and warns about doubtful entries. Returns the exam's name, the people who are not yet registered, and
/// the report.
async fn read<'a>(
    list: &List,
    client: &Client,
    output: &Output,
) -> Result<(String, NamesFile, Report<'a>), Failure> {
    let [name] = &list.options.exams[..] else {
        return Err(Failure::Usage(
            "a class list is for one exam; give --exam once".into(),
        ));
    };
    let known = Known::fetch::<Failure, _>(client, &list.options.exams).await?;
    let ExamRow { name, electives, .. } = known.exam(name)?;
    let mut file = NamesFile::read_with(&input::read(&list.path)?, &known, &list.options, electives)
        .map_err(|errors| {
            let message = format!("{} has errors; nothing was imported", list.path.display());
            Failure::Input { message, errors }
        })?;
    let slips = client.call(ListSlips::new(name.clone())).await?;
    let registered: Vec<String> = file
        .remove_registered(&slips)
        .iter()
        .map(|slip| slip.name.clone())
        .collect();
    let mut report = Report {
        new: file.people.len(),
        unchanged: registered.len(),
        ..Report::default()
    };
    if !file.skipped.is_empty() {
        output.note(&format!("not read: {}", file.skipped.join(", ")));
    }
    for (what, names) in [
        (
            "already in the exam, and not added again unless a roll number tells them apart",
            &registered,
        ),
        ("several people have the same name", &file.namesakes),
        ("left out, because it stands below the list", &file.footer),
        ("taken, though perhaps a heading or a signature", &file.doubted),
    ] {
        report
            .warnings
            .extend((!names.is_empty()).then(|| format!("{what}: {}", names.join(", "))));
    }
    report.warnings.iter().for_each(|warning| output.warn(warning));
    Ok((name.clone(), file, report))
}
