//! Papers: checking a file, sealing it, and deciding when it opens. An unsealed paper stays in its author's browser, which sends it
//! once for the check and once more for the seal.

use base64::{Engine, engine::general_purpose::STANDARD};
use import::{
    format::{HEAD_BYTES, Recognised, recognise},
    paper::{Source, read_partly},
    summary::Summary,
};
use ops_api::{
    InputError, MakeShares, PaperRow, ScheduleRequest, SittingRow, Upload, WithdrawRequest, input_errors,
    operations::{
        approvals::ListRequests,
        papers::{
            DealShares, ImportPaper, ListPapers, ReleasePaper, ScheduleRelease, UnscheduleRelease,
            WithdrawPaper,
        },
        sittings::ListSittings,
    },
};

use super::summary::{self, Gate};
use crate::console::{form::unreadable, prelude::*};

/// The form proposes to open a paper this long before its first sitting.
const OPENS_AHEAD_MS: i64 = 15 * 60_000;

#[derive(Template)]
#[template(path = "papers/list.html")]
struct List {
    papers: Vec<(Gate, PaperRow)>,
}

#[derive(Template)]
#[template(path = "papers/checked.html")]
struct Checked {
    summary: Summary,
    errors: Vec<InputError>,
    warnings: Vec<InputError>,
    /// The questions without their key, as Base64 of JSON.
    paper: String,
}

#[derive(Template)]
#[template(path = "papers/page.html")]
struct Paper<'a> {
    cx: &'a Context,
    gate: Gate,
    row: PaperRow,
    sittings: Vec<SittingRow>,
    proposed_time: String,
}

async fn with_gates(cx: &Context) -> Result<Vec<(Gate, PaperRow)>, ServiceError> {
    let requests = cx.call_if_allowed(ListRequests {}).await.unwrap_or_default();
    Ok(cx
        .call(ListPapers {})
        .await?
        .into_iter()
        .rev()
        .map(|row| (summary::release(&row, &requests, cx.now()), row))
        .collect())
}

pub(crate) async fn list(cx: Context) -> Outcome {
    Reply::page(
        t("common.papers"),
        &List {
            papers: with_gates(&cx).await?,
        },
    )
}

pub(crate) async fn template(_: Context) -> Outcome {
    Reply::workbook("questions", export::workbook::template(import::template::TABLE))
}

pub(crate) async fn upload(cx: Context) -> Outcome {
    let ((name, bytes), title, language) = (cx.form.file()?, cx.form.text("title"), cx.form.text("language"));
    let format = match recognise(&name, &bytes[..bytes.len().min(HEAD_BYTES)]) {
        Recognised::Questions(format) => format,
        Recognised::Other(why) | Recognised::Unknown(why) => return Err(ServiceError::bad_request(why)),
    };
    if cx.form.has("confirmed") {
        let request = ImportPaper {
            title: Some(title),
            partial: false,
            version_of: None,
            format: format.id().map(str::to_owned),
            language: Some(language),
            keep_order: cx.form.get("order")?,
            body: Upload(bytes),
        };
        let paper = cx.call(request).await?.row.paper;
        return Ok(Reply::done(
            format!("/papers/{paper}"),
            t("papers.paper_is_sealed_nobody"),
        ));
    }
    blocking::run(move || {
        let read = read_partly(Source {
            name: "",
            bytes: &bytes,
            format: Some(format),
            language: &language,
            title: &title,
        })?;
        Reply::fragment(&Checked {
            summary: Summary::of(&read.imported, &title, format),
            paper: STANDARD.encode(serde_json::to_vec(&read.imported.paper).map_err(ServiceError::fault)?),
            errors: input_errors(read.errors),
            warnings: read.imported.warnings.into_iter().map(InputError::from).collect(),
        })
    })
    .await?
}

pub(crate) async fn page(cx: Context) -> Outcome {
    let paper = cx.form.text("paper");
    let found = with_gates(&cx)
        .await?
        .into_iter()
        .find(|(_, row)| row.paper == paper);
    let (gate, row) =
        found.ok_or_else(|| ServiceError::not_found(t("papers.there_is_no_paper").with("paper", &paper)))?;
    let mut sittings = cx.call(ListSittings {}).await?;
    sittings.retain(|sitting| sitting.paper == paper);
    let first = sittings
        .iter()
        .filter(|one| one.reserve_of.is_none())
        .map(|one| one.opens - OPENS_AHEAD_MS)
        .filter(|at| *at > cx.now())
        .min();
    let proposed_time = row.release_at.or(first).map(Millis::input).unwrap_or_default();
    Reply::page(
        row.title.clone(),
        &Paper {
            cx: &cx,
            gate,
            row,
            sittings,
            proposed_time,
        },
    )
}

pub(crate) async fn decide(cx: Context) -> Outcome {
    let (form, paper) = (&cx.form, cx.form.text("paper"));
    let few = |name| {
        form.get::<u16>(name)
            .map(|count| u8::try_from(count).unwrap_or(u8::MAX))
    };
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
        "shares" => {
            let made = cx
                .call(DealShares {
                    paper,
                    body: MakeShares {
                        officers: few("officers")?,
                        need: few("need")?,
                    },
                })
                .await?;
            if made.decided.done {
                return Reply::fragment(&super::requests::Shares { made });
            }
            made.decided
        }
        other => return Err(unreadable(other)),
    };
    Ok(Reply::decided("", &decided))
}
