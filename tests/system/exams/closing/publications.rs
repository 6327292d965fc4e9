//! The closed exam's result is declared, published and verified. A centre that is restored from before all that takes the publications back.

use std::{
    fs::{self, File},
    io::read_to_string,
    path::Path,
};

use anyhow::{Context, Result, ensure};
use protocol::ids::{CandidateId, ItemNo};
use results::publication::names;
use rust_decimal::Decimal;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd::Memories,
    exam::Exam,
};

use super::{Officers, SITTING};
use crate::{
    exams::{Row, ctl, rows},
    staff::{self, Person, both, refused, stderr},
};

const RULES: &str = r#"pass = "60%"
rounding = "marks-down"
categories = ["OPEN"]

[[relaxed]]
categories = ["SC"]
pass = "35%"
"#;

/// Of the applicants, in their order: the percentage that their category needs, and whether their medium is Urdu.
const PEOPLE: [(i64, bool); 5] = [(60, false), (35, true), (60, false), (35, false), (60, true)];

/// In Urdu.
const DROPPED: ItemNo = ItemNo(1);
const WITHHELD: u32 = 3;

/// The exit code of `parikshactl` for files that do not prove what they claim.
const NOT_PROVED: i32 = 7;

/// Status, total, maximum, needed marks and rank, as the list has them.
type Line = [String; 5];

/// The list that follows from what the candidates were told, if nobody is withheld.
pub(super) struct Expected(Vec<Line>);

impl Expected {
    pub(super) fn new(exam: &Exam, memories: &Memories) -> Self {
        let marks = |(number, (percent, is_urdu)): (u32, (i64, bool))| {
            let mut responses = memories[&CandidateId(number)].responses();
            responses.retain(|item, _| !is_urdu || *item != DROPPED);
            let max = Decimal::from(2 * (exam.items.len() - usize::from(is_urdu)));
            (
                exam.score(&responses),
                max,
                (max * Decimal::new(percent, 2)).floor(),
            )
        };
        let all: Vec<_> = (1..).zip(PEOPLE).map(marks).collect();
        let line = |&(total, max, needed): &(Decimal, Decimal, Decimal)| {
            let better = all.iter().filter(|other| other.0 * max > total * other.1).count();
            let status = if total >= needed {
                "qualified"
            } else {
                "not-qualified"
            };
            let [total, max, needed] = [total, max, needed].map(|marks| marks.normalize().to_string());
            [status.to_owned(), total, max, needed, (better + 1).to_string()]
        };
        Self(all.iter().map(line).collect())
    }

    /// The others keep their ranks.
    fn with_withheld(&self) -> Vec<Line> {
        let mut all = self.0.clone();
        all[WITHHELD as usize - 1] = ["withheld", "", "", "", ""].map(String::from);
        all
    }
}

/// Leaves the publications in the folders `provisional` and `final`. `used_step` is the newest time step whose codes may be used up.
pub(super) async fn declare(
    cluster: &Cluster,
    officers: &Officers<'_>,
    expected: &Expected,
    mut used_step: u64,
) -> Result<()> {
    let rules = cluster.file("rules.toml", RULES)?;
    both(officers, &format!("exam rules tet {rules}")).await?;
    publish(cluster, officers, "provisional", &mut used_step).await?;

    let correction = cluster.file(
        "correction.csv",
        format!("item,dropped,mediums\n{DROPPED},yes,ur\n"),
    )?;
    both(officers, &format!("paper key correct 1v1 {correction} --yes")).await?;
    list_is(cluster, "", &expected.0).await?;
    let numbers = cluster.file("numbers.csv", format!("number\n{WITHHELD}\n"))?;
    both(
        officers,
        &format!("exam withhold tet --file {numbers} --reason Documents"),
    )
    .await?;
    list_is(cluster, "", &expected.with_withheld()).await?;
    a_result_is_explained(cluster, expected).await?;
    let petitioners = cluster.file("petitioners.csv", format!("number,marks\n{WITHHELD},1.5\n"))?;
    both(
        officers,
        &format!("exam award tet --file {petitioners} --reason Court"),
    )
    .await?;
    both(officers, "exam revoke tet 1 --reason Appeal").await?;

    publish(cluster, officers, "final", &mut used_step).await?;
    list_is(cluster, " --publication 2", &expected.with_withheld()).await?;
    the_list_is_a_workbook_and_a_page(cluster).await?;
    verified(cluster, "@provisional --closing @safe").await?;
    let report = verified(cluster, "@final --closing @safe --previous @provisional").await?;
    ensure!(
        report["number"] == 2 && report["counts"]["withheld"] == 1,
        "{report}"
    );
    for change in ["question 1", "Documents", "Outage", "award of 1.5 marks"] {
        ensure!(
            report["listed"].to_string().contains(change),
            "{change} is not listed: {report}"
        );
    }
    a_candidates_file_verifies(cluster, expected).await?;
    an_observer_signs(cluster).await?;
    a_changed_rank_fails(cluster).await
}

