//! What a browser with an empty cache fetches from its first request to the result. The phone is set to English and the medium is
//! Marathi, so the page loads the texts of both.

use anyhow::{Context, Result, ensure};
use memchr::memmem;
use tests::{
    dialler::{Connection, Dialler},
    http::Answer,
    portal::synthetic,
};

const SIGN_IN: &str = "/api/v1/me";

/// What Chrome on a phone sends with each request.
const HEADERS: &str = "Host: localhost\r\n\
    User-Agent: Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/120.0.0.0 Mobile Safari/537.36\r\n\
    Accept: */*\r\nAccept-Encoding: gzip, deflate, br\r\nAccept-Language: en-IN,en;q=0.9\r\n";

/// One visit as a server answered it. The sign-in is last.
pub(crate) struct Visit {
    pub(crate) fetches: Vec<Fetch>,
}

pub(crate) struct Fetch {
    pub(crate) path: String,
    pub(crate) answer: Answer,
    request: Vec<u8>,
}

/// All that is needed for a visit, made beforehand.
pub(crate) struct Candidate {
    /// As in the header `Authorization`.
    card: String,
    /// Parts of their result's JSON.
    expected: [String; 3],
}

impl Candidate {
    pub(crate) fn new(number: u32) -> Self {
        let total = synthetic::total(number);
        let status = if total >= 90 { "qualified" } else { "not-qualified" };
        Self {
            card: format!("{number} {}", synthetic::sign_in(number).code.replace('-', "")),
            expected: [
                format!(r#""name":"{}""#, synthetic::name(number)),
                format!(r#""status":"{status}""#),
                format!(r#""raw":{{"total":"{total}","max":"150"}}"#),
            ],
        }
    }

    async fn sign_in(&self, connection: &mut Connection) -> Result<Answer> {
        let request = format!(
            "GET {SIGN_IN} HTTP/1.1\r\n{HEADERS}Authorization: Candidate {}\r\n\r\n",
            self.card
        );
        let answer = connection.exchange(request.as_bytes()).await?;
        let has = |part: &String| memmem::find(answer.body(), part.as_bytes()).is_some();
        ensure!(
            answer.status == 200 && self.expected.iter().all(has),
            "the result lacks one of {:?}: {} {}",
            self.expected,
            answer.status,
            String::from_utf8_lossy(answer.body())
        );
        Ok(answer)
    }
}

impl Visit {
    /// Makes one visit, and keeps the answers.
    pub(crate) async fn record(dialler: &Dialler, candidate: &Candidate) -> Result<Self> {
        let (mut connection, mut fetches) = (dialler.dial().await?, Vec::new());
        for path in paths()? {
            let request = format!("GET {path} HTTP/1.1\r\n{HEADERS}\r\n").into_bytes();
            let answer = connection.exchange(&request).await?;
            ensure!(answer.status == 200, "{path}: {}", answer.status);
            fetches.push(Fetch {
                path,
                answer,
                request,
            });
        }
        fetches.push(Fetch {
            path: SIGN_IN.into(),
            answer: candidate.sign_in(&mut connection).await?,
            request: Vec::new(),
        });
        Ok(Self { fetches })
    }

    /// Makes the same requests on a new connection. Each file must have its size, and the result must be this candidate's.
    pub(crate) async fn repeat(&self, dialler: &Dialler, candidate: &Candidate) -> Result<()> {
        let mut connection = dialler.dial().await?;
        for fetch in &self.fetches[..self.fetches.len() - 1] {
            let answer = connection.exchange(&fetch.request).await?;
            let is_same = answer.status == 200 && answer.body().len() == fetch.answer.body().len();
            ensure!(
                is_same,
                "{}: {} with {} bytes",
                fetch.path,
                answer.status,
                answer.body().len()
            );
        }
        candidate.sign_in(&mut connection).await.map(drop)
    }

    /// Of all responses, with their headers.
    pub(crate) fn bytes(&self) -> usize {
        self.fetches.iter().map(|one| one.answer.size()).sum()
    }
}

/// The page, the files that it names, its texts, and the board's notices.
fn paths() -> Result<Vec<String>> {
    let index = portal_page::FILES.iter().find(|file| file.name == "index.html");
    let index = std::str::from_utf8(index.context("the portal has no page")?.plain)?;
    let folder = format!("/{}/", portal_page::VERSION);
    let named = index.split('"').filter(|value| value.starts_with(&folder));
    let mut paths: Vec<_> = std::iter::once("/").chain(named).map(String::from).collect();
    paths.extend(["en", "mr"].map(|language| format!("{folder}locales/{language}.json")));
    paths.push("/api/v1/board".into());
    Ok(paths)
}
