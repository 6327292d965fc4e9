//! Installations outside India. libfaketime moves the clocks of a whole system to shortly before a fixed instant, across
//! which `zone.mjs` holds a board's exam and a class's test.

use std::{fs, os::unix::fs::PermissionsExt, path::Path};

use anyhow::Result;
use jiff::Timestamp;
use tests::{binary::pariksha, cluster::Cluster, portal::Portal};

use super::console::{faketime, run_in};

/// The system starts this long before the instant. A slow machine passes the instant earlier in the story.
const LEAD_SECONDS: i64 = 45;

async fn across(zone: &str, turn: &str) -> Result<()> {
    let (Some(library), true) = (faketime(), super::is_ready()) else {
        println!("NOTICE: skipped, because libfaketime or the browser is not here");
        return Ok(());
    };
    let shift = turn.parse::<Timestamp>()?.as_second() - LEAD_SECONDS - Timestamp::now().as_second();
    let folder = tempfile::tempdir()?;
    let program = folder.path().join("pariksha");
    let settings =
        format!("LD_PRELOAD='{library}' FAKETIME={shift:+} FAKETIME_DONT_FAKE_MONOTONIC=1 TZ={zone}");
    fs::write(
        &program,
        format!("#!/bin/sh\n{settings} exec '{}' \"$@\"\n", pariksha().display()),
    )?;
    fs::set_permissions(&program, fs::Permissions::from_mode(0o755))?;
    let machines = Cluster::builder()
        .districts(&["mumbai", "pune"])
        .program(&program);
    let cluster = machines.start().await?;
    let (portal, shift_ms) = (Portal::of(&cluster).await?, (shift * 1000).to_string());
    let settings = [
        ("PARIKSHA_ZONE", zone),
        ("PARIKSHA_SHIFT_MS", &shift_ms),
        ("PARIKSHA_PORTAL", &portal.url),
    ];
    run_in(
        &cluster,
        "zone.mjs",
        &settings.map(|(name, value)| (name, Path::new(value))),
    )
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_shows_berlins_time_across_the_change_to_summer_time() -> Result<()> {
    across("Europe/Berlin", "2026-03-29T01:00Z").await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_shows_the_time_of_los_angeles_across_midnight_in_india() -> Result<()> {
    across("America/Los_Angeles", "2026-02-02T18:30Z").await
}
