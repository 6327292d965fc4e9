//! Papers: checking a file, sealing it, and deciding when it opens. An unsealed paper stays in its author's browser, which sends it
//! for each check and once more for the seal.

mod settle;

use std::collections::BTreeMap;

use base64::{Engine, engine::general_purpose::STANDARD};
use bytes::Bytes;
use import::{
    Options,
    decisions::Decisions,
    folder::packed,
    format::{Format, HEAD_BYTES, Recognised, recognise},
    paper::{Source, read_with_decisions},
    review::review,
    summary::Summary,
    survey,
};
use ops_api::{
    Download, InputError, MakeShares, PaperRow, ScheduleRequest, SittingRow, WithdrawRequest, input_errors,
    operations::{
        accounts::{AccountRow, ListAccounts},
        approvals::ListRequests,
        papers::{
            DealShares, GetRepeats, ImportPaper, ListPapers, ReleasePaper, ScheduleRelease,
            UnscheduleRelease, WithdrawPaper,
        },
        shares::{DealToAccounts, DealingRow, FetchShare, ListDealings, NewDealing, OwnShare},
        sittings::ListSittings,
    },
    paper_file,
};
use protocol::language::Language;

use self::settle::Settle;
use super::{
    columns::{self, Step},
    summary::{self, Gate},
};
use crate::{
    form::{Form, unreadable},
    prelude::*,
};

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
    settle: Option<Settle>,
    /// Of a paper that can be sealed.
    summary: Option<Summary>,
    /// Those that `settle` does not show; the same for the warnings.
    errors: Vec<InputError>,
    warnings: Vec<InputError>,
    /// The questions without their key, as Base64 of JSON.
    paper: Option<String>,
    /// Their file, to be sent again with the next decision or the seal; empty if there are none.
    decisions: String,
    /// What the person said the columns are, to be sent again with the seal.
    columns: String,
}

#[derive(Template)]
#[template(path = "papers/page.html")]
struct Paper<'a> {
    cx: &'a Context,
    gate: Gate,
    row: PaperRow,
    sittings: Vec<SittingRow>,
    proposed_time: String,
    dealing: Option<DealingRow>,
    /// Those who can hold a share.
    accounts: Vec<AccountRow>,
    is_in_exam: bool,
    /// The warning of repeated questions, until the paper is released.
    repeats: Option<String>,
}

#[derive(Template)]
#[template(path = "papers/share.html")]
struct Share {
    own: OwnShare,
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

pub(crate) async fn template(cx: Context) -> Outcome {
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

/// The uploaded file with its format. Several files are one paper, and become a zip.
async fn uploaded(form: &Form) -> Result<(Format, Bytes), ServiceError> {
    let files = form.files().to_vec();
    if files.len() > 1 {
        return blocking::run(move || {
            let by_name: BTreeMap<_, _> = files
                .iter()
                .map(|(name, bytes)| (name.clone(), bytes.to_vec()))
                .collect();
            if by_name.len() < files.len() {
                return Err(ServiceError::bad_request(t("papers.same_name")));
            }
            Ok((Format::Package, packed(&by_name).map_err(unreadable)?.into()))
        })
        .await?;
    }
    let (name, bytes) = form.file()?;
    match recognise(&name, &bytes[..bytes.len().min(HEAD_BYTES)]) {
        Recognised::Questions(format) => blocking::run(move || Ok((format.refined(&bytes), bytes))).await?,
        Recognised::Other(why) | Recognised::Unknown(why) => Err(ServiceError::bad_request(why)),
    }
}

pub(crate) async fn upload(cx: Context) -> Outcome {
    let (format, bytes) = uploaded(&cx.form).await?;
    let named = cx
        .form
        .files()
        .first()
        .and_then(|(name, _)| format.language_of(name));
    let language = named.map_or_else(|| cx.form.text("language"), str::to_owned);
    let title = cx.form.text("title");
    let options = Options {
        key_from_emphasis: cx.form.has("emphasis"),
        columns: columns::mapping(&cx.form)?,
    };
    let decisions = settle::decisions(&cx.form)?;
    if cx.form.has("confirmed") {
        let (format, body) = paper_file::joined(format.id(), bytes, &decisions);
        let request = ImportPaper {
            title: Some(title),
            partial: false,
            version_of: None,
            format,
            language: Some(language),
            keep_order: cx.form.get("order")?,
            columns: Some(options.columns.to_string()),
            key_from_emphasis: Some(options.key_from_emphasis),
            body,
        };
        let paper = cx.call(request).await?.row.paper;
        return Ok(Reply::done(
            format!("/papers/{paper}"),
            t("papers.paper_is_sealed_nobody"),
        ));
    }
    blocking::run(move || {
        let source = Source {
            name: "",
            bytes: &bytes,
            format: Some(format),
            language: &language,
            title: &title,
        };
        check(&cx.form, source, format, &options, &decisions)
    })
    .await?
}

/// Says what the file would be as a paper, and keeps nothing of it.
fn check(
    form: &Form,
    source: Source<'_>,
    format: Format,
    options: &Options,
    decisions: &Decisions,
) -> Outcome {
    let (imported, mut errors) = match read_with_decisions(source, &|_| None, options, decisions) {
        Ok(read) => (Some(read.imported), read.errors),
        Err(errors) => (None, errors),
    };
    let paper = imported.as_ref().map(|imported| &imported.paper);
    let name = form.files().first().map_or("", |(name, _)| name);
    let mut settle =
        review(source, options, decisions).and_then(|review| Settle::of(review, paper, decisions, name));
    if imported.is_none() && settle.is_none() {
        let Some(columns) = survey::paper(format, source.bytes, &options.columns) else {
            return Err(errors.into());
        };
        return Reply::fragment(&Step::of_paper(form, columns, input_errors(errors)));
    }
    let whole = imported.as_ref().filter(|_| errors.is_empty());
    let summary = whole.map(|imported| Summary::of(imported, source.title, format));
    let paper = paper
        .map(serde_json::to_vec)
        .transpose()
        .map_err(ServiceError::fault)?;
    let mut warnings = imported.map(|imported| imported.warnings).unwrap_or_default();
    if let Some(settle) = &mut settle {
        errors.errors.retain(|error| !settle.shows(error));
        warnings.retain(|warning| !settle.shows(warning));
        settle.other_errors = errors.errors.len();
    }
    Reply::fragment(&Checked {
        settle,
        summary,
        errors: input_errors(errors),
        warnings: warnings.into_iter().map(InputError::from).collect(),
        paper: paper.map(|json| STANDARD.encode(json)),
        decisions: if decisions.is_empty() {
            String::new()
        } else {
            decisions.to_string()
        },
        columns: options.columns.to_string(),
    })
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
    Reply::page(
        row.title.clone(),
        &Paper {
            dealing: dealings.into_iter().find(|one| one.paper == paper),
            accounts,
            repeats: repeats.map(|found| found.to_string()),
            is_in_exam: sittings.iter().any(|one| one.exam.is_some()),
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
        "deal" => {
            let body = NewDealing {
                holders: form.all("holder"),
                need: few("need")?,
            };
            cx.call(DealToAccounts { paper, body }).await?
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

pub(crate) async fn own_share(cx: Context) -> Outcome {
    let paper = cx.form.text("paper");
    let own = cx.call(FetchShare { paper }).await?;
    Reply::fragment(&Share { own })
}
