//! `parikshactl report`: the share of the marks by topic and by group.

use std::path::PathBuf;

use clap::Args;
use export::report::{about_star, cells, column_names, named_rows};
use ops_api::publish::reports::{ExamsReport, Figure, GetReport};
use papers::plural::counted;

use crate::{
    client::Client,
    failure::Failure,
    output::{self, Output},
    table_file,
};

#[derive(Debug, Args)]
pub(crate) struct ReportOptions {
    /// The short names of closed tests or exams [default: all your closed tests]
    exams: Vec<String>,
    /// Report on this programme's rounds
    #[arg(long, value_name = "NAME", conflicts_with_all = ["exams", "bank", "from", "until", "join_by_name"])]
    programme: Option<String>,
    /// Its rounds, such as 1,2. Of a round and its repeats, the best attempt counts [default: the newest, and with --gain the newest two]
    #[arg(long, value_name = "NUMBERS", requires = "programme")]
    rounds: Option<String>,
    /// Only the people of this trainer
    #[arg(long, value_name = "NAME", requires = "programme")]
    trainer: Option<String>,
    /// Only the tests that have most of their questions from the bank with this title
    #[arg(long, value_name = "TITLE")]
    bank: Option<String>,
    /// Only the people of these districts, separated by commas
    #[arg(long, value_name = "NAMES")]
    districts: Option<String>,
    /// Only the tests from this day on, such as 2027-01-31
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// Only the tests up to this day
    #[arg(long, value_name = "DAY")]
    until: Option<String>,
    /// The columns: topic, unit, outcome, section, tag, sheet, bloom, level or difficulty [default: the first that the questions have]
    #[arg(long, value_name = "KIND")]
    topics: Option<String>,
    /// The rows: district, trainer, batch, person, or a column of the list [default: the first that divides the people]
    #[arg(long, value_name = "GROUPS")]
    by: Option<String>,
    /// Compare each person's first test with their last
    #[arg(long)]
    gain: bool,
    /// Also take the same name and roll number in two lists for one person
    #[arg(long)]
    join_by_name: bool,
    /// Write a workbook to this new file
    #[arg(long, value_name = "FILE.xlsx")]
    out: Option<PathBuf>,
}

pub(crate) async fn run(options: ReportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    if options
        .out
        .as_deref()
        .is_some_and(|path| !table_file::is_wanted(path))
    {
        return Err(Failure::Usage(
            "the name of a workbook ends in .xlsx; for other programs, use --json".into(),
        ));
    }
    let request = GetReport {
        programme: options.programme,
        rounds: options.rounds,
        trainer: options.trainer,
        exams: (!options.exams.is_empty()).then(|| options.exams.join(",")),
        bank: options.bank,
        districts: options.districts,
        first_day: options.from,
        last_day: options.until,
        topics: options.topics,
        groups: options.by,
        gain: options.gain.then_some(true),
        join_by_name: options.join_by_name.then_some(true),
    };
    let found = output.spin("computing the report", client.call(request)).await?;
    if let Some(path) = &options.out {
        table_file::create(
            path,
            &export::report::workbook(&found, &crate::times::shown_zone())?,
        )?;
        output.note(&format!("the workbook is in {}", path.display()));
    }
    output.show(&found, text)
}

fn cell(figure: Figure) -> String {
    let star = if figure.is_too_few { "*" } else { "" };
    let percent = figure.percent.round() as i64;
    let gain = figure
        .before
        .map(|before| format!(", was {}", before.round() as i64));
    format!(
        "{percent} %{star}{}\n{} p., {} qu.",
        gain.unwrap_or_default(),
        figure.people,
        figure.questions
    )
}

fn text(found: &ExamsReport) -> String {
    let (one, many) = if found.has_rounds {
        ("round", "rounds")
    } else {
        ("test", "tests")
    };
    let (report, mut exams) = (&found.report, counted(found.exams.len(), one, many));
    if found.has_rounds {
        let each = found
            .exams
            .iter()
            .map(|row| format!("{}: {}", row.name, output::printable(&row.title)));
        exams = format!("{exams} ({})", each.collect::<Vec<_>>().join("; "));
    }
    let mut lines = Vec::new();
    if report.everybody.is_none() {
        lines.push(match found.exams.len() {
            0 if found.has_rounds => "No round has marks yet.".into(),
            0 => "No closed test fits this choice.".into(),
            1 if report.has_gain => format!("A gain needs two {many}: name the earlier and the later one."),
            _ if report.has_gain => format!("Nobody has marks in two of these {exams}."),
            _ => format!("Nobody has marks in {exams}."),
        });
    } else {
        let header: Vec<_> = [report.grouping.label(), "weakest"]
            .into_iter()
            .chain(column_names(report))
            .collect();
        let rows = named_rows(report).map(|(name, row)| {
            let joined = if row.is_joined_by_name {
                " (joined by name)"
            } else {
                ""
            };
            let name = format!("{name}{joined}\n{}", row.group.detail)
                .trim_end()
                .to_owned();
            let first = [name, report.weakest_of(row).unwrap_or_default().to_owned()];
            first
                .into_iter()
                .chain(cells(row).map(|figure| figure.map_or_default(cell)))
                .collect()
        });
        let gain = if report.has_gain {
            format!(", in each person's last {one} and their first")
        } else {
            String::new()
        };
        lines.push(output::table(&header, rows));
        lines.push(format!(
            "The share of the marks in {exams}{gain}. Below it are the people (p.) and questions (qu.) behind it."
        ));
        lines.push(about_star());
    }
    lines.extend(found.notes.iter().cloned());
    lines.join("\n")
}
