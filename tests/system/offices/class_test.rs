//! One person holds a test with `pariksha serve` and the console alone. Chromium runs on another host of the lab's network.

use std::{fs, process::Stdio};

use anyhow::{Context, Result, ensure};
use rust_xlsxwriter::Workbook;
use tests::binary::workspace;

use super::{
    lab::Lab,
    serve::{cut_power, serve},
};
use crate::browser::{self, console::write_class_paper};

/// Runs one part of `one_pc.mjs`. It knows only what `serve` has printed.
pub(super) async fn in_browser(lab: &Lab, printed: &str, part: &str) -> Result<()> {
    let console = printed
        .split_whitespace()
        .skip_while(|word| *word != "Console:")
        .nth(1);
    fs::write(lab.folder.path().join("printed.txt"), printed)?;
    let ran = tokio::process::Command::new("node")
        .args(["--test-reporter=spec", "one_pc.mjs", part])
        .current_dir(workspace().join("tests/browser/console"))
        // Any command that the script tried would fail.
        .env("PARIKSHA_PROGRAM", "/bin/false")
        .env("PARIKSHA_CONSOLE", console.context("serve prints the console's address")?)
        .env("PARIKSHA_LOCAL_DATA", lab.folder.path())
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .status();
    ensure!(ran.await?.success(), "one_pc.mjs {part} failed");
    Ok(())
}

#[tokio::test]
async fn browser_holds_a_test_from_one_pc() -> Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let Some(lab) = Lab::around("offices::class_test::browser_holds_a_test_from_one_pc").await? else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    write_class_paper(lab.folder.path())?;
    in_browser(&lab, &serve(&mut pc, "--name Modern").await?, "first").await?;

    pc.renumber("lab", "192.168.1.31/24").await?;
    in_browser(&lab, &serve(&mut pc, "--name Modern").await?, "renumbered").await?;

    let (old, backup) = (
        pc.data.display().to_string(),
        lab.folder.path().join("college.backup"),
    );
    let backup = backup.display();
    pc.says(
        &format!("as-coordinator backup {backup} --data {old}/coordinator"),
        &["exit 0"],
    )
    .await?;
    cut_power(&mut pc).await?;
    let mut new = lab.in_office("new", "lab", "192.168.1.40/24").await?;
    let printed = serve(
        &mut new,
        &format!("--restore {backup} --cluster-key {old}/cluster.key"),
    )
    .await?;
    in_browser(&lab, &printed, "restored").await?;
    let add = format!(
        "--data {} ctl account add Ravi --roles officer",
        new.data.display()
    );
    let said = new.give(&add).await?;
    ensure!(said.contains("I have an invitation"), "{said}");
    Ok(())
}

#[tokio::test]
async fn browser_holds_a_term_from_one_pc() -> Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let Some(lab) = Lab::around("offices::class_test::browser_holds_a_term_from_one_pc").await? else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    let printed = serve(&mut pc, "--name Modern").await?;
    in_browser(&lab, &printed, "term").await?;
    lecturers_bank()?.save(lab.folder.path().join("bank.xlsx"))?;
    in_browser(&lab, &printed, "bank").await?;
    in_browser(&lab, &printed, "lecturers").await
}

/// Has five questions for each unit and worth. Only the sheets' names give the marks.
fn lecturers_bank() -> Result<Workbook> {
    let mut book = Workbook::new();
    for (marks, name) in [(1, "1 mark"), (3, "3 Marks")] {
        let sheet = book.add_worksheet().set_name(name)?;
        sheet.write_row(
            0,
            0,
            ["Sr. No.", "Unit", "Question", "Option A", "Option B", "Answer"],
        )?;
        for (row, unit) in (1..=10).zip(["Stacks", "Trees"].into_iter().cycle()) {
            let stem = format!("What holds of {unit} {marks}-{}?", row - 1);
            sheet.write_row(
                row,
                0,
                [&row.to_string(), unit, &stem, "the other", "the correct one", "B"],
            )?;
        }
    }
    Ok(book)
}
