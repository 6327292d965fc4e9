//! Three schools sit without their lines, and are switched off. A week later the north delivers by itself, the south by a USB drive after
//! its nodes were removed, and the town never. At each step, every page and command must tell the same story.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use local::teacher::submission_id;
use protocol::wire::centre::LogEnds;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENT_PEERS, until},
    crowd::RETRY_LIMIT,
};

use super::{
    super::lab::Lab,
    SITTING, Scene, VENUES,
    school::{self, School},
};
use crate::staff::{ops, refused, rows};

const A_WEEK_LATER: &str = "+7d";

#[tokio::test(flavor = "multi_thread")]
async fn late_carried_and_written_off_schools_are_accounted_for() -> Result<()> {
    let test = "offices::venues::deliveries::late_carried_and_written_off_schools_are_accounted_for";
    let (Some(faketime), Some(lab)) = (crate::browser::console::faketime(), Lab::around(test).await?) else {
        return Ok(());
    };
    let machines = Cluster::builder().coordinators(1).settings(&PATIENT_PEERS);
    let cluster = machines
        .settings(&[("PARIKSHA_LOCAL_FAKETIME", &faketime)])
        .start()
        .await?;
    let mut scene = Scene::on(cluster, "now").await?;
    school::lead_to_centre(&lab, &scene.cluster).await?;
    let (north, south, town) = tokio::try_join!(
        School::open(&lab, &scene.cluster, 1, "North", ["north-1", "north-2"]),
        School::open(&lab, &scene.cluster, 2, "South", ["south-1", "south-2"]),
        School::open(&lab, &scene.cluster, 3, "Town", ["town-1", "town-2"])
    )?;
    let mut schools = [north, south, town];
    sit_without_lines(&scene, &lab, &schools).await?;
    let_a_week_pass(&mut scene, &mut schools, &faketime).await?;
    let (cluster, [north, south, town]) = (&scene.cluster, &mut schools);
    all_say(&scene, &["North", "South", "Town"], &[]).await?;

    for place in [0, 1] {
        let removal = format!("node remove {}", south.name(place));
        refused(ops(cluster, &removal).await, "South (mumbai) is waiting")?;
        ops(cluster, &format!("{removal} --undelivered")).await?;
    }
    all_say(&scene, &["North", "South", "Town"], &[]).await?;
    ops(cluster, "exam close tet").await?;
    all_say(&scene, &["North", "South", "Town"], &[]).await?;
    let mut at_closing = ["not-received"; 9];
    at_closing[6] = "scored";
    assert_eq!(statuses(cluster).await?, at_closing);

    // The north's second node is dead for good. The first heard where its logs ended, and speaks for it.
    school::heal(&lab).await?;
    north.nodes[0].start("as-node").await?;
    all_say(&scene, &["South", "Town"], &[]).await?;
    assert_eq!(statuses(cluster).await?, at_closing, "the sheets still lack them");

    carry(cluster, south, 0).await?;
    all_say(&scene, &["South", "Town"], &[]).await?;
    carry(cluster, south, 1).await?;
    all_say(&scene, &["Town"], &[]).await?;

    ops(cluster, "sitting write-off 1 --venue Town --reason flood").await?;
    all_say(&scene, &[], &["Town"]).await?;
    ops(cluster, &format!("node remove {}", town.name(0))).await?;
    ops(cluster, "exam exception add tet --logs mumbai --reason late").await?;
    let preview = ops(cluster, "exam publish tet --stage final --dry-run").await?;
    let warnings = preview["summary"]["warnings"].to_string();
    assert!(
        warnings.contains("last answers of candidate 301") && !warnings.contains("only by an exception"),
        "{warnings}"
    );
    the_publication_says_it_too(&scene).await?;
    the_counts_say_it_too(&scene).await
}

