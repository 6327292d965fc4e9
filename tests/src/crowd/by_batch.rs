//! The roster and sittings by batch. A new test holds an exam instead: see [`super::enrol`].

use anyhow::Context;
use protocol::ids::SittingId;

use super::{SignIn, import_paper};
use crate::{cluster::Cluster, exam::Exam};

/// Imports a roster of `per_district` candidates in each of the cluster's districts and gives their sign-ins.
pub async fn enrol(cluster: &Cluster, per_district: usize) -> anyhow::Result<Vec<SignIn>> {
    enrol_roster(cluster, super::applicants(cluster, per_district)).await
}

/// Imports a roster and gives its sign-ins.
pub async fn enrol_roster(cluster: &Cluster, roster: String) -> anyhow::Result<Vec<SignIn>> {
    let roster = cluster.file("roster.csv", roster)?;
    let codes = cluster.path("codes.csv");
    cluster
        .ctl(&["roster", "import", &roster, "--codes", &codes.to_string_lossy()])
        .await?;
    let mut reader = csv::Reader::from_path(&codes)?;
    let headers = reader.headers()?.clone();
    let column = |name: &str| {
        headers
            .iter()
            .position(|header| header == name)
            .with_context(|| format!("codes have no column {name}"))
    };
    let (number, code, district) = (column("number")?, column("access_code")?, column("district")?);
    let sign_in = |row: csv::Result<csv::StringRecord>| {
        let row = row?;
        Ok(SignIn {
            candidate: row[number].parse()?,
            code: row[code].into(),
            district: row[district].into(),
        })
    };
    reader.records().map(sign_in).collect()
}

/// A sitting as an officer plans it.
#[derive(Debug, Clone, Copy)]
pub struct Plan<'a> {
    /// What it is called.
    pub title: &'a str,
    /// The start of the window, as `--opens` takes it.
    pub opens: &'a str,
    /// The end of the window, as `--closes` takes it.
    pub closes: &'a str,
    /// How long an exam lasts.
    pub duration: &'a str,
    /// The districts' names, as the command line takes them.
    pub districts: &'a str,
    /// Whose; of everybody where it is empty.
    pub batch: &'a str,
}

impl Default for Plan<'_> {
    fn default() -> Self {
        Self {
            title: "Whole path",
            opens: "now",
            closes: "+3h",
            duration: "60m",
            districts: "all",
            batch: "",
        }
    }
}

impl Plan<'_> {
    /// Plans a sitting with a paper.
    pub async fn make(&self, cluster: &Cluster, paper: &str) -> anyhow::Result<SittingId> {
        let mut create = vec!["sitting", "create", "--paper", paper, "--title", self.title];
        create.extend(["--opens", self.opens, "--closes", self.closes]);
        create.extend(["--duration", self.duration, "--districts", self.districts]);
        if !self.batch.is_empty() {
            create.extend(["--batch", self.batch]);
        }
        let made = cluster.ctl(&create).await?;
        let sitting = made["id"].as_u64().context("sitting create names the sitting")?;
        Ok(SittingId(u32::try_from(sitting)?))
    }

    /// The same, and releases the paper.
    pub async fn open(&self, cluster: &Cluster, paper: &str) -> anyhow::Result<SittingId> {
        let sitting = self.make(cluster, paper).await?;
        cluster.ctl(&["paper", "release", paper]).await?;
        Ok(sitting)
    }
}

/// Imports an exam, makes a sitting everywhere that is open now, and releases it.
pub async fn open_sitting(cluster: &Cluster, exam: &Exam, duration: &str) -> anyhow::Result<SittingId> {
    let paper = import_paper(cluster, "paper.csv", &exam.csv).await?;
    open_paper(cluster, &paper, duration).await
}

/// Makes a sitting everywhere with a paper that is imported already, open now, and releases the paper.
pub async fn open_paper(cluster: &Cluster, paper: &str, duration: &str) -> anyhow::Result<SittingId> {
    let plan = Plan {
        duration,
        ..Plan::default()
    };
    plan.open(cluster, paper).await
}
