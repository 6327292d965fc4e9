//! The banks for tests. Officers share a file here. An examiner reads the shared banks and her own, and holds a test with one.

use import::exported_paper::ExportedPaper;
use ops_api::{
    Download,
    prepare::shared_banks::{
        BankRow, ListBanks, NewSharedBank, ReadBank, ShareBank, UnshareBank, UploadSharedBank,
    },
};
use protocol::language::Language;

use super::papers::Upload;
use crate::prelude::*;

const ADDRESS: &str = "/banks";

#[derive(Template)]
#[template(path = "prepare/shared_banks/page.html")]
struct Page {
    banks: Vec<BankRow>,
    may_share: bool,
    may_hold_test: bool,
}

#[derive(Template)]
#[template(path = "prepare/shared_banks/checked.html")]
struct Checked {
    html: String,
    is_whole: bool,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let page = Page {
        banks: cx.call(ListBanks {}).await?,
        may_share: cx.may_call::<ShareBank>(),
        may_hold_test: cx.is_examiner() || cx.installation().approves_alone,
    };
    Reply::page(page.title(), &page)
}

impl Page {
    fn has_shared(&self) -> bool {
        self.banks.iter().any(|one| one.shared.is_some())
    }

    fn title(&self) -> Text {
        if self.may_share {
            t("banks.shared_banks")
        } else {
            t("banks.title")
        }
    }
}

pub(crate) async fn share(cx: Context) -> PageResult {
    let (form, upload) = (&cx.form, Upload::read(&cx.form).await?);
    if !form.has("confirmed") {
        let found = upload.check(form).await?;
        return Reply::fragment(&Checked {
            html: found.html,
            is_whole: found.is_whole,
        });
    }
    let replaces = form.get("replaces")?;
    let uploaded = cx.call(UploadSharedBank::from(upload.request(form)?)).await?;
    let body = NewSharedBank {
        title: form.text("title"),
        papers: uploaded.papers,
        replaces,
    };
    Ok(Reply::decided(ADDRESS, &cx.call(ShareBank { body }).await?))
}

pub(crate) async fn unshare(cx: Context) -> PageResult {
    let bank = cx.form.get("bank")?;
    Ok(Reply::decided(ADDRESS, &cx.call(UnshareBank { bank }).await?))
}

/// Downloads one paper of a bank with its key as an HTML file. The console's Content Security Policy forbids its styles.
pub(crate) async fn read(cx: Context) -> PageResult {
    let part = cx.form.text("part");
    let document = cx.call(ReadBank { part }).await?;
    blocking::run(move || {
        let ExportedPaper { paper, key, .. } =
            serde_json::from_slice(&document.bytes).map_err(ServiceError::fault)?;
        let page = export::proof::page(&paper, key.as_ref(), true).into_bytes();
        Ok(Reply::File(
            format!("bank-{}.html", paper.paper),
            Download::new("text/html; charset=utf-8", std::iter::once(Ok(page))),
        ))
    })
    .await?
}
