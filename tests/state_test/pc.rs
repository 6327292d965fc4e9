//! One PC that runs `pariksha serve` with a backup, for the scenario with many small tests. It is off between its exam days.

use std::{fs, path::PathBuf, time::Duration};

use anyhow::{Context, Result, ensure};
use local::teacher::{Client, Given, submission_id};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId, SittingId},
    response::Response,
};
use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;
use tests::{
    binary::pariksha,
    cluster::{
        Cluster,
        ports::{self, PortLease},
        until,
    },
    crowd::RETRY_LIMIT,
    process,
};
use tokio::{
    process::{Child, Command},
    time::{Instant, sleep},
};

pub(crate) const QUESTIONS: u16 = 20;
/// The PC is left alone for this long before it is measured.
pub(crate) const REST: Duration = Duration::from_secs(15);

pub(crate) struct Pc {
    pub board: Cluster,
    /// The centre takes only a few files at a time.
    pub importing: tokio::sync::Mutex<()>,
    log: PathBuf,
    http: reqwest::Client,
    ports: PortLease,
    exam_url: String,
    _folder: TempDir,
}

/// Chooses option A in the questions from 1 to `known`, and B in the others.
pub(crate) fn answers(known: u16) -> Vec<Given> {
    let answer = |item| Given {
        item: ItemNo(item),
        seq: item.into(),
        response: Some(Response::Choice(OptionId(if item <= known { 1 } else { 2 }))),
        marked: false,
    };
    (1..=QUESTIONS).map(answer).collect()
}

pub(crate) async fn stop(mut serving: Child) -> Result<()> {
    kill_process(
        serving
            .id()
            .and_then(|pid| Pid::from_raw(pid.cast_signed()))
            .context("it has ended")?,
        Signal::INT,
    )?;
    Ok(serving.wait().await.map(drop)?)
}

impl Pc {
    pub(crate) fn new() -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let ports = ports::leases().next().context("no range of ports is free")?;
        let http = reqwest::Client::builder()
            .no_proxy()
            .tls_danger_accept_invalid_certs(true);
        Ok(Self {
            board: Cluster::served_in(&folder.path().join("pc")),
            importing: ().into(),
            log: folder.path().join("pc.log"),
            http: http.build()?,
            exam_url: format!("https://127.0.0.1:{}", ports.first),
            ports,
            _folder: folder,
        })
    }

    pub(crate) async fn start(&self) -> Result<Child> {
        let child = Command::new(pariksha())
            .args([
                "serve",
                "--address",
                "127.0.0.1",
                "--port",
                &self.ports.first.to_string(),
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
    pub(crate) async fn stay_off_until(&self, day: u32) -> Result<()> {
        for note in ["coordinator/time.json", "node/district-time.same-start"] {
            fs::remove_file(self.board.path(note)).context(note)?;
        }
        crate::calendar::set_day(day).await
    }

    /// Sits a test, and answers every question correctly.
    pub(crate) async fn sit(&self, (number, code): (u32, String), sitting: SittingId) -> Result<()> {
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
        client.save_with_retry(&answers(QUESTIONS), RETRY_LIMIT).await?;
        client
            .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
            .await?;
        Ok(())
    }

    pub(crate) fn coordinator_megabytes(&self) -> Result<u64> {
        let pid = fs::read_to_string(self.board.path("coordinator/running"))?;
        Ok(process::resident_kb(pid.trim().parse()?)? / 1000)
    }

    /// Returns how long a page of the console takes for the holder of `token`. It must contain `expected`.
    pub(crate) async fn time_page(&self, token: &str, path: &str, expected: &str) -> Result<Duration> {
        let printed = fs::read_to_string(&self.log)?;
        let console = printed.split_whitespace().find(|word| word.starts_with("http"));
        let url = console
            .context("no console is named")?
            .parse::<reqwest::Url>()?
            .join(path)?;
        let request = self
            .http
            .get(url.clone())
            .header("cookie", format!("__Host-pariksha={token}"));
        let began = Instant::now();
        let page = request.send().await?.error_for_status()?;
        ensure!(
            *page.url() == url && page.text().await?.contains(expected),
            "{path} is not shown"
        );
        Ok(began.elapsed())
    }

    pub(crate) fn ops_token(&self) -> Result<String> {
        let context: serde_json::Value = serde_json::from_slice(&fs::read(self.board.plan.ops_context())?)?;
        Ok(context["token"].as_str().context("no token")?.to_owned())
    }
}