/// All of the north hand in, also 103, who is moved to the south after the lines have failed. Two of the south begin.
/// In the town only 301 does, whose first answer is delivered before the line fails.
async fn sit_without_lines(scene: &Scene, lab: &Lab, schools: &[School; 3]) -> Result<()> {
    ops(&scene.cluster, "paper release 1v1").await?;
    for school in schools {
        for node in &school.nodes {
            node.says("as-node status --json", &[r#""released":1"#]).await?;
        }
    }
    let mut early = scene.signed_in(2, schools[2].urls()).await?;
    early.truncate(1);
    early[0].start_with_retry(SITTING, RETRY_LIMIT).await?;
    scene.answer(&mut early, 1..=1).await?;
    until("the centre has the start of 301", async || {
        let detail = ops(&scene.cluster, "sitting show 1").await?;
        ensure!(detail["districts"][0]["counts"]["open"] == 1);
        Ok(())
    })
    .await?;
    for school in schools {
        school.cut(lab).await?;
    }
    scene.answer(&mut early, 2..=2).await?;
    let moved = scene
        .cluster
        .file("moved.csv", "number,venue,hall,seat\n103,South,Lab,7\n")?;
    scene
        .cluster
        .ctl(&["candidate", "import", &moved, "--exam", "tet"])
        .await?;
    for (venue, school) in schools[..2].iter().enumerate() {
        let mut clients = scene.signed_in(venue, school.urls()).await?;
        clients.truncate(3 - venue);
        for client in &mut clients {
            client.start_with_retry(SITTING, RETRY_LIMIT).await?;
        }
        scene.answer(&mut clients, 1..=2).await?;
        for client in clients.iter_mut().filter(|_| venue == 0) {
            client
                .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
                .await?;
        }
    }
    let (file, handed_in) = (
        schools[0].nodes[0].data.join("peer-log-ends.json"),
        jiff::Timestamp::now(),
    );
    until(
        "the north's first node has noted where the other's logs end",
        async || {
            let ends: Vec<LogEnds> = serde_json::from_slice(&std::fs::read(&file)?)?;
            ensure!(
                ends.iter()
                    .any(|one| one.at.0 > handed_in.as_millisecond() + 1_000),
                "{ends:?}"
            );
            Ok(())
        },
    )
    .await
}

/// The schools' machines are off, and the centre is restarted. All clocks are a week ahead from then on.
async fn let_a_week_pass(scene: &mut Scene, schools: &mut [School; 3], faketime: &str) -> Result<()> {
    for node in schools.iter_mut().flat_map(|school| &mut school.nodes) {
        node.kill().await?;
        let environment = [
            ("LD_PRELOAD", faketime),
            ("FAKETIME", A_WEEK_LATER),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
        ];
        node.environment = environment.map(|(name, value)| (name, value.to_owned())).into();
    }
    let names = scene.cluster.process_ids().await?.into_keys();
    let clocks: Vec<_> = names
        .map(|name| scene.cluster.path(format!("{name}.clock")))
        .collect();
    let set_clocks = |_: &std::path::Path| {
        Ok(clocks
            .iter()
            .try_for_each(|file| std::fs::write(file, A_WEEK_LATER))?)
    };
    scene.cluster.restart_after(set_clocks).await
}

async fn carry(cluster: &Cluster, school: &School, place: usize) -> Result<()> {
    let file = cluster.path(format!("south-{place}.pkx")).display().to_string();
    let export = format!("as-node log export --out {file}");
    school.nodes[place].says(&export, &["exit 0"]).await?;
    let imported = cluster.ctl_output(&["log", "import", &file]).await?;
    let said = crate::staff::stderr(&imported);
    ensure!(imported.status.success(), "{said}");
    Ok(())
}

async fn page(scene: &Scene, path: &str) -> Result<String> {
    let context: Value = serde_json::from_slice(&std::fs::read(scene.cluster.plan.ops_context())?)?;
    let address = scene.cluster.plan.coordinator(1).console;
    let cookie = format!(
        "pariksha-{}={}",
        address.port(),
        context["token"].as_str().context("a token")?
    );
    let reply = scene
        .http
        .get(format!("http://{address}{path}"))
        .header("cookie", cookie)
        .send()
        .await?;
    Ok(reply.error_for_status()?.text().await?)
}

/// The venues that these lines name.
fn named<'a>(lines: impl IntoIterator<Item = &'a str>) -> Vec<&'static str> {
    let text: String = lines.into_iter().collect();
    VENUES
        .into_iter()
        .map(|(venue, _)| venue)
        .filter(|venue| text.contains(venue))
        .collect()
}

