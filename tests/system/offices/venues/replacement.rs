//! In mid-exam, two schools without a line each lose a node. Its replacement is set up where there is a line, and carried to the school.
//! The north's links with the survivor by itself. The south's lacks the bundle for that, as under an older centre, and gets it from a person.

use anyhow::{Context, Result, bail, ensure};
use local::teacher::{Client, submission_id};
use tests::{cluster::until, crowd::RETRY_LIMIT, oracle};

use super::{
    super::lab::Lab,
    PER_VENUE, QUESTIONS, SITTING, Scene, VENUES, lobby, memories,
    school::{self, School},
};
use crate::staff::ops;

const SURVIVOR: usize = 0;
const LOST: usize = 1;
const NEW: usize = 2;

#[tokio::test(flavor = "multi_thread")]
async fn a_replacement_links_with_a_survivor_that_has_no_line() -> Result<()> {
    let test = "offices::venues::replacement::a_replacement_links_with_a_survivor_that_has_no_line";
    let Some(lab) = Lab::around(test).await? else {
        return Ok(());
    };
    let scene = Scene::set().await?;
    let cluster = &scene.cluster;
    school::lead_to_centre(&lab, cluster).await?;
    let (mut north, mut south) = tokio::try_join!(
        School::open(&lab, cluster, 1, "North", ["north-1", "north-2"]),
        School::open(&lab, cluster, 2, "South", ["south-1", "south-2"])
    )?;
    ops(cluster, "paper release 1v1").await?;
    let (at_north, at_south) =
        tokio::try_join!(sit(&scene, &lab, &mut north, 0), sit(&scene, &lab, &mut south, 1))?;

    school::heal(&lab).await?;
    let all = memories(at_north.iter().chain(&at_south));
    let counts = until("every answer is in", async || {
        oracle::acknowledged_is_there(cluster, &all, SITTING).await
    })
    .await?;
    println!("{counts}");
    assert_eq!(counts.acknowledged, 2 * PER_VENUE * usize::from(QUESTIONS));
    super::cancel_and_close(cluster).await?;
    let attempts = until("every hand-in is in", async || {
        oracle::merged_attempts_are_what_was_told(cluster, &all, SITTING).await
    });
    assert_eq!(attempts.await?, all.len());
    nobody_began_twice(&scene).await?;
    the_removed_nodes_doctor_speaks_of_its_answers_first(&mut north).await
}

