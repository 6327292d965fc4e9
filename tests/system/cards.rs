//! Admit cards from a real centre: the codes that an import made, the sitting and the nodes' addresses, as PDF.

use std::{fs, os::unix::fs::PermissionsExt, path::Path, process::Command};

use anyhow::Context;
use serde_json::{Value, json};
use tests::{binary, cluster::Cluster, crowd, exam::Exam};

const APPLICANTS: &str = "number,name,roll,district,disability,venue,seat\n\
    27001,ज्ञानेश्वरी कुलकर्णी,R-1,pune,yes,जिल्हा परिषद शाळा,1\n\
    27002,Asha Patil,R-2,mumbai,no,Municipal School 4,1\n\
    27003,श्रीकृष्ण गोऱ्हे,R-3,nashik,no,Municipal School 5,1\n";
const VENUES: &str = "district,venue,seats,accessible\n\
    pune,जिल्हा परिषद शाळा,10,yes\nmumbai,Municipal School 4,10,no\nnashik,Municipal School 5,10,no\n";

/// A black PNG.
const ONE_PIXEL: &[u8] = b"\x89PNG\x0d\x0a\x1a\x0a\0\0\0\x0dIHDR\0\0\0\x01\0\0\0\x01\x08\0\0\0\0\x3a\x7e\x9bU\0\0\0\x0aIDATx\x9cc\x60\0\0\0\x02\0\x01H\xaf\xa4q\0\0\0\0IEND\xaeB\x60\x82";

#[tokio::test(flavor = "multi_thread")]
async fn cards_are_made_from_the_codes_of_an_import() -> anyhow::Result<()> {
    binary::pariksha_cards();
    let cluster = Cluster::builder()
        .districts(&["mumbai", "pune", "nashik"])
        .start()
        .await?;
    cluster.file("venues.csv", VENUES)?;
    ctl(&cluster, "venue import @venues.csv").await?;
    let sign_ins = crowd::register(&cluster, crowd::EXAM, APPLICANTS).await?;
    let sitting = crowd::open_sitting(&cluster, &Exam::made(3), "60m")
        .await?
        .to_string();
    let text = |name: &str| cluster.path(name).to_string_lossy().into_owned();
    let (codes, out) = (text("tet-codes.csv"), text("cards.pdf"));
    let cards = |codes: &str| {
        let arguments = ["candidate", "cards", "--language", "mr", "--sitting", &sitting];
        let files = ["--codes", codes, "--out", &out];
        [&arguments[..], &files[..]].concat().join("\n")
    };
    // The list that was imported has no codes: nobody can have a card, and nothing is written.
    let refused = cards(&text("tet-applicants.csv"));
    let refused = cluster.ctl_output(&refused.lines().collect::<Vec<_>>()).await?;
    assert_eq!(refused.status.code(), Some(5));
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(said.contains("has no access code in this file"), "{said}");
    assert!(!cluster.path("cards.pdf").exists());

    let wanted = cards(&codes);
    let made = cluster.ctl(&wanted.lines().collect::<Vec<_>>()).await?;
    assert_eq!(made["cards"], 3);
    assert_eq!(made["files"][0], out.as_str());
    let mode = fs::metadata(&out)?.permissions().mode();
    assert_eq!(mode & 0o777, 0o600, "cards hold access codes");

    let Ok(read) = Command::new("pdftotext").args(["-layout", &out, "-"]).output() else {
        eprintln!("the cards were not read: pdftotext (poppler-utils) is not installed");
        return Ok(());
    };
    let dense = |text: &str| text.split_whitespace().collect::<String>();
    let pages = String::from_utf8(read.stdout)?;
    let pages: Vec<String> = pages
        .split('\u{c}')
        .map(dense)
        .filter(|page| !page.is_empty())
        .collect();
    assert_eq!(pages.len(), 3);
    for sign_in in &sign_ins {
        let line = APPLICANTS
            .lines()
            .find(|line| line.starts_with(&sign_in.candidate.to_string()));
        let fields: Vec<&str> = line
            .context("everybody of the list signs in")?
            .split(',')
            .collect();
        let page = pages.iter().find(|page| page.contains(&dense(fields[1])));
        let page = page.with_context(|| format!("no card for {}", fields[1]))?;
        let minutes = if fields[4] == "yes" { "80" } else { "60" };
        for wanted in [&sign_in.code, fields[5], minutes, &format!("/#c={}", fields[0])] {
            assert!(page.contains(&dense(wanted)), "{wanted} is not on {page}");
        }
    }
    Ok(())
}

