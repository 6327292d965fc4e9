//! A year of the teachers' programme on one PC: five examiners train batches of 40, each with a pre-test and a post-test from a shared
//! bank. The tests close by themselves. Each teacher's marks and the report are checked, and then the daily work is timed.

use std::{fmt::Write, fs, process::Stdio, time::Duration};

use anyhow::{Context, Result, ensure};
use futures::{StreamExt, TryStreamExt, future::try_join_all, stream};
use serde_json::Value;
use tests::{backup::Drive, cluster::until, portal::sample::ctl};
use tokio::{
    io::AsyncWriteExt,
    process::Command,
    time::{Instant, sleep},
};

use crate::pc::{Pc, QUESTIONS, REST, stop};

const EXAMINERS: u32 = 5;
const BATCH_SIZE: u32 = 40;
/// The year has at most this many trainings. All batches of one take the pre-test on one day, and the post-test four days later.
const TRAININGS: u32 = 10;
const BATCHES_AT_ONCE: usize = 25;
const BANK: &str = "Reading";
const PASSWORD: &str = "four unrelated words here";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Round {
    Before,
    After,
}

struct Programme {
    pc: Pc,
    /// The shared bank's paper.
    bank: String,
}

pub(crate) async fn run(teachers: u32) -> Result<()> {
    let batches = teachers.div_ceil(BATCH_SIZE);
    ensure!(batches > 0, "--programme needs at least one teacher");
    let (drive, pc) = (Drive::mount()?, Pc::new()?);
    let mut serving = pc.start().await?;
    drive.follow(&pc.board.path("coordinator")).await?;
    let programme = Programme::begin(pc).await?;
    let (all, pc) = ((0..batches).collect::<Vec<_>>(), &programme.pc);
    let trainings = all.chunks(batches.div_ceil(TRAININGS).max(EXAMINERS) as usize);
    for (first_day, batches) in (0..).step_by(365 / TRAININGS as usize).zip(trainings) {
        for (round, next_day) in [(Round::Before, 4), (Round::After, 365 / TRAININGS)] {
            let began = Instant::now();
            let tests = stream::iter(batches).map(|batch| programme.hold(*batch, round));
            tests
                .buffer_unordered(BATCHES_AT_ONCE)
                .try_collect::<()>()
                .await?;
            eprintln!(
                "  day {first_day}: {} tests, {round:?}, in {:.1?}",
                batches.len(),
                began.elapsed()
            );
            stop(serving).await?;
            pc.stay_off_until(first_day + next_day).await?;
            let began = Instant::now();
            serving = pc.start().await?;
            eprintln!("  a start took {:.2?}", began.elapsed());
            programme.sign_in_all().await?;
        }
    }
    sleep(REST).await;
    stop(serving).await?;
    let began = Instant::now();
    serving = pc.start().await?;
    let start = began.elapsed();
    let (people, tests) = (batches * BATCH_SIZE, batches * 2);
    println!(
        "{people} teachers in {tests} tests: start {start:.2?}, {}",
        programme.measure(batches).await?
    );
    stop(serving).await
}

fn examiner_of(batch: u32) -> String {
    format!("examiner{}", batch % EXAMINERS + 1)
}

fn test_name(batch: u32, round: Round) -> String {
    format!("test-{batch}-{round:?}").to_lowercase()
}

/// Returns how many questions a teacher answers correctly. Everybody gains five.
fn known(number: u64, round: Round) -> u16 {
    (number % 11) as u16 + if round == Round::After { 5 } else { 0 }
}

impl Programme {
    async fn begin(pc: Pc) -> Result<Self> {
        let mut bank = "item,key,stem,a,b,topic\n".to_owned();
        for item in 1..=QUESTIONS {
            writeln!(
                bank,
                "{item},A,Is {item} less than 100?,yes,no,Topic {}",
                item % 4
            )?;
        }
        pc.board.file("bank.csv", bank)?;
        ctl(&pc.board, &format!("paper share @bank.csv --title {BANK} --yes")).await?;
        let bank = ctl(&pc.board, "paper banks").await?[0]["papers"][0].take();
        let programme = Self {
            bank: bank.as_str().context("the bank has no paper")?.to_owned(),
            pc,
        };
        for name in (0..EXAMINERS).map(examiner_of) {
            ctl(&programme.pc.board, &format!("account add {name} --examiner")).await?;
            let invitation = ctl(&programme.pc.board, &format!("account invitation {name}")).await?;
            let code = invitation["code"].as_str().context("there is no invitation")?;
            let typed = format!("{code}\n{PASSWORD}\n");
            programme
                .ask(&name, &format!("account activate {name}"), &typed)
                .await?;
        }
        Ok(programme)
    }

