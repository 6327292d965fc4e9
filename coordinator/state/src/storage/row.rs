//! The stored encoding of rows. A key is the table's tag followed by big-endian fields, so that encoded keys sort like
//! the typed ones. All keys of a table have the same width. A value is a version byte followed by bincode.

use std::collections::BTreeSet;

use protocol::{
    codec::{self, CodecError},
    exam::ExamId,
    hash::Hash,
    ids::{
        CandidateId, CoordinatorId, DistrictId, Incarnation, ItemNo, KeyVersion, LogId, NodeId, PaperId,
        PaperRef, PaperVersion, Sequence, SittingId,
    },
    site::{Site, VenueId},
    wire::join::Newcomer,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::model::{
    effects::{Changes, KeyPart},
    script::ScriptId,
};

/// The version of every row that has never gained a field.
pub(crate) const FIRST_VERSION: u8 = 1;

/// A row's value. Every type that serde can encode is one, with [`FIRST_VERSION`] as its only version.
///
/// To gain a field, a type gives up serde's traits and implements this trait instead (decision 22). The tests below have
/// an example.
pub(crate) trait RowValue: Sized {
    /// Encodes the value by [`encode_version`], in the oldest version that can hold it. A row that was read must be
    /// written as the same bytes, because snapshots and backups are compared by checksums.
    fn encode(&self) -> Vec<u8>;
    /// Decodes the bytes after the version byte. Returns `None` for an unknown version.
    fn decode(version: u8, fields: &[u8]) -> Option<Result<Self, CodecError>>;
}

impl<V: Serialize + DeserializeOwned> RowValue for V {
    fn encode(&self) -> Vec<u8> {
        encode_version(FIRST_VERSION, self)
    }
    fn decode(version: u8, fields: &[u8]) -> Option<Result<Self, CodecError>> {
        (version == FIRST_VERSION).then(|| codec::decode_large(fields))
    }
}

/// A key of fixed width.
pub(crate) trait RowKey: Ord + Clone + Sized {
    const BYTES: usize;
    /// Appends exactly [`Self::BYTES`] bytes.
    fn write(&self, out: &mut Vec<u8>);
    /// Decodes a key from exactly [`Self::BYTES`] bytes, or returns `None` if they are not a valid key.
    fn read(bytes: &[u8]) -> Option<Self>;
    /// Adds the exams, sittings and papers that the key names.
    fn add_parts(&self, _: &mut BTreeSet<KeyPart>) {}
}

macro_rules! number_key {
    ($($name:ident($inner:ty) $(as $part:ident)?),*) => {$(
        impl RowKey for $name {
            const BYTES: usize = size_of::<$inner>();
            fn write(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.0.to_be_bytes());
            }
            fn read(bytes: &[u8]) -> Option<Self> {
                Some(Self(<$inner>::from_be_bytes(bytes.try_into().ok()?)))
            }
            $(fn add_parts(&self, parts: &mut BTreeSet<KeyPart>) {
                parts.insert(KeyPart::$part(*self));
            })?
        }
    )*};
}

number_key!(
    CandidateId(u32),
    CoordinatorId(u64),
    DistrictId(u16),
    ExamId(u64) as Exam,
    Incarnation(u64),
    ItemNo(u16),
    KeyVersion(u16),
    NodeId(u32),
    PaperId(u32),
    PaperVersion(u16),
    ScriptId(u64),
    Sequence(u64),
    SittingId(u32) as Sitting,
    Number(u64),
    Offset(u32)
);

/// A 64-bit key, usually a sequential number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Number(pub(crate) u64);

/// A 32-bit key, such as a byte offset in a blob or a page number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Offset(pub(crate) u32);

impl RowKey for () {
    const BYTES: usize = 0;
    fn write(&self, _: &mut Vec<u8>) {}
    fn read(bytes: &[u8]) -> Option<Self> {
        bytes.is_empty().then_some(())
    }
}

impl RowKey for Hash {
    const BYTES: usize = 32;
    fn write(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self.as_bytes());
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        Some(Self(bytes.try_into().ok()?))
    }
}

impl<A: RowKey, B: RowKey> RowKey for (A, B) {
    const BYTES: usize = A::BYTES + B::BYTES;
    fn write(&self, out: &mut Vec<u8>) {
        self.0.write(out);
        self.1.write(out);
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (first, second) = bytes.split_at_checked(A::BYTES)?;
        Some((A::read(first)?, B::read(second)?))
    }
    fn add_parts(&self, parts: &mut BTreeSet<KeyPart>) {
        self.0.add_parts(parts);
        self.1.add_parts(parts);
    }
}

impl RowKey for PaperRef {
    const BYTES: usize = <(PaperId, PaperVersion)>::BYTES;
    fn write(&self, out: &mut Vec<u8>) {
        (self.paper, self.version).write(out);
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (paper, version) = RowKey::read(bytes)?;
        Some(Self { paper, version })
    }
    fn add_parts(&self, parts: &mut BTreeSet<KeyPart>) {
        parts.insert(KeyPart::Paper(*self));
    }
}

impl RowKey for LogId {
    const BYTES: usize = <(NodeId, Incarnation)>::BYTES;
    fn write(&self, out: &mut Vec<u8>) {
        (self.node, self.incarnation).write(out);
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (node, incarnation) = RowKey::read(bytes)?;
        Some(Self { node, incarnation })
    }
}

impl RowKey for Site {
    const BYTES: usize = <(DistrictId, Number)>::BYTES;
    fn write(&self, out: &mut Vec<u8>) {
        (self.district, Number(self.venue.map_or(0, |venue| venue.0))).write(out);
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (district, Number(venue)) = RowKey::read(bytes)?;
        let venue = (venue != 0).then_some(VenueId(venue));
        Some(Self { district, venue })
    }
}

