//! The acknowledgements that a simulated candidate has received. They are the source of truth for the tests' oracle.

use std::collections::BTreeMap;

use protocol::{
    digest,
    hash::Hash,
    ids::{CandidateId, ItemNo},
    response::Response,
};
use serde::{Deserialize, Serialize};

use super::{Given, Saved};

/// One response that was acknowledged as durable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acknowledged {
    pub given: Given,
    /// The log that contains the response.
    pub log: String,
    /// The sequence number of the response's record in `log`.
    pub sequence: u64,
    /// `node` if only one node had the response when it was acknowledged, or `district` if two had.
    pub durability: String,
}

/// The acknowledgements and the receipt that one client has received.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Memory {
    /// The number with which the client signs in.
    pub candidate: CandidateId,
    /// Every acknowledgement, in order.
    pub acknowledged: Vec<Acknowledged>,
    /// The response that should count for each item: the acknowledged response with the greatest `seq`.
    pub standing: BTreeMap<ItemNo, Given>,
    /// Responses that were sent but never acknowledged, and so may or may not count.
    pub unknown: Vec<Given>,
    /// Acknowledged responses that a node lacked at the submission, and that were therefore sent again.
    #[serde(default)]
    pub lacking: Vec<Acknowledged>,
    pub receipt: Option<serde_json::Value>,
    /// The short form of the receipt, which a person can read out.
    pub reference: Option<String>,
}

impl Memory {
    pub fn note(&mut self, sent: &[Given], saved: &Saved) {
        for told in &saved.acknowledged {
            let Some(given) = sent
                .iter()
                .find(|given| given.item == told.item && given.seq == told.seq)
            else {
                continue;
            };
            if told.sequence > 0 {
                self.acknowledged.push(Acknowledged {
                    given: given.clone(),
                    log: told.log.clone(),
                    sequence: told.sequence,
                    durability: saved.durability.clone(),
                });
            }
            let stands = self.standing.entry(given.item).or_insert_with(|| given.clone());
            if given.seq >= stands.seq {
                *stands = given.clone();
            }
        }
    }

    pub(super) fn note_lacking(&mut self, given: &Given) {
        let told = self
            .acknowledged
            .iter()
            .rfind(|told| told.given == *given)
            .cloned();
        self.lacking.extend(told);
    }

    /// Returns the responses that should count, without cleared ones.
    pub fn responses(&self) -> BTreeMap<ItemNo, Response> {
        let given = self.standing.values();
        given
            .filter_map(|given| given.response.clone().map(|response| (given.item, response)))
            .collect()
    }

    /// Returns the digest of the responses that should count.
    pub fn digest(&self) -> Hash {
        digest::of_responses(self.responses().iter().map(|(item, response)| (*item, response)))
    }
}
