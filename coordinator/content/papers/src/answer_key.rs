//! The answer key: what is right for each item and what it is worth. Importers make it, [`crate::scoring`] reads it.
//! It never leaves the coordinators, and lies there only wrapped ([`crate::wrap`]); it must never be put into a paper,
//! a log line or a feed document.

mod key;
mod layout;
mod right;
mod rules;
mod share;
mod words;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    io::{Read, Write},
};

use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use protocol::{
    choices::{ElectiveItems, Electives},
    ids::{ItemNo, PaperRef},
    outline::{ItemOutline, Outline},
};
use qti::marks::{Marks, rounded};
pub use qti::{FileName, FileNames};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

pub use key::{ACCEPTED_MAX, Key, NamedKey, NumberShare, PairsKey, TextShare, TextsKey};
pub use layout::{FileLayout, PairLine};
pub use right::{RightAnswer, right_answers};
/// The former name of [`ItemStatus`]; a re-export, so that its variants can still be imported.
#[deprecated(since = "0.2.0", note = "renamed to `ItemStatus`")]
pub use rules::ItemStatus as Standing;
pub use rules::{ItemStatus, SECTIONS_MAX, Section};
pub use share::{NotAShare, SHARE_PLACES_MAX, Share};
pub(crate) use words::Wording;
pub use words::{question_words, response_words, words};

/// The first bytes of a stored answer key: name and format version.
const MAGIC: [u8; 4] = *b"PKA\x01";

/// The first bytes of a stored answer key with rules beside its keys. A reader that does not know the rules would pass
/// over them and score otherwise; it must refuse the key instead.
const MAGIC_WITH_RULES: [u8; 4] = *b"PKR\x01";

/// The first bytes of a stored answer key that is packed: keys with programs of their own are long, and pack well.
const MAGIC_PACKED: [u8; 4] = *b"PKZ\x01";

/// Bytes of JSON from which on a key is packed.
const PACKED_FROM_BYTES: usize = 64 * 1024;

/// Bytes that a packed key may unpack to.
const UNPACKED_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Keys beside an item's first one.
pub const ALSO_MAX: usize = 10;

/// A paper's answer key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerKey {
    /// Which paper it belongs to.
    pub paper: PaperRef,
    /// What is right, by item.
    pub items: BTreeMap<ItemNo, ItemKey>,
    /// The paper's sections, where it has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sections: Vec<Section>,
    /// How the paper's file numbered items and pairs; `None` where a version that did not keep this imported the paper.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<FileLayout>,
    /// The items that only some candidates get.
    #[serde(default, skip_serializing_if = "ElectiveItems::is_empty")]
    pub electives: ElectiveItems,
}

/// What is right for one item and what it is worth.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemKey {
    /// What is right.
    pub key: Key,
    /// Marks for a right response.
    pub marks: Marks,
    /// Marks taken for a wrong one.
    pub penalty: Marks,
    /// Other keys that are accepted as well; the one that brings most counts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<Key>,
    /// Whether it counts.
    #[serde(default, skip_serializing_if = "ItemStatus::counts")]
    pub standing: ItemStatus,
}

/// Bytes that are not an answer key.
#[derive(Debug, thiserror::Error)]
pub enum AnswerKeyError {
    /// The bytes name a format that this program does not know.
    #[error(
        "these bytes are not an answer key of a known format; a newer coordinator wrote them or they are damaged"
    )]
    UnknownFormat,
    /// It cannot be packed or unpacked.
    #[error("the answer key cannot be unpacked: {0}; import the paper or the corrected key again")]
    Packing(#[from] std::io::Error),
    /// The format is known, the content is not an answer key.
    #[error("the answer key cannot be read: {0}; import the paper or the corrected key again")]
    Unreadable(#[from] serde_json::Error),
}

/// An answer key that does not belong to a paper.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyMismatch {
    /// It is for another paper.
    #[error("the answer key is for paper {key}, not for {paper}; give the key that was made for {paper}")]
    OtherPaper {
        /// What the key names.
        key: PaperRef,
        /// What it was compared with.
        paper: PaperRef,
    },
    /// An item has no key, or a key has no item.
    #[error("item {0} stands in only one of paper and answer key; they must have the same items")]
    Items(ItemNo),
    /// The key does not fit how the item is answered.
    #[error("item {0}: the answer key does not fit the item's kind or its options")]
    Kind(ItemNo),
}

pub(crate) fn packed(json: &[u8]) -> Result<Vec<u8>, AnswerKeyError> {
    let mut packer = GzEncoder::new(MAGIC_PACKED.to_vec(), Compression::best());
    packer.write_all(json)?;
    Ok(packer.finish()?)
}

fn unpacked(bytes: &[u8]) -> Result<Vec<u8>, AnswerKeyError> {
    let mut json = Vec::new();
    GzDecoder::new(bytes)
        .take(UNPACKED_BYTES_MAX as u64 + 1)
        .read_to_end(&mut json)?;
    if json.len() > UNPACKED_BYTES_MAX {
        return Err(AnswerKeyError::UnknownFormat);
    }
    Ok(json)
}

