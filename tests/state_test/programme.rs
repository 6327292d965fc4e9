//! A state's programme on three coordinators, with real nodes in five districts and a portal. Officers approve it, and its
//! manager imports the list and holds two rounds, between which some teachers move. Every mark and the gain are checked.

mod sitting;
mod teachers;

use std::{fmt::Write, time::Duration};

use anyhow::{Context, Result, ensure};
use protocol::ids::CandidateId;
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, SignIn},
    portal::Portal,
    process,
};
use tokio::time::Instant;

use self::{
    sitting::Group,
    teachers::{BATCHES, Teachers},
};
use crate::{
    pc::QUESTIONS,
    staff::{Person, both, rows},
};

const NAME: &str = "fln";
const MANAGER: &str = "manager";
/// How long a round may take to close, for each of its tests.
const CLOSING_PER_TEST: Duration = Duration::from_secs(1);

struct Programme<'a> {
    cluster: &'a Cluster,
    portal: &'a Portal,
    manager: Person<'a>,
    http: reqwest::Client,
    teachers: Teachers,
}

pub(crate) async fn run(count: u32) -> Result<()> {
    let teachers = Teachers::new(count)?;
    let cluster = Cluster::whole().start().await?;
    let portal = Portal::of(&cluster).await?;
    let programme = Programme::approve(&cluster, &portal, teachers).await?;
    println!("{count} teachers with {} trainers", teachers.trainers);
    for round in [1, 2] {
        programme.import(round).await?;
        programme.plan(round).await?;
        programme.hold(round).await?;
    }
    programme.check_marks().await?;
    programme.check_gain().await?;
    let mut processes = cluster.process_ids().await?;
    processes.insert("portal".into(), portal.process_id()?);
    for (name, pid) in processes {
        let (now, peak) = (process::resident_kb(pid)? / 1000, process::peak_kb(pid)? / 1000);
        println!("{name}: {now} MB, at most {peak} MB");
    }
    println!("all {} marks and the gain are right", 2 * count);
    Ok(())
}

/// Prints how long a step takes, with its aim at the full size.
async fn timed<T>(what: &str, aim: &str, step: impl Future<Output = Result<T>>) -> Result<T> {
    let began = Instant::now();
    let done = step.await.with_context(|| what.to_owned())?;
    let aim = if aim.is_empty() {
        String::new()
    } else {
        format!(" (aim: {aim})")
    };
    println!("{what}: {:.2?}{aim}", began.elapsed());
    Ok(done)
}

impl<'a> Programme<'a> {
    async fn approve(cluster: &'a Cluster, portal: &'a Portal, teachers: Teachers) -> Result<Self> {
        let context: Value = serde_json::from_slice(&std::fs::read(cluster.plan.ops_context())?)?;
        let officers = Person::officers(cluster).await?;
        both(
            &officers,
            &format!("programme add Literacy --name {NAME} --manager {MANAGER}"),
        )
        .await?;
        let mut parts = Vec::new();
        for officer in &officers {
            let invitation = officer.ctl(&format!("account invitation {MANAGER}")).await?;
            parts.push(
                invitation["code"]
                    .as_str()
                    .context("there is no invitation")?
                    .to_owned(),
            );
        }
        parts.dedup();
        let mut manager = Person::new(cluster, MANAGER);
        manager.activate(&parts.join(" ")).await?;
        Ok(Self {
            cluster,
            portal,
            manager,
            http: crowd::patient_http(context["ca"].as_str().context("there is no CA")?)?,
            teachers,
        })
    }

    /// Asks the API as the manager. `path` follows the programme's.
    async fn get(&self, path: &str) -> Result<reqwest::Response> {
        let address = self.cluster.plan.coordinator(1).ops;
        let request = self
            .http
            .get(format!("https://{address}/api/v1/programmes/{NAME}/{path}"));
        let reply = request.bearer_auth(self.manager.token()?).send().await?;
        ensure!(reply.status().is_success(), "{path}: {}", reply.text().await?);
        Ok(reply)
    }

    async fn import(&self, round: u16) -> Result<()> {
        let file = self.cluster.file("list.csv", self.teachers.list(round)?)?;
        let (what, import) = (
            format!("list {round}"),
            format!("programme import {NAME} {file} --yes"),
        );
        let changes = timed(&what, "10 s", self.manager.ctl(&import)).await?;
        let moved = self.teachers.all().filter(|one| one.has_moved(round)).count();
        ensure!(
            changes["people"] == self.teachers.count && changes["moved"]["count"] == moved,
            "the list was misread: {changes}"
        );
        Ok(())
    }

