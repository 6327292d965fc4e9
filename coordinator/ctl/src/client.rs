//! The HTTPS client for the ops API. It trusts only the cluster's CA, and fails over to the next URL when a coordinator
//! is down. A write is sent to another coordinator only if the first cannot have carried it out.

pub(crate) mod context;
pub(crate) mod discovery;
pub(crate) mod session_file;
pub(crate) mod upload;

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use ops_api::{
    BodyKind, CA_HEADER, COORDINATORS_HEADER, Call, Method, Operation, Parameters, ProblemBody, REMOVED,
    Spec, ZONE_HEADER, download,
    dry_run::{self, Forecast},
    machines::zone::GetZone,
};
use protocol::{time::Instant, zone::Zone};
use reqwest::{Response, Url, header};
use serde::de::DeserializeOwned;

use super::{
    client::{context::Context, discovery::Discovery, upload::Upload},
    failure::Failure,
    times,
};

/// How long a coordinator may take to accept the connection. The TLS handshake alone takes 2 s at 16 kbit/s.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The idle timeout of a request, in either direction. It allows for the slowest operations on a large exam.
/// TCP's keep-alive detects a dead line sooner.
const SILENCE_MAX: Duration = Duration::from_mins(10);
/// A pooled connection is dropped after being idle this long. The centre closes idle connections after a minute, and a
/// write that races with that close has an unknown outcome.
const IDLE_MAX: Duration = Duration::from_secs(5);
const ANSWER_BYTES_MAX: usize = 256 * 1024 * 1024;

#[derive(Clone)]
pub(super) struct Client {
    http: reqwest::Client,
    urls: Vec<Url>,
    token: String,
    /// A session or a named token, which is sent instead of the context's `token`.
    own_token: Option<String>,
    discovery: Arc<Mutex<Discovery>>,
    /// The context file that `urls` came from, for error messages.
    file: std::path::PathBuf,
}

