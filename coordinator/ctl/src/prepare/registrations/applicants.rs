//! `parikshactl candidate import`, which runs the steps of [`lists::application_file`] in a terminal.

use std::path::{Path, PathBuf};

use export::access_codes;
use import::mapping::ColumnMapping;
use lists::application_file::{ApplicationFile, Known, Options, Plan, Summary};
use ops_api::{Concerned, InputError};
use papers::plural::counted;
use serde::Serialize;

use super::{input, write_codes_file};
use crate::{
    client::Client,
    failure::Failure,
    outline,
    output::Output,
    prepare::{
        import_flags::ColumnFlags,
        unknown_values::{self, MeansFlags},
    },
    times,
};

#[derive(Debug, clap::Args)]
pub(crate) struct ExamFlags {
    /// The file is a list of applicants for this exam; may be given several times
    #[arg(long = "exam", value_name = "EXAM", value_delimiter = ',', required = true)]
    pub(super) exams: Vec<String>,
    #[command(flatten)]
    means: MeansFlags,
    /// Use a column for these exams only: "Subject=tet-2"; may be given several times
    #[arg(long, value_name = "HEADER=EXAMS")]
    only: Vec<ColumnMapping>,
    /// The district of applicants who have none in the file
    #[arg(long)]
    district: Option<String>,
    /// Take only the rows with this value: "Payment Status=Success". Give it again for another value or column; none is an empty cell
    #[arg(long = "where", value_name = "HEADER=VALUE")]
    conditions: Vec<ColumnMapping>,
    /// The file is a class list of up to 500 names, without application numbers. Names that the exam has already are left out
    #[arg(long, conflicts_with_all = ["only", "conditions"])]
    pub(super) names: bool,
}

/// The path of a list of applicants, and the options for reading it.
pub(super) struct List {
    pub(super) path: PathBuf,
    pub(super) options: Options,
}

/// The result of an import or its preview, as `--json` prints it.
#[derive(Serialize)]
struct Report<'a> {
    #[serde(flatten)]
    summary: &'a Summary,
    /// The number of people imported. It is 0 in a preview.
    imported: usize,
    codes_made: usize,
    codes_file: Option<&'a Path>,
    notes: &'a [String],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    skipped: &'a [InputError],
    concerned: Vec<Concerned>,
}

impl List {
    pub(super) fn new(path: PathBuf, columns: &ColumnFlags, flags: ExamFlags) -> Self {
        let options = Options {
            exams: flags.exams,
            columns: columns.mapping(),
            only: flags.only.into_iter().collect(),
            conditions: flags.conditions,
            district: flags.district,
            answers: flags.means.answers,
            replace_codes: false,
            today: times::today(),
        };
        Self { path, options }
    }

    pub(super) fn replacing_codes(mut self) -> Self {
        self.options.replace_codes = true;
        self
    }

    /// Reads the file, asks the user what its unrecognised values mean, and has the centre check it.
    pub(super) async fn check(self, client: &Client, output: &Output) -> Result<Checked, Failure> {
        let mut file = ApplicationFile::read(
            &input::read(&self.path)?,
            Known::fetch(client, &self.options.exams).await?,
            self.options,
        )?;
        loop {
            let open = [&file.questions[..], &file.doubts].concat();
            let answer = match unknown_values::ask(&open, &self.path, output) {
                Ok(answer) => answer,
                Err(_) if file.questions.is_empty() => break,
                Err(Failure::Input { message, mut errors }) => {
                    errors.extend(file.own_faults());
                    return Err(Failure::Input { message, errors });
                }
                Err(other) => return Err(other),
            };
            if let Err(invalid) = file.answer([answer]) {
                output.note(&invalid.0);
            }
        }
        file.notes.iter().for_each(|note| output.note(note));
        file.weak_codes.iter().for_each(|warning| output.warn(warning));
        let bar = output.bar(Some(file.rows() as u64), "checking registrations");
        let plan = file.check(client, &|done, all| advance(&bar, done, all)).await?;
        bar.finish_and_clear();
        for warning in warnings(&plan) {
            output.warn(&warning);
        }
        Ok(Checked {
            path: self.path,
            plan,
        })
    }
}

/// A list of applicants that the centre has checked, with the plan for importing it.
pub(super) struct Checked {
    path: PathBuf,
    plan: Plan,
}

impl Checked {
    pub(super) fn preview(self, output: &Output) -> Result<(), Failure> {
        if self.plan.errors.is_empty() || !self.plan.is_empty() {
            let needed = self.plan.summary.codes_needed;
            show(
                &self.report(),
                &format!(
                    "nothing was imported; an import would make {}",
                    counted(needed, "access code", "access codes")
                ),
                output,
            )?;
        }
        if self.plan.errors.is_empty() {
            Ok(())
        } else {
            Err(self.refusal("an import would take nothing"))
        }
    }

    pub(super) fn has_errors(&self) -> bool {
        !self.plan.errors.is_empty()
    }

