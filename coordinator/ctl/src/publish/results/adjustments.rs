//! `parikshactl exam annul|award|revoke`: orders that annul attempts, award marks, or revoke such an order. These
//! commands give the first officer's approval.

use std::path::{Path, PathBuf};

use clap::ArgGroup;
use lists::numbers_file::OrderFile;
use ops_api::{
    InputError,
    publish::results::{
        GiveAdjustment, NewAdjustment, NewAnnulment, NewAward, NewEffect, Points, PreviewAdjustment,
    },
};
use protocol::ids::{CandidateId, SittingId};

use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    files::read_input,
    output::{Output, printable},
    prepare::{import_flags::ColumnFlags, release::summary},
};

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("whom").required(true).multiple(true)))]
pub(crate) struct AnnulOptions {
    /// The exam's name, as `exam list` shows it
    exam: String,
    /// The numbers on their admit cards
    #[arg(group = "whom", value_name = "CANDIDATE", value_delimiter = ',')]
    candidates: Vec<CandidateId>,
    /// The sitting's number. Its reserve papers are annulled with it, and its resits are not
    #[arg(long, value_name = "NUMBER")]
    sitting: SittingId,
    /// Everybody who had a seat at this exam centre at any time during the sitting
    #[arg(long, group = "whom", value_name = "NAME", conflicts_with_all = ["candidates", "file"])]
    venue: Option<String>,
    /// The exam centre's district, if several have one of that name
    #[arg(long, value_name = "NAME", requires = "venue")]
    district: Option<String>,
    /// Only this hall of the exam centre
    #[arg(long, value_name = "NAME", requires = "venue")]
    hall: Option<String>,
    /// CSV or a workbook with the column number or application; or one candidate number on each line
    #[arg(long, group = "whom", value_name = "FILE")]
    file: Option<PathBuf>,
    #[command(flatten)]
    columns: ColumnFlags,
    #[command(flatten)]
    approval: ApprovalOptions,
}

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("whom").required(true).multiple(true)))]
pub(crate) struct AwardOptions {
    /// The exam's name, as `exam list` shows it
    exam: String,
    /// The numbers on their admit cards
    #[arg(
        group = "whom",
        value_name = "CANDIDATE",
        value_delimiter = ',',
        requires = "marks"
    )]
    candidates: Vec<CandidateId>,
    /// CSV or a workbook with the column number or application, and perhaps marks; or one candidate number on each line
    #[arg(long, group = "whom", value_name = "FILE")]
    file: Option<PathBuf>,
    /// What each of them gets, such as 1 or 0.5 [default: the file's column marks]
    #[arg(long, value_name = "NUMBER", allow_negative_numbers = true)]
    marks: Option<Points>,
    #[command(flatten)]
    columns: ColumnFlags,
    #[command(flatten)]
    approval: ApprovalOptions,
}

#[derive(Debug, clap::Args)]
pub(crate) struct RevokeOptions {
    /// The exam's name, as `exam list` shows it
    exam: String,
    /// The order's number, as `exam orders` shows it
    order: u32,
    #[command(flatten)]
    approval: ApprovalOptions,
}

#[derive(Debug, clap::Args)]
struct ApprovalOptions {
    /// Why. Each of the candidates may read it, and so may the auditor
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Only show whom it would concern
    #[arg(long)]
    dry_run: bool,
}

pub(super) async fn annul(options: AnnulOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = options.exam;
    let mut new = NewAnnulment {
        sitting: options.sitting,
        district: options.district,
        venue: options.venue,
        hall: options.hall,
        candidates: options.candidates.into_iter().collect(),
        applications: [].into(),
    };
    if let Some(path) = &options.file {
        let parse = |bytes: &[u8]| OrderFile::read(bytes, &options.columns.mapping());
        let numbers = read_file(path, parse, &exam, (client, output)).await?.numbers();
        new.candidates.extend(numbers.candidates);
        new.applications.extend(numbers.applications);
    }
    give(exam, NewEffect::Annul(new), options.approval, (client, output)).await
}

pub(super) async fn award(options: AwardOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = options.exam;
    let mut new = NewAward {
        marks: options.marks,
        candidates: options.candidates.into_iter().map(|id| (id, None)).collect(),
        ..NewAward::default()
    };
    if let Some(path) = &options.file {
        let parse = |bytes: &[u8]| OrderFile::with_marks(bytes, &options.columns.mapping());
        read_file(path, parse, &exam, (client, output))
            .await?
            .add_to(&mut new);
    }
    give(exam, NewEffect::Award(new), options.approval, (client, output)).await
}

pub(super) async fn revoke(options: RevokeOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    give(
        options.exam,
        NewEffect::Revoke(options.order),
        options.approval,
        (client, output),
    )
    .await
}

/// Reads the file that lists an order's candidates, and warns about rows that may name the wrong person.
pub(super) async fn read_file(
    path: &Path,
    parse: impl FnOnce(&[u8]) -> Result<OrderFile, Vec<InputError>>,
    exam: &str,
    (client, output): (&Client, &Output),
) -> Result<OrderFile, Failure> {
    let file = parse(&read_input(path)?).map_err(|errors| Failure::Input {
        message: "the file has errors; nothing was asked for".to_owned(),
        errors,
    })?;
    for doubt in file.doubts::<Failure>(exam, client).await? {
        output.warn(&printable(&format!("line {}: {}", doubt.line, doubt.problem)));
    }
    Ok(file)
}

async fn give(
    exam: String,
    effect: NewEffect,
    options: ApprovalOptions,
    (client, output): (&Client, &Output),
) -> Result<(), Failure> {
    let body = NewAdjustment {
        effect,
        reason: options.reason,
    };
    let request = PreviewAdjustment {
        exam: exam.clone(),
        body: body.clone(),
    };
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let Some(preview) = approver.review(request, "Approve this order?").await? else {
        return Ok(());
    };
    let (decided, preview) = (
        approver.approve(GiveAdjustment { exam, body }).await?,
        Some(preview),
    );
    output.show(&Approved { decided, preview }, |one| summary(&one.decided))
}
