//! Scoring: a pure function of answer key, merged attempt and late policy. The scorer calls it, and its result goes
//! through Raft as a value, so replicas never compute scores of their own. Item marks are exact; their sum is rounded
//! once, to four decimal places.
//!
//! The rules, per item (`docs/reference/scoring.md` has an example of each):
//! - no response, or a cleared one: **omitted**, no marks, no penalty;
//! - one choice: right earns the marks, wrong incurs the penalty; with shares, each option earns (or deducts) its own
//!   share;
//! - several choices: all or nothing, for exactly the right set; or the sum of the chosen options' shares, never below
//!   zero;
//! - a number: right when it equals the key, or is within the key's range with both ends included, compared exactly
//!   (`3.5` = `3.50`; the only tolerance is the key's own range); of several ranges, the first that matches is used;
//! - a text: the first accepted text that matches is used; an order: all or nothing; pairs: each right pair earns its
//!   marks;
//! - marked by hand: **unmarked** until there is a mark; devices that disagree, or a response of another kind than the
//!   key's: **review**, with no marks until a person decides;
//! - several accepted keys: the key that earns the most is used;
//! - **dropped**: counts for nobody, and is excluded from the maximum; **bonus**: full marks for everybody who started.

mod judge;
mod program;
mod sections;
mod texts;

use std::collections::BTreeMap;

use protocol::{
    choices,
    codec::{self, CodecError},
    hash::Hash,
    ids::ItemNo,
    merge::{LatePolicy, MergedAttempt, Register},
    response::Response,
};
use qti::{marks::rounded, typed::comparable};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

pub use sections::{SectionScore, sections};

use crate::answer_key::{AnswerKey, ItemKey, ItemStatus};

/// The score of one attempt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Score {
    /// The sum of the items' marks, rounded once to four places; below zero when penalties prevail.
    pub total: Decimal,
    /// The highest total that this candidate could get.
    pub max: Decimal,
    /// The score of every item that the candidate had.
    pub items: BTreeMap<ItemNo, ItemScore>,
    /// The score of every section that the candidate had.
    pub sections: Vec<SectionScore>,
    /// Items that the attempt answers but the answer key lacks, which suggests that the wrong key was used.
    pub unknown: Vec<ItemNo>,
    /// The digest of the responses that were scored ([`protocol::digest`]).
    pub digest: Hash,
}

/// The score of one item.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemScore {
    /// The marks earned; negative for a penalty.
    #[serde(with = "decimal_text")]
    pub marks: Decimal,
    /// The judgement that led to these marks.
    pub verdict: Verdict,
}

/// How a response was judged. The order of the variants is part of the stored format: add at the end only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// The response is right, and earns full marks.
    Right,
    /// The response is wrong, and incurs any penalty.
    Wrong,
    /// The response earns part of the marks.
    Partial,
    /// The candidate gave no response.
    Omitted,
    /// The rules cannot judge the response, so a person must review it.
    Review,
    /// The item counts for nobody.
    Dropped,
    /// The item is a bonus, and earns full marks whatever the response.
    Bonus,
    /// The item is marked by hand, and has no mark yet.
    Unmarked,
}

impl ItemScore {
    fn none(verdict: Verdict) -> Self {
        Self {
            marks: Decimal::ZERO,
            verdict,
        }
    }

    /// Formats the marks for display, rounded like a total.
    pub fn marks_text(&self) -> String {
        rounded(self.marks).to_string()
    }
}

/// The number of items with each verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Counts {
    /// Items judged [`Verdict::Right`].
    pub right: u16,
    /// Items judged [`Verdict::Wrong`].
    pub wrong: u16,
    /// Items that earned a part of their marks.
    pub partial: u16,
    /// Items without a response.
    pub omitted: u16,
    /// Items waiting for a person: under review, or not yet marked.
    pub review: u16,
    /// The items in `review` that are marked by hand and have no mark yet.
    pub unmarked: u16,
    /// Items that count for nobody.
    pub dropped: u16,
    /// Items for which everybody who started gets full marks.
    pub bonus: u16,
}

