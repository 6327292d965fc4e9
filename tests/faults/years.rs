//! Years of service in minutes: the machines are off for months and started again, past the end of their first certificates.

use std::{fs, path::Path, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use tests::{
    cluster::{Builder, Cluster, eventually},
    crowd,
    exam::Exam,
    is_full, oracle,
};

use crate::{campaign::BRISK, clocks::faketime};

/// Certificates are good for 400 days, and renewed after 133. The last pause outlasts all of them.
fn off_until_days() -> &'static [u32] {
    if is_full() {
        &[150, 300, 450, 600, 750, 1_250]
    } else {
        &[300, 1_250]
    }
}

/// What a clock does not say: how long the machine has run. One that was off knows nothing of that.
const UPTIME_FILE: &str = "district-time.same-start";

pub(crate) fn set_clock(file: &Path, days: u32) -> anyhow::Result<()> {
    let beside = file.with_extension("new");
    fs::write(&beside, format!("+{days}d"))?;
    Ok(fs::rename(beside, file)?)
}

/// Every node's certificates are good for most of their time, and all is ready.
pub(crate) async fn are_renewed(cluster: &Cluster, day: u32) -> anyhow::Result<()> {
    let what = format!("on day {day} all machines have good certificates");
    eventually(&what, Duration::from_secs(150), || async {
        for node in cluster.plan.nodes() {
            let status = cluster.node_status(&node).await;
            let status = status.map_err(|error| format!("{}: {error:#}", node.name))?;
            let days = ["link_days", "https_days"].map(|which| status["certificates"][which].as_i64());
            let is_late = status["clock"]["offset_ms"]
                .as_i64()
                .is_none_or(|ms| ms.abs() > 5_000);
            let are_old = days.iter().any(|days| days.is_none_or(|days| days < 250));
            if is_late || are_old || status["ready"] != true {
                return Err(format!(
                    "{}: {} {} {}",
                    node.name, status["reasons"], status["certificates"], status["clock"]
                ));
            }
        }
        let status = cluster.ctl(&["status"]).await;
        let status = status.map_err(|error| format!("{error:#}"))?;
        let alarms = status["alarms"].as_array().map_or(0, Vec::len);
        (alarms == 0)
            .then_some(())
            .ok_or_else(|| status["alarms"].to_string())
    })
    .await
}

/// A system whose machines share a clock, and the file that sets it; none without libfaketime.
pub(crate) fn with_one_clock() -> anyhow::Result<Option<(Builder<'static>, tempfile::TempPath)>> {
    let Some(library) = faketime() else {
        return Ok(None);
    };
    let clock = tempfile::NamedTempFile::new()?.into_temp_path();
    set_clock(&clock, 0)?;
    let settings = [
        ("LD_PRELOAD", library),
        ("FAKETIME_TIMESTAMP_FILE", clock.to_str().context("a path")?),
        ("FAKETIME_CACHE_DURATION", "1"),
        ("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
        // Days pass at a stroke here. Between 02:00 and 05:00 in India, nodes would restart in the middle of a test.
        ("PARIKSHA_NODE_RETENTION__NEW_LOG_AT_NIGHT", "false"),
    ];
    Ok(Some((Cluster::whole().settings(&settings), clock)))
}

/// `pariksha-coordinator renew` on a coordinator that does not run.
fn renew_offline(data: &Path, clock: &Path) -> anyhow::Result<()> {
    let read = || ["identity.crt", "https.crt"].map(|name| fs::read(data.join("identity").join(name)).ok());
    let before = read();
    let done = std::process::Command::new(tests::binary::pariksha())
        .args(["as-coordinator", "renew", "--data"])
        .arg(data)
        .envs(faketime().map(|path| ("LD_PRELOAD", path)))
        .env("FAKETIME_TIMESTAMP_FILE", clock)
        .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        .output()?;
    ensure!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    ensure!(
        read().iter().zip(&before).all(|(new, old)| new != old),
        "both are new"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn two_years_of_service() -> anyhow::Result<()> {
    let Some((machines, clock)) = with_one_clock()? else {
        return Ok(());
    };
    let mut cluster = machines.start().await?;
    let exam = Arc::new(Exam::made(6));
    let sign_ins = crowd::enrol(&cluster, 1).await?;
    let first = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, first).await?;
    let memories = crowd::sit_all(&cluster, &sign_ins, first, &exam, &BRISK).await?;
    println!(
        "day 0: {}",
        oracle::judge(&cluster, &exam, &memories, first).await?
    );
    for &day in off_until_days() {
        let nodes = cluster.plan.nodes();
        let months_pass = |data: &Path| {
            set_clock(&clock, day)?;
            if day > 750 {
                renew_offline(&data.join("coordinator-2"), &clock)?;
            }
            // In the last pause one machine is only suspended: it feels no time pass.
            for node in &nodes[usize::from(day > 750)..] {
                let uptime = data.join(&node.name).join(UPTIME_FILE);
                ensure!(uptime.exists(), "{} is not there", uptime.display());
                fs::remove_file(uptime)?;
            }
            Ok(())
        };
        cluster.restart_after(months_pass).await?;
        are_renewed(&cluster, day).await?;
    }
    crowd::register(&cluster, "later", &crowd::applicants(&cluster, 1)).await?;
    let last = crowd::open_exam(&cluster, "later", &exam.csv, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, last).await?;
    let of_today = crowd::sit_all(&cluster, &sign_ins, last, &exam, &BRISK).await?;
    for (sitting, memories) in [(last, &of_today), (first, &memories)] {
        let counts = oracle::judge(&cluster, &exam, memories, sitting).await?;
        println!("on the last day, sitting {sitting}: {counts}");
    }
    Ok(())
}
