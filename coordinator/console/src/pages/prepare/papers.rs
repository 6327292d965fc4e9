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
    Download, InputError, MakeShares, PaperRow, ScheduleRequest, SittingRow, WithdrawRequest,
    access::{
        accounts::{AccountRow, ListAccounts},
        approvals::ListRequests,
    },
    input_errors,
    prepare::{
        exams::{ExamRow, GetExam},
        paper_file,
        papers::{
            DealShares, GetRepeats, ImportPaper, ListPapers, ReleasePaper, ScheduleRelease,
            UnscheduleRelease, WithdrawPaper,
        },
        shares::{DealToAccounts, DealingRow, FetchShare, ListDealings, NewDealing, OwnShare},
        sittings::ListSittings,
    },
};
use protocol::{
    choices::{Electives, listed},
    language::Language,
};

use self::settle::Settle;
use super::columns::{self, ColumnsStep};
use crate::{
    form::{Form, unreadable},
    pages::exam_day::sitting_summary::{self, Gate},
    prelude::*,
    reply::render,
};

/// The form proposes to open a paper this long before its first sitting.
const OPENS_AHEAD_MS: i64 = 15 * 60_000;

#[derive(Template)]
#[template(path = "prepare/papers/list.html")]
struct List {
    /// The exam that the paper is for, if the officer came from its page.
    exam: Option<ExamRow>,
    papers: Vec<(Gate, PaperRow)>,
}

/// A paper's file, with what its form says about reading it.
#[derive(Clone)]
pub(crate) struct Upload {
    format: Format,
    bytes: Bytes,
    language: String,
    options: Options,
    decisions: Decisions,
}

/// What a check of a paper found. Its template adds the button that seals the paper.
#[derive(Default, Template)]
#[template(path = "prepare/papers/findings.html")]
pub(crate) struct Findings {
    pub(crate) html: String,
    /// Whether it can be sealed.
    pub(crate) is_whole: bool,
    pub(crate) electives: Electives,
    /// The warning that the exam's applicants chose electives which the paper lacks.
    lacking: Option<Text>,
}

#[derive(Template)]
#[template(path = "prepare/papers/checked.html")]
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
#[template(path = "prepare/papers/page.html")]
struct Paper<'a> {
    cx: &'a Context,
    gate: Gate,
    row: PaperRow,
    sittings: Vec<SittingRow>,
    proposed_time: String,
    dealing: Option<DealingRow>,
    /// Those who can hold a share.
    accounts: Vec<AccountRow>,
    /// The name of its exam; empty if it has none.
    exam: String,
    /// Whether its exam's closing covers all its sittings.
    is_closed: bool,
    /// The warning of repeated questions, until the paper is released.
    repeats: Option<String>,
}

#[derive(Template)]
#[template(path = "prepare/papers/share.html")]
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
        .map(|row| (sitting_summary::release(&row, &requests, cx.now()), row))
        .collect())
}

pub(crate) async fn list(cx: Context) -> PageResult {
    Reply::page(
        t("common.papers"),
        &List {
            exam: super::exams::asked(&cx).await?,
            papers: with_gates(&cx).await?,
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

impl Upload {
    pub(crate) async fn read(form: &Form) -> Result<Self, ServiceError> {
        let (format, bytes) = uploaded(form).await?;
        let named = form
            .files()
            .first()
            .and_then(|(name, _)| format.language_of(name));
        Ok(Self {
            format,
            bytes,
            language: named.map_or_else(|| form.text("language"), str::to_owned),
            options: Options {
                key_from_emphasis: form.has("emphasis"),
                columns: columns::mapping(form)?,
            },
            decisions: settle::decisions(form)?,
        })
    }

    pub(crate) async fn check(&self, form: &Form) -> Result<Findings, ServiceError> {
        let (upload, form) = (self.clone(), form.clone());
        blocking::run(move || {
            let source = Source {
                name: "",
                bytes: &upload.bytes,
                format: Some(upload.format),
                language: &upload.language,
                title: &form.text("title"),
            };
            check(&form, source, upload.format, &upload.options, &upload.decisions)
        })
        .await?
    }

    /// The operation that seals it.
    pub(crate) fn request(self, form: &Form) -> Result<ImportPaper, ServiceError> {
        let (format, body) = paper_file::joined(self.format.id(), self.bytes, &self.decisions);
        Ok(ImportPaper {
            title: Some(form.text("title")),
            partial: false,
            version_of: None,
            format,
            language: Some(self.language),
            keep_order: form.get("order")?,
            penalty: form.get("penalty")?,
            columns: Some(self.options.columns.to_string()),
            key_from_emphasis: Some(self.options.key_from_emphasis),
            body,
        })
    }
}

pub(crate) async fn upload(cx: Context) -> PageResult {
    let upload = Upload::read(&cx.form).await?;
    if cx.form.has("confirmed") {
        let paper = cx.call(upload.request(&cx.form)?).await?.row.paper;
        return Ok(sealed(&cx, &paper));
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

/// A paper joins an exam through a sitting, so an officer who came from an exam goes on to plan one.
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

/// Says what the file would be as a paper, and keeps nothing of it.
fn check(
    form: &Form,
    source: Source<'_>,
    format: Format,
    options: &Options,
    decisions: &Decisions,
) -> Result<Findings, ServiceError> {
    let (mut imported, mut errors) = match read_with_decisions(source, &|_| None, options, decisions) {
        Ok(read) => (Some(read.imported), read.errors),
        Err(errors) => (None, errors),
    };
    if let Some(imported) = imported.as_mut().filter(|_| form.has("penalty")) {
        imported.set_penalty(form.text("penalty").parse().map_err(unreadable)?);
    }
    let paper = imported.as_ref().map(|imported| &imported.paper);
    let name = form.files().first().map_or("", |(name, _)| name);
    let mut settle =
        review(source, options, decisions).and_then(|review| Settle::of(review, paper, decisions, name));
    if imported.is_none() && settle.is_none() {
        let Some(columns) = survey::paper(format, source.bytes, &options.columns) else {
            return Err(errors.into());
        };
        let html = render(&ColumnsStep::of_paper(form, columns, input_errors(errors)))?;
        return Ok(Findings {
            html,
            ..Findings::default()
        });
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
    let offered = summary.iter().flat_map(|summary| summary.electives.keys());
    let electives = offered.filter_map(|name| name.parse().ok()).collect();
    let is_whole = summary.is_some();
    let html = render(&Checked {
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
    })?;
    Ok(Findings {
        html,
        is_whole,
        electives,
        lacking: None,
    })
}

pub(crate) async fn page(cx: Context) -> PageResult {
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

pub(crate) async fn decide(cx: Context) -> PageResult {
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
                return Reply::fragment(&crate::pages::access::requests::Shares { made });
            }
            made.decided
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
