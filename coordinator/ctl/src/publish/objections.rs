//! `parikshactl objection` shows and answers candidates' objections, and makes a single key correction from the
//! accepted ones.

mod arguments;
#[cfg(test)]
mod tests;
mod view;

use std::path::Path;

use exams::portal::EVIDENCE_BYTES_MAX;
use ops_api::{
    UPLOAD_BYTES_MAX,
    publish::objections::{
        AnswerQuestion, AnswerResultObjection, EvidenceKind, ExportCorrection, ExportEvidence,
        ListObjectedQuestions, ListObjections, ListQuestionObjections, ObjectedQuestion, ObjectionPage,
        OpenEvidence, ResultAnswer,
    },
};
use protocol::{hash::Hash, ids::CandidateId};
use serde::Serialize;

pub(crate) use self::arguments::ObjectionCommand;
use self::arguments::{AnswerOptions, CorrectOptions, EvidenceOptions, Question, Round, ShowOptions};
use super::portal;
use crate::{client::Client, failure::Failure, files, mark::keys, output::Output};

const NOT_WRITTEN_OVER: &str = ", and is not written over; name another file with --out";

/// `objection show --question` as `--json` prints it.
#[derive(Serialize)]
struct QuestionPage {
    question: ObjectedQuestion,
    #[serde(flatten)]
    page: ObjectionPage,
}

#[derive(Debug, Serialize)]
struct Saved {
    file: String,
    kind: EvidenceKind,
    bytes: usize,
}

pub(crate) async fn run(command: ObjectionCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ObjectionCommand::List {
            round,
            by_candidate,
            personal,
            skip,
        } => {
            let scheduled = portal::scheduled(&round.exam, round.number, client).await?;
            if by_candidate || personal || scheduled.stage.has_results() {
                return list_objections(round, (None, personal.then_some(true)), skip, client, output).await;
            }
            if scheduled.personal + scheduled.personal_withdrawn > 0 {
                output.note(&format!(
                    "objections to candidates' own answer sheets: {}, without an answer: {}; list them with --personal",
                    scheduled.personal, scheduled.personal_unanswered
                ));
            }
            let all = questions(&round, client, output).await?.into_iter();
            let rest: Vec<_> = all.skip(skip.unwrap_or_default() as usize).collect();
            output.show(&rest, |rest| view::questions(rest))
        }
        ObjectionCommand::Show(options) => show(options, client, output).await,
        ObjectionCommand::Answer(options) => answer(&options, client, output).await,
        ObjectionCommand::Evidence(options) => evidence(options, client, output).await,
        ObjectionCommand::Correct(options) => correct(options, client, output).await,
    }
}

async fn questions(
    round: &Round,
    client: &Client,
    output: &Output,
) -> Result<Vec<ObjectedQuestion>, Failure> {
    let request = ListObjectedQuestions {
        exam: round.exam.clone(),
        number: round.number,
    };
    output.spin("analysing the questions", client.call(request)).await
}

async fn list_objections(
    Round { exam, number }: Round,
    (candidate, personal): (Option<CandidateId>, Option<bool>),
    skip: Option<u32>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let request = ListObjections {
        exam,
        number,
        candidate,
        personal,
        skip,
        limit: None,
    };
    output.show(&client.call(request).await?, |page| view::page(page, skip))
}

async fn show(options: ShowOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (round, skip) = (options.round, options.skip);
    let Some(Question { paper, item }) = options.subject.question else {
        return list_objections(round, (options.subject.candidate, None), skip, client, output).await;
    };
    let mut all = questions(&round, client, output).await?.into_iter();
    let Round { exam, number } = round;
    let Some(question) = all.find(|one| one.paper == paper && one.item.0 == item) else {
        return Err(Failure::conflict(format!(
            "nobody has objected to question {paper}:{item}; `objection list {exam} {number}` has those with objections"
        )));
    };
    let request = ListQuestionObjections {
        exam,
        number,
        paper,
        item,
        medium: options.medium,
        skip,
        limit: None,
    };
    let page = client.call(request).await?;
    output.show(&QuestionPage { question, page }, |shown| {
        format!(
            "{}\n\n{}",
            view::question(&shown.question),
            view::page(&shown.page, skip)
        )
    })
}

async fn answer(options: &AnswerOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (exam, number) = (&options.round.exam, options.round.number);
    if let Some(Question { paper, item }) = &options.subject.question {
        let request = AnswerQuestion {
            exam: exam.clone(),
            number,
            paper: paper.clone(),
            item: *item,
            body: options.for_question(),
        };
        let given = client.call(request).await?;
        output.show(&given, view::answer)?;
        if given.awaits_correction {
            output.note(&format!(
                "when all questions are answered: parikshactl objection correct {exam} {number} {paper}"
            ));
        }
    } else if let Some(candidate) = options.subject.candidate {
        let body = ResultAnswer {
            text: options.text.clone(),
            is_accepted: options.verdict.accept,
        };
        let request = AnswerResultObjection {
            exam: exam.clone(),
            number,
            candidate,
            body: body.clone(),
        };
        client.call(request).await?;
        output.show(&body, |body| view::result_answer(body).join("\n"))?;
        if body.is_accepted {
            output.note("this changes no result: it must still be corrected, and published again");
        }
    }
    Ok(())
}

async fn evidence(options: EvidenceOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (Round { exam, number }, id) = (options.round, options.id.to_string());
    let file = if let Some(root) = &options.from {
        let request = OpenEvidence {
            body: portal::stick::read_evidence(root, &exam, options.id)?.into(),
            exam,
            number,
            id,
        };
        client.fetch(request, EVIDENCE_BYTES_MAX).await?
    } else {
        let request = ExportEvidence { exam, number, id };
        client.fetch(request, EVIDENCE_BYTES_MAX).await?
    };
    output.show(&save_evidence(&file, options.id, &options.out)?, |saved| {
        let kind = saved.kind.extension().to_uppercase();
        format!("{}: a {kind} file of {} bytes", saved.file, saved.bytes)
    })?;
    output.note(
        "a stranger made it, and nothing has checked it. Open it on a machine that has no keys or tokens",
    );
    Ok(())
}

fn save_evidence(file: &[u8], id: Hash, out: &Path) -> Result<Saved, Failure> {
    let kind = EvidenceKind::of(file)
        .ok_or_else(|| Failure::NotProved("the evidence is no PDF or picture, and was not saved".into()))?;
    let path = if out.is_dir() || out.to_string_lossy().ends_with('/') {
        out.join(format!("{id}.{}", kind.extension()))
    } else {
        out.to_owned()
    };
    files::create_new(&path, file, NOT_WRITTEN_OVER)?;
    Ok(Saved {
        file: path.display().to_string(),
        kind,
        bytes: file.len(),
    })
}

async fn correct(options: CorrectOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (Round { exam, number }, paper) = (options.round, options.paper);
    let request = ExportCorrection {
        exam,
        number,
        paper: paper.clone(),
    };
    let table = client.fetch(request, UPLOAD_BYTES_MAX).await?;
    let Some(out) = options.out else {
        return keys::correct(
            &paper,
            table,
            (&import::mapping::ColumnMapping::default(), &[]),
            (options.dry_run, options.yes),
            client,
            output,
        )
        .await;
    };
    files::create_new(&out, &table, NOT_WRITTEN_OVER)?;
    let file = out.display().to_string();
    output.show(&serde_json::json!({ "file": file }), |_| {
        format!(
            "{file} is written, and the key is as it was. Next: parikshactl paper key correct {paper} {file}"
        )
    })
}
