//! What the board decides about an exam after it has published: when each publication goes live, and its answers to objections.

use std::{collections::BTreeMap, io::Write};

use exams::{
    portal::{Objection, QuestionAnswer, ResultAnswer, Timing},
    tlog::BoardKey,
};
use protocol::ids::{CandidateId, ItemNo};
use serde::{Deserialize, Serialize};

use crate::{
    CentreKey, Error, ExamFile, FileName, RecordKey,
    signed_file::{Revision, SignedFile, Writer},
    table::{self, Table},
};

const SECTION: &str = "rounds";
const TABLE: &str = "answers";

/// By the number of the publication that was objected to.
pub type ResultAnswers = BTreeMap<u32, ResultAnswer>;

/// One publication, with the answers to the objections to its questions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// When it goes live, and how long it takes objections.
    pub timing: Timing,
    /// By paper, such as `1v1`, and question.
    pub answers: BTreeMap<String, BTreeMap<ItemNo, QuestionAnswer>>,
}

/// An open file of this kind.
#[derive(Debug)]
pub struct Schedule {
    /// By the publication's number. One that is not here is never shown.
    pub rounds: BTreeMap<u32, Round>,
    file: SignedFile,
    result_answers: Table,
}

/// Writes the whole file. An answer about somebody's result is encrypted like their record.
pub fn write(
    out: impl Write,
    (exam, revision): (&str, Revision),
    (centre, board): (&CentreKey, &BoardKey),
    (rounds, result_answers): (&BTreeMap<u32, Round>, &BTreeMap<CandidateId, ResultAnswers>),
) -> Result<(), Error> {
    let mut writer = Writer::new(out);
    writer.json(SECTION, rounds)?;
    let row = |(id, answers): (&CandidateId, &ResultAnswers)| {
        Ok((id.0, centre.record_key(exam, *id).seal_json(TABLE, answers)?))
    };
    table::write(&mut writer, TABLE, result_answers.iter().map(row))?;
    writer.finish(FileName::Exam(exam.into(), ExamFile::Schedule), revision, board)
}

impl Schedule {
    /// Fails for a file of another kind.
    pub fn open(file: SignedFile) -> Result<Self, Error> {
        Ok(Self {
            rounds: file.json(SECTION)?,
            result_answers: Table::open(&file, TABLE)?,
            file,
        })
    }

    /// What it was opened from.
    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// The board's answer to an objection, whether or not it may be shown yet. `key` has opened the candidate's record.
    pub fn answer(
        &self,
        key: &RecordKey,
        candidate: CandidateId,
        objection: &Objection,
    ) -> Result<Option<ResultAnswer>, Error> {
        if let Some(question) = objection.question.as_ref().filter(|_| !objection.is_personal()) {
            let answers = self
                .rounds
                .get(&objection.publication)
                .and_then(|round| round.answers.get(&question.paper));
            let answer = answers.and_then(|answers| answers.get(&question.item));
            return Ok(answer.map(|one| one.for_medium(&objection.medium)));
        }
        let Some(sealed) = self.result_answers.get(&self.file, candidate.0)? else {
            return Ok(None);
        };
        let answers = key.open_json::<ResultAnswers>(TABLE, &sealed)?;
        let mut answers = answers.ok_or_else(|| Error::damaged("an answer does not open"))?;
        Ok(answers.remove(&objection.publication))
    }
}
