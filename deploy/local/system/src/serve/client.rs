//! An HTTP client for the ops API of this PC's coordinator, and for the operator port of its node. Each
//! request first checks that the port belongs to this installation, because an old disk's has the same CA and token.

use std::{
    net::{Ipv4Addr, SocketAddr},
    path::PathBuf,
    time::Duration,
};

use anyhow::{Context, Result, bail};
use daemon::own_server;
use reqwest::{Certificate, Method, RequestBuilder};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::{folder::Folder, network::ListenSettings};

const ANSWER_MAX: Duration = Duration::from_secs(40);

pub(super) struct Client {
    http: reqwest::Client,
    token: String,
    data: PathBuf,
    place: ListenSettings,
}

impl Client {
    pub(super) fn new(folder: &Folder) -> Result<Self> {
        let context: Value = serde_json::from_str(&folder.context()?).context("ops.json is not JSON")?;
        Ok(Self {
            http: trusting(text(&context, "ca")?)?,
            token: text(&context, "token")?.to_owned(),
            data: folder.path.clone(),
            place: folder.place,
        })
    }

    pub(super) async fn get(&self, path: &str) -> Result<Value> {
        answer(self.request(Method::GET, path)?).await
    }

    pub(super) async fn post(&self, path: &str, body: Value) -> Result<Value> {
        answer(self.request(Method::POST, path)?.json(&body)).await
    }

    pub(super) async fn delete(&self, path: &str) -> Result<Value> {
        answer(self.request(Method::DELETE, path)?).await
    }

    pub(super) async fn node_status(&self) -> Result<Value> {
        self.ask_node("status")
            .await
            .context("the exam server does not answer; see node.log")
    }

    pub(super) async fn node_diagnostics<T: DeserializeOwned>(&self) -> Result<T> {
        Ok(serde_json::from_value(self.ask_node("care").await?)?)
    }

    async fn ask_node(&self, path: &str) -> Result<Value> {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, self.place.ports.operator));
        own_server::check(&self.data.join("node"), address)?;
        answer(self.http.get(format!("http://{address}/{path}"))).await
    }

    fn request(&self, method: Method, path: &str) -> Result<RequestBuilder> {
        let address = SocketAddr::new(self.place.address, self.place.ports.ops);
        own_server::check(&self.data.join("coordinator"), address)?;
        let url = format!("{}/api/v1/{path}", self.place.url(self.place.ports.ops));
        Ok(self.http.request(method, url).bearer_auth(&self.token))
    }
}

/// Builds an HTTP client that trusts only the CAs in the PEM text `authorities`.
pub(super) fn trusting(authorities: &str) -> Result<reqwest::Client> {
    let roots = Certificate::from_pem_bundle(authorities.as_bytes())?;
    Ok(reqwest::Client::builder()
        .no_proxy()
        .tls_certs_only(roots)
        .timeout(ANSWER_MAX)
        .build()?)
}

pub(super) fn text<'a>(value: &'a Value, field: &str) -> Result<&'a str> {
    value[field]
        .as_str()
        .with_context(|| format!("the main server did not name the {field}"))
}

async fn answer(request: RequestBuilder) -> Result<Value> {
    let response = request.send().await?;
    let status = response.status();
    let body: Value = serde_json::from_slice(&response.bytes().await?).unwrap_or_default();
    if !status.is_success() {
        bail!("{}", body["detail"].as_str().unwrap_or(status.as_str()));
    }
    Ok(body)
}
