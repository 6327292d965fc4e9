//! The nodes' logs, and proofs made from them. `{log}` is `<node>-<incarnation>`.

pub(crate) mod proofs;

use protocol::export::Extent;
use serde::{Deserialize, Serialize};
use store::exported::Exported;

use crate::{
    ClusterRow, Document, Download, ImportedPart, ReceiptAnswer, ReceiptQuestion, SignedHead, Upload,
    operation::operations,
};

operations! {
    /// Returns the cluster's public key. It is used to check receipts offline.
    Get "/api/v1/cluster", Overview,
    GetCluster {} => ClusterRow;

    /// Checks a candidate's receipt against the stored answers and scores.
    Post "/api/v1/receipts/check", Records [Shows("receipt")],
    CheckReceipt {} with ReceiptQuestion => ReceiptAnswer;

    /// Lists the logs, and how much of each the centre has.
    Get "/api/v1/logs", Monitor,
    ListLogs {} => Vec<LogRow>;

    /// Returns the list of logs with the cluster's signature.
    Get "/api/v1/logs/signed", Monitor,
    GetSignedLogList {
        /// Lists only the logs of the district with this name or number.
        district: Option<String>,
    } => Document as [TEXT];

    /// Imports a part of an exported log. The body is the file's header and some of its pieces. Sending a part twice
    /// changes nothing. Altered parts, other clusters' files and gaps are refused.
    Post "/api/v1/logs/import", Recover,
    ImportLog {
        /// The index of the part's first piece. It is ignored without `after`.
        index: Option<u64>,
        /// The last sequence number before the part. The default is the value in the file's header.
        after: Option<u64>,
    } with Upload => ImportedPart;

    /// Finishes the import of a file. If the file has all logs of a node, it confirms that the node has delivered every
    /// sitting that had ended when the file was made.
    Post "/api/v1/logs/import/finish", Recover,
    FinishLogImport {} with ExportEnds => FinishedImport;

    /// Downloads a log's frames. Each is its length (4 bytes, big-endian) and its bytes. Refused if the frames have
    /// answers to a sitting of an exam that is not closed yet.
    Get "/api/v1/logs/{log}/frames", Records [Shows("frames")],
    ExportFrames {
        log: String,
        /// The first sequence number to export.
        from: Option<u64>,
        /// The last exported frame ends at or before this sequence number.
        to: Option<u64>,
    } => Download as [BINARY];

    /// Lists the received frames that conflict with a log's stored history. They are kept as evidence.
    Get "/api/v1/logs/{log}/forks", Records,
    ListForks { log: String } => Vec<ForkRow>;
}

/// The signed beginning and end of each log in an exported file.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ExportEnds {
    /// All logs in the order of the file, including logs without frames.
    pub logs: Vec<ExportEnd>,
}

/// One log of an exported file, without its frames.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ExportEnd {
    /// The log's header followed by its end piece, in hexadecimal.
    pub bytes: FrameHex,
    /// The number of frames between the header and the end piece.
    pub frames: u64,
    /// The log's last sequence number.
    pub last: u64,
}

/// The deliveries that an imported file has confirmed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FinishedImport {
    /// One English sentence for each sitting that a node has completely delivered with this file.
    pub confirmed: Vec<String>,
    /// What the node's exam centre has still not delivered, and any reason why the file does not count as a
    /// confirmation, in English.
    pub warnings: Vec<String>,
}

impl ExportEnds {
    /// Adds the log whose end `file` has just read.
    pub fn push<R: std::io::Read>(&mut self, header: &[u8], extent: Extent, file: &Exported<R>) {
        self.logs.push(ExportEnd {
            bytes: FrameHex([header, file.end_piece()].concat()),
            frames: extent.frames,
            last: extent.head.sequence.0,
        });
    }
}

/// A node's log, as far as the centre has stored it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct LogRow {
    /// The log's id, `<node>-<incarnation>`.
    pub log: String,
    /// The id of the node that writes it.
    pub node: u32,
    /// The name of that node.
    pub name: String,
    /// The last sequence number that the centre has.
    pub sequence: u64,
    /// The hash of the last frame.
    pub hash: String,
    /// The number of stored frames.
    pub frames: u64,
    /// The number of records that are answers.
    pub answered: u64,
    /// The number of records that this version cannot read. They are stored all the same.
    pub unreadable: u64,
    /// The number of frames that conflict with the stored history, and are kept as evidence.
    pub forks: u64,
    /// The latest end of the log that the node signed and the centre recorded.
    pub signed_head: Option<SignedHead>,
}

/// A frame that conflicts with a log's stored history, and is kept as evidence.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ForkRow {
    /// When the frame arrived, in milliseconds since 1970 (UTC).
    pub at: i64,
    /// The node or import that brought it.
    pub by: String,
    /// The first sequence number that the frame claims.
    pub first: u64,
    /// The last sequence number that the frame claims.
    pub last: u64,
    /// The frame's hash, in hexadecimal digits.
    pub hash: String,
    /// The whole frame as it came. Empty while it has answers to a sitting of an exam that is not closed yet.
    pub frame: FrameHex,
}

/// A frame's bytes, as hexadecimal digits in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(try_from = "String", into = "String")]
#[cfg_attr(test, schemars(with = "String"))]
pub struct FrameHex(pub Vec<u8>);

impl From<FrameHex> for String {
    fn from(frame: FrameHex) -> Self {
        hex::encode(frame.0)
    }
}

impl TryFrom<String> for FrameHex {
    type Error = hex::FromHexError;

    fn try_from(digits: String) -> Result<Self, Self::Error> {
        hex::decode(digits).map(Self)
    }
}