/// Runs `parikshactl` with words that have no blanks. One that begins with `@` is a file in the cluster's folder.
async fn ctl(cluster: &Cluster, line: &str) -> anyhow::Result<Value> {
    let path = |name| cluster.path(name).to_string_lossy().into_owned();
    let words: Vec<_> = line
        .split(' ')
        .map(|word| word.strip_prefix('@').map_or_else(|| word.to_owned(), path))
        .collect();
    cluster
        .ctl(&words.iter().map(String::as_str).collect::<Vec<_>>())
        .await
}

/// Fails unless the PDF says all of that. Without `pdftotext`, it need only exist.
fn says(pdf: &Path, wanted: &[&str]) -> anyhow::Result<()> {
    anyhow::ensure!(pdf.is_file(), "{} is missing", pdf.display());
    let Ok(read) = Command::new("pdftotext").arg("-raw").arg(pdf).arg("-").output() else {
        return Ok(());
    };
    let dense = |text: &str| text.split_whitespace().collect::<String>();
    let text = dense(&String::from_utf8(read.stdout)?);
    for wanted in wanted {
        anyhow::ensure!(text.contains(&dense(wanted)), "{wanted} is not in {text}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_card_has_todays_name_and_only_a_code_that_works() -> anyhow::Result<()> {
    binary::pariksha_cards();
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    let list = "number,name,district\n1,Asha,pune\n2,Ravi,pune\n";
    crowd::register(&cluster, crowd::EXAM, list).await?;
    let sitting = crowd::open_sitting(&cluster, &Exam::made(3), "60m").await?;
    cluster.file("name.csv", "number,name\n1,Usha\n")?;
    cluster.file("lost.csv", "number\n2\n")?;
    ctl(&cluster, "candidate import @name.csv --exam tet").await?;
    ctl(
        &cluster,
        "candidate import @lost.csv --exam tet --replace-codes --codes @new.csv",
    )
    .await?;

    let made = ctl(
        &cluster,
        &format!("candidate cards @tet-codes.csv --sitting {sitting} --out @old.pdf"),
    )
    .await?;
    assert_eq!((&made["cards"], &made["replaced_code"]), (&json!(1), &json!([2])));
    says(&cluster.path("old.pdf"), &["Usha"])?;
    let made = ctl(
        &cluster,
        &format!("candidate cards @new.csv --sitting {sitting} --out @new.pdf"),
    )
    .await?;
    assert_eq!(
        (&made["without_code"], &made["without_seat"]),
        (&json!([1]), &json!(1))
    );
    ctl(
        &cluster,
        &format!("candidate cards @new.csv @tet-codes.csv --sitting {sitting} --each --out @each"),
    )
    .await?;
    let new = fs::read_to_string(cluster.path("new.csv"))?;
    let code = new
        .split([',', '\n', '\r'])
        .find(|cell| cell.matches('-').count() == 3)
        .context("the file has a code")?;
    says(&cluster.path("each/2.pdf"), &["Ravi", code])
}

/// Two exams of one day with their seats. Asha is in both, Ravi in the first and Ila in the second.
async fn two_exams() -> anyhow::Result<Cluster> {
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    cluster.file(
        "venues.csv",
        "district,venue,address,hall,seats,accessible\npune,Modern School,12 Station Road,Lab,20,yes\n",
    )?;
    cluster.file(
        "tet-1.csv",
        "Application No,name,district,medium\nA/1,Asha,pune,Urdu\nA/2,Ravi,pune,Marathi\n",
    )?;
    cluster.file(
        "tet-2.csv",
        "Application No,name,district,medium\nA/1,Asha,pune,Urdu\nA/3,Ila,pune,Marathi\n",
    )?;
    ctl(&cluster, "venue import @venues.csv").await?;
    let day = jiff::ZonedDateTime::now().date() + jiff::Span::new().days(9);
    for (exam, opens, closes) in [("tet-1", "10:30", "13:00"), ("tet-2", "14:30", "17:00")] {
        let paper = crowd::import_paper(&cluster, "paper.csv", &Exam::made(3).csv).await?;
        ctl(&cluster, &format!("exam create {exam} --title Title-{exam}")).await?;
        ctl(
            &cluster,
            &format!("candidate import @{exam}.csv --exam {exam} --codes @codes-{exam}.csv"),
        )
        .await?;
        let times =
            format!("--opens {day}T{opens}:00+05:30 --closes {day}T{closes}:00+05:30 --duration 150m");
        ctl(
            &cluster,
            &format!("sitting create --exam {exam} --paper {paper} --title Shift {times}"),
        )
        .await?;
        ctl(&cluster, &format!("exam allot {exam} --seed 7")).await?;
    }
    Ok(cluster)
}

#[tokio::test(flavor = "multi_thread")]
async fn somebody_in_two_exams_has_one_card_and_a_change_outdates_it() -> anyhow::Result<()> {
    binary::pariksha_cards();
    let cluster = two_exams().await?;
    let cards = async |more: &str| {
        ctl(
            &cluster,
            &format!("candidate cards @codes-tet-1.csv --exam tet-1 --exam tet-2 {more}"),
        )
        .await
    };

    let made = cards("--out @print").await?;
    assert_eq!(
        (&made["cards"], made["without_code"].as_array().map(Vec::len)),
        (&json!(2), Some(1))
    );
    says(&cluster.path("print/pune/Modern-School.pdf"), &["Asha", "Ravi"])?;
    assert_eq!(
        cards("@codes-tet-2.csv --outdated --each --out @rest").await?["cards"],
        1
    );
    says(&cluster.path("rest/A_3.pdf"), &["Ila"])?;
    assert_eq!(
        cards("@codes-tet-2.csv --outdated --each --out @none").await?["cards"],
        0
    );
    assert!(!cluster.path("none").exists());

    cluster.file("name.csv", "Application No,name\nA/1,Usha\n")?;
    ctl(&cluster, "candidate import @name.csv --exam tet-1").await?;
    assert_eq!(
        cards("@codes-tet-2.csv --outdated --each --out @again").await?["cards"],
        1
    );
    let wanted = [
        "Usha",
        "A/1",
        "Title-tet-1",
        "Title-tet-2",
        "09:30",
        "still ends at 17:00",
        "12 Station Road",
        "Urdu",
    ];
    says(&cluster.path("again/A_1.pdf"), &wanted)?;
    cards_have_photos_and_the_boards_details(&cluster).await
}

async fn cards_have_photos_and_the_boards_details(cluster: &Cluster) -> anyhow::Result<()> {
    ctl(
        cluster,
        "board set --name Council --telephone 1950 --email help@council.example --privacy-en Confidential",
    )
    .await?;
    ctl(cluster, "portal invite https://results.council.example --offline").await?;
    fs::create_dir(cluster.path("photos"))?;
    fs::write(cluster.path("photos/a_1.PNG"), ONE_PIXEL)?;
    fs::write(cluster.path("photos/A_2.jpg"), "no picture")?;
    let made = ctl(cluster, "candidate cards @codes-tet-1.csv --exam tet-1 --exam tet-2 @codes-tet-2.csv --photos @photos --each --out @faces").await?;
    assert_eq!(
        (&made["cards"], made["without_photo"].as_array().map(Vec::len)),
        (&json!(3), Some(2))
    );
    assert!(String::from_utf8_lossy(&fs::read(cluster.path("faces/A_1.pdf"))?).contains("/DCTDecode"));
    let wanted = [
        "Council",
        "1950",
        "help@council.example",
        "Confidential",
        "only key",
        "https://results.council.example/mock",
        "Paste your photo",
    ];
    says(&cluster.path("faces/A_2.pdf"), &wanted)
}
