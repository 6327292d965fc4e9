//! Holds many class tests on `pariksha serve`, with a backup, to show what those that are over cost one PC. The tests are spread
//! over the years, and the PC is off between its exam days.

use std::fmt::Write;

use anyhow::Result;
use futures::future::try_join_all;
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tests::{backup::Drive, cluster::until, crowd, portal::sample::ctl};
use tokio::time::{Instant, sleep};

use crate::pc::{Pc, QUESTIONS, REST, stop};

/// The classes sit side by side, and each sits one test after the other.
const CLASSES: u32 = 10;
const TESTS_A_DAY: u32 = 100;
const TESTS_A_YEAR: u32 = 1_000;
const STUDENTS: u32 = 30;

pub(crate) async fn run(count: u32) -> Result<()> {
    let (drive, pc) = (Drive::mount()?, Pc::new()?);
    let mut serving = pc.start().await?;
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
            serving = pc.start().await?;
        }
        if first == 0 || held == count {
            sleep(REST).await;
            stop(serving).await?;
            pc.stay_off_until(held * 365 / TESTS_A_YEAR).await?;
            let began = Instant::now();
            serving = pc.start().await?;
            println!(
                "after {held} tests: start {:.2?}, {}",
                began.elapsed(),
                pc.measure(count + held).await?
            );
        }
    }
    stop(serving).await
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

    async fn measure(&self, unused_test: u32) -> Result<String> {
        sleep(REST).await;
        let mut said = format!("coordinator {} MB", self.coordinator_megabytes()?);
        for path in ["/today", "/exams", "/papers", "/papers/1v1"] {
            // Today names no test, because all are over.
            let expected = if path == "/exams" { "Test-" } else { "</main>" };
            let took = self.time_page(&self.ops_token()?, path, expected).await?;
            write!(said, ", {path} {took:.0?}")?;
        }
        let began = Instant::now();
        self.import(unused_test).await?;
        Ok(format!("{said}, import {:.0?}", began.elapsed()))
    }
}