    async fn plan(&self, round: u16) -> Result<()> {
        let mut plan = format!("round plan {NAME} --yes");
        for batch in BATCHES {
            write!(plan, " --slot {batch}=now")?;
        }
        // The second round takes the first one's questions and duration by itself.
        if round == 1 {
            let mut paper = "item,key,stem,a,b,topic\n".to_owned();
            for item in 1..=QUESTIONS {
                writeln!(
                    paper,
                    "{item},A,Is {item} less than 100?,yes,no,Topic {}",
                    item % 4
                )?;
            }
            let file = self.cluster.file("reading.csv", paper)?;
            write!(plan, " --minutes 60 --grace 60 --file {file}")?;
        }
        let what = format!("round {round} is planned in {} tests", self.teachers.groups());
        let plan = timed(&what, "60 s", self.manager.ctl(&plan)).await?;
        ensure!(
            plan["tests"] == self.teachers.groups(),
            "the plan is wrong: {plan}"
        );
        Ok(())
    }

    async fn slips(&self, round: u16) -> Result<Vec<Group>> {
        let (mut groups, mut next) = (Vec::new(), Some(0));
        while let Some(skip) = next {
            let page: Value = self
                .get(&format!("rounds/{round}/slips?skip={skip}"))
                .await?
                .json()
                .await?;
            for group in rows(&page["groups"]) {
                groups.push(Group::new(self.cluster, self.teachers, round, group)?);
            }
            next = page["next"].as_u64();
        }
        Ok(groups)
    }

    async fn hold(&self, round: u16) -> Result<()> {
        let groups = timed("  its slips", "", self.slips(round)).await?;
        let last = timed("  everybody answers", "", sitting::sit(&groups, round)).await?;
        timed("  its page while it is under way", "200 ms", self.page(round)).await?;
        timed("  all tests close and show their marks", "", async {
            sitting::hand_in(last).await?;
            self.await_marks(round).await
        })
        .await?;
        timed("  its page when it is over", "200 ms", self.page(round)).await?;
        timed(
            "  one teacher of each test has the marks on the portal",
            "",
            async {
                for (teacher, sign_in) in groups.iter().filter_map(|group| group.people.first()) {
                    self.await_on_portal(sign_in, round, teacher.known(round)).await?;
                }
                Ok(())
            },
        )
        .await
    }

    async fn page(&self, round: u16) -> Result<()> {
        let address = self.cluster.plan.coordinator(1).console;
        let cookie = format!("pariksha-{}={}", address.port(), self.manager.token()?);
        let request = self
            .http
            .get(format!("http://{address}/programmes/{NAME}/rounds/{round}"));
        let page = request
            .header("cookie", cookie)
            .send()
            .await?
            .error_for_status()?;
        ensure!(
            page.text().await?.to_lowercase().contains("nagpur"),
            "the page lacks the districts"
        );
        Ok(())
    }

    async fn await_marks(&self, round: u16) -> Result<()> {
        let look = async || {
            tokio::time::sleep(Duration::from_millis(500)).await;
            let row: Value = self.get(&format!("rounds/{round}")).await?.json().await?;
            ensure!(
                row["stage"] == "done" && row["counts"]["done"] == self.teachers.count,
                "{row}"
            );
            Ok(())
        };
        let limit = PATIENCE + CLOSING_PER_TEST * self.teachers.groups();
        let look = || async { look().await.map_err(|error| error.to_string()) };
        eventually("all tests show their marks", limit, look).await
    }

    async fn await_on_portal(&self, sign_in: &SignIn, round: u16, known: u16) -> Result<()> {
        let CandidateId(number) = sign_in.candidate;
        let (visitor, began, mut pause) = (
            self.portal.visitor(sign_in),
            Instant::now(),
            Duration::from_millis(250),
        );
        loop {
            // A sign-in before a teacher's first test has arrived counts as a guess, so the pauses grow.
            let mine = visitor.exams().await.unwrap_or_default();
            if mine.len() == usize::from(round) {
                let marks = mine[0].result.as_ref().and_then(|result| result.marks.as_ref());
                let total = marks.map(|marks| marks.raw.total.to_string());
                ensure!(
                    total == Some(known.to_string()),
                    "candidate {number} has {total:?}, not {known}"
                );
                return Ok(());
            }
            ensure!(
                began.elapsed() < 4 * PATIENCE,
                "the portal lacks a test of candidate {number}"
            );
            tokio::time::sleep(pause).await;
            pause *= 2;
        }
    }

    async fn check_marks(&self) -> Result<()> {
        let file = async { Ok(self.get("marks?rounds=1,2").await?.text().await?) };
        self.teachers
            .check_marks(&timed("the file of all marks", "", file).await?)
    }

    async fn check_gain(&self) -> Result<()> {
        let report = format!("report --programme {NAME} --rounds 1,2 --gain");
        let report = timed("the report", "5 s", self.manager.ctl(&report)).await?;
        let total = &report["report"]["everybody"]["total"];
        let is_right = |field: &str, round| {
            total[field]
                .as_f64()
                .is_some_and(|percent| (percent - self.teachers.percent(round)).abs() < 0.1)
        };
        ensure!(
            is_right("before", 1) && is_right("percent", 2) && total["people"] == self.teachers.count,
            "the report has {total}, instead of {} and {} %",
            self.teachers.percent(1),
            self.teachers.percent(2)
        );
        Ok(())
    }
}
