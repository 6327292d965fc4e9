//! `parikshactl candidate correct` treats its flags as a file of one row, so that a correction follows the same rules
//! as an import.

use std::path::{Path, PathBuf};

use clap::ArgGroup;
use export::access_codes;
use lists::application_file::{self, Code, Known};
use ops_api::{
    InputError,
    access::accounts::GetCaller,
    machines::districts::ListDistricts,
    prepare::{
        candidates::{CandidateRecord, GetCandidate},
        exams::ListExams,
        registrations::{self, CorrectRegistration, Corrected},
        slips::RenewSlip,
    },
    programmes::people::ListedChange,
};
use protocol::{ids::CandidateId, roster::access_code};

use super::write_codes_file;
use crate::{client::Client, failure::Failure, output::Output};

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("change").required(true).multiple(true)))]
pub(crate) struct Correction {
    /// The number on the admit card or slip
    candidate: CandidateId,
    /// Only their registration in this exam [default: all their exams that are not over]
    #[arg(long)]
    exam: Option<String>,
    /// The name from now on
    #[arg(long, group = "change")]
    name: Option<String>,
    /// The board's own number for them, from the column `roll`; "" for none
    #[arg(long, group = "change")]
    roll: Option<String>,
    /// The district's name. Somebody who sits an exam moves when it is over
    #[arg(long, group = "change")]
    district: Option<String>,
    /// Extra time, from 0 to 60
    #[arg(long, group = "change", value_name = "MINUTES")]
    extra_minutes_per_hour: Option<String>,
    /// Extra time in tests: minutes (20), a share (25%), or "" for none
    #[arg(
        long,
        group = "change",
        value_name = "TIME",
        conflicts_with = "extra_minutes_per_hour"
    )]
    extra_time: Option<String>,
    /// Their trainer in a programme; "" for none
    #[arg(long, group = "change", value_name = "NAME")]
    trainer: Option<String>,
    /// Their batch in a programme; "" for none
    #[arg(long, group = "change")]
    batch: Option<String>,
    /// All their needs, with commas: scribe, letters, contrast, reader; or none
    #[arg(long, group = "change")]
    needs: Option<String>,
    /// The language that their questions open in, such as ur or Urdu; "" for none
    #[arg(long, group = "change")]
    medium: Option<String>,
    /// All their electives, with commas. An exam that they have begun keeps the old ones
    #[arg(long, group = "change")]
    electives: Option<String>,
    /// The exam centre where they sit; "" for none
    #[arg(long, value_name = "NAME", group = "change")]
    venue: Option<String>,
    /// The room in it; "" for none
    #[arg(long, group = "change")]
    hall: Option<String>,
    /// The seat there, such as D7; "" for none
    #[arg(long, group = "change")]
    seat: Option<String>,
    /// Their sitting, by number, or with --exam by title; "" for none of their own
    #[arg(long, group = "change")]
    sitting: Option<String>,
    /// Their category, in the board's words; "" for none
    #[arg(long, group = "change")]
    category: Option<String>,
    /// Yes gives at least 20 extra minutes an hour, and no takes those back
    #[arg(long, group = "change", value_name = "yes|no")]
    disability: Option<String>,
    /// Their gender; "" for none
    #[arg(long, group = "change")]
    gender: Option<String>,
    /// Such as 31/01/1980 or 1980-01-31; "" for none
    #[arg(long, group = "change", value_name = "DATE")]
    date_of_birth: Option<String>,
    /// Their mother's name; "" for none
    #[arg(long, group = "change", value_name = "NAME")]
    mothers_name: Option<String>,
    /// Makes a new access code and writes it to this new file; the printed code stops working
    #[arg(long, group = "change", value_name = "OUT.csv")]
    new_code: Option<PathBuf>,
}

pub(crate) async fn run(correction: Correction, client: &Client, output: &Output) -> Result<(), Failure> {
    let candidate = correction.candidate;
    let mut request = checked(&correction, client).await?;
    let mut slip = None;
    if let Some(path) = &correction.new_code {
        let record = client
            .call(GetCandidate {
                candidate,
                sitting: None,
            })
            .await?;
        if record.person.is_some() {
            slip = Some((path, record));
        } else {
            let code = access_code(rand::random());
            write_code(path, &record, correction.name.as_deref(), &code)?;
            request.body.access_code = Some(code);
        }
    }
    if let Some((path, record)) = slip {
        renew_slip(path, &record, correction.name.as_deref(), client).await?;
    }
    let done = client.call(request).await?;
    output.show(&done, |done| describe(&correction, done))?;
    done.warnings.iter().for_each(|warning| output.warn(warning));
    if done.outdates_card {
        output.warn("their admit card is no longer right; make it again");
    }
    Ok(())
}

