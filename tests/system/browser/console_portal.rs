//! The board's side of the portal in a real browser: `tests/browser/console/portal.mjs` acts for the officers, the expert and a few
//! candidates. A second exam has had its objections before: a few pages of them, or in the long form as many as a real test had.

use std::{fmt::Write, path::Path};

use anyhow::Result;
use exams::portal::Ground;
use futures::{StreamExt, TryStreamExt, stream};
use protocol::ids::ItemNo;
use tests::{
    cluster::Cluster,
    crowd::{self, SignIn},
    portal::{
        Portal,
        sample::{self, Sample},
    },
};

/// All object to question 1, which takes two pages.
const CANDIDATES: u32 = 120;
const AT_ONCE: usize = 8;

#[tokio::test(flavor = "multi_thread")]
async fn browser_takes_objections_from_the_console_to_a_correction() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    Sample::closed(&cluster).await?;
    let portal = Portal::of(&cluster).await?;
    let objections = many_object(&cluster, &portal).await?.to_string();
    sample::publish(&cluster, "tet", "provisional").await?;
    let (codes, silent) = (
        cluster.path("tet-codes.csv"),
        format!("http://{}", portal.spare_address()),
    );
    let settings = [
        ("PARIKSHA_PORTAL", Path::new(&portal.url)),
        ("PARIKSHA_SILENT_PORTAL", Path::new(&silent)),
        ("PARIKSHA_CODES", &codes),
        ("PARIKSHA_OBJECTIONS", Path::new(&objections)),
    ];
    super::console::run_in(&cluster, "portal.mjs", &settings).await
}

/// Runs the exam `large`, whose paper is `2v1`. Gives the number of its objections: 27,000 and more in the long form.
async fn many_object(cluster: &Cluster, portal: &Portal) -> Result<usize> {
    let questions: u16 = if fixtures::is_full() { 300 } else { 4 };
    let (mut applicants, mut paper) = (
        String::from("number,name,district,medium\n"),
        String::from("key,stem,a,b,c\n"),
    );
    for (number, medium) in
        (1001..=1000 + CANDIDATES).zip(["mr", "ur", "mr", "en", "hi", "mr", "kn"].iter().cycle())
    {
        writeln!(applicants, "{number},Teacher {number},pune,{medium}")?;
    }
    for item in 1..=questions {
        writeln!(paper, "A,Which way does river {item} flow?,North,East,South")?;
    }
    let sign_ins = sample::register(cluster, "large", "Large test", &applicants).await?;
    let paper = crowd::import_paper(cluster, "large.csv", &paper).await?;
    let sitting = sample::open(cluster, "large", &paper, &sign_ins).await?;
    let sit = async |one: &SignIn| {
        let choices = [2, 3, 5, 7].map(|step| (one.candidate.0 / step % 3 + 1) as u8);
        sample::sit(cluster, one, sitting, &choices).await
    };
    stream::iter(&sign_ins)
        .map(sit)
        .buffer_unordered(AT_ONCE)
        .try_collect::<()>()
        .await?;
    sample::close(cluster, "large").await?;
    sample::publish(cluster, "large", "provisional").await?;
    sample::show(cluster, "large", 1, "--objections-until +2h").await?;

    // The later a question, the fewer object to it.
    let all = (1..=questions).flat_map(|item| {
        let count = sign_ins.len() - sign_ins.len() * usize::from(item - 1) / usize::from(2 * questions);
        sign_ins[..count].iter().map(move |one| (one, item))
    });
    let object = async |(one, item): (&SignIn, u16)| {
        let mut objection = sample::objection("The textbook for class nine says otherwise.", 2);
        objection.ground =
            [Ground::WrongKey, Ground::WrongKey, Ground::Unclear][one.candidate.0 as usize % 3];
        portal
            .visitor(one)
            .object("large", 1, ItemNo(item), &objection)
            .await
            .map(drop)
    };
    stream::iter(all.clone())
        .map(object)
        .buffer_unordered(AT_ONCE)
        .try_collect::<()>()
        .await?;
    sample::in_step(cluster).await?;
    Ok(all.count())
}
