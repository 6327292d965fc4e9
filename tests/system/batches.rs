//! The console shows rosters and sittings by batch only in a cluster that has some, and there they work as they were released.

use std::{collections::BTreeSet, fs};

use anyhow::{Context, Result, ensure};
use reqwest::{Method, header};
use serde_json::Value;
use tests::{binary::Release, cluster::Cluster, crowd};

/// The console of the first coordinator, signed in with the operators' token.
struct Console {
    http: reqwest::Client,
    origin: String,
    cookie: String,
}

impl Console {
    async fn of(cluster: &Cluster) -> Result<Self> {
        let ops: Value = serde_json::from_slice(&fs::read(cluster.plan.data.join("ops.json"))?)?;
        let token = ops["token"].as_str().context("ops.json has no token")?;
        let http = reqwest::Client::builder().no_proxy().build()?;
        let origin = format!("http://{}", cluster.plan.coordinator(1).console);
        let request = http.post(format!("{origin}/sign-in/link?session={token}"));
        let reply = request.header("Pariksha-Console", "form").send().await?;
        let cookie = reply.headers()[header::SET_COOKIE].to_str()?.split(';').next();
        let cookie = cookie.unwrap_or_default().to_owned();
        Ok(Self { http, origin, cookie })
    }

    async fn send(&self, method: Method, address: &str) -> Result<String> {
        let mut request = self
            .http
            .request(method.clone(), format!("{}{address}", self.origin));
        if method == Method::POST {
            request = request.header("Pariksha-Console", "form");
        }
        let reply = request.header(header::COOKIE, &self.cookie).send().await?;
        let (status, text) = (reply.status(), reply.text().await?);
        ensure!(status.is_success(), "{address}: {status}: {text}");
        Ok(text)
    }

    async fn shows(&self, address: &str, words: &str) -> Result<()> {
        let html = self.send(Method::GET, address).await?;
        ensure!(html.contains(words), "{address} lacks {words}: {html}");
        Ok(())
    }
}

/// Each row of a table of results up to the digest of the answers, which is before the policy for late ones.
fn marks(csv: &str) -> Vec<Vec<&str>> {
    let rows = csv.lines().skip(1);
    rows.map(|row| row.split(',').take(11).collect()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_console_shows_and_scores_the_sittings_that_format_3_stored() -> Result<()> {
    let Some(archive) = Release::Format3.data()? else {
        return Ok(());
    };
    let cluster = Cluster::whole().released_data(&archive).start().await?;
    let console = Console::of(&cluster).await?;
    for (address, words) in [
        ("/today", r#"href="/batches""#),
        ("/results", r#"href="/results/1/arrived""#),
        ("/marking", r#"href="/marking/2""#),
        ("/sittings/1", r#"href="/batches" aria-current"#),
        ("/sittings/new", "Everybody on the roster"),
        ("/candidates/1019", "Take off the roster"),
        ("/candidates/cards", "Show the cards"),
        ("/marking/2/progress", "Your marks"),
        ("/results/1/arrived/content", "Next: score"),
        ("/results/1/score/content", "by version 2 of the key"),
        ("/results/1/analysis/content", "Distribution of marks"),
        ("/results/1/merit/content", "Teacher 1<"),
    ] {
        console.shows(address, words).await?;
    }
    for sitting in [1, 2] {
        // The release stored no scores under this policy, so these are computed now. It has no late answers.
        console
            .send(Method::POST, &format!("/results/{sitting}/scores?late=on"))
            .await?;
        let address = format!("/results/{sitting}/files/results?format=csv");
        let now = console.send(Method::GET, &address).await?;
        let then =
            fs::read_to_string(archive.with_file_name(format!("expected/sitting-{sitting}/results.csv")))?;
        assert!(now.contains("count-late"), "{now}");
        assert_eq!(marks(&now), marks(&then));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_speaks_of_batches_until_there_is_a_roster() -> Result<()> {
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    let console = Console::of(&cluster).await?;
    console.shows("/sittings/new", "Create an exam first").await?;
    console.send(Method::POST, "/exams?name=tet&title=TET").await?;
    let older = "/sittings /sittings/new /marking /results /objections /candidates/cards /candidates?q=asha";
    let mut waiting: Vec<_> = older.split(' ').map(str::to_owned).collect();
    // The operators' token has no account.
    let mut seen = BTreeSet::from(["/me".to_owned()]);
    while let Some(address) = waiting.pop() {
        if !seen.insert(address.clone()) {
            continue;
        }
        let mut html = console.send(Method::GET, &address).await?;
        if !html.starts_with("<!doctype") {
            continue;
        }
        // In the fields for a class test, a batch is a part of the class and needs no roster.
        if let Some((from, to)) = html.find("contents now").zip(html.find("contents later")) {
            html.replace_range(from..to, &html[from..to].to_lowercase().replace("batch", ""));
        }
        for word in ["batch", "roster", "/candidates/cards"] {
            assert!(
                !html.to_lowercase().contains(word),
                "{address} has {word}: {html}"
            );
        }
        let links = html.split(r#"href=""#).filter_map(|rest| rest.split('"').next());
        waiting.extend(links.filter(|link| link.starts_with('/')).map(str::to_owned));
    }
    for address in ["/exams/tet", "/portal", "/people", "/papers"] {
        assert!(seen.contains(address), "no link leads to {address}");
    }
    crowd::by_batch::enrol(&cluster, 1).await?;
    console.shows("/today", r#"href="/batches""#).await?;
    console.shows("/batches", "Import a roster").await
}
