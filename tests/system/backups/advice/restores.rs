//! The refusals of `serve` that concern a restore, and the old disk of a PC that the restored backup never knew.

use std::{fs, path::Path, sync::Arc, time::Duration};

use anyhow::{Context, Result, ensure};
use local::teacher::Client;
use tests::{
    cluster::until,
    crowd::{self, Memories, Pace},
    one_pc::{College, Pc},
    oracle,
    portal::sample::ctl,
};

use super::{CANDIDATES, Class, EXAM};
use crate::staff;

const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::ZERO,
    change_percent: 30,
};

/// Each start has ports of its own, because a stranger has the first PC's address.
pub(super) struct Restores<'a> {
    pub(super) college: &'a mut College,
    pub(super) key: &'a Path,
}

/// Returns the numbers of the exam servers that `node list` shows.
async fn nodes(pc: &Pc) -> Result<Vec<u64>> {
    let listed = ctl(&pc.board(), "node list").await?;
    let rows = listed.as_array().context("no list of exam servers")?;
    Ok(rows.iter().filter_map(|row| row["id"].as_u64()).collect())
}

async fn sit(pc: &Pc, class: &Class) -> Result<Memories> {
    until("the exam server has the class and the paper", async || {
        let status = pc.node_status().await?;
        let has_paper = status["feed"]["released"] == 1 && status["feed"]["blobs_missing"] == 0;
        ensure!(
            has_paper && status["candidates"]["known"] == CANDIDATES,
            "{status}"
        );
        Ok(())
    })
    .await?;
    let (browser, mut memories) = (pc.browser().await?, Memories::new());
    for one in &class.sign_ins {
        let sat = until("the candidate sits", async || {
            let client = Client::new(browser.clone(), vec![pc.url()], one.candidate, &one.code);
            let (exam, seed) = (Arc::clone(&class.exam), u64::from(one.candidate.0));
            Box::pin(crowd::sit(
                client,
                class.sitting,
                exam,
                PACE,
                seed,
                Arc::default(),
            ))
            .await
        });
        memories.insert(one.candidate, sat.await?);
    }
    Ok(memories)
}

impl Restores<'_> {
    /// The PC keeps its exam server.
    pub(super) async fn the_data_is_missing(&mut self, data: &Path, backup: &Path) -> Result<()> {
        let mut pc = self.pc_in(data)?;
        fs::remove_dir_all(data.join("coordinator"))?;
        staff::refused(pc.serve(&[]).await, "Bring it back with --restore")?;
        self.restore(&mut pc, backup).await?;
        let listed = nodes(&pc).await?;
        ensure!(listed == [1], "{listed:?}");
        pc.cut_power()
    }

    /// Returns the running PC, which has a new exam server.
    pub(super) async fn the_folder_is_in_use(&mut self, data: &Path, backup: &Path) -> Result<Pc> {
        let mut pc = self.pc_in(data)?;
        staff::refused(self.restore(&mut pc, backup).await, "move that folder away")?;
        fs::rename(data, data.with_extension("away"))?;
        self.restore(&mut pc, backup).await?;
        Ok(pc)
    }

    /// The class sits at `lost`. Then a copy that is older than that PC's exam server is restored.
    pub(super) async fn a_later_exam_server_is_imported(
        &mut self,
        mut lost: Pc,
        backup: &Path,
        class: &Class,
    ) -> Result<()> {
        let (memories, unknown) = (sit(&lost, class).await?, nodes(&lost).await?);
        lost.cut_power()?;
        let mut pc = self.college.new_pc()?;
        self.restore(&mut pc, backup).await?;
        let (board, own) = (pc.board(), nodes(&pc).await?);
        ensure!(own.len() == 1 && own != unknown, "{own:?}, {unknown:?}");

        let file = board.path("old.export");
        lost.node(&format!("log export --out {}", file.display())).await?;
        let first = ctl(&board, "log import @old.export").await?;
        let again = ctl(&board, "log import @old.export").await?;
        ensure!(
            first[0]["before"] == 0 && again[0]["before"] == first[0]["after"],
            "{first}, {again}"
        );
        let status = ctl(&board, "status").await?;
        let shown = status["districts"][0]["nodes"].as_array().map(Vec::len);
        ensure!(nodes(&pc).await? == own && shown == Some(1), "{status}");

        let close = format!("exam close {EXAM} --out @closing");
        until("the exam is closed", async || ctl(&board, &close).await).await?;
        oracle::scores_are_right(&board, &class.exam, &memories, class.sitting).await?;
        for memory in memories.values() {
            board.file("receipt.json", serde_json::to_vec(&memory.receipt)?)?;
            let checked = ctl(&board, "receipt check @receipt.json").await?;
            ensure!(checked["held"] == true, "{checked}");
        }
        Ok(())
    }

    fn pc_in(&mut self, data: &Path) -> Result<Pc> {
        let mut pc = self.college.new_pc()?;
        data.clone_into(&mut pc.data);
        Ok(pc)
    }

    async fn restore(&self, pc: &mut Pc, backup: &Path) -> Result<()> {
        let [restore, with] = ["--restore", "--cluster-key"].map(Path::new);
        let said = pc.serve(&[restore, backup, with, self.key]).await?;
        ensure!(said.contains("This PC has no backup on a drive yet"), "{said}");
        Ok(())
    }
}
