//! A keep-alive HTTP/1.1 connection by hand: a request's bytes out, its answer in, as a browser that sends one request at a
//! time. Thousands of these share a core with what they measure, so they do little and hold no buffer while nothing comes.

use std::{
    cell::RefCell,
    future::poll_fn,
    io,
    pin::Pin,
    task::{Poll, ready},
};

use anyhow::ensure;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf};

/// What is read at once; a whole thread has one such buffer.
const READ_BYTES: usize = 16 * 1024;

/// The longest answer: a sealed paper of a hundred items in three languages is far below it.
const ANSWER_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Header lines of an answer.
const HEADERS_MAX: usize = 32;

thread_local! {
    static INPUT: RefCell<Box<[u8]>> = RefCell::new(vec![0; READ_BYTES].into());
}

/// An open connection, over TLS or not.
#[derive(Debug)]
pub struct Connection<S> {
    /// What it goes over.
    pub stream: S,
    /// Whether it has carried an answer: the server may have closed it since.
    pub was_used: bool,
}

/// An HTTP response that was read whole.
#[derive(Debug)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// Whether the server will close the connection.
    pub is_last: bool,
    bytes: Vec<u8>,
    body_from: usize,
}

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The connection ended before an answer began.
    #[error("the server closed the connection instead of an answer")]
    Closed,
    /// The connection ended within an answer.
    #[error("the connection ended within an answer")]
    BrokenOff,
    /// What came is no answer that this client reads.
    #[error("the server gave {0}")]
    Unexpected(String),
}

/// The head of an answer.
struct Head {
    status: u16,
    bytes: usize,
    body_bytes: usize,
    is_last: bool,
}

/// A request's bytes; a `POST` brings JSON.
pub fn request(method: &str, path: &str, token: &str, body: &str) -> Vec<u8> {
    let mut text = format!("{method} {path} HTTP/1.1\r\nhost: localhost\r\n");
    if !token.is_empty() {
        text.extend(["authorization: Bearer ", token, "\r\n"]);
    }
    if method == "POST" {
        let length = body.len().to_string();
        text.extend([
            "content-type: application/json\r\ncontent-length: ",
            &length,
            "\r\n",
        ]);
    }
    text.extend(["\r\n", body]);
    text.into_bytes()
}

// === impl Answer ===

impl Answer {
    /// The bytes after the response's header.
    pub fn body(&self) -> &[u8] {
        &self.bytes[self.body_from..]
    }

    /// The bytes of its header and body together.
    pub fn size(&self) -> usize {
        self.bytes.len()
    }
}

// === impl Connection ===

impl<S: AsyncRead + AsyncWrite + Unpin> Connection<S> {
    /// Over a stream whose handshake is done.
    pub fn new(stream: S) -> Self {
        Self {
            stream,
            was_used: false,
        }
    }

    /// Sends a request and reads its answer.
    pub async fn exchange(&mut self, request: &[u8]) -> Result<Answer, Failure> {
        self.stream
            .write_all(request)
            .await
            .map_err(|_| Failure::Closed)?;
        self.stream.flush().await.map_err(|_| Failure::Closed)?;
        let mut bytes = Vec::new();
        let mut head: Option<Head> = None;
        loop {
            let got = self.read_into(&mut bytes).await;
            match got {
                Ok(0) | Err(_) if bytes.is_empty() => return Err(Failure::Closed),
                Ok(0) | Err(_) => return Err(Failure::BrokenOff),
                Ok(_) => {}
            }
            if head.is_none() {
                head = parse_head(&bytes)?;
            }
            if let Some(head) = &head {
                let total = head.bytes + head.body_bytes;
                if bytes.len() > total {
                    return Err(Failure::Unexpected("an answer longer than it says".into()));
                }
                if bytes.len() == total {
                    self.was_used = true;
                    return Ok(Answer {
                        status: head.status,
                        body_from: head.bytes,
                        is_last: head.is_last,
                        bytes,
                    });
                }
            }
        }
    }

