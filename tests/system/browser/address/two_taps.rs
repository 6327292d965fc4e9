//! Plans the unsupervised tests of `portal/two_taps.mjs`.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd,
};

use crate::staff::Person;

const PAPER: &str = "penalty,key,stem_mr,a_mr,b_mr
0.25,A,गोदावरी नदी नाशिकमधून वाहते का?,होय,नाही
0.25,A,मुंबई ही महाराष्ट्राची राजधानी आहे का?,होय,नाही
0.25,A,पाणी तापवल्यावर त्याची वाफ होते का?,होय,नाही
0.25,A,त्रिकोणाला तीन बाजू असतात का?,होय,नाही
0.25,A,पृथ्वी सूर्याभोवती फिरते का?,होय,नाही
0.25,A,झाडांना वाढीसाठी प्रकाश लागतो का?,होय,नाही
";

/// Returns the script's people, once Pune's exam server has their papers.
pub(super) async fn plan(cluster: &Cluster, trainer: &Person<'_>) -> Result<Value> {
    let paper = cluster.file("marathi.csv", PAPER)?;
    let port = cluster.nodes_of("pune")[0].plain.port();
    let http = crowd::patient_http("")?;
    let mut people = Vec::new();
    for (name, row, opens) in [
        ("test-open", "T8,लता जाधव", "now"),
        ("test-later", "T9,उमा पवार", "+2h"),
    ] {
        let list = cluster.file("names.csv", format!("ID,Name\n{row}\n"))?;
        let files = format!("--names {list} --file {paper}");
        let plan = format!("--district pune --opens {opens} --minutes 30 --unsupervised");
        trainer
            .ctl(&format!(
                "test create --name {name} --title विज्ञान {files} {plan}"
            ))
            .await?;
        let slip = trainer.ctl(&format!("test slips {name}")).await?[0].clone();
        let number: u32 = slip["number"].to_string().parse()?;
        let code = slip["access_code"].as_str().context("a code")?;
        let body = json!({ "candidate": number, "access_code": code }).to_string();
        until("the exam server has her paper", async || {
            let request = http.post(format!("http://localhost:{port}/api/v1/sign-in"));
            let reply = request.body(body.clone()).send().await?.bytes().await?;
            let reply: Value = serde_json::from_slice(&reply)?;
            let sitting = &reply["sittings"][0];
            let is_complete = sitting["state"] == "waiting" || sitting["released"] == true;
            ensure!(is_complete && sitting["sealed"].is_object(), "{reply}");
            Ok(())
        })
        .await?;
        people.push(json!({ "code": code, "link": slip["link"] }));
    }
    Ok(people.into())
}
