//! A candidate at a portal, by the API that the page uses. It never retries, and solves no stamp.

use portal::api::{MyCertificate, MyExam, MyObjection, MySheet, NewObjection, Refusal};
use protocol::ids::ItemNo;
use reqwest::{Method, RequestBuilder, Response, header::AUTHORIZATION};
use serde::de::DeserializeOwned;

use crate::{cluster::PATIENCE, crowd::SignIn};

/// Somebody with an admit card.
#[derive(Debug, Clone)]
pub struct Visitor {
    http: reqwest::Client,
    url: String,
    authorization: String,
}

/// Why a request brought nothing.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The portal said no.
    #[error("the portal refused: {0:?}")]
    Refused(Refusal),
    /// No whole reply came, so the request may have taken effect.
    #[error("the portal did not answer")]
    Unanswered(#[from] reqwest::Error),
    /// The reply is not what the API promises.
    #[error("the portal gave {0}")]
    Unexpected(String),
}

impl Visitor {
    pub(super) fn new(http: reqwest::Client, url: &str, sign_in: &SignIn) -> Self {
        Self {
            http,
            url: format!("{url}/api/v1/me"),
            authorization: format!(
                "Candidate {} {}",
                sign_in.candidate,
                sign_in.code.replace('-', "")
            ),
        }
    }

    /// Signs in.
    pub async fn exams(&self) -> Result<Vec<MyExam>, Failure> {
        json(self.request(Method::GET, "")).await
    }

    /// Signs in, and picks one exam by its short name.
    pub async fn exam(&self, exam: &str) -> Result<MyExam, Failure> {
        let found = self.exams().await?.into_iter().find(|one| one.exam == exam);
        found.ok_or_else(|| Failure::Unexpected(format!("a list without exam {exam}")))
    }

    /// Their answers beside the key.
    pub async fn sheet(&self, exam: &str) -> Result<MySheet, Failure> {
        json(self.request(Method::GET, &format!("/{exam}/sheet"))).await
    }

    /// The text of their proof file.
    pub async fn proof(&self, exam: &str) -> Result<String, Failure> {
        let response = send(self.request(Method::GET, &format!("/{exam}/proof"))).await?;
        Ok(response.text().await?)
    }

    /// Their certificate, while it stands.
    pub async fn certificate(&self, exam: &str) -> Result<MyCertificate, Failure> {
        json(self.request(Method::GET, &format!("/{exam}/certificate"))).await
    }

    /// Gets a path below `/me` as plain JSON, because an older portal's reply can lack today's fields.
    pub async fn raw(&self, path: &str) -> Result<serde_json::Value, Failure> {
        json(self.request(Method::GET, path)).await
    }

    /// Makes or changes an objection to the publication with this number. Item 0 is the result.
    pub async fn object(
        &self,
        exam: &str,
        number: u32,
        item: ItemNo,
        objection: &NewObjection,
    ) -> Result<MyObjection, Failure> {
        let path = format!("/{exam}/objections/{number}/{item}");
        json(self.request(Method::PUT, &path).json(objection)).await
    }

    /// Takes such an objection back.
    pub async fn withdraw(&self, exam: &str, number: u32, item: ItemNo) -> Result<(), Failure> {
        let path = format!("/{exam}/objections/{number}/{item}");
        send(self.request(Method::DELETE, &path)).await.map(drop)
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.http.request(method, format!("{}{path}", self.url));
        request.header(AUTHORIZATION, &self.authorization)
    }
}

pub(super) async fn json<T: DeserializeOwned>(request: RequestBuilder) -> Result<T, Failure> {
    parse(send(request).await?).await
}

async fn send(request: RequestBuilder) -> Result<Response, Failure> {
    let response = request.timeout(PATIENCE).send().await?;
    if response.status().is_success() {
        return Ok(response);
    }
    Err(Failure::Refused(parse(response).await?))
}

async fn parse<T: DeserializeOwned>(response: Response) -> Result<T, Failure> {
    let (status, body) = (response.status(), response.bytes().await?);
    serde_json::from_slice(&body)
        .map_err(|error| Failure::Unexpected(format!("{status} {}: {error}", String::from_utf8_lossy(&body))))
}
