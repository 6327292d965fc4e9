//! Candidates whom a revised result fails read why, and then read the orders that follow.

use std::fmt::Write as _;

use anyhow::Result;
use tests::{
    cluster::Cluster,
    crowd::{self, SignIn},
    portal::{
        Portal,
        sample::{self, ctl},
    },
};

use super::Script;

/// Candidates 1 and 2 sit another paper in Nashik, and their 7 marks are equated to 6. Candidates 3 and 4 pass with the 5 marks of the
/// category SC. The rest lose a mark when question 3 of the base paper is corrected, and the board normalises anew.
const PEOPLE: [(&str, &str, &str, &[u8]); 7] = [
    ("आशा काळे", "mr", "nashik,Open", &[1, 2, 2, 3, 2, 1, 3]),
    ("عائشہ شیخ", "ur", "nashik,Open", &[1, 2, 2, 3, 2, 1, 3]),
    ("रवी मोरे", "mr", "pune,SC", &[1, 2, 0, 3, 2, 1]),
    ("عمران خان", "ur", "pune,SC", &[1, 2, 0, 3, 2, 1]),
    ("Om Patil", "en", "pune,Open", &[1, 2, 2, 3, 2, 1]),
    ("Ila Joshi", "en", "pune,Open", &[1, 2, 2, 3, 2, 1, 3]),
    ("Uma Rane", "en", "pune,Open", &[1, 2, 2, 3, 2, 1, 3]),
];

const RULES: &str = "pass = '60%'\nrounding = 'exact'\ncategories = ['Open']\npapers = { 1v1 = 'base', 2v1 = 'equate' }\n\
                     [[relaxed]]\ncategories = ['SC']\ndisability = true\npass = '50%'";

#[tokio::test(flavor = "multi_thread")]
async fn browser_portal_says_what_has_changed_and_why() -> Result<()> {
    if !crate::browser::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::builder().districts(&["pune", "nashik"]).start().await?;
    let (sign_ins, portal) = (sit_two_papers(&cluster).await?, Portal::of(&cluster).await?);
    let people = PEOPLE.map(|(name, medium, ..)| (name, medium));
    let script = Script::new("portal/changes.mjs", &portal, &sign_ins, &people);
    let publish = async |commands: &[&str], stage: &str| {
        for line in commands {
            ctl(&cluster, line).await?;
        }
        let number = sample::publish(&cluster, "tet", stage).await?;
        sample::show(&cluster, "tet", number, "").await
    };
    cluster.file("rules.toml", RULES)?;
    cluster.file(
        "anew.toml",
        format!("normalise_anew_after = 2\nkeep_keys = ['2v1:3-602ebe']\n{RULES}"),
    )?;
    cluster.file("key.csv", "item,key\n3,A\n")?;
    cluster.file("open.csv", "number,category\n3,Open\n4,Open\n")?;

    ctl(
        &cluster,
        "board set --name Council --telephone 020-5550-0100 --email help@example.org",
    )
    .await?;
    publish(
        &[
            "exam rules tet @rules.toml",
            "exam withhold tet 3 --reason Documents",
        ],
        "provisional",
    )
    .await?;
    script.step("withheld").await?;

    publish(&["exam reinstate tet 3 --reason Received"], "final").await?;
    let revisions = [
        "exam rules tet @anew.toml",
        "paper key correct 1v1 @key.csv --yes",
        "exam exception add tet --file @open.csv --reason Scrutiny",
    ];
    publish(&revisions, "correction --note Objections").await?;
    script.step("revised").await?;

    let orders = [
        "exam award tet 1 2 --marks 2 --reason Petition",
        "exam revoke tet 1 --reason Appeal",
        "exam award tet 1 2 --marks 1 --reason Judgment",
        "exam annul tet 4 7 --sitting 1 --reason Leak",
    ];
    publish(&orders, "correction --note Orders").await?;
    script.step("orders").await
}

/// Runs the exam up to its closing.
async fn sit_two_papers(cluster: &Cluster) -> Result<Vec<SignIn>> {
    let mut applicants = String::from("number,name,medium,district,category\n");
    for ((name, medium, rest, _), number) in PEOPLE.iter().zip(1..) {
        writeln!(applicants, "{number},{name},{medium},{rest}")?;
    }
    let mut sign_ins = sample::register(cluster, "tet", "Teacher Eligibility Test", &applicants).await?;
    for (district, places) in [("pune", 2..7), ("nashik", 0..2)] {
        let questions = sample::PAPER.replace('?', &format!(" ({district})?"));
        let paper = crowd::import_paper(cluster, "paper.csv", &questions).await?;
        let own = &mut sign_ins[places.clone()];
        for one in &mut *own {
            one.district = district.into();
        }
        let plan = format!(
            "--paper {paper} --title {district} --districts {district} --opens now --closes +3h --duration 60m"
        );
        let mut made = ctl(cluster, &format!("sitting create --exam tet {plan}")).await?;
        let sitting = serde_json::from_value(made["id"].take())?;
        ctl(cluster, &format!("paper release {paper}")).await?;
        crowd::wait_until_startable(cluster, own, sitting).await?;
        for (sign_in, (.., choices)) in own.iter().zip(&PEOPLE[places]) {
            sample::sit(cluster, sign_in, sitting, choices).await?;
        }
    }
    sample::close(cluster, "tet").await?;
    Ok(sign_ins)
}
