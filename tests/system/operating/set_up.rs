//! The guide's set-up commands, in the order of an installation.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tests::cluster::until;

use super::guide::{Desk, Port};

const NODE_HOST: &str = "mumbai-1.exam.example.org";
const SECOND_DATA: &str = "var/lib/second";
pub(super) const IDENTITY: &str = "var/lib/pariksha-coordinator/identity";

fn invitation(invited: &Value) -> Result<&str> {
    invited["invitation"].as_str().context("no invitation")
}

/// Waits until a command's JSON satisfies `holds`.
async fn until_shown(desk: &Desk, line: &str, holds: impl Fn(&Value) -> bool) -> Result<()> {
    until(line, async || {
        let shown = desk.json(line).await?;
        ensure!(holds(&shown), "{shown}");
        Ok(())
    })
    .await
}

pub(super) async fn main_server(desk: &mut Desk) -> Result<()> {
    let [link, api, second_link, second_api] =
        [Port::Link, Port::Api, Port::SecondLink, Port::SecondApi].map(|port| desk.address(port));
    let named = format!("{api} --host centre-1.example.org");
    let first = [("192.0.2.1:7400", &*link), ("192.0.2.1:7500", &*named)];
    desk.twice("pariksha-coordinator init", &first).await?;
    fs::copy(
        desk.path("var/lib/pariksha-coordinator/ops.json"),
        desk.path("etc/pariksha/ops.json"),
    )?;
    desk.twice(
        "pariksha-coordinator config set http.trusted_proxies",
        &[("192.0.2.7", "127.0.0.1")],
    )
    .await?;
    let console = desk.address(Port::Console);
    desk.json(&format!(
        "pariksha-coordinator config set console.address {console}"
    ))
    .await?;
    let run = desk.command("pariksha-coordinator run", &[])?;
    desk.start("coordinator-1", &run)?;
    until_shown(desk, "parikshactl coordinator list", |rows| {
        rows[0]["leader"] == true
    })
    .await?;
    desk.twice("parikshactl zone set Europe/Berlin", &[]).await?;

    let host = [("centre-2.example.org", "localhost"), ("192.0.2.2", "localhost")];
    let invited = desk
        .twice("parikshactl coordinator invite --host centre-2", &host)
        .await?;
    // The guide invites the same machine in two places.
    desk.command("parikshactl coordinator invite --host 192.0.2.2", &[])?;
    let advertised = format!(
        "{second_link} --advertise-link-address {}",
        second_link.replace("127.0.0.1", "localhost")
    );
    let second = [
        first[0],
        ("INVITATION", invitation(&invited)?),
        ("/var/lib/pariksha-coordinator", SECOND_DATA),
        ("192.0.2.2:7400", &advertised),
        ("192.0.2.2:7500", &second_api),
    ];
    desk.twice("pariksha-coordinator join", &second).await?;
    desk.start(
        "coordinator-2",
        &format!("pariksha-coordinator run --data {SECOND_DATA}"),
    )?;
    until_shown(desk, "parikshactl coordinator list", |rows| {
        rows[1]["voter"] == true
    })
    .await?;
    until_contexts_name_both(desk).await
}

/// The first coordinator and parikshactl each add a new machine to their `ops.json`, a moment after it has started.
async fn until_contexts_name_both(desk: &Desk) -> Result<()> {
    until("both ops.json name both machines", async || {
        desk.json("parikshactl coordinator list").await?;
        for file in ["var/lib/pariksha-coordinator/ops.json", "etc/pariksha/ops.json"] {
            let context: Value = serde_json::from_slice(&fs::read(desk.path(file))?)?;
            ensure!(context["urls"][1].is_string(), "{file}: {}", context["urls"]);
        }
        Ok(())
    })
    .await
}

