//! `pariksha serve` on a PC with one address in a lab's network. The test itself is the lab's computers.

use std::{fmt::Write, fs};

use anyhow::{Context, Result, ensure};
use futures::future::{join_all, try_join_all};
use local::teacher::{Client, Given, any_response, submission_id};
use protocol::ids::{CandidateId, ItemNo, SittingId};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENCE, until},
    crowd::{Memories, RETRY_LIMIT, import_paper, patient_http},
    exam::Exam,
    oracle,
};
use tokio::sync::watch;

use super::lab::{Lab, Machine};

pub(super) const CANDIDATES: u32 = 60;
const QUESTIONS: usize = 20;

/// The paper, and the browsers that have installed the certificate.
pub(super) struct Class {
    exam: Exam,
    pub(super) sitting: SittingId,
    http: reqwest::Client,
}

/// Starts `serve`, and gives what it has printed when it is ready.
pub(super) async fn serve(pc: &mut Machine, flags: &str) -> Result<String> {
    fs::write(pc.data.with_extension("log"), "")?;
    pc.launch(&format!("serve --data {} {flags}", pc.data.display()))
        .await?;
    printed(pc, "\nReady.").await
}

pub(super) async fn printed(pc: &Machine, words: &str) -> Result<String> {
    until(words, async || {
        let said = fs::read_to_string(pc.data.with_extension("log"))?;
        ensure!(said.contains(words), "{said}");
        Ok(said)
    })
    .await
}

pub(super) async fn ctl(pc: &Machine, words: &str) -> Result<Value> {
    Cluster::served_in(&pc.data)
        .ctl(&words.split(' ').collect::<Vec<_>>())
        .await
}

pub(super) async fn get(http: &reqwest::Client, url: &str) -> Result<String> {
    Ok(http.get(url).send().await?.error_for_status()?.text().await?)
}

pub(super) fn signal_child(pc: &Machine, name: &str, signal: Signal) -> Result<()> {
    let pid = fs::read_to_string(pc.data.join(name).join("running"))?
        .trim()
        .parse()?;
    Ok(kill_process(
        Pid::from_raw(pid).context("it is a process")?,
        signal,
    )?)
}

pub(super) async fn cut_power(pc: &mut Machine) -> Result<()> {
    signal_child(pc, "node", Signal::KILL)?;
    signal_child(pc, "coordinator", Signal::KILL)?;
    pc.kill().await
}

