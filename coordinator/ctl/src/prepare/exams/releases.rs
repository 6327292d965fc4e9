//! `parikshactl exam schedule` schedules the release of every shift's paper with a single request.

use ops_api::prepare::shifts::{
    PlannedRelease, PreviewReleases, ReleaseLead, ReleasesPreview, ScheduleReleases,
};

use super::arguments::ScheduleOptions;
use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    output::{Output, printable, table},
    prepare::release::summary,
    times,
};

pub(super) async fn run(options: ScheduleOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, body) = (
        options.name,
        ReleaseLead {
            minutes_before: options.before,
        },
    );
    let client = options.officer.on(client)?;
    let approver = Approver::new(&client, output).dry_run(options.dry_run);
    let request = PreviewReleases {
        exam: exam.clone(),
        body: body.clone(),
    };
    let Some(preview) = approver.review(request, "Release them at these times?").await? else {
        return Ok(());
    };
    let (decided, preview) = (
        approver.approve(ScheduleReleases { exam, body }).await?,
        Some(preview),
    );
    output.show(&Approved { decided, preview }, |one| summary(&one.decided))
}

pub(crate) fn preview(preview: &ReleasesPreview) -> String {
    let cells = |one: &PlannedRelease| {
        vec![
            printable(&one.title),
            one.paper.clone(),
            times::shown(one.at),
            times::shown(one.opens),
        ]
    };
    let mut lines = vec![table(
        &["sitting", "paper", "released", "opens"],
        preview.releases.iter().map(cells),
    )];
    lines.extend(
        preview
            .warnings
            .iter()
            .map(|text| format!("WARNING: {}", printable(text))),
    );
    lines.join("\n")
}
