//! The page Corrections of an examiner or a programme: how far the corrections have reached the tests, and the questions
//! whose keys disagree between them. A programme's page also has a round's answers by question.

use ops_api::{
    mark::corrections::{
        ChooseKey, CorrectionProgress, Disagreements, GetCorrectionProgress, KeyChoice, ListDisagreements,
        PreviewKeyChoice,
    },
    programmes::marks::{AnalyseRound, RoundAnalysis, RoundQuestion},
    publish::reports::{ListReportChoices, ReportedExam},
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
    /// A programme's rounds that have marks, the newest first.
    rounds: Vec<ReportedExam>,
}

#[derive(Template)]
#[template(path = "mark/corrections/questions.html")]
struct Questions {
    found: Option<RoundAnalysis>,
}

#[derive(Template)]
#[template(path = "mark/corrections/note.html")]
struct Note {
    address: String,
    count: usize,
    is_running: bool,
}

fn titles(all: &[String]) -> String {
    protocol::wording::first_few(all.iter().map(|title| format!("“{title}”")), NAMED_MAX)
}

fn percent_right(one: &RoundQuestion) -> Option<u64> {
    (100 * u64::from(one.right)).checked_div(one.answered.into())
}

/// Returns the programme that the page is about. An officer who names one does not act for it, and is refused.
fn programme(cx: &Context) -> Option<String> {
    let named = cx.form.has("programme").then(|| cx.form.text("programme"));
    cx.programme().map(str::to_owned).or(named)
}

/// Returns the page's address for whoever owns the tests.
pub(crate) fn address(cx: &Context) -> String {
    cx.programme().map_or_else(
        || "/corrections".into(),
        |name| format!("/programmes/{name}/corrections"),
    )
}

impl Page<'_> {
    /// Returns the round that the query names, or else the newest.
    fn round(&self) -> String {
        let named = self.cx.form.has("round").then(|| self.cx.form.text("round"));
        named
            .or_else(|| Some(self.rounds.first()?.name.clone()))
            .unwrap_or_default()
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let programme = || programme(&cx);
    let page = Page {
        cx: &cx,
        progress: cx
            .call(GetCorrectionProgress {
                programme: programme(),
            })
            .await?,
        found: cx
            .call(ListDisagreements {
                programme: programme(),
            })
            .await?,
        rounds: match programme() {
            None => Vec::new(),
            programme => cx.call(ListReportChoices { programme }).await?.exams,
        },
    };
    Reply::page(t("corrections.corrections"), &page)
}

/// Reads all answers of a round, so it is loaded after its page.
pub(crate) async fn questions(cx: Context) -> PageResult {
    let request = AnalyseRound {
        programme: cx.form.text("programme"),
        round: cx.form.get("round")?,
    };
    Reply::fragment(&Questions {
        found: cx.call(request).await?,
    })
}

/// Renders the note that leads to the page. It is empty if there is nothing to see there.
pub(crate) async fn note(cx: &Context) -> Result<String, ServiceError> {
    let found = cx
        .call_if_allowed(ListDisagreements {
            programme: programme(cx),
        })
        .await;
    render(&Note {
        address: address(cx),
        count: found.map_or(0, |found| found.total),
        is_running: is_running(cx).await,
    })
}

pub(crate) async fn is_running(cx: &Context) -> bool {
    let progress = cx
        .call_if_allowed(GetCorrectionProgress {
            programme: programme(cx),
        })
        .await;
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
        PreviewKeyChoice {
            programme: programme(&cx),
            body: body.clone(),
        },
        ChooseKey {
            programme: programme(&cx),
            body,
        },
        "",
    )
    .await
}
