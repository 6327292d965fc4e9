//! `parikshactl exam rules|withhold|disqualify|reinstate|orders|results|explain|screen`: an exam's result, and what officers decide about it.

mod arguments;
mod list;
mod screen;
pub(crate) mod view;

use std::path::Path;

use lists::numbers_file::{self, Numbers};
use ops_api::{
    Decided, InputError, Operation,
    operations::results::{
        ExplainResult, GiveOrder, Hold, ListOrders, ListRules, NewOrder, PreviewOrder, PreviewRules, Rules,
        SetRules,
    },
};
use serde::Serialize;

pub(crate) use self::arguments::ExamResultCommand;
use self::arguments::{OrderOptions, RulesOptions};
use super::{client::Client, failure::Failure, files::read_input, output::Output, release::summary};

/// An approval as `--json` prints it.
#[derive(Serialize)]
struct Outcome<Preview> {
    #[serde(flatten)]
    decided: Decided,
    /// What the officer agreed to.
    preview: Preview,
}

pub(crate) async fn run(command: ExamResultCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ExamResultCommand::Rules(options) => rules(&options, client, output).await,
        ExamResultCommand::Withhold(options) => order(Hold::Withhold, options, client, output).await,
        ExamResultCommand::Disqualify(options) => order(Hold::Disqualify, options, client, output).await,
        ExamResultCommand::Reinstate(options) => order(Hold::Reinstate, options, client, output).await,
        ExamResultCommand::Orders { exam } => output.show(&client.call(ListOrders { exam }).await?, |rows| {
            view::orders(rows)
        }),
        ExamResultCommand::Results(options) => list::run(&options, client, output).await,
        ExamResultCommand::Screen(options) => screen::run(options, client, output).await,
        ExamResultCommand::Explain {
            exam,
            candidate,
            publication,
        } => {
            let request = ExplainResult {
                exam,
                candidate,
                publication,
            };
            output.show(
                &output.spin("computing the results", client.call(request)).await?,
                view::explanation,
            )
        }
    }
}

async fn rules(options: &RulesOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = options.exam.clone();
    let Some(file) = &options.file else {
        return output.show(&client.call(ListRules { exam }).await?, |rows| view::rules(rows));
    };
    let (body, client) = (read_rules(file)?, options.officer.on(client)?);
    let request = PreviewRules {
        exam: exam.clone(),
        body: body.clone(),
    };
    let preview = output.spin("computing the results", client.call(request)).await?;
    if options.dry_run {
        output.note("this was a dry run: nothing was approved");
        return output.show(&preview, view::rules_preview);
    }
    output.note(&view::rules_preview(&preview));
    approve(
        "Set these rules?",
        SetRules { exam, body },
        preview,
        &client,
        output,
    )
    .await
}

async fn order(kind: Hold, options: OrderOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let Numbers {
        mut candidates,
        applications,
    } = options
        .file
        .as_deref()
        .map(read_numbers)
        .transpose()?
        .unwrap_or_default();
    candidates.extend(options.candidates);
    let (exam, client) = (options.exam, options.officer.on(client)?);
    let body = NewOrder {
        kind,
        candidates,
        applications,
        reason: options.reason,
    };
    let request = PreviewOrder {
        exam: exam.clone(),
        body: body.clone(),
    };
    let preview = output.spin("computing the results", client.call(request)).await?;
    if options.dry_run {
        output.note("this was a dry run: nothing was approved");
        return output.show(&preview, view::order_preview);
    }
    output.note(&view::order_preview(&preview));
    approve(
        &format!("Approve this {kind}?"),
        GiveOrder { exam, body },
        preview,
        &client,
        output,
    )
    .await
}

async fn approve(
    question: &str,
    request: impl Operation<Output = Decided>,
    preview: impl Serialize,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    if !output.agreed(question) {
        return Err(Failure::Other("nothing was approved".into()));
    }
    let decided = output.spin("approving", client.call(request)).await?;
    output.show(&Outcome { decided, preview }, |outcome| summary(&outcome.decided))
}

fn read_rules(path: &Path) -> Result<Rules, Failure> {
    Rules::from_toml(&read_input(path)?).map_err(|error| {
        let (column, problem) = (String::new(), error.to_string());
        refused(vec![InputError {
            line: 0,
            column,
            problem,
        }])
    })
}

fn read_numbers(path: &Path) -> Result<Numbers, Failure> {
    numbers_file::read(&read_input(path)?).map_err(refused)
}

fn refused(errors: Vec<InputError>) -> Failure {
    let message = "the file has errors; nothing was asked for".to_owned();
    Failure::Input { message, errors }
}
