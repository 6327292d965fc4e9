//! `parikshactl paper`: import, template and list. Releases are in [`super::release`], and key corrections in [`crate::mark::keys`].

mod arguments;
mod collect;
mod draw;
mod dry_run;
pub(crate) mod input;
mod sealed;
mod template;
pub(crate) mod test_banks;

use ops_api::{
    PaperImported, PaperRow,
    prepare::{
        paper_file,
        papers::{ImportPaper, ListPapers},
    },
};
use papers::plural::counted;

use arguments::KeyCommand;
pub(crate) use arguments::PaperCommand;

use super::release;
use crate::{
    client::Client,
    failure::Failure,
    files,
    mark::keys,
    output::{Output, table},
};

/// Runs a `paper` command that needs no centre. Returns `None` for any other.
pub(crate) fn run_offline(command: &PaperCommand, output: &Output) -> Option<Result<(), Failure>> {
    match command {
        PaperCommand::Template { format, out } => Some(template::run(*format, out.as_deref(), output)),
        PaperCommand::Import {
            files,
            title,
            partial,
            format,
            flags,
            keep_order,
            penalty,
            dry_run: true,
            ..
        } => {
            let options = dry_run::ImportOptions {
                flags,
                title,
                partial: *partial,
                keep_order: *keep_order,
                penalty: *penalty,
            };
            Some(input::read_all(files, *format).and_then(|input| dry_run::run(&input, &options, output)))
        }
        PaperCommand::Collect {
            folder,
            tags,
            out,
            partial,
            flags,
        } => Some(collect::run(folder, tags, flags, *partial, out, output)),
        PaperCommand::Proof { .. } => sealed::proof_of_file(&proof_options(command)?, output),
        _ => None,
    }
}

fn proof_options(command: &PaperCommand) -> Option<sealed::ProofOptions<'_>> {
    let PaperCommand::Proof {
        what,
        out,
        without_key,
        format,
        flags,
    } = command
    else {
        return None;
    };
    Some(sealed::ProofOptions {
        what,
        format: *format,
        flags,
        without_key: *without_key,
        out,
    })
}

pub(crate) async fn run(command: PaperCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    if let Some(options) = proof_options(&command) {
        return sealed::proof(&options, client, output).await;
    }
    match command {
        PaperCommand::Import { .. } => import(command, client, output).await,
        PaperCommand::Compare {
            paper,
            files,
            format,
            flags,
            keep_order,
            penalty,
        } => {
            sealed::compare(
                &paper,
                &files,
                (format, flags, keep_order, penalty),
                client,
                output,
            )
            .await
        }
        PaperCommand::Export {
            paper,
            out,
            count_all,
        } => sealed::export(&paper, &out, count_all, client, output).await,
        PaperCommand::Key(KeyCommand::Correct {
            paper,
            file,
            columns,
            leave_out,
            dry_run,
            yes,
        }) => {
            keys::correct(
                &paper,
                files::read_input(&file)?,
                (&columns.mapping(), &leave_out),
                (dry_run, yes),
                client,
                output,
            )
            .await
        }
        // These are handled above, or by `run_offline`.
        PaperCommand::Check { .. }
        | PaperCommand::Collect { .. }
        | PaperCommand::Conformance { .. }
        | PaperCommand::Preview { .. }
        | PaperCommand::Proof { .. }
        | PaperCommand::Template { .. } => Ok(()),
        PaperCommand::List => {
            let rows = client.call(ListPapers { recent: false }).await?;
            output.show(&rows, |rows| papers(rows))
        }
        PaperCommand::Draw(command) => draw::run(command, client, output).await,
        PaperCommand::Bank(command) => test_banks::run(command, client, output).await,
        PaperCommand::Release(command) => release::run(command, client, output).await,
    }
}

async fn import(command: PaperCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let PaperCommand::Import {
        files,
        title,
        partial,
        version_of,
        format,
        flags,
        keep_order,
        penalty,
        dry_run: _,
    } = command
    else {
        return Ok(());
    };
    let input = input::read_all(&files, format)?;
    let id = input.format.id().ok_or_else(|| {
        Failure::Usage(format!(
            "{}: this file only names others; give the folder that they stand in",
            input::first(&files).display()
        ))
    })?;
    let language = input.language(&flags).to_owned();
    let taken = partial.then(|| input.taken_in_part(&flags, &|_| None));
    let (format, body) = paper_file::joined(Some(id), input.bytes.into(), &flags.decisions());
    let work = client.call(ImportPaper {
        for_test: None,
        title: Some(title),
        partial,
        version_of,
        format,
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        language: Some(language),
        keep_order: keep_order.map(|order| order.name().to_owned()),
        penalty: penalty.map(|marks| marks.to_string()),
        body,
    });
    let imported: PaperImported = output.spin("importing and sealing the paper", work).await?;
    let heading = format!(
        "{} left out:",
        counted(imported.skipped.len(), "line was", "lines were")
    );
    output.left_out(&heading, &imported.skipped);
    if let Some(taken) = taken.flatten() {
        output.note(&format!("only {taken} could be taken"));
    }
    output.list("look at these:", &imported.warnings);
    if !imported.further.is_empty() {
        output.note("the file is too long for one paper, so it was sealed in parts; draw papers from them with: parikshactl paper draw");
    }
    output.show(&imported, |imported| {
        papers(&[std::slice::from_ref(&imported.row), &imported.further].concat())
    })
}

fn papers(rows: &[PaperRow]) -> String {
    table(
        &[
            "paper",
            "title",
            "questions",
            "sealed bytes",
            "key version",
            "released",
        ],
        rows.iter().map(|row| {
            vec![
                row.paper.clone(),
                row.title.clone(),
                row.items.to_string(),
                row.bytes.to_string(),
                row.key_version.to_string(),
                match (row.withdrawn, row.released) {
                    _ if row.is_in_bank => "never: in a bank",
                    _ if row.is_test_over => "its test is over",
                    (true, _) => "withdrawn",
                    (false, true) => "yes",
                    (false, false) => "no",
                }
                .to_owned(),
            ]
        }),
    )
}
