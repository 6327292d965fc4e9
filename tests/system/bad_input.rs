//! Bad input to the command line gets a clear error that says what to do, and nothing is lost. What a node refuses to
//! candidates is tested without a cluster, in `node/src/http/tests`.

use std::process::{Command, Stdio};

use tests::{binary, cluster::Cluster};

/// Exit codes of parikshactl.
const INPUT_HAS_ERRORS: i32 = 5;
const REFUSED: i32 = 4;

#[tokio::test(flavor = "multi_thread")]
async fn bad_input_is_refused_in_words_and_loses_nothing() -> anyhow::Result<()> {
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    malformed_rows_are_listed_by_line(&cluster).await?;
    unknown_things_at_the_centre(&cluster).await
}

async fn malformed_rows_are_listed_by_line(cluster: &Cluster) -> anyhow::Result<()> {
    cluster.ctl(&["exam", "create", "tet", "--title", "TET"]).await?;
    let list = "number,name,roll,district,extra_minutes_per_hour\n\
                900001,Good Row,R-1,pune,0\nnot-a-number,Bad,R-2,pune,0\n900003,Lost,R-3,atlantis,0\n900001,Twice,R-4,pune,0\n";
    let file = cluster.file("bad-list.csv", list)?;
    let codes = cluster.path("bad-codes.csv").display().to_string();
    let import = ["candidate", "import", &file, "--exam", "tet", "--codes", &codes];
    let output = cluster.ctl_output(&import).await?;
    assert_eq!(output.status.code(), Some(INPUT_HAS_ERRORS));
    let words = format!(
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    for line in ["3", "4", "5"] {
        assert!(words.contains(line), "line {line} is not named in: {words}");
    }
    assert!(words.contains("atlantis"), "{words}");
    let registered = |status: &serde_json::Value| {
        status["districts"].as_array().map_or(0, |all| {
            all.iter()
                .filter_map(|one| one["candidates"]["registered"].as_u64())
                .sum()
        })
    };
    assert_eq!(
        registered(&cluster.ctl(&["status"]).await?),
        0,
        "nothing was imported"
    );
    let paper = cluster.file(
        "bad-paper.csv",
        "item,kind,marks,penalty,key,stem,a,b\n1,choice,1,0,E,What?,x,y\n",
    )?;
    let output = cluster
        .ctl_output(&["paper", "import", &paper, "--title", "Bad"])
        .await?;
    assert_eq!(output.status.code(), Some(INPUT_HAS_ERRORS));
    Ok(())
}

/// `pariksha-node config show | head -1` ends as it would without the pipe.
#[test]
fn a_reader_that_goes_away_is_no_failure() -> anyhow::Result<()> {
    let place = tempfile::tempdir()?;
    let mut shown = Command::new(binary::pariksha())
        .args(["as-node", "config", "show", "--data"])
        .arg(place.path())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    drop(shown.stdout.take());
    let ended = shown.wait_with_output()?;
    let said = String::from_utf8_lossy(&ended.stderr);
    assert!(
        ended.status.success() && said.is_empty(),
        "{}: {said}",
        ended.status
    );
    Ok(())
}

async fn unknown_things_at_the_centre(cluster: &Cluster) -> anyhow::Result<()> {
    for arguments in [
        &["paper", "release", "7v1"][..],
        &["sitting", "analyse", "77"],
        &["node", "invite", "x", "--district", "atlantis"],
    ] {
        let output = cluster.ctl_output(arguments).await?;
        assert_eq!(
            output.status.code(),
            Some(REFUSED),
            "{arguments:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        assert!(!output.stderr.is_empty(), "{arguments:?} says nothing");
    }
    Ok(())
}
