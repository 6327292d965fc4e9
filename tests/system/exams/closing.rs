//! Two officers close an exam while Pune has no line. What Pune delivers later counts only by their exceptions, and they publish the
//! result. A restored centre takes the closing and the publications back.

mod publications;

use std::{collections::BTreeMap, fs, sync::Arc, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use jiff::{SignedDuration, Timestamp};
use local::{
    demo::relay::Line,
    teacher::{Client, Given, submission_id},
};
use protocol::{
    audit::{AuditEntry, AuditHead},
    ids::{CandidateId, SittingId},
};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENCE, until},
    crowd::{self, Memories, Pace, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

use super::ctl;
use crate::{
    accounts, care,
    staff::{self, Person, both, refused, stderr},
};

const SITTING: SittingId = SittingId(1);
const APPLICANTS: &str = "number,name,district,category,medium
1,Asha Kale,nagpur,OPEN,mr
2,Om Patil,nagpur,SC,ur
3,Lata Shinde,pune,OPEN,mr
4,Ravi More,pune,SC,mr
5,Ila Joshi,pune,OPEN,ur
";

/// The last of the applicants, who gets a second try after the key is open.
const INSIDER: CandidateId = CandidateId(5);

/// The centre does not see Pune hand in, so the test waits for the sitting's close. A slow machine begins again with a longer sitting.
const SITTING_SECONDS: [i64; 3] = [20, 60, 240];

const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::ZERO,
    change_percent: 30,
};

/// An exam that everybody has handed in.
struct Sat {
    cluster: Cluster,
    exam: Arc<Exam>,
    /// Until the closing, with the insider's first try.
    memories: Memories,
    insider: Client,
}

type Officers<'a> = [Person<'a>; 2];

/// By candidate, as the results have them.
type Totals = BTreeMap<CandidateId, String>;

#[tokio::test(flavor = "multi_thread")]
async fn an_exam_is_closed_without_a_district_and_survives_a_restore() -> Result<()> {
    let Sat {
        mut cluster,
        exam,
        mut memories,
        mut insider,
    } = sit_in_time().await?;
    let officers = Person::officers(&cluster).await?;
    let backup = care::backup(&cluster).await?;
    // The backup lacks this change, so its list must come back from the board's copy.
    let code = cluster.path("new-code.csv");
    let correct = format!("candidate correct 3 --new-code {}", code.display());
    officers[0].ctl(&correct).await?;
    close_while_the_leader_dies(&cluster, &officers).await?;
    let used_step = publications::next_step(&officers[0])?;
    let mut of_nagpur = memories.clone();
    of_nagpur.retain(|id, _| id.0 <= 2);
    oracle::scores_are_right(&cluster, &exam, &of_nagpur, SITTING).await?;
    let at_closing = totals(&cluster).await?;

    only_the_node_without_a_line_reopens(&cluster).await?;
    answer(&mut insider, &exam, exam.items.len()).await?;
    let first_try = memories.clone();
    memories.insert(INSIDER, insider.memory);
    cluster.wan("pune", Line::Whole).await?;
    oracle::acknowledged_is_there(&cluster, &memories, SITTING).await?;
    ensure!(
        totals(&cluster).await? == at_closing,
        "what arrives counts for nothing"
    );
    the_arrivals_are_listed(&cluster).await?;

    admit(&cluster, &officers, "--logs pune", 2).await?;
    oracle::scores_are_right(&cluster, &exam, &first_try, SITTING).await?;
    admit(&cluster, &officers, &format!("--attempts {INSIDER}"), 3).await?;
    println!("{}", oracle::judge(&cluster, &exam, &memories, SITTING).await?);

    let (signed, scores) = (roots(&cluster).await?, totals(&cluster).await?);
    only_the_true_sheets_verify(&cluster, &officers[0]).await?;
    a_rehashed_audit_log_fails_against_the_closing(&cluster).await?;
    let expected = publications::Expected::new(&exam, &memories);
    Box::pin(publications::declare(&cluster, &officers, &expected, used_step)).await?;

    let apps = officers.map(|officer| officer.app);
    care::restore(&mut cluster, &backup).await?;
    take_back(&cluster).await?;
    ensure!(roots(&cluster).await? == signed);
    ensure!(totals(&cluster).await? == scores);
    oracle::judge(&cluster, &exam, &memories, SITTING).await?;
    let mut officers = ["Asha", "Balu"].map(|name| Person::new(&cluster, name));
    for (officer, app) in officers.iter_mut().zip(apps) {
        officer.app = app;
    }
    Box::pin(publications::take_back_and_correct(
        &cluster, &officers, &expected,
    ))
    .await
}

