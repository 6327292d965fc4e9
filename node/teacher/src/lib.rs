//! A simulated candidate. It uses the same API as the page, and remembers every acknowledgement. Simulated candidates
//! sit the local system's sample exam, a node's drill, and the exams of the whole-system tests, which compare each
//! candidate's acknowledgements with what the centre has stored.

mod client;
mod memory;

pub use client::{Client, Problem, Refused};
pub use memory::{Acknowledged, Memory};

use std::collections::BTreeMap;

use protocol::{
    hash::Hash,
    ids::{ItemNo, OptionId, PartNo, SittingId},
    order::Place,
    outline::{KindOf, ResponseKind},
    response::{PartResponse, Response, ResponseOf},
};
use rand::{Rng, RngExt};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Deserialize)]
pub struct Started {
    pub token: String,
    /// The deadline, in milliseconds since 1970.
    pub deadline: i64,
    /// The paper's key, base64.
    pub key: String,
    /// Items and options in the candidate's order.
    pub order: Vec<Place>,
    pub responses: Vec<Given>,
    /// The sequence number to use for the next response.
    pub next_seq: u32,
}

/// One response, as it is sent to and returned by the node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Given {
    /// The item's number in the paper, not its position for this candidate.
    pub item: ItemNo,
    /// The response's sequence number at this device.
    pub seq: u32,
    /// The response, or `None` to clear the answer.
    pub response: Option<Response>,
    pub marked: bool,
}

/// A node's confirmation that a response is on its disk.
#[derive(Debug, Clone, Deserialize)]
pub struct Acknowledgement {
    /// The `item` of the [`Given`] that was sent.
    pub item: ItemNo,
    /// The `seq` of the [`Given`] that was sent.
    pub seq: u32,
    /// The log that contains the response.
    pub log: String,
    /// The sequence number of the response's record in `log`, or 0 if the response was superseded and needed no record.
    pub sequence: u64,
    /// `saved`, `already-saved` or `superseded`.
    pub state: String,
    /// Whether the response arrived late.
    pub late: bool,
}

#[derive(Debug, Clone, Deserialize)]
pub struct RefusedResponse {
    /// The `item` of the [`Given`] that was sent.
    pub item: ItemNo,
    /// The `seq` of the [`Given`] that was sent.
    pub seq: u32,
    /// The machine-readable kind of refusal.
    pub problem: String,
    /// The reason in English.
    pub detail: String,
}

/// The node's reply to saving responses.
#[derive(Debug, Clone, Deserialize)]
pub struct Saved {
    /// `district` if a second node has also stored the responses, and otherwise `node`.
    pub durability: String,
    /// The responses that are now durable.
    pub acknowledged: Vec<Acknowledgement>,
    pub refused: Vec<RefusedResponse>,
}

#[derive(Debug, Clone, Deserialize)]
pub struct Submitted {
    /// The short form of the receipt, which a person can read out.
    pub reference: String,
    /// The signed receipt, as the node returned it.
    pub receipt: serde_json::Value,
    /// The digest of what was handed in.
    pub digest: Hash,
    /// Whether the submission has reached the centre.
    pub delivered: bool,
}

/// A sitting as the candidate sees it.
#[derive(Debug, Clone, Deserialize)]
pub struct SittingView {
    pub id: SittingId,
    /// `waiting`, `open`, `started`, `submitted` or `closed`.
    pub state: String,
    /// Whether the paper's key has been released.
    pub released: bool,
}

/// Generates a valid random response for an item of this kind.
pub fn any_response(kind: &ResponseKind, random: &mut impl Rng) -> Response {
    match kind {
        KindOf::Parts(parts) => {
            let mut given: BTreeMap<PartNo, PartResponse> = (1..)
                .map(PartNo)
                .zip(parts)
                .map(|(no, kind)| (no, any_of_one(kind, random)))
                .collect();
            // Sometimes leave a part unanswered, but never the only part.
            if given.len() > 1 && random.random_ratio(1, 4) {
                given.pop_first();
            }
            Response::Parts(given)
        }
        kind => any_of_one(kind, random),
    }
}

fn any_of_one<P, K>(kind: &KindOf<K>, random: &mut impl Rng) -> ResponseOf<P> {
    let some = |options: u8, max: u8, random: &mut dyn Rng| -> Vec<OptionId> {
        let count = random.random_range(1..=options.min(max).max(1));
        let chosen = rand::seq::index::sample(random, options.into(), count.into());
        chosen
            .into_iter()
            .filter_map(|index| u8::try_from(index + 1).ok().map(OptionId))
            .collect()
    };
    match kind {
        KindOf::Choice { options } => ResponseOf::Choice(OptionId(random.random_range(1..=*options))),
        KindOf::Choices { options } => {
            ResponseOf::Choices(some(*options, *options, random).into_iter().collect())
        }
        KindOf::Select { options, max } => {
            ResponseOf::Choices(some(*options, *max, random).into_iter().collect())
        }
        KindOf::Number => ResponseOf::Number(random.random_range(0..100).to_string()),
        KindOf::Text { chars_max } => {
            let words = ["नदी", "York", "42", "a b", "x"];
            let word = words[random.random_range(0..words.len())];
            ResponseOf::Text(word.chars().take((*chars_max).into()).collect())
        }
        KindOf::Order { options, max } => ResponseOf::Order(some(*options, *max, random)),
        KindOf::Pairs { from, to, max } => {
            let firsts = some(*from, *max, random);
            let pairs = firsts
                .into_iter()
                .map(|first| (first, OptionId(random.random_range(1..=*to))));
            ResponseOf::Pairs(pairs.collect())
        }
        KindOf::Parts(_) => unreachable!("the parts of an item have no parts"),
    }
}

/// Generates a random submission id, in the hexadecimal form that the API accepts.
pub fn submission_id(random: &mut impl Rng) -> String {
    let mut bytes = [0; 16];
    random.fill_bytes(&mut bytes);
    hex::encode(bytes)
}
