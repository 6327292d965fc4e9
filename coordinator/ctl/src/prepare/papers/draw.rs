//! `parikshactl paper draw|draws|trace`: papers that are drawn at random from a question bank.

use std::path::PathBuf;

use ops_api::prepare::banks::{
    BankCounts, Blueprint, CountBank, DrawPapers, DrawPreview, ListDraws, NewDraw, PaperDrawRow, PreviewDraw,
    TracePaper,
};

use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    files,
    output::{Output, table},
    prepare::release::summary,
    times,
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum DrawCommand {
    /// Draws sealed papers from a bank, so that nobody has seen a whole one; takes two officers
    ///
    /// A bank is a set of sealed papers that nobody sits. Without --blueprint, this only counts their questions by tag.
    ///
    /// A blueprint is a CSV file or a workbook. Each row has the number of `questions` for one paper, and any of section, tags (with
    /// semicolons between them), unit, topic, difficulty, level, marks and elective.
    ///
    /// The sources are withdrawn, but later draws can use them. This cannot be undone. --dry-run checks it first.
    Draw(DrawOptions),
    /// Lists the draws, with the papers that each has sealed
    Draws,
    /// Says where each question of a drawn paper came from, once its exam is closed
    Trace {
        /// The paper's version, e.g. 1v1
        paper: String,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct DrawOptions {
    /// The sealed papers to draw from, e.g. 1v1 2v1
    #[arg(value_name = "PAPER", value_delimiter = ',', required = true)]
    sources: Vec<String>,
    /// The file that says how many questions of which kind each paper takes
    #[arg(long, value_name = "FILE", requires = "title")]
    blueprint: Option<PathBuf>,
    /// The title of the drawn papers
    #[arg(long, requires = "blueprint")]
    title: Option<String>,
    /// How many papers to draw, reserves included
    #[arg(long, default_value_t = 1, requires = "blueprint")]
    papers: u16,
    /// Negative marks for the whole draw [default: as in the sources]
    #[arg(long, value_name = "MARKS")]
    penalty: Option<papers::Marks>,
    /// Allow used questions, if the others are too few
    #[arg(long)]
    reuse: bool,
    /// Only say whether there are enough questions
    #[arg(long)]
    dry_run: bool,
    /// Do not ask
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(command: DrawCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        DrawCommand::Draw(options) => draw(client, options, output).await,
        DrawCommand::Draws => output.show(&client.call(ListDraws {}).await?, |all| {
            table(
                &["draw", "title", "approved", "sources", "papers"],
                all.iter().map(draw_row),
            )
        }),
        DrawCommand::Trace { paper } => output.show(&client.call(TracePaper { paper }).await?, |all| {
            let rows = all.iter().map(|one| {
                vec![
                    one.item.to_string(),
                    one.source.clone(),
                    one.title.clone(),
                    one.source_item.to_string(),
                ]
            });
            table(&["question", "source", "title", "question there"], rows)
        }),
    }
}

async fn draw(client: &Client, options: DrawOptions, output: &Output) -> Result<(), Failure> {
    let approver = Approver::new(client, output).yes(options.yes);
    let (Some(file), Some(title)) = (options.blueprint, options.title) else {
        return output.show(
            &approver
                .fetch(CountBank {
                    sources: Some(options.sources.join(",")),
                    reuse: options.reuse,
                })
                .await?,
            tags,
        );
    };
    let rows = import::blueprint::read(&files::read_input(&file)?)
        .map_err(|errors| Failure::input("the blueprint cannot be read", errors))?;
    let blueprint = Blueprint {
        title,
        papers: options.papers,
        rows,
        penalty: options.penalty.map(|marks| marks.to_string()),
        reuse: options.reuse,
    };
    let body = NewDraw {
        sources: options.sources,
        blueprint,
    };
    let preview = approver.fetch(PreviewDraw { body: body.clone() }).await?;
    if let Some(why) = preview.shortage() {
        output.note(&supply(&preview));
        return Err(Failure::conflict(why));
    }
    if options.dry_run {
        output.note("this was a dry run: nothing was approved");
        return output.show(&preview, supply);
    }
    output.note(&supply(&preview));
    approver.confirm("Withdraw the sources for good, and draw?")?;
    let approved = Approved {
        decided: approver.approve(DrawPapers { body }).await?,
        preview: Some(preview),
    };
    output.show(&approved, |one| summary(&one.decided))?;
    output.note("the last approval withdraws the sources for good. The papers are then sealed in the background; see them with: parikshactl paper draws");
    Ok(())
}

fn tags(bank: &BankCounts) -> String {
    let units = bank
        .units
        .iter()
        .map(|row| vec![row.to_string(), row.questions.to_string()]);
    let tags = bank
        .tags
        .iter()
        .map(|(kind, value, count)| vec![format!("{kind}:{value}"), count.to_string()]);
    format!(
        "{}\n\n{}",
        table(&["part of the bank", "questions without duplicates"], units),
        table(&["tag", "questions"], tags)
    )
}

fn supply(preview: &DrawPreview) -> String {
    crate::outline::text(&ops_api::outline::preparation::supply(preview))
}

fn draw_row(draw: &PaperDrawRow) -> Vec<String> {
    let NewDraw { sources, blueprint } = &draw.request;
    let papers = match &draw.failure {
        Some(why) => format!("none: {why}"),
        None if draw.is_running => format!("{} of {} sealed so far", draw.papers.len(), blueprint.papers),
        None => draw.papers.join(" "),
    };
    vec![
        draw.number.to_string(),
        blueprint.title.clone(),
        times::shown(draw.at),
        sources.join(" "),
        papers,
    ]
}
