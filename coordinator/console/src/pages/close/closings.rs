//! The pages for closing an exam: the preview, the progress of writing the answer sheets, and the files for the
//! observer and for the board's safe.

pub(crate) mod class_test;
pub(crate) mod exceptions;

use ops_api::{
    access::approvals::{ListRequests, PendingRequest},
    close::closings::{
        AdoptSittings, Adoption, CloseExam, EditionRow, EditionStage, ExportClosing, ListEditions,
        PreviewClosing,
    },
    outline::in_groups,
    prepare::exams::{ExamRow, ExamStep},
};
use protocol::ids::SittingId;

use crate::{
    form::unreadable,
    pages::{
        access::approval_steps::{self, confirmation},
        prepare::exams,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "close/closings/page.html")]
struct Closing {
    exam: ExamRow,
    /// The editions of the answer sheets that closings created, the newest first. Editions from exceptions are left
    /// out.
    closings: Vec<EditionRow>,
    /// The request to close the exam, while it waits for a second officer.
    request: Option<PendingRequest>,
    /// Whether the exam has sittings that no closing covers.
    is_open: bool,
    /// An examiner has no observer and no safe, and so gets no files.
    is_examiner: bool,
}

#[derive(Template)]
#[template(path = "close/closings/preview.html")]
struct ClosingPreviewPage<'a> {
    cx: &'a Context,
    exam: ExamRow,
    shown: approval_steps::Shown,
    /// The number of changes during the exam that the preview shows. The approval is refused if there are more by then.
    differences: String,
    /// The number of absentees, if this is a class test and only they keep it from being closed.
    absentees: Option<u64>,
    /// The candidates who have begun and not handed in.
    open: ops_api::NamedCandidates,
    /// The names and numbers of the first of them, if this is a class test.
    open_names: Vec<String>,
    lacks_old_disk: bool,
    /// Whether the preview names an exam server that has not delivered.
    lacks_answers: bool,
}

/// The printable record of an edition's root hash, which the observer takes away.
#[derive(Template)]
#[template(path = "close/closings/record.html")]
struct Record<'a> {
    exam: &'a ExamRow,
    edition: &'a EditionRow,
    root: &'a str,
}

fn edition_name(edition: &EditionRow) -> Text {
    let name = if edition.is_exception {
        t("closings.edition_exception")
    } else {
        t("closings.edition_closing")
    };
    name.with("number", edition.number)
}

/// Returns the exam that the address names, and its editions with the newest first.
async fn with_editions(cx: &Context) -> Result<(ExamRow, Vec<EditionRow>), ServiceError> {
    let exam = exams::named(cx).await?;
    let mut editions = cx
        .call(ListEditions {
            exam: exam.name.clone(),
        })
        .await?;
    editions.reverse();
    Ok((exam, editions))
}

/// Renders the closing's page. The page is polled, so the preview, which reads every attempt, is loaded separately.
pub(crate) async fn page(cx: Context) -> PageResult {
    let (exam, mut closings) = with_editions(&cx).await?;
    closings.retain(|edition| !edition.is_exception);
    let requests = if cx.is_examiner() {
        Vec::new()
    } else {
        cx.call(ListRequests {}).await?
    };
    let request = requests
        .into_iter()
        .find(|one| one.kind == ops_api::ActKind::Closing && one.exam.as_ref() == Some(&exam.name));
    Reply::page(
        t("closings.closing_of_title").with("title", &exam.title),
        &Closing {
            is_examiner: cx.is_examiner(),
            is_open: !matches!(exam.step, ExamStep::Closing | ExamStep::Closed),
            exam,
            closings,
            request,
        },
    )
}

pub(crate) async fn preview(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    let mut found = cx
        .call(PreviewClosing {
            exam: exam.name.clone(),
        })
        .await?;
    let differences = found.differences.count.to_string();
    let has_finished = class_test::has_finished(&cx, &exam, &found).await?;
    let absentees = has_finished.then(|| class_test::absentees(&exam, &found));
    if exam.has_slips() {
        class_test::omit_healthy_nodes(&mut found);
    }
    let (open, lacks_old_disk) = (
        found.open.clone(),
        exam.has_slips() && class_test::lacks_old_disk(&found),
    );
    let open_names = class_test::names(&cx, &exam, &open).await;
    let lacks_answers = found.outstanding.iter().any(|site| site.written_off.is_none());
    let shown = approval_steps::show(&cx, &exam.name, found).await?;
    Reply::fragment(&ClosingPreviewPage {
        cx: &cx,
        exam,
        shown,
        differences,
        absentees,
        open,
        open_names,
        lacks_old_disk,
        lacks_answers,
    })
}

pub(crate) async fn close(cx: Context) -> PageResult {
    let request = CloseExam {
        differences: cx.form.get("differences")?,
        exam: cx.form.text("exam"),
        body: confirmation(&cx.form),
    };
    if cx.call(request).await?.done && exams::named(&cx).await?.has_slips() {
        return class_test::to_results(&cx).await;
    }
    // No message is needed, because the page shows whether the closing waits for approval or is under way.
    Ok(Reply::done("", ""))
}

pub(crate) async fn record(cx: Context) -> PageResult {
    let (number, (exam, editions)) = (cx.form.get::<u32>("number")?, with_editions(&cx).await?);
    let edition = editions.iter().find(|edition| edition.number == number);
    let (edition, root) = edition
        .and_then(|edition| Some((edition, edition.root.as_deref()?)))
        .ok_or_else(|| ServiceError::not_found(t("closings.no_signed_edition").with("number", number)))?;
    Reply::page(
        format!("{}: {}", exam.title, edition_name(edition)),
        &Record {
            exam: &exam,
            edition,
            root,
        },
    )
}

/// Downloads one file of an edition, under the same name as in the folder that the command line writes.
pub(crate) async fn file(cx: Context) -> PageResult {
    let (number, file) = (cx.form.get::<u32>("number")?, cx.form.text("file"));
    let name = match file.as_str() {
        "proof" => format!("{number}.tlog-proof"),
        other => format!("{number}-{other}.jsonl"),
    };
    let exam = cx.form.text("exam");
    Ok(Reply::File(
        name,
        cx.call(ExportClosing { exam, number, file }).await?,
    ))
}

pub(crate) async fn adopt(cx: Context) -> PageResult {
    let ticked = cx.form.all("sitting");
    if ticked.is_empty() {
        return Err(ServiceError::bad_request(t("closings.tick_a_sitting")));
    }
    let sittings = ticked
        .iter()
        .map(|id| id.parse::<SittingId>().map_err(unreadable));
    let body = Adoption {
        sittings: sittings.collect::<Result<_, _>>()?,
    };
    let exam = cx.form.text("exam");
    Ok(Reply::decided("", &cx.call(AdoptSittings { exam, body }).await?))
}