impl Class {
    pub(super) async fn prepare(pc: &Machine, http: reqwest::Client) -> Result<Self> {
        let (board, exam) = (Cluster::served_in(&pc.data), Exam::made(QUESTIONS));
        let mut list = "number,application,name,district,access_code\n".to_owned();
        for number in 1..=CANDIDATES {
            writeln!(
                list,
                "{number},A{number},Student {number},Campus,{}",
                code(number)
            )?;
        }
        ctl(pc, "exam create unit --title Unit --board College").await?;
        ctl(
            pc,
            &format!("candidate import {} --exam unit", board.file("list.csv", list)?),
        )
        .await?;
        let paper = import_paper(&board, "paper.csv", &exam.csv).await?;
        let plan = format!(
            "sitting create --exam unit --paper {paper} --title Lab --opens now --closes +2h --duration 60m"
        );
        let sitting = serde_json::from_value(ctl(pc, &plan).await?["id"].take())?;
        ctl(pc, &format!("paper release {paper}")).await?;
        pc.says(
            &format!("as-node status --json --data {}/node", pc.data.display()),
            &[r#""known":60"#],
        )
        .await?;
        Ok(Self { exam, sitting, http })
    }

    /// A browser that has never been at this address.
    pub(super) async fn sign_in(&self, address: &str, number: u32) -> Result<Client> {
        let mut client = Client::new(
            self.http.clone(),
            vec![format!("https://{address}")],
            CandidateId(number),
            &code(number),
        );
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        Ok(client)
    }

    /// Signs in, and begins once the node has the paper and its key. They can arrive after the candidates.
    pub(super) async fn begin(&self, address: &str, number: u32) -> Result<Client> {
        let mut client = self.sign_in(address, number).await?;
        until("the sitting can be started", async || {
            let lobby: Value = client.call(reqwest::Method::GET, "sittings", None).await?;
            let own = &lobby["sittings"][0];
            ensure!(
                own["released"] == true && own["sealed"].is_object() && own["state"] != "waiting",
                "{lobby}"
            );
            Ok(())
        })
        .await?;
        client.start_with_retry(self.sitting, RETRY_LIMIT).await?;
        Ok(client)
    }

    /// The answer to the first question whose answer was not confirmed. After the last question it begins again.
    pub(super) fn next_answer(&self, client: &Client, seq: u32) -> [Given; 1] {
        let item = ItemNo((client.memory.acknowledged.len() % QUESTIONS) as u16 + 1);
        let mut random =
            StdRng::seed_from_u64(u64::from(client.memory.candidate.0) * 100 + u64::from(item.0));
        let response = Some(any_response(&self.exam.items[&item].kind, &mut random));
        [Given {
            item,
            seq,
            response,
            marked: false,
        }]
    }

    /// Everybody answers as fast as they can, and the power fails after a quarter of the answers.
    async fn sit_until_the_power_fails(&self, pc: &mut Machine, address: &str) -> Result<Vec<Client>> {
        let mut clients = try_join_all((1..=CANDIDATES).map(|number| self.begin(address, number))).await?;
        let (count, mut confirmed) = watch::channel(0);
        let answering = join_all(clients.iter_mut().map(async |client| {
            for seq in 1..QUESTIONS as u32 {
                let answer = self.next_answer(client, seq);
                if client.save(&answer).await.is_err() {
                    break;
                }
                count.send_modify(|count| *count += 1);
            }
        }));
        let failing = async {
            let quarter = confirmed.wait_for(|count| *count >= CANDIDATES as usize * QUESTIONS / 4);
            drop(tokio::time::timeout(PATIENCE, quarter).await??);
            cut_power(pc).await
        };
        tokio::join!(answering, failing).1?;
        println!("{} answers were confirmed before the power cut", *count.borrow());
        Ok(clients)
    }

    /// Everybody signs in again and presses "Continue here". No invigilator unlocks anything.
    async fn finish(&self, before: Vec<Client>, address: &str) -> Result<Memories> {
        let finished = before.into_iter().map(async |old| {
            let number = old.memory.candidate;
            let mut client = self.sign_in(address, number.0).await?;
            client.memory = old.memory;
            let mut seq = client.take_over(self.sitting).await?.next_seq;
            while client.memory.acknowledged.len() < QUESTIONS {
                let answer = self.next_answer(&client, seq);
                let saved = client.save_with_retry(&answer, RETRY_LIMIT).await?;
                ensure!(saved.refused.is_empty(), "{:?}", saved.refused);
                seq += 1;
            }
            if number.0 == 1 {
                let third = self
                    .sign_in(address, number.0)
                    .await?
                    .take_over(self.sitting)
                    .await;
                ensure!(
                    third.is_err_and(|why| why.slug() == "unlock-needed"),
                    "the exam of {number} moved twice"
                );
            }
            client
                .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
                .await?;
            Ok((number, client.memory))
        });
        Ok(try_join_all(finished).await?.into_iter().collect())
    }
}

pub(super) fn code(number: u32) -> String {
    protocol::roster::access_code(StdRng::seed_from_u64(number.into()).random())
}

/// Gives browsers that trust the offered certificate, and nothing else.
pub(super) async fn plain_http_leads_to_https(pc: &Machine) -> Result<reqwest::Client> {
    let stranger = patient_http("")?;
    for url in ["http://192.168.1.20", "http://192.168.1.20:443"] {
        let page = get(&stranger, url).await?;
        ensure!(page.contains(r#"href="https://192.168.1.20/""#), "{page}");
    }
    let certificate = get(&stranger, "http://192.168.1.20/pariksha.crt").await?;
    ensure!(certificate != fs::read_to_string(pc.data.join("node/identity/ca.crt"))?);
    let browser = patient_http(&certificate)?;
    reaches(&browser, "192.168.1.20").await?;
    let console = browser
        .get("http://192.168.1.20:7501/assets/forms.js?v=1")
        .send()
        .await?;
    ensure!(
        console.url().as_str() == "https://192.168.1.20:7501/assets/forms.js?v=1",
        "{console:?}"
    );
    Ok(browser)
}

pub(super) async fn reaches(browser: &reqwest::Client, address: &str) -> Result<()> {
    for port in [443, 7501] {
        until("HTTPS is trusted", async || {
            Ok(browser.get(format!("https://{address}:{port}")).send().await?)
        })
        .await?;
    }
    Ok(())
}

async fn folders_are_not_confused(lab: &Lab, pc: &Machine) -> Result<()> {
    let refuses = async |words: String, why: &str| {
        let said = pc.give(&words).await?;
        ensure!(said.contains(why) && said.ends_with("exit 1"), "{words}: {said}");
        Ok(())
    };
    let (real, other) = (pc.data.display(), lab.folder.path().join("other"));
    for command in [
        "",
        "up",
        "wipe coordinator-1",
        "kill node",
        "start node",
        "console",
        "status",
        "wan cut all",
    ] {
        refuses(format!("--data {real} {command}"), "holds a real installation").await?;
    }
    refuses(format!("serve --data {real}"), "(process ").await?;
    let serve = format!("serve --data {}", other.display());
    refuses(
        format!("{serve} --address 192.168.1.99"),
        "This PC has 192.168.1.20.",
    )
    .await?;
    refuses(
        format!("{serve} --port 443"),
        "another program uses TCP 192.168.1.20:443",
    )
    .await?;
    fs::create_dir(other.join("coordinator-1"))?;
    refuses(serve, "holds the demonstration").await
}

async fn a_new_pc_takes_the_backup(lab: &Lab, mut lost: Machine) -> Result<Machine> {
    let (old, backup) = (
        lost.data.display().to_string(),
        lab.folder.path().join("college.backup"),
    );
    let backup = backup.display();
    lost.says(
        &format!("as-coordinator backup {backup} --data {old}/coordinator"),
        &["Keep the key in a safe", "exit 0"],
    )
    .await?;
    cut_power(&mut lost).await?;
    lost.says(
        &format!("--data {old} ctl status"),
        &["it does not run; start it with"],
    )
    .await?;
    let mut pc = lab.in_office("new", "lab", "192.168.1.40/24").await?;
    fs::write(format!("{old}/wrong.key"), "0".repeat(64))?;
    let restore = format!("--restore {backup} --cluster-key {old}");
    pc.says(
        &format!("serve --data {} {restore}/wrong.key", pc.data.display()),
        &["exit 1"],
    )
    .await?;
    let swapped = format!(
        "serve --data {} --restore {old}/cluster.key --cluster-key {backup}",
        pc.data.display()
    );
    pc.says(&swapped, &["the two files are swapped", "exit 1"])
        .await?;
    let said = serve(&mut pc, &format!("{restore}/cluster.key")).await?;
    ensure!(
        said.contains("Modern runs") && said.contains("from 192.168.1.31 to 192.168.1.40"),
        "{said}"
    );
    let nodes = ctl(&pc, "node list").await?;
    ensure!(nodes[0]["name"] == "pc-1" && nodes[1].is_null(), "{nodes}");
    Ok(pc)
}

/// Readiness asks a pair for the drill that one PC is spared, and each PC has its answers on both disks.
async fn they_are_a_pair(pc: &Machine, second: &Machine) -> Result<()> {
    let data = pc.data.display();
    pc.says(
        &format!("as-node status --json --data {data}/node"),
        &[r#""durability":"district""#],
    )
    .await?;
    pc.says(
        &format!("--data {data} ctl readiness"),
        &["0 of 1", "no drill was held"],
    )
    .await?;
    second
        .says("as-node status --json", &[r#""durability":"district""#])
        .await?;
    Ok(())
}

/// The second PC gets the address that the first one once had.
async fn it_grows(lab: &Lab, pc: &Machine, browser: &reqwest::Client) -> Result<()> {
    let token = async |words| {
        anyhow::Ok(
            ctl(pc, words).await?["invitation"]
                .as_str()
                .context("a token")?
                .to_owned(),
        )
    };
    let alone = pc
        .says(&format!("--data {} ctl readiness", pc.data.display()), &[" of 1"])
        .await?;
    ensure!(!alone.contains("drill"), "{alone}");
    let mut second = lab.in_office("second", "lab", "192.168.1.20/24").await?;
    lab.sh("ip neighbour flush dev lab").await?;
    let join = format!(
        "as-node join --token {} --main-server 192.168.1.40:7400 --https-address 0.0.0.0:443 --public-url",
        token("node invite pc-2 --district Campus").await?
    );
    for link in ["192.168.1.20", "192.168.1.40"] {
        let claim = format!("{join} https://192.168.1.40 --advertise-link-address {link}:7411");
        second.says(&claim, &["belongs to", "exit 1"]).await?;
    }
    second
        .says(&format!("{join} https://192.168.1.20"), &["exit 0"])
        .await?;
    second.start("as-node").await?;
    they_are_a_pair(pc, &second).await?;
    until("the second PC is trusted", async || {
        get(browser, "https://192.168.1.20").await
    })
    .await?;

    let mut third = lab.in_office("third", "lab", "192.168.1.50/24").await?;
    let join = format!(
        "as-coordinator join --token {} --main-server 192.168.1.40:7400 --link-address 192.168.1.50:7400 --ops-address 192.168.1.50:7500 \
         --cluster-key {}/cluster.key",
        token("coordinator invite").await?,
        pc.data.display()
    );
    third.says(&join, &["exit 0"]).await?;
    third.start("as-coordinator").await?;
    until("a further coordinator votes", async || {
        let listed = ctl(pc, "coordinator list").await?;
        ensure!(listed[1]["voter"] == true, "{listed}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn one_pc_loses_no_answer_to_a_power_cut_and_a_new_address_and_then_grows() -> Result<()> {
    let Some(lab) =
        Lab::around("offices::serve::one_pc_loses_no_answer_to_a_power_cut_and_a_new_address_and_then_grows")
            .await?
    else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    let said = serve(&mut pc, "--name Modern").await?;
    println!("{said}");
    ensure!(
        said.contains("https://192.168.1.20:7501/first?code=")
            && said.contains("Candidates type:  192.168.1.20\n")
    );
    let browser = plain_http_leads_to_https(&pc).await?;
    folders_are_not_confused(&lab, &pc).await?;
    signal_child(&pc, "node", Signal::KILL)?;
    printed(&pc, "The exam server has ended").await?;
    reaches(&browser, "192.168.1.20").await?;

    let class = Class::prepare(&pc, browser.clone()).await?;
    let interrupted = class.sit_until_the_power_fails(&mut pc, "192.168.1.20").await?;
    pc.renumber("lab", "192.168.1.31/24").await?;
    let said = serve(&mut pc, "--name Modern").await?;
    ensure!(
        said.contains("THE ADDRESS HAS CHANGED from 192.168.1.20 to 192.168.1.31"),
        "{said}"
    );
    reaches(&browser, "192.168.1.31").await?;
    until("the exams are unlocked", async || {
        ensure!(fs::read_to_string(pc.data.join("node.log"))?.contains("unlocked for the new address"));
        Ok(())
    })
    .await?;
    let memories = class.finish(interrupted, "192.168.1.31").await?;
    let close = format!("exam close unit --out {}/closing", lab.folder.path().display());
    until("the exam is closed", async || ctl(&pc, &close).await).await?;
    let judged = async |pc: &Machine| {
        let counts = oracle::judge(
            &Cluster::served_in(&pc.data),
            &class.exam,
            &memories,
            class.sitting,
        )
        .await?;
        println!("{}: {counts}", pc.name);
        ensure!(counts.acknowledged == CANDIDATES as usize * QUESTIONS);
        Ok(())
    };
    judged(&pc).await?;

    let pc = a_new_pc_takes_the_backup(&lab, pc).await?;
    judged(&pc).await?;
    reaches(&browser, "192.168.1.40").await?;
    it_grows(&lab, &pc, &browser).await
}
