//! `parikshactl portal` adds and removes portals, checks that they have their files, and schedules publications on
//! them.

mod arguments;
pub(crate) mod stick;
#[cfg(test)]
mod tests;
mod view;

use std::time::Duration;

use ops_api::publish::portal::{
    ApprovePortalLinks, GetSchedule, InvitePortal, LinkAddresses, ListPortalLinks, ListPortals, NewPortal,
    NewTiming, PortalAddress, PortalRow, RemovePortal, SchedulePublication, ScheduledPublication,
};
use tokio::time::{Instant, sleep};

pub(crate) use self::arguments::PortalCommand;
use self::arguments::{InviteOptions, ScheduleOptions};
use crate::{
    client::Client,
    dry_run,
    failure::Failure,
    files,
    output::Output,
    prepare::{board, release::summary},
    times,
};

const LOOK_EVERY: Duration = Duration::from_millis(250);
const TIMEOUT_SECONDS: u32 = 600;

pub(crate) async fn run(command: PortalCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        PortalCommand::Invite(options) => invite(options, client, output).await,
        PortalCommand::Remove { url } => {
            let body = PortalAddress { url };
            client.call(RemovePortal { body: body.clone() }).await?;
            output.show(&body, |PortalAddress { url }| {
                format!("{url} is removed. It shows what it has until somebody turns it off")
            })
        }
        PortalCommand::Status { wait, timeout } => {
            let timeout = Duration::from_secs(timeout.unwrap_or(TIMEOUT_SECONDS).into());
            status(wait.then_some(timeout), client, output).await
        }
        PortalCommand::Links { approve } if approve.is_empty() => {
            output.show(&client.call(ListPortalLinks {}).await?, |all| view::links(all))
        }
        PortalCommand::Links { approve } => {
            let body = LinkAddresses { urls: approve };
            output.show(&client.call(ApprovePortalLinks { body }).await?, summary)
        }
        PortalCommand::Schedule(options) => {
            if let Some(number) = options.number {
                return schedule(&options, number, client, output).await;
            }
            let all = client.call(GetSchedule { exam: options.exam }).await?;
            output.show(&all, |all| view::schedule(all, times::now_ms()))
        }
        PortalCommand::Export { folder } => stick::export(&folder, client, output).await,
        PortalCommand::Collect { folder } => stick::collect(&folder, client, output).await,
    }
}

async fn invite(options: InviteOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let ca = options.ca.as_deref().map(files::read_input).transpose()?;
    let body = NewPortal {
        url: options.url,
        ca_certificate: import::decode(&ca.unwrap_or_default()).into_owned(),
        is_offline: options.offline,
        takes_objections: options.objections.then_some(true),
    };
    let made = client.call(InvitePortal { body }).await?;
    output.show(&made, |made| made.invitation.0.clone())?;
    output.note_unless(made.changed);
    let objections = if made.takes_objections { "the" } else { "no" };
    output.note(&format!(
        "{} takes {objections} objections. Keep this invitation secret, and paste it when `pariksha-portal setup` asks for it",
        made.url
    ));
    Ok(())
}

async fn status(wait: Option<Duration>, client: &Client, output: &Output) -> Result<(), Failure> {
    let began = Instant::now();
    let look = async {
        loop {
            let rows = client.call(ListPortals {}).await?;
            // Keep waiting despite a problem, because a portal that does not answer may be starting.
            if !rows.iter().any(is_behind) || wait.is_none_or(|wait| began.elapsed() >= wait) {
                return Ok::<_, Failure>(rows);
            }
            sleep(LOOK_EVERY).await;
        }
    };
    let rows = output.spin("asking the portals", look).await?;
    output.show(&rows, |rows| view::portals(rows))?;
    verdict(&rows, wait)
}

fn is_behind(row: &PortalRow) -> bool {
    !row.is_offline && !row.is_current
}

fn verdict(rows: &[PortalRow], waited: Option<Duration>) -> Result<(), Failure> {
    let why = if rows.iter().any(|row| !row.problems.is_empty()) {
        "a portal has a problem; the report says what to do"
    } else if waited.is_some() && rows.is_empty() {
        "there is no portal to wait for"
    } else if waited.is_some() && rows.iter().any(is_behind) {
        "a portal is not up to date yet; wait longer with --timeout"
    } else {
        return Ok(());
    };
    Err(Failure::Portals(why))
}

pub(crate) async fn scheduled(
    exam: &str,
    number: u32,
    client: &Client,
) -> Result<ScheduledPublication, Failure> {
    let all = client.call(GetSchedule { exam: exam.into() }).await?;
    all.into_iter().find(|row| row.number == number).ok_or_else(|| {
        Failure::conflict(format!(
            "exam {exam} has no publication {number}; `portal schedule {exam}` lists them"
        ))
    })
}

async fn schedule(
    options: &ScheduleOptions,
    number: u32,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let exam = &options.exam;
    let held = scheduled(exam, number, client).await?;
    let now = times::now_ms();
    let body = timing(options, &client.zone().await?, held.live_at, now)?;
    let what = format!("publication {number} of exam {exam}, the {},", held.stage);
    let planned = view::timing(
        body.live_at.or(held.live_at).unwrap_or(now),
        body.objections_until.or(held.objections_until),
        now,
    );
    let lack = board::missing(client)
        .await
        .map(|what| format!(" The portals lack the board's {what}; see `parikshactl board set`."));
    let consequence = format!(
        "After this, {what} {planned}. What is live cannot be taken down.{}",
        lack.unwrap_or_default()
    );
    let request = SchedulePublication {
        exam: exam.clone(),
        number,
        body,
    };
    if options.dry_run {
        return dry_run::show(request, &consequence, client, output).await;
    }
    if !output.agreed(&format!("{consequence} Go on?")) {
        return Err(Failure::Other("nothing was changed".into()));
    }
    let done = client.call(request).await?;
    output.show(&done, |done| {
        let times = view::timing(done.live_at, done.objections_until, times::now_ms());
        format!("{what} {times}")
    })?;
    board::warn(&done.warnings, client, output).await;
    output.note("to see that the portals have it: parikshactl portal status --wait");
    Ok(())
}

/// Resolves the times in `options`. A relative deadline for objections counts from when the publication goes live, or
/// from now if it is live already. `held_live_at` is the time that was scheduled before, if any.
fn timing(
    options: &ScheduleOptions,
    zone: &protocol::zone::Zone,
    held_live_at: Option<i64>,
    now: i64,
) -> Result<NewTiming, Failure> {
    let live_at = options.at.map(|at| at.resolve_ms(zone, now)).transpose()?;
    let from = live_at.or(held_live_at).map_or(now, |at| at.max(now));
    let until = options.objections_until.map(|until| until.resolve_ms(zone, from));
    Ok(NewTiming {
        live_at,
        objections_until: until.transpose()?,
    })
}
