//! The messages that pass between the board and the candidates through the portal: times, notices, objections and the
//! answers to them.
//!
//! The portal and the state machine validate an [`Objection`] with the same function, so the centre accepts whatever a
//! portal has acknowledged.

use std::collections::BTreeMap;

use numbered::numbered;
use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
    response::Response,
    roster::access_code,
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The maximum length of an objection's text, an answer, or a notice in one language.
pub const TEXT_CHARS_MAX: usize = 2_000;

pub const EVIDENCE_BYTES_MAX: usize = 2 << 20;

/// The maximum size of the canonical text of the answer that an objection proposes.
pub const PROPOSED_BYTES_MAX: usize = 1_000;

const NAME_BYTES_MAX: usize = 64;

/// When the portals show a publication.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timing {
    /// The time from which the publication is shown, with no end.
    pub live_at: Instant,
    /// The deadline for objections, or `None` if the publication accepts none.
    pub objections_until: Option<Instant>,
}

/// A public notice from the board.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notice {
    /// When the notice was posted. This is also its id.
    pub at: Instant,
    /// The plain text, by language code.
    pub text: BTreeMap<String, String>,
}

/// One candidate's objection to one question of a provisional key, or to their result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Objection {
    /// The number of the publication that is objected to.
    pub publication: u32,
    /// The question objected to. `None` for an objection to the result, or to a provisional key that shows no answers
    /// for the candidate.
    pub question: Option<Question>,
    /// The medium on the candidate's answer sheet.
    pub medium: String,
    pub ground: Ground,
    /// The answer that the candidate believes is right, or says that they gave. Options have the paper's own ids.
    pub proposed: Option<Response>,
    pub text: String,
    /// A reference to an attached file. The file's contents are stored separately.
    pub evidence: Option<Evidence>,
    /// When the portal stored this version. The later of two versions counts.
    pub at: Instant,
    /// Whether the candidate withdrew the objection. It is still stored, so that an older copy cannot bring it back.
    pub is_withdrawn: bool,
}

/// Identifies a question of a paper, regardless of the number that it had on a candidate's screen.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Question {
    /// The paper and its version, such as `1v1`.
    pub paper: String,
    /// The question's number in that paper.
    pub item: ItemNo,
}

/// The ground for an objection.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Ground {
    /// None of the other grounds. It can be used for both a question and a result.
    Other = 0,
    /// Another answer is right.
    WrongKey = 1,
    /// More than one answer is right.
    SeveralRight = 2,
    /// No answer is right.
    NoneRight = 3,
    /// The question is unclear, or has a mistake.
    Unclear = 4,
    /// The question is different in the candidate's medium.
    Translation = 5,
    /// The syllabus does not cover the question.
    OutOfSyllabus = 6,
    /// The result has wrong marks.
    Marks = 7,
    /// The result has a wrong name, category or the like.
    Details = 8,
    /// The result's status, such as absent or withheld, is wrong.
    Status = 9,
    /// The answer sheet shows a different answer to this question than the candidate gave.
    NotMyAnswer = 10,
}

/// A file that a candidate attached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// A keyed hash of the file's content.
    pub id: Hash,
    /// The file's type, detected from its first bytes. The rest of the file is never parsed.
    pub kind: EvidenceKind,
    /// The file's size in bytes.
    pub bytes: u32,
}

#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum EvidenceKind {
    /// A PDF document.
    Pdf = 0,
    /// A JPEG image, such as a photo.
    Jpeg = 1,
    /// A PNG image, such as a screenshot.
    Png = 2,
}

/// The board's single answer to all objections to one question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuestionAnswer {
    /// The text that every objecting candidate reads. Options were shuffled, so it should refer to them by their
    /// wording.
    pub text: String,
    /// The change to make to the answer key. Null rejects the objections.
    #[serde(default)]
    pub remedy: Option<KeyRemedy>,
    /// The codes of the mediums to which the remedy is limited. Empty means all mediums.
    #[serde(default)]
    pub mediums: Vec<String>,
}

/// A change to one question's answer key, equivalent to one row of a key correction file.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum KeyRemedy {
    /// This answer is right instead. It is written as in the `key` column of a key correction.
    Key(String) = 0,
    /// This answer is also right. It is written as in the `also` column of a key correction.
    Also(String) = 1,
    /// The question counts for nobody.
    Drop = 2,
    /// Everybody gets the question's marks.
    Bonus = 3,
    /// The question counts for nobody, and its marks are spread over the rest of its section.
    Spread = 4,
    /// Those who answered the question get its marks.
    Attempted = 5,
}

impl QuestionAnswer {
    /// Returns whether the remedy is one that version 0.5 cannot read.
    pub fn has_newer_remedy(&self) -> bool {
        matches!(self.remedy, Some(KeyRemedy::Spread | KeyRemedy::Attempted))
    }

