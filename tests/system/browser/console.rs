//! The pages for staff in a real browser. The scripts are in `tests/browser/console` and `tests/browser/invigilator`.

use std::{path::Path, process::Stdio};

use anyhow::{Result, ensure};
use tests::{
    binary::workspace,
    cluster::{Builder, Cluster},
    portal::Portal,
};

/// Runs a script in a cluster that begins empty.
async fn run(machines: Builder<'_>, script: &str) -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    run_in(&machines.start().await?, script, &[]).await
}

/// The path of libfaketime, if it is installed.
pub(crate) fn faketime() -> Option<String> {
    let library = format!(
        "/usr/lib/{}-linux-gnu/faketime/libfaketime.so.1",
        std::env::consts::ARCH
    );
    Path::new(&library).exists().then_some(library)
}

pub(super) async fn run_in(cluster: &Cluster, script: &str, files: &[(&str, &Path)]) -> Result<()> {
    let ran = tokio::process::Command::new("node")
        .args(["--test-reporter=spec", script])
        .current_dir(workspace().join("tests/browser/console"))
        .env("PARIKSHA_PROGRAM", &cluster.program)
        .env("PARIKSHA_LOCAL_DATA", &cluster.plan.data)
        .envs(files.iter().copied())
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .status();
    ensure!(ran.await?.success(), "{script} failed");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_follows_the_tour_of_the_readme() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::whole().sample_with_portal().start().await?;
    crate::tour::wait_for_the_sample(&cluster).await?;
    run_in(&cluster, "tour.mjs", &[]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_runs_a_whole_exam_from_the_console() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::whole().start().await?;
    let doubts = cluster.plan.data.join("doubts.docx");
    let text = include_str!("../../browser/console/doubts.txt");
    std::fs::write(&doubts, import::template::docx_of(text)?)?;
    run_in(&cluster, "day.mjs", &[]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_takes_two_exams_from_an_empty_system_to_certificates() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let machines = Cluster::whole().coordinators(1).districts(&["mumbai", "pune"]);
    let cluster = machines.start().await?;
    let portal = Portal::of(&cluster).await?;
    run_in(
        &cluster,
        "cycle.mjs",
        &[("PARIKSHA_PORTAL", Path::new(&portal.url))],
    )
    .await
}

/// The cards need a node in each of the file's five districts. libfaketime spares the wait between the two sittings.
#[tokio::test(flavor = "multi_thread")]
async fn browser_makes_two_exams_of_applications_and_somebody_sits_both() -> Result<()> {
    let applications = fixtures::shared("cases/board/portal-letters.xlsx");
    let (Some(applications), true) = (applications, super::is_ready()) else {
        return Ok(());
    };
    let Some(library) = faketime() else {
        println!("NOTICE: skipped, because libfaketime is not here (apt-get install libfaketime)");
        return Ok(());
    };
    let machines = Cluster::whole()
        .coordinators(1)
        .settings(&[("PARIKSHA_LOCAL_FAKETIME", &library)]);
    let files = [
        ("PARIKSHA_APPLICATIONS", &*applications),
        ("PARIKSHA_FAKETIME", Path::new(&library)),
    ];
    run_in(&machines.start().await?, "exams.mjs", &files).await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_declares_two_results_from_the_console() -> Result<()> {
    let mut machines = Cluster::whole().coordinators(1);
    if !tests::is_full() {
        machines = machines.districts(&["mumbai", "pune"]);
    }
    run(machines, "results.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "measures speed, and needs an optimised program: tests/run console"]
async fn browser_watches_forty_thousand_from_the_console() -> Result<()> {
    run(Cluster::whole(), "scale.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_runs_a_day_from_the_hall_page() -> Result<()> {
    let machines = Cluster::builder().districts(&["mumbai", "pune"]);
    run(machines, "../invigilator/day.mjs").await
}

/// Its last step moves a node's clock past midnight.
#[tokio::test(flavor = "multi_thread")]
async fn browser_runs_a_shared_room_from_the_hall_page() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let (mut machines, mut files) = (Cluster::builder(), Vec::new());
    let library = faketime();
    if let Some(library) = &library {
        machines = machines.settings(&[("PARIKSHA_LOCAL_FAKETIME", library)]);
        files.push(("PARIKSHA_FAKETIME", Path::new(library)));
    }
    let cluster = machines.start().await?;
    run_in(&cluster, "../invigilator/phone.mjs", &files).await
}

/// Writes the Word paper of `class.mjs`. Its last question has no key, which is a doubt to settle.
pub(crate) fn write_class_paper(folder: &Path) -> Result<()> {
    let text = "1. Which river flows through Nashik?\n(a) Tapi\n(b) Godavari\nAns: b\n\
        2. Which city lies on the Mutha?\n(a) Pune\n(b) Nagpur\nAns: a\n\
        3. Which of these is a fort?\n(a) Koyna\n(b) Raigad\n";
    Ok(std::fs::write(
        folder.join("geography.docx"),
        import::template::docx_of(text)?,
    )?)
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_makes_a_class_test_with_two_officers() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::builder().districts(&["mumbai", "pune"]).start().await?;
    write_class_paper(&cluster.plan.data)?;
    run_in(&cluster, "new_exam.mjs", &[]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_holds_a_training_and_a_programme_without_an_officer() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let machines = Cluster::whole().coordinators(1).districts(&["mumbai", "pune"]);
    let cluster = machines.start().await?;
    let portal = Portal::of(&cluster).await?;
    let files = [("PARIKSHA_PORTAL", Path::new(&portal.url))];
    run_in(&cluster, "training.mjs", &files).await
}
