//! The result of importing an answers file, as the operator port and `pariksha-node answers import --json` report it.
//! It contains no answers.

use std::fmt;

use protocol::{
    ids::{AttemptKey, CandidateId, ItemNo, ResponseSeq, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::stays::StayFault;
use crate::{
    attempts::rules::{AnswerRequest, SaveRefusal, Verdict},
    log::Durability,
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    pub candidate: CandidateId,
    pub sitting: SittingId,
    /// When the file was made, according to the device.
    pub made_at: Option<Instant>,
    /// The number of responses that this import has logged.
    pub saved: usize,
    /// How many of the `saved` responses are late.
    pub late: usize,
    /// The number of responses that were already stored.
    pub already: usize,
    /// The number of responses that were skipped because a later response to the same item is stored.
    pub superseded: usize,
    pub refused: Vec<RefusedResponse>,
    /// The weakest durability among the accepted saves, or `None` if there were none.
    pub durability: Option<Durability>,
    pub handed_in: HandedIn,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedResponse {
    pub item: ItemNo,
    pub seq: ResponseSeq,
    /// The reason, as a sentence for the invigilator.
    pub why: String,
}

/// The outcome of the submission in a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "kebab-case")]
pub enum HandedIn {
    /// The file contains no submission, because the candidate had not submitted when it was made.
    NotAsked,
    /// This import has submitted the attempt.
    Now {
        /// The receipt's reference.
        reference: String,
    },
    /// The attempt had already been submitted with the same answers.
    Already {
        /// The receipt reference of the earlier submission.
        reference: String,
    },
    /// The attempt had already been submitted with other answers, usually by its deadline before these arrived.
    Otherwise {
        /// The receipt reference of the earlier submission, which stays in force.
        reference: String,
    },
    Refused {
        /// The reason, as a sentence for the invigilator.
        why: String,
    },
}

// === impl Imported ===

impl Imported {
    pub(super) fn of(key: AttemptKey, made_at: Option<Instant>) -> Self {
        Self {
            candidate: key.candidate,
            sitting: key.sitting,
            made_at,
            saved: 0,
            late: 0,
            already: 0,
            superseded: 0,
            refused: Vec::new(),
            durability: None,
            handed_in: HandedIn::NotAsked,
        }
    }

    /// Counts the verdicts on `requests`. If `closed` is set, responses that would have been saved count as refused for
    /// that reason.
    pub(super) fn note(
        &mut self,
        requests: &[AnswerRequest],
        verdicts: impl IntoIterator<Item = Verdict>,
        closed: Option<&SaveRefusal>,
    ) {
        for (request, verdict) in requests.iter().zip(verdicts) {
            match (verdict, closed) {
                (Verdict::Save { .. }, Some(why)) => self.refuse(request.item, request.seq, why),
                (Verdict::Save { late }, None) => {
                    self.saved += 1;
                    self.late += usize::from(late);
                }
                (Verdict::AlreadySaved { .. }, _) => self.already += 1,
                (Verdict::Superseded, _) => self.superseded += 1,
                (Verdict::Refused(why), _) => self.refuse(request.item, request.seq, &why),
            }
        }
    }

    pub(super) fn refuse_all(&mut self, requests: &[AnswerRequest], why: StayFault) {
        for request in requests {
            self.refuse(request.item, request.seq, &why);
        }
    }

    fn refuse(&mut self, item: ItemNo, seq: ResponseSeq, why: &dyn fmt::Display) {
        let why = why.to_string();
        self.refused.push(RefusedResponse { item, seq, why });
    }

    pub(super) fn note_durability(&mut self, durability: Durability) {
        let is_weaker = self.durability.is_none() || durability == Durability::Node;
        if is_weaker {
            self.durability = Some(durability);
        }
    }

    /// Returns whether the import has saved a response or submitted the attempt.
    pub fn has_changed_anything(&self) -> bool {
        self.saved > 0 || matches!(self.handed_in, HandedIn::Now { .. })
    }

    /// Returns whether the node has accepted everything in the file.
    pub fn is_complete(&self) -> bool {
        let is_handed_in = match self.handed_in {
            HandedIn::NotAsked | HandedIn::Now { .. } | HandedIn::Already { .. } => true,
            HandedIn::Otherwise { .. } | HandedIn::Refused { .. } => false,
        };
        self.refused.is_empty() && is_handed_in
    }

    pub(super) fn note_text(&self) -> String {
        format!("answers file imported at this exam server: {self}")
    }
}

impl fmt::Display for Imported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            candidate,
            sitting,
            saved,
            late,
            already,
            superseded,
            refused,
            ..
        } = self;
        write!(
            f,
            "candidate {candidate}, sitting {sitting}: {saved} saved ({late} late), {already} held already, \
             {superseded} superseded, {} refused; ",
            refused.len()
        )?;
        match &self.handed_in {
            HandedIn::NotAsked => f.write_str("not handed in by the candidate"),
            HandedIn::Now { reference } => write!(f, "handed in, reference {reference}"),
            HandedIn::Already { reference } => write!(f, "handed in before, reference {reference}"),
            HandedIn::Otherwise { reference } => {
                write!(f, "handed in before WITH OTHER ANSWERS, reference {reference}")
            }
            HandedIn::Refused { .. } => f.write_str("NOT handed in"),
        }
    }
}
