//! A district with its own nodes, and two schools that each have a pair on a network of their own.

mod deliveries;
mod readiness;
mod replacement;
mod school;

use anyhow::{Context, Result, ensure};
use local::teacher::{Client, Given, any_response, submission_id};
use node::{attempts::tokens, feed::Feed};
use protocol::{
    epoch::Stays,
    hall::{Day, Hall},
    ids::{DeviceTag, DistrictId, ItemNo, SittingId},
    time::Instant,
    token::Claims,
};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENT_PEERS, until},
    crowd::{self, Memories, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

use self::school::School;
use super::lab::Lab;
use crate::staff::{deal_shares, ops, rows};

const SITTING: SittingId = SittingId(1);
const QUESTIONS: u16 = 6;
const PER_VENUE: usize = 3;

/// Each with the family name of its candidates. The last has no nodes, and so uses the district's.
const VENUES: [(&str, &str); 3] = [
    ("North", "Nimbalkar"),
    ("South", "Sardesai"),
    ("Town", "Tendulkar"),
];

struct Scene {
    cluster: Cluster,
    exam: Exam,
    http: reqwest::Client,
    /// In the order of [`VENUES`].
    sign_ins: Vec<SignIn>,
}

/// Those of a file of access codes, by number.
fn sign_ins_of(codes: &std::path::Path) -> Result<Vec<SignIn>> {
    let sign_in = |row: csv::Result<csv::StringRecord>| {
        let row = row?;
        let (candidate, code) = (row[0].parse()?, row[3].to_owned());
        anyhow::Ok(SignIn {
            candidate,
            code,
            district: "mumbai".into(),
        })
    };
    let mut all: Vec<SignIn> = csv::Reader::from_path(codes)?
        .records()
        .map(sign_in)
        .collect::<Result<_>>()?;
    all.sort_by_key(|one| one.candidate);
    Ok(all)
}

impl Scene {
    async fn set() -> Result<Self> {
        Self::opening("now").await
    }

    async fn opening(opens: &str) -> Result<Self> {
        Self::on(Cluster::builder().settings(&PATIENT_PEERS).start().await?, opens).await
    }

    async fn on(cluster: Cluster, opens: &str) -> Result<Self> {
        let (mut halls, mut list) = (
            "district,venue,hall,seats\n".to_owned(),
            "number,name,district,venue,hall,seat\n".to_owned(),
        );
        for (place, (venue, family)) in VENUES.into_iter().enumerate() {
            halls.extend([format!("mumbai,{venue},Lab,9\n")]);
            list.extend((1..=PER_VENUE).map(|seat| {
                format!(
                    "{},Asha {family},mumbai,{venue},Lab,{seat}\n",
                    100 * (place + 1) + seat
                )
            }));
        }
        let (halls, list, codes) = (
            cluster.file("halls.csv", halls)?,
            cluster.file("list.csv", list)?,
            cluster.path("codes.csv"),
        );
        ops(&cluster, "exam create tet --title TET").await?;
        cluster.ctl(&["venue", "import", &halls]).await?;
        cluster
            .ctl(&[
                "candidate",
                "import",
                &list,
                "--exam",
                "tet",
                "--codes",
                &codes.to_string_lossy(),
            ])
            .await?;
        let sign_ins = sign_ins_of(&codes)?;
        let exam = Exam::made(QUESTIONS.into());
        crowd::import_paper(&cluster, "paper.csv", &exam.csv).await?;
        ops(
            &cluster,
            &format!("sitting create --exam tet --paper 1v1 --title TET --opens {opens} --closes +2h --duration 60m"),
        )
        .await?;
        deal_shares(&cluster, "1v1").await?;
        let context: Value = serde_json::from_slice(&std::fs::read(cluster.plan.ops_context())?)?;
        let http = crowd::patient_http(context["ca"].as_str().context("a CA")?)?;
        Ok(Self {
            cluster,
            exam,
            http,
            sign_ins,
        })
    }

    fn seated_at(&self, venue: usize) -> &[SignIn] {
        &self.sign_ins[venue * PER_VENUE..][..PER_VENUE]
    }

    fn district(&self) -> Vec<String> {
        crowd::addresses(&self.cluster, &self.sign_ins[0])
    }

    /// Half of them begin at each node.
    async fn signed_in(&self, venue: usize, mut nodes: Vec<String>) -> Result<Vec<Client>> {
        let mut clients = Vec::new();
        for one in self.seated_at(venue) {
            nodes.rotate_left(1);
            let mut client = Client::new(self.http.clone(), nodes.clone(), one.candidate, &one.code);
            client.sign_in_with_retry(RETRY_LIMIT).await?;
            clients.push(client);
        }
        Ok(clients)
    }

    /// Each answers these questions, and says on how many disks each answer lies.
    async fn answer(
        &self,
        clients: &mut [Client],
        items: std::ops::RangeInclusive<u16>,
    ) -> Result<Vec<String>> {
        let mut durabilities = Vec::new();
        for client in clients {
            for item in items.clone() {
                let given = Given {
                    item: ItemNo(item),
                    seq: item.into(),
                    response: Some(any_response(
                        &self.exam.items[&ItemNo(item)].kind,
                        &mut rand::rng(),
                    )),
                    marked: false,
                };
                let saved = client.save_with_retry(&[given], RETRY_LIMIT).await?;
                ensure!(saved.acknowledged.len() == 1, "{saved:?}");
                durabilities.push(saved.durability);
            }
        }
        Ok(durabilities)
    }

    async fn post(&self, url: &str, body: Value) -> Result<(u16, String)> {
        let answer = self.http.post(url).json(&body).send().await?;
        Ok((answer.status().as_u16(), answer.text().await?))
    }
}

async fn lobby(client: &Client) -> Result<Value> {
    Ok(client
        .call::<Value>(reqwest::Method::GET, "sittings", None)
        .await?["sittings"][0]
        .take())
}

fn memories<'a>(clients: impl IntoIterator<Item = &'a Client>) -> Memories {
    clients
        .into_iter()
        .map(|one| (one.memory.candidate, one.memory.clone()))
        .collect()
}

