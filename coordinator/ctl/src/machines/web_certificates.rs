//! `parikshactl web` manages the certificates that the halls' browsers trust. Each node's signing request is signed
//! through an ACME client, by a web CA in a folder, or by hand. The centre then sends the certificate to the node.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    time::{Duration, SystemTime},
};

use clap::Subcommand;
use link::{Validity, web::WebAuthority};
use ops_api::{
    WebChain, WebRow,
    machines::{
        members::{ListWebCertificates, SetWebCertificate},
        settled::Settled,
    },
};
use store::whole_file;

use super::tls::days;
use crate::{
    client::Client,
    failure::Failure,
    files::read_input,
    output::{Output, table},
    times,
};

const CA_CERTIFICATE: &str = "web-ca.crt";
const CA_KEY: &str = "web-ca.key";

/// The lifetime of a certificate from the web CA. Including the 30 days by which it is backdated, it stays under the
/// 398 days that some browsers accept at most.
const LASTS: Duration = Duration::from_hours(365 * 24);

/// The number of new certificates that Let's Encrypt issues for one registered domain in seven days.
const PUBLIC_A_WEEK: usize = 50;

/// Certificates for browsers.
#[derive(Debug, Subcommand)]
pub(crate) enum WebCommand {
    /// Lists each exam server's host name, and how long its certificate for browsers lasts
    List,
    /// Obtains a certificate for each exam server that has none, or one past half its time, and sends it there
    #[command(group = clap::ArgGroup::new("by").required(true))]
    Renew {
        /// A shell command that runs your ACME client. It gets PARIKSHA_HOST, the signing request in the file PARIKSHA_REQUEST, and
        /// writes the chain to the file PARIKSHA_CHAIN
        #[arg(long, value_name = "COMMAND", group = "by")]
        hook: Option<String>,
        /// The folder of `parikshactl web ca`
        #[arg(long, value_name = "DIR", group = "by")]
        ca: Option<PathBuf>,
        /// This exam server alone, due or not
        #[arg(long, value_name = "NAME")]
        node: Option<String>,
    },
    /// Makes your own CA for halls without a line. It can certify only the names under one domain
    Ca {
        /// The domain, e.g. exam.example.org
        domain: String,
        /// The folder to make for its certificate and key
        folder: PathBuf,
    },
    /// Prints an exam server's signing request, for a CA that is asked by hand
    Request {
        /// The exam server's name
        node: String,
    },
    /// Sends an exam server the certificate that answers its request
    Put {
        /// The exam server's name
        node: String,
        /// The certificate and its chain, in PEM
        file: PathBuf,
    },
}

pub(crate) async fn run(command: WebCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = client.call(ListWebCertificates {}).await?;
    match command {
        WebCommand::List => output.show(&rows, |rows| text(rows)),
        WebCommand::Request { node } => output.data(request_of(named(&rows, &node)?)?.as_bytes()),
        WebCommand::Put { node, file } => {
            let row = put(&node, &read(&file)?, client).await?;
            output.note_unless(row.changed);
            output.show(&row, |row| text([&row.now]))
        }
        WebCommand::Renew { hook, ca, node } => {
            let ca = ca.map(|folder| open_ca(&folder)).transpose()?;
            let wanted = match &node {
                Some(node) => vec![named(&rows, node)?],
                None => rows.iter().filter(|row| row.due).collect(),
            };
            if ca.is_none() && wanted.len() > PUBLIC_A_WEEK {
                output.warn(&format!(
                    "{} exam servers need a certificate, and Let's Encrypt issues {PUBLIC_A_WEEK} new ones a week for a domain. The board's own CA has no such limit: parikshactl web ca",
                    wanted.len()
                ));
            }
            let mut failures = Vec::new();
            // Continue after a failure, so that the other nodes still get their certificates.
            for &row in &wanted {
                let chain = request_of(row).and_then(|request| match &ca {
                    Some(ca) => ca.issue(request, Validity::lasting(now(), LASTS)).map_err(other),
                    None => by_hook(hook.as_deref().unwrap_or_default(), row, request),
                });
                let done = async { put(&row.node, &chain?, client).await }.await;
                failures.extend(done.err().map(|failure| format!("\n  {}: {failure}", row.node)));
            }
            if !failures.is_empty() {
                return Err(Failure::Other(format!(
                    "these got no certificate:{}",
                    failures.concat()
                )));
            }
            output.note_unless(!wanted.is_empty());
            let settled = |now: WebRow| Settled {
                changed: wanted.iter().any(|row| row.node == now.node),
                now,
            };
            let all = Vec::from_iter(
                client
                    .call(ListWebCertificates {})
                    .await?
                    .into_iter()
                    .map(settled),
            );
            output.show(&all, |all| text(all.iter().map(|row| &row.now)))
        }
        // This is handled by `run_offline`.
        WebCommand::Ca { .. } => Ok(()),
    }
}

