//! Every link of the console leads to a page, and only the form of a class test speaks of batches.

use std::{collections::BTreeSet, fs};

use anyhow::{Context, Result, ensure};
use reqwest::{Method, header};
use serde_json::Value;
use tests::cluster::Cluster;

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
}

#[tokio::test(flavor = "multi_thread")]
async fn every_link_leads_to_a_page() -> Result<()> {
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    let console = Console::of(&cluster).await?;
    let form = console.send(Method::GET, "/sittings/new").await?;
    assert!(form.contains("Create an exam first"), "{form}");
    console.send(Method::POST, "/exams?name=tet&title=TET").await?;
    let mut waiting = Vec::from(["/sittings", "/sittings/new", "/candidates?q=asha"].map(str::to_owned));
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
        // In the fields for a class test, a batch is a part of the class.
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
    Ok(())
}
