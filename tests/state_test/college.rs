//! Holds many class tests on `pariksha serve`, with a backup, to show what those that are over cost one PC. The tests are spread
//! over the years, and the PC is off between its exam days.

use std::{fmt::Write, fs, path::PathBuf, time::Duration};

use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use local::teacher::{Client, Given, submission_id};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId, SittingId},
    response::Response,
};
use rand::{Rng, SeedableRng, rngs::StdRng};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::{
    backup::Drive,
    binary::pariksha,
    cluster::{Cluster, until},
    crowd::{self, RETRY_LIMIT},
    portal::sample::ctl,
    process,
};
use tokio::{
    process::{Child, Command},
    time::{Instant, sleep},
};

/// The classes sit side by side, and each sits one test after the other.
const CLASSES: u32 = 10;
const TESTS_A_DAY: u32 = 100;
const TESTS_A_YEAR: u32 = 1_000;
const STUDENTS: u32 = 30;
const QUESTIONS: u16 = 20;
/// The PC is left alone for this long before it is measured.
const REST: Duration = Duration::from_secs(15);

struct Pc {
    board: Cluster,
    log: PathBuf,
    http: reqwest::Client,
    exam_url: String,
    /// The centre takes only a few files at a time.
    importing: tokio::sync::Mutex<()>,
}

pub(crate) async fn run(count: u32) -> Result<()> {
    let (folder, drive) = (tempfile::tempdir()?, Drive::mount()?);
    let port = std::net::TcpListener::bind("127.0.0.1:0")?.local_addr()?.port();
    let pc = Pc {
        board: Cluster::served_in(&folder.path().join("pc")),
        log: folder.path().join("pc.log"),
        http: reqwest::Client::builder()
            .no_proxy()
            .tls_danger_accept_invalid_certs(true)
            .build()?,
        importing: ().into(),
        exam_url: format!("https://127.0.0.1:{port}"),
    };
    let mut serving = pc.start(port).await?;
    drive.follow(&pc.board.path("coordinator")).await?;
    sleep(REST).await;
    for first in (0..count).step_by(CLASSES as usize) {
        let (held, began) = (count.min(first + CLASSES), Instant::now());
        try_join_all((first..held).map(|test| pc.hold(test))).await?;
        eprintln!(
            "  {held} are closed, the last {} in {:.1?}",
            held - first,
            began.elapsed()
        );
        if held.is_multiple_of(TESTS_A_DAY) && held < count {
            stop(serving).await?;
            pc.stay_off_until(held * 365 / TESTS_A_YEAR).await?;
            serving = pc.start(port).await?;
        }
        if first == 0 || held == count {
            sleep(REST).await;
            stop(serving).await?;
            pc.stay_off_until(held * 365 / TESTS_A_YEAR).await?;
            let began = Instant::now();
            serving = pc.start(port).await?;
            println!(
                "after {held} tests: start {:.2?}, {}",
                began.elapsed(),
                pc.measure(count + held).await?
            );
        }
    }
    stop(serving).await
}

async fn stop(mut serving: Child) -> Result<()> {
    kill_process(
        serving
            .id()
            .and_then(|pid| Pid::from_raw(pid.cast_signed()))
            .context("it has ended")?,
        Signal::INT,
    )?;
    Ok(serving.wait().await.map(drop)?)
}

/// Each year has new students.
fn students(test: u32) -> impl Iterator<Item = (u32, String)> {
    let numbers =
        (1..=STUDENTS).map(move |place| (test / TESTS_A_YEAR * CLASSES + test % CLASSES) * STUDENTS + place);
    numbers.map(|number| {
        (
            number,
            protocol::roster::access_code(StdRng::seed_from_u64(number.into()).random()),
        )
    })
}

impl Pc {
    async fn start(&self, port: u16) -> Result<Child> {
        let child = Command::new(pariksha())
            .args([
                "serve",
                "--address",
                "127.0.0.1",
                "--port",
                &port.to_string(),
                "--data",
            ])
            .arg(&self.board.plan.data)
            .env("PARIKSHA_COORDINATOR_RAFT__REST_AFTER_MS", "3000")
            .env("PARIKSHA_NODE_RETENTION__LOOK_EVERY_MS", "3000")
            .stdout(fs::File::create(&self.log)?)
            .kill_on_drop(true)
            .spawn()?;
        until("the PC is ready", async || {
            ensure!(fs::read_to_string(&self.log)?.contains("\nReady"));
            Ok(())
        })
        .await?;
        Ok(child)
    }