/// The centre has its closing back, and nothing of what came after it.
pub(super) async fn take_back_and_correct(
    cluster: &Cluster,
    officers: &Officers<'_>,
    expected: &Expected,
) -> Result<()> {
    ensure!(roots(cluster).await?.is_empty());
    let take_back = async |folder| {
        let command = format!("exam take-back tet {}", cluster.path(folder).display());
        officers[0].ctl(&command).await
    };
    take_back("provisional").await?;
    let row = take_back("final").await?;
    ensure!(row["by"].to_string().contains("(taken back by "), "{row}");
    let mut signed = Vec::new();
    for folder in ["provisional", "final"] {
        signed.push(verified(cluster, &format!("@{folder}")).await?["root"].take());
    }
    ensure!(roots(cluster).await? == signed);
    list_is(cluster, "", &expected.with_withheld()).await?;

    both(
        officers,
        &format!("exam reinstate tet {WITHHELD} --reason Arrived"),
    )
    .await?;
    // The numbers go on after those of the published orders, which the backup lacked.
    both(
        officers,
        &format!("exam annul tet {WITHHELD} --sitting {SITTING} --reason Leak"),
    )
    .await?;
    both(officers, "exam revoke tet 3 --reason Mistake").await?;
    publish(cluster, officers, "correction --note Reinstated", &mut 0).await?;
    list_is(cluster, " --publication 2", &expected.with_withheld()).await?;
    list_is(cluster, " --publication 3", &expected.0).await?;
    let report = verified(cluster, "@correction --closing @safe --previous @final").await?;
    ensure!(
        report["number"] == 3 && report["checked"].to_string().contains("continues publication 2"),
        "{report}"
    );
    Ok(())
}

/// The time step of the newest code that the centre takes now.
pub(super) fn next_step(officer: &Person<'_>) -> Result<u64> {
    Ok(officer
        .app
        .as_ref()
        .context("an officer has an app")?
        .next_step_current())
}

/// `stage` may go on with further arguments. The folder is named after it. A code counts once, so this waits up to 30 s for new ones.
async fn publish(
    cluster: &Cluster,
    [asha, balu]: &Officers<'_>,
    stage: &str,
    used_step: &mut u64,
) -> Result<()> {
    let folder = cluster.path(stage.split(' ').next().unwrap_or(stage));
    let command = format!("exam publish tet --stage {stage} --out {}", folder.display());
    let before = roots(cluster).await?.len();
    refused(asha.ctl(&command).await, "fresh code")?;
    let step = until("the apps show new codes", async || {
        let step = next_step(asha)?;
        ensure!(step > *used_step);
        Ok(step)
    })
    .await?;
    *used_step = step;
    for (officer, published) in [(asha, before), (balu, before + 1)] {
        let code = officer
            .app
            .as_ref()
            .context("an officer has an app")?
            .generate(step);
        let said = officer.ctl(&format!("{command} --code {code}")).await?;
        ensure!(
            roots(cluster).await?.len() == published,
            "after {}: {said}",
            officer.name
        );
    }
    Ok(())
}

async fn roots(cluster: &Cluster) -> Result<Vec<Value>> {
    let all = ctl(cluster, "exam publications tet").await?;
    Ok(staff::rows(&all).map(|row| row["root"].clone()).collect())
}

/// `arguments` are empty, or begin with a space.
async fn list_is(cluster: &Cluster, arguments: &str, expected: &[Line]) -> Result<()> {
    let name = format!("results-{}.csv", rand::random::<u64>());
    ctl(cluster, &format!("exam results tet --out @{name}{arguments}")).await?;
    let line = |row: &Row| ["status", "total", "max", "needed", "rank"].map(|column| row[column].clone());
    let found: Vec<_> = rows(cluster, &name)?.iter().map(line).collect();
    ensure!(found == expected, "the list has {found:?}, not {expected:?}");
    Ok(())
}