    /// Returns the failure for a file with errors. Its exit code distinguishes a malformed file from lines that the
    /// centre refuses.
    pub(super) fn refusal(self, outcome: &str) -> Failure {
        let unknown = self
            .plan
            .doubts()
            .iter()
            .filter(|doubt| !doubt.is_about_spelling());
        let (message, errors) = (
            format!("{} has errors; {outcome}", self.path.display()),
            unknown
                .map(unknown_values::advice)
                .chain(self.plan.faults.clone())
                .collect(),
        );
        if self.plan.is_malformed {
            Failure::Input { message, errors }
        } else {
            Failure::LinesRefused { message, errors }
        }
    }

    /// Imports the valid rows, after writing any new access codes to the file `codes`.
    pub(super) async fn import(
        mut self,
        codes: Option<&Path>,
        client: &Client,
        output: &Output,
    ) -> Result<(), Failure> {
        if self.plan.is_empty() && self.has_errors() {
            return Err(self.refusal("nothing was imported"));
        }
        let codes_made = self.plan.summary.codes_needed;
        // Check the codes file before `prepare` reserves candidate numbers, because those are never released.
        let codes_file = new_codes_file(codes, codes_made)?;
        self.plan.prepare(client).await?;
        if let Some(path) = codes_file {
            write_codes_file(
                path,
                || access_codes::applicants_csv(&self.plan),
                || access_codes::applicants_workbook(&self.plan),
            )?;
        }
        let bar = output.bar(Some(self.plan.summary.people as u64), "sending registrations");
        let concerned = self
            .plan
            .import(client, &|done, all| advance(&bar, done, all))
            .await
            .inspect_err(|_| {
                let codes =
                    codes_file.map(|path| format!(" with another --codes, and keep {} too", path.display()));
                output.note(&format!(
                    "the import broke off; import the same file again{}",
                    codes.unwrap_or_default()
                ));
            })?;
        bar.finish_and_clear();
        output.list(
            &format!(
                "{} left out:",
                counted(self.plan.errors.len(), "line was", "lines were")
            ),
            &self.plan.errors,
        );
        let imported = self.plan.summary.people;
        let codes = codes_file.map(|path| {
            format!(
                "; {} made: see {}",
                counted(codes_made, "access code was", "access codes were"),
                path.display()
            )
        });
        let report = Report {
            imported,
            codes_made,
            codes_file,
            concerned,
            ..self.report()
        };
        show(
            &report,
            &format!(
                "{} imported{}",
                counted(imported, "candidate", "candidates"),
                codes.unwrap_or_default()
            ),
            output,
        )
    }

    fn report(&self) -> Report<'_> {
        let (summary, notes, skipped) = (&self.plan.summary, self.plan.notes(), &self.plan.errors[..]);
        Report {
            summary,
            imported: 0,
            codes_made: 0,
            codes_file: None,
            notes,
            warnings: warnings(&self.plan),
            skipped,
            concerned: Vec::new(),
        }
    }
}

/// Returns warnings about doubtful values that the import accepts, each with the flags that would resolve it.
fn warnings(plan: &Plan) -> Vec<String> {
    let statuses = plan.statuses().iter().map(|status| {
        let mut conditions = status.conditions();
        if conditions.is_empty() {
            conditions.push(format!("{}=VALUE", status.header));
        }
        let flags: Vec<String> = conditions.iter().map(|one| unknown_values::flag("--where", one)).collect();
        format!("{}; to take only rows with a good value, add {}. Somebody who is registered already stays so until `candidate remove`", status.warning, flags.join(" "))
    });
    let spellings = plan.doubts().iter().filter(|doubt| doubt.is_about_spelling());
    let all = statuses.chain(spellings.map(|doubt| unknown_values::advice(doubt).problem));
    all.chain(plan.warnings().iter().cloned()).collect()
}

/// Returns the file for new access codes, if any are needed. Refuses a file that exists.
pub(super) fn new_codes_file(path: Option<&Path>, codes_needed: usize) -> Result<Option<&Path>, Failure> {
    match path {
        _ if codes_needed == 0 => Ok(None),
        None => Err(Failure::Usage(format!(
            "{} an access code: say with --codes OUT.csv where to write them",
            counted(codes_needed, "candidate needs", "candidates need")
        ))),
        Some(path) if path.exists() => Err(Failure::Usage(format!(
            "{} exists{}",
            path.display(),
            super::CODES_KEPT
        ))),
        Some(path) => Ok(Some(path)),
    }
}

fn advance(bar: &indicatif::ProgressBar, done: usize, all: usize) {
    bar.set_length(all as u64);
    bar.set_position(done as u64);
}

fn show(report: &Report<'_>, heading: &str, output: &Output) -> Result<(), Failure> {
    let words = report.summary.outline();
    output.show(report, |_| {
        let mut lines = vec![heading.to_owned()];
        lines.extend(outline::lines(&words));
        lines.extend(report.concerned.iter().map(|one| {
            format!(
                "{} ({}), sitting {}: {}",
                one.candidate, one.name, one.sitting, one.what
            )
        }));
        lines.join("\n")
    })?;
    outline::warn_script(&words, output);
    Ok(())
}
