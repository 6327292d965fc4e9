//! What a link for one test opens at real exam servers, and where no link may appear.

use anyhow::{Context, Result, ensure};
use node::feed::Feed;
use protocol::sign_in_link::{Sealed, TestLink};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    portal::Portal,
};

use crate::staff::Person;

/// Makes every program log all that it can.
pub(super) const VERBOSE: &[(&str, &str)] = &[
    ("PARIKSHA_COORDINATOR_LOG__FILTER", "trace"),
    ("PARIKSHA_NODE_LOG__FILTER", "trace"),
    ("PARIKSHA_PORTAL_LOG__FILTER", "trace"),
];

/// `teacher` has two tests in Mumbai, and the link is for `test-mumbai`. Returns the link's secret.
pub(super) async fn open_one_test_and_nothing_else(
    cluster: &Cluster,
    portal: &Portal,
    trainer: &Person<'_>,
    teacher: &SignIn,
) -> Result<String> {
    let made = trainer
        .ctl(&format!("test link test-mumbai --number {}", teacher.candidate))
        .await?;
    let link = made["link"].as_str().context("a link")?;
    let (page, fragment) = link.split_once('#').context("a fragment")?;
    ensure!(page == format!("{}/go", portal.url), "{page}");
    let secret = fragment
        .split('&')
        .find_map(|field| field.strip_prefix("t="))
        .context("t")?;

    let http = crowd::patient_http("")?;
    let url_of = |district| format!("http://localhost:{}", cluster.nodes_of(district)[0].plain.port());
    let (mumbai, pune) = (url_of("mumbai"), url_of("pune"));
    let post = async |url: &str, path: &str, token: &str, body: Value| -> Result<Value> {
        let request = http.post(format!("{url}/api/v1/{path}")).bearer_auth(token);
        let reply = request.body(body.to_string()).send().await?;
        Ok(serde_json::from_slice(&reply.bytes().await?)?)
    };
    let follow = async |url: &str, text: &str| post(url, "sign-in", "", json!({ "link": text })).await;
    let is_refused = |reply: &Value, slug: &str| reply["type"] == format!("urn:pariksha:problem:{slug}");

    // A messenger fetches the link for its preview.
    for previewed in [link.to_owned(), format!("{mumbai}/#{fragment}")] {
        http.get(previewed).send().await?.error_for_status()?;
    }
    let reply = follow(&mumbai, secret).await?;
    let sittings = reply["sittings"].as_array().with_context(|| reply.to_string())?;
    ensure!(sittings.len() == 1 && sittings[0]["state"] == "open", "{reply}");

    let slip = json!({ "candidate": teacher.candidate, "access_code": teacher.code });
    let other = until("her slip opens her other test", async || {
        let by_slip = post(&mumbai, "sign-in", "", slip.clone()).await?;
        let mut all = by_slip["sittings"].as_array().into_iter().flatten();
        all.find(|one| one["id"] != sittings[0]["id"])
            .cloned()
            .context("it has not arrived")
    })
    .await?;
    let token = reply["token"].as_str().context("a token")?;
    let started = post(
        &mumbai,
        &format!("sittings/{}/start", other["id"]),
        token,
        json!({}),
    )
    .await?;
    ensure!(is_refused(&started, "no-such-sitting"), "another test: {started}");

    let elsewhere = follow(&pune, secret).await?;
    ensure!(
        is_refused(&elsewhere, "link-refused"),
        "another district: {elsewhere}"
    );
    let late = follow(&mumbai, &made_an_hour_earlier(cluster, secret)?).await?;
    ensure!(is_refused(&late, "link-expired"), "an expired link: {late}");
    Ok(secret.to_owned())
}

/// Seals the link again with an earlier expiry, which saves the test from waiting for it.
fn made_an_hour_earlier(cluster: &Cluster, secret: &str) -> Result<String> {
    let link = Sealed::parse(secret).context("a sealed link")?.unverified();
    let catalogue = Feed::peek(&cluster.nodes_of("mumbai")[0].data)?;
    let key = catalogue.district.as_ref().context("a district")?.token_key;
    let code_hash = catalogue.person(link.candidate).context("the teacher")?.code_hash;
    let expires = link.expires.plus_ms(-3_600_000);
    Ok(TestLink { expires, ..link }.seal(&key, code_hash).text())
}

pub(super) fn are_in_no_log(cluster: &Cluster, portal: &Portal, secrets: &[String]) -> Result<()> {
    let coordinators = cluster.plan.coordinators().into_iter().map(|one| one.name);
    let names = coordinators.chain(cluster.plan.nodes().into_iter().map(|one| one.name));
    let mut is_verbose = false;
    for path in names
        .map(|name| cluster.plan.log_of(&name))
        .chain([portal.log.clone()])
    {
        let log = std::fs::read(&path)?;
        let has = |text: &str| memchr::memmem::find(&log, text.as_bytes()).is_some();
        is_verbose |= has("TRACE");
        for secret in secrets {
            ensure!(
                !has(secret) && !has(&secret.replace('-', "")),
                "{} has a secret",
                path.display()
            );
        }
    }
    ensure!(is_verbose, "the logs are not at their most verbose level");
    Ok(())
}
