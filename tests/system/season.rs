//! What an office does while people sit: it corrects names, tries to move people, enters a disability late. Nobody who
//! began loses their exam, a minute or an answer, and whoever imports is told whom it concerns.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use anyhow::{Context, ensure};
use local::teacher::{Client, Given, any_response};
use protocol::ids::SittingId;
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENCE, PATIENT_PEERS, eventually, until},
    crowd::{self, EXAM, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

mod lists;

use lists::{is_registered_as, whatever_is_imported};

use crate::staff::{ops, refused, rows};

/// A later exam of the same people.
const NEXT: &str = "next";
const MINUTE_MS: i64 = 60_000;
/// Lists that are imported at random.
const ROUNDS: usize = 20;

/// A line of the office's list.
#[derive(Debug, Clone, PartialEq)]
struct Entry {
    number: u32,
    name: String,
    roll: String,
    district: &'static str,
    extra_minutes: u32,
}

/// Somebody who sits, and what they must not lose.
struct Sitter {
    client: Client,
    deadline: i64,
    given: usize,
}

fn entry(number: u32) -> Entry {
    Entry {
        number,
        name: format!("Resident {number}"),
        roll: format!("R-{number}"),
        district: "mumbai",
        extra_minutes: 0,
    }
}

/// A file of these columns, in this order.
fn file(entries: &[Entry], columns: &[&str]) -> String {
    let cell = |entry: &Entry, column: &&str| match *column {
        "number" => entry.number.to_string(),
        "name" => entry.name.clone(),
        "roll" => entry.roll.clone(),
        "district" => entry.district.to_owned(),
        _ => entry.extra_minutes.to_string(),
    };
    let line = |entry: &Entry| {
        columns
            .iter()
            .map(|column| cell(entry, column))
            .collect::<Vec<_>>()
            .join(",")
    };
    let lines: Vec<String> = entries.iter().map(line).collect();
    format!("{}\n{}\n", columns.join(","), lines.join("\n"))
}

const COLUMNS: [&str; 5] = ["number", "name", "roll", "district", "extra_minutes_per_hour"];

/// Returns whom an import names, with what it does to their exam.
fn named(answer: &Value) -> BTreeSet<(u64, String)> {
    let one = |one: &Value| Some((one["candidate"].as_u64()?, one["effect"].as_str()?.to_owned()));
    rows(&answer["concerned"]).filter_map(one).collect()
}

/// Runs `candidate import` on a list, with further flags.
async fn import(cluster: &Cluster, exam: &str, list: &str, flags: &[&str]) -> anyhow::Result<Value> {
    let (path, codes) = (
        cluster.file("season.csv", list)?,
        cluster.path("season-codes.csv"),
    );
    let _ = std::fs::remove_file(&codes);
    let import = [
        "candidate",
        "import",
        &path,
        "--exam",
        exam,
        "--codes",
        &codes.to_string_lossy(),
    ];
    cluster.ctl(&[&import, flags].concat()).await
}

/// Previews and imports a list; both must find the same changes. Returns whom the import names.
async fn imports(cluster: &Cluster, list: &str) -> anyhow::Result<BTreeSet<(u64, String)>> {
    let preview = import(cluster, EXAM, list, &["--dry-run"]).await?;
    let imported = import(cluster, EXAM, list, &[]).await?;
    ensure!(
        preview["exams"] == imported["exams"],
        "{preview} is not {imported}\n{list}"
    );
    Ok(named(&imported))
}

impl Sitter {
    async fn starts(
        cluster: &Cluster,
        sign_in: &SignIn,
        sitting: SittingId,
        exam: &Exam,
    ) -> anyhow::Result<Self> {
        let mut client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
        let mut random = StdRng::seed_from_u64(u64::from(sign_in.candidate.0));
        let (item, known) = exam.items.iter().next().context("an item")?;
        let given = Given {
            item: *item,
            seq: started.next_seq,
            response: Some(any_response(&known.kind, &mut random)),
            marked: false,
        };
        client.save_with_retry(&[given], RETRY_LIMIT).await?;
        Ok(Self {
            client,
            deadline: started.deadline,
            given: 1,
        })
    }

    fn number(&self) -> u32 {
        self.client.memory.candidate.0
    }

    /// Their exam is there as they left it, or longer.
    async fn has_lost_nothing(&mut self, sitting: SittingId) -> anyhow::Result<()> {
        let who = self.number();
        let views = self.client.sittings().await?;
        let state = views
            .iter()
            .find(|view| view.id == sitting)
            .map(|view| view.state.as_str());
        ensure!(state == Some("started"), "candidate {who}: {views:?}");
        let attempt = self.client.attempt().await?;
        let deadline = attempt["deadline"].as_i64().context("a deadline")?;
        ensure!(
            deadline >= self.deadline,
            "candidate {who}: {deadline} is before {}",
            self.deadline
        );
        self.deadline = deadline;
        let held = attempt["responses"].as_array().map_or(0, Vec::len);
        ensure!(
            held == self.given,
            "candidate {who} has {held} answers of {}",
            self.given
        );
        Ok(())
    }

    /// Waits until the exam ends so many minutes later than it did.
    async fn gets(&mut self, minutes: i64) -> anyhow::Result<()> {
        let wanted = self.deadline + minutes * MINUTE_MS;
        let ends = || async {
            let attempt = self.client.attempt().await.map_err(|error| error.to_string())?;
            let deadline = attempt["deadline"].as_i64().unwrap_or_default();
            // A share of the duration is rounded up to its thousandth.
            ((wanted..wanted + MINUTE_MS).contains(&deadline))
                .then_some(deadline)
                .ok_or_else(|| {
                    format!(
                        "{} minutes more",
                        (deadline - self.deadline) as f64 / MINUTE_MS as f64
                    )
                })
        };
        let what = format!("candidate {} gets {minutes} minutes", self.number());
        eventually(&what, PATIENCE, || async { ends().await.map(drop) }).await?;
        self.deadline = ends().await.map_err(anyhow::Error::msg)?;
        Ok(())
    }
}

async fn extend(cluster: &Cluster, words: &[&str]) -> anyhow::Result<()> {
    let node = &cluster.nodes_of("mumbai")[0];
    let output = cluster
        .attempt(node, &[&["extend", "--reason", "a test"], words].concat())
        .await?;
    ensure!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(())
}

/// Time for a disability and time for a power cut add up, in whichever way the disability is said.
async fn time_adds_up(
    cluster: &Cluster,
    sitting: SittingId,
    [plain, said, entered]: [&mut Sitter; 3],
) -> anyhow::Result<()> {
    let mut late = entry(entered.number());
    late.extra_minutes = 20;
    let told = imports(cluster, &file(&[late], &["number", "extra_minutes_per_hour"])).await?;
    ensure!(
        told == [(entered.number().into(), "more-time".to_owned())].into(),
        "{told:?}"
    );
    entered.gets(20).await?;
    extend(
        cluster,
        &["--minutes", "20", "--entitled", &said.number().to_string()],
    )
    .await?;
    said.gets(20).await?;
    extend(
        cluster,
        &[
            "--minutes",
            "10",
            "--everybody",
            "--sitting",
            &sitting.to_string(),
        ],
    )
    .await?;
    for sitter in [plain, said, entered] {
        sitter.gets(10).await?;
    }
    oracle::all_is_delivered(cluster).await.map(drop)
}

/// A change of district is refused: their own node knows them, and no other does.
async fn one_exam_one_district(
    cluster: &Cluster,
    sitting: SittingId,
    sign_in: &SignIn,
    sitter: &mut Sitter,
) -> anyhow::Result<()> {
    let list = format!("number,district\n{},pune\n", sitter.number());
    refused(
        import(cluster, EXAM, &list, &[]).await,
        "could begin it again elsewhere",
    )?;
    let pune = SignIn {
        district: "pune".to_owned(),
        ..sign_in.clone()
    };
    let mut there = crowd::client(crowd::addresses(cluster, &pune), &pune)?;
    ensure!(
        there.sign_in().await.is_err(),
        "the same paper would begin anew in Pune"
    );
    let mut again = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    let views = again.sign_in().await?;
    ensure!(
        views
            .iter()
            .any(|view| view.id == sitting && view.state == "started"),
        "{views:?}"
    );
    sitter.has_lost_nothing(sitting).await
}

/// Somebody who has handed in moves for their next exam, and keeps the receipt where they sat.
async fn who_has_handed_in_moves(
    cluster: &Cluster,
    [sitting, next]: [SittingId; 2],
    sign_in: &SignIn,
    mut sitter: Sitter,
) -> anyhow::Result<()> {
    sitter
        .client
        .submit_with_retry(&format!("{:032x}", sitter.number()), RETRY_LIMIT)
        .await?;
    let list = format!("number,district\n{},nagpur\n", sitter.number());
    import(cluster, NEXT, &list, &[]).await?;
    let nagpur = SignIn {
        district: "nagpur".to_owned(),
        ..sign_in.clone()
    };
    // Another number of tries than a node allows would be refused: one look in a while.
    let known = || async {
        tokio::time::sleep(Duration::from_secs(2)).await;
        let mut client =
            crowd::client(crowd::addresses(cluster, &nagpur), &nagpur).map_err(|error| error.to_string())?;
        let views = client.sign_in().await.map_err(|error| error.to_string())?;
        let is_there = views.iter().any(|view| view.id == next);
        if is_there {
            Ok(())
        } else {
            Err(format!("{views:?}"))
        }
    };
    eventually("Nagpur knows who moved there", PATIENCE, known).await?;
    let views = until("Mumbai knows it too", async || {
        let views = sitter.client.sittings().await?;
        ensure!(
            views.iter().all(|view| view.id != next),
            "the next exam could be sat in two districts: {views:?}"
        );
        Ok(views)
    })
    .await?;
    ensure!(
        views
            .iter()
            .any(|view| view.id == sitting && view.state == "submitted"),
        "{views:?}"
    );
    Ok(())
}

async fn plan_next(cluster: &Cluster, exam: &Exam, entries: &[Entry]) -> anyhow::Result<SittingId> {
    crowd::register(cluster, NEXT, &file(entries, &COLUMNS)).await?;
    let paper = crowd::import_paper(cluster, "next.csv", &exam.csv).await?;
    let create = format!(
        "sitting create --exam {NEXT} --paper {paper} --title Evening --opens +5h --closes +3h --duration 60m"
    );
    Ok(serde_json::from_value(ops(cluster, &create).await?["id"].take())?)
}

#[tokio::test(flavor = "multi_thread")]
async fn no_list_takes_an_exam_a_minute_or_an_answer_from_who_sits() -> anyhow::Result<()> {
    let cluster = Cluster::builder()
        .districts(&["mumbai", "pune", "nagpur"])
        .settings(&PATIENT_PEERS)
        .start()
        .await?;
    let exam = Exam::made(3);
    let mut entries: Vec<Entry> = (100_001..=100_008).map(entry).collect();
    entries[0].extra_minutes = 30;
    // Somebody in each district, so that its nodes can be waited for.
    let others = ["pune", "nagpur"];
    entries.extend((200_001..).zip(others).map(|(number, district)| Entry {
        district,
        ..entry(number)
    }));
    let sign_ins = crowd::register(&cluster, EXAM, &file(&entries, &COLUMNS)).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    let next = plan_next(&cluster, &exam, &entries).await?;
    let mumbai: BTreeMap<u32, &SignIn> = sign_ins
        .iter()
        .filter(|one| one.district == "mumbai")
        .map(|one| (one.candidate.0, one))
        .collect();
    let first = mumbai[&100_001];
    for node in cluster.nodes_of("mumbai") {
        let url = format!("http://localhost:{}", node.plain.port());
        crowd::until_startable_at(&url, first, sitting).await?;
    }
    cluster.has_durability("mumbai", "district").await?;
    let mut sitters = BTreeMap::new();
    for (number, sign_in) in &mumbai {
        sitters.insert(*number, Sitter::starts(&cluster, sign_in, sitting, &exam).await?);
    }
    oracle::all_is_delivered(&cluster).await?;

    // A name is corrected: nothing else changes, for the one with 30 minutes an hour too.
    let mut known: BTreeMap<u32, Entry> = entries.into_iter().map(|one| (one.number, one)).collect();
    let corrected = known.get_mut(&100_001).context("an entry")?;
    corrected.name = "Resident of Kurla".to_owned();
    let told = imports(
        &cluster,
        &file(std::slice::from_ref(corrected), &["number", "name", "district"]),
    )
    .await?;
    ensure!(told.is_empty(), "{told:?}");
    is_registered_as(&cluster, &known).await?;

    let mut take = |number| sitters.remove(&number).context("a sitter");
    let (mut plain, mut said, mut entered) = (take(100_002)?, take(100_003)?, take(100_004)?);
    let (mut moved, gone) = (take(100_005)?, take(100_006)?);
    time_adds_up(&cluster, sitting, [&mut plain, &mut said, &mut entered]).await?;
    one_exam_one_district(&cluster, sitting, mumbai[&100_005], &mut moved).await?;
    who_has_handed_in_moves(&cluster, [sitting, next], mumbai[&100_006], gone).await?;
    for sitter in [plain, said, entered, moved] {
        sitters.insert(sitter.number(), sitter);
    }
    // They have ten minutes more since.
    for sitter in sitters.values_mut() {
        sitter.has_lost_nothing(sitting).await?;
    }
    known.entry(100_004).and_modify(|one| one.extra_minutes = 20);
    whatever_is_imported(&cluster, sitting, &mut sitters, &mut known).await
}
