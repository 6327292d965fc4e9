//! `parikshactl exam exception` lists the answers that do not count in a closed exam. It can also make them count, or
//! change candidates' details.

use ops_api::close::closings::{
    Admit, AdmitException, Arrivals, EditionRow, ListArrivals, NewDetails, NewException, PreviewException,
};
use serde::Serialize;

use super::{
    arguments::{AddOptions, ExceptionCommand},
    outcome, signing, view,
};
use crate::{
    access::approver::Approver, client::Client, failure::Failure, files::read_input, output::Output,
};

/// The result of `exam exception list`, as `--json` prints it.
#[derive(Serialize)]
struct Listed {
    editions: Vec<EditionRow>,
    arrivals: Arrivals,
}

pub(super) async fn run(command: ExceptionCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ExceptionCommand::List { name } => list(&name, client, output).await,
        ExceptionCommand::Add(options) => add(&options, client, output).await,
    }
}

async fn list(exam: &str, client: &Client, output: &Output) -> Result<(), Failure> {
    let request = ListArrivals {
        exam: exam.to_owned(),
    };
    let listed = Listed {
        editions: signing::list(exam, client).await?,
        arrivals: output.spin("reading the logs", client.call(request)).await?,
    };
    output.show(&listed, |Listed { editions, arrivals }| {
        if editions.is_empty() {
            return format!("exam {exam} is open, so nothing needs an exception. To close it: parikshactl exam close {exam}");
        }
        format!("{}\n{}", view::editions(editions), view::arrivals(exam, arrivals))
    })
}

async fn add(options: &AddOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = &options.exam;
    super::check_folder(options.out.as_deref())?;
    let mut body = NewException {
        also: options.also.iter().cloned().collect(),
        admit: admit(options)?,
        reason: options.reason.clone(),
    };
    let request = PreviewException {
        exam: exam.clone(),
        body: body.clone(),
    };
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let Some(preview) = approver.review(request, "Admit this exception?").await? else {
        return Ok(());
    };
    crate::prepare::namesakes::offer(&preview.other_exams, &mut body.also, output);
    let request = AdmitException {
        exam: exam.clone(),
        body,
    };
    let approval = approver.approve(request);
    outcome::sign(exam, (approval, preview), options.out.as_deref(), client, output).await
}

/// Builds the change that the exception makes to the closed exam. clap ensures that exactly one flag of the group
/// `admit` is given.
fn admit(options: &AddOptions) -> Result<Admit, Failure> {
    Ok(if let Some(district) = &options.logs {
        Admit::Logs(district.clone())
    } else if let Some(file) = &options.file {
        let refused = |errors| Failure::Input {
            message: "the file has errors; nothing was asked for".to_owned(),
            errors,
        };
        Admit::Details(
            lists::details_file::read_mapped(&read_input(file)?, &options.columns.mapping())
                .map_err(refused)?,
        )
    } else if let Some(candidate) = options.candidate {
        Admit::Details(vec![NewDetails {
            candidate,
            name: options.name.clone(),
            roll: options.roll.clone(),
            category: options.category.clone(),
            disability: options.disability,
            gender: options.gender.clone(),
            date_of_birth: options.date_of_birth.clone(),
            mothers_name: options.mothers_name.clone(),
            medium: options.medium.clone(),
        }])
    } else if options.attempts.is_empty() {
        Admit::LateAnswers(options.late_answers.iter().copied().collect())
    } else {
        Admit::Attempts(options.attempts.iter().copied().collect())
    })
}