pub(crate) fn make_ca(domain: &str, folder: &Path, output: &Output) -> Result<(), Failure> {
    let (domain, key, certificate) = (
        domain.to_lowercase(),
        folder.join(CA_KEY),
        folder.join(CA_CERTIFICATE),
    );
    let changed = !key.exists();
    if changed {
        let ca = WebAuthority::generate(&domain, now()).map_err(|error| Failure::Usage(error.to_string()))?;
        fs::create_dir_all(folder)
            .and_then(|()| whole_file::create(&key, ca.key_pem().as_bytes()))
            .and_then(|()| whole_file::replace_public(&certificate, ca.certificate_pem().as_bytes()))
            .map_err(|error| Failure::file(folder, &error))?;
    } else {
        let held = open_ca(folder)?
            .domain()
            .unwrap_or_else(|| "another domain".to_owned());
        if held != domain {
            return Err(Failure::Usage(format!(
                "{} holds a web CA already, which is left as it is: it is for {held}, and not for {domain}",
                folder.display()
            )));
        }
    }
    output.note_unless(changed);
    output.show(&serde_json::json!({ "certificate": certificate, "key": key, "changed": changed }), |_| {
        format!(
            "Give {} to the halls' computers as a trusted root. Keep {} secret.\nThen: parikshactl web renew --ca {}",
            certificate.display(),
            key.display(),
            folder.display()
        )
    })
}

fn open_ca(folder: &Path) -> Result<WebAuthority, Failure> {
    WebAuthority::from_pem(&read(&folder.join(CA_CERTIFICATE))?, &read(&folder.join(CA_KEY))?).map_err(other)
}

fn by_hook(hook: &str, row: &WebRow, request: &str) -> Result<String, Failure> {
    let folder = tempfile::tempdir().map_err(other)?;
    let (asked, chain) = (folder.path().join("request.pem"), folder.path().join("chain.pem"));
    fs::write(&asked, request).map_err(other)?;
    let ended = Command::new("sh")
        .args(["-c", hook])
        .env("PARIKSHA_HOST", row.host.as_deref().unwrap_or_default())
        .env("PARIKSHA_REQUEST", &asked)
        .env("PARIKSHA_CHAIN", &chain)
        .stdin(Stdio::null())
        .stdout(std::io::stderr())
        .status()
        .map_err(other)?;
    if !ended.success() {
        return Err(Failure::Other(format!(
            "the hook failed ({ended}); its words stand above"
        )));
    }
    read(&chain).map_err(|_| Failure::Other("the hook wrote nothing to $PARIKSHA_CHAIN".into()))
}

/// Uploads the certificates in `pem` for a node. Anything else in it, such as a private key, does not leave this
/// machine.
async fn put(node: &str, pem: &str, client: &Client) -> Result<Settled<WebRow>, Failure> {
    let chain = link::web::certificates_in(pem).map_err(other)?;
    client
        .call(SetWebCertificate {
            node: node.to_owned(),
            body: WebChain { chain },
        })
        .await
}

fn named<'a>(rows: &'a [WebRow], node: &str) -> Result<&'a WebRow, Failure> {
    let found = rows.iter().find(|row| row.node.eq_ignore_ascii_case(node));
    found.ok_or_else(|| {
        Failure::Usage(format!(
            "there is no exam server {node}; parikshactl web list shows them"
        ))
    })
}

fn request_of(row: &WebRow) -> Result<&str, Failure> {
    row.request
        .as_deref()
        .ok_or_else(|| Failure::Other(format!("{} has asked for none: {}", row.node, status(row))))
}

fn status(row: &WebRow) -> String {
    match (&row.host, &row.request, row.days_left) {
        (None, ..) => "it has no host name; give it one with `pariksha-node move`".to_owned(),
        (_, None, _) => "its request comes within a minute, once it has this version and a line".to_owned(),
        (.., None) => "none yet".to_owned(),
        (.., left) => format!("{}{}", days(left), if row.due { ", due" } else { "" }),
    }
}

fn text<'a>(rows: impl IntoIterator<Item = &'a WebRow>) -> String {
    let rows = rows.into_iter().map(|row| {
        vec![
            row.node.clone(),
            row.host.clone().unwrap_or_default(),
            status(row),
        ]
    });
    table(&["exam server", "host", "certificate for browsers"], rows)
}

fn read(file: &Path) -> Result<String, Failure> {
    Ok(String::from_utf8_lossy(&read_input(file)?)
        .trim_start_matches('\u{feff}')
        .to_owned())
}

fn now() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(times::now_ms().unsigned_abs())
}

fn other(error: impl std::fmt::Display) -> Failure {
    Failure::Other(error.to_string())
}
