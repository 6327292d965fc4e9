//! What an auditor does with the cluster's public key and its list of logs: genuine files of both formats pass; an altered
//! answer, a log that is left out and one that is cut short do not.

use std::path::Path;

use anyhow::Context;
use ed25519_dalek::SigningKey;
use protocol::{
    cluster::{ClusterKeys, Credentials, Endorsement},
    export::ExportWriter,
    frame::{EncodedRecord, Frame, FrameBuilder},
    ids::DistrictId,
    record::Event,
    time::Instant,
    watermark::Watermark,
};
use serde_json::Value;
use tests::cluster::Cluster;

use super::{NOT_SOUND, code, frames_in, node, ok, text};

/// `exported` is all that Pune's stopped node has, and the centre has it too.
pub(super) async fn an_auditor_misses_nothing(cluster: &Cluster, exported: &Path) -> anyhow::Result<()> {
    let key = cluster.ctl(&["cluster", "show"]).await?["public_key"]
        .as_str()
        .context("a key")?
        .to_owned();
    let list = text(&cluster.path("logs.txt"));
    cluster
        .ctl(&["log", "list", "--out", &list, "--district", "pune"])
        .await?;
    let verify = async |files: &[&str]| {
        let known = ["log", "verify", "--cluster-key", &key, "--logs", &list];
        node(&[&known[..], files].concat()).await
    };

    println!("audited: {}", ok(&verify(&[&text(exported)]).await?)?);
    let (log, frames) = frames_of_pune(cluster, &list).await?;
    println!("audited: {}", ok(&verify(&[&frames]).await?)?);
    println!(
        "without a key: {}",
        ok(&node(&["log", "verify", &frames]).await?)?
    );

    let forged = cluster.file("forged.pkx", forged(&frames_in(Path::new(&frames))?, &key)?)?;
    let unchecked = ok(&node(&["log", "verify", &forged]).await?)?;
    assert!(unchecked.contains("Nobody's signature"), "{unchecked}");
    let refused = verify(&[&forged]).await?;
    let said = String::from_utf8_lossy(&refused.stdout).into_owned();
    println!("forged: {said}");
    assert_eq!(code(&refused), NOT_SOUND, "{said}");
    assert!(said.contains("never endorsed"), "{said}");

    let short = text(&cluster.path("short.frames"));
    let all = frames_in(Path::new(&frames))?;
    let last = all[all.len() - 2].last().to_string();
    cluster
        .ctl(&["log", "frames", &log, "--to", &last, "--out", &short])
        .await?;
    assert_eq!(frames_in(Path::new(&short))?, all[..all.len() - 1]);
    let every = text(&cluster.path("every-log.txt"));
    cluster.ctl(&["log", "list", "--out", &every]).await?;
    let missed = |output: &std::process::Output| -> anyhow::Result<usize> {
        let findings: Value = serde_json::from_slice(&output.stdout)?;
        assert_eq!(code(output), NOT_SOUND, "{findings}");
        Ok(findings["missing"].as_array().context("a list")?.len())
    };
    assert_eq!(missed(&verify(&["--json", &short]).await?)?, 1, "cut short");
    // Another district's log that nobody brought.
    let other = cluster.ctl(&["log", "list"]).await?;
    let others = other.as_array().context("a list")?.iter();
    let others = others
        .filter(|row| row["log"] != log.as_str() && row["sequence"] != 0)
        .count();
    assert!(others > 0, "another district has a log");
    let whole = [
        "log",
        "verify",
        "--json",
        "--cluster-key",
        &key,
        "--logs",
        &every,
        &frames,
    ];
    assert!(missed(&node(&whole).await?)? >= others, "left out");
    Ok(())
}

/// Pune's log, and a file with its frames as the centre has them.
async fn frames_of_pune(cluster: &Cluster, list: &str) -> anyhow::Result<(String, String)> {
    let listed = std::fs::read_to_string(list)?;
    let logs: Vec<&str> = listed
        .lines()
        .filter_map(|line| line.strip_prefix("log "))
        .collect();
    anyhow::ensure!(logs.len() == 1, "one log is expected: {listed}");
    let log = logs[0].split(' ').next().context("a log has a name")?.to_owned();
    let out = text(&cluster.path("pune.frames"));
    cluster.ctl(&["log", "frames", &log, "--out", &out]).await?;
    Ok((log, out))
}

/// The same log with one answer taken away, chained and signed anew by whoever did that.
fn forged(frames: &[Frame], cluster: &str) -> anyhow::Result<Vec<u8>> {
    let mut head = Watermark::default();
    let mut is_altered = false;
    let mut chain = Vec::new();
    for frame in frames {
        let mut builder = FrameBuilder::new(frame.log(), frame.first(), head.hash);
        for (_, mut record) in frame.known_records() {
            if let Event::Answered { response, .. } = &mut record.event
                && !is_altered
            {
                is_altered = response.take().is_some();
            }
            builder.push(&EncodedRecord::new(&record)?);
        }
        let frame = builder.finish().context("a frame")?;
        head = Watermark::after(&frame);
        chain.push(frame);
    }
    anyhow::ensure!(is_altered, "the log holds an answer");
    let cluster: ClusterKeys = cluster.parse()?;
    let made_up = SigningKey::from_bytes(&[66; 32]);
    let endorsement = Endorsement {
        cluster: cluster.id(),
        node: chain[0].log().node,
        district: DistrictId(1),
        signing_key: made_up.verifying_key().to_bytes(),
    };
    let credentials = Credentials {
        cluster,
        endorsement: endorsement.sign(&made_up),
    };
    let place = (chain[0].log(), chain[0].first());
    let (mut writer, mut bytes) = ExportWriter::begin(&credentials, made_up, place, Instant(0), &[67; 32])?;
    for frame in &chain {
        bytes.extend(writer.frame(frame)?);
    }
    bytes.extend(writer.end().0);
    Ok(bytes)
}
