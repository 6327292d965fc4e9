//! The marks file of a test: each candidate's marks, encrypted under their record key. Until the answers are shown it
//! has nothing about any question, so a test's paper can be used again. Afterwards it also has what the frozen format of
//! a publication cannot carry.

use std::{collections::BTreeMap, io::Write};

use exams::tlog::BoardKey;
use protocol::{
    ids::{CandidateId, ItemNo},
    paper::{Flow, Text},
    time::Instant,
};
use results::{OutOf, Points, Status, report::OwnTopic};
use serde::{Deserialize, Serialize};

use crate::{
    CentreKey, Error, ExamFile, FileName, RecordKey,
    signed_file::{Revision, SignedFile, Writer},
    table::{self, Table},
};

const HEAD: &str = "head";
const TABLE: &str = "marks";
const TOPICS: &str = "topics";

/// The explanations of a paper's questions, each by language.
#[derive(Debug, Default)]
pub struct Explanations {
    pub texts: BTreeMap<ItemNo, Text>,
    /// The content of the explanations that have formulas or the like. It is shown instead of their text.
    pub bodies: BTreeMap<ItemNo, Flow>,
}

impl Explanations {
    pub fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }
}

/// One candidate's marks by topic in each publication, by its number.
pub type PublishedTopics = BTreeMap<u32, Vec<OwnTopic>>;

/// What goes with a test's publications. It is empty for a test that has only ever shown marks only.
#[derive(Debug, Default)]
pub struct Published {
    pub topics: BTreeMap<CandidateId, PublishedTopics>,
    /// The keys are a publication's number and one of its papers, such as `1v1`.
    pub explanations: BTreeMap<(u32, String), Explanations>,
}

/// The unencrypted part of a marks file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    pub title: String,
    /// Whether candidates see their rank and percentile, in this file and in the test's publications.
    pub shows_rank: bool,
    /// When the marks were last shown without the answers. If they never were, the file has nobody's marks,
    /// and rows only for those whose marks are being checked.
    pub shown_at: Option<Instant>,
}

/// All that a candidate sees of a test whose answers are not shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnMarks {
    pub candidate: CandidateId,
    pub name: String,
    pub roll: String,
    /// The code of the candidate's language. Empty if they chose none.
    pub medium: String,
    pub status: Status,
    /// Why the result is withheld, the candidate is disqualified, or their sitting was cancelled.
    pub reason: String,
    /// `None` unless the status is qualified, not qualified or scored.
    pub marks: Option<OutOf>,
    /// The lowest total that passes, if the test has a pass mark.
    pub needed: Option<Points>,
    pub sections: Vec<SectionMarks>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub topics: Vec<OwnTopic>,
    /// Whether a section or a topic is left out, because its marks could reveal a key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_hidden_parts: bool,
    pub rank: Option<Rank>,
    /// Whether the marks are held back until the examiner decides. The test's publications are then hidden too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_being_checked: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionMarks {
    pub name: String,
    pub marks: OutOf,
    /// The section's minimum, if the candidate is below it.
    pub missed: Option<Points>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rank {
    /// The best candidate has 1.
    pub place: u32,
    /// The number of ranked candidates.
    pub among: u32,
    /// The percentile, with seven decimal places.
    pub percentile: String,
}

#[derive(Debug)]
pub struct MarksFile {
    pub head: Head,
    file: SignedFile,
    table: Table,
    topics: Table,
}

fn explanations_section(publication: u32, paper: &str) -> String {
    format!("explanations.{publication}.{paper}")
}

fn bodies_section(publication: u32, paper: &str) -> String {
    format!("explanation-bodies.{publication}.{paper}")
}

/// Writes the whole marks file. It leaves the ranks out unless `head` shows them.
pub fn write(
    out: impl Write,
    (exam, revision): (&str, Revision),
    (centre, board): (&CentreKey, &BoardKey),
    (head, all): (&Head, Vec<OwnMarks>),
    published: &Published,
) -> Result<(), Error> {
    let mut writer = Writer::new(out);
    writer.json(HEAD, head)?;
    let row = |mut own: OwnMarks| {
        own.rank.take_if(|_| !head.shows_rank);
        let key = centre.record_key(exam, own.candidate);
        Ok((own.candidate.0, key.seal_json(TABLE, &own)?))
    };
    table::write(&mut writer, TABLE, all.into_iter().map(row))?;
    let topics = published.topics.iter().map(|(candidate, own)| {
        let sealed = centre.record_key(exam, *candidate).seal_json(TOPICS, own);
        sealed.map(|sealed| (candidate.0, sealed))
    });
    table::write(&mut writer, TOPICS, topics)?;
    for ((publication, paper), explanations) in &published.explanations {
        writer.json(&explanations_section(*publication, paper), &explanations.texts)?;
        if !explanations.bodies.is_empty() {
            writer.json(&bodies_section(*publication, paper), &explanations.bodies)?;
        }
    }
    writer.finish(FileName::Exam(exam.into(), ExamFile::Marks), revision, board)
}

impl OwnMarks {
    /// Returns the row of somebody whose marks are held back.
    pub fn being_checked(candidate: CandidateId, name: String, roll: String, medium: String) -> Self {
        Self {
            candidate,
            name,
            roll,
            medium,
            status: Status::Withheld,
            reason: String::new(),
            marks: None,
            needed: None,
            sections: Vec::new(),
            topics: Vec::new(),
            has_hidden_parts: false,
            rank: None,
            is_being_checked: true,
        }
    }
}

impl MarksFile {
    /// Fails for a file of another kind.
    pub fn open(file: SignedFile) -> Result<Self, Error> {
        Ok(Self {
            head: file.json(HEAD)?,
            table: Table::open(&file, TABLE)?,
            topics: Table::open(&file, TOPICS)?,
            file,
        })
    }

    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// Decrypts a candidate's marks. Returns `None` if there are none, or `key` is wrong.
    pub fn marks(&self, key: &RecordKey, candidate: CandidateId) -> Result<Option<OwnMarks>, Error> {
        match self.table.get(&self.file, candidate.0)? {
            Some(sealed) => key.open_json(TABLE, &sealed),
            None => Ok(None),
        }
    }

    /// Decrypts a candidate's marks by topic in a publication. They are empty if this file has none for it.
    pub fn topics(
        &self,
        key: &RecordKey,
        candidate: CandidateId,
        publication: u32,
    ) -> Result<Vec<OwnTopic>, Error> {
        let Some(sealed) = self.topics.get(&self.file, candidate.0)? else {
            return Ok(Vec::new());
        };
        let mut all: PublishedTopics = key.open_json(TOPICS, &sealed)?.unwrap_or_default();
        Ok(all.remove(&publication).unwrap_or_default())
    }

    /// Reads the explanations that fit a publication's key for `paper`. They are empty if this file has none for it.
    pub fn explanations(&self, publication: u32, paper: &str) -> Result<Explanations, Error> {
        Ok(Explanations {
            texts: self.by_item(&explanations_section(publication, paper))?,
            bodies: self.by_item(&bodies_section(publication, paper))?,
        })
    }

    fn by_item<T: serde::de::DeserializeOwned>(&self, section: &str) -> Result<BTreeMap<ItemNo, T>, Error> {
        if self.file.section(section).is_err() {
            return Ok(BTreeMap::new());
        }
        self.file.json(section)
    }
}