    /// Sends a [`request`] whose answer must be 200 and JSON.
    pub async fn ask(
        &mut self,
        method: &str,
        path: &str,
        token: &str,
        body: &str,
    ) -> anyhow::Result<serde_json::Value> {
        let answer = self.exchange(&request(method, path, token, body)).await?;
        let text = String::from_utf8_lossy(answer.body());
        ensure!(answer.status == 200, "{path}: {} {text}", answer.status);
        Ok(serde_json::from_str(&text)?)
    }

    /// Adds what has come to `bytes`.
    async fn read_into(&mut self, bytes: &mut Vec<u8>) -> io::Result<usize> {
        poll_fn(|context| {
            INPUT.with_borrow_mut(|input| {
                let mut input = ReadBuf::new(input);
                ready!(Pin::new(&mut self.stream).poll_read(context, &mut input))?;
                bytes.extend_from_slice(input.filled());
                Poll::Ready(Ok(input.filled().len()))
            })
        })
        .await
    }
}

/// The head of an answer, once it is whole.
fn parse_head(bytes: &[u8]) -> Result<Option<Head>, Failure> {
    let unexpected = |what: &str| Failure::Unexpected(what.to_owned());
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut answer = httparse::Response::new(&mut headers);
    let parsed = answer
        .parse(bytes)
        .map_err(|error| unexpected(&error.to_string()))?;
    let httparse::Status::Complete(head_bytes) = parsed else {
        return Ok(None);
    };
    let value = |name: &str| {
        let header = answer
            .headers
            .iter()
            .find(|header| header.name.eq_ignore_ascii_case(name));
        header.and_then(|header| std::str::from_utf8(header.value).ok())
    };
    let status = answer.code.unwrap_or_default();
    let body_bytes = match value("content-length") {
        Some(length) => length
            .parse()
            .map_err(|_| unexpected("a length that is no number"))?,
        None if matches!(status, 204 | 304) => 0,
        None => return Err(unexpected("an answer without a length")),
    };
    if body_bytes > ANSWER_BYTES_MAX {
        return Err(unexpected("an answer that is too long"));
    }
    let is_last = value("connection").is_some_and(|value| value.eq_ignore_ascii_case("close"));
    Ok(Some(Head {
        status,
        bytes: head_bytes,
        body_bytes,
        is_last,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_is_read_once_it_is_whole() {
        let text = b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\nConnection: close\r\n\r\nhello";
        for cut in 0..text.len() - 5 {
            assert!(parse_head(&text[..cut]).unwrap().is_none(), "{cut}");
        }
        let head = parse_head(text).unwrap().unwrap();
        assert_eq!(
            (head.status, head.bytes + head.body_bytes, head.is_last),
            (200, text.len(), true)
        );
    }

    #[test]
    fn an_answer_is_measured_once_its_head_is_complete() {
        let answer = b"HTTP/1.1 503 Service Unavailable\r\nRetry-After: 2\r\nContent-Length: 5\r\n\r\nlater";
        assert!(parse_head(&answer[..40]).unwrap().is_none());
        let head = parse_head(answer).unwrap().unwrap();
        assert_eq!((head.status, head.body_bytes), (503, 5));
        assert_eq!(&answer[head.bytes..], b"later");
    }

    #[test]
    fn an_answer_without_an_end_or_without_measure_is_refused() {
        for text in [
            "HTTP/1.1 200 OK\r\n\r\n",
            "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n",
            "HTTP/1.1 200 OK\r\ncontent-length: 99999999999\r\n\r\n",
            "HTTP/1.1 200 OK\r\ncontent-length: x\r\n\r\n",
            "SMTP\r\n\r\n",
        ] {
            assert!(parse_head(text.as_bytes()).is_err(), "{text}");
        }
    }
}