pub(super) async fn exam_server(desk: &mut Desk) -> Result<()> {
    desk.twice("parikshactl district add", &[]).await?;
    let invited = desk.twice("parikshactl node invite mumbai-1", &[]).await?;
    fs::write(desk.path("pariksha-node_1.deb"), "a package")?;
    desk.twice("parikshactl node invite mumbai-2", &[]).await?;

    let [link, node_link, page, operator] =
        [Port::Link, Port::NodeLink, Port::ExamPage, Port::Operator].map(|port| desk.address(port));
    let url = page.replace("127.0.0.1", NODE_HOST);
    let listening = format!("{url} --https-address {page} --operator-address {operator}");
    let own = [
        ("INVITATION", invitation(&invited)?),
        ("192.0.2.1:7400", &link),
        ("mumbai-1.example:7411", &node_link),
        ("mumbai-1.example:8443", &listening),
    ];
    desk.twice("pariksha-node join", &own).await?;
    desk.twice(
        "pariksha-node config set http.trusted_proxies",
        &[("192.0.2.7", "127.0.0.1")],
    )
    .await?;
    desk.json("pariksha-node config set http.rates.sign_in_per_address 1")
        .await?;
    let run = desk.command("pariksha-node run", &[])?;
    desk.start("node", &run)?;
    until_shown(desk, "parikshactl web list", |rows| {
        rows[0]["request"].is_string()
    })
    .await?;
    until_shown(desk, "pariksha-node status", |status| status["ready"] == true).await?;

    fs::write(
        desk.path("venues.csv"),
        "district,venue,hall,seats\nMumbai,Modern College,A,30\nMumbai,North School,A,30\n",
    )?;
    desk.json("parikshactl venue import venues.csv").await?;
    for words in ["--venue", "--all-venues"] {
        let words = format!("parikshactl node invite --district pune {words}");
        desk.twice(&words, &[("district pune", "district Mumbai")])
            .await?;
    }
    Ok(())
}

pub(super) async fn monitoring(desk: &mut Desk) -> Result<()> {
    desk.twice("parikshactl ca show --out /etc/prometheus", &[])
        .await?;
    fs::create_dir_all(desk.path("etc/nginx"))?;
    desk.twice("parikshactl ca show --out /etc/nginx", &[]).await?;
    desk.twice("parikshactl token add prometheus --roles metrics --out /etc", &[])
        .await?;
    desk.twice("pariksha-coordinator backup --follow", &[])
        .await
        .map(drop)
}

pub(super) async fn certificates_and_portal(desk: &mut Desk) -> Result<()> {
    desk.twice("parikshactl web ca", &[]).await?;
    let request = desk.command("parikshactl web request", &[])?;
    ensure!(desk.output(&request).await?.status.success());
    desk.twice("parikshactl web renew --ca", &[]).await?;
    let read = |name: &str| fs::read_to_string(desk.path(name));
    let ca = link::web::WebAuthority::from_pem(
        &read("etc/pariksha/web-ca/web-ca.crt")?,
        &read("etc/pariksha/web-ca/web-ca.key")?,
    )?;
    let chain = ca.issue(&read("mumbai-1.csr")?, link::validity_of(ca.certificate_pem())?)?;
    fs::write(desk.path("mumbai-1.pem"), chain)?;
    desk.twice("parikshactl web put", &[]).await?;
    until("the node has its certificate", async || {
        let root = reqwest::Certificate::from_pem(ca.certificate_pem().as_bytes())?;
        let page = desk.address(Port::ExamPage);
        let browser = reqwest::Client::builder()
            .tls_certs_only([root])
            .no_proxy()
            .resolve(NODE_HOST, page.parse()?);
        Ok(browser
            .build()?
            .get(format!("https://{}/live", page.replace("127.0.0.1", NODE_HOST)))
            .send()
            .await?)
    })
    .await?;

    let [portal, metrics, other] =
        [Port::Portal, Port::Metrics, Port::OtherPortal].map(|port| desk.address(port));
    for (from, to) in [("https.crt", "chain.pem"), ("https.key", "key.pem")] {
        fs::copy(
            desk.path(IDENTITY).join(from),
            desk.path("etc/pariksha-portal").join(to),
        )?;
    }
    fs::copy(desk.path("etc/prometheus/pariksha-ca.crt"), desk.path("ca.pem"))?;
    let first = [("results.example.org", &*portal)];
    desk.twice(
        "parikshactl portal invite https://results.example.org --offline",
        &first,
    )
    .await?;
    desk.forget_last();
    let invited = desk
        .twice("parikshactl portal invite https://results.example.org", &first)
        .await?;
    desk.twice(
        "parikshactl portal invite https://results-2",
        &[("results-2.example.org", &other)],
    )
    .await?;
    let node = format!(
        "https://{}",
        desk.address(Port::ExamPage).replace("127.0.0.1", NODE_HOST)
    );
    desk.command("parikshactl portal links", &[])?;
    desk.twice(
        "parikshactl portal links --approve",
        &[("https://pune.example.org", &node)],
    )
    .await?;

    let setup = format!("setup --listen {portal} --invitation {}", invitation(&invited)?);
    let own = [("0.0.0.0:7601", &*metrics), ("setup", &setup)];
    desk.twice("pariksha-portal setup --behind-proxy", &own).await?;
    desk.forget_last();
    desk.twice("pariksha-portal setup --certificate", &own).await?;
    desk.twice("pariksha-portal setup --metrics-listen", &own).await?;
    desk.start("portal", "pariksha-portal run")
}

