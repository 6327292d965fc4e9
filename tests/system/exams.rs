//! Exams from the list of applicants to the results, by the command line.

mod allotment;
mod closing;

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use local::{
    demo::relay::Line,
    teacher::{Client, Given},
};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId, SittingId},
    response::Response,
};
use reqwest::Method;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT, SignIn},
    oracle,
};

type Row = BTreeMap<String, String>;

const PAPER: &str = "item,section,elective,key,stem,a,b\n1,Common,,A,One?,yes,no\n2,Science,science,A,Two?,yes,no\n3,Social,social,A,Three?,yes,no\n";
const VENUES: &str =
    "district,venue,address,hall,seats,accessible\nmumbai,Model School,1 Station Road,Lab,10,yes\n";

/// Runs a command whose words have no spaces in them. `@name` is a file of the test.
async fn ctl(cluster: &Cluster, line: &str) -> anyhow::Result<Value> {
    let word = |word: &str| {
        word.strip_prefix('@').map_or(word.to_owned(), |name| {
            cluster.path(name).to_string_lossy().into_owned()
        })
    };
    let words: Vec<String> = line.split(' ').map(word).collect();
    cluster
        .ctl(&words.iter().map(String::as_str).collect::<Vec<_>>())
        .await
}

/// What a command that must fail says.
async fn refused(cluster: &Cluster, line: &str) -> anyhow::Result<String> {
    Ok(format!(
        "{:#}",
        ctl(cluster, line)
            .await
            .err()
            .with_context(|| format!("`{line}` was taken"))?
    ))
}

fn rows(cluster: &Cluster, name: &str) -> anyhow::Result<Vec<Row>> {
    Ok(csv::Reader::from_path(cluster.path(name))?
        .into_deserialize()
        .collect::<Result<_, _>>()?)
}

/// `arguments` begin with the exam's name.
async fn export(cluster: &Cluster, arguments: &str) -> anyhow::Result<Vec<Row>> {
    let name = format!("list-{}.csv", rand::random::<u64>());
    ctl(cluster, &format!("exam export {arguments} --out @{name}")).await?;
    rows(cluster, &name)
}

fn column<'a>(rows: &'a [Row], name: &str) -> Vec<&'a str> {
    rows.iter().map(|row| row[name].as_str()).collect()
}

fn sign_in(row: &Row) -> anyhow::Result<SignIn> {
    Ok(SignIn {
        candidate: CandidateId(row["number"].parse()?),
        code: row["access_code"].clone(),
        district: "mumbai".into(),
    })
}

/// Signs in at each node, and waits until the lobby shows these sittings.
async fn lobby(cluster: &Cluster, sign_in: &SignIn, sittings: &[u64]) -> anyhow::Result<(Client, Value)> {
    let mut last = None;
    for address in crowd::addresses(cluster, sign_in) {
        let client = crowd::signed_in_at(&address, sign_in).await?;
        let shown = eventually("the lobby has the sittings", PATIENCE, || async {
            let lobby: Value = client
                .call(Method::GET, "sittings", None)
                .await
                .map_err(|error| error.to_string())?;
            let ids = lobby["sittings"]
                .as_array()
                .into_iter()
                .flatten()
                .filter_map(|one| one["id"].as_u64());
            if ids.eq(sittings.iter().copied()) {
                Ok(lobby)
            } else {
                Err(lobby.to_string())
            }
        })
        .await?;
        last = Some((client, shown));
    }
    last.context("the district has nodes")
}

async fn two_exams(cluster: &Cluster) -> anyhow::Result<Vec<Row>> {
    let header = "Application No,Candidate Name,District,Category,Mother's Name,medium,electives\n";
    cluster.file("one.csv", format!("{header}A881,Asha Kale,mumbai,OBC,Sulochana,,social\nA882,Om Patil,mumbai,OPEN,Sulochana,Sindhi,social\n"))?;
    cluster.file("two.csv", format!("{header}A882,Om Patil,mumbai,OPEN,Sulochana,English,science\nA883,Lata Shinde,mumbai,SC,Sulochana,,social\n"))?;
    for name in ["one", "two"] {
        ctl(cluster, &format!("exam create {name} --title Paper-{name}")).await?;
        ctl(
            cluster,
            &format!("candidate import @{name}.csv --exam {name} --codes @codes-{name}.csv"),
        )
        .await?;
        crowd::import_paper(cluster, &format!("paper-{name}.csv"), PAPER).await?;
    }
    let codes = [rows(cluster, "codes-one.csv")?, rows(cluster, "codes-two.csv")?].concat();
    ensure!(
        column(&codes, "application") == ["A881", "A882", "A883"],
        "somebody in both exams has one code"
    );
    ensure!(column(&export(cluster, "one").await?, "number") == ["100001", "100002"]);
    ensure!(column(&export(cluster, "two").await?, "number") == ["100002", "100003"]);
    Ok(codes)
}

