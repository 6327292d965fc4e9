//! What is right gets its marks, however it was typed and however shares are written; and a corrected key means the choice that the
//! board's own file has, shows whose marks it changes, and changes none before somebody scores anew.

use std::{collections::BTreeMap, fs, process::Stdio};

use anyhow::{Context, ensure};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use local::teacher::{Client, Given, submission_id};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use rand::{SeedableRng, rngs::StdRng};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, EVICT_EARLY, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT, SignIn},
    oracle,
};
use tokio::io::AsyncWriteExt;

const ROSTER: &str = "number,name,district,batch\n\
    1,Resident of Kurla,mumbai,written\n2,Resident of Dadar,mumbai,written\n\
    3,Resident of Malad,mumbai,qti\n4,Resident of Bandra,mumbai,qti\n\
    5,Resident of Worli,mumbai,essay\n";

const WRITTEN: &str = "item,section,minimum,kind,marks,penalty,key,stem,a,b,c,d\n\
    1,Words,,text,2,0,कॉलेज,What is it called?,,,,\n\
    2,Words,,text,1,0,1960,When?,,,,\n\
    3,Words,,text,1,0,H2O,Water?,,,,\n\
    4,Words,,text,1,0,don't,Do not?,,,,\n\
    5,Words,,text,1,0,दर्या,The sea?,,,,\n\
    6,Parts,2,choices,3,0,A=33.33333%;B=33.33333%;C=33.33333%,Which?,x,y,z,none\n";

const QTI: &str = "<assessmentItem xmlns='http://www.imsglobal.org/xsd/imsqti_v2p1' identifier='i' title='t' adaptive='false' timeDependent='false'>\
    <responseDeclaration identifier='RESPONSE' cardinality='single' baseType='identifier'><correctResponse><value>W</value></correctResponse></responseDeclaration>\
    <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/>\
    <itemBody><choiceInteraction responseIdentifier='RESPONSE' shuffle='true' maxChoices='1'><prompt>Which river?</prompt>\
    <simpleChoice identifier='W'>Mula</simpleChoice><simpleChoice identifier='X'>Tapi</simpleChoice>\
    <simpleChoice identifier='Y'>Godavari</simpleChoice><simpleChoice identifier='Z'>Krishna</simpleChoice></choiceInteraction></itemBody>\
    <responseProcessing template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/match_correct'/></assessmentItem>";

async fn opened(
    cluster: &Cluster,
    name: &str,
    file: &str,
    batch: &str,
) -> anyhow::Result<(String, SittingId)> {
    let paper = crowd::import_paper(cluster, name, file).await?;
    let plan = crowd::by_batch::Plan {
        title: batch,
        districts: "mumbai",
        batch,
        ..crowd::by_batch::Plan::default()
    };
    let sitting = plan.open(cluster, &paper).await?;
    Ok((paper, sitting))
}

/// Signs in and begins; `answers` is told the option that has a text.
async fn sits(
    cluster: &Cluster,
    sign_in: &SignIn,
    sitting: SittingId,
    paper: &str,
    answers: impl Fn(&dyn Fn(&str) -> OptionId) -> Vec<Response>,
) -> anyhow::Result<()> {
    crowd::wait_until_startable(cluster, std::slice::from_ref(sign_in), sitting).await?;
    let mut client: Client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
    let sealed = client
        .paper(&paper.replace('v', "/"))
        .await
        .map_err(|error| anyhow::anyhow!("{error:?}"))?;
    let key = BASE64_STANDARD.decode(&started.key)?;
    let key: [u8; 32] = key
        .try_into()
        .map_err(|_| anyhow::anyhow!("a key has 32 bytes"))?;
    let texts = papers::seal::open(&sealed, &key)?;
    let option = |text: &str| {
        let mut choices = texts.items.iter().flat_map(|item| item.kind.options());
        let choice = choices.find(|choice| choice.text.values().any(|one| one == text));
        choice.map_or_default(|choice| choice.id)
    };
    for (place, response) in (1u16..).zip(answers(&option)) {
        let given = Given {
            item: ItemNo(place),
            seq: started.next_seq + u32::from(place),
            response: Some(response),
            marked: false,
        };
        let saved = client.save_with_retry(&[given], RETRY_LIMIT).await?;
        ensure!(saved.refused.is_empty(), "{:?}", saved.refused);
    }
    let mut random = StdRng::seed_from_u64(u64::from(sign_in.candidate.0));
    client
        .submit_with_retry(&submission_id(&mut random), RETRY_LIMIT)
        .await?;
    Ok(())
}

