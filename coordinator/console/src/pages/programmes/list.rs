//! Previews and imports a programme's list, and offers it as a workbook.

use ops_api::programmes::{
    charter::{GetProgramme, ProgrammeRow},
    list::{ExportList, ImportList, ListChanges},
};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "programmes/list/page.html")]
struct ListPage {
    programme: ProgrammeRow,
    /// The address of the programme's page.
    base: String,
    is_manager: bool,
}

#[derive(Template)]
#[template(path = "programmes/list/checked.html")]
struct Checked {
    found: ListChanges,
    /// Whether the form was confirmed without agreeing to the warnings.
    was_early: bool,
}

fn base(cx: &Context) -> String {
    format!("/programmes/{}", cx.form.text("programme").percent_encoded())
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let programme = cx.form.text("programme");
    let page = ListPage {
        programme: cx.call(GetProgramme { programme }).await?,
        base: base(&cx),
        is_manager: cx.programme().is_some(),
    };
    Reply::page(t("programme_list.title"), &page)
}

pub(crate) async fn import(cx: Context) -> PageResult {
    let form = &cx.form;
    // Pasted rows are not trimmed, because a tab at the start is an empty cell.
    let pasted = form.with_prefix("rows").next().map_or("", |(_, text)| text);
    let body = match (form.file(), pasted) {
        (Ok((_, bytes)), _) => ops_api::Upload(bytes),
        (Err(missing), rows) if rows.trim().is_empty() => return Err(missing),
        (Err(_), rows) => rows.as_bytes().to_vec().into(),
    };
    let was_early = form.has("confirmed") && !form.has("agreed");
    let confirmed = form.has("confirmed") && !was_early;
    let request = ImportList {
        programme: form.text("programme"),
        confirmed,
        preview: Some(form.text("preview")),
        body,
    };
    let found = cx.call(request).await?;
    if confirmed {
        let message = t("programme_list.is_imported").count(found.people.grouped());
        return Ok(Reply::done(base(&cx), message));
    }
    Reply::fragment(&Checked { found, was_early })
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let programme = cx.form.text("programme");
    let name = format!("{programme}-list");
    let file = cx
        .call(ExportList {
            programme,
            format: None,
        })
        .await?;
    Reply::workbook(&name, Ok(file.bytes))
}