/// Everybody begins after the line has failed, so the centre can tell the replacement nothing of them.
async fn sit(scene: &Scene, lab: &Lab, school: &mut School, venue: usize) -> Result<Vec<Client>> {
    for node in &school.nodes {
        node.says("as-node status --json", &[r#""released":1"#]).await?;
    }
    school.cut_hosts(lab, 11..=12).await?;
    let mut clients = scene.signed_in(venue, school.urls()).await?;
    for client in &mut clients {
        client.start_with_retry(SITTING, RETRY_LIMIT).await?;
    }
    scene.answer(&mut clients, 1..=2).await?;
    school.nodes[LOST].kill().await?;
    scene.answer(&mut clients, 3..=3).await?;

    bring_a_replacement(scene, lab, school, venue).await?;
    if venue == 1 {
        a_person_brings_the_bundle(scene, school, venue).await?;
    }
    until(
        "the new node knows who sits",
        async || match start_at_another_device(scene, school, venue).await?.as_str() {
            "open-elsewhere" | "unlock-needed" => Ok(()),
            other => bail!("{other}"),
        },
    )
    .await?;
    for node in [SURVIVOR, NEW] {
        let linked = [
            r#""durability":"district""#,
            r#""state":"cut""#,
            r#""ready":true"#,
        ];
        school.nodes[node].says("as-node status --json", &linked).await?;
    }
    let on_two_disks = scene.answer(&mut clients, 4..=4).await?;
    ensure!(
        on_two_disks.iter().all(|one| one == "district"),
        "{on_two_disks:?}"
    );

    // The survivor fails too, and the new node alone has and delivers everything.
    school.nodes[SURVIVOR].kill().await?;
    let mut moved = Vec::new();
    for (client, one) in clients.into_iter().zip(scene.seated_at(venue)) {
        let mut at_new = Client::new(
            scene.http.clone(),
            vec![school.url(NEW)],
            one.candidate,
            &one.code,
        );
        at_new.set_token(client.token());
        at_new.memory = client.memory;
        lobby(&at_new).await?;
        moved.push(at_new);
    }
    scene.answer(&mut moved, 5..=QUESTIONS).await?;
    for client in &mut moved {
        let submission = submission_id(&mut rand::rng());
        client.submit_with_retry(&submission, RETRY_LIMIT).await?;
    }
    Ok(moved)
}

async fn bring_a_replacement(scene: &Scene, lab: &Lab, school: &mut School, venue: usize) -> Result<()> {
    let replace = format!("node replace {} --undelivered", school.name(LOST));
    let invited = ops(&scene.cluster, &replace).await?[0].take();
    school.add_machine(lab, ["north-3", "south-3"][venue]).await?;
    let out_of_reach = format!("blackhole {}/32", school.address(SURVIVOR));
    school.nodes[NEW]
        .sh(&format!("ip route add {out_of_reach}"))
        .await?;
    school.join(NEW, &invited).await?;
    let new = &school.nodes[NEW];
    new.says("as-node status --json", &[r#""released":1"#, r#""ready":true"#])
        .await?;
    let bundle = new.data.join("feed/introduction");
    until("the new node has its bundle", async || {
        bundle.exists().then_some(()).context("not yet")
    })
    .await?;

    school.nodes[NEW].kill().await?;
    school.cut(lab).await?;
    if venue == 1 {
        std::fs::remove_file(bundle)?;
    }
    school.nodes[NEW]
        .sh(&format!("ip route del {out_of_reach}"))
        .await?;
    school.nodes[NEW].start("as-node").await
}

async fn a_person_brings_the_bundle(scene: &Scene, school: &School, venue: usize) -> Result<()> {
    let (new, name) = (&school.nodes[NEW], VENUES[venue].0);
    let advice = ["NOT READY", &format!("a new bundle of {name}"), "feed import"];
    new.says("as-node status", &["this exam server is new"]).await?;
    new.says("as-node doctor", &advice).await?;
    assert_eq!(start_at_another_device(scene, school, venue).await?, "not-ready");
    let file = scene.cluster.path("south.bundle").display().to_string();
    let bundle = format!("district bundle mumbai --venue {name} --out {file}");
    ops(&scene.cluster, &bundle).await?;
    new.says(&format!("as-node feed import {file}"), &["exit 0"])
        .await?;
    Ok(())
}

/// Why the new node refuses somebody who has answers at the survivor.
async fn start_at_another_device(scene: &Scene, school: &School, venue: usize) -> Result<String> {
    let one = &scene.seated_at(venue)[0];
    let mut client = Client::new(
        scene.http.clone(),
        vec![school.url(NEW)],
        one.candidate,
        &one.code,
    );
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    for _ in 0..5 {
        match client.start(SITTING).await {
            Ok(_) => panic!("the new node gave an empty paper"),
            Err(refused) if refused.slug() != "not-ready" => return Ok(refused.slug().to_owned()),
            Err(_) => tokio::time::sleep(std::time::Duration::from_millis(400)).await,
        }
    }
    Ok("not-ready".to_owned())
}

async fn nobody_began_twice(scene: &Scene) -> Result<()> {
    let logs = oracle::central_logs(&scene.cluster).await?;
    let records = logs.values().flat_map(|log| log.records.values());
    let starts = records.filter(|record| matches!(record.event, protocol::record::Event::Started { .. }));
    let mut began: Vec<_> = starts.map(|record| record.attempt.candidate).collect();
    began.sort_unstable();
    let seated = [0, 1].into_iter().flat_map(|venue| scene.seated_at(venue));
    assert_eq!(began, seated.map(|one| one.candidate).collect::<Vec<_>>());
    Ok(())
}

/// It comes back to life with the line, and hears that it was removed. Its doctor says the same whether it runs or not.
async fn the_removed_nodes_doctor_speaks_of_its_answers_first(school: &mut School) -> Result<()> {
    let lost = &mut school.nodes[LOST];
    lost.start("as-node").await?;
    lost.says("as-node status", &["was removed"]).await?;
    let expected = ["never delivered: ", "log export", "was removed", "exit 1"];
    let running = lost.says("as-node doctor", &expected).await?;
    lost.kill().await?;
    for said in [running, lost.says("as-node doctor", &expected).await?] {
        ensure!(said.find("log export") < said.find("sudo mv"), "{said}");
    }
    Ok(())
}
