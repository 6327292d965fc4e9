//! The answer key: the correct response to each item, and its marks. Importers create it, and [`crate::scoring`] reads
//! it. It never leaves the coordinators, and is stored there only encrypted ([`crate::wrap`]). It must never be put
//! into a paper, a log line or a feed document.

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
pub use rules::{ItemStatus, SECTIONS_MAX, Section};
pub use share::{NotAShare, SHARE_PLACES_MAX, Share};
pub(crate) use words::Wording;
pub use words::{question_words, response_words, words};

/// The first bytes of a stored answer key: name and format version.
const MAGIC: [u8; 4] = *b"PKA\x01";

/// The first bytes of a stored answer key that has extra scoring rules: alternative keys, dropped or bonus items, or
/// section minimums. An older reader would ignore the rules and score differently, so this prefix makes it refuse the
/// key.
const MAGIC_WITH_RULES: [u8; 4] = *b"PKR\x01";

/// The first bytes of a gzip-compressed answer key. Keys with QTI programs are long, and compress well.
const MAGIC_PACKED: [u8; 4] = *b"PKZ\x01";

/// A key is compressed if its JSON has at least this many bytes.
const PACKED_FROM_BYTES: usize = 64 * 1024;

/// The maximum size of a compressed key after decompression.
const UNPACKED_BYTES_MAX: usize = 16 * 1024 * 1024;

/// The maximum number of alternative keys of one item, besides its main key.
pub const ALSO_MAX: usize = 10;

/// A paper's answer key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerKey {
    /// The paper that this key belongs to.
    pub paper: PaperRef,
    /// The key of each item.
    pub items: BTreeMap<ItemNo, ItemKey>,
    /// The paper's sections, where it has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sections: Vec<Section>,
    /// How the paper's source file numbered items and pairs. `None` if the paper was imported by a version that did not
    /// record this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<FileLayout>,
    /// The items that candidates get only if they chose a particular elective.
    #[serde(default, skip_serializing_if = "ElectiveItems::is_empty")]
    pub electives: ElectiveItems,
}

/// The correct response to one item, and its marks.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemKey {
    /// The main key, which defines the correct response.
    pub key: Key,
    /// The marks for a correct response.
    pub marks: Marks,
    /// The marks deducted for a wrong response.
    pub penalty: Marks,
    /// Alternative keys that are also accepted. The key that awards the most marks is used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<Key>,
    /// Whether the item counts normally, is dropped, or is a bonus.
    #[serde(default, skip_serializing_if = "ItemStatus::counts")]
    pub standing: ItemStatus,
}

/// Why an answer key cannot be encoded or decoded.
#[derive(Debug, thiserror::Error)]
pub enum AnswerKeyError {
    /// The bytes are of an unknown format, or decompress to more than the size limit.
    #[error(
        "these bytes are not an answer key of a known format; a newer coordinator wrote them or they are damaged"
    )]
    UnknownFormat,
    /// Compression or decompression failed.
    #[error("the answer key cannot be unpacked: {0}; import the paper or the corrected key again")]
    Packing(#[from] std::io::Error),
    /// The format is known, but the content is not a valid answer key.
    #[error("the answer key cannot be read: {0}; import the paper or the corrected key again")]
    Unreadable(#[from] serde_json::Error),
}

/// Why an answer key does not match a paper.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyMismatch {
    /// The key is for another paper.
    #[error("the answer key is for paper {key}, not for {paper}; give the key that was made for {paper}")]
    OtherPaper {
        /// The paper that the key names.
        key: PaperRef,
        /// The paper that the key was checked against.
        paper: PaperRef,
    },
    /// An item has no key, or a key has no item.
    #[error("item {0} stands in only one of paper and answer key; they must have the same items")]
    Items(ItemNo),
    /// The item's key does not match its kind of response or its options.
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

/// Extracts the JSON from the stored form of a key, byte for byte as it was written.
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
    /// Encodes the key in its stored form, which is then encrypted and written to disk.
    pub fn to_bytes(&self) -> Result<Vec<u8>, AnswerKeyError> {
        let json = serde_json::to_vec(self)?;
        if json.len() >= PACKED_FROM_BYTES {
            return packed(&json);
        }
        let magic = if self.has_rules() { MAGIC_WITH_RULES } else { MAGIC };
        Ok([&magic[..], &json].concat())
    }

    /// Decodes the form that [`Self::to_bytes`] produces.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, AnswerKeyError> {
        Ok(serde_json::from_slice(&stored_json(bytes)?)?)
    }

    /// Returns the sum of the marks of all items that are not dropped.
    pub fn max(&self) -> Decimal {
        self.max_of(self.items.keys())
    }

    /// Returns the maximum marks for a candidate with the `chosen` electives.
    pub fn max_for(&self, chosen: &Electives) -> Decimal {
        self.max_of(
            self.items
                .keys()
                .filter(|no| self.electives.includes(chosen, **no)),
        )
    }

    /// Returns the sum of the marks of `items`, excluding dropped ones.
    pub fn max_of<'a>(&self, items: impl IntoIterator<Item = &'a ItemNo>) -> Decimal {
        let counted = items
            .into_iter()
            .filter_map(|no| self.items.get(no))
            .filter(|item| item.standing != ItemStatus::Dropped);
        counted.map(|item| item.marks.decimal()).sum()
    }

    /// Resets dropped and bonus items to count normally, as is required when the paper is reused for another exam.
    pub fn count_all(&mut self) {
        for item in self.items.values_mut() {
            item.standing = ItemStatus::Counts;
        }
    }

    /// Returns the item's number within its section in the source file, if that file restarts its numbering in each
    /// section.
    pub fn number_in_section(&self, no: ItemNo) -> Option<&str> {
        self.layout.as_ref()?.numbers.get(&no).map(String::as_str)
    }

    fn has_rules(&self) -> bool {
        self.items.values().any(ItemKey::has_rules)
            || self.sections.iter().any(|section| section.minimum.is_some())
    }

    /// Checks that the key matches `outline`: the same paper, the same items, and a key of the right kind for each.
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
    /// Creates the key of an item that counts normally and has no alternative keys.
    pub fn new(key: Key, marks: Marks, penalty: Marks) -> Self {
        Self {
            key,
            marks,
            penalty,
            also: Vec::new(),
            standing: ItemStatus::Counts,
        }
    }

    /// Returns the largest deduction that a response can incur. Candidates are told this beforehand.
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

    /// Returns whether the main key and all alternatives match the item's kind and options, and there are at most
    /// [`ALSO_MAX`] alternatives.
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