impl Client {
    pub(super) fn new(context: &Context, own_token: Option<String>) -> Result<Self, Failure> {
        let ca = reqwest::Certificate::from_pem_bundle(context.ca.as_bytes()).map_err(|error| {
            Failure::Usage(format!("the context's CA certificate cannot be read: {error}"))
        })?;
        let http = reqwest::Client::builder()
            .tls_certs_only(ca)
            .https_only(true)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT)
            .pool_idle_timeout(IDLE_MAX)
            .build()
            .map_err(|error| Failure::Usage(format!("the context cannot be used: {error}")))?;
        Ok(Self {
            http,
            urls: context.urls.clone(),
            token: context.token.clone(),
            own_token,
            discovery: Arc::default(),
            file: context.path.clone(),
        })
    }

    pub(super) fn discovery(&self) -> Discovery {
        self.lock().clone()
    }

    /// Returns the address of a console: that of the first main server which has not failed to answer.
    pub(super) fn console(&self) -> Option<Url> {
        let silent = self.discovery().silent;
        self.urls.iter().find(|url| !silent.contains(url)).cloned()
    }

    fn lock(&self) -> MutexGuard<'_, Discovery> {
        self.discovery.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn note(&self, response: &Response) {
        let zone = response.headers().get(ZONE_HEADER);
        let zone = zone.and_then(|name| Zone::named(name.to_str().ok()?, Instant(times::now_ms())).ok());
        times::show_in(zone.unwrap_or_default());
        let mark = response.headers().get(CA_HEADER);
        self.lock().ca_mark = mark.and_then(|value| Some(value.to_str().ok()?.to_owned()));
        let listed = response.headers().get(COORDINATORS_HEADER);
        if let Some(listed) = listed.and_then(|value| value.to_str().ok()) {
            self.lock().listed = listed.split(' ').map(str::to_owned).collect();
        }
    }

    /// Asks for the installation's time zone.
    pub(super) async fn zone(&self) -> Result<Zone, Failure> {
        self.call(GetZone {}).await
    }

    /// Returns whether the client uses a session or a named token.
    pub(super) fn is_signed_in(&self) -> bool {
        self.own_token.is_some()
    }

    /// Calls an operation whose result is JSON.
    pub(super) async fn call<O>(&self, request: O) -> Result<O::Output, Failure>
    where
        O: Operation<Output: DeserializeOwned>,
    {
        decode(self.download(request).await?).await
    }

    /// Calls an operation whose result is a file, which [`piece`] then reads.
    pub(super) async fn download<O: Operation>(&self, request: O) -> Result<Response, Failure> {
        self.send_to(request, None).await
    }

    /// Asks the centre to check `request` without carrying it out. It must be one of [`dry_run::OPERATIONS`].
    pub(super) async fn dry_run(&self, request: impl Operation) -> Result<Forecast, Failure> {
        decode(self.send_to(request, Some(dry_run::SEGMENT)).await?).await
    }

    /// Encodes and sends `request`. `suffix` is an extra segment appended to the operation's path.
    async fn send_to<O: Operation>(&self, request: O, suffix: Option<&str>) -> Result<Response, Failure> {
        let (parameters, body) = request
            .encode()
            .map_err(|error| Failure::Other(error.to_string()))?;
        self.send(O::SPEC, suffix, &parameters, body).await
    }

    /// Calls an operation whose result is a file, and reads all of it into memory, up to `bytes_max`.
    pub(super) async fn fetch<O: Operation>(&self, request: O, bytes_max: usize) -> Result<Vec<u8>, Failure> {
        bounded(self.download(request).await?, bytes_max).await
    }

    /// Tries the URLs in order. A GET fails over after any network failure. A write fails over only if it cannot have
    /// been carried out.
    async fn send(
        &self,
        spec: Spec,
        suffix: Option<&str>,
        parameters: &Parameters,
        body: Bytes,
    ) -> Result<Response, Failure> {
        let (mut problems, mut has_answered) = (Vec::new(), false);
        for base in &self.urls {
            let url = address(base, spec, suffix, parameters);
            let (request, upload) = self.request(spec, url, body.clone());
            let answer = upload.timeout(SILENCE_MAX, request.send()).await;
            match answer.ok_or(None).and_then(|answer| answer.map_err(Some)) {
                Ok(response) if response.status().is_success() => {
                    self.note(&response);
                    return Ok(response);
                }
                Ok(response) => {
                    let problem = refused(response).await;
                    // A removed coordinator has done nothing with the request and never will, so failing over is safe.
                    let is_gone = problem.kind.rsplit(':').next() == Some(REMOVED);
                    let failure = Failure::from_problem(problem);
                    if is_gone {
                        self.lock().silent.push(base.clone());
                    } else if !matches!(failure, Failure::Unreachable(_)) || spec.method != Method::Get {
                        return Err(failure);
                    }
                    problems.push(format!("{base}: {failure}"));
                    has_answered |= !is_gone;
                }
                Err(error) => {
                    let why = error.as_ref().map_or_else(silence, sentence);
                    problems.push(format!("{base}: {why}"));
                    self.lock().silent.push(base.clone());
                    if spec.method != Method::Get && !error.is_some_and(|error| error.is_connect()) {
                        problems.push(
                            "it is not known whether the change was made; look before you repeat it".into(),
                        );
                        break;
                    }
                }
            }
        }
        if problems
            .iter()
            .any(|problem| problem.contains("invalid peer certificate"))
        {
            problems.push("check this machine's date; if the CA was replaced, take a copy of an ops.json that is in use".into());
        }
        if has_answered {
            return Err(Failure::Unreachable(problems.join("; ")));
        }
        Err(Failure::Unreachable(format!(
            "the main server did not answer: {}. These are the `urls` in {}",
            problems.join("; "),
            self.file.display()
        )))
    }

    fn request(&self, spec: Spec, url: Url, body: Bytes) -> (reqwest::RequestBuilder, Upload) {
        let method = match spec.method {
            Method::Get => reqwest::Method::GET,
            Method::Post => reqwest::Method::POST,
            Method::Delete => reqwest::Method::DELETE,
        };
        let request = match self.own_token.as_ref().unwrap_or(&self.token).as_str() {
            "" => self.http.request(method, url),
            token => self.http.request(method, url).bearer_auth(token),
        };
        let upload = Upload::new();
        let media_type = match spec.body {
            None => return (request, upload),
            Some(BodyKind::Json) => download::JSON,
            Some(BodyKind::Upload | BodyKind::List) => download::BINARY,
        };
        let request = request.header(header::CONTENT_TYPE, media_type);
        (request.body(upload.body(body)), upload)
    }
}