/// The JSON within the stored form of a key, byte for byte as it was written.
pub fn stored_json(bytes: &[u8]) -> Result<Vec<u8>, AnswerKeyError> {
    if let Some(packed) = bytes.strip_prefix(&MAGIC_PACKED) {
        return unpacked(packed);
    }
    let json = bytes
        .strip_prefix(&MAGIC)
        .or_else(|| bytes.strip_prefix(&MAGIC_WITH_RULES));
    json.map(<[u8]>::to_vec).ok_or(AnswerKeyError::UnknownFormat)
}

impl AnswerKey {
    /// The stored form: what is wrapped and put on disk.
    pub fn to_bytes(&self) -> Result<Vec<u8>, AnswerKeyError> {
        let json = serde_json::to_vec(self)?;
        if json.len() >= PACKED_FROM_BYTES {
            return packed(&json);
        }
        let magic = if self.has_rules() { MAGIC_WITH_RULES } else { MAGIC };
        Ok([&magic[..], &json].concat())
    }

    /// Reads the stored form.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, AnswerKeyError> {
        Ok(serde_json::from_slice(&stored_json(bytes)?)?)
    }

    /// What all items bring together.
    pub fn max(&self) -> Decimal {
        self.max_of(self.items.keys())
    }

    /// What a faultless attempt with these electives gets.
    pub fn max_for(&self, chosen: &Electives) -> Decimal {
        self.max_of(
            self.items
                .keys()
                .filter(|no| self.electives.includes(chosen, **no)),
        )
    }

    /// What these items bring together. Dropped ones bring nothing.
    pub fn max_of<'a>(&self, items: impl IntoIterator<Item = &'a ItemNo>) -> Decimal {
        let counted = items
            .into_iter()
            .filter_map(|no| self.items.get(no))
            .filter(|item| item.standing != ItemStatus::Dropped);
        counted.map(|item| item.marks.decimal()).sum()
    }

    /// Lets dropped and bonus items count again, as they must when the paper is used for another exam.
    pub fn count_all(&mut self) {
        for item in self.items.values_mut() {
            item.standing = ItemStatus::Counts;
        }
    }

    /// The number that an item has within its section in the paper's file, where numbers begin again in each.
    pub fn number_in_section(&self, no: ItemNo) -> Option<&str> {
        self.layout.as_ref()?.numbers.get(&no).map(String::as_str)
    }

    fn has_rules(&self) -> bool {
        self.items.values().any(ItemKey::has_rules)
            || self.sections.iter().any(|section| section.minimum.is_some())
    }

    /// Checks that the key belongs to a paper: the same paper, the same items, a key of the right kind for each.
    pub fn check(&self, outline: &Outline) -> Result<(), KeyMismatch> {
        if self.paper != outline.paper {
            return Err(KeyMismatch::OtherPaper {
                key: self.paper,
                paper: outline.paper,
            });
        }
        let numbers: BTreeSet<&ItemNo> = self.items.keys().chain(outline.items.keys()).collect();
        let of_sections = self.sections.iter().flat_map(|section| &section.items);
        if let Some(other) = of_sections
            .chain(self.electives.0.values().flatten())
            .find(|no| !numbers.contains(no))
        {
            return Err(KeyMismatch::Items(*other));
        }
        for no in numbers {
            match (self.items.get(no), outline.items.get(no)) {
                (Some(item), Some(outline)) if item.fits(outline) => {}
                (Some(_), Some(_)) => return Err(KeyMismatch::Kind(*no)),
                (Some(_) | None, None) | (None, Some(_)) => return Err(KeyMismatch::Items(*no)),
            }
        }
        Ok(())
    }
}

impl ItemKey {
    /// A key without further rules.
    pub fn new(key: Key, marks: Marks, penalty: Marks) -> Self {
        Self {
            key,
            marks,
            penalty,
            also: Vec::new(),
            standing: ItemStatus::Counts,
        }
    }

    /// The most that a response can take: what candidates are told beforehand.
    pub fn greatest_penalty(&self) -> Decimal {
        let by_share = |shares: &mut dyn Iterator<Item = Share>| {
            let least = shares.map(Share::exact).min().unwrap_or_default();
            Share::of(-least.min(Decimal::ZERO), self.marks)
        };
        let taken = match self.key.itself() {
            Key::Shares(shares) => by_share(&mut shares.values().copied()),
            Key::Texts(texts) => by_share(&mut texts.accepted.iter().map(|one| one.share)),
            Key::Numbers(numbers) => by_share(&mut numbers.iter().map(|one| one.share)),
            _ => Decimal::ZERO,
        };
        rounded(taken + self.penalty.decimal())
    }

    /// Whether every accepted key is of the item's kind and names what it has.
    pub fn fits(&self, item: &ItemOutline) -> bool {
        self.also.len() <= ALSO_MAX && self.key.fits(item) && self.also.iter().all(|key| key.fits(item))
    }

    fn has_rules(&self) -> bool {
        !self.also.is_empty() || !self.standing.counts()
    }
}

impl fmt::Debug for AnswerKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "AnswerKey({}, {} items, not shown)",
            self.paper,
            self.items.len()
        )
    }
}

impl fmt::Debug for ItemKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "ItemKey(marks {}, penalty {}, key not shown)",
            self.marks, self.penalty
        )
    }
}

#[cfg(test)]
mod tests;
