//! Simulated teachers who sit the sample exam at a human pace, so that the user has an exam to watch, and to disrupt by
//! cutting lines.

mod hall;
pub(crate) mod scripted;

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use anyhow::Context;
use daemon::{CancellationToken, Tasks, stdout};
use indicatif::{ProgressBar, ProgressStyle};
use protocol::{
    ids::{ItemNo, SittingId},
    outline::ResponseKind,
};
use rand::{RngExt, rngs::StdRng};

use self::hall::Hall;
use crate::{
    demo::{plan::Plan, sample},
    teacher::{Client, Given, SittingView, Started, any_response, submission_id},
};

/// The number of teachers who sit in the background: twelve of the twenty candidates in each district. The other
/// candidates are left for the user.
const BACKGROUND_TEACHERS: u32 = 60;

/// The teachers arrive at random within this time.
const ARRIVAL: Duration = Duration::from_secs(20);

/// Seconds between two answers of one teacher.
const THINK_SECONDS: std::ops::Range<f64> = 1.0..5.0;

/// The interval between a teacher's heartbeats. It is well below the time after which the invigilator's page flags a
/// candidate as silent.
const HEARTBEAT: Duration = Duration::from_secs(10);

/// The interval at which a waiting teacher checks whether the exam can be started.
const LOOK_AGAIN: Duration = Duration::from_secs(2);

/// The errors from starting an attempt after which a teacher waits and tries again.
const COMES_LATER: [&str; 3] = ["not-open", "not-released", "no-paper"];

/// The errors from starting an attempt that mean it is open on another device.
const IS_ELSEWHERE: [&str; 2] = ["open-elsewhere", "unlock-needed"];

/// The maximum number of retries of a call while nodes are busy or unreachable.
const RETRY_LIMIT: usize = 600;

#[derive(Debug, Default)]
struct Counts {
    acknowledged: AtomicU64,
    submitted: AtomicU64,
    failed: AtomicU64,
    without_exam: AtomicU64,
}

/// Starts `count` simulated teachers on the sample's sitting, and shows their progress.
pub fn start(plan: &Plan, count: usize, tasks: &Tasks) {
    tasks.spawn_brief("simulation", run(plan.clone(), count, tasks.clone()));
}

/// Starts simulated teachers on a new sample's sitting in the background. They hand in after 3 to 47 minutes.
pub(crate) fn start_background(plan: &Plan, tasks: &Tasks) -> anyhow::Result<()> {
    let hall = Hall::open(plan)?;
    for index in 0..BACKGROUND_TEACHERS {
        let (hall, stop) = (hall.clone(), tasks.child_token());
        tasks.spawn_brief("simulated-teacher", async move {
            // Errors are ignored: a teacher gives up if the user cancels the sitting or leaves the node stopped.
            stop.run_until_cancelled(sit(hall, &Counts::default(), 2.0 + f64::from(index) / 2.0))
                .await;
        });
    }
    Ok(())
}

async fn run(plan: Plan, count: usize, tasks: Tasks) -> anyhow::Result<()> {
    let hall = Hall::open(&plan)?;
    stdout::line(format_args!(
        "{count} simulated teachers now sit the exam, for about two minutes. If you stop before, their exams stay open until their time is over."
    ))?;
    let counts = Arc::new(Counts::default());
    for _ in 0..count {
        let (hall, counts, stop) = (hall.clone(), Arc::clone(&counts), tasks.child_token());
        tasks.spawn_brief("simulated-teacher", async move {
            tokio::select! {
                () = stop.cancelled() => {}
                done = sit(hall, &counts, 1.0) => if let Err(error) = done {
                    counts.failed.fetch_add(1, Ordering::Relaxed);
                    tracing::warn!(error = format!("{error:#}"), "a simulated teacher gave up");
                }
            }
        });
    }
    show_progress(count as u64, &counts, &tasks.child_token()).await;
    Ok(())
}

async fn show_progress(total: u64, counts: &Counts, stop: &CancellationToken) {
    let style = ProgressStyle::with_template("{bar:30} {pos}/{len} submitted, {msg}")
        .unwrap_or_else(|_| ProgressStyle::default_bar());
    let bar = ProgressBar::new(total).with_style(style);
    let mut tick = tokio::time::interval(Duration::from_millis(500));
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            _ = tick.tick() => {}
        }
        let [submitted, failed, without_exam, acknowledged] = [
            &counts.submitted,
            &counts.failed,
            &counts.without_exam,
            &counts.acknowledged,
        ]
        .map(|count| count.load(Ordering::Relaxed));
        bar.set_position(submitted);
        bar.set_message(format!("{acknowledged} answers acknowledged, {failed} gave up"));
        if submitted + failed + without_exam >= total {
            bar.finish();
            let _ = stdout::line(format_args!(
                "{submitted} simulated teachers submitted, {acknowledged} answers acknowledged, {failed} gave up"
            ));
            if without_exam > 0 {
                let _ = stdout::line(format_args!(
                    "{without_exam} found no exam to sit: they sit only the sample's, which has ended, has no free seat, or is not there"
                ));
            }
            return;
        }
    }
}

