//! The limits that nodes and the centre share, each with its reason. A limit that only one component enforces is
//! defined in that component.

/// The maximum size of a frame (one group commit), including header and hash. It is under a quarter of the size that
/// sled allows for a page, so sled never stores a frame in a separate blob file.
pub const FRAME_BYTES_MAX: usize = 60 * 1024;

/// The maximum size of an encoded record. It fits the longest answer, and still fits into a frame. Programs from before
/// 20 December 2026 accept only 16 KiB.
pub const RECORD_BYTES_MAX: usize = 57 * 1024;

/// The maximum size of a message on the wire.
pub const MESSAGE_BYTES_MAX: usize = 1024 * 1024;

/// The maximum total size of the frames in one Raft entry.
pub const ENTRY_BYTES_MAX: usize = 256 * 1024;

/// The maximum size of a blob's chunk, on the wire and as one row at the centre. A row above 112 KiB could make sled
/// write a file that it never fsyncs.
pub const BLOB_CHUNK_BYTES: usize = 64 * 1024;

/// The maximum size of a blob, such as a sealed paper or an image.
pub const BLOB_BYTES_MAX: usize = 16 * 1024 * 1024;

/// The maximum number of candidates in one command, and in one page of an old roster.
pub const ROSTER_PAGE_MAX: usize = 500;

/// The maximum number of items in one paper.
pub const ITEMS_MAX: usize = 1_000;

/// The maximum number of languages in one paper.
pub const LANGUAGES_MAX: usize = 16;

/// The maximum number of options in one item.
pub const OPTIONS_MAX: usize = 26;

/// The maximum number of rows, columns, gaps, words or positions in one item. These are the things, other than options,
/// that a response can refer to.
pub const NAMED_MAX: usize = 99;

/// The maximum number of parts in one item.
pub const PARTS_MAX: usize = 40;

/// The maximum total size of the texts in one response. It leaves room in the record for the other fields.
pub const RESPONSE_BYTES_MAX: usize = 55 * 1024;

/// The maximum size of one character in UTF-8.
pub const CHAR_BYTES_MAX: usize = 4;

/// The maximum number of characters in a typed text. Three such texts fit into [`RESPONSE_BYTES_MAX`] in any script,
/// and four in Indian scripts.
pub const TEXT_CHARS_MAX: u16 = 4_500;

/// The maximum number of characters in a typed number.
pub const NUMBER_CHARS_MAX: usize = 40;

/// The maximum number of conflicting answers that are kept for one item under the same epoch and sequence number. It is
/// enough for a person to review, and bounds what a flooding client can store.
pub const VERSIONS_MAX: usize = 8;

/// The maximum number of characters in an incident's note.
pub const NOTE_CHARS_MAX: usize = 500;
