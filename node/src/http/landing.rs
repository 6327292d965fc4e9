//! The response to plain HTTP at the HTTPS port and at `http.landing_address`. It only leads to HTTPS, and never serves
//! a part of the exam. A node with a host name redirects. A node with only an IP address first explains the browser's
//! certificate warning, and offers the LAN CA's certificate if it has one.

use std::{collections::BTreeMap, convert::Infallible, sync::LazyLock};

use askama::Template;
use axum::{
    http::{HeaderValue, Request, StatusCode, header},
    response::{Html, IntoResponse, Redirect, Response},
};
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use protocol::language::is_right_to_left;
use serde::Deserialize;
use tokio::net::TcpStream;

use super::backend::Backend;

const HEAD_BYTES_MAX: usize = 16 * 1024;
const PEM_BEGIN: &str = "-----BEGIN CERTIFICATE-----";

static TEXTS: LazyLock<BTreeMap<String, Texts>> =
    LazyLock::new(|| serde_json::from_str(include_str!("landing.json")).expect("a test reads these texts"));

#[derive(Deserialize)]
struct Texts {
    language: String,
    title: String,
    why: String,
    check: String,
    steps: String,
    open: String,
    end_warning: String,
    limited: String,
    not_on_android: String,
    not_for_students: String,
    keep: String,
    full_trust: String,
    download: String,
    install: String,
}

#[derive(Template)]
#[template(path = "landing.html")]
struct Landing<'a> {
    language: &'a str,
    direction: &'a str,
    words: &'a Texts,
    languages: &'a BTreeMap<String, Texts>,
    url: &'a str,
    path: &'a str,
    has_certificate: bool,
    /// Whether the chain has an intermediate CA. A CA from 0.6.0 has none, and has its constraints only on the root,
    /// where Chrome on Android ignores them.
    has_intermediate: bool,
}

/// Serves one request and closes the connection. The caller applies the timeout, as for a TLS handshake.
pub(super) async fn serve(backend: &Backend, stream: TcpStream) {
    let service = service_fn(|request: Request<Incoming>| {
        let (catalogue, own) = (backend.feed().catalogue(), backend.attempts().table().own());
        let mut response = match catalogue.node(own) {
            Some(node) => answer(
                &request,
                &node.candidate_url,
                catalogue.web.get(&own).map(String::as_str),
            ),
            None => (
                StatusCode::SERVICE_UNAVAILABLE,
                [(header::REFRESH, "3")],
                "The exam server is starting.",
            )
                .into_response(),
        };
        response
            .headers_mut()
            .insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        std::future::ready(Ok::<_, Infallible>(response))
    });
    let connection = http1::Builder::new()
        .keep_alive(false)
        .header_read_timeout(None)
        .max_buf_size(HEAD_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), service);
    // An error means that the client has gone away, which needs no handling.
    let _ = connection.await;
}

/// Builds the redirect or the landing page. `url` is the node's registered URL, so nothing in the request decides which
/// host a candidate is sent to.
fn answer<B>(request: &Request<B>, url: &str, chain: Option<&str>) -> Response {
    let path = match request.uri().path() {
        "/hall" | "/hall/" => "/hall",
        _ => "/",
    };
    if link::web::name_in(url).is_some() {
        return Redirect::temporary(&format!("{url}{path}")).into_response();
    }
    let certificate = chain.and_then(|chain| lan_ca_in(chain, url));
    match (request.uri().path(), certificate) {
        ("/pariksha.crt", Some(certificate)) => {
            return (
                [(header::CONTENT_TYPE, "application/x-x509-ca-cert")],
                certificate.to_owned(),
            )
                .into_response();
        }
        ("/" | "/hall" | "/hall/", _) => {}
        _ => return (StatusCode::NOT_FOUND, format!("The exam page is at {url}")).into_response(),
    }
    let language = language_of(request);
    let page = Landing {
        language,
        direction: if is_right_to_left(language) { "rtl" } else { "ltr" },
        words: &TEXTS[language],
        languages: &TEXTS,
        url,
        path,
        has_certificate: certificate.is_some(),
        has_intermediate: chain.is_some_and(|chain| chain.matches(PEM_BEGIN).count() > 2),
    };
    Html(page.render().expect("a template of texts alone always renders")).into_response()
}

/// Returns the LAN CA's certificate if `chain` was issued for the IP address in `url`. In the feed, only the LAN CA
/// issues chains for an address, and they end with its certificate.
fn lan_ca_in<'a>(chain: &'a str, url: &str) -> Option<&'a str> {
    let address = crate::identity::web_certificate::address_in(url)?;
    let last = chain.rfind(PEM_BEGIN)?;
    link::web::is_for(chain, &address.to_string()).then(|| &chain[last..])
}

/// Returns the language that the query names, such as `?mr`, or else the first supported language in `Accept-Language`,
/// or else English.
fn language_of<B>(request: &Request<B>) -> &str {
    let accepted = request
        .headers()
        .get(header::ACCEPT_LANGUAGE)
        .and_then(|value| value.to_str().ok());
    let codes = accepted
        .unwrap_or_default()
        .split(',')
        .filter_map(|one| one.trim().split(['-', ';']).next());
    let mut wanted = request.uri().query().into_iter().chain(codes);
    wanted.find(|code| TEXTS.contains_key(*code)).unwrap_or("en")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn get(target: &str) -> Request<()> {
        let request = Request::get(target).header(header::HOST, "elsewhere.example");
        request
            .header(header::ACCEPT_LANGUAGE, "de, mr-IN;q=0.8")
            .body(())
            .unwrap()
    }

    #[test]
    fn it_speaks_every_language_of_the_exam_page() {
        for language in page::LANGUAGES {
            assert_eq!(language_of(&get(&format!("/?{language}"))), *language);
        }
        assert_eq!(language_of(&get("/?unknown")), "mr");
    }

    #[test]
    fn a_node_with_a_name_redirects_and_one_without_the_lan_ca_offers_no_certificate() {
        let redirect = answer(&get("/hall"), "https://pune-1.exam.example", None);
        assert_eq!(
            redirect.headers()[header::LOCATION],
            "https://pune-1.exam.example/hall"
        );
        let status = |target| answer(&get(target), "https://10.0.0.1", None).status().as_u16();
        assert_eq!(
            ["/", "/pariksha.crt", "/api/v1/sittings"].map(status),
            [200, 404, 404]
        );
    }
}
