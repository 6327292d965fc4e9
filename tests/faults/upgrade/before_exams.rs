//! A release that knows no exams holds a sitting by batch, and one district's line is cut until the upgrade is finished.

use std::{fs, sync::Arc, time::Duration};

use anyhow::Result;
use local::demo::relay::Line;
use protocol::ids::SittingId;
use tests::{
    binary::{Release, pariksha},
    cluster::Cluster,
    crowd::{self, Memories, SignIn},
    exam::Exam,
    oracle,
    portal::sample::{self, ctl},
};
use tokio::time::{Instant, sleep_until};

use super::{Machines, refuses_a_paper_until_the_finish, trial_marker};
use crate::campaign::BRISK;

/// The processes that restart together in each turn. A majority of the coordinators and one of
/// the two nodes in Mumbai always keep running.
const TURNS: [&[&str]; 5] = [
    &["coordinator-1"],
    &["coordinator-2"],
    &["coordinator-3"],
    &["mumbai-1", "pune-1", "nashik-1"],
    &["mumbai-2", "nagpur-1", "aurangabad-1"],
];

const PER_DISTRICT: usize = 4;
const CUT_OFF: &str = "nashik";
const SITTING: SittingId = SittingId(1);

/// Both the sitting's window and an attempt last this long. The sitting is over after twice this time.
const LENGTH_SECONDS: u64 = 45;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_3() -> Result<()> {
    Box::pin(roll(Release::Format3)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_1() -> Result<()> {
    Box::pin(roll(Release::Format1)).await
}

/// Goes forward, back and forward again. Then an exam adopts the sitting, a new exam is held, and the oracle judges both.
async fn roll(release: Release) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = &release.unpack(folder.path())? else {
        return Ok(());
    };
    let old = Cluster::whole().program(released).start().await?;
    let (first, second) = (Arc::new(Exam::made(12)), Arc::new(Exam::made(9)));
    let (sign_ins, memories) = Box::pin(hold_a_sitting_by_batch(&old, &first)).await?;

    let (mut machines, new) = (Machines::new(&old), old.with_program(pariksha()));
    fs::write(trial_marker(&old), "")?;
    for (round, program) in [pariksha(), released, pariksha()].into_iter().enumerate() {
        for (turn, names) in TURNS.into_iter().enumerate() {
            machines.change(names, program).await?;
            // Two coordinators are new and one is old, which could not read a new paper.
            if (round, turn) == (0, 1) {
                new.takes_commands().await?;
                refuses_a_paper_until_the_finish(&new).await?;
            }
        }
    }
    fs::remove_file(trial_marker(&old))?;
    new.ctl_with_retry(&["upgrade", "finish"]).await?;
    new.wan(CUT_OFF, Line::Whole).await?;
    oracle::acknowledged_is_there(&new, &memories, SITTING).await?;
    ctl(&new, "exam create old --title Old").await?;
    ctl(&new, &format!("exam adopt old --sittings {SITTING}")).await?;
    println!(
        "the sitting by batch: {}",
        oracle::judge(&new, &first, &memories, SITTING).await?
    );

    // The people of the roster keep their access codes.
    crowd::enrol(&new, PER_DISTRICT).await?;
    let paper = crowd::import_paper(&new, "second.csv", &second.csv).await?;
    assert_eq!(paper, "2v1", "the refused import took no number");
    let sitting = sample::open(&new, crowd::EXAM, &paper, &sign_ins).await?;
    let memories = crowd::sit_all(&new, &sign_ins, sitting, &second, &BRISK).await?;
    println!(
        "the exam: {}",
        oracle::judge(&new, &second, &memories, sitting).await?
    );
    Ok(())
}

/// Gives the released program's commands, and returns when the sitting is over.
async fn hold_a_sitting_by_batch(old: &Cluster, exam: &Arc<Exam>) -> Result<(Vec<SignIn>, Memories)> {
    old.file("roster.csv", crowd::applicants(old, PER_DISTRICT))?;
    ctl(old, "roster import @roster.csv --codes @codes.csv").await?;
    let sign_ins = sample::sign_ins(old, "codes.csv")?;
    let paper = crowd::import_paper(old, "first.csv", &exam.csv).await?;
    let create = format!(
        "sitting create --paper {paper} --title Old --opens now --closes +{LENGTH_SECONDS}s --duration {LENGTH_SECONDS}s --districts all"
    );
    ctl(old, &create).await?;
    let over = Instant::now() + Duration::from_secs(2 * LENGTH_SECONDS);
    ctl(old, &format!("paper release {paper}")).await?;
    crowd::wait_until_startable(old, &sign_ins, SITTING).await?;
    old.wan(CUT_OFF, Line::Cut).await?;
    let memories = crowd::sit_all(old, &sign_ins, SITTING, exam, &BRISK).await?;
    sleep_until(over).await;
    Ok((sign_ins, memories))
}
