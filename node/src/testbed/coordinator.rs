//! A mock coordinator that speaks the protocol, keeps everything in memory and misbehaves on request.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use daemon::{Clock, SystemClock};
use link::{Accepted, Connection, Endpoint, FramedStream, PeerName};
use protocol::{
    feed::{DocumentKey, FeedEntry, HeldDocument},
    frame::Frame,
    hash::Hash,
    ids::{LogId, Revision, Sequence},
    limits::BLOB_CHUNK_BYTES,
    time::Instant,
    watermark::{Continuity, Watermark},
    wire::{
        centre::{BlobAnswer, Down, FeedMessage, FramesAnswer, Open, Refusal, Up},
        peer::Logs,
        whereabouts::Whereabouts,
    },
};
use tokio::task::JoinSet;

use super::Cluster;

/// The mock coordinator's data, counters and injected faults.
#[derive(Default)]
pub(crate) struct Contents {
    pub(crate) logs: BTreeMap<LogId, Vec<Frame>>,
    /// The number of duplicate frames that were received and ignored.
    pub(crate) repeats: usize,
    pub(crate) reports: usize,
    pub(crate) documents: Vec<FeedEntry>,
    pub(crate) blobs: BTreeMap<Hash, Bytes>,
    pub(crate) blob_offsets: Vec<u64>,
    pub(crate) messages: usize,
    /// Closes the connection instead of answering every Nth frame message.
    pub(crate) tear_every: Option<usize>,
    /// Refuses every Nth frame message as busy.
    pub(crate) busy_every: Option<usize>,
    /// Sends every reply on the shipping stream twice.
    pub(crate) repeat_answers: bool,
    pub(crate) clock_off_ms: i64,
    /// Ends each blob stream after this many chunks.
    pub(crate) chunks_max: Option<usize>,
    /// Ends each feed stream after this many documents that the node lacks.
    pub(crate) differences_max: Option<usize>,
    /// The number of queries for a candidate's seat so far. `whereabouts` is the reply to them.
    pub(crate) questions: usize,
    pub(crate) whereabouts: Option<Whereabouts>,
    pub(crate) ignores_questions: bool,
}

impl Contents {
    pub(crate) fn watermark(&self, log: &LogId) -> Watermark {
        self.logs
            .get(log)
            .and_then(|frames| frames.last())
            .map_or_default(Watermark::after)
    }

    fn take(&mut self, log: LogId, frames: Vec<Bytes>) -> Down {
        for bytes in frames {
            let frame = Frame::parse(bytes).unwrap();
            assert_eq!(frame.log(), log);
            match self.watermark(&log).continuity(&frame) {
                Continuity::Next => self.logs.entry(log).or_default().push(frame),
                Continuity::Held => self.repeats += 1,
                Continuity::Gap { from } => {
                    return Down::Refused {
                        log,
                        reason: Refusal::Gap(from),
                    };
                }
                Continuity::Fork => {
                    return Down::Refused {
                        log,
                        reason: Refusal::Fork(frame.first()),
                    };
                }
            }
        }
        Down::Delivered {
            log,
            watermark: self.watermark(&log),
        }
    }
}

/// The mock coordinator. Dropping it closes its connections.
pub(crate) struct Coordinator {
    pub(crate) held: Arc<Mutex<Contents>>,
    pub(crate) address: SocketAddr,
    endpoint: Endpoint,
    tasks: JoinSet<()>,
}

impl Drop for Coordinator {
    fn drop(&mut self) {
        self.endpoint.close();
    }
}

impl Coordinator {
    pub(crate) fn start(cluster: &Cluster, port: u16, held: Arc<Mutex<Contents>>) -> Self {
        Self::start_as(1, cluster, port, held)
    }

