//! `parikshactl candidate debar` and `candidate debarred`: the list of people who are barred from the board's exams.

use std::path::PathBuf;

use clap::{ArgGroup, Args, Subcommand};
use ops_api::{
    Decided, Operation, Upload,
    prepare::debarments::{
        ChangeDebarments, Debarment, DebarmentChange, DebarmentList, DebarmentPreview, ExportDebarments,
        ImportDebarments, Lifting, ListDebarments, PreviewDebarment, PreviewDebarmentFile,
    },
};
use protocol::{ids::CandidateId, wording::and_more};

use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    files::read_input,
    output::{Output, printable, table},
    prepare::{exams::download, import_flags::ColumnFlags, release::summary},
};

const HEADER: [&str; 8] = [
    "entry",
    "number",
    "application",
    "name",
    "born",
    "mother",
    "debarred",
    "reason",
];

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("whom").required(true).multiple(true)))]
pub(crate) struct DebarOptions {
    /// The number on the admit card
    #[arg(group = "whom")]
    candidate: Option<CandidateId>,
    /// Their application number
    #[arg(long, group = "whom", value_name = "NUMBER")]
    application: Option<String>,
    /// The name of somebody who was never registered here
    #[arg(long, group = "whom")]
    name: Option<String>,
    /// Their date of birth, such as 1980-01-31
    #[arg(long, value_name = "DATE")]
    date_of_birth: Option<String>,
    /// The last day of the debarment, such as 2032-01-01 [default: for life]
    #[arg(long, value_name = "DATE")]
    until: Option<String>,
    /// Why. It stays in the audit log, so write no name
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    approval: ApprovalFlags,
}

#[derive(Debug, Args)]
pub(crate) struct ApprovalFlags {
    /// Only show whom it would concern
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum DebarredCommand {
    /// Lists the debarred, the newest first
    List {
        /// Only entries with these words, such as asha patil, 100502 or entry 12
        text: Vec<String>,
    },
    /// Debars everybody in a CSV file or a workbook; takes two officers
    ///
    /// The columns are number, application, name, date of birth, mother's name, until and reason. A row needs one of the first three.
    /// Entries that the file lacks stay.
    Import {
        /// The file
        file: PathBuf,
        /// The last day for everybody, if the file has none [default: for life]
        #[arg(long, value_name = "DATE")]
        until: Option<String>,
        /// The reason for the rows that have none
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
        #[command(flatten)]
        columns: ColumnFlags,
        #[command(flatten)]
        approval: ApprovalFlags,
    },
    /// Writes the whole list of the debarred
    Export {
        /// The file to write: CSV, or a workbook if it ends in .xlsx
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Lifts debarments, and deletes their entries; takes two officers
    #[command(group(ArgGroup::new("which").required(true).multiple(true)))]
    Lift {
        /// The numbers on the admit cards
        #[arg(group = "which")]
        candidates: Vec<CandidateId>,
        /// These entries, as `candidate debarred list` numbers them
        #[arg(long, group = "which", value_name = "NUMBERS", value_delimiter = ',')]
        entry: Vec<u32>,
        /// All entries whose last day has passed
        #[arg(long, group = "which")]
        ended: bool,
        /// Why. It stays in the audit log, so write no name
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[command(flatten)]
        approval: ApprovalFlags,
    },
}

pub(crate) async fn debar(options: DebarOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let body = DebarmentChange::Add(Debarment {
        number: options.candidate,
        application: options.application.unwrap_or_default(),
        name: options.name.unwrap_or_default(),
        date_of_birth: options.date_of_birth.unwrap_or_default(),
        mothers_name: String::new(),
        until: options.until.unwrap_or_default(),
        reason: options.reason,
    });
    let preview = PreviewDebarment { body: body.clone() };
    options
        .approval
        .approve(preview, ChangeDebarments { body }, client, output)
        .await
}

pub(crate) async fn run(command: DebarredCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        DebarredCommand::List { text } => {
            let text = (!text.is_empty()).then(|| text.join(" "));
            output.show(
                &client
                    .call(ListDebarments {
                        text,
                        skip: None,
                        limit: None,
                    })
                    .await?,
                list,
            )
        }
        DebarredCommand::Import {
            file,
            until,
            reason,
            columns,
            approval,
        } => {
            let act = ImportDebarments {
                columns: Some(columns.mapping().to_string()).filter(|text| !text.is_empty()),
                until,
                reason,
                body: Upload(read_input(&file)?.into()),
            };
            approval
                .approve(PreviewDebarmentFile::from(&act), act, client, output)
                .await
        }
        DebarredCommand::Export { out } => {
            download(ExportDebarments {}, &out, client).await?;
            output.show(&serde_json::json!({ "file": out.to_string_lossy() }), |_| {
                format!("the list is in {}", out.display())
            })
        }
        DebarredCommand::Lift {
            candidates,
            entry,
            ended,
            reason,
            approval,
        } => {
            let body = DebarmentChange::Lift(Lifting {
                candidates: candidates.into_iter().collect(),
                entries: entry.into_iter().collect(),
                ended,
                reason,
            });
            let preview = PreviewDebarment { body: body.clone() };
            approval
                .approve(preview, ChangeDebarments { body }, client, output)
                .await
        }
    }
}

impl ApprovalFlags {
    async fn approve(
        self,
        preview: impl Operation<Output = DebarmentPreview>,
        act: impl Operation<Output = Decided>,
        client: &Client,
        output: &Output,
    ) -> Result<(), Failure> {
        let approver = Approver::new(client, output).dry_run(self.dry_run);
        let Some(preview) = approver.review(preview, "Approve this?").await? else {
            return Ok(());
        };
        let (decided, preview) = (approver.approve(act).await?, Some(preview));
        output.show(&Approved { decided, preview }, |one| summary(&one.decided))
    }
}

fn list(found: &DebarmentList) -> String {
    if found.total == 0 {
        return "no debarment was found".to_owned();
    }
    let rows = found.rows.iter().map(|row| {
        let ended = if row.has_ended { " (ended)" } else { "" };
        [vec![format!("{}{ended}", row.entry)], cells(&row.person)].concat()
    });
    let table = table(&HEADER, rows);
    match found.total.saturating_sub(found.rows.len()) {
        0 => table,
        more => format!("{table}\n{}; add a name, or export the list", and_more(more)),
    }
}

fn cells(one: &Debarment) -> Vec<String> {
    let number = one.number.map_or_default(|id| id.to_string());
    [
        &number,
        &one.application,
        &one.name,
        &one.date_of_birth,
        &one.mothers_name,
        &one.term(),
        &one.reason,
    ]
    .map(|text| printable(text))
    .into()
}
