//! Gives all papers with the same number of questions an outline of the same length. Whoever carries a bundle sees the
//! length of each piece, and a setter could tell from it which drawn paper has their question of a rare kind.
//!
//! Released nodes refuse bytes after a document, so the padding is inside it. An outline is a map, in which a later
//! entry replaces an earlier one with the same key. Each question is therefore preceded by a filler with its number.

use protocol::{
    codec::{self, CodecError},
    feed::{Document, FeedEntry},
    limits::PARTS_MAX,
    outline::{ItemOutline, KindOf, Outline, PartKind, ResponseKind},
};

/// A kind with the longest encoding, [`PART_BYTES_MAX`].
const LONGEST_PART: PartKind = KindOf::Pairs {
    from: 0,
    to: 0,
    max: 0,
};
const PART_BYTES_MAX: usize = 4;
/// The longest encoding of a question's kind: its tag, the number of its parts, and the parts.
const KIND_BYTES_MAX: usize = 2 + PARTS_MAX * PART_BYTES_MAX;

/// Encodes a document of a bundle. It decodes exactly as if [`codec::encode`] had encoded it.
pub(super) fn encode(entry: &FeedEntry) -> Result<Vec<u8>, CodecError> {
    let mut bytes = codec::encode(entry)?;
    // The outline is the last field of a paper's notice.
    let (outline, end) = match &entry.document {
        Document::Paper(notice) => (&notice.outline, bytes.len()),
        Document::ElectivePaper(notice, electives) => {
            (&notice.outline, bytes.len() - codec::encode(electives)?.len())
        }
        _ => return Ok(bytes),
    };
    let after = bytes.split_off(end);
    bytes.truncate(end - codec::encode(outline)?.len());
    Ok([bytes, padded(outline)?, after].concat())
}

fn padded(outline: &Outline) -> Result<Vec<u8>, CodecError> {
    let mut entries = Vec::with_capacity(2 * outline.items.len());
    for (&no, item) in &outline.items {
        let kind = filler(KIND_BYTES_MAX.saturating_sub(codec::encode(&item.kind)?.len()));
        entries.extend([(no, ItemOutline { no, kind }), (no, item.clone())]);
    }
    codec::encode(&(outline.paper, entries))
}

/// Returns a kind whose parts are encoded in exactly `bytes` bytes. A number takes one byte.
fn filler(bytes: usize) -> ResponseKind {
    let mut parts = vec![LONGEST_PART; bytes / PART_BYTES_MAX];
    parts.resize(parts.len() + bytes % PART_BYTES_MAX, KindOf::Number);
    KindOf::Parts(parts)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use protocol::{
        choices::ElectiveItems,
        feed::PaperNotice,
        hash::Hash,
        ids::{ItemNo, Revision},
        limits::ITEMS_MAX,
    };

    use super::*;

    fn notice(kind: &ResponseKind) -> PaperNotice {
        let (paper, numbers) = ("1v1".parse().unwrap(), (1..).map(ItemNo).take(ITEMS_MAX));
        let items = numbers
            .map(|no| {
                (
                    no,
                    ItemOutline {
                        no,
                        kind: kind.clone(),
                    },
                )
            })
            .collect();
        PaperNotice {
            paper,
            blob: Hash([1; 32]),
            bytes: 1_000,
            outline: Outline { paper, items },
        }
    }

    #[test]
    fn outlines_of_any_kinds_have_one_length_and_decode_unchanged() {
        let kinds: [ResponseKind; 5] = [
            KindOf::Number,
            KindOf::Choice { options: 4 },
            KindOf::Text { chars_max: 9 },
            KindOf::Text { chars_max: u16::MAX },
            KindOf::Parts(vec![KindOf::Text { chars_max: u16::MAX }; PARTS_MAX]),
        ];
        let electives = ElectiveItems([("Science".parse().unwrap(), [ItemNo(1)].into())].into());
        let lengths = kinds.map(|kind| {
            let documents = [
                Document::Paper(notice(&kind)),
                Document::ElectivePaper(notice(&kind), electives.clone()),
            ];
            documents.map(|document| {
                let entry = FeedEntry {
                    revision: Revision(7),
                    document,
                };
                let bytes = encode(&entry).unwrap();
                assert_eq!(codec::decode::<FeedEntry>(&bytes).unwrap(), entry);
                bytes.len()
            })
        });
        assert_eq!(BTreeSet::from(lengths).len(), 1);
    }
}
