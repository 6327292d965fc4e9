//! Closes several exams in a row, a week apart and each with other people, to show what those that are over cost a coordinator.

use std::{fs, time::Duration};

use anyhow::{Context, Result};
use tokio::time::{Instant, sleep};

use super::{Run, deliveries::Deliveries, districts::REPLACED, plan};
use crate::{
    meter,
    model::{DISTRICTS, EXAM, Model, OTHER_EXAM},
    report::{Metrics, figures},
    simulated_node,
};

/// Frames leave the database seconds after a closing, instead of 12 hours.
pub(super) const SETTINGS: [(&str, &str); 1] = [("PARIKSHA_COORDINATOR_RAFT__REST_AFTER_MS", "3000")];
/// A coordinator that has archived nothing for this long is at rest.
const QUIET: Duration = Duration::from_secs(10);
/// Today is computed anew after this.
const TODAY_EXPIRES: Duration = Duration::from_secs(4);

impl Run<'_> {
    pub(super) async fn exams_in_a_row(&mut self, count: u32) -> Result<()> {
        for district in 0..DISTRICTS {
            simulated_node::join_district(&self.centre.cluster, district).await?;
        }
        let mut exam = self.import(0).await?;
        for closed in 1..=count {
            self.hold(&exam).await?;
            crate::calendar::set_day(7 * closed).await?;
            if closed == 1 || closed == count {
                self.measure_at_rest(closed).await?;
            }
            exam = self.import(closed).await?;
        }
        Ok(())
    }

    /// Returns the name of the exam that is to be sat.
    async fn import(&mut self, earlier_exams: u32) -> Result<String> {
        self.model = Model {
            earlier_exams,
            ..self.model
        };
        let (centre, mut csv) = (self.centre, self.model.applicants_csv()?);
        let mut names = Vec::new();
        for exam in [EXAM, OTHER_EXAM] {
            let name = format!("{exam}-{earlier_exams}");
            centre.ctl(&["exam", "create", &name, "--title", &name]).await?;
            csv = csv.replace(exam, &name);
            names.push(name);
        }
        let (list, codes) = (
            centre.cluster.file("applicants.csv", csv)?,
            centre.path(&format!("codes-{earlier_exams}.csv")),
        );
        let command = [
            "candidate",
            "import",
            &list,
            "--exam",
            &names.join(","),
            "--codes",
            &codes,
        ];
        self.step("import", centre.ctl(&command), async |_| Ok(Metrics::new()))
            .await?
            .context("nobody can sit")?;
        Ok(names.remove(0))
    }

    async fn hold(&mut self, exam: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let mut deliveries = Deliveries::new();
        let work = async {
            let sitting = plan(centre, exam).await?;
            centre
                .ctl(&["paper", "release", &sitting.paper.to_string()])
                .await?;
            deliveries
                .backlog(centre, (model, 0..DISTRICTS, sitting), 1.0)
                .await?;
            centre
                .ctl(&["exam", "close", exam, "--out", &centre.path(exam)])
                .await
        };
        self.step("sit and close", work, async |_| Ok(Metrics::new()))
            .await?
            .context("the exam is not closed")
            .map(drop)
    }

    async fn measure_at_rest(&mut self, closed: u32) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let place = centre.cluster.plan.coordinator(REPLACED);
        let progress = || {
            anyhow::Ok((
                fs::read_to_string(centre.cluster.plan.log_of(&place.name))?
                    .matches("archive")
                    .count(),
                meter::disk_bytes(&place.data.join("archive")),
            ))
        };
        let mut before = None;
        while before.replace(progress()?) != before {
            sleep(QUIET).await;
        }
        // The first start may shrink the database.
        for _ in 0..3 {
            self.restart(crate::report::RESTART).await?;
        }
        let today = async {
            let mut times = Vec::new();
            for _ in 0..3 {
                sleep(TODAY_EXPIRES).await;
                let began = Instant::now();
                centre.console_page("/today").await?;
                times.push(began.elapsed().as_millis() as u64);
            }
            times.sort_unstable();
            Ok(times[1])
        };
        let per_answer = |folder| {
            meter::disk_bytes(&place.data.join(folder))
                / (model.answers(model.everybody()) * u64::from(closed))
        };
        self.step(&format!("after {closed}"), today, async |median| {
            Ok(figures([
                ("today_milliseconds", *median),
                ("database_bytes_per_answer", per_answer("state")),
                ("archive_bytes_per_answer", per_answer("archive")),
                ("raft_log_bytes_per_answer", per_answer("raft")),
            ]))
        })
        .await
        .map(drop)
    }
}
