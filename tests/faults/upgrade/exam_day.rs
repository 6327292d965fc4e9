//! A release is upgraded, taken back and upgraded again during an exam, with a portal and a venue's nodes.
//!
//! It has closed two exams before: `past` has a final result, and candidates of `tet` object to its key all along.

use std::{collections::BTreeMap, fmt::Write as _, fs, path::Path, process::Stdio, sync::Arc};

use anyhow::{Context, Result, ensure};
use local::demo::plan::{NodePlan, Topology};
use portal::api::CertificateStatus;
use protocol::ids::ItemNo;
use results::Status;
use serde_json::{Value, json};
use tests::{
    binary::{Release, pariksha},
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    exam::Exam,
    oracle,
    portal::{
        Portal, Visitor,
        sample::{self, Sample, ctl},
    },
};
use tokio::process::Command;

use super::{Machines, refuses_a_paper_until_the_finish, restored_by, trial_marker};
use crate::campaign::{Campaign, seed};

/// A majority of the centre and one of the school's nodes always run.
const TURNS: [&[&str]; 5] = [
    &["coordinator-1"],
    &["coordinator-2"],
    &["coordinator-3"],
    &["school-1", "pune-1"],
    &["school-2"],
];

const CLOSED_EXAMS: [&str; 2] = ["tet", "past"];

/// The first number of those who sit at the school. Lower numbers sit at the district's node.
const SCHOOL_FIRST: u32 = 201;

/// The closed exams, and what the release has told their candidates.
struct Earlier {
    portal: Portal,
    tet: Sample,
    /// The only candidate of `past`.
    lata: Visitor,
    proof: String,
    certificate: (String, String),
    /// Candidate, slip, time and text of each objection that was acknowledged during the upgrade.
    objections: Vec<Value>,
}

