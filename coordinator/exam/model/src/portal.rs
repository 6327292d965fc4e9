//! What passes between the board and the candidates through the portal: times, notices, objections and the answers to them.
//!
//! The portal and the state machine check an [`Objection`] by the same function, so the centre takes whatever a portal has acknowledged.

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

/// Of an objection, an answer, and a notice in one language.
pub const TEXT_CHARS_MAX: usize = 2_000;

/// Of one file of evidence.
pub const EVIDENCE_BYTES_MAX: usize = 2 << 20;

/// Of the canonical text of the answer that an objection proposes.
pub const PROPOSED_BYTES_MAX: usize = 1_000;

/// Of a paper's name and a medium's code.
const NAME_BYTES_MAX: usize = 64;

/// When the portals show a publication.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timing {
    /// From then on it is shown, for ever.
    pub live_at: Instant,
    /// The closing time for objections. `None` if it takes none.
    pub objections_until: Option<Instant>,
}

/// The board's words to everybody.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notice {
    /// When it was posted, which is also its id.
    pub at: Instant,
    /// Plain text by the code of a language.
    pub text: BTreeMap<String, String>,
}

/// One candidate's objection to one question of a provisional key, or to their result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Objection {
    /// The number of the publication that is objected to.
    pub publication: u32,
    /// `None` for an objection to the result, or to having no answers in a provisional key.
    pub question: Option<Question>,
    /// Of the candidate's sheet.
    pub medium: String,
    /// What is wrong.
    pub ground: Ground,
    /// The answer that they hold to be right, or say that they gave, with the paper's own ids of options.
    pub proposed: Option<Response>,
    /// In their own words.
    pub text: String,
    /// The file itself stays on the portal.
    pub evidence: Option<Evidence>,
    /// When the portal stored this version. Of two versions, the later counts.
    pub at: Instant,
    /// A withdrawn one is kept, so that an older copy cannot bring it back.
    pub is_withdrawn: bool,
}

/// A question, whatever number it had on a candidate's screen.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Question {
    /// Such as `1v1`.
    pub paper: String,
    /// Its number in that paper.
    pub item: ItemNo,
}

/// What a candidate says is wrong.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Ground {
    /// None of the others. It fits a question and a result.
    Other = 0,
    /// Another answer is right.
    WrongKey = 1,
    /// More than one answer is right.
    SeveralRight = 2,
    /// No answer is right.
    NoneRight = 3,
    /// The question is unclear, or has a mistake.
    Unclear = 4,
    /// The question differs in their medium.
    Translation = 5,
    /// The syllabus does not cover the question.
    OutOfSyllabus = 6,
    /// The result has wrong marks.
    Marks = 7,
    /// The result has a wrong name, category or the like.
    Details = 8,
    /// The result should not be absent, withheld or the like.
    Status = 9,
    /// The sheet has another answer to this question than the candidate gave.
    NotMyAnswer = 10,
}

/// A file that a candidate attached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// A keyed hash of its content.
    pub id: Hash,
    /// By its first bytes. Nothing else of it is ever read.
    pub kind: EvidenceKind,
    /// Its length.
    pub bytes: u32,
}

/// The files that count as evidence.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum EvidenceKind {
    /// A document.
    Pdf = 0,
    /// A photo.
    Jpeg = 1,
    /// A screenshot.
    Png = 2,
}

/// The board's one answer to all objections to a question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuestionAnswer {
    /// Each who objected reads it. Options were shuffled, so it names them by their words.
    pub text: String,
    /// What the key's correction is to do. Null rejects the objections.
    #[serde(default)]
    pub remedy: Option<KeyRemedy>,
    /// The codes of the only mediums that the remedy is for. Empty for all.
    #[serde(default)]
    pub mediums: Vec<String>,
}

/// One row of a key correction.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum KeyRemedy {
    /// This is right instead, written as in the correction's column `key`.
    Key(String) = 0,
    /// This is right too, written as in the column `also`.
    Also(String) = 1,
    /// The question counts for nobody.
    Drop = 2,
    /// Everybody gets its marks.
    Bonus = 3,
    /// The question counts for nobody, and its marks are spread over the rest of its section.
    Spread = 4,
    /// Those who answered the question get its marks.
    Attempted = 5,
}

impl QuestionAnswer {
    /// Whether its remedy is one that version 0.5 cannot read.
    pub fn has_newer_remedy(&self) -> bool {
        matches!(self.remedy, Some(KeyRemedy::Spread | KeyRemedy::Attempted))
    }

    /// The answer in a form that portals of every version read. A portal shows only its text.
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
    /// The candidate reads it.
    pub text: String,
    /// It changes no result by itself. That takes two officers.
    pub is_accepted: bool,
}

/// What somebody typed, without the spaces around it and without a browser's carriage returns.
pub fn plain_text(typed: &str) -> String {
    typed.trim().replace("\r\n", "\n").replace('\r', "\n")
}

/// Why a text cannot be stored. It may have line ends and tabs.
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
    /// With the closing time that holds in fact: a publication takes no objections once a later one is live.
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
    /// A candidate has one objection for each of these. Their result counts as item 0.
    pub fn place(&self) -> (u32, ItemNo) {
        (
            self.publication,
            self.question.as_ref().map_or(ItemNo(0), |one| one.item),
        )
    }

    /// Whether it concerns this candidate alone. Officers then answer the candidate, and the answer to a question's key does not apply.
    pub fn is_personal(&self) -> bool {
        self.question.is_none() || self.ground == Ground::NotMyAnswer
    }

    /// The number on the candidate's slip, such as `K7QD-M2XA`. It stays when they change the objection.
    pub fn slip(&self, exam: &str, candidate: CandidateId) -> String {
        let (publication, item) = self.place();
        let hash = Hash::blake3(format!("slip {exam} {candidate} {publication} {item}").as_bytes());
        access_code(std::array::from_fn(|place| hash.0[place]))[..9].to_owned()
    }

    /// Why it cannot be stored. The text never quotes it.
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
    /// `None` for a file of any other kind.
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

    /// For the name of a download.
    pub fn extension(self) -> &'static str {
        match self {
            Self::Pdf => "pdf",
            Self::Jpeg => "jpg",
            Self::Png => "png",
        }
    }
}

impl QuestionAnswer {
    /// What it means for somebody of this medium.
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
