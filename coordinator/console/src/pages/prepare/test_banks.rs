//! The banks for tests. This page lists them, and takes the file of a new one. `questions` is a bank's own page, and `file`
//! previews and saves a file.

pub(crate) mod file;
pub(crate) mod questions;

use import::exported_paper::ExportedPaper;
use ops_api::{
    Download,
    prepare::test_banks::{BankRow, ListBanks, ReadBank, UnshareBank},
};
use protocol::language::Language;

use crate::prelude::*;

const ADDRESS: &str = "/banks";

#[derive(Template)]
#[template(path = "prepare/test_banks/list.html")]
struct Page {
    banks: Vec<BankRow>,
    may_share: bool,
    holds_tests: bool,
    /// The short name of the programme whose banks these are.
    programme: Option<String>,
}

/// Whether the caller has tests and banks of her own.
fn holds_tests(cx: &Context) -> bool {
    cx.is_examiner() || cx.installation().approves_alone
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let holds_tests = holds_tests(&cx);
    let programme: Option<String> = cx.form.get("programme")?;
    let page = Page {
        banks: cx
            .call(ListBanks {
                programme: programme.clone(),
            })
            .await?,
        may_share: cx.may_call::<UnshareBank>() && (!holds_tests || cx.has_examiners()),
        holds_tests,
        programme,
    };
    Reply::page(page.title(), &page)
}

impl Page {
    fn title(&self) -> Text {
        if self.holds_tests {
            t("banks.title")
        } else {
            t("banks.shared_banks")
        }
    }
}

pub(crate) async fn unshare(cx: Context) -> PageResult {
    let bank = cx.form.get("bank")?;
    Ok(Reply::decided(ADDRESS, &cx.call(UnshareBank { bank }).await?))
}

/// Downloads one paper of a bank with its key as an HTML file. The console's Content Security Policy forbids its styles.
pub(crate) async fn download(cx: Context) -> PageResult {
    let ExportedPaper { paper, key, .. } = read_part(&cx, cx.form.text("part")).await?;
    blocking::run(move || {
        let page = export::proof::page(&paper, key.as_ref(), true).into_bytes();
        Ok(Reply::File(
            format!("bank-{}.html", paper.paper),
            Download::new("text/html; charset=utf-8", std::iter::once(Ok(page))),
        ))
    })
    .await?
}

async fn read_part(cx: &Context, part: String) -> Result<ExportedPaper, ServiceError> {
    let document = cx.call(ReadBank { part }).await?;
    blocking::run(move || serde_json::from_slice(&document.bytes).map_err(ServiceError::fault)).await?
}
