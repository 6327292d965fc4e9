//! Two simulated markers mark nearly all essays, so that a new user can finish the marking and publish the result
//! within minutes.

use std::{fs, path::Path};

use anyhow::{Context, Result};
use protocol::ids::SittingId;

use crate::demo::{officers, plan::Plan, sample::essays};

/// The largest difference between two markers' marks that needs no moderator.
const TOLERANCE: &str = "3";

struct Marker {
    name: &'static str,
    /// The marks that this marker adds to [`essays::worth`].
    leniency: usize,
    /// The number of essays that this marker leaves for the user to mark.
    left: usize,
}

const MARKERS: [Marker; 2] = [
    Marker {
        name: "First marker",
        leniency: 0,
        left: 0,
    },
    Marker {
        name: "Second marker",
        leniency: 1,
        left: 3,
    },
];

/// Enters the marks that are still missing. The exam must be closed.
pub(super) async fn mark_most(plan: &Plan, sitting: SittingId) -> Result<()> {
    let (sitting, item) = (sitting.to_string(), essays::ESSAY.to_string());
    officers::both(plan, &["marks", "tolerance", &sitting, &item, TOLERANCE]).await?;
    let file = plan.data.join("sample-marks.csv");
    let path = file.to_string_lossy();
    for marker in &MARKERS {
        let _ = fs::remove_file(&file);
        let export = [
            "marks",
            "export",
            &sitting,
            &item,
            "--marker",
            marker.name,
            "--out",
            &path,
        ];
        officers::run(plan, officers::NAMES[0], &export).await?;
        if fill_in(&file, marker)? > 0 {
            officers::both(plan, &["marks", "import", &path, "--marker", marker.name]).await?;
        }
    }
    Ok(())
}

/// Rewrites a marker's file so that it has only the newly marked rows, and returns their number.
fn fill_in(file: &Path, marker: &Marker) -> Result<usize> {
    let mut reader = csv::Reader::from_path(file)?;
    let header = reader.headers()?.clone();
    let column = |name| {
        header
            .iter()
            .position(|own| own == name)
            .with_context(|| format!("a marker's file lacks the column {name}"))
    };
    let (marks, response) = (column("marks")?, column("response")?);
    let mut lines: Vec<Vec<String>> = reader.deserialize().collect::<Result<_, _>>()?;
    lines.retain(|line| line[marks].is_empty());
    lines.truncate(lines.len().saturating_sub(marker.left));
    let mut writer = csv::Writer::from_path(file)?;
    writer.write_record(&header)?;
    for line in &mut lines {
        line[marks] = (essays::worth(&line[response]) + marker.leniency).to_string();
        writer.write_record(&*line)?;
    }
    writer.flush()?;
    Ok(lines.len())
}