/// The second sitting opens nine months late, and is mended with its seats.
async fn plan_and_seat(cluster: &Cluster) -> anyhow::Result<()> {
    let first = ctl(
        cluster,
        "sitting create --exam one --paper 1v1 --title Morning --opens now --closes +2h --duration 60m",
    )
    .await?;
    let sindhi =
        json!({ "kind": "missing-medium", "medium": "sd", "candidates": { "count": 1, "first": [100_002] } });
    ensure!(first["warnings"] == json!([sindhi]), "{first}");
    let at_once = refused(
        cluster,
        "sitting create --exam two --paper 2v1 --title Morning --opens +1h --closes +2h --duration 60m",
    )
    .await?;
    ensure!(at_once.contains("candidate 100002"), "{at_once}");
    let slip = ctl(
        cluster,
        "sitting create --exam two --paper 2v1 --title Morning --opens +3h --closes +6480h --duration 60m",
    )
    .await?;
    ensure!(
        slip["warnings"].to_string().contains("long-window") && slip["label"] == "Paper-two: Morning",
        "{slip}"
    );
    cluster.file("venues.csv", VENUES)?;
    ctl(cluster, "venue import @venues.csv").await?;
    for name in ["one", "two"] {
        ctl(cluster, &format!("exam allot {name} --seed 7")).await?;
    }
    let seated = export(cluster, "two").await?;
    ensure!(column(&seated, "venue") == ["Model School"; 2]);
    ctl(cluster, "sitting replan 2 --opens +3h --closes +2h").await?;
    ensure!(export(cluster, "two").await? == seated);
    Ok(())
}