    /// Returns the answer with a remedy that portals of every version can read. A portal shows only the answer's text.
    #[must_use]
    pub fn for_portals(&self) -> Self {
        let remedy = self.remedy.clone().map(|remedy| match remedy {
            KeyRemedy::Spread => KeyRemedy::Drop,
            KeyRemedy::Attempted => KeyRemedy::Bonus,
            older => older,
        });
        Self {
            remedy,
            ..self.clone()
        }
    }
}

/// The board's answer to one candidate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResultAnswer {
    /// The text that the candidate reads.
    pub text: String,
    /// Whether the objection is accepted. Accepting it changes no result by itself: that needs two officers.
    pub is_accepted: bool,
}

/// Trims typed text, and converts a browser's line endings to `\n`.
pub fn plain_text(typed: &str) -> String {
    typed.trim().replace("\r\n", "\n").replace('\r', "\n")
}

/// Returns why a text cannot be stored, or `None` if it is valid. Newlines and tabs are the only control characters
/// allowed.
pub fn text_refusal(text: &str) -> Option<String> {
    if text.chars().count() > TEXT_CHARS_MAX {
        return Some(format!(
            "the text has more than {TEXT_CHARS_MAX} characters; shorten it"
        ));
    }
    let is_control = |sign: char| sign.is_control() && !matches!(sign, '\n' | '\t');
    text.contains(is_control)
        .then(|| "the text has a control character; remove it".into())
}

impl Timing {
    /// Returns the timing with its effective deadline. A publication accepts no more objections once the next one goes
    /// live, at `next_live_at`.
    #[must_use]
    pub fn ended_by(self, next_live_at: Option<Instant>) -> Self {
        let end = |until: Instant| next_live_at.map_or(until, |next| until.min(next));
        Self {
            objections_until: self.objections_until.map(end),
            ..self
        }
    }
}

impl Objection {
    /// Returns the objection's key: its publication and item. A candidate has at most one objection for each key. An
    /// objection to the result counts as item 0.
    pub fn place(&self) -> (u32, ItemNo) {
        (
            self.publication,
            self.question.as_ref().map_or(ItemNo(0), |one| one.item),
        )
    }

    /// Returns whether the objection concerns only this candidate. Officers then answer the candidate individually, and
    /// the common answer about the question's key does not apply.
    pub fn is_personal(&self) -> bool {
        self.question.is_none() || self.ground == Ground::NotMyAnswer
    }

    /// Returns the reference on the candidate's slip, such as `K7QD-M2XA`. It does not change when they edit the
    /// objection.
    pub fn slip(&self, exam: &str, candidate: CandidateId) -> String {
        let (publication, item) = self.place();
        let hash = Hash::blake3(format!("slip {exam} {candidate} {publication} {item}").as_bytes());
        access_code(std::array::from_fn(|place| hash.0[place]))[..9].to_owned()
    }

    /// Returns why the objection cannot be stored, or `None` if it is valid. The message never quotes the objection.
    pub fn refusal(&self) -> Option<String> {
        let is_about_result = matches!(self.ground, Ground::Marks | Ground::Details | Ground::Status);
        let is_sound = match &self.question {
            Some(one) => !is_about_result && one.item.0 > 0 && one.paper.len() <= NAME_BYTES_MAX,
            None => (is_about_result || self.ground == Ground::Other) && self.proposed.is_none(),
        };
        if !is_sound || self.medium.len() > NAME_BYTES_MAX {
            return Some("the ground does not fit what is objected to".into());
        }
        if self
            .proposed
            .as_ref()
            .is_some_and(|one| one.canonical().len() > PROPOSED_BYTES_MAX)
        {
            return Some("the proposed answer is too long; explain it in the text".into());
        }
        text_refusal(&self.text)
    }
}

impl EvidenceKind {
    /// Detects a file's type from its first bytes. Returns `None` for any unsupported type.
    pub fn of(file: &[u8]) -> Option<Self> {
        // Some scanners put a few bytes before a PDF's header, and readers accept that.
        let is_pdf = file[..file.len().min(1024)]
            .windows(5)
            .any(|some| some == b"%PDF-");
        match file {
            [0xff, 0xd8, 0xff, ..] => Some(Self::Jpeg),
            [0x89, b'P', b'N', b'G', ..] => Some(Self::Png),
            _ => is_pdf.then_some(Self::Pdf),
        }
    }

    pub fn extension(self) -> &'static str {
        match self {
            Self::Pdf => "pdf",
            Self::Jpeg => "jpg",
            Self::Png => "png",
        }
    }
}

impl QuestionAnswer {
    /// Returns the answer as it applies to a candidate of this `medium`.
    pub fn for_medium(&self, medium: &str) -> ResultAnswer {
        let is_meant = self.mediums.is_empty() || self.mediums.iter().any(|one| one == medium);
        ResultAnswer {
            text: self.text.clone(),
            is_accepted: self.remedy.is_some() && is_meant,
        }
    }
}

#[cfg(test)]
mod tests;
