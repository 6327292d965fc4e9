//! `parikshactl candidate correct` treats its flags as a file of one row, so that a correction follows the same rules
//! as an import. The correction is applied to the roster, to the candidate's exams, or to both.

mod registration;

use std::path::PathBuf;

use clap::ArgGroup;
use lists::roster_file::{Registrations, RosterFile};
use ops_api::{
    PastSitting,
    by_batch::roster::ListCandidates,
    machines::districts::ListDistricts,
    prepare::{
        candidates::{CandidateRecord, GetCandidate},
        registrations::{CorrectRegistration, Corrected},
    },
};
use protocol::ids::{CandidateId, SittingId};

use super::{ImportOptions, ImportReport, import, past};
use crate::{client::Client, failure::Failure, output::Output, prepare::sittings, times};

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("change").required(true).multiple(true)))]
pub(crate) struct Correction {
    /// The number on the admit card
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
    /// The batch; "" for none
    #[arg(long, group = "change", hide = true)]
    batch: Option<String>,
    /// Extra time, from 0 to 60
    #[arg(long, group = "change", value_name = "MINUTES")]
    extra_minutes_per_hour: Option<String>,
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
    #[arg(long = "venue", value_name = "NAME", group = "change")]
    centre: Option<String>,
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
    /// Also corrects the name and roll number in the results of these past sittings
    #[arg(long, value_name = "SITTINGS", value_delimiter = ',', hide = true)]
    correct_results: Vec<SittingId>,
}

/// The result of a correction of the roster and, where that applies, of the candidate's exams.
#[derive(serde::Serialize)]
struct Report {
    #[serde(flatten)]
    roster: ImportReport,
    #[serde(skip_serializing_if = "Option::is_none")]
    exams: Option<Corrected>,
}

type Fields<'a> = Vec<(&'static str, &'a str)>;

pub(crate) async fn run(correction: Correction, client: &Client, output: &Output) -> Result<(), Failure> {
    let number = correction.candidate;
    let record = match client
        .call(GetCandidate {
            candidate: number,
            sitting: None,
        })
        .await
    {
        // On a refusal, go on to correct the roster, whose refusal is more informative. An older centre has no exams
        // anyway.
        Err(Failure::Refused(_)) if correction.exam.is_none() => None,
        answer => Some(answer?),
    };
    let in_exams = record
        .as_ref()
        .is_some_and(|record| record.registrations.iter().any(|one| one.removed.is_none()));
    let in_roster =
        |record: &CandidateRecord| record.in_roster && (record.candidate.removed.is_none() || !in_exams);
    let for_roster = !(correction.shared_fields().is_empty() && correction.place_fields().is_empty())
        || correction.batch.is_some()
        || correction.new_code.is_some();
    if let Some(record) =
        record.filter(|record| correction.exam.is_some() || !in_roster(record) || (in_exams && !for_roster))
    {
        return registration::run(&correction, &record, client, output).await;
    }
    if let Some((column, _)) = correction.exam_fields().first().filter(|_| !in_exams) {
        return Err(Failure::Usage(format!(
            "--{} is about an exam, and candidate {number} is in none",
            column.replace('_', "-")
        )));
    }
    let fields = [correction.shared_fields(), correction.exam_fields()].concat();
    let request = if in_exams && (!fields.is_empty() || correction.new_code.is_some()) {
        Some(registration::checked(&correction, &fields, client).await?)
    } else {
        None
    };
    correct_roster(&correction, request, client, output).await?;
    if in_exams && !correction.place_fields().is_empty() {
        output.note("their exams keep their own roll number, district, seat, medium and electives; add --exam to correct those");
    }
    Ok(())
}

/// Corrects the roster entry, and then sends `request`, if any, to correct the candidate's exams. Both get the same new
/// access code.
async fn correct_roster(
    correction: &Correction,
    request: Option<CorrectRegistration>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let number = correction.candidate;
    let options = ImportOptions {
        refusal: format!("candidate {number} was not changed"),
        repeat: "this command without --new-code".to_owned(),
        partial: false,
        replace_codes: correction.new_code.is_some(),
        codes: correction.new_code.clone(),
        correct_results: correction.correct_results.clone(),
    };
    let mut done = Report {
        roster: import(correction.to_roster(client).await?, &options, client, output).await?,
        exams: None,
    };
    if let Some(mut request) = request {
        request.body.access_code.clone_from(&done.roster.first_code);
        let corrected = client.call(request).await;
        done.exams = Some(corrected.inspect_err(|_| {
            output.note("the roster was corrected, but not their exams; repeat the command");
        })?);
    }
    output.show(&done, |done| describe(number, done))?;
    done.exams
        .iter()
        .for_each(|corrected| registration::warn(corrected, output));
    warn_of_past(number, &done.roster, output);
    if [
        &correction.centre,
        &correction.hall,
        &correction.seat,
        &correction.batch,
    ]
    .iter()
    .any(|flag| flag.is_some())
    {
        sittings::warnings::of_shared_seats(client, output).await;
    }
    Ok(())
}