async fn correct_by_hand(cluster: &Cluster) -> anyhow::Result<()> {
    let seated = export(cluster, "two").await?;
    let taken = refused(
        cluster,
        &format!("candidate correct 100003 --exam two --seat {}", seated[0]["seat"]),
    )
    .await?;
    ensure!(taken.contains("candidate 100002 of exam two has"), "{taken}");
    let maths = refused(cluster, "candidate correct 100003 --electives maths").await?;
    ensure!(maths.contains("no elective `maths`"), "{maths}");
    let typo = refused(
        cluster,
        "candidate correct 100003 --exam two --venue Modle --seat 9",
    )
    .await?;
    ensure!(typo.contains("no exam centre Modle"), "{typo}");
    ctl(
        cluster,
        "candidate correct 100003 --category ST --new-code @lost.csv",
    )
    .await?;
    let old_code = refused(cluster, "candidate import @codes-two.csv --exam two").await?;
    ensure!(
        old_code.contains("error") || old_code.contains("another access code"),
        "{old_code}"
    );
    cluster.file(
        "halls.csv",
        "district,venue,hall,seats\nmumbai,Model School,Lab,12\n",
    )?;
    ctl(cluster, "venue import @halls.csv").await?;
    let venues = ctl(cluster, "venue list").await?.to_string();
    ensure!(
        venues.contains("1 Station Road") && venues.contains(r#""accessible":true"#),
        "{venues}"
    );
    let seated = export(cluster, "two").await?;
    ensure!(column(&seated, "category") == ["OPEN", "ST"]);
    ctl(cluster, "exam export two --list details --out @again.csv").await?;
    ctl(cluster, "candidate import @again.csv --exam two").await?;
    ctl(cluster, "candidate import @two.csv --exam two").await?;
    ensure!(
        export(cluster, "two").await? == seated,
        "no list undoes a seat or a correction"
    );
    Ok(())
}

/// A third exam has a new person, and one of the first exam's people with other details.
async fn beside_a_third_exam(cluster: &Cluster, codes: &[Row]) -> anyhow::Result<()> {
    let before = export(cluster, "one").await?;
    let list = "number,name,district,medium\n7,Ravi,mumbai,\n100001,Asha S Kale,mumbai,ur\n";
    let new = crowd::register(cluster, "three", list).await?;
    ensure!(new.len() == 1, "who has a code from an exam keeps it");
    ensure!(export(cluster, "one").await? == before);
    cluster.file(
        "stranger.csv",
        "number,name,district\n100002,Somebody Else,mumbai\n",
    )?;
    let stranger = refused(
        cluster,
        "candidate import @stranger.csv --exam three --codes @unused.csv",
    )
    .await?;
    ensure!(stranger.contains("Om Patil"), "{stranger}");
    let plan = "sitting create --exam three --title Evening --opens +9h --closes +1h --duration 60m --paper";
    let taken = refused(cluster, &format!("{plan} 2v1")).await?;
    ensure!(taken.contains("belongs to exam two"), "{taken}");
    let paper = crowd::import_paper(cluster, "paper-three.csv", PAPER).await?;
    ctl(cluster, &format!("{plan} {paper}")).await?;
    lobby(cluster, &new[0], &[3]).await?;
    lobby(cluster, &sign_in(&codes[0])?, &[1, 3]).await?;
    lobby(cluster, &sign_in(&rows(cluster, "lost.csv")?[0])?, &[2])
        .await
        .map(drop)
}

/// Asha has not begun yet. The cluster has no officers, so the operators' token closes alone.
async fn close_after_the_last_hand_in(cluster: &Cluster, asha: &SignIn) -> anyhow::Result<()> {
    ensure!(
        refused(cluster, "sitting export 1 --out @early")
            .await?
            .contains("closed")
    );
    let sealed = refused(cluster, "sitting analyse 1").await?;
    ensure!(sealed.contains("stays sealed"), "{sealed}");
    let early = refused(cluster, "exam close one --out @early").await?;
    ensure!(early.contains("still runs"), "{early}");
    let (mut client, _) = lobby(cluster, asha, &[1, 3]).await?;
    client.start_with_retry(SittingId(1), RETRY_LIMIT).await?;
    client.submit_with_retry(&"2".repeat(32), RETRY_LIMIT).await?;
    oracle::all_is_delivered(cluster).await?;
    ctl(cluster, "exam close one --out @closing").await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn one_person_has_one_code_and_two_exams_that_nothing_else_changes() -> anyhow::Result<()> {
    let mut cluster = Cluster::start().await?;
    let codes = two_exams(&cluster).await?;
    plan_and_seat(&cluster).await?;
    correct_by_hand(&cluster).await?;
    beside_a_third_exam(&cluster, &codes).await?;
    ctl(&cluster, "paper release 1v1").await?;
    let om = sign_in(&codes[1])?;
    crowd::wait_until_startable(&cluster, std::slice::from_ref(&om), SittingId(1)).await?;
    cluster.restart().await?;
    cluster.wan("mumbai", Line::Cut).await?;

    let (mut client, shown) = lobby(&cluster, &om, &[1, 2]).await?;
    ensure!(shown["sittings"][1]["exam_title"] == "Paper-two", "{shown}");
    ensure!(
        shown["candidate"]["electives"] == json!(["social"]) && shown["candidate"]["roll"] == "A882",
        "{shown}"
    );
    let order = client.start_with_retry(SittingId(1), RETRY_LIMIT).await?.order;
    ensure!(order.iter().map(|place| place.item.0).sum::<u16>() == 1 + 3);
    let right = |no: u16| Given {
        item: ItemNo(no),
        seq: no.into(),
        response: Some(Response::Choice(OptionId(1))),
        marked: false,
    };
    client.save_with_retry(&[right(1), right(3)], RETRY_LIMIT).await?;
    client.submit_with_retry(&"1".repeat(32), RETRY_LIMIT).await?;
    let (_, shown) = lobby(&cluster, &om, &[1, 2]).await?;
    let next: Value = client.call(Method::GET, "sittings", None).await?;
    ensure!(
        next["candidate"]["electives"] == json!(["science"]),
        "the lobby turns to the next exam: {shown}"
    );

    cluster.wan("mumbai", Line::Whole).await?;
    oracle::all_is_delivered(&cluster).await?;
    close_after_the_last_hand_in(&cluster, &sign_in(&codes[0])?).await?;
    the_closed_exam_can_be_read(&cluster).await?;
    for node in cluster.plan.nodes() {
        let feed = std::fs::read(node.data.join("feed/documents"))?;
        let text = String::from_utf8_lossy(&feed);
        ensure!(text.contains("Lata Shinde") && !text.contains("Sulochana") && !text.contains("OPEN"));
    }
    absentees_are_listed_after_the_sitting(&cluster).await
}

async fn the_closed_exam_can_be_read(cluster: &Cluster) -> anyhow::Result<()> {
    ctl(cluster, "sitting export 1 --out @records").await?;
    ensure!(std::fs::read_to_string(cluster.path("records/events.csv"))?.contains("answered"));
    ctl(cluster, "marks review 1").await?;
    ctl(cluster, "sitting analyse 1").await?;
    let balance = ctl(cluster, "sitting reconcile 1").await?;
    ensure!(
        balance["districts"][0]["registered"] == 2 && balance["districts"][0]["started"] == 2,
        "{balance}"
    );
    ctl(cluster, "exam results one --out @results.csv").await?;
    let results = rows(cluster, "results.csv")?;
    let om = ["name", "roll", "total"].map(|name| column(&results, name)[1]);
    ensure!(om == ["Om Patil", "A882", "2"], "{results:?}");
    Ok(())
}

async fn absentees_are_listed_after_the_sitting(cluster: &Cluster) -> anyhow::Result<()> {
    cluster.file("list.csv", "application,name,district\nA1,Uma Joshi,mumbai\n")?;
    ctl(cluster, "exam create past --title Past").await?;
    ctl(
        cluster,
        "candidate import @list.csv --exam past --codes @past.csv",
    )
    .await?;
    ensure!(
        refused(cluster, "exam export past --list absentees --out @early.csv")
            .await?
            .contains("nobody is absent yet")
    );
    let paper = crowd::import_paper(cluster, "past-paper.csv", &tests::exam::Exam::made(2).csv).await?;
    crowd::plan(
        cluster,
        "past",
        &paper,
        ["2020-01-01T10:00:00+05:30", "+1h", "60m"],
    )
    .await?;
    ensure!(column(&export(cluster, "past --list absentees").await?, "name") == ["Uma Joshi"]);
    Ok(())
}