/// The final manual marks, by item: the markers' agreed mark, or a moderator's.
pub type ManualMarks = BTreeMap<ItemNo, Decimal>;

/// Scores an attempt that has no manual marks.
pub fn score(key: &AnswerKey, attempt: &MergedAttempt, policy: LatePolicy) -> Score {
    score_with(key, attempt, policy, &ManualMarks::new())
}

/// Scores an attempt. A mark in `manual` is used only for an item that is marked by hand or needs review. A mark below
/// zero or above the item's maximum leaves the item under review.
pub fn score_with(
    key: &AnswerKey,
    attempt: &MergedAttempt,
    policy: LatePolicy,
    manual: &ManualMarks,
) -> Score {
    let mut total = Decimal::ZERO;
    let mut max = Decimal::ZERO;
    let mut items = Vec::with_capacity(key.items.len());
    let counting = attempt.counting(policy);
    let has_started = attempt.started.is_some() || !attempt.items.is_empty();
    let chosen = choices::fixed(attempt);
    for (no, item) in key
        .items
        .iter()
        .filter(|(no, _)| key.electives.includes(&chosen, **no))
    {
        let score = with_mark(
            item,
            score_item(item, counting.register(*no), has_started),
            manual.get(no).copied(),
        );
        // Marks are bounded (at most 1000, four places), shares have at most 14 places and item numbers 16 bits: this sum is
        // exact.
        total += score.marks;
        if item.standing != ItemStatus::Dropped {
            max += item.marks.decimal();
        }
        items.push((*no, score));
    }
    let items: BTreeMap<_, _> = items.into_iter().collect();
    let unknown = counting
        .responses()
        .map(|(no, _)| no)
        .filter(|no| !key.items.contains_key(no))
        .collect();
    Score {
        total: rounded(total),
        max,
        sections: sections(key, &items),
        items,
        unknown,
        digest: counting.digest(),
    }
}

/// Returns whether `response` is a text of only white space. It counts as no response, and nobody is asked to mark it.
pub fn is_blank(response: &Response) -> bool {
    matches!(response, Response::Text(text) if text.split_whitespace().all(|word| comparable(word).is_empty()))
}

/// Returns whether a person must review the answer, because devices disagree or the key cannot judge it.
pub fn needs_review(item: &ItemKey, register: &Register) -> bool {
    register.decided().is_none() || score_item(item, Some(register), true).verdict == Verdict::Review
}

/// Scores one item of an answer sheet. `answers` has several elements if devices disagree, and `None` is a cleared
/// answer.
///
/// Published results are recomputed with this function. If a change makes it award different marks, the crate `results`
/// needs a new version of its rules.
pub fn score_answers(item: &ItemKey, answers: &[Option<Response>], manual: Option<Decimal>) -> ItemScore {
    with_mark(
        item,
        score_given(item, answers.iter().map(Option::as_ref), true),
        manual,
    )
}

fn score_item(item: &ItemKey, register: Option<&Register>, has_started: bool) -> ItemScore {
    let versions = register.into_iter().flat_map(|register| &register.versions);
    score_given(
        item,
        versions.map(|one| one.content.response.as_ref()),
        has_started,
    )
}

fn score_given<'a>(
    item: &ItemKey,
    mut answers: impl Iterator<Item = Option<&'a Response>>,
    has_started: bool,
) -> ItemScore {
    match item.standing {
        ItemStatus::Dropped => return ItemScore::none(Verdict::Dropped),
        ItemStatus::Bonus if has_started => {
            return ItemScore {
                marks: item.marks.decimal(),
                verdict: Verdict::Bonus,
            };
        }
        ItemStatus::Bonus | ItemStatus::Counts => {}
    }
    match (answers.next(), answers.next()) {
        (_, Some(_)) => ItemScore::none(Verdict::Review),
        (Some(Some(response)), None) if !is_blank(response) => judge::judge(item, response),
        (_, None) => ItemScore::none(Verdict::Omitted),
    }
}

