//! `parikshactl exam schedule` schedules the release of every shift's paper with a single request.

use ops_api::prepare::shifts::{PreviewReleases, ReleaseLead, ScheduleReleases};

use super::arguments::ScheduleOptions;
use crate::{
    access::approver::{Approved, Approver},
    client::Client,
    failure::Failure,
    output::Output,
    prepare::release::summary,
};

pub(super) async fn run(options: ScheduleOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, body) = (
        options.name,
        ReleaseLead {
            minutes_before: options.before,
        },
    );
    let approver = Approver::new(client, output).dry_run(options.dry_run);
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