impl Correction {
    /// Returns the fields that the command line gives, each with the name of its column.
    fn fields(&self) -> Vec<(&'static str, &str)> {
        let flags = [
            ("name", &self.name),
            ("extra_minutes_per_hour", &self.extra_minutes_per_hour),
            ("needs", &self.needs),
            ("roll", &self.roll),
            ("district", &self.district),
            ("medium", &self.medium),
            ("electives", &self.electives),
            ("venue", &self.venue),
            ("hall", &self.hall),
            ("seat", &self.seat),
            ("sitting", &self.sitting),
            ("category", &self.category),
            ("disability", &self.disability),
            ("gender", &self.gender),
            ("date_of_birth", &self.date_of_birth),
            ("mothers_name", &self.mothers_name),
        ];
        flags
            .into_iter()
            .filter_map(|(column, cell)| Some((column, cell.as_deref()?)))
            .collect()
    }
}

/// Has the centre derive a new code, so that the person's slips show it too.
async fn renew_slip(
    path: &Path,
    record: &CandidateRecord,
    new_name: Option<&str>,
    client: &Client,
) -> Result<(), Failure> {
    if path.exists() {
        return Err(Failure::Usage(format!(
            "{} exists; name a new file",
            path.display()
        )));
    }
    let candidate = record.candidate.number;
    let code = client.call(RenewSlip { candidate }).await?.ok_or_else(|| {
        Failure::Other(format!(
            "candidate {candidate} has no slip yet; they get one with their first test"
        ))
    })?;
    write_code(path, record, new_name, &code.0)
}

/// Writes an access code to `path`. The board's codes cannot be shown again, so save one before sending it.
fn write_code(
    path: &Path,
    record: &CandidateRecord,
    new_name: Option<&str>,
    made: &str,
) -> Result<(), Failure> {
    let number = record.candidate.number;
    let application = record
        .registrations
        .iter()
        .rev()
        .map(|one| one.application.as_str())
        .find(|text| !text.is_empty());
    let name = new_name.unwrap_or(&record.candidate.name);
    let code = Code {
        number,
        application: application.unwrap_or_default(),
        name,
        access_code: made,
    };
    write_codes_file(
        path,
        || access_codes::applicants_csv_of([code]),
        || access_codes::applicants_workbook_of([code]),
    )
}

/// Fetches what the flags' values are looked up in. An examiner reads no meanings, and a trainer no exams.
async fn known(correction: &Correction, client: &Client) -> Result<Known, Failure> {
    let is_plain = |(column, _): &(&str, &str)| ["name", "roll", "extra_minutes_per_hour"].contains(column);
    if correction.fields().iter().all(is_plain) {
        return Ok(Known::default());
    }
    if !client.call(GetCaller {}).await?.profile.roles.is_empty() {
        return Known::fetch(client, correction.exam.as_slice()).await;
    }
    let mut known = Known {
        districts: client.call(ListDistricts {}).await?,
        ..Known::default()
    };
    if correction.sitting.is_some() {
        known.exams = client.call(ListExams { recent: false }).await?;
    }
    Ok(known)
}

/// Builds the request for `correction`, and validates it with a dry run at the centre.
async fn checked(correction: &Correction, client: &Client) -> Result<CorrectRegistration, Failure> {
    let (candidate, exam) = (correction.candidate, correction.exam.clone());
    let patch = application_file::patch_of(
        &correction.fields(),
        &known(correction, client).await?,
        exam.as_deref().filter(|_| correction.sitting.is_some()),
    )
    .map_err(|errors| Failure::Input {
        message: format!("candidate {candidate} was not changed"),
        errors: errors.into_iter().map(flagged).collect(),
    })?;
    let body = registrations::Correction {
        exam,
        access_code: None,
        patch,
        listed: ListedChange {
            trainer: correction.trainer.clone(),
            batch: correction.batch.clone(),
            extra_time: correction.extra_time.clone(),
        },
        dry_run: false,
    };
    let trial = registrations::Correction {
        dry_run: true,
        ..body.clone()
    };
    client
        .call(CorrectRegistration {
            candidate,
            body: trial,
        })
        .await?;
    Ok(CorrectRegistration { candidate, body })
}

/// Rewrites an error to name the flag instead of a line and column, because the user typed flags.
fn flagged(mut error: InputError) -> InputError {
    error.line = 0;
    if !error.column.is_empty() {
        error.problem = format!("--{}: {}", error.column.replace('_', "-"), error.problem);
    }
    error
}

fn describe(correction: &Correction, done: &Corrected) -> String {
    let mut lines = Vec::new();
    for (exam, changes) in &done.changes {
        let each = changes.iter().map(|one| [&one.field, &one.old, &one.new]);
        let text = crate::outline::line(&ops_api::outline::people::changes(each));
        lines.extend(text.lines().map(|line| format!("{exam}: {line}")));
    }
    lines.extend(
        done.concerned
            .iter()
            .map(|one| format!("sitting {}: {}", one.sitting, one.what)),
    );
    let file = correction.new_code.as_ref();
    lines.extend(file.map(|path| format!("the new access code is in {}", path.display())));
    let number = correction.candidate;
    if lines.is_empty() {
        return format!("candidate {number} is registered so already");
    }
    format!("candidate {number}:\n  {}", lines.join("\n  "))
}