/// No server is restarted afterwards, so none of these settings comes into force.
pub(super) async fn settings_and_officers(desk: &mut Desk) -> Result<()> {
    let mut settings = Vec::from_iter(desk.untyped().into_iter().map(str::to_owned));
    settings.retain(|line| line.contains(" config set "));
    let mut links = [Port::SecondLink, Port::Link].into_iter().cycle();
    for line in settings {
        let example = line.rsplit(' ').next().unwrap_or_default();
        if line.contains("link.coordinators") {
            let own = desk.address(links.next().context("a cycle has no end")?);
            desk.twice(&line, &[(example, &own)]).await?;
            // The guide has several examples of this setting.
            desk.forget_last();
        } else {
            // The node takes only a file that exists outside /tmp, which its service could not read.
            desk.twice(
                &line,
                &[(
                    example,
                    if example.starts_with('/') {
                        "/bin/sh"
                    } else {
                        example
                    },
                )],
            )
            .await?;
        }
    }
    desk.twice("parikshactl account add controller", &[]).await?;
    desk.twice("parikshactl account add secretary", &[])
        .await
        .map(drop)
}

pub(super) async fn other_requests_are_refused(desk: &Desk) -> Result<()> {
    let [link, api, node_link, page, operator] = [
        Port::Link,
        Port::Api,
        Port::NodeLink,
        Port::ExamPage,
        Port::Operator,
    ]
    .map(|port| desk.address(port));
    let place = format!("--link-address {link} --cluster-key etc/pariksha/cluster.key");
    let init = format!("pariksha-coordinator init {place} --ops-address {api} --cluster");
    let join = format!(
        "pariksha-node join --main-server {link} --link-address {node_link} --https-address {page} --operator-address {operator} --public-url"
    );
    let url = format!("https://{}", page.replace("127.0.0.1", NODE_HOST));
    let other = desk
        .json("parikshactl node invite mumbai-2 --district Mumbai")
        .await?;
    let token = "parikshactl token add prometheus --out etc/prometheus/pariksha.token --roles";
    let files = desk.traces().await?;
    for (line, difference) in [
        (
            "pariksha-node config set http.trusted_proxies nginx".to_owned(),
            "`nginx` is no IP address or network".to_owned(),
        ),
        (
            format!("{init} Goa"),
            "--cluster is Maharashtra here, and not Goa".to_owned(),
        ),
        (
            format!("{init} Maharashtra --zone Asia/Tokyo"),
            "not made with --zone Asia/Tokyo".to_owned(),
        ),
        (
            init.replace(&api, &operator) + " Maharashtra",
            format!("--ops-address is {api} here"),
        ),
        (
            format!("{join} https://{NODE_HOST}"),
            format!("--public-url is {url} here"),
        ),
        (
            format!("{join} {url} --token {}", invitation(&other)?),
            "the invitation is for n2.".to_owned(),
        ),
        (
            "parikshactl web ca other.example.org etc/pariksha/web-ca".to_owned(),
            "it is for exam.example.org".to_owned(),
        ),
        (format!("{token} viewer"), "with the roles `metrics`".to_owned()),
        (
            "parikshactl account add secretary --roles viewer".to_owned(),
            "with the roles `officer`".to_owned(),
        ),
    ] {
        let output = desk.output(&line).await?;
        let said = String::from_utf8_lossy(&output.stderr);
        ensure!(
            !output.status.success() && said.contains(&difference),
            "{line}: {said}"
        );
    }
    desk.has_the_same_files(&files, "a refused command")?;
    an_invitation_is_replaced_on_request(desk, &other).await
}

async fn an_invitation_is_replaced_on_request(desk: &Desk, other: &Value) -> Result<()> {
    let new = desk
        .json("parikshactl node invite mumbai-2 --district Mumbai --new")
        .await?;
    ensure!(
        new["changed"] == true && new["invitation"] != other["invitation"],
        "{new}"
    );
    Ok(())
}
