//! The form that schedules the releases of all shifts by one request.

use ops_api::prepare::shifts::{PreviewReleases, ReleaseLead, ScheduleReleases};

use crate::{
    pages::{
        access::approval_steps,
        prepare::{exams, paper_planning::LEAD_MINUTES},
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "prepare/sittings/releases.html")]
struct ReleasesForm;

pub(crate) async fn page(cx: Context) -> PageResult {
    exams::named(&cx).await?;
    Reply::page(t("shifts.release_all"), &ReleasesForm)
}

pub(crate) async fn schedule(cx: Context) -> PageResult {
    let (exam, body) = (
        cx.form.text("exam"),
        ReleaseLead {
            minutes_before: cx.form.get("lead")?,
        },
    );
    let to = format!("/exams/{}", exam.percent_encoded());
    let preview = PreviewReleases {
        exam: exam.clone(),
        body: body.clone(),
    };
    approval_steps::ask(&cx, preview, ScheduleReleases { exam, body }, &to).await
}