    /// Both servers trust the machine's uptime more than its clock, so their notes of it are removed.
    async fn stay_off_until(&self, day: u32) -> Result<()> {
        for note in ["coordinator/time.json", "node/district-time.same-start"] {
            fs::remove_file(self.board.path(note)).context(note)?;
        }
        crate::calendar::set_day(day).await
    }

    async fn import(&self, test: u32) -> Result<()> {
        let mut list = "number,application,name,district,access_code\n".to_owned();
        for (number, code) in students(test) {
            writeln!(list, "{number},A{number},Student {number},Campus,{code}")?;
        }
        ctl(&self.board, &format!("exam create t{test} --title Test-{test}")).await?;
        self.board.file(&format!("{test}.csv"), list)?;
        ctl(
            &self.board,
            &format!("candidate import @{test}.csv --exam t{test}"),
        )
        .await
        .map(drop)
    }

    async fn hold(&self, test: u32) -> Result<()> {
        self.import(test).await?;
        let mut paper = "item,key,stem,a,b\n".to_owned();
        for item in 1..=QUESTIONS {
            writeln!(paper, "{item},A,Is {item} less than {test}?,yes,no")?;
        }
        let turn = self.importing.lock().await;
        let paper = crowd::import_paper(&self.board, &format!("{test}.csv"), &paper).await?;
        drop(turn);
        let plan = format!(
            "sitting create --exam t{test} --paper {paper} --title Lab --opens now --closes +1h --duration 30m"
        );
        let sitting = serde_json::from_value(ctl(&self.board, &plan).await?["id"].take())?;
        ctl(&self.board, &format!("paper release {paper}")).await?;
        try_join_all(students(test).map(|student| self.sit(student, sitting))).await?;
        let close = format!("exam close t{test} --out @closing-{test}");
        until("the test is closed", async || ctl(&self.board, &close).await).await?;
        // This frees the class for its next test.
        ctl(&self.board, &format!("paper withdraw {paper} --reason Over"))
            .await
            .map(drop)
    }

    async fn sit(&self, (number, code): (u32, String), sitting: SittingId) -> Result<()> {
        let mut client = until("the test can be begun", async || {
            sleep(Duration::from_millis(300)).await;
            let mut client = Client::new(
                self.http.clone(),
                vec![self.exam_url.clone()],
                CandidateId(number),
                &code,
            );
            client.sign_in_with_retry(RETRY_LIMIT).await?;
            client.start_with_retry(sitting, RETRY_LIMIT).await?;
            Ok(client)
        })
        .await?;
        let answers = (1..=QUESTIONS).map(|item| Given {
            item: ItemNo(item),
            seq: item.into(),
            response: Some(Response::Choice(OptionId(1))),
            marked: false,
        });
        client
            .save_with_retry(&answers.collect::<Vec<_>>(), RETRY_LIMIT)
            .await?;
        client
            .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
            .await?;
        Ok(())
    }

    async fn measure(&self, unused_test: u32) -> Result<String> {
        sleep(REST).await;
        let megabytes = process::resident_kb(
            fs::read_to_string(self.board.path("coordinator/running"))?
                .trim()
                .parse()?,
        )? / 1000;
        let printed = fs::read_to_string(&self.log)?;
        let console: reqwest::Url = printed
            .split_whitespace()
            .find(|word| word.starts_with("http"))
            .context("no console is named")?
            .parse()?;
        let context: Value = serde_json::from_slice(&fs::read(self.board.plan.ops_context())?)?;
        let cookie = format!(
            "__Host-pariksha={}",
            context["token"].as_str().context("no token")?
        );
        let mut said = format!("coordinator {megabytes} MB");
        for path in ["/today", "/exams", "/papers", "/papers/1v1"] {
            // Today names no test, because all are over.
            let expected = if path == "/exams" { "Test-" } else { "</main>" };
            let began = Instant::now();
            let page = self
                .http
                .get(console.join(path)?)
                .header("cookie", &cookie)
                .send()
                .await?
                .error_for_status()?;
            ensure!(
                page.url().path() == path && page.text().await?.contains(expected),
                "{path} is not shown"
            );
            write!(said, ", {path} {:.0?}", began.elapsed())?;
        }
        let began = Instant::now();
        self.import(unused_test).await?;
        Ok(format!("{said}, import {:.0?}", began.elapsed()))
    }
}
