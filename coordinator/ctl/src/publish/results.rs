//! `parikshactl exam rules|withhold|disqualify|reinstate|annul|award|revoke|orders|results|explain|screen`: an exam's result,
//! and what officers decide about it.

mod adjustments;
mod arguments;
mod list;
mod screen;
pub(crate) mod view;

use std::path::Path;

use lists::numbers_file::{Numbers, OrderFile};
use ops_api::{
    InputError,
    publish::results::{
        ExplainResult, GiveOrder, Hold, ListOrders, ListRules, NewOrder, PreviewOrder, PreviewRules, Rules,
        SetRules,
    },
};

pub(crate) use self::arguments::ExamResultCommand;
use self::arguments::{OrderOptions, RulesOptions};
use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    files::read_input,
    output::Output,
    prepare::release::summary,
};

pub(crate) async fn run(command: ExamResultCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ExamResultCommand::Rules(options) => rules(&options, client, output).await,
        ExamResultCommand::Withhold(options) => order(Hold::Withhold, options, client, output).await,
        ExamResultCommand::Disqualify(options) => order(Hold::Disqualify, options, client, output).await,
        ExamResultCommand::Reinstate(options) => order(Hold::Reinstate, options, client, output).await,
        ExamResultCommand::Annul(options) => adjustments::annul(options, client, output).await,
        ExamResultCommand::Award(options) => adjustments::award(options, client, output).await,
        ExamResultCommand::Revoke(options) => adjustments::revoke(options, client, output).await,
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
    let body = read_rules(file)?;
    let request = PreviewRules {
        exam: exam.clone(),
        body: body.clone(),
    };
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let Some(preview) = approver.review(request, "Set these rules?").await? else {
        return Ok(());
    };
    let (decided, preview) = (approver.approve(SetRules { exam, body }).await?, Some(preview));
    output.show(&Approved { decided, preview }, |one| summary(&one.decided))
}

async fn order(kind: Hold, options: OrderOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let exam = options.exam;
    let parse = |bytes: &[u8]| OrderFile::read(bytes, &options.columns.mapping());
    let Numbers {
        mut candidates,
        applications,
    } = match &options.file {
        Some(path) => adjustments::read_file(path, parse, &exam, (client, output))
            .await?
            .numbers(),
        None => Numbers::default(),
    };
    candidates.extend(options.candidates);
    let mut body = NewOrder {
        also: options.also.into_iter().collect(),
        kind,
        candidates,
        applications,
        reason: options.reason,
    };
    let request = PreviewOrder {
        exam: exam.clone(),
        body: body.clone(),
    };
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let Some(preview) = approver.review(request, &format!("Approve this {kind}?")).await? else {
        return Ok(());
    };
    crate::prepare::namesakes::offer(&preview.other_exams, &mut body.also, output);
    let (decided, preview) = (approver.approve(GiveOrder { exam, body }).await?, Some(preview));
    output.show(&Approved { decided, preview }, |one| summary(&one.decided))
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

fn refused(errors: Vec<InputError>) -> Failure {
    let message = "the file has errors; nothing was asked for".to_owned();
    Failure::Input { message, errors }
}
