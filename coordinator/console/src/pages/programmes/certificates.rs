//! A programme's certificates of completion: the officers' form for the rule, and what its managers see and confirm.

use ops_api::programmes::certificates::{
    CertificateRule, CertificateWithdrawal, Certificates, ExportCertificates, GetCertificates,
    PreviewCertificateRule, RoundCondition, SetCertificateRule, WithdrawCertificates,
};

use crate::{pages::access::approval_steps, prelude::*, reply::for_excel};

/// The number of empty lines that the form offers for further conditions.
const SPARE_LINES: usize = 2;

#[derive(Template)]
#[template(path = "programmes/certificates/page.html")]
struct CertificatesPage<'a> {
    cx: &'a Context,
    address: String,
    all: Certificates,
    /// The form's lines: a round's number and a percentage, either of which may be empty.
    lines: Vec<(String, String)>,
}

#[derive(Template)]
#[template(path = "programmes/certificates/confirm.html")]
struct Confirm {
    count: usize,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let programme = cx.form.text("programme");
    let address = format!("/programmes/{}", programme.percent_encoded());
    let all = cx.call(GetCertificates { programme }).await?;
    let line = |one: &RoundCondition| {
        (
            one.round.to_string(),
            one.percent.map_or_default(|own| own.to_string()),
        )
    };
    let mut lines: Vec<_> = match &all.rule {
        Some(rule) => rule.conditions.iter().map(line).collect(),
        None => vec![("1".into(), String::new()), ("2".into(), "70".into())],
    };
    lines.resize(lines.len() + SPARE_LINES, Default::default());
    let page = CertificatesPage {
        cx: &cx,
        address,
        all,
        lines,
    };
    Reply::page(t("completions.title"), &page)
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let programme = cx.form.text("programme");
    let name = format!("{programme}-certificates.csv");
    Ok(Reply::File(
        name,
        for_excel(cx.call(ExportCertificates { programme }).await?),
    ))
}

pub(crate) async fn set_rule(cx: Context) -> PageResult {
    let lines = cx.form.all("round").into_iter().zip(cx.form.all("percent"));
    let filled = lines.filter(|(round, percent)| !(round.trim().is_empty() && percent.trim().is_empty()));
    let conditions = filled.map(|(round, percent)| {
        let percent = Some(percent.trim()).filter(|text| !text.is_empty());
        Some(RoundCondition {
            round: round.trim().parse().ok()?,
            percent: percent.map(str::parse).transpose().ok()?,
        })
    });
    let conditions: Option<_> = conditions.collect();
    let hours = cx.form.text("hours").parse().ok();
    let body = CertificateRule {
        title: cx.form.text("title"),
        hours: hours.ok_or_else(|| ServiceError::bad_request(t("completions.needs_hours")))?,
        conditions: conditions.ok_or_else(|| ServiceError::bad_request(t("completions.needs_numbers")))?,
    };
    let programme = cx.form.text("programme");
    let preview = PreviewCertificateRule {
        programme: programme.clone(),
        body: body.clone(),
    };
    approval_steps::ask(&cx, preview, SetCertificateRule { programme, body }, "").await
}

pub(crate) async fn withdraw(cx: Context) -> PageResult {
    let ticked = cx.form.all("holder");
    let candidates: Vec<_> = ticked.iter().filter_map(|one| one.parse().ok()).collect();
    let count = candidates.len();
    if count == 0 {
        return Err(ServiceError::bad_request(t("completions.tick_somebody")));
    }
    if !cx.form.has("confirmed") {
        return Reply::fragment(&Confirm { count });
    }
    let (programme, body) = (cx.form.text("programme"), CertificateWithdrawal { candidates });
    cx.call(WithdrawCertificates { programme, body }).await?;
    Ok(Reply::done("", t("completions.are_withdrawn").count(count)))
}
