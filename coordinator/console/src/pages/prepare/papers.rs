//! Papers: checking a file, sealing it, and deciding when it opens. An unsealed paper stays in its author's browser, which sends it
//! for each check and once more for the seal.

mod findings;
mod settle;
mod upload;

use ops_api::{
    Download, PaperRow, ScheduleRequest, SittingRow, WithdrawRequest,
    access::{
        accounts::{AccountRow, ListAccounts},
        approvals::ListRequests,
    },
    prepare::{
        banks::{TracePaper, TracedQuestion},
        exams::{ExamRow, GetExam},
        papers::{GetRepeats, ListPapers, ReleasePaper, ScheduleRelease, UnscheduleRelease, WithdrawPaper},
        shares::{DealToAccounts, DealingRow, FetchShare, ListDealings, NewDealing, OwnShare},
        shifts::{PreviewRelease, ReleaseWay},
        sittings::ListSittings,
    },
};
use protocol::{
    choices::{Electives, listed},
    language::Language,
};

pub(crate) use self::{findings::Findings, upload::Upload};

use crate::{
    form::unreadable,
    pages::{
        access::approval_steps,
        exam_day::sitting_summary::{self, Gate},
    },
    prelude::*,
};

/// The form proposes to open a paper this long before its first sitting.
const OPENS_AHEAD_MS: i64 = 15 * 60_000;

#[derive(Template)]
#[template(path = "prepare/papers/list.html")]
struct List<'a> {
    cx: &'a Context,
    /// The exam that the paper is for, if the officer came from its page.
    exam: Option<ExamRow>,
    papers: Vec<(Gate, PaperRow)>,
    may_draw: bool,
}

#[derive(Template)]
#[template(path = "prepare/papers/page.html")]
struct Paper<'a> {
    cx: &'a Context,
    gate: Gate,
    row: PaperRow,
    sittings: Vec<SittingRow>,
    proposed_time: String,
    dealing: Option<DealingRow>,
    /// The accounts that can hold a share of the paper's key.
    accounts: Vec<AccountRow>,
    /// The name of the paper's exam; empty if it has none.
    exam: String,
    /// Whether the paper has sittings, and all of them are closed.
    is_closed: bool,
    /// The warning about repeated questions, if there are any and the paper is not released yet.
    repeats: Option<String>,
    /// The source of each question. It is empty unless the paper was drawn from a bank and its answer key may be read.
    origins: Vec<TracedQuestion>,
}

#[derive(Template)]
#[template(path = "prepare/papers/share.html")]
struct Share {
    own: OwnShare,
}

/// The preview of a release, with the button that asks for it.
#[derive(Template)]
#[template(path = "prepare/papers/ask.html")]
struct Ask {
    html: String,
    button: Text,
}

async fn with_gates(cx: &Context, request: ListPapers) -> Result<Vec<(Gate, PaperRow)>, ServiceError> {
    let requests = cx.call_if_allowed(ListRequests {}).await.unwrap_or_default();
    Ok(cx
        .call(request)
        .await?
        .into_iter()
        .rev()
        .map(|row| (sitting_summary::release(&row, &requests, cx.now()), row))
        .collect())
}

pub(crate) async fn list(cx: Context) -> PageResult {
    Reply::page(
        t("common.papers"),
        &List {
            exam: super::exams::asked(&cx).await?,
            cx: &cx,
            papers: with_gates(
                &cx,
                ListPapers {
                    recent: !cx.form.has("older"),
                },
            )
            .await?,
            may_draw: cx.may(Permission::Officers),
        },
    )
}

pub(crate) async fn template(cx: Context) -> PageResult {
    if cx.form.text("format") == "docx" {
        let bytes = import::template::docx().map_err(ServiceError::fault)?;
        let media_type = "application/vnd.openxmlformats-officedocument.wordprocessingml.document";
        return Ok(Reply::File(
            "questions.docx".to_owned(),
            Download::new(media_type, std::iter::once(Ok(bytes))),
        ));
    }
    Reply::workbook("questions", export::workbook::template(import::template::TABLE))
}

pub(crate) async fn upload(cx: Context) -> PageResult {
    let upload = Upload::read(&cx.form).await?;
    if cx.form.has("confirmed") {
        let imported = cx.call(upload.request(&cx.form)?).await?;
        if imported.further.is_empty() {
            return Ok(sealed(&cx, &imported.row.paper));
        }
        return Ok(Reply::done("/papers", t("papers.bank_is_sealed")));
    }
    let (mut findings, exam) = (upload.check(&cx.form).await?, cx.form.text("exam"));
    if findings.is_whole
        && !exam.is_empty()
        && let Some(detail) = cx.call_if_allowed(GetExam { exam }).await
    {
        findings.lacking = lacking_electives(&detail.chosen_electives, &findings.electives);
    }
    Reply::fragment(&findings)
}

fn lacking_electives(chosen: &Electives, offered: &Electives) -> Option<Text> {
    let text = if offered.is_empty() {
        t("papers.has_no_electives")
    } else {
        t("papers.lacks_electives")
            .with("offered", listed(offered))
            .with("lacking", listed(&(chosen - offered)))
    };
    (!chosen.is_subset(offered)).then(|| text.with("chosen", listed(chosen)))
}