async fn a_result_is_explained(cluster: &Cluster, expected: &Expected) -> Result<()> {
    let (explained, [status, total, max, ..]) = (ctl(cluster, "exam explain tet 2").await?, &expected.0[1]);
    let (result, dropped) = (&explained["result"], &explained["questions"][0]);
    ensure!(
        result["status"] == *status && result["marks"] == json!({ "total": total, "max": max }),
        "{explained}"
    );
    ensure!(
        dropped["verdict"] == "dropped" && dropped["notes"] != json!([]),
        "{explained}"
    );
    let in_marathi = ctl(cluster, "exam explain tet 1").await?;
    ensure!(
        in_marathi["questions"][0]["item"] == 1 && in_marathi["questions"][0]["verdict"] != "dropped",
        "{in_marathi}"
    );
    Ok(())
}

async fn the_list_is_a_workbook_and_a_page(cluster: &Cluster) -> Result<()> {
    for file in ["declared.xlsx", "declared.html"] {
        ctl(
            cluster,
            &format!("exam results tet --publication 2 --out @{file}"),
        )
        .await?;
    }
    let (mut workbook, mut cells) = (
        zip::ZipArchive::new(File::open(cluster.path("declared.xlsx"))?)?,
        String::new(),
    );
    for part in 0..workbook.len() {
        cells += &read_to_string(workbook.by_index(part)?)?;
    }
    for text in [cells, fs::read_to_string(cluster.path("declared.html"))?] {
        for words in ["asha kale", "ila joshi", "withheld", "nagpur"] {
            ensure!(
                text.to_lowercase().contains(words),
                "`{words}` is missing in {text}"
            );
        }
    }
    Ok(())
}

async fn verified(cluster: &Cluster, arguments: &str) -> Result<Value> {
    let report = ctl(cluster, &format!("verify {arguments}")).await?;
    ensure!(report["faults"] == json!([]), "{report}");
    Ok(report)
}

async fn a_candidates_file_verifies(cluster: &Cluster, expected: &Expected) -> Result<()> {
    ctl(
        cluster,
        "exam publications tet --publication 2 --candidate 2 --out @om.tlog-proof",
    )
    .await?;
    let report = verified(cluster, "@om.tlog-proof --closing @safe").await?;
    let (candidate, [status, total, ..]) = (&report["candidate"], &expected.0[1]);
    let declared = &candidate["declared"];
    ensure!(
        candidate["name"] == "Om Patil"
            && declared["status"] == *status
            && declared["result"]["marks"]["total"] == *total,
        "{report}"
    );
    Ok(())
}

async fn an_observer_signs(cluster: &Cluster) -> Result<()> {
    let made = ctl(cluster, "observer key Meera --out @observer.key").await?;
    let key = made["public_key"]
        .as_str()
        .with_context(|| format!("no public key in {made}"))?;
    let arguments = format!("@final --closing @safe --observer {key}");
    let unsigned = ctl(cluster, &format!("verify {arguments}")).await;
    refused(unsigned, &format!("exit status: {NOT_PROVED}"))?;
    ctl(
        cluster,
        "observer sign @final --key @observer.key --closing @safe",
    )
    .await?;
    let report = verified(cluster, &arguments).await?;
    ensure!(
        report["checked"].to_string().contains("Meera has signed"),
        "{report}"
    );
    Ok(())
}

/// In a second copy, which verifies until it is changed.
async fn a_changed_rank_fails(cluster: &Cluster) -> Result<()> {
    ctl(cluster, "exam publications tet --publication 2 --out @tampered").await?;
    verified(cluster, "@tampered --closing @safe").await?;
    let [folder, closing] = ["tampered", "safe"].map(|name| cluster.path(name).display().to_string());
    let file = Path::new(&folder).join(names::RESULTS);
    fs::write(
        &file,
        fs::read_to_string(&file)?.replacen(r#""rank":"#, r#""rank":1"#, 1),
    )?;
    let output = cluster
        .ctl_output(&["verify", &folder, "--closing", &closing])
        .await?;
    let said = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
    ensure!(
        output.status.code() == Some(NOT_PROVED),
        "{}: {said}",
        output.status
    );
    ensure!(said.contains("candidate 1"), "the candidate is not named: {said}");
    Ok(())
}
