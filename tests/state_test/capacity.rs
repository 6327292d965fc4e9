//! Asks `parikshactl capacity` how much memory this exam may take, so that the plan cannot drift from what is measured.

use anyhow::{Context, Result};
use serde_json::Value;

use crate::{
    centre::Centre,
    model::{DISTRICTS, Model, QUESTIONS},
    report::PlannedMemory,
};

/// Takes the plan's figures for one exam. The machines' sizes also hold an earlier exam, and would hide a doubling.
pub(crate) async fn planned_memory(centre: &Centre, model: Model) -> Result<PlannedMemory> {
    let command = format!(
        "capacity --candidates {} --registered {} --districts {DISTRICTS} --largest {} --questions {QUESTIONS}",
        model.everybody().len(),
        model.registered(),
        model.district(0).len()
    );
    let plan: Value = serde_json::from_str(&centre.ctl(&command.split(' ').collect::<Vec<_>>()).await?)?;
    let bytes = |part: &str| {
        let megabytes = plan[part]["one_exam_memory_mb"].as_f64();
        megabytes
            .map(|megabytes| (megabytes * 1e6) as u64)
            .with_context(|| format!("the plan has no memory for one exam in `{part}`"))
    };
    Ok(PlannedMemory {
        node_bytes: bytes("largest_district")?,
        coordinator_bytes: bytes("centre")?,
    })
}
