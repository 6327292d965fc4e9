//! Publishing an exam's key or result, and the files by which others check a publication.

use ops_api::{
    close::closings::{ExportClosing, ListEditions},
    outline::in_groups,
    prepare::exams::ExamRow,
    publish::{
        portal::PortalRow,
        publications::{
            ExportCandidateFile, ExportPublication, ListPublications, NewPublication, PreviewPublication,
            PublicationRow, Publish, Stage,
        },
    },
};
use results::publication::names;

use super::{
    portal::schedule::{self, Schedule, closing, delivery, is_live},
    results::publication,
};
use crate::{
    archive,
    form::unreadable,
    naming::Named,
    pages::{
        access::approval_steps::{self, confirmation},
        prepare::exams::has_closing,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "publish/publications/page.html")]
struct Publications<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    /// The exam's publications, the newest first.
    rows: Vec<PublicationRow>,
    schedule: &'a Schedule,
    portals: Vec<PortalRow>,
}

impl Publications<'_> {
    /// Returns the stages that can be published now, each as its value in the form, its name and an explanation.
    fn stages(&self) -> Vec<(&'static str, Text, Text)> {
        let choice = |stage: &Stage| match stage {
            Stage::Provisional => ("provisional", stage.name(), t("publications.provisional_means")),
            Stage::Interim => ("interim", stage.name(), t("publications.interim_means")),
            Stage::Final => ("final", stage.name(), t("publications.final_means")),
            Stage::Correction => ("correction", stage.name(), t("publications.correction_means")),
        };
        self.exam.next_stages.iter().map(choice).collect()
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let schedule = &Schedule::named(&cx).await?;
    let (exam, portals) = (&schedule.exam, schedule::portals(&cx, schedule).await?);
    let mut rows = cx
        .call(ListPublications {
            exam: exam.name.clone(),
        })
        .await?;
    rows.reverse();
    let title = t("publications.of_title").with("title", &exam.title);
    Reply::page(
        title,
        &Publications {
            cx: &cx,
            exam,
            rows,
            schedule,
            portals,
        },
    )
}

pub(crate) async fn publish(cx: Context) -> PageResult {
    let (form, exam) = (&cx.form, cx.form.text("exam"));
    let stage = match form.text("stage").as_str() {
        "provisional" => Stage::Provisional,
        "interim" => Stage::Interim,
        "final" => Stage::Final,
        "correction" => Stage::Correction,
        other => return Err(unreadable(other)),
    };
    let body = NewPublication {
        stage,
        note: form.text("note"),
        code: confirmation(form).code,
    };
    let preview = PreviewPublication {
        exam: exam.clone(),
        body: body.clone(),
    };
    approval_steps::ask(&cx, preview, Publish { exam, body }, "").await
}

/// Downloads the auditor's set as a ZIP archive. Unpacked, it is the folder that `parikshactl verify` reads.
pub(crate) async fn auditors_set(cx: Context) -> PageResult {
    let exam = || cx.form.text("exam");
    let PublicationRow { number, editions, .. } = publication(&cx, cx.form.get("number")?).await?;
    let mut files = Vec::new();
    for name in [
        names::PROOF,
        names::DECISIONS,
        names::KEYS,
        names::MARKS,
        names::RESULTS,
    ] {
        let request = ExportPublication {
            exam: exam(),
            number,
            file: name.into(),
        };
        files.push((name.to_owned(), cx.call(request).await?));
    }
    let all = cx.call(ListEditions { exam: exam() }).await?;
    for (number, edition) in (1..=editions).zip(all) {
        let differences = edition
            .has_differences
            .then_some(("differences", "-differences.jsonl"));
        for (file, ending) in [("proof", ".tlog-proof"), ("sheets", "-sheets.jsonl")]
            .into_iter()
            .chain(differences)
        {
            let request = ExportClosing {
                exam: exam(),
                number,
                file: file.into(),
            };
            files.push((
                format!("{}/{number}{ending}", names::SHEETS),
                cx.call(request).await?,
            ));
        }
    }
    Ok(Reply::File(
        format!("{}-publication-{number}.zip", exam()),
        archive::zipped(files),
    ))
}

pub(crate) async fn proof(cx: Context) -> PageResult {
    let (exam, number) = (cx.form.text("exam"), cx.form.get("number")?);
    let name = format!("{exam}-{number}-{}", names::PROOF);
    let file = names::PROOF.into();
    Ok(Reply::File(
        name,
        cx.call(ExportPublication { exam, number, file }).await?,
    ))
}

pub(crate) async fn candidates_file(cx: Context) -> PageResult {
    let (exam, number, candidate) = (
        cx.form.text("exam"),
        cx.form.get("number")?,
        cx.form.get("candidate")?,
    );
    let name = format!("{exam}-{number}-{candidate}.tlog-proof");
    Ok(Reply::File(
        name,
        cx.call(ExportCandidateFile {
            exam,
            number,
            candidate,
        })
        .await?,
    ))
}