async fn sit_in_time() -> Result<Sat> {
    for seconds in SITTING_SECONDS {
        let cluster = Cluster::builder()
            .coordinators(3)
            .districts(&["nagpur", "pune"])
            .start()
            .await?;
        let (exam, sign_ins) = (
            Arc::new(Exam::made(6)),
            crowd::register(&cluster, "tet", APPLICANTS).await?,
        );
        let paper = crowd::import_paper(&cluster, "paper.csv", &exam.csv).await?;
        ctl(&cluster, &format!("paper release {paper}")).await?;
        let closes = Timestamp::from_second(Timestamp::now().as_second() + seconds)?;
        let times = format!(
            "--opens {} --closes {closes} --duration 60m",
            closes - SignedDuration::from_hours(1)
        );
        ctl(
            &cluster,
            &format!("sitting create --exam tet --paper {paper} --title Only {times}"),
        )
        .await?;
        let sat = sit(&cluster, &exam, &sign_ins).await;
        if Timestamp::now() < closes {
            let (memories, insider) = sat?;
            return Ok(Sat {
                cluster,
                exam,
                memories,
                insider,
            });
        }
    }
    bail!("every sitting closed before its candidates had handed in")
}

/// Pune's line is cut before the first answer.
async fn sit(cluster: &Cluster, exam: &Arc<Exam>, sign_ins: &[SignIn]) -> Result<(Memories, Client)> {
    let (last, others) = sign_ins.split_last().context("nobody is registered")?;
    ensure!(last.candidate == INSIDER);
    crowd::wait_until_startable(cluster, sign_ins, SITTING).await?;
    cluster.wan("pune", Line::Cut).await?;
    let mut memories = crowd::sit_all(cluster, others, SITTING, exam, &PACE).await?;
    let mut insider = crowd::client(crowd::addresses(cluster, last), last)?;
    answer(&mut insider, exam, 1).await?;
    memories.insert(INSIDER, insider.memory.clone());
    refused(ctl(cluster, "exam close tet --out @early").await, "still runs")?;
    Ok((memories, insider))
}

/// Gives the right answers to the first questions, and hands in.
async fn answer(client: &mut Client, exam: &Exam, questions: usize) -> Result<()> {
    let started = if client.token().is_empty() {
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        client.start_with_retry(SITTING, RETRY_LIMIT).await?
    } else {
        client.resume(SITTING).await?
    };
    let right = exam.items.iter().take(questions).zip(started.next_seq..);
    let given: Vec<_> = right
        .map(|((item, known), seq)| Given {
            item: *item,
            seq,
            response: Some(known.right.clone()),
            marked: false,
        })
        .collect();
    let saved = client.save_with_retry(&given, RETRY_LIMIT).await?;
    ensure!(saved.acknowledged.len() == questions, "{saved:?}");
    let submission = submission_id(&mut rand::rng());
    client.submit_with_retry(&submission, RETRY_LIMIT).await?;
    Ok(())
}