fn with_mark(item: &ItemKey, score: ItemScore, manual: Option<Decimal>) -> ItemScore {
    match (score.verdict, manual) {
        (Verdict::Review | Verdict::Unmarked, Some(marks)) => marked(item, marks),
        _ => score,
    }
}

/// Converts a manual mark into a score. A mark that is out of range leaves the item under review.
fn marked(item: &ItemKey, marks: Decimal) -> ItemScore {
    let all = item.marks.decimal();
    let verdict = match marks {
        marks if marks < Decimal::ZERO || marks > all => return ItemScore::none(Verdict::Review),
        marks if marks == all => Verdict::Right,
        marks if marks.is_zero() => Verdict::Wrong,
        _ => Verdict::Partial,
    };
    ItemScore { marks, verdict }
}

/// Counts `items` by verdict.
pub fn counts_of(items: &BTreeMap<ItemNo, ItemScore>) -> Counts {
    let mut counts = Counts::default();
    for item in items.values() {
        let count = match item.verdict {
            Verdict::Right => &mut counts.right,
            Verdict::Wrong => &mut counts.wrong,
            Verdict::Partial => &mut counts.partial,
            Verdict::Omitted => &mut counts.omitted,
            Verdict::Review => &mut counts.review,
            Verdict::Dropped => &mut counts.dropped,
            Verdict::Bonus => &mut counts.bonus,
            Verdict::Unmarked => {
                counts.unmarked = counts.unmarked.saturating_add(1);
                &mut counts.review
            }
        };
        *count = count.saturating_add(1);
    }
    counts
}

impl Score {
    /// Counts the items by verdict.
    pub fn counts(&self) -> Counts {
        counts_of(&self.items)
    }

    /// Formats the total as it is stored and shown: exactly, without trailing zeros.
    pub fn total_text(&self) -> String {
        self.total.normalize().to_string()
    }

    /// Formats the maximum total as it is stored and shown.
    pub fn max_text(&self) -> String {
        self.max.normalize().to_string()
    }

    /// Encodes the item scores for storage with a result.
    pub fn encode_items(&self) -> Result<Vec<u8>, CodecError> {
        codec::encode(&self.items)
    }
}

/// Decodes the item scores that [`Score::encode_items`] wrote.
pub fn decode_items(bytes: &[u8]) -> Result<BTreeMap<ItemNo, ItemScore>, CodecError> {
    Ok(decode_item_list(bytes)?.into_iter().collect())
}

/// Like [`decode_items`], but returns a list in item order. This works because the codec encodes a map like a list of
/// pairs.
pub fn decode_item_list(bytes: &[u8]) -> Result<Vec<(ItemNo, ItemScore)>, CodecError> {
    codec::decode(bytes)
}

/// Serialises decimals as text in every format. Text is exact, and can be read by a codec that is not self-describing.
mod decimal_text {
    use std::fmt;

    use rust_decimal::Decimal;
    use serde::{Deserializer, Serializer, de};

    pub(super) fn serialize<S: Serializer>(value: &Decimal, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&value.normalize())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Decimal, D::Error> {
        deserializer.deserialize_str(Text)
    }

    /// A visitor that parses the string without copying it, because a sitting has tens of millions of item scores.
    struct Text;

    impl de::Visitor<'_> for Text {
        type Value = Decimal;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a string")
        }

        fn visit_str<E: de::Error>(self, text: &str) -> Result<Decimal, E> {
            Decimal::from_str_exact(text).map_err(E::custom)
        }
    }
}

#[cfg(test)]
mod rule_tests;
#[cfg(test)]
mod tests;