fn warn_of_past(number: CandidateId, done: &ImportReport, output: &Output) {
    for PastSitting {
        sitting, keeps_names, ..
    } in &done.past
    {
        output.warn(&if *keeps_names {
            format!(
                "the results of sitting {sitting} keep the former name and roll number. To correct them: \
                 parikshactl result correct-name {sitting} {number} --name NAME"
            )
        } else {
            format!("the results of sitting {sitting} change too")
        });
    }
}

fn given<'a, const N: usize>(flags: [(&'static str, &'a Option<String>); N]) -> Fields<'a> {
    flags
        .into_iter()
        .filter_map(|(column, cell)| Some((column, cell.as_deref()?)))
        .collect()
}

impl Correction {
    /// Returns the fields given on the command line that have one value across the roster and all exams.
    fn shared_fields(&self) -> Fields<'_> {
        given([
            ("name", &self.name),
            ("extra_minutes_per_hour", &self.extra_minutes_per_hour),
            ("needs", &self.needs),
        ])
    }

    /// Returns the fields given on the command line that the roster and each exam store separately.
    fn place_fields(&self) -> Fields<'_> {
        given([
            ("roll", &self.roll),
            ("district", &self.district),
            ("medium", &self.medium),
            ("electives", &self.electives),
            ("centre", &self.centre),
            ("hall", &self.hall),
            ("seat", &self.seat),
        ])
    }

    /// Returns the fields given on the command line that only exam registrations have.
    fn exam_fields(&self) -> Fields<'_> {
        given([
            ("sitting", &self.sitting),
            ("category", &self.category),
            ("disability", &self.disability),
            ("gender", &self.gender),
            ("date_of_birth", &self.date_of_birth),
            ("mothers_name", &self.mothers_name),
        ])
    }

    async fn to_roster(&self, client: &Client) -> Result<RosterFile, Failure> {
        let number = self.candidate.0;
        let after = Some(number.saturating_sub(1));
        let mut page = client
            .call(ListCandidates {
                after,
                needs: true,
                seats: true,
            })
            .await?;
        page.candidates.retain(|entry| entry.number == number);
        if page.candidates.is_empty() {
            return Err(Failure::LinesRefused {
                message: format!(
                    "candidate {number} was removed or never registered; parikshactl candidate show {number} says which"
                ),
                errors: Vec::new(),
            });
        }
        let mut known = Registrations::default();
        known.add(page);
        let table = self.to_csv().map_err(|error| Failure::Other(error.to_string()))?;
        let districts = client.call(ListDistricts {}).await?;
        let mut roster = RosterFile::read(&table, districts, known, &times::today());
        for row in &mut roster.rows {
            row.line = 0;
        }
        roster.errors = roster.errors.into_iter().map(registration::flagged).collect();
        Ok(roster)
    }

    fn to_csv(&self) -> csv::Result<Vec<u8>> {
        let number = Some(self.candidate.to_string());
        let fields = [
            given([("number", &number), ("batch", &self.batch)]),
            self.shared_fields(),
            self.place_fields(),
        ]
        .concat();
        let (header, row): (Vec<&str>, Vec<&str>) = fields.into_iter().unzip();
        let mut table = csv::Writer::from_writer(Vec::new());
        table.write_record(header)?;
        table.write_record(row)?;
        table.into_inner().map_err(|error| error.into_error().into())
    }
}

fn describe(number: CandidateId, Report { roster: done, exams }: &Report) -> String {
    let fields = done.difference.changed.iter().flat_map(|change| &change.fields);
    let mut lines: Vec<String> = fields.map(super::FieldChange::describe).collect();
    lines.extend(
        done.codes_file
            .iter()
            .map(|path| format!("the new access code is in {}", path.display())),
    );
    lines.extend(
        done.concerned
            .iter()
            .map(|one| format!("sitting {}: {}", one.sitting, one.what)),
    );
    lines.extend(
        done.corrected_results
            .iter()
            .map(|(sitting, names)| past::described(*sitting, names)),
    );
    lines.extend(exams.iter().flat_map(registration::lines));
    listed(number, &lines)
}

fn listed(number: CandidateId, lines: &[String]) -> String {
    if lines.is_empty() {
        return format!("candidate {number} is registered so already");
    }
    format!("candidate {number}:\n  {}", lines.join("\n  "))
}