/// The leader may have signed before it dies, or have written only some sheets. The outcome is the same.
async fn close_while_the_leader_dies(cluster: &Cluster, [asha, balu]: &Officers<'_>) -> Result<()> {
    let preview = until("the sitting is over, and Pune is missed", async || {
        let preview = ctl(cluster, "exam close tet --dry-run").await?;
        let missed: Value = staff::rows(&preview["nodes"])
            .map(|row| json!([row["node"], row["is_heard"]]))
            .collect();
        ensure!(
            preview["refusal"].is_null() && missed == json!([["pune-1", false]]),
            "{preview}"
        );
        Ok(preview)
    })
    .await?;
    ensure!(
        preview["registered"] == 5 && preview["attempts"] == 2,
        "{preview}"
    );
    refused(ctl(cluster, "sitting analyse 1").await, "stays sealed")?;

    let close = format!("exam close tet --out {}", cluster.path("safe").display());
    refused(asha.ctl(&close).await, "fresh code")?;
    let asked = asha
        .ctl(&format!("{close} --code {}", asha.fresh_code()?))
        .await?;
    let request = asked["request"]
        .as_str()
        .with_context(|| format!("one officer closed alone: {asked}"))?;
    refused(
        balu.ctl(&format!("approval approve {request}")).await,
        "fresh code",
    )?;

    // The command would wait for the signature.
    let leader = cluster.leader().await?;
    let url = format!(
        "https://{}/api/v1/approvals/{request}/confirm",
        cluster.plan.coordinator(1).ops
    );
    let confirm = accounts::http(cluster)?
        .post(url)
        .bearer_auth(balu.token()?)
        .timeout(PATIENCE);
    let response = confirm
        .json(&json!({ "code": balu.fresh_code()? }))
        .send()
        .await?;
    ensure!(response.status().is_success(), "{}", response.text().await?);
    cluster.kill(&leader).await?;
    until_signed(cluster, 1).await?;
    balu.ctl(&close).await?;
    cluster.start_again(&leader).await?;
    // Commands go to the first coordinator that answers, which may be the one that is catching up.
    let url = format!(
        "https://{}/api/v1/exams/tet/editions",
        cluster.plan.coordinator(1).ops
    );
    until("the first coordinator has the closing", async || {
        let request = accounts::http(cluster)?.get(&url).bearer_auth(balu.token()?);
        let editions: Value = request.send().await?.json().await?;
        ensure!(editions[0]["stage"] == "signed", "{editions}");
        Ok(())
    })
    .await
}

async fn editions(cluster: &Cluster) -> Result<Value> {
    Ok(ctl(cluster, "exam exception list tet").await?["editions"].take())
}

/// Those of the signed editions.
async fn roots(cluster: &Cluster) -> Result<Vec<String>> {
    let all = editions(cluster).await?;
    Ok(staff::rows(&all)
        .filter_map(|row| Some(row["root"].as_str()?.to_owned()))
        .collect())
}

async fn until_signed(cluster: &Cluster, editions: usize) -> Result<()> {
    until("the sheets are signed", async || {
        let roots = roots(cluster).await?;
        ensure!(roots.len() == editions, "{roots:?}");
        Ok(())
    })
    .await
}

/// Scores the sitting again.
async fn totals(cluster: &Cluster) -> Result<Totals> {
    Ok(oracle::totals(cluster, SITTING).await?.into_iter().collect())
}

async fn only_the_node_without_a_line_reopens(cluster: &Cluster) -> Result<()> {
    let reopen = async |district, candidate: CandidateId| {
        let command = [
            "reopen",
            &candidate.to_string(),
            "--minutes",
            "30",
            "--reason",
            "pressed submit",
        ];
        let output = cluster.attempt(&cluster.nodes_of(district)[0], &command).await?;
        ensure!(output.status.success(), "{}", stderr(&output));
        Ok(())
    };
    // Trying it until it is refused would reopen the attempt.
    until("Nagpur knows of the closing", async || {
        let log = fs::read_to_string(cluster.plan.log_of("nagpur-1"))?;
        ensure!(log.contains("answer sheets of an exam signed"));
        Ok(())
    })
    .await?;
    refused(
        reopen("nagpur", CandidateId(1)).await,
        "the board has closed the exam",
    )?;
    reopen("pune", INSIDER).await
}

async fn the_arrivals_are_listed(cluster: &Cluster) -> Result<()> {
    let arrivals = ctl(cluster, "exam exception list tet").await?["arrivals"].take();
    let (district, attempt) = (&arrivals["districts"][0], &arrivals["attempts"][0]);
    ensure!(
        district["district"] == "pune" && district["candidates"] == 3,
        "{arrivals}"
    );
    ensure!(
        attempt["candidate"] == INSIDER.0 && attempt["is_reopened"] == true && attempt["answers"] == 6,
        "{arrivals}"
    );
    Ok(())
}

