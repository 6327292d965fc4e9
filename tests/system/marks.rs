//! What is right gets its marks, however it was typed and however shares are written; and a corrected key means the choice that the
//! board's own file has, shows whose marks it changes, and changes none that were published.

use std::{fs, process::Stdio};

use anyhow::{Context, ensure};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use local::teacher::{Client, Given, submission_id};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use rand::{SeedableRng, rngs::StdRng};
use serde_json::json;
use tests::{
    cluster::{Cluster, EVICT_EARLY, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT, SignIn},
    oracle,
};
use tokio::io::AsyncWriteExt;

use crate::staff::{ops, refused, rows};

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

/// Opens an exam that is named after its paper's file, for the candidates with these numbers.
async fn opened(
    cluster: &Cluster,
    name: &str,
    file: &str,
    numbers: &[u32],
) -> anyhow::Result<(String, SittingId, Vec<SignIn>)> {
    let (exam, _) = name.split_once('.').context("a file has an extension")?;
    let rows: Vec<_> = numbers
        .iter()
        .map(|number| format!("{number},Resident {number},mumbai\n"))
        .collect();
    let sign_ins =
        crowd::register(cluster, exam, &format!("number,name,district\n{}", rows.concat())).await?;
    let paper = crowd::import_paper(cluster, name, file).await?;
    let sitting = crowd::open_paper(cluster, exam, &paper, "60m").await?;
    Ok((paper, sitting, sign_ins))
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

/// Returns one column of an exam's results, in the order of the candidates' numbers.
async fn column(cluster: &Cluster, exam: &str, flags: &[&str], name: &str) -> anyhow::Result<Vec<String>> {
    let rows = oracle::results(cluster, exam, flags).await?;
    Ok(rows.iter().map(|row| row[name].clone()).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_right_gets_its_marks_and_a_corrected_key_means_the_boards_own_file() -> anyhow::Result<()> {
    let mut cluster = Cluster::builder().settings(&EVICT_EARLY).start().await?;
    let (paper, written, sign_ins) = opened(&cluster, "written.csv", WRITTEN, &[1, 2]).await?;
    let (river, qti, choosers) = opened(&cluster, "river.xml", QTI, &[3, 4]).await?;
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
    for (sign_in, river_name) in choosers.iter().zip(["Mula", "Tapi"]) {
        sits(&cluster, sign_in, qti, &river, |option| {
            vec![Response::Choice(option(river_name))]
        })
        .await?;
    }
    oracle::all_is_delivered(&cluster).await?;
    oracle::close(&cluster, written).await?;
    assert_eq!(column(&cluster, "written", &[], "total").await?, ["7", "2"]);
    let remarks = column(&cluster, "written", &[], "remark").await?;
    assert_eq!(remarks, ["", "below the minimum in Parts"]);

    corrected(&cluster, &river, qti).await?;
    filled_in_marks_stay(&cluster).await?;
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
async fn corrected(cluster: &Cluster, river: &str, qti: SittingId) -> anyhow::Result<()> {
    let correct = format!(
        "paper key correct {river} {}",
        cluster.file("correction.csv", "item,key\n1,B\n")?
    );
    let dry_run = format!("{correct} --dry-run");
    // Whether a file changes anything would tell what is right.
    refused(ops(cluster, &dry_run).await, "stays sealed")?;
    oracle::close(cluster, qti).await?;
    let set = cluster.path("publication");
    ops(
        cluster,
        &format!("exam publish river --stage final --out {}", set.display()),
    )
    .await?;

    let preview = ops(cluster, &dry_run).await?;
    let changes = rows(&preview["sittings"][0]["candidates"]);
    let changes: Vec<_> = changes
        .map(|one| json!([one["candidate"], one["from"], one["to"]]))
        .collect();
    assert_eq!(changes, [json!([3, "1", "0"]), json!([4, "0", "1"])], "{preview}");
    let corrected = ops(cluster, &correct).await?;
    ensure!(corrected["key_version"] == 2, "{corrected}");
    assert_eq!(
        column(cluster, "river", &["--publication", "1"], "total").await?,
        ["1", "0"]
    );
    assert_eq!(column(cluster, "river", &[], "total").await?, ["0", "1"]);
    Ok(())
}

/// A marker exports once more over the file that they filled in; and marks twice, with their name typed in two ways.
async fn filled_in_marks_stay(cluster: &Cluster) -> anyhow::Result<()> {
    let (paper, essay, sign_ins) = opened(cluster, "essay.gift", "Why? {}", &[5]).await?;
    let text = Response::Text("Because.".to_owned());
    sits(cluster, &sign_ins[0], essay, &paper, |_| vec![text.clone()]).await?;
    oracle::all_is_delivered(cluster).await?;
    oracle::close(cluster, essay).await?;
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