    async fn sign_in_all(&self) -> Result<()> {
        for name in (0..EXAMINERS).map(examiner_of) {
            self.ask(&name, &format!("login {name}"), &format!("{PASSWORD}\n"))
                .await?;
        }
        Ok(())
    }

    /// Runs a command of words without blanks as `examiner`, with `typed` on its stdin.
    async fn ask(&self, examiner: &str, command: &str, typed: &str) -> Result<Value> {
        let board = &self.pc.board;
        let mut child = Command::new(&board.program)
            .arg("--data")
            .arg(&board.plan.data)
            .args(["ctl", "--json", "--token-file"])
            .arg(board.path(examiner))
            .args(command.split(' '))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        child
            .stdin
            .take()
            .context("there is no pipe")?
            .write_all(typed.as_bytes())
            .await?;
        let output = child.wait_with_output().await?;
        ensure!(
            output.status.success(),
            "{command}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
    }

    async fn create(&self, batch: u32, round: Round) -> Result<Value> {
        let source = if round == Round::Before {
            let mut list = "Staff number,Name,Block\n".to_owned();
            for teacher in batch * BATCH_SIZE..(batch + 1) * BATCH_SIZE {
                writeln!(list, "S{teacher},Teacher {teacher},Block {}", batch % 12)?;
            }
            let list = self.pc.board.file(&format!("{batch}.csv"), list)?;
            format!("--names {list} --bank {}", self.bank)
        } else {
            format!("--again {}", test_name(batch, Round::Before))
        };
        let name = test_name(batch, round);
        let _turn = self.pc.importing.lock().await;
        let command = format!("test create --name {name} --title {name} --opens now --minutes 30 {source}");
        self.ask(&examiner_of(batch), &command, "").await
    }

    async fn hold(&self, batch: u32, round: Round) -> Result<()> {
        let (name, examiner) = (test_name(batch, round), examiner_of(batch));
        let ask = async |verb: &str| self.ask(&examiner, &format!("test {verb} {name}"), "").await;
        self.create(batch, round).await?;
        let sitting = serde_json::from_value(ask("show").await?["batches"][0]["sitting"].take())?;
        let slips = ask("slips").await?;
        let sit = async |slip: &Value| {
            let (number, code) = slip["number"]
                .as_u64()
                .zip(slip["access_code"].as_str())
                .context("a slip is empty")?;
            self.pc
                .sit(
                    (number.try_into()?, code.to_owned()),
                    sitting,
                    known(number, round),
                )
                .await
        };
        try_join_all(slips.as_array().into_iter().flatten().map(sit)).await?;
        let marks = until("the test closes by itself", async || {
            sleep(Duration::from_secs(1)).await;
            ask("marks").await
        });
        let marks = marks.await?;
        let is_right = |row: &&Value| {
            let total = row["marks"]["total"]
                .as_str()
                .and_then(|total| total.parse().ok());
            row["candidate"]
                .as_u64()
                .is_some_and(|number| total == Some(known(number, round)))
        };
        let right = marks.as_array().into_iter().flatten().filter(is_right).count();
        ensure!(right == BATCH_SIZE as usize, "{name} has wrong marks: {marks}");
        Ok(())
    }

    /// Times the first request of each kind after a start.
    async fn measure(&self, batches: u32) -> Result<String> {
        sleep(REST).await;
        let (pc, examiner) = (&self.pc, examiner_of(0));
        let megabytes = pc.coordinator_megabytes()?;
        let today = pc.time_page(&pc.ops_token()?, "/today", "</main>").await?;
        let token = fs::read_to_string(pc.board.path(&examiner))?;
        let list = pc.time_page(token.trim(), "/tests", "-after").await?;
        let began = Instant::now();
        let report = ctl(&pc.board, &format!("report --bank {BANK} --gain")).await?;
        let reporting = began.elapsed();
        let reported = report["exams"].as_array().map(Vec::len);
        ensure!(
            reported == Some(2 * batches as usize),
            "the report has {reported:?} tests"
        );
        let total = &report["report"]["everybody"]["total"];
        let gain = total["percent"]
            .as_f64()
            .zip(total["before"].as_f64())
            .map(|(after, before)| after - before);
        let is_right =
            gain.is_some_and(|gain| (gain - 25.0).abs() < 0.2) && total["people"] == batches * BATCH_SIZE;
        ensure!(is_right, "five of 20 questions more are not {total}");
        let began = Instant::now();
        self.create(batches, Round::Before).await?;
        Ok(format!(
            "coordinator {megabytes} MB, Today {today:.0?}, an examiner's list {list:.0?}, the report {reporting:.1?}, a new test {:.0?}",
            began.elapsed()
        ))
    }
}
