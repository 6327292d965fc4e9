//! An examiner's page Corrections: how far her corrections have reached her tests, and the questions whose keys
//! disagree between them.

use ops_api::mark::corrections::{
    ChooseKey, CorrectionProgress, Disagreements, GetCorrectionProgress, KeyChoice, ListDisagreements,
    PreviewKeyChoice,
};

use crate::{pages::access::approval_steps, prelude::*, reply::render};

/// The most titles that are listed for one key.
const NAMED_MAX: usize = 5;

#[derive(Template)]
#[template(path = "mark/corrections/page.html")]
struct Page<'a> {
    cx: &'a Context,
    progress: CorrectionProgress,
    found: Disagreements,
}

#[derive(Template)]
#[template(path = "mark/corrections/note.html")]
struct Note {
    count: usize,
    is_running: bool,
}

fn titles(all: &[String]) -> String {
    protocol::wording::first_few(all.iter().map(|title| format!("“{title}”")), NAMED_MAX)
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let page = Page {
        cx: &cx,
        progress: cx.call(GetCorrectionProgress {}).await?,
        found: cx.call(ListDisagreements {}).await?,
    };
    Reply::page(t("corrections.corrections"), &page)
}

/// Renders the note that leads to the page. It is empty if there is nothing to see there.
pub(crate) async fn note(cx: &Context) -> Result<String, ServiceError> {
    let found = cx.call_if_allowed(ListDisagreements {}).await;
    render(&Note {
        count: found.map_or(0, |found| found.total),
        is_running: is_running(cx).await,
    })
}

pub(crate) async fn is_running(cx: &Context) -> bool {
    let progress = cx.call_if_allowed(GetCorrectionProgress {}).await;
    progress.is_some_and(|one| one.is_running)
}

pub(crate) async fn choose(cx: Context) -> PageResult {
    let body = KeyChoice {
        paper: cx.form.text("copy"),
        item: protocol::ids::ItemNo(cx.form.get("item")?),
        leave_out: cx.form.all("leave_out"),
    };
    approval_steps::ask(
        &cx,
        PreviewKeyChoice { body: body.clone() },
        ChooseKey { body },
        "",
    )
    .await
}
