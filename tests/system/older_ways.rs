//! What 0.8.0 stored by its older ways still opens. `tests/fixtures/older_ways/make.py` says what the sample holds.

use std::{fs, path::Path, process::Stdio, time::Duration};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use tests::{
    binary::{pariksha, workspace},
    cluster::{Cluster, ports, until},
};
use tokio::{
    io::AsyncWriteExt,
    process::{Child, Command},
};
use totp_rs::Totp;

use crate::staff::{PASSWORD, Person, both};

fn command(folder: &Path, words: &str) -> Command {
    let mut command = Command::new(pariksha());
    command.args(words.split(' ')).current_dir(folder);
    command.stdin(Stdio::null()).kill_on_drop(true);
    command
}

/// Runs a command whose words have no spaces, and returns all that it printed.
async fn run(folder: &Path, words: &str) -> Result<String> {
    let output = command(folder, words).output().await?;
    let said = String::from_utf8([output.stdout, output.stderr].concat())?;
    ensure!(output.status.success(), "{words}: {said}");
    Ok(said)
}

/// The unpacked sample, with ports of its own.
struct Sample {
    folder: TempDir,
    /// The flags that give a coordinator its key and its addresses.
    flags: String,
    _ports: ports::PortLease,
}

impl Sample {
    fn unpack() -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let archive = workspace().join("tests/fixtures/older_ways/sample.tar.zst");
        let mut tar = std::process::Command::new("tar");
        tar.args(["--zstd", "--no-same-owner", "-xf"]).arg(archive);
        ensure!(tar.current_dir(&folder).status()?.success());
        let ports = ports::leases().next().expect("a range of ports is free");
        let [link, ops] = [0, 1].map(|place| format!("127.0.0.1:{}", ports.first + place));
        let mut context: Value =
            serde_json::from_slice(&fs::read(folder.path().join("coordinator/ops.json"))?)?;
        context["urls"] = json!([format!("https://{ops}")]);
        fs::write(folder.path().join("ops.json"), context.to_string())?;
        Ok(Self {
            folder,
            flags: format!("--cluster-key cluster.key --link-address {link} --ops-address {ops}"),
            _ports: ports,
        })
    }

    /// Starts a coordinator on this data directory, and compares it with what 0.8.0 showed.
    async fn is_whole_in(&self, data: &str) -> Result<Child> {
        let folder = self.folder.path();
        let coordinator = command(
            folder,
            &format!("as-coordinator run --data {data} {}", self.flags),
        )
        .spawn()?;
        let said = until("the coordinator exports the scores", async || {
            let _ = fs::remove_dir_all(folder.join("now"));
            let said = self.ctl("sitting export 1 --out now").await?;
            ensure!(said.contains("its answer key was corrected"), "{said}");
            Ok(said)
        })
        .await?;
        assert!(said.contains("--count-late"), "it names the other set: {said}");
        for table in ["results.csv", "responses.csv", "events.csv", "marks.csv"] {
            let [then, now] =
                ["expected", "now"].map(|side| fs::read_to_string(folder.join(side).join(table)));
            assert_eq!(now?, then?, "{table}");
        }
        for (words, expected) in [
            ("account list", "second"),
            ("sitting show 2", "Batch B"),
            ("candidate show 1004", "Candidate Four"),
            ("candidate show 1005", "satara"),
            ("sitting export 1 --count-late --out late", "count-late"),
        ] {
            let said = self.ctl(words).await?;
            assert!(said.contains(expected), "{words}: {said}");
        }
        self.ctl("audit verify expected/audit.jsonl").await?;
        Ok(coordinator)
    }

    async fn ctl(&self, words: &str) -> Result<String> {
        run(self.folder.path(), &format!("as-ctl {words}")).await
    }

    async fn refuses(&self, words: &str, why: &str) {
        let said = self.ctl(words).await.expect_err(words).to_string();
        assert!(said.contains(why), "{said}");
    }

    /// Activates an officer's account with the secret of `owner`. The session goes into a file of the officer's name.
    async fn activate(&self, name: &str, owner: &str) -> Result<()> {
        let words =
            format!("as-ctl account activate {name} --officer-token {owner}.secret --token-file {name}");
        let typing = async |typed: String| {
            let mut command = command(self.folder.path(), &words);
            let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
            child
                .stdin
                .take()
                .context("a pipe")?
                .write_all(typed.as_bytes())
                .await?;
            let output = child.wait_with_output().await?;
            anyhow::Ok((output.status.success(), String::from_utf8(output.stderr)?))
        };
        let (_, said) = typing(format!("{PASSWORD}\n")).await?;
        let uri = said.lines().find(|line| line.starts_with("otpauth:"));
        let app = Totp::from_url(uri.with_context(|| said.clone())?)?;
        let (is_active, said) = typing(format!("{PASSWORD}\n{}\n", app.generate_current())).await?;
        ensure!(is_active, "{said}");
        Ok(())
    }

    async fn both(&self, words: &str) -> Result<()> {
        for name in ["first", "second"] {
            self.ctl(&format!("{words} --token-file {name}")).await?;
        }
        Ok(())
    }

    /// The officers get accounts by their secrets, and cancel the open sitting for which the upgrade waits.
    async fn is_read_only_until_adopted(&self) -> Result<()> {
        self.refuses("upgrade finish", "sitting 2 (Batch B) is planned by batch")
            .await;
        assert!(self.activate("first", "second").await.is_err());
        for name in ["first", "second"] {
            self.activate(name, name).await?;
        }
        fs::write(self.folder.path().join("key.csv"), "item,key\n2,7\n")?;
        for (words, why) in [
            ("candidate remove 1001 --reason gone", "cannot be changed"),
            ("candidate correct 1001 --name Other", "cannot be changed"),
            (
                "sitting change 2 --more-time 10m --reason slow --yes",
                "outside any exam",
            ),
            ("paper key correct 1v1 key.csv --yes", "outside any exam"),
        ] {
            self.refuses(&format!("{words} --token-file first"), why).await;
        }
        self.both("sitting change 2 --cancel --reason upgrade --yes")
            .await?;
        until("the upgrade finishes", async || self.ctl("upgrade finish").await).await?;

        self.ctl("exam create new --title New --token-file first").await?;
        // Only the known name gets the roster's number. A later list may change it.
        for name in ["Candidate Two", "Candidate Twoo"] {
            let list = format!("number,name,district\n1002,{name},pune\n");
            fs::write(self.folder.path().join("list.csv"), list)?;
            self.ctl("candidate import list.csv --exam new --token-file first")
                .await?;
        }
        self.ctl("candidate export 1002 --out 1002.json --token-file first")
            .await?;
        let exported = fs::read_to_string(self.folder.path().join("1002.json"))?;
        ensure!(
            !exported.contains("another name"),
            "a new name hides no earlier sitting: {exported}"
        );

        let record: Value =
            serde_json::from_str(&self.ctl("candidate show 1002 --json --token-file first").await?)?;
        assert_eq!(
            record["needs"],
            json!(["letters"]),
            "the roster's needs carry over"
        );

        self.ctl("exam create old --title Old --token-file first").await?;
        self.both("exam adopt old --sittings 1,2").await?;
        // The leader finishes an adoption in the background.
        until("the sitting belongs to the exam", async || {
            let shown = self.ctl("sitting show 1 --json --token-file first").await?;
            ensure!(shown.contains(r#""old""#), "{shown}");
            Ok(())
        })
        .await?;
        self.refuses("sitting export 1 --out sealed --token-file first", "closed")
            .await;
        let said = self.ctl("candidate show 1002 --token-file first").await?;
        ensure!(said.contains("Candidate Two"), "{said}");
        Ok(())
    }
}

#[tokio::test]
async fn a_killed_coordinator_applies_the_entries_that_it_had_left() -> Result<()> {
    let sample = Sample::unpack()?;
    // The sample's certificates expire some day.
    let renew = format!("as-coordinator renew --data coordinator {}", sample.flags);
    run(sample.folder.path(), &renew).await?;
    sample.is_whole_in("coordinator").await.map(drop)
}

#[tokio::test]
async fn the_changes_of_an_automatic_backup_are_replayed_to_the_same_checksum() -> Result<()> {
    let sample = Sample::unpack()?;
    let restore = format!(
        "as-coordinator restore pariksha-backup --data restored {}",
        sample.flags
    );
    let said = run(sample.folder.path(), &restore).await?;
    assert!(!said.contains("differs from"), "{said}");
    let _coordinator = sample.is_whole_in("restored").await?;
    sample.is_read_only_until_adopted().await
}

/// Returns an officer of the released sample, with the session and the authenticator that its folder keeps.
fn officer<'a>(cluster: &'a Cluster, name: &'a str) -> Result<Person<'a>> {
    fs::copy(cluster.path(format!("{name}.token")), cluster.path(name))?;
    let secrets: Value = serde_json::from_slice(&fs::read(cluster.path(format!("{name}.json")))?)?;
    let mut officer = Person::new(cluster, name);
    officer.app = Some(Totp::from_url(
        secrets["totp_uri"].as_str().context("an authenticator")?,
    )?);
    Ok(officer)
}

/// On the released data of 0.8.0, the unscored sitting 9 reaches a result by adoption. Its exam server keeps the key of
/// sitting 10, which follows roster documents in its feed. The test of `one_officer` calls this, to share its cluster.
pub(crate) async fn an_unscored_sitting_is_adopted(cluster: &Cluster) -> Result<()> {
    // The cluster's start has used each officer's next code, and a code changes every 30 seconds.
    let codes_are_fresh = tokio::time::sleep(Duration::from_secs(30));
    let officers = [officer(cluster, "controller")?, officer(cluster, "secretary")?];
    officers[0].ctl("exam create old --title Old").await?;
    both(&officers, "exam adopt old --sittings 9").await?;
    until("the exam can be closed", async || {
        officers[0].ctl("exam close old --dry-run").await
    })
    .await?;
    codes_are_fresh.await;
    for officer in &officers {
        let app = officer.app.as_ref().context("an authenticator")?;
        let code = app.generate(app.next_step_current());
        let output = officer
            .typing(&format!("exam close old --code {code}"), "")
            .await?;
        ensure!(output.status.success(), "{output:?}");
    }
    let file = cluster.path("old.csv");
    officers[0]
        .ctl(&format!("exam results old --out {}", file.display()))
        .await?;
    let rows: Vec<csv::StringRecord> = csv::Reader::from_path(file)?
        .records()
        .collect::<Result<_, _>>()?;
    let totals: Vec<_> = rows
        .iter()
        .map(|row| [&row[0], &row[3], &row[6]].join(" "))
        .collect();
    // `result score 9` of 0.8.0 gives these totals.
    assert_eq!(
        totals,
        [
            "900011 2 scored",
            "900012 3 scored",
            "900013 4 scored",
            "900014  absent"
        ]
    );

    let node = &cluster.nodes_of("nashik")[0];
    until("the exam server has the key of sitting 10", async || {
        let feed = &cluster.node_status(node).await?["feed"];
        let papers = feed["open_papers"].as_array().context("open papers")?;
        ensure!(papers.contains(&json!("11v1")), "{feed}");
        Ok(())
    })
    .await
}