impl<O: Operation<Output: DeserializeOwned>> Call<O, Failure> for Client {
    fn run(&self, request: O) -> impl Future<Output = Result<O::Output, Failure>> + Send {
        self.call(request)
    }
}

/// Builds the operation's URL below `base`, with its parameters filled in and percent-encoded.
fn address(base: &Url, spec: Spec, suffix: Option<&str>, Parameters(parameters): &Parameters) -> Url {
    let (in_path, in_query): (Vec<_>, Vec<_>) = parameters
        .iter()
        .partition(|(name, _)| spec.has_path_parameter(name));
    let fill = |segment| {
        let parameter = in_path.iter().find(|(name, _)| segment == format!("{{{name}}}"));
        parameter.map_or(segment, |(_, value)| value.as_str())
    };
    let mut url = base.clone();
    if let Ok(mut segments) = url.path_segments_mut() {
        segments
            .pop_if_empty()
            .extend(spec.path.split('/').skip(1).map(fill))
            .extend(suffix);
    }
    if !in_query.is_empty() {
        url.query_pairs_mut().extend_pairs(in_query);
    }
    url
}

async fn refused(response: Response) -> ProblemBody {
    let status = response.status().as_u16();
    let bytes = bounded(response, ANSWER_BYTES_MAX).await.unwrap_or_default();
    serde_json::from_slice(&bytes).unwrap_or_else(|_| ProblemBody {
        kind: "about:blank".into(),
        title: format!("HTTP {status}"),
        status,
        detail: format!("the server answered {status}, without a reason; is this the ops API's address?"),
        errors: Vec::new(),
        awaited: None,
        retry_after_ms: None,
        more: std::collections::BTreeMap::new(),
    })
}

async fn decode<T: DeserializeOwned>(response: Response) -> Result<T, Failure> {
    let bytes = bounded(response, ANSWER_BYTES_MAX).await?;
    let text: &[u8] = if bytes.is_empty() { b"null" } else { &bytes };
    serde_json::from_slice(text).map_err(|error| {
        Failure::Other(format!(
            "the answer cannot be read: {error}; are both of one version?"
        ))
    })
}

async fn bounded(mut response: Response, bytes_max: usize) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    while let Some(piece) = piece(&mut response).await? {
        if bytes.len() + piece.len() > bytes_max {
            return Err(Failure::Other("the answer is longer than any should be".into()));
        }
        bytes.extend_from_slice(&piece);
    }
    Ok(bytes)
}

/// Returns the next chunk of a response's body, or `None` at its end.
pub(super) async fn piece(response: &mut Response) -> Result<Option<Bytes>, Failure> {
    let piece = tokio::time::timeout(SILENCE_MAX, response.chunk()).await;
    piece
        .map_err(|_| silence())
        .and_then(|piece| piece.map_err(|error| sentence(&error)))
        .map_err(|why| {
            Failure::Unreachable(format!(
                "the answer broke off; try again, or see `parikshactl status` ({why})"
            ))
        })
}

fn silence() -> String {
    format!("nothing was sent or received for {} s", SILENCE_MAX.as_secs())
}

/// Formats an error with all its causes, which are more informative than its own message.
fn sentence(error: &reqwest::Error) -> String {
    let mut text = error.to_string();
    let mut cause = std::error::Error::source(error);
    while let Some(inner) = cause {
        text = format!("{text}: {inner}");
        cause = inner.source();
    }
    text
}
