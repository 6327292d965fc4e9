//! The list of the debarred, and the forms that add to it and lift its entries.

use export::workbook::{Converter, Layout};
use ops_api::{
    Upload,
    prepare::debarments::{
        ChangeDebarments, Debarment, DebarmentChange, DebarmentList, ExportDebarments, ImportDebarments,
        Lifting, ListDebarments, PreviewDebarment, PreviewDebarmentFile,
    },
};

use crate::{form::unreadable, pages::access::approval_steps, prelude::*};

pub(crate) const ADDRESS: &str = "/candidates/debarred";

#[derive(Template)]
#[template(path = "prepare/debarments/page.html")]
struct DebarredPage<'a> {
    cx: &'a Context,
    list: DebarmentList,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let list = cx
        .call(ListDebarments {
            text: filled(&cx.form, "q"),
            skip: None,
            limit: None,
        })
        .await?;
    Reply::page(t("debarred.title"), &DebarredPage { cx: &cx, list })
}

pub(crate) async fn export(cx: Context) -> PageResult {
    let download = cx.call(ExportDebarments {}).await?;
    blocking::run(move || {
        let mut workbook = Converter::new(Layout::Table);
        for chunk in download.chunks {
            workbook
                .write(&chunk.map_err(ServiceError::fault)?)
                .map_err(ServiceError::fault)?;
        }
        Reply::workbook("debarred", workbook.finish())
    })
    .await?
}

pub(crate) async fn add(cx: Context) -> PageResult {
    let form = &cx.form;
    if form.text("from") == "file" {
        let act = ImportDebarments {
            columns: form.has("skip").then(|| "*=skip".into()),
            until: filled(form, "until"),
            reason: filled(form, "reason"),
            body: Upload(form.file()?.1),
        };
        return approval_steps::ask(&cx, PreviewDebarmentFile::from(&act), act, ADDRESS).await;
    }
    let number = filled(form, "number").map(|text| text.parse()).transpose();
    let one = Debarment {
        number: number.map_err(|_| ServiceError::bad_request(t("debarred.give_number")))?,
        application: form.text("application"),
        name: form.text("name"),
        date_of_birth: form.text("born"),
        mothers_name: form.text("mother"),
        until: form.text("until"),
        reason: form.text("reason"),
    };
    ask(&cx, DebarmentChange::Add(one)).await
}

pub(crate) async fn lift(cx: Context) -> PageResult {
    let ticked = cx.form.all("entry");
    let lifting = Lifting {
        entries: ticked
            .iter()
            .map(|entry| entry.parse::<u32>())
            .collect::<Result<_, _>>()
            .map_err(unreadable)?,
        ended: cx.form.has("ended"),
        reason: cx.form.text("reason"),
        ..Lifting::default()
    };
    ask(&cx, DebarmentChange::Lift(lifting)).await
}

async fn ask(cx: &Context, body: DebarmentChange) -> PageResult {
    let preview = PreviewDebarment { body: body.clone() };
    approval_steps::ask(cx, preview, ChangeDebarments { body }, ADDRESS).await
}

fn filled(form: &Form, name: &str) -> Option<String> {
    Some(form.text(name)).filter(|text| !text.is_empty())
}
