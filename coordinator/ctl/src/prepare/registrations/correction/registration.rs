//! Applies `candidate correct` to a candidate's registrations in exams.

use std::{collections::BTreeMap, path::Path};

use export::access_codes;
use lists::application_file::{self, Code, Known};
use ops_api::{
    InputError, NameCorrection,
    prepare::{
        candidates::CandidateRecord,
        registrations::{self, CorrectRegistration, Corrected},
    },
};
use protocol::roster::access_code;

use super::Correction;
use crate::{
    client::Client,
    failure::Failure,
    output::Output,
    prepare::registrations::{applicants::described, past, write_codes_file},
};

/// Corrects a candidate's registrations, leaving the roster unchanged.
pub(super) async fn run(
    correction: &Correction,
    record: &CandidateRecord,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let number = correction.candidate;
    if correction.batch.is_some() {
        return Err(Failure::Usage(
            "an exam has no batches; move them with --sitting".to_owned(),
        ));
    }
    past::check(&correction.correct_results, client).await?;
    let fields = [
        correction.shared_fields(),
        correction.place_fields(),
        correction.exam_fields(),
    ]
    .concat();
    let mut request = checked(correction, &fields, client).await?;
    if let Some(path) = &correction.new_code {
        let made = new_code(path, record, request.body.patch.name.as_deref())?;
        request.body.access_code = Some(made);
    }
    let (name, roll) = (request.body.patch.name.clone(), request.body.patch.roll.clone());
    let done = client.call(request).await?;
    let corrected_results = if name.is_some() || roll.is_some() {
        past::correct(
            &correction.correct_results,
            &[NameCorrection {
                candidate: number,
                name,
                roll,
                was: None,
            }],
            client,
        )
        .await?
    } else {
        BTreeMap::new()
    };
    output.show(&done, |done| {
        let mut lines = lines(done);
        lines.extend(
            correction
                .new_code
                .iter()
                .map(|path| format!("the new access code is in {}", path.display())),
        );
        lines.extend(
            corrected_results
                .iter()
                .map(|(sitting, names)| past::described(*sitting, names)),
        );
        super::listed(number, &lines)
    })?;
    warn(&done, output);
    Ok(())
}

/// Generates an access code and writes it to `path`, so that it is saved before anything is sent.
fn new_code(path: &Path, record: &CandidateRecord, new_name: Option<&str>) -> Result<String, Failure> {
    let number = record.candidate.number;
    let made = access_code(rand::random());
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
        access_code: &made,
    };
    write_codes_file(
        path,
        || access_codes::applicants_csv_of([code]),
        || access_codes::applicants_workbook_of([code]),
    )?;
    Ok(made)
}

/// Builds the request that sets `fields`, and validates it with a dry run at the centre.
pub(super) async fn checked(
    correction: &Correction,
    fields: &[(&str, &str)],
    client: &Client,
) -> Result<CorrectRegistration, Failure> {
    let (candidate, exam) = (correction.candidate, correction.exam.clone());
    let patch = application_file::patch_of(
        fields,
        &Known::fetch(client, exam.as_slice()).await?,
        exam.as_deref(),
    )
    .map_err(|errors| Failure::Input {
        message: format!("candidate {candidate} was not changed"),
        errors: errors.into_iter().map(flagged).collect(),
    })?;
    let body = registrations::Correction {
        exam,
        access_code: None,
        patch,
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
pub(super) fn flagged(mut error: InputError) -> InputError {
    error.line = 0;
    if !error.column.is_empty() {
        error.problem = format!("--{}: {}", error.column.replace('_', "-"), error.problem);
    }
    error
}

pub(super) fn lines(done: &Corrected) -> Vec<String> {
    let changes = done.changes.iter().flat_map(|(exam, changes)| {
        changes
            .iter()
            .map(move |change| format!("{exam}: {}", described(change)))
    });
    changes
        .chain(
            done.concerned
                .iter()
                .map(|one| format!("sitting {}: {}", one.sitting, one.what)),
        )
        .collect()
}

pub(super) fn warn(done: &Corrected, output: &Output) {
    done.warnings.iter().for_each(|warning| output.warn(warning));
    if done.outdates_card {
        output.warn("their admit card is no longer right; make it again");
    }
}