/// Returns the reply after sealing `paper`. A paper joins an exam through a sitting, so an officer who came from an
/// exam is redirected to plan one.
fn sealed(cx: &Context, paper: &str) -> Reply {
    let (exam, done) = (
        cx.form.text("exam").percent_encoded(),
        t("papers.paper_is_sealed_nobody"),
    );
    if exam.is_empty() || !cx.may(Permission::Manage) {
        return Reply::done(format!("/papers/{paper}"), done);
    }
    let to = format!("/sittings/new?exam={exam}&paper={paper}");
    Reply::done(to, format!("{done} {}", t("steps.now_plan_sitting")))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let paper = cx.form.text("paper");
    let found = with_gates(&cx, ListPapers { recent: false })
        .await?
        .into_iter()
        .find(|(_, row)| row.paper == paper);
    let (gate, row) =
        found.ok_or_else(|| ServiceError::not_found(t("papers.there_is_no_paper").with("paper", &paper)))?;
    let mut sittings = cx.call(ListSittings { recent: false }).await?;
    sittings.retain(|sitting| sitting.paper == paper);
    let first = sittings
        .iter()
        .filter(|one| one.reserve_of.is_none())
        .map(|one| one.opens - OPENS_AHEAD_MS)
        .filter(|at| *at > cx.now())
        .min();
    let proposed_time = row.release_at.or(first).map_or_default(Millis::input);
    let dealings = cx.call(ListDealings {}).await?;
    let mut accounts = cx.call_if_allowed(ListAccounts {}).await.unwrap_or_default();
    accounts.retain(|one| one.active);
    let repeats = if row.released {
        None
    } else {
        cx.call_if_allowed(GetRepeats { paper: paper.clone() })
            .await
            .flatten()
    };
    let origins = if row.draw.is_some() && row.released && sittings.iter().all(|one| one.is_closed) {
        cx.call_if_allowed(TracePaper { paper: paper.clone() }).await
    } else {
        None
    };
    Reply::page(
        row.title.clone(),
        &Paper {
            origins: origins.unwrap_or_default(),
            dealing: dealings.into_iter().find(|one| one.paper == paper),
            accounts,
            repeats: repeats.map(|found| found.to_string()),
            exam: sittings
                .iter()
                .find_map(|one| one.exam.clone())
                .unwrap_or_default(),
            is_closed: !sittings.is_empty() && sittings.iter().all(|one| one.is_closed),
            cx: &cx,
            gate,
            row,
            sittings,
            proposed_time,
        },
    )
}

/// Returns the preview that comes before a release, a schedule or a dealing, or `None` for any other form.
async fn preview(cx: &Context) -> Result<Option<Ask>, ServiceError> {
    let (at, by_shares, button) = match cx.form.text("do").as_str() {
        "schedule" => (Some(cx.form.time("at")?), false, t("papers.ask_to_open_it")),
        "release" => (None, false, t("papers.ask_to_open_it_now")),
        "deal" => (None, true, t("papers.ask_to_deal_them")),
        _ => return Ok(None),
    };
    let (paper, body) = (cx.form.text("paper"), ReleaseWay { at, by_shares });
    let preview = cx.call(PreviewRelease { paper, body }).await?;
    let html = approval_steps::show(cx, &cx.form.text("back"), preview)
        .await?
        .html;
    Ok(Some(Ask { html, button }))
}

pub(crate) async fn decide(cx: Context) -> PageResult {
    if !cx.form.has("confirmed")
        && let Some(ask) = preview(&cx).await?
    {
        return Reply::fragment(&ask);
    }
    let (form, paper) = (&cx.form, cx.form.text("paper"));
    let decided = match form.text("do").as_str() {
        "schedule" => {
            cx.call(ScheduleRelease {
                paper,
                body: ScheduleRequest { at: form.time("at")? },
            })
            .await?
        }
        "unschedule" => cx.call(UnscheduleRelease { paper }).await?,
        "release" => cx.call(ReleasePaper { paper }).await?,
        "withdraw" => {
            cx.call(WithdrawPaper {
                paper,
                body: WithdrawRequest {
                    reason: form.text("reason"),
                },
            })
            .await?
        }
        "deal" => {
            let body = NewDealing {
                holders: form.all("holder"),
                need: u8::try_from(form.get::<u16>("need")?).unwrap_or(u8::MAX),
            };
            cx.call(DealToAccounts { paper, body }).await?
        }
        other => return Err(unreadable(other)),
    };
    let exam: Option<String> = form.get("back")?;
    let to = exam.map(|name| format!("/exams/{}", name.percent_encoded()));
    Ok(Reply::decided(to.unwrap_or_default(), &decided))
}

pub(crate) async fn own_share(cx: Context) -> PageResult {
    let paper = cx.form.text("paper");
    let own = cx.call(FetchShare { paper }).await?;
    Reply::fragment(&Share { own })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_check_names_the_electives_that_a_paper_lacks() {
        let set = |names: &str| -> Electives {
            names
                .split_whitespace()
                .map(|name| name.parse().unwrap())
                .collect()
        };
        let shown = |chosen, offered| {
            let findings = Findings {
                lacking: lacking_electives(&set(chosen), &set(offered)),
                ..Findings::default()
            };
            findings.render().unwrap()
        };
        assert!(
            shown("art law", "art music")
                .contains("chose: law. They chose art, law. The paper has art, music.")
        );
        assert!(shown("art law", "").contains("no electives, but the applicants chose art, law."));
        assert_eq!(shown("art", "art law").trim(), "");
        assert_eq!(shown("", "").trim(), "");
    }
}
