//! Runs a scenario step by step, and holds the steps that the scenarios share. Each step has work, which is measured, and a check
//! of its result, which is not.

mod backup;
mod declaration;
mod deliveries;
mod districts;
mod exams;
mod venues;

use std::{fs, ops::Range, path::Path};

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::Deserialize;
use serde_json::Value;
use tests::crowd::{self, SignIn};
use tokio::time::{self, timeout};

use crate::{
    centre::Centre,
    generator::{EXAM_MS, Sitting},
    meter,
    model::{self, DISTRICTS, EXAM, Model, OTHER_EXAM, district_name},
    oracle::logs,
    report::{Metrics, Report},
};

/// The scenario that the command line has selected.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Part {
    /// The whole test, with one site for each district.
    Districts,
    /// The exam day, with a pair of nodes at each venue.
    Venues,
    /// The real district alone, with and without a continuous backup.
    Backup,
    /// So many exams in a row, with simulated nodes in all districts.
    Exams(u32),
}

impl Part {
    fn introduction(self, model: Model) -> String {
        match self {
            Self::Districts => format!(
                "{} registered in {DISTRICTS} districts; {} give {} answers; {} of them sit at two real nodes.\nA simulated frame has {} answers on average.",
                model.registered(),
                model.everybody().len(),
                model.answers(model.everybody()),
                model.district(0).len(),
                model.answers_per_frame
            ),
            Self::Exams(count) => format!(
                "{count} exams, each with {} answers.",
                model.answers(model.everybody())
            ),
            Self::Venues => venues::introduction(model),
            Self::Backup => format!("{} sit at two real nodes, in turns.", model.district(0).len()),
        }
    }
}

struct Run<'a> {
    centre: &'a Centre,
    model: Model,
    out: &'a Path,
    report: Report,
}

/// Runs one size on a cluster of its own. A failed step stands in the report, and the later ones still run.
pub(crate) async fn run(model: Model, part: Part, out: &Path) -> Result<Report> {
    let report = Report::begin(model, &part.introduction(model));
    report.save(out)?;
    let centre = Centre::start(
        model,
        if matches!(part, Part::Exams(_)) {
            &exams::SETTINGS
        } else {
            &[]
        },
    )
    .await?;
    let mut run = Run {
        centre: &centre,
        model,
        out,
        report,
    };
    let ended = match part {
        Part::Districts => Box::pin(run.whole_test()).await,
        Part::Exams(count) => Box::pin(run.exams_in_a_row(count)).await,
        Part::Venues => Box::pin(run.day_at_venues()).await,
        Part::Backup => Box::pin(run.turns_with_backup()).await,
    };
    let folder = run.report.folder(out);
    for entry in fs::read_dir(&centre.cluster.plan.data)?.flatten() {
        if entry
            .path()
            .extension()
            .is_some_and(|extension| extension == "log")
        {
            fs::copy(entry.path(), folder.join(entry.file_name()))?;
        }
    }
    println!("\nfigures.json and the servers' logs are in {}", folder.display());
    ended.map(|()| run.report)
}

impl Run<'_> {
    async fn step<T>(
        &mut self,
        name: &str,
        work: impl Future<Output = Result<T>>,
        check: impl AsyncFnOnce(&T) -> Result<Metrics>,
    ) -> Result<Option<T>> {
        let (mut step, outcome) = meter::measure(self.centre, self.model, work).await?;
        let begun = time::Instant::now();
        let checked = async {
            let result = outcome?;
            step.figures = timeout(meter::step_limit(self.model), check(&result)).await??;
            anyhow::Ok(result)
        };
        let outcome = checked.await;
        step.name = name.to_owned();
        step.check_seconds = begun.elapsed().as_secs_f64();
        step.error = outcome.as_ref().err().map(|error| format!("{error:#}"));
        self.report.add(step);
        self.report.save(self.out)?;
        Ok(outcome.ok())
    }

    async fn oracle(&mut self, expected: u64) -> Result<()> {
        let Self { centre, model, .. } = *self;
        self.step("oracle", logs::judge(centre, model, expected), async |figures| {
            logs::control(centre, model).await.map(|()| figures.clone())
        })
        .await
        .map(drop)
    }

    /// Imports a list of so many people. Returns the access codes of those whose indexes are `wanted`.
    async fn register(&mut self, (csv, people): (String, u32), wanted: Range<u32>) -> Result<Vec<SignIn>> {
        #[derive(Deserialize)]
        struct Row {
            number: CandidateId,
            access_code: String,
        }
        let Self { centre, model, .. } = *self;
        let (list, codes) = (
            centre.cluster.file("applicants.csv", csv)?,
            centre.path("codes.csv"),
        );
        for exam in [OTHER_EXAM, EXAM] {
            centre.ctl(&["exam", "create", exam, "--title", exam]).await?;
        }
        let exams = format!("{OTHER_EXAM},{EXAM}");
        let command = ["candidate", "import", &list, "--exam", &exams, "--codes", &codes];
        let mut rows: Vec<Row> = Vec::new();
        self.step("applicants", centre.ctl(&command), async |_| {
            rows = csv::Reader::from_path(&codes)?
                .deserialize()
                .collect::<Result<_, _>>()?;
            ensure!(rows.len() == people as usize);
            Ok(Metrics::new())
        })
        .await?
        .context("nobody can sit without the applicants")?;
        rows.retain(|row| {
            model
                .find(row.number)
                .is_some_and(|one| wanted.contains(&one.index))
        });
        Ok(rows
            .into_iter()
            .map(|row| SignIn {
                candidate: row.number,
                code: row.access_code,
                district: district_name(0),
            })
            .collect())
    }
}

async fn plan(centre: &Centre, exam: &str) -> Result<Sitting> {
    let paper = crowd::import_paper(&centre.cluster, "paper.csv", &model::paper_csv()?).await?;
    let opens = Timestamp::from_second(Timestamp::now().as_second() - EXAM_MS / 1_000)?;
    let plan = format!(
        "sitting create --exam {exam} --paper {paper} --title Afternoon --opens {opens} --closes +6h --duration 150m"
    );
    let planned: Value = serde_json::from_str(&centre.ctl(&plan.split(' ').collect::<Vec<_>>()).await?)?;
    let id = SittingId::deserialize(&planned["id"])?;
    Ok(Sitting {
        id,
        paper: paper.parse()?,
        opens: Instant(opens.as_millisecond()),
    })
}