/// Signs in as one candidate after another until one has an exam to sit, and sits it. `slowness` multiplies the time
/// between answers.
async fn sit(mut hall: Hall, counts: &Counts, slowness: f64) -> anyhow::Result<()> {
    let mut random: StdRng = rand::make_rng();
    tokio::time::sleep(ARRIVAL.mul_f64(random.random())).await;
    while let Some(mut client) = hall.next_client() {
        let Some(started) = start_when_possible(&mut client).await? else {
            continue;
        };
        answer_all(&mut client, &started, &mut random, counts, slowness).await?;
        let submission = submission_id(&mut random);
        client
            .submit_with_retry(&submission, RETRY_LIMIT)
            .await
            .context("submit")?;
        counts.submitted.fetch_add(1, Ordering::Relaxed);
        return Ok(());
    }
    counts.without_exam.fetch_add(1, Ordering::Relaxed);
    Ok(())
}

/// Starts the candidate's exam as soon as it opens. Returns `None` if the candidate has no exam left to sit.
async fn start_when_possible(client: &mut Client) -> anyhow::Result<Option<Started>> {
    let mut sittings = client.sign_in_with_retry(RETRY_LIMIT).await.context("sign-in")?;
    loop {
        match next_step(&sittings) {
            Step::Start(sitting) => match client.start_with_retry(sitting, RETRY_LIMIT).await {
                Err(refused) if COMES_LATER.contains(&refused.slug()) => {}
                // The attempt was started in an earlier run, or in a browser.
                Err(refused) if IS_ELSEWHERE.contains(&refused.slug()) => return Ok(None),
                started => return Ok(Some(started.context("start")?)),
            },
            Step::Wait => {}
            Step::Leave => return Ok(None),
        }
        tokio::time::sleep(LOOK_AGAIN).await;
        sittings = match client.sittings().await {
            Ok(sittings) => sittings,
            Err(_) => client.sign_in_with_retry(RETRY_LIMIT).await.context("sign-in")?,
        };
    }
}

/// What a simulated teacher does next, given their sittings.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    Start(SittingId),
    Wait,
    Leave,
}

fn next_step(sittings: &[SittingView]) -> Step {
    let is_to_come = |sitting: &SittingView| ["waiting", "open"].contains(&sitting.state.as_str());
    let can_start = |sitting: &&SittingView| sitting.state == "open" && sitting.released;
    match sittings.iter().find(can_start) {
        Some(open) => Step::Start(open.id),
        // An empty list may mean that the node has not received the sitting yet.
        None if sittings.is_empty() || sittings.iter().any(is_to_come) => Step::Wait,
        None => Step::Leave,
    }
}

async fn answer_all(
    client: &mut Client,
    started: &Started,
    random: &mut StdRng,
    counts: &Counts,
    slowness: f64,
) -> anyhow::Result<()> {
    for (seq, place) in (started.next_seq..).zip(&started.order) {
        think(
            client,
            Duration::from_secs_f64(random.random_range(THINK_SECONDS) * slowness),
        )
        .await;
        let response = any_response(&kind_of_sample(place.item, place.options.len()), random);
        let given = Given {
            item: place.item,
            seq,
            response: Some(response),
            marked: random.random_bool(0.1),
        };
        let saved = client
            .save_with_retry(&[given], RETRY_LIMIT)
            .await
            .context("save")?;
        anyhow::ensure!(
            saved.refused.is_empty(),
            "a response was refused: {:?}",
            saved.refused
        );
        counts
            .acknowledged
            .fetch_add(saved.acknowledged.len() as u64, Ordering::Relaxed);
    }
    Ok(())
}

async fn think(client: &Client, mut left: Duration) {
    while left > HEARTBEAT {
        tokio::time::sleep(HEARTBEAT).await;
        left -= HEARTBEAT;
        if client.heartbeat(0).await.is_err() {
            // Stop waiting: the save that follows will fail over to the other node.
            return;
        }
    }
    tokio::time::sleep(left).await;
}

/// Returns the response kind of an item in the sample paper. Unlike the page, simulated teachers do not decrypt the
/// paper, so they read the kinds from the sample's CSV.
fn kind_of_sample(item: ItemNo, options: usize) -> ResponseKind {
    let options = u8::try_from(options).unwrap_or(u8::MAX);
    match sample::kind_of(item).as_deref() {
        Some("choices") => ResponseKind::Choices { options },
        Some("number") => ResponseKind::Number,
        _ => ResponseKind::Choice { options },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_teacher_waits_for_what_is_to_come_and_starts_what_is_open() {
        let see = |views: &[(u32, &str, bool)]| {
            let view = |(id, state, released): &(u32, &str, bool)| SittingView {
                id: SittingId(*id),
                state: (*state).to_owned(),
                released: *released,
            };
            next_step(&views.iter().map(view).collect::<Vec<_>>())
        };
        assert_eq!(see(&[]), Step::Wait, "the node has not heard of the sitting yet");
        assert_eq!(see(&[(1, "waiting", false)]), Step::Wait);
        assert_eq!(
            see(&[(1, "open", false)]),
            Step::Wait,
            "the paper is not released"
        );
        assert_eq!(
            see(&[(1, "submitted", true), (2, "open", true)]),
            Step::Start(SittingId(2))
        );
        for over in ["submitted", "closed", "withdrawn", "started"] {
            assert_eq!(see(&[(1, over, true)]), Step::Leave, "{over}");
        }
    }
}
