//! Whether an exam needs locked computers, and its files for Safe Exam Browser.

use ops_api::{
    Download,
    prepare::exams::{ExamAction, ExamChange, ExamRow, ListSebFiles, SebFile, UpdateExam},
};

use crate::{archive, prelude::*};

#[derive(Template)]
#[template(path = "prepare/exams/lock.html")]
struct Page<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    files: Vec<SebFile>,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let exam = &super::named(&cx).await?;
    let files = if exam.needs_lock {
        cx.call(request(&cx)?).await?
    } else {
        Vec::new()
    };
    Reply::page(t("lock.locked_computers"), &Page { cx: &cx, exam, files })
}

pub(crate) async fn set(cx: Context) -> PageResult {
    let body = ExamChange {
        needs_lock: Some(cx.form.get("needs_lock")?),
        ..ExamChange::default()
    };
    let exam = cx.form.text("exam");
    cx.call(UpdateExam { exam, body }).await?;
    Ok(Reply::done("", t("lock.it_is_saved")))
}

/// Downloads one node's file or, if no node is named, a ZIP archive of all files, both with and without screen reader
/// support.
pub(crate) async fn file(cx: Context) -> PageResult {
    let (mut files, node) = (cx.call(request(&cx)?).await?, cx.form.text("node"));
    if node.is_empty() {
        let mut others = request(&cx)?;
        others.screen_reader = !others.screen_reader;
        files.extend(cx.call(others).await?);
        let all = archive::zipped(files.into_iter().map(download).collect());
        return Ok(Reply::File(format!("{} seb.zip", cx.form.text("exam")), all));
    }
    let found = files.into_iter().find(|one| one.node == node);
    let (name, file) = download(found.ok_or_else(|| ServiceError::not_found(t("lock.no_such_server")))?);
    Ok(Reply::File(name, file))
}

fn request(cx: &Context) -> Result<ListSebFiles, ServiceError> {
    let (exam, district) = (cx.form.text("exam"), cx.form.get("district")?);
    Ok(ListSebFiles {
        exam,
        district,
        screen_reader: cx.form.get("screen_reader")?,
    })
}

fn download(file: SebFile) -> (String, Download) {
    let chunks = std::iter::once(Ok(file.text.into_bytes()));
    (file.name, Download::new(export::seb::MEDIA_TYPE, chunks))
}