#[tokio::test(flavor = "multi_thread")]
async fn rolling_upgrade_from_the_newest_release() -> Result<()> {
    Box::pin(upgrade_from(Release::Newest)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_6() -> Result<()> {
    Box::pin(upgrade_from(Release::Format6)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_5() -> Result<()> {
    Box::pin(upgrade_from(Release::Format5)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_4() -> Result<()> {
    Box::pin(upgrade_from(Release::Format4)).await
}

async fn upgrade_from(release: Release) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = release.unpack(folder.path())? else {
        return Ok(());
    };
    let cluster = Cluster::whole()
        .districts(&["pune"])
        .program(&released)
        .start()
        .await?;
    let mut earlier = Box::pin(Earlier::hold(&cluster)).await?;
    // The school takes ports that only the whole local system uses.
    let school = cluster.plan.clone().with(Topology::default()).venue_nodes();
    let mut campaign = plan_today(cluster, &school).await?;
    let mut machines = Machines::new(&campaign.cluster);
    machines.others.clone_from(&school);
    machines.change(&["school-1", "school-2"], &released).await?;
    for (node, one) in school.iter().zip(campaign.sign_ins.iter().rev()) {
        crowd::until_startable_at(&url(node), one, campaign.sitting).await?;
    }
    let sitting = campaign.sit_at(|one| addresses(&campaign.cluster, &school, one));
    Box::pin(roll(&campaign, &mut machines, &mut earlier, (release, &released))).await?;

    let _running = machines.running;
    campaign.cluster.program.clone_from(pariksha());
    let cluster = &campaign.cluster;
    campaign.answers_more(2).await?;
    let memories = campaign.finish(sitting).await?;
    until("the school has delivered", async || {
        oracle::heads_are_equal_at(cluster, &school, &oracle::central_logs(cluster).await?).await
    })
    .await?;
    sample::close(cluster, "today").await?;
    let objections = earlier.has_every_objection(cluster).await?;
    campaign
        .judge(&memories, 3 * TURNS.len(), &format!(", objections {objections}"))
        .await?;
    sample::publish(cluster, "today", "final").await?;
    ctl(cluster, "verify @today-1 --closing @today-closing").await?;
    sample::close(cluster, "between").await?;
    assert_eq!(oracle::results(cluster, "between", &[]).await?[0]["total"], "1");
    earlier.is_unchanged(cluster).await?;
    earlier.gets_its_final_result(cluster).await
}

/// The last coordinator stays on trial until the last round, so that all can go back. A portal cannot go back.
async fn roll(
    campaign: &Campaign,
    machines: &mut Machines<'_>,
    earlier: &mut Earlier,
    (release, released): (Release, &Path),
) -> Result<()> {
    // Format 4 cannot store a paper's languages, so there a new paper waits for the finish.
    let round_of_new_exam = if matches!(release, Release::Format4) { 2 } else { 0 };
    fs::write(trial_marker(&campaign.cluster), "")?;
    for (round, program) in (0..).zip([pariksha(), released, pariksha()]) {
        let cluster = &campaign.cluster.with_program(program);
        for (turn, names) in TURNS.into_iter().enumerate() {
            campaign.answers_more(1).await?;
            earlier.object(turn, ItemNo(4 + round)).await?;
            machines.change(names, program).await?;
            if (round, names) == (2, &["coordinator-3"]) {
                Box::pin(finishes_by_itself(cluster, released)).await?;
                Box::pin(older_machines_wait(cluster, released)).await?;
                earlier.portal.kill();
                earlier.portal.program.clone_from(pariksha());
                earlier.portal.start().await?;
            }
        }
        cluster.takes_commands().await?;
        if round == round_of_new_exam {
            Box::pin(hold_another_exam(cluster)).await?;
        } else if round == 0 {
            refuses_a_paper_until_the_finish(cluster).await?;
        } else {
            sample::in_step(cluster).await?;
        }
    }
    Ok(())
}

/// The upgrade waits for the end of the last trial and for nobody's command. The release restores the backup of its finish.
async fn finishes_by_itself(cluster: &Cluster, released: &Path) -> Result<()> {
    let shows = async |key: &str, expected: Value| {
        until(&format!("{key} is {expected}"), async || {
            let shown = ctl(cluster, "upgrade show").await?;
            ensure!(shown[key] == expected, "{shown}");
            Ok(())
        })
        .await
    };
    shows("waits_for", json!(["machine 3 is still trying this version"])).await?;
    fs::remove_file(trial_marker(cluster))?;
    shows("finished", json!(true)).await?;
    restored_by(released, cluster).await.map(drop)
}

/// The centre names the nodes and the portal that need the upgrade, and such a node refuses its bundle.
async fn older_machines_wait(cluster: &Cluster, released: &Path) -> Result<()> {
    for (command, words) in [
        ("readiness", "pune-1 needs the upgrade from"),
        ("portal status", "gets nothing until it has the main server's"),
    ] {
        until(words, async || {
            let said = cluster
                .ctl_output(&command.split(' ').collect::<Vec<_>>())
                .await?;
            ensure!(String::from_utf8_lossy(&said.stdout).contains(words), "{said:?}");
            Ok(())
        })
        .await?;
    }
    ctl(cluster, "district bundle pune --out @new.bundle").await?;
    let mut import = Command::new(released);
    import
        .args(["as-node", "feed", "import"])
        .arg(cluster.path("new.bundle"));
    let refused = import.arg("--data").arg(cluster.path("pune-1")).output().await?;
    ensure!(
        String::from_utf8_lossy(&refused.stderr).contains("has format version 2"),
        "{refused:?}"
    );
    Ok(())
}

/// The new version writes an exam, a paper, a release and a hand-in, all of which the old version must read next.
async fn hold_another_exam(cluster: &Cluster) -> Result<()> {
    let applicants = "number,name,district\n7,Gauri Naik,pune\n";
    let gauri = crowd::register(cluster, "between", applicants).await?;
    let paper = crowd::import_paper(cluster, "between.csv", "key,stem,a,b\nA,Is it new?,yes,no\n").await?;
    let sitting = sample::open(cluster, "between", &paper, &gauri).await?;
    sample::sit(cluster, &gauri[0], sitting, &[1]).await
}

/// Opens the exam `today` at two venues. The school's nodes have joined, and do not run yet.
async fn plan_today(cluster: Cluster, school: &[NodePlan]) -> Result<Campaign> {
    cluster.file(
        "halls.csv",
        "district,venue,hall,seats\npune,Town,Lab,9\npune,School,Lab,9\n",
    )?;
    ctl(&cluster, "venue import @halls.csv").await?;
    let mut list = String::from("number,name,district,venue,hall,seat\n");
    for (first, venue) in [(101, "Town"), (SCHOOL_FIRST, "School")] {
        for (number, seat) in (first..).zip(1..=8) {
            writeln!(list, "{number},Teacher {number},pune,{venue},Lab,{seat}")?;
        }
    }
    let mut sign_ins = sample::register(&cluster, "today", "Today", &list).await?;
    sign_ins.sort_by_key(|one| one.candidate);
    for node in school {
        join(&cluster, node).await?;
    }
    let (name, exam) = ("rolling_upgrade", Arc::new(Exam::made(120)));
    let paper = crowd::import_paper(&cluster, "today.csv", &exam.csv).await?;
    let sitting = sample::open(&cluster, "today", &paper, &sign_ins[..1]).await?;
    Ok(Campaign {
        name,
        cluster,
        exam,
        sitting,
        sign_ins,
        tally: Arc::default(),
        seed: seed(name),
    })
}

async fn join(cluster: &Cluster, node: &NodePlan) -> Result<()> {
    let invited = ctl(
        cluster,
        &format!("node invite {} --district pune --venue School", node.name),
    )
    .await?;
    let invitation = invited[0]["invitation"].as_str().context("no invitation")?;
    let addresses = [
        ("link", node.link),
        ("https", node.https),
        ("plain", node.plain),
        ("operator", node.operator),
    ];
    let coordinators = cluster.plan.coordinators();
    let joined = Command::new(&cluster.program)
        .args([
            "as-node",
            "join",
            "--token",
            invitation,
            "--public-url",
            &url(node),
            "--data",
        ])
        .arg(&node.data)
        .args(addresses.map(|(kind, address)| format!("--{kind}-address={address}")))
        .args(
            coordinators
                .iter()
                .map(|one| format!("--coordinator={}", one.link)),
        )
        .stdin(Stdio::null())
        .output()
        .await?;
    ensure!(joined.status.success(), "{joined:?}");
    Ok(())
}

fn url(node: &NodePlan) -> String {
    format!("http://localhost:{}", node.plain.port())
}

fn addresses(cluster: &Cluster, school: &[NodePlan], one: &SignIn) -> Vec<String> {
    if one.candidate.0 < SCHOOL_FIRST {
        return crowd::addresses(cluster, one);
    }
    let mut urls: Vec<_> = school.iter().map(url).collect();
    urls.rotate_left(one.candidate.0 as usize % school.len());
    urls
}

impl Earlier {
    async fn hold(cluster: &Cluster) -> Result<Self> {
        let mut portal = Portal::new("portal")?;
        portal.program.clone_from(&cluster.program);
        portal.join(cluster, &[]).await?;
        let tet = Sample::closed_without_board(cluster).await?;
        sample::publish(cluster, "tet", "provisional").await?;
        sample::show(cluster, "tet", 1, "--objections-until +1h").await?;
        tet.objects(&portal).await?;

        let past = sample::register(
            cluster,
            "past",
            "Past",
            "number,name,district\n6,Lata Shinde,pune\n",
        )
        .await?;
        let paper = crowd::import_paper(cluster, "past.csv", "key,stem,a,b\nA,Is it past?,yes,no\n").await?;
        let sitting = sample::open(cluster, "past", &paper, &past).await?;
        sample::sit(cluster, &past[0], sitting, &[1]).await?;
        sample::close(cluster, "past").await?;
        sample::publish(cluster, "past", "final").await?;
        sample::show(cluster, "past", 1, "").await?;
        for exam in CLOSED_EXAMS {
            ctl(cluster, &format!("exam results {exam} --out @{exam}-before.csv")).await?;
        }
        let lata = portal.visitor(&past[0]);
        let printed = lata.raw("/past/certificate").await?;
        Ok(Self {
            proof: lata.proof("past").await?,
            certificate: serde_json::from_value(json!([printed["number"], printed["check_code"]]))?,
            objections: Vec::new(),
            portal,
            tet,
            lata,
        })
    }

    async fn object(&mut self, place: usize, item: ItemNo) -> Result<()> {
        let one = &self.tet.sign_ins[place];
        let new = sample::objection(&format!("{} doubts question {item}", one.candidate), 1);
        let told = self.portal.visitor(one).object("tet", 1, item, &new).await?;
        self.objections
            .push(json!([one.candidate, told.slip, told.at, new.text]));
        Ok(())
    }

    /// The centre and the portal have each objection once, also the sample's three with their evidence. Gives their number.
    async fn has_every_objection(&self, cluster: &Cluster) -> Result<usize> {
        sample::in_step(cluster).await?;
        let listed = ctl(cluster, "objection list tet 1 --by-candidate").await?;
        let rows = listed["rows"].as_array().context("no rows")?;
        let collected = rows
            .iter()
            .map(|row| json!([row["candidate"], row["slip"], row["at"], row["text"]]));
        let mut shown = Vec::new();
        for one in &self.tet.sign_ins {
            let own = self.portal.visitor(one).exam("tet").await?.objections;
            shown.extend(
                own.iter()
                    .map(|told| json!([one.candidate, told.slip, told.at, told.text])),
            );
        }
        for held in [collected.collect(), shown] {
            let has_all = self.objections.iter().all(|told| held.contains(told));
            ensure!(has_all && held.len() == self.objections.len() + 3, "{held:?}");
        }
        let id = rows
            .iter()
            .find_map(|row| row["evidence"]["id"].as_str())
            .context("no evidence")?;
        ctl(
            cluster,
            &format!("objection evidence tet 1 {id} --out @evidence.pdf"),
        )
        .await?;
        ensure!(fs::read(cluster.path("evidence.pdf"))? == sample::EVIDENCE);
        Ok(rows.len())
    }

    async fn is_unchanged(&self, cluster: &Cluster) -> Result<()> {
        for exam in CLOSED_EXAMS {
            for command in [
                "exam results EXAM --out @EXAM-after.csv",
                "exam publications EXAM --publication 1 --out @EXAM-again",
                "exam verify @EXAM-closing",
                "verify @EXAM-1 --closing @EXAM-closing",
            ] {
                ctl(cluster, &command.replace("EXAM", exam)).await?;
            }
            let path = |name: &str| cluster.path(format!("{exam}-{name}"));
            let (before, after) = (
                fs::read_to_string(path("before.csv"))?,
                fs::read_to_string(path("after.csv"))?,
            );
            // A new version may add columns at the end.
            let is_kept = |(old, new): (&str, &str)| format!("{new},").starts_with(&format!("{old},"));
            ensure!(
                before.lines().count() == after.lines().count()
                    && before.lines().zip(after.lines()).all(is_kept),
                "{before}became\n{after}"
            );
            ensure!(
                files(&path("1"))? == files(&path("again"))?,
                "the auditor's set of {exam} differs"
            );
        }
        ensure!(self.lata.proof("past").await? == self.proof);
        let check = self
            .portal
            .check(&self.certificate.0, &self.certificate.1)
            .await?;
        ensure!(check.status == CertificateStatus::Stands, "{check:?}");
        Ok(())
    }

    /// The new version's publication continues the release's, and upholds an objection that the release took.
    async fn gets_its_final_result(&self, cluster: &Cluster) -> Result<()> {
        sample::uphold(cluster).await?;
        ctl(cluster, "exam award tet 4 --marks 1 --reason Petition").await?;
        sample::publish(cluster, "tet", "final").await?;
        sample::show(cluster, "tet", 2, "").await?;
        ctl(cluster, "verify @tet-2 --closing @tet-closing --previous @tet-1").await?;
        let exam = self.portal.visitor(&self.tet.sign_ins[0]).exam("tet").await?;
        ensure!(exam.result.map(|one| one.status) == Some(Status::Qualified));
        Ok(())
    }
}

/// The files of an auditor's set, by name.
fn files(set: &Path) -> Result<BTreeMap<std::ffi::OsString, Vec<u8>>> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(set)?.chain(fs::read_dir(set.join("sheets"))?) {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            all.insert(entry.file_name(), fs::read(entry.path())?);
        }
    }
    Ok(all)
}