/// Waits until the status, the alarms, Today, the sitting's detail and page, and the preview of what comes next all name just these.
async fn all_say(scene: &Scene, waiting: &[&str], written_off: &[&str]) -> Result<()> {
    let cluster = &scene.cluster;
    let check = |place: &str, found: [Vec<&str>; 2]| {
        ensure!(found == [waiting, written_off], "{place} names {found:?}");
        Ok(())
    };
    let of_sites = |sites: &Value| {
        [true, false].map(|is_waiting| {
            let own = rows(sites).filter(|site| site["written_off"].is_null() == is_waiting);
            named(own.filter_map(|site| site["venue"].as_str()))
        })
    };
    let of_text = |text: &str, separator: &str, words: [&str; 2]| {
        words.map(|words| named(text.split(separator).filter(|part| part.contains(words))))
    };
    until(&format!("all say that {waiting:?} wait"), async || {
        let status = ops(cluster, "status").await?;
        check("the status", of_sites(&status["outstanding"]))?;
        check(
            "the sitting",
            of_sites(&ops(cluster, "sitting show 1").await?["outstanding"]),
        )?;
        let alarms = rows(&status["alarms"]).filter_map(Value::as_str);
        let alarms = named(alarms.filter(|line| line.contains("have not all arrived")));
        let today = page(scene, "/today").await?;
        let problems = named(
            today
                .split('<')
                .filter(|part| part.contains("have not all arrived")),
        );
        ensure!(
            alarms == waiting && problems == waiting,
            "{alarms:?}, {problems:?}"
        );
        let sitting = page(scene, "/sittings/1").await?;
        let table = sitting
            .split("not-delivered")
            .nth(2)
            .and_then(|rest| rest.split("</table>").next());
        check(
            "the sitting's page",
            of_text(
                table.unwrap_or_default(),
                "<tr>",
                ["Waiting since", "Written off"],
            ),
        )?;
        let closing = ops(cluster, "exam close tet --dry-run").await;
        if let Some(preview) = closing.ok().filter(|preview| preview["refusal"].is_null()) {
            return check("the closing's preview", of_sites(&preview["outstanding"]));
        }
        let preview = ops(cluster, "exam publish tet --stage final --dry-run").await?;
        let warnings = preview["summary"]["warnings"].to_string();
        check(
            "the publication's preview",
            of_text(&warnings, "\",\"", ["has not confirmed", "is written off"]),
        )
    })
    .await
}

/// By candidate number.
async fn statuses(cluster: &Cluster) -> Result<Vec<String>> {
    let file = cluster.path(format!("results-{}.csv", rand::random::<u32>()));
    ops(cluster, &format!("exam results tet --out {}", file.display())).await?;
    let rows = csv::Reader::from_path(file)?.into_deserialize::<BTreeMap<String, String>>();
    let by_number = rows.map(|row| row.map(|row| (row["number"].clone(), row["status"].clone())));
    Ok(by_number
        .collect::<Result<BTreeMap<_, _>, _>>()?
        .into_values()
        .collect())
}

async fn the_publication_says_it_too(scene: &Scene) -> Result<()> {
    let cluster = &scene.cluster;
    let expected = [
        ["scored"; 3],
        ["scored", "scored", "absent"],
        ["scored", "not-received", "not-received"],
    ];
    assert_eq!(statuses(cluster).await?, expected.concat());
    let folder = cluster.path("publication");
    ops(
        cluster,
        &format!("exam publish tet --stage final --out {}", folder.display()),
    )
    .await?;
    let report = ops(cluster, &format!("verify {}", folder.display())).await?;
    let listed = || rows(&report["listed"]).filter_map(Value::as_str);
    println!("{}", listed().collect::<Vec<_>>().join("\n"));
    assert_eq!(report["faults"], json!([]));
    assert_eq!(
        named(listed().filter(|line| line.contains("is written off") && line.contains("flood"))),
        ["Town"]
    );
    assert_eq!(
        named(listed().filter(|line| line.contains("counts it as delivered"))),
        ["North", "South"]
    );
    assert!(listed().any(|line| line.contains("may lack the last answers of candidate 301")));

    let sheets = std::fs::read_to_string(folder.join("sheets/2-sheets.jsonl"))?;
    let mut sheets = sheets
        .lines()
        .map(serde_json::from_str::<Value>)
        .filter_map(Result::ok);
    let moved = sheets
        .find(|sheet| sheet["candidate"] == 103)
        .context("a sheet of 103")?;
    assert_eq!(
        moved["attempts"][0]["place"]["seat"],
        json!(["North", "Lab", "3"])
    );
    let cases = ops(cluster, "case list").await?;
    let cases: BTreeSet<_> = rows(&cases["cases"])
        .map(|case| format!("{} {}", case["kind"], case["candidates"]))
        .collect();
    assert_eq!(cases, [r#""sat-elsewhere" [103]"#.to_owned()].into());
    Ok(())
}

/// The attempts leave memory after a closing, and the counts must not go with them. The south is not heard, but it is complete.
async fn the_counts_say_it_too(scene: &Scene) -> Result<()> {
    let page = page(scene, "/sittings/1").await?;
    let words = page.split('<').filter_map(|part| Some(part.split_once('>')?.1));
    let text = words
        .flat_map(str::split_whitespace)
        .collect::<Vec<_>>()
        .join(" ");
    for count in ["handed in 3", "absent 1", "not known 3"] {
        assert!(text.contains(count), "{text}");
    }
    Ok(())
}
