//! The refusals of `backup FILE`.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use tests::{
    backup::{self, Drive},
    binary::pariksha,
    cluster::Cluster,
    folder::copy_folder,
};

use super::CANDIDATES;
use crate::staff;

pub(super) async fn another_place_is_named(board: &Cluster, safe: &Path) -> Result<()> {
    let (data, file) = (board.path("coordinator"), safe.join("college.backup"));
    let write = async |out: &Path| {
        backup::coordinator(&format!("backup {} --data {}", out.display(), data.display())).await
    };
    staff::refused(write(&data).await, "name another place")?;
    write(&file).await?;
    staff::refused(write(&file).await, "name another file, or a folder")?;
    write(safe).await.map(drop)
}

/// Returns the folder that is carried away in place of a file that FAT32 refuses.
pub(super) async fn a_folder_is_carried(board: &Cluster, drive: &Drive, safe: &Path) -> Result<PathBuf> {
    let carried = safe.join("carried");
    fs::create_dir(&carried)?;
    // A limit on the size of files causes the same error as FAT32.
    let output = tokio::process::Command::new("sh")
        .args(["-c", r#"trap "" XFSZ; ulimit -f 1; exec "$@""#, "sh"])
        .arg(pariksha())
        .args(["as-coordinator", "backup"])
        .arg(&carried)
        .arg("--data")
        .arg(board.path("coordinator"))
        .output()
        .await?;
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.code() == Some(1) && said.contains("copy the newest `.full` folder"),
        "{output:?}"
    );
    ensure!(fs::read_dir(&carried)?.next().is_none(), "a part is left");
    staff::refused(backup::check(board, &carried).await, "no complete backup")?;

    let place = |path: &Path| carried.join(path.file_name().unwrap_or_default());
    let full = drive.files("full")?.pop().context("there is no full backup")?;
    copy_folder(&full, &place(&full))?;
    for file in drive
        .files("changes")?
        .into_iter()
        .chain([full.with_file_name("history")])
    {
        fs::copy(&file, place(&file))?;
    }
    // Only the changes have the candidates.
    let said = backup::described(board, &carried).await?;
    ensure!(
        said.contains("It is whole")
            && !said.contains("WARNING")
            && backup::counts(&said)? == [CANDIDATES, 0],
        "{said}"
    );
    Ok(carried)
}
