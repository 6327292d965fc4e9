//! `parikshactl test corrections` lists the questions whose keys disagree between an examiner's tests, and chooses the
//! right key of one.

use std::time::Duration;

use clap::Args;
use ops_api::mark::corrections::{
    ChooseKey, Disagreements, GetCorrectionProgress, KeyChoice, KeyInUse, ListDisagreements, PreviewKeyChoice,
};
use papers::plural::counted;
use protocol::{ids::ItemNo, wording::first_few};

use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, printable},
    prepare::release::summary,
};

const POLL_EVERY: Duration = Duration::from_millis(250);
/// After this many polls without progress, the command leaves the work to the main server.
const IDLE_POLLS_MAX: u32 = 120;
/// The most titles that are listed for one key.
const NAMED_MAX: usize = 5;

#[derive(Debug, Args)]
pub(crate) struct CorrectionOptions {
    /// Those of this programme, as its manager
    #[arg(long, value_name = "NAME")]
    programme: Option<String>,
    /// Say that this copy has the right key, such as 3v1:7
    #[arg(long, value_name = "PAPER:QUESTION", value_parser = copy)]
    choose: Option<(String, u16)>,
    /// The tests that keep what they have
    #[arg(long, value_name = "TESTS", value_delimiter = ',', requires = "choose")]
    leave_out: Vec<String>,
    /// Show what would change, and change nothing
    #[arg(long, requires = "choose")]
    dry_run: bool,
    /// Do not ask
    #[arg(long, requires = "choose")]
    yes: bool,
}

fn copy(text: &str) -> Result<(String, u16), &'static str> {
    let parts = text.split_once(':');
    let copy = parts.and_then(|(paper, item)| Some((paper.to_owned(), item.parse().ok()?)));
    copy.ok_or("write a paper and a question's number, such as 3v1:7")
}

pub(crate) async fn run(options: CorrectionOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (programme, name) = (|| options.programme.clone(), options.programme.as_deref());
    let Some((paper, item)) = options.choose else {
        follow(name, client, output).await;
        let found = client
            .call(ListDisagreements {
                programme: programme(),
            })
            .await?;
        return output.show(&found, |found| disagreements(found, name));
    };
    let body = KeyChoice {
        paper,
        item: ItemNo(item),
        leave_out: options.leave_out,
    };
    let approver = Approver::new(client, output)
        .dry_run(options.dry_run)
        .yes(options.yes);
    let preview = PreviewKeyChoice {
        programme: programme(),
        body: body.clone(),
    };
    if approver.review(preview, "Is this key right?").await?.is_none() {
        return Ok(());
    }
    let decided = approver
        .approve(ChooseKey {
            programme: programme(),
            body,
        })
        .await?;
    follow(name, client, output).await;
    output.show(&decided, summary)
}

/// Shows the progress until all tests have the caller's corrections. They are stored already, so nothing here fails.
pub(super) async fn follow(programme: Option<&str>, client: &Client, output: &Output) {
    let (bar, mut idle_polls) = (output.bar(Some(0), "correcting your tests"), 0);
    while let Ok(progress) = client
        .call(GetCorrectionProgress {
            programme: programme.map(str::to_owned),
        })
        .await
        && progress.is_running
    {
        idle_polls = if bar.position() == u64::from(progress.done) {
            idle_polls + 1
        } else {
            0
        };
        if idle_polls > IDLE_POLLS_MAX {
            let left = counted(progress.total - progress.done, "test waits", "tests wait");
            output.warn(&format!(
                "{left} for your corrections, and the main server keeps trying"
            ));
            break;
        }
        bar.set_length(progress.total.into());
        bar.set_position(progress.done.into());
        tokio::time::sleep(POLL_EVERY).await;
    }
    bar.finish_and_clear();
}

/// Warns if a question waits for the caller's choice.
pub(crate) async fn remind(client: &Client, output: &Output) {
    if let Ok(Disagreements {
        total: total @ 1.., ..
    }) = client.call(ListDisagreements { programme: None }).await
    {
        let questions = counted(total, "question has", "questions have");
        output.warn(&format!(
            "{questions} different keys in your tests or banks; see: parikshactl test corrections"
        ));
    }
}

fn disagreements(found: &Disagreements, programme: Option<&str>) -> String {
    let Some(first) = found.questions.first().and_then(|one| one.keys.first()) else {
        return "no question of a closed test waits for you to choose its key".to_owned();
    };
    let mut lines = Vec::new();
    for question in &found.questions {
        let note = (question.keys.len() == 1).then_some(" (a correction could not be applied to this copy)");
        lines.push(format!(
            "{}{}",
            printable(&question.text),
            note.unwrap_or_default()
        ));
        lines.extend(question.keys.iter().map(key_in_use));
    }
    lines.push(format!(
        "{} in doubt. Choose the right key of each, for example:\n  parikshactl test corrections{} --choose {}:{}",
        counted(found.total, "question is", "questions are"),
        programme.map_or_default(|name| format!(" --programme {name}")),
        first.paper,
        first.item
    ));
    lines.join("\n")
}

fn key_in_use(one: &KeyInUse) -> String {
    let banks = one.banks.iter().map(|title| format!("the bank {title}"));
    let places = first_few(one.tests.iter().cloned().chain(banks), NAMED_MAX);
    printable(&format!("  {}:{}  {}, in {places}", one.paper, one.item, one.key))
}