impl RowKey for Newcomer {
    const BYTES: usize = 9;
    fn write(&self, out: &mut Vec<u8>) {
        let (kind, id) = match self {
            Self::Node(id) => (0, u64::from(id.0)),
            Self::Coordinator(id) => (1, id.0),
        };
        out.push(kind);
        out.extend_from_slice(&id.to_be_bytes());
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (kind, id) = bytes.split_first()?;
        let id = u64::from_be_bytes(id.try_into().ok()?);
        match kind {
            0 => Some(Self::Node(NodeId(u32::try_from(id).ok()?))),
            1 => Some(Self::Coordinator(CoordinatorId(id))),
            _ => None,
        }
    }
}

impl Changes {
    /// Records a row's new value, or with `None` its removal. Every table writes through this.
    pub(crate) fn write_row<K: RowKey>(&mut self, tag: u8, key: &K, value: Option<Vec<u8>>) {
        key.add_parts(&mut self.key_parts);
        self.rows.insert(key_bytes(tag, key), value);
    }
}

/// Encodes a row's key, including its table's tag.
pub(crate) fn key_bytes<K: RowKey>(tag: u8, key: &K) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(1 + K::BYTES);
    bytes.push(tag);
    key.write(&mut bytes);
    debug_assert_eq!(bytes.len(), 1 + K::BYTES, "a key has its table's width");
    bytes
}

/// Encodes a row's value, including the version byte.
pub(crate) fn value_bytes<V: RowValue>(value: &V) -> Vec<u8> {
    value.encode()
}

/// Encodes a version byte, followed by the fields that a row has in that version.
pub(crate) fn encode_version(version: u8, fields: &impl Serialize) -> Vec<u8> {
    let encoded = codec::encode_large(fields).expect("every row is bounded far below the codec's limit");
    let mut bytes = Vec::with_capacity(1 + encoded.len());
    bytes.push(version);
    bytes.extend_from_slice(&encoded);
    bytes
}

/// Decodes a row's value. The error is a description for people to read.
pub(crate) fn read_value<V: RowValue>(bytes: &[u8]) -> Result<V, String> {
    let (&version, fields) = bytes.split_first().ok_or("it is empty")?;
    let known = V::decode(version, fields)
        .ok_or_else(|| format!("its format version {version} is not known here"))?;
    known.map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::{any_table::AnyTable, paged_table::PagedTable, table::Table};

    fn reads_back<K: RowKey + std::fmt::Debug>(key: &K) {
        let bytes = key_bytes(7, key);
        assert_eq!(bytes.len(), 1 + K::BYTES);
        assert_eq!(K::read(&bytes[1..]).as_ref(), Some(key));
        assert!(
            K::BYTES == 0 || K::read(&bytes[2..]).is_none(),
            "a cut key is refused"
        );
    }

    #[test]
    fn keys_read_back_and_sort_like_their_values() {
        reads_back(&());
        reads_back(&Hash::blake3(b"x"));
        reads_back(&(DistrictId(3), Offset(70_000)));
        reads_back(&Newcomer::Node(NodeId(9)));
        reads_back(&Newcomer::Coordinator(CoordinatorId(u64::MAX)));
        reads_back(&LogId {
            node: NodeId(1),
            incarnation: Incarnation(u64::MAX),
        });
        reads_back(&PaperRef {
            paper: PaperId(1),
            version: PaperVersion(256),
        });
        assert!(key_bytes(1, &Number(255)) < key_bytes(1, &Number(256)));
    }

    /// A row that had only `seats` in version 1.
    #[derive(Debug, Clone, PartialEq)]
    struct Hall {
        seats: u8,
        floor: Option<u8>,
    }

    impl RowValue for Hall {
        fn encode(&self) -> Vec<u8> {
            match self.floor {
                None => encode_version(1, &self.seats),
                Some(floor) => encode_version(2, &(self.seats, floor)),
            }
        }

        fn decode(version: u8, fields: &[u8]) -> Option<Result<Self, CodecError>> {
            let decoded = match version {
                1 => codec::decode_large(fields).map(|seats| (seats, None)),
                2 => codec::decode_large(fields).map(|(seats, floor)| (seats, Some(floor))),
                _ => return None,
            };
            Some(decoded.map(|(seats, floor)| Self { seats, floor }))
        }
    }

    #[test]
    fn a_row_gains_a_field_and_its_old_form_keeps_its_bytes() {
        let stored = [
            (vec![7, 0, 0, 0, 1], vec![1, 30]),
            (vec![7, 0, 0, 0, 2], vec![2, 30, 4]),
        ];
        let (mut whole, mut paged) = (Table::<Offset, Hall>::new(7), PagedTable::<Offset, Hall>::new(7));
        for table in [&mut whole as &mut dyn AnyTable, &mut paged] {
            for (key, value) in &stored {
                table.load(&key[1..], value).unwrap();
            }
            assert_eq!(Vec::from_iter(table.rows()), stored);
        }
        assert_eq!(
            Vec::from_iter(whole.values().map(|hall| hall.floor)),
            [None, Some(4)]
        );
        assert!(read_value::<Hall>(&[3, 30]).unwrap_err().contains("version 3"));
    }

    #[test]
    fn a_value_of_an_unknown_version_is_refused_by_name() {
        let mut bytes = value_bytes(&5u32);
        assert_eq!(read_value::<u32>(&bytes), Ok(5));
        bytes[0] = 9;
        assert!(read_value::<u32>(&bytes).unwrap_err().contains("version 9"));
    }
}
