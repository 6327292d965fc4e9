//! `parikshactl round marks` and `round questions`: a programme's marks by person, and a round's answers by question.

use std::path::PathBuf;

use clap::Args;
use ops_api::programmes::marks::{AnalyseRound, ExportRoundMarks, RoundAnalysis, RoundQuestion};
use papers::plural::counted;

use crate::{
    client::Client,
    failure::Failure,
    files,
    output::{Output, printable, table},
    table_file,
};

/// The table of 100,000 people in 12 rounds takes about a tenth of this.
const FILE_BYTES_MAX: usize = 512 << 20;

#[derive(Debug, Args)]
pub(crate) struct MarksOptions {
    /// The programme's short name.
    programme: String,
    /// Its rounds, such as 1,2. Of a round and its repeats, the best attempt counts [default: the newest 12 that have marks]
    rounds: Option<String>,
    /// Only the people of these districts, separated by commas.
    #[arg(long, value_name = "NAMES")]
    districts: Option<String>,
    /// Only the people of this trainer.
    #[arg(long, value_name = "NAME")]
    trainer: Option<String>,
    /// The new file: a workbook if its name ends in .xlsx, and otherwise CSV.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct QuestionsOptions {
    /// The programme's short name.
    programme: String,
    /// The round's number, such as 2 [default: the newest that has marks]
    round: Option<String>,
}

pub(super) async fn marks(options: MarksOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    files::check_name(&options.out)?;
    let request = ExportRoundMarks {
        programme: options.programme,
        rounds: options.rounds,
        districts: options.districts,
        trainer: options.trainer,
        workbook: table_file::is_workbook(&options.out)?,
    };
    let bytes = output
        .spin("computing the marks", client.fetch(request, FILE_BYTES_MAX))
        .await?;
    table_file::create(&options.out, &bytes)?;
    output.note(&format!("the marks are in {}", options.out.display()));
    Ok(())
}

pub(super) async fn questions(
    options: QuestionsOptions,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let QuestionsOptions { programme, round } = options;
    let found = output
        .spin(
            "reading the answers",
            client.call(AnalyseRound { programme, round }),
        )
        .await?;
    output.show(&found, |found| {
        found
            .as_ref()
            .map_or_else(|| "no round has marks yet".into(), analysis)
    })
}

fn analysis(found: &RoundAnalysis) -> String {
    let row = |one: &RoundQuestion| {
        let share = (100 * u64::from(one.right)).checked_div(one.answered.into());
        vec![
            format!("{}:{}", one.paper, one.item),
            format!("{}\nkey: {}", printable(&one.question), printable(&one.key)),
            share.map_or_default(|share| format!("{share} % of {}", one.answered)),
            one.most_given_wrong
                .as_ref()
                .map_or_default(|(answer, count)| format!("{count} × {}", printable(answer))),
        ]
    };
    let doubts = found.questions.iter().filter_map(|one| {
        let why = printable(&one.doubt.as_ref()?.why);
        Some(format!(
            "The key of {}:{} may be wrong. {why}",
            one.paper, one.item
        ))
    });
    let head = format!(
        "Round {}, {}: the answers in {} of {}",
        found.round,
        printable(&found.title),
        found.closed_tests,
        counted(found.tests, "test", "tests")
    );
    let header = ["paper:question", "text", "right", "most given wrong answer"];
    let lines = [head, table(&header, found.questions.iter().map(row))]
        .into_iter()
        .chain(doubts);
    lines.collect::<Vec<_>>().join("\n")
}
