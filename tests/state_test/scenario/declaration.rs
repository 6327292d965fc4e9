//! The steps from the closed exam's sheets to a published result that an auditor has computed again.

use std::{
    fs::{self, File},
    path::Path,
};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::{
    Run,
    districts::{CLOSING, REPLACED},
};
use crate::{
    duckdb,
    generator::Sitting,
    model::{self, EXAM},
    oracle::{
        declared::{self, Phase},
        reports,
    },
    report::{
        ANALYSE, COLD_RESULTS, DUCKDB, Metrics, NEW_RESULTS, PREVIEW, PUBLISH, REVISED_RESULTS, VERIFY,
        WARM_RESULTS, figures,
    },
};

const CORRECTION: &str = "correction.csv";

impl Run<'_> {
    /// Leaves the key alone. The first results come before the rules, whose preview would parse the sheets too.
    pub(super) async fn try_out(&mut self, sitting: Sitting) -> Result<()> {
        let Self { centre, model, .. } = *self;
        self.exam_results(COLD_RESULTS, Phase::Closed).await?;
        let rules = centre.cluster.file("rules.toml", model::RULES)?;
        self.decide("rules", &["exam", "rules", EXAM, &rules]).await?;
        self.exam_results(WARM_RESULTS, Phase::Ruled).await?;

        let command = ["sitting", "analyse", &sitting.id.to_string()];
        self.step(ANALYSE, centre.ctl(&command), async |report| {
            reports::analysis(model, &serde_json::from_str(report)?).map(|()| Metrics::new())
        })
        .await?;

        let file = centre.cluster.file(CORRECTION, model::correction_csv()?)?;
        let paper = sitting.paper.to_string();
        let command = ["paper", "key", "correct", &paper, &file, "--dry-run"];
        self.step(PREVIEW, centre.ctl(&command), async |preview| {
            declared::preview(model, &serde_json::from_str(preview)?)
        })
        .await?;
        Ok(())
    }

    pub(super) async fn declare(&mut self, sitting: Sitting) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let (paper, file) = (sitting.paper.to_string(), centre.path(CORRECTION));
        let command = ["paper", "key", "correct", &paper, &file, "--yes"];
        self.decide("correct", &command).await?;

        let file = centre
            .cluster
            .file("withheld.csv", model.order_csv(|index| model.is_withheld(index))?)?;
        let command = [
            "exam",
            "withhold",
            EXAM,
            "--file",
            &file,
            "--reason",
            "Documents missing",
        ];
        self.decide("withhold", &command).await?;
        self.exam_results(NEW_RESULTS, Phase::Final).await?;

        let folder = centre.path("publication");
        self.publish(&folder).await?;
        self.verify(&folder).await?;
        let compare = duckdb::compare(Path::new(&folder));
        self.step(DUCKDB, compare, async |figures| Ok(figures.clone()))
            .await?;
        self.obey_a_court(sitting).await
    }

    /// Measures the results with all that costs time for each candidate: annulments, awards and tie-breaks.
    async fn obey_a_court(&mut self, sitting: Sitting) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let annulled = centre
            .cluster
            .file("annulled.csv", model.order_csv(model::is_annulled)?)?;
        let awarded = centre
            .cluster
            .file("awarded.csv", model.order_csv(model::is_awarded)?)?;
        for (order, file, what) in [
            ("annul", annulled, format!("--sitting={}", sitting.id)),
            ("award", awarded, "--marks=1".into()),
        ] {
            self.decide(
                order,
                &[
                    "exam",
                    order,
                    EXAM,
                    &what,
                    "--file",
                    &file,
                    "--reason",
                    "High Court",
                ],
            )
            .await?;
        }
        let rules = format!("tie_breaks = [\"fewer-wrong\", \"number\"]\n{}", model::RULES);
        let rules = centre.cluster.file("tie-breaks.toml", rules)?;
        self.decide("tie-breaks", &["exam", "rules", EXAM, &rules])
            .await?;
        self.exam_results(REVISED_RESULTS, Phase::Revised).await
    }

    /// The results that follow are its check.
    async fn decide(&mut self, name: &str, command: &[&str]) -> Result<()> {
        let centre = self.centre;
        self.step(name, centre.ctl(command), async |_| Ok(Metrics::new()))
            .await?;
        Ok(())
    }

    async fn exam_results(&mut self, name: &str, phase: Phase) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let folder = tempfile::tempdir_in(&centre.cluster.plan.data)?;
        let file = folder.path().join("results.csv");
        let command = ["exam", "results", EXAM, "--out", &file.to_string_lossy()];
        self.step(name, centre.ctl(&command), async |_| {
            let rows = declared::list(model, phase, File::open(&file)?)?;
            ensure!(
                phase != Phase::Final || declared::list(model, Phase::Ruled, File::open(&file)?).is_err(),
                "the oracle takes these results for those before the correction too"
            );
            Ok(figures([("rows", rows), ("bytes", fs::metadata(&file)?.len())]))
        })
        .await?;
        Ok(folder.close()?)
    }

    /// The command's whole time counts: its preview, the signature, and the download of the auditor's set.
    async fn publish(&mut self, folder: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let command = ["exam", "publish", EXAM, "--stage", "final", "--out", folder];
        self.step(PUBLISH, centre.ctl(&command), async |_| {
            let leaves = Path::new(folder).join(results::publication::names::RESULTS);
            let rows = declared::leaves(model, &fs::read_to_string(&leaves)?)?;
            // The newcomer has the sheets from a snapshot.
            let is_there = async || {
                let all = centre
                    .json(REPLACED, &format!("exams/{EXAM}/publications"))
                    .await?;
                Ok(all[0]["number"] == 1)
            };
            centre.wait_for(REPLACED, is_there).await?;
            let list = format!("exams/{EXAM}/results?publication=1");
            let list = centre.get(REPLACED, &list).await?.bytes().await?;
            declared::list(model, Phase::Final, &*list).context("at the new coordinator")?;
            Ok(figures([
                ("rows", rows),
                ("results_bytes", fs::metadata(&leaves)?.len()),
            ]))
        })
        .await?;
        Ok(())
    }

    async fn verify(&mut self, folder: &str) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let command = [
            "as-ctl",
            "--json",
            "verify",
            folder,
            "--closing",
            &centre.path(CLOSING),
        ];
        self.step(VERIFY, centre.command_on_one_core(&command), async |report| {
            let report: Value = serde_json::from_str(report)?;
            let counts = declared::counts(model);
            ensure!(
                report["faults"] == json!([]) && report["counts"] == json!(counts),
                "the counts are {counts:?}, and the report is {report}"
            );
            Ok(counts
                .into_iter()
                .map(|(status, count)| (status.to_owned(), count))
                .collect())
        })
        .await?;
        Ok(())
    }
}