    pub(crate) fn start_as(id: u64, cluster: &Cluster, port: u16, held: Arc<Mutex<Contents>>) -> Self {
        let endpoint = cluster.endpoint(PeerName::Coordinator(id), port);
        let address = endpoint.local_addr().unwrap();
        let mut tasks = JoinSet::new();
        let (listener, shared) = (endpoint.clone(), Arc::clone(&held));
        tasks.spawn(async move {
            let mut links = JoinSet::new();
            while let Some(incoming) = listener.accept().await {
                let shared = Arc::clone(&shared);
                links.spawn(async move {
                    if let Ok(Accepted::Member(connection)) = incoming.establish().await {
                        serve_link(connection, shared).await;
                    }
                });
            }
        });
        Self {
            held,
            address,
            endpoint,
            tasks,
        }
    }

    pub(crate) fn answer_tcp(&mut self, listener: tokio::net::TcpListener) {
        self.tasks.spawn(self.endpoint.clone().answer_tcp(listener));
    }

    pub(crate) fn held<T>(&self, look: impl FnOnce(&mut Contents) -> T) -> T {
        look(&mut self.held.lock().unwrap())
    }
}

async fn serve_link(connection: Connection, held: Arc<Mutex<Contents>>) {
    if let Ok(mut stream) = connection.open().await {
        let _ = stream.send_message(&protocol::history::History::default()).await;
        let _ = stream.finish();
    }
    let mut streams = JoinSet::new();
    while let Ok(mut stream) = connection.accept_stream().await {
        let (connection, held) = (connection.clone(), Arc::clone(&held));
        streams.spawn(async move {
            match stream.recv_message::<Open>().await {
                Ok(Some(Open::Ship)) => serve_ship(&connection, stream, &held).await,
                Ok(Some(Open::Follow(documents))) => serve_follower(stream, documents, &held).await,
                Ok(Some(Open::Blob { hash, offset })) => serve_blob(stream, hash, offset, &held).await,
                Ok(Some(Open::Frames { log, from })) => serve_frames(stream, log, from, &held).await,
                Ok(Some(Open::Whereabouts { .. })) => serve_question(stream, &held).await,
                Ok(Some(Open::Logs)) => serve_logs(stream, &held).await,
                Ok(
                    Some(
                        Open::Introduce(_)
                        | Open::IntroduceAt(_)
                        | Open::Unused
                        | Open::Bundle
                        | Open::Totals(_)
                        | Open::Move(_)
                        | Open::Lost(_)
                        | Open::Certificates(_)
                        | Open::WebRequest(_)
                        | Open::LostChange(_),
                    )
                    | None,
                )
                | Err(_) => {}
            }
        });
    }
}

async fn serve_frames(mut stream: FramedStream, log: LogId, from: Sequence, held: &Mutex<Contents>) {
    let (frames, end) = {
        let held = held.lock().unwrap();
        let frames = held.logs.get(&log).cloned().unwrap_or_default();
        (frames, held.watermark(&log))
    };
    let frames = frames.iter().filter(|frame| frame.last() >= from);
    let frames = frames.map(|frame| frame.bytes().clone()).collect();
    let _ = stream.send_message(&FramesAnswer::Frames(frames)).await;
    let _ = stream.send_message(&FramesAnswer::End(end)).await;
    let _ = stream.finish();
}

async fn serve_question(mut stream: FramedStream, held: &Mutex<Contents>) {
    let (answer, is_ignored) = {
        let mut held = held.lock().unwrap();
        held.questions += 1;
        (held.whereabouts.clone(), held.ignores_questions)
    };
    if is_ignored {
        std::future::pending::<()>().await;
    }
    let _ = stream.send_message(&answer).await;
    let _ = stream.finish();
}

async fn serve_logs(mut stream: FramedStream, held: &Mutex<Contents>) {
    let logs = {
        let held = held.lock().unwrap();
        held.logs.keys().map(|log| (*log, held.watermark(log))).collect()
    };
    let _ = stream.send_message(&Logs { logs }).await;
    let _ = stream.finish();
}

fn hits(every: Option<usize>, count: usize) -> bool {
    every.is_some_and(|every| count.is_multiple_of(every))
}

