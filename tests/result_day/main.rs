//! Result day: how many visitors a portal serves on one core, beside nginx with static files of the same sizes.
//! `tests/run portal` builds and runs it; docs/developing/testing.md describes it.

mod load;
mod nginx;
mod report;
mod visit;

use std::{
    fs,
    ops::Range,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Result, bail};
use clap::{Parser, value_parser};
use exams::Stage;
use tests::{
    cores::Cores,
    dialler::Dialler,
    portal::{
        Portal,
        synthetic::{Board, Exam},
    },
    process,
};
use tokio::{
    signal::unix::{SignalKind, signal},
    time::Instant,
};

use crate::{
    load::Load,
    nginx::Nginx,
    report::Report,
    visit::{Candidate, Visit},
};

/// Registered for the state's test of November 2025, and for its first paper.
const RECORDS: u32 = 475_669;
const RECORDS_OF_PAPER_1: u32 = 203_334;
const FIRST_CANDIDATE: u32 = 100_001;

/// Result day at a portal on one core, beside nginx. Its data lies in TMPDIR, and is deleted afterwards
#[derive(Parser)]
struct Arguments {
    /// Candidates in both exams together
    #[arg(long, default_value_t = RECORDS, value_parser = value_parser!(u32).range(10..=2_000_000))]
    records: u32,
    /// The length of one run
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u64).range(1..))]
    seconds: u64,
    /// Runs of each server, in turn. The median counts
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u16).range(1..))]
    runs: u16,
    /// Visitors at the same time
    #[arg(long, default_value_t = 64, value_parser = value_parser!(u16).range(1..=900))]
    visitors: u16,
    /// The core of the portal and of nginx
    #[arg(long, default_value_t = 0)]
    server_core: usize,
    /// The core of the load generator
    #[arg(long, default_value_t = 1)]
    client_core: usize,
    /// The program to compare with
    #[arg(long, value_name = "PROGRAM", env = "PARIKSHA_NGINX", default_value = "nginx")]
    nginx: PathBuf,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let arguments = Arguments::parse();
    let mut terminate = signal(SignalKind::terminate())?;
    // Dropping the run stops both servers and deletes their data.
    tokio::select! {
        ended = Box::pin(run(&arguments)) => ended,
        _ = tokio::signal::ctrl_c() => bail!("interrupted"),
        _ = terminate.recv() => bail!("terminated"),
    }
}

async fn run(arguments: &Arguments) -> Result<()> {
    let nginx_version = nginx::version(&arguments.nginx)?;
    let cores = Cores {
        server: arguments.server_core,
        client: arguments.client_core,
        is_shared: false,
    };
    let mut portal = Portal::new("portal")?;
    portal.url = format!("https://localhost:{}", portal.address.port());
    portal.cores = Some(cores);
    let numbers = FIRST_CANDIDATE..FIRST_CANDIDATE + arguments.records;
    let invitation = write_files(&portal, &numbers)?;
    let candidates: Vec<_> = numbers.map(Candidate::new).collect();

    let [certificate, key] = install(&portal, &invitation).await?;
    let begun = Instant::now();
    portal.start().await?;
    let to_portal = Dialler::new(portal.address, Path::new(&certificate))?;
    let visit = Visit::record(&to_portal, &candidates[0]).await?;
    println!(
        "from its start to the first result: {:.2} s",
        begun.elapsed().as_secs_f64()
    );

    let nginx = Nginx::start((&arguments.nginx, cores), &portal, (&certificate, &key), &visit).await?;
    let to_nginx = Dialler::new(portal.spare_address(), Path::new(&certificate))?;
    let static_visit = Visit::record(&to_nginx, &candidates[0]).await?;
    cores.hold_client()?;
    // nginx has one result for everybody.
    let loads = [
        (&to_portal, portal.process_id()?, &candidates[..]),
        (&to_nginx, nginx.process_id(), &candidates[..1]),
    ];
    let loads = loads.map(|(dialler, server, candidates)| Load {
        dialler,
        server,
        candidates,
        visit: &visit,
        at_once: arguments.visitors,
    });
    let mut runs = [Vec::new(), Vec::new()];
    for round in 0..=arguments.runs {
        for (load, runs) in loads.iter().zip(&mut runs) {
            let is_warm_up = round == 0;
            let run = load
                .run(Duration::from_secs(if is_warm_up {
                    1
                } else {
                    arguments.seconds
                }))
                .await?;
            runs.extend((!is_warm_up).then_some(run));
        }
    }
    let report = Report {
        records: arguments.records,
        nginx_version,
        runs,
        visits: [&visit, &static_visit],
        peaks_kb: [
            process::peak_kb(portal.process_id()?)?,
            process::peak_kb(nginx.process_id())?,
        ],
    };
    println!("{report}");
    Ok(())
}

/// Writes both exams to the portal's folder `stick`, and gives its invitation.
fn write_files(portal: &Portal, numbers: &Range<u32>) -> Result<String> {
    let (board, invitation) = Board::new(portal.path("stick"), &portal.url)?;
    let share = numbers.len() as u64 * u64::from(RECORDS_OF_PAPER_1) / u64::from(RECORDS);
    let middle = numbers.start + share as u32;
    let exams =
        [("tet-1", numbers.start..middle), ("tet-2", middle..numbers.end)].map(|(name, candidates)| Exam {
            name,
            candidates,
            stages: &[Stage::Provisional, Stage::Final],
        });
    let begun = Instant::now();
    std::thread::scope(|scope| {
        let second = scope.spawn(|| board.publish(&exams[1]));
        let first = board.publish(&exams[0]);
        first.and(
            second
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        )
    })?;
    let sizes = fs::read_dir(portal.path("stick"))?.map(|entry| Ok(entry?.metadata()?.len()));
    println!(
        "{} and {} records, each in a provisional key and a final result: {:.0} MB, made in {:.0} s",
        exams[0].candidates.len(),
        exams[1].candidates.len(),
        sizes.sum::<Result<u64>>()? as f64 / 1e6,
        begun.elapsed().as_secs_f64()
    );
    Ok(invitation)
}

/// Sets the portal up for HTTPS, and imports its stick. Gives the files of the certificate and its key.
async fn install(portal: &Portal, invitation: &str) -> Result<[String; 2]> {
    let [certificate, key] = ["certificate.pem", "key.pem"].map(|name| portal.path(name));
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()])?;
    fs::write(&certificate, made.cert.pem())?;
    fs::write(&key, made.signing_key.serialize_pem())?;
    portal
        .setup(invitation, &["--certificate", &certificate, "--key", &key])
        .await?;
    let begun = Instant::now();
    portal.command(&["import", &portal.path("stick")]).await?;
    println!("imported on one core in {:.1} s", begun.elapsed().as_secs_f64());
    fs::remove_dir_all(portal.path("stick"))?;
    Ok([certificate, key])
}