async fn a_candidate_elsewhere_is_told_where(scene: &Scene, north: &School) -> Result<()> {
    for node in scene.cluster.nodes_of("mumbai") {
        until("the district has only the town's candidates", async || {
            let held = Feed::peek(&node.data)?;
            let sitting = held.sittings.get(&SITTING).context("no sitting")?;
            ensure!(held.admitted(sitting).count() == PER_VENUE);
            Ok(())
        })
        .await?;
    }
    let one = &scene.seated_at(1)[0];
    let body = json!({ "candidate": one.candidate, "access_code": one.code });
    for node in [&north.urls()[0], &scene.district()[0]] {
        until("the node says where", async || {
            let (status, text) = scene
                .post(&format!("{node}/api/v1/sign-in"), body.clone())
                .await?;
            assert!(status >= 400, "signed in at {node}");
            if !text.contains("South") {
                // Ten wrong tries a minute are allowed.
                tokio::time::sleep(std::time::Duration::from_secs(6)).await;
            }
            text.find("South").context(text.clone())
        })
        .await?;
    }
    Ok(())
}

/// Each forgery is tried at the stolen node's own venue too, where it must work.
async fn a_stolen_disk_opens_nothing_elsewhere(scene: &Scene, north: &School, south: &School) -> Result<()> {
    let catalogue = Feed::peek(&north.nodes[0].data)?;
    let token_key = catalogue.district.as_ref().context("a district")?.token_key;
    let hall_key = catalogue.telephone_key.context("a key")?;
    ensure!(catalogue.former_keys.is_empty());
    let (disk, day) = (north.all_bytes()?, Day::of(catalogue.sittings[&SITTING].opens));
    let places = [north.urls(), south.urls(), scene.district()];
    for (place, (nodes, (venue, family))) in places.iter().zip(VENUES).enumerate() {
        let is_own = place == 0;
        assert_eq!(
            memchr::memmem::find(&disk, family.as_bytes()).is_some(),
            is_own,
            "{family}"
        );
        let claims = Claims {
            candidate: scene.seated_at(place)[0].candidate,
            district: DistrictId(1),
            device: DeviceTag(1),
            expires: Instant(i64::MAX / 2),
            attempt: None,
            stays: Stays::default(),
            code: catalogue.code(scene.seated_at(place)[0].candidate),
            only: None,
            test: None,
        };
        let forged = scene
            .http
            .get(format!("{}/api/v1/sittings", nodes[0]))
            .bearer_auth(tokens::seal(&token_key, &claims)?);
        assert_eq!(
            forged.send().await?.status().is_success(),
            is_own,
            "a token at {venue}"
        );
        let hall = Hall {
            centre: venue.into(),
            name: "Lab".into(),
        };
        let body = json!({ "name": "Meera", "code": hall.id().code(&hall_key, day) });
        let (status, text) = scene.post(&format!("{}/hall/sign-in", nodes[0]), body).await?;
        assert_eq!(status == 200, is_own, "a hall code at {venue}: {text}");
    }
    // The codes that the board prints do work there.
    let sheets = ops(&scene.cluster, "hall sheet").await?;
    for (nodes, (venue, _)) in places.iter().zip(VENUES) {
        let sheet = rows(&sheets)
            .find(|sheet| sheet["centre"] == venue)
            .context(venue)?;
        let body = json!({ "name": "Meera", "code": sheet["code"] });
        assert_eq!(
            scene.post(&format!("{}/hall/sign-in", nodes[1]), body).await?.0,
            200,
            "{sheet}"
        );
    }
    Ok(())
}