async fn serve_ship(connection: &Connection, mut stream: FramedStream, held: &Mutex<Contents>) {
    while let Ok(Some(message)) = stream.recv_message::<Up>().await {
        let message = match message {
            Up::Chain(chain) => Up::Frames {
                log: chain.log(),
                frames: chain
                    .frames()
                    .unwrap()
                    .iter()
                    .map(|frame| frame.bytes().clone())
                    .collect(),
            },
            other => other,
        };
        let (answer, twice) = {
            let mut held = held.lock().unwrap();
            let twice = held.repeat_answers;
            let answer = match message {
                Up::Chain(_) => unreachable!("chains were turned into frames"),
                Up::NotReady(_)
                | Up::Health(_)
                | Up::Preparation(_)
                | Up::Checkup(_)
                | Up::PeerLogEnds(_) => continue,
                Up::Logs(logs) => {
                    Down::Watermarks(logs.iter().map(|log| (*log, held.watermark(log))).collect())
                }
                Up::Report(report) => {
                    held.reports += 1;
                    Down::Time {
                        asked_ms: report.asked_ms,
                        now: Instant(SystemClock.wall_ms() + held.clock_off_ms),
                    }
                }
                Up::Frames { log, frames } => {
                    held.messages += 1;
                    if hits(held.busy_every, held.messages) {
                        Down::Refused {
                            log,
                            reason: Refusal::Busy("no leader".into()),
                        }
                    } else {
                        let answer = held.take(log, frames);
                        if hits(held.tear_every, held.messages) {
                            return connection.close("torn by the test");
                        }
                        answer
                    }
                }
            };
            (answer, twice)
        };
        for _ in 0..=usize::from(twice) {
            let _ = stream.send_message(&answer).await;
        }
    }
}

async fn serve_follower(mut stream: FramedStream, documents: Vec<HeldDocument>, held: &Mutex<Contents>) {
    let (instead, gone, after, differences_max) = {
        let held = held.lock().unwrap();
        let is_other = |entry: &&FeedEntry| !documents.contains(&HeldDocument::of(entry));
        let is_gone = |key: &DocumentKey| held.documents.iter().all(|entry| entry.document.key() != *key);
        (
            held.documents
                .iter()
                .filter(is_other)
                .cloned()
                .collect::<Vec<_>>(),
            documents
                .iter()
                .map(|one| one.key)
                .filter(is_gone)
                .collect::<Vec<_>>(),
            held.documents
                .iter()
                .map(|entry| entry.revision)
                .max()
                .unwrap_or_default(),
            held.differences_max,
        )
    };
    for (count, entry) in instead.into_iter().enumerate() {
        if differences_max == Some(count) {
            return;
        }
        let _ = stream.send_message(&FeedMessage::Instead(Box::new(entry))).await;
    }
    if !gone.is_empty() {
        let _ = stream.send_message(&FeedMessage::Gone(gone)).await;
    }
    serve_feed(stream, after, held).await;
}

async fn serve_feed(mut stream: FramedStream, mut after: Revision, held: &Mutex<Contents>) {
    loop {
        let newer: Vec<FeedEntry> = {
            let held = held.lock().unwrap();
            held.documents
                .iter()
                .filter(|entry| entry.revision > after)
                .cloned()
                .collect()
        };
        for entry in newer {
            after = after.max(entry.revision);
            if stream
                .send_message(&FeedMessage::Entry(Box::new(entry)))
                .await
                .is_err()
            {
                return;
            }
        }
        if stream.send_message(&FeedMessage::UpToDate(after)).await.is_err() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

async fn serve_blob(mut stream: FramedStream, hash: Hash, offset: u64, held: &Mutex<Contents>) {
    let (blob, chunks_max) = {
        let mut held = held.lock().unwrap();
        held.blob_offsets.push(offset);
        (held.blobs.get(&hash).cloned(), held.chunks_max)
    };
    let Some(blob) = blob else {
        let _ = stream.send_message(&BlobAnswer::Unknown).await;
        return;
    };
    let rest = blob.slice(offset as usize..);
    for (count, chunk) in rest.chunks(BLOB_CHUNK_BYTES).enumerate() {
        if chunks_max == Some(count) {
            return;
        }
        let _ = stream
            .send_message(&BlobAnswer::Chunk(Bytes::copy_from_slice(chunk)))
            .await;
    }
    let _ = stream.send_message(&BlobAnswer::End).await;
    let _ = stream.finish();
}
