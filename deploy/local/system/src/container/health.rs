//! The image's health check, which asks the server in this container for `/ready`. The image has no `curl`.

use std::{
    env, fs,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};

use super::volume::Volume;

const ANSWER_MAX: Duration = Duration::from_secs(5);

/// Each program, with the table and key of the setting that has its address.
const ADDRESSES: [(&str, &str, &str); 3] = [
    ("coordinator", "ops", "address"),
    ("node", "http", "https_address"),
    ("portal", "http", "address"),
];

pub(super) async fn check() -> Result<()> {
    let url = ready_url(&Volume::own().data(), |name| env::var(name).ok())?;
    // The request has no secret and stays in this container, and the certificate may be for any name.
    let client = reqwest::Client::builder()
        .no_proxy()
        .tls_certs_only([])
        .tls_danger_accept_invalid_certs(true)
        .timeout(ANSWER_MAX)
        .build()?;
    let status = client.get(&url).send().await?.status();
    ensure!(
        status.is_success(),
        "{url} answers {status}; the server's doctor says why"
    );
    Ok(())
}

/// Returns the URL of `/ready` for the server in `data`, whose settings `variable` may override.
fn ready_url(data: &Path, variable: impl Fn(&str) -> Option<String>) -> Result<String> {
    for (program, table, key) in ADDRESSES {
        let file = data.join(format!("{program}.toml"));
        let Ok(text) = fs::read_to_string(&file) else {
            continue;
        };
        let settings: toml::Table = text.parse()?;
        let setting = |key: &str| {
            variable(&format!("PARIKSHA_{program}_{table}__{key}").to_uppercase()).or_else(|| {
                let value = settings.get(table)?.get(key)?;
                Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned))
            })
        };
        let mut address: SocketAddr = setting(key)
            .and_then(|address| address.parse().ok())
            .with_context(|| format!("{} has no {table}.{key}", file.display()))?;
        if address.ip().is_unspecified() {
            address.set_ip(Ipv4Addr::LOCALHOST.into());
        }
        let is_plain = setting("behind_proxy").as_deref() == Some("true");
        return Ok(format!(
            "{}://{address}/ready",
            if is_plain { "http" } else { "https" }
        ));
    }
    bail!("this container's server is not set up yet; its log says what it waits for")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_check_asks_where_the_file_and_the_environment_make_the_server_listen() {
        let data = tempfile::tempdir().unwrap();
        assert!(ready_url(data.path(), |_| None).is_err());
        let settings = "[http]\naddress = \"0.0.0.0:8445\"\nbehind_proxy = true";
        fs::write(data.path().join("portal.toml"), settings).unwrap();
        assert_eq!(
            ready_url(data.path(), |_| None).unwrap(),
            "http://127.0.0.1:8445/ready"
        );
        let own_https = |name: &str| (name == "PARIKSHA_PORTAL_HTTP__BEHIND_PROXY").then(|| "false".into());
        assert_eq!(
            ready_url(data.path(), own_https).unwrap(),
            "https://127.0.0.1:8445/ready"
        );
    }
}
