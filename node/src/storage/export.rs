//! Exported logs: frames encrypted to the cluster's key and signed by this node, for when the WAN does not come back.
//! The running node produces them for its operator port and the hall page, and `pariksha-node log export` does so while
//! the node is stopped. Only the cluster can decrypt them.

use std::{io, path::Path};

use bytes::Bytes;
use ed25519_dalek::SigningKey;
use futures::{Stream, stream};
use protocol::{
    cluster::Credentials,
    export::{ExportError, ExportWriter},
    ids::{LogId, Sequence},
    time::Instant,
    watermark::Watermark,
};
use store::frames::FrameReader;

use crate::{
    clock::DistrictTime,
    disk_work::disk_work,
    identity::{credentials, join},
    log::on_disk::LogsOnDisk,
};

/// The number of bytes of frames that are read and encrypted in one step.
const STEP_BYTES: usize = 1024 * 1024;

/// The credentials and key with which this node signs exported files.
#[derive(Clone)]
pub struct ExportSigner {
    credentials: Credentials,
    signing_key: SigningKey,
}

#[derive(Clone)]
pub struct Exporter {
    maker: ExportSigner,
    on_disk: LogsOnDisk,
    time: DistrictTime,
}

/// The state of an export between two steps.
struct ExportInProgress {
    writer: Option<ExportWriter>,
    reader: FrameReader,
    next: Sequence,
    until: Sequence,
}

// === impl ExportSigner ===

impl ExportSigner {
    /// Loads the signer from the identity directory. Returns `None` if this node has no endorsement, which is the
    /// cluster's signature on its key.
    pub fn load(identity_directory: &Path) -> Result<Option<Self>, anyhow::Error> {
        let Some(credentials) = credentials::load(identity_directory)? else {
            return Ok(None);
        };
        let signing_key = join::load_signing_key(identity_directory)?;
        Ok(Some(Self {
            credentials,
            signing_key,
        }))
    }

    /// Returns the cluster's keys and its endorsement of this node.
    pub fn credentials(&self) -> &Credentials {
        &self.credentials
    }

    /// Begins the export of `log` from the frame that starts at `from`. Returns the writer and the header's bytes.
    pub fn begin(
        &self,
        log: LogId,
        from: Sequence,
        at: Instant,
    ) -> Result<(ExportWriter, Vec<u8>), ExportError> {
        let signing_key = self.signing_key.clone();
        ExportWriter::begin(&self.credentials, signing_key, (log, from), at, &rand::random())
    }
}

// === impl Exporter ===

impl Exporter {
    pub fn new(maker: ExportSigner, on_disk: LogsOnDisk, time: DistrictTime) -> Self {
        Self { maker, on_disk, time }
    }

    pub fn logs(&self) -> Vec<(LogId, Watermark)> {
        self.on_disk.logs()
    }

    /// Streams `log` from the frame that contains `from` to its current head, or returns `None` if it is not on this
    /// disk. If the stream fails, the file lacks its end marker, and every reader rejects it.
    pub async fn file(
        &self,
        log: LogId,
        from: Sequence,
    ) -> io::Result<Option<impl Stream<Item = io::Result<Bytes>> + use<>>> {
        let own = &self.on_disk.own.reader;
        let mut others = self.on_disk.others().into_iter();
        let reader = if own.id() == log {
            Some(own.clone())
        } else {
            others.find(|reader| reader.id() == log)
        };
        let Some(reader) = reader else {
            return Ok(None);
        };
        let until = reader.head().sequence;
        let peek = reader.clone();
        let first = disk_work(move || peek.read(from, 1)).await;
        let first = first.map_err(io::Error::other)?;
        let next = first.first().map_or(until.next(), protocol::frame::Frame::first);
        let (writer, header) = self
            .maker
            .begin(log, next, self.time.now())
            .map_err(io::Error::other)?;
        let making = ExportInProgress {
            writer: Some(writer),
            reader,
            next,
            until,
        };
        let header = stream::once(async { Ok(Bytes::from(header)) });
        let pieces = stream::try_unfold(making, |making| disk_work(|| step(making)));
        Ok(Some(futures::StreamExt::chain(header, pieces)))
    }
}

/// Produces the next chunk of the export: some frames, or after the last frame the end marker, and after that `None`.
fn step(mut making: ExportInProgress) -> io::Result<Option<(Bytes, ExportInProgress)>> {
    let Some(mut writer) = making.writer.take() else {
        return Ok(None);
    };
    let frames = making
        .reader
        .read(making.next, STEP_BYTES)
        .map_err(io::Error::other)?;
    let mut bytes = Vec::new();
    for frame in frames.iter().filter(|frame| frame.last() <= making.until) {
        bytes.extend_from_slice(&writer.frame(frame).map_err(io::Error::other)?);
        making.next = frame.last().next();
    }
    if bytes.is_empty() {
        bytes = writer.end().0;
    } else {
        making.writer = Some(writer);
    }
    Ok(Some((bytes.into(), making)))
}
