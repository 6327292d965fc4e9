//! The schedule file: what the board decides about an exam after publishing, namely when each publication goes live,
//! and the answers to objections.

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

/// The board's answers to one candidate's objections about their own result or answer sheet, keyed by the number of the
/// publication objected to.
pub type ResultAnswers = BTreeMap<u32, ResultAnswer>;

/// The timing of one publication, and the answers to the objections to its questions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// When the publication goes live, and how long objections are accepted.
    pub timing: Timing,
    /// The answers, keyed by paper (such as `1v1`) and question.
    pub answers: BTreeMap<String, BTreeMap<ItemNo, QuestionAnswer>>,
}

#[derive(Debug)]
pub struct Schedule {
    /// The rounds, keyed by publication number. A publication that is not listed is never shown.
    pub rounds: BTreeMap<u32, Round>,
    file: SignedFile,
    result_answers: Table,
}

/// Writes the whole schedule file. Answers about a candidate's own result are encrypted with their record key.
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

    pub fn file(&self) -> &SignedFile {
        &self.file
    }

    /// Returns the board's answer to `objection`, whether or not it may be shown yet. `key` must already have opened
    /// the candidate's record.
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