async fn totals(cluster: &Cluster, sitting: SittingId) -> anyhow::Result<BTreeMap<u64, (String, String)>> {
    let results = cluster.ctl(&["result", "export", &sitting.to_string()]).await?;
    let text = |row: &Value, name: &str| row[name].as_str().unwrap_or_default().to_owned();
    let rows = results.as_array().context("results")?.iter();
    let row = |row: &Value| {
        Some((
            row["candidate"].as_u64()?,
            (text(row, "total"), text(row, "below_minimum")),
        ))
    };
    Ok(rows.filter_map(row).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_right_gets_its_marks_and_a_corrected_key_means_the_boards_own_file() -> anyhow::Result<()> {
    let mut cluster = Cluster::builder().settings(&EVICT_EARLY).start().await?;
    let sign_ins = crowd::by_batch::enrol_roster(&cluster, ROSTER.to_owned()).await?;
    let (paper, written) = opened(&cluster, "written.csv", WRITTEN, "written").await?;
    let (river, qti) = opened(&cluster, "river.xml", QTI, "qti").await?;
    let text = |text: &str| Response::Text(text.to_owned());
    let parts = |options: &[OptionId]| Response::Choices(options.iter().copied().collect());
    sits(&cluster, &sign_ins[0], written, &paper, |option| {
        let chosen = parts(&[option("x"), option("y")]);
        let typed = ["का\u{945}लेज ", "१९६०", "H₂O", "don’t", "दर्\u{200d}या"];
        typed.into_iter().map(text).chain([chosen]).collect()
    })
    .await?;
    sits(&cluster, &sign_ins[1], written, &paper, |option| {
        let chosen = parts(&[option("x"), option("none")]);
        let typed = ["कालेज", "1961", "HO2", "dont", "दर्या"];
        typed.into_iter().map(text).chain([chosen]).collect()
    })
    .await?;
    for (sign_in, river_name) in [(&sign_ins[2], "Mula"), (&sign_ins[3], "Tapi")] {
        sits(&cluster, sign_in, qti, &river, |option| {
            vec![Response::Choice(option(river_name))]
        })
        .await?;
    }
    oracle::all_is_delivered(&cluster).await?;
    for sitting in [written, qti] {
        cluster.ctl(&["result", "score", &sitting.to_string()]).await?;
    }
    let told = |total: &str, below: &str| (total.to_owned(), below.to_owned());
    let first = totals(&cluster, written).await?;
    ensure!(
        first == [(1, told("7", "")), (2, told("2", "Parts"))].into(),
        "{first:?}"
    );
    let before = totals(&cluster, qti).await?;
    ensure!(
        before == [(3, told("1", "")), (4, told("0", ""))].into(),
        "{before:?}"
    );

    corrected(&cluster, &river, qti, before).await?;
    filled_in_marks_stay(&cluster, &sign_ins[4]).await?;
    somebody_takes_time_to_agree(&mut cluster, &river).await
}

/// The centre closes a connection that is idle for a minute. Here it is restarted instead, while the question stands on a terminal.
async fn somebody_takes_time_to_agree(cluster: &mut Cluster, paper: &str) -> anyhow::Result<()> {
    let command = r#""$PROGRAM" --data "$DATA" ctl paper key correct "$PAPER" "$FILE""#;
    let screen = cluster.path("screen.txt");
    let mut terminal = tokio::process::Command::new("script")
        .args(["--quiet", "--return", "--command", command, "/dev/null"])
        .envs([("SHELL", "/bin/sh"), ("PAPER", paper)])
        .envs([("PROGRAM", &cluster.program), ("DATA", &cluster.plan.data)])
        .env("FILE", cluster.file("back.csv", "item,key\n1,A\n")?)
        .stdin(Stdio::piped())
        .stdout(fs::File::create(&screen)?)
        .kill_on_drop(true)
        .spawn()?;
    let shown = || fs::read_to_string(&screen).unwrap_or_default();
    eventually("it asks", PATIENCE, || async {
        shown().contains("[y/N]").then_some(()).ok_or_else(shown)
    })
    .await?;
    cluster.restart().await?;
    let mut keys = terminal.stdin.take().context("it has a keyboard")?;
    keys.write_all(b"y\n").await?;
    ensure!(
        terminal.wait().await?.success() && shown().contains("version 3"),
        "{}",
        shown()
    );
    Ok(())
}

/// `B` is the second choice of the board's file, whatever order candidates saw.
async fn corrected(
    cluster: &Cluster,
    river: &str,
    qti: SittingId,
    before: BTreeMap<u64, (String, String)>,
) -> anyhow::Result<()> {
    let correction = cluster.file("correction.csv", "item,key\n1,B\n")?;
    let preview = cluster
        .ctl(&["paper", "key", "correct", river, &correction, "--dry-run"])
        .await?;
    // The sitting is open, and whether a file changes anything would tell what is right.
    let change = &preview["changes"][0];
    ensure!(
        change["before"] == "not shown before the paper's last sitting is over"
            && preview["sittings"] == json!([]),
        "{preview}"
    );
    let corrected = cluster
        .ctl(&["paper", "key", "correct", river, &correction])
        .await?;
    ensure!(corrected["key_version"] == 2, "{corrected}");
    ensure!(
        totals(cluster, qti).await? == before,
        "published marks stay until somebody scores anew"
    );
    let scored = cluster.ctl(&["result", "score", &qti.to_string()]).await?;
    ensure!(scored["changed"] == 2, "{scored}");
    ensure!(
        scored["changes"][1]["why"]
            .as_str()
            .is_some_and(|why| why.contains("version 2")),
        "{scored}"
    );
    let totals: Vec<String> = totals(cluster, qti)
        .await?
        .into_values()
        .map(|one| one.0)
        .collect();
    ensure!(totals == ["0", "1"], "{totals:?}");
    Ok(())
}

/// A marker exports once more over the file that they filled in; and marks twice, with their name typed in two ways.
async fn filled_in_marks_stay(cluster: &Cluster, sign_in: &SignIn) -> anyhow::Result<()> {
    let (paper, essay) = opened(cluster, "essay.gift", "Why? {}", "essay").await?;
    let text = Response::Text("Because.".to_owned());
    sits(cluster, sign_in, essay, &paper, |_| vec![text.clone()]).await?;
    oracle::all_is_delivered(cluster).await?;
    let (sitting, path) = (essay.to_string(), cluster.path("asha.csv"));
    let file = path.to_string_lossy().into_owned();
    let export = [
        "marks",
        "export",
        &sitting,
        "1",
        "--marker",
        "Asha Patil",
        "--out",
        &file,
    ];
    ensure!(cluster.ctl_output(&export).await?.status.success());
    let filled = fs::read_to_string(&path)?.replace(",,Because.", ",1,Because.");
    ensure!(filled.contains(",1,Because."), "{filled}");
    fs::write(&path, &filled)?;
    let again = cluster.ctl_output(&export).await?;
    let said = String::from_utf8_lossy(&again.stderr).into_owned();
    ensure!(!again.status.success() && said.contains("filled in"), "{said}");
    ensure!(fs::read_to_string(&path)? == filled);
    for marker in ["Asha Patil", "asha  patil", "AshaPatil"] {
        cluster
            .ctl(&["marks", "import", &file, "--marker", marker])
            .await?;
    }
    let status = cluster.ctl(&["marks", "status", &sitting]).await?;
    ensure!(
        status[0]["once"] == 1 && status[0]["agreed"] == 0,
        "one person: {status}"
    );
    Ok(())
}