/// The paper opens with the officers' shares, and one node is told the code.
async fn the_north_starts_late_by_telephone(scene: &Scene, north: &School, client: &Client) -> Result<()> {
    let (cluster, planned) = (&scene.cluster, lobby(client).await?);
    ensure!(planned["released"] == false, "{planned}");
    ops(cluster, "sitting change 1 --start-late 10m --venue North").await?;
    let codes = ops(cluster, "sitting codes 1").await?;
    let [code] = &rows(&codes).collect::<Vec<_>>()[..] else {
        panic!("{codes}")
    };
    ensure!(code["venue"] == "North", "{code}");
    north.nodes[0]
        .says(
            &format!(
                "as-node sitting code {}",
                code["code"].as_str().context("a code")?
            ),
            &["exit 0"],
        )
        .await?;
    let share = |number| {
        cluster
            .path(format!("shares/paper-1v1-share-{number}.txt"))
            .display()
            .to_string()
    };
    for node in &north.nodes {
        node.says(
            &format!(
                "as-node paper unlock 1v1 --share {} --share {}",
                share(1),
                share(2)
            ),
            &["exit 0"],
        )
        .await?;
    }
    let late = planned["closes"].as_i64().map(|closes| closes + 600_000);
    until("the other node follows the code", async || {
        (lobby(client).await?["closes"].as_i64() == late)
            .then_some(())
            .context("not yet")
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_school_sits_its_exam_without_its_line_and_with_one_node() -> Result<()> {
    let Some(lab) =
        Lab::around("offices::venues::a_school_sits_its_exam_without_its_line_and_with_one_node").await?
    else {
        return Ok(());
    };
    let scene = Scene::set().await?;
    let cluster = &scene.cluster;
    school::lead_to_centre(&lab, cluster).await?;
    let (mut north, mut south) = tokio::try_join!(
        School::open(&lab, cluster, 1, "North", ["north-1", "north-2"]),
        School::open(&lab, cluster, 2, "South", ["south-1", "south-2"])
    )?;
    a_candidate_elsewhere_is_told_where(&scene, &north).await?;
    a_stolen_disk_opens_nothing_elsewhere(&scene, &north, &south).await?;

    north.cut(&lab).await?;
    ops(cluster, "paper release 1v1").await?;
    let mut at_north = scene.signed_in(0, north.urls()).await?;
    let mut others = scene.signed_in(1, south.urls()).await?;
    others.extend(scene.signed_in(2, scene.district()).await?);
    let planned = lobby(&others[0]).await?["closes"].take();
    the_north_starts_late_by_telephone(&scene, &north, &at_north[0]).await?;
    for client in at_north.iter_mut().chain(&mut others) {
        until("the paper is open", async || {
            (lobby(client).await?["released"] == true)
                .then_some(())
                .context("not yet")
        })
        .await?;
        client.start_with_retry(SITTING, RETRY_LIMIT).await?;
    }
    let mut on_two_disks = scene.answer(&mut at_north, 1..=3).await?;
    north.nodes[0].kill().await?;
    scene.answer(&mut at_north, 4..=QUESTIONS).await?;
    on_two_disks.extend(scene.answer(&mut others, 1..=QUESTIONS - 1).await?);
    assert!(
        on_two_disks.iter().all(|one| one == "district"),
        "{on_two_disks:?}"
    );
    for client in &mut at_north {
        client
            .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
            .await?;
    }

    // The others have noticed nothing, and their answers are in while those of the north are not.
    for client in &others {
        assert_eq!(lobby(client).await?["closes"], planned);
    }
    until("the others' answers are in", async || {
        oracle::acknowledged_is_there(cluster, &memories(&others), SITTING).await
    })
    .await?;
    let missing = oracle::look_up(
        &memories(&at_north),
        SITTING,
        &oracle::central_logs(cluster).await?,
    );
    assert_eq!(missing.lost.len(), PER_VENUE * usize::from(QUESTIONS));

    // The south loses both machines. Tokens under a key of two generations before still deliver to the new ones.
    south.replace_both(cluster).await?;
    scene.answer(&mut others, QUESTIONS..=QUESTIONS).await?;

    school::heal(&lab).await?;
    every_answer_counts_once(cluster, &memories(at_north.iter().chain(&others))).await
}

/// Only the closing shows the merged answers. Some candidates could still answer for hours, so the sitting is cancelled first.
async fn cancel_and_close(cluster: &Cluster) -> Result<()> {
    ops(cluster, "sitting change 1 --cancel --districts all --reason Over").await?;
    ops(cluster, "exam close tet").await.map(drop)
}

async fn every_answer_counts_once(cluster: &Cluster, all: &Memories) -> Result<()> {
    let counts = until("every answer is in", async || {
        oracle::acknowledged_is_there(cluster, all, SITTING).await
    })
    .await?;
    assert_eq!(counts.acknowledged, 3 * PER_VENUE * usize::from(QUESTIONS));
    cancel_and_close(cluster).await?;
    assert_eq!(
        oracle::merged_attempts_are_what_was_told(cluster, all, SITTING).await?,
        all.len()
    );
    println!("{counts}");
    Ok(())
}