async fn admit(cluster: &Cluster, officers: &Officers<'_>, what: &str, edition: usize) -> Result<()> {
    both(
        officers,
        &format!("exam exception add tet {what} --reason Outage"),
    )
    .await?;
    until_signed(cluster, edition).await
}

/// Leaves all editions in `safe`, and in `forged` the same with one sheet of the closing changed.
async fn only_the_true_sheets_verify(cluster: &Cluster, officer: &Person<'_>) -> Result<()> {
    let [safe, forged] = ["safe", "forged"].map(|name| cluster.path(name));
    for folder in [&safe, &forged] {
        officer
            .ctl(&format!("exam close tet --out {}", folder.display()))
            .await?;
    }
    for (row, number) in staff::rows(&editions(cluster).await?).zip(1..) {
        let [proof, sheets, _] = oracle::edition_files(&safe, number)?;
        let key = row["key"].as_str().context("an edition has a key")?;
        let root = oracle::signed_root(&fs::read_to_string(proof)?, &fs::read_to_string(sheets)?, key)?;
        ensure!(row["root"] == root.to_string(), "{row}");
    }
    ctl(cluster, "exam verify @safe").await?;
    let [_, sheets, _] = oracle::edition_files(&forged, 1)?;
    let changed = fs::read_to_string(&sheets)?.replacen(r#""removed":false"#, r#""removed":true"#, 1);
    fs::write(sheets, changed)?;
    refused(ctl(cluster, "exam verify @forged").await, "that were signed")
}

async fn a_rehashed_audit_log_fails_against_the_closing(cluster: &Cluster) -> Result<()> {
    ctl(cluster, "audit export --out @audit.jsonl").await?;
    let (mut head, mut lines) = (AuditHead::default(), Vec::new());
    for line in fs::read_to_string(cluster.path("audit.jsonl"))?.lines() {
        let entry: AuditEntry = serde_json::from_str(line)?;
        if entry.operation != "plan sitting" {
            let entry = head.link(entry);
            head = entry.head();
            lines.push(serde_json::to_string(&entry)?);
        }
    }
    cluster.file("rehashed.jsonl", lines.join("\n"))?;
    let [proof, ..] = oracle::edition_files(&cluster.path("safe"), 1)?;
    let against = format!("--offline --closing {}", proof.display());
    ctl(cluster, &format!("audit verify @audit.jsonl {against}")).await?;
    ctl(cluster, "audit verify @rehashed.jsonl --offline").await?;
    refused(
        ctl(cluster, &format!("audit verify @rehashed.jsonl {against}")).await,
        "not those that edition 1 signed",
    )
}

/// The backup has the officers' sessions, and no closing.
async fn take_back(cluster: &Cluster) -> Result<()> {
    let lost = "before this main server was restored";
    until("a node has shown the lost closing", async || {
        let preview = ctl(cluster, "exam close tet --dry-run").await?;
        ensure!(preview["refusal"].to_string().contains(lost), "{preview}");
        Ok(())
    })
    .await?;
    let officer = Person::new(cluster, "Asha");
    let with = async |command: &str, folder: &str| {
        officer
            .ctl(&format!("exam {command} {}", cluster.path(folder).display()))
            .await
    };
    refused(with("close tet --out", "second").await, lost)?;
    refused(with("take-back tet", "forged").await, "that were signed")?;
    ensure!(roots(cluster).await?.is_empty());
    refused(ctl(cluster, "sitting analyse 1").await, "stays sealed")?;
    oracle::all_is_delivered(cluster).await?;
    with("take-back tet", "safe").await?;
    until_signed(cluster, 3).await?;
    with("close tet --out", "again").await?;
    let list = fs::read_to_string(cluster.path("again/1-differences.jsonl"))?;
    ensure!(list.contains(r#""candidate":3,"#), "{list}");
    ensure!(list == fs::read_to_string(cluster.path("safe/1-differences.jsonl"))?);
    Ok(())
}
