//! Counts the answers to each question over all closed tests of a round. Everything but the handler blocks the thread.

use std::collections::HashSet;

use ops_api::programmes::marks::{AnalyseRound, RoundAnalysis, RoundQuestion};
use papers::{
    AnswerKey,
    analysis::{Analysis, ItemOrder, KeyEvidence},
    answer_key::{ItemStatus, question_words, response_words, words},
};
use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    paper::{Item, Paper},
};

use super::{inputs, sheets::Sheets, standings};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    mark::doubts::{self, Batch, Finding},
    prepare::{papers::publish, questions},
    programmes::selection::Selection,
};

/// The sittings that had copies of one paper with the same key. The first of them stands for all.
struct Alike {
    exam: ExamId,
    sitting: SittingId,
    original: PaperRef,
    paper: Paper,
    key: AnswerKey,
    analyses: Vec<Analysis>,
}

impl Handler for AnalyseRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        lookup::corrections_owner(&caller, Some(&self.programme))?;
        blocking::run(move || {
            let mut rounds = service.centre.read(|state| {
                Selection::new(state, &caller, &self.programme, (None, None))?.rounds(
                    state,
                    self.round.as_deref(),
                    1,
                )
            })?;
            let Some(round) = rounds.pop() else {
                return Ok(None);
            };
            let (mut tests, mut closed, now) = (0, Vec::new(), service.now());
            for (_, exam) in round.tests {
                service.centre.read(|state| match state.sheets_root(exam) {
                    Some(_) => closed.push(exam),
                    None => tests += usize::from(!standings::was_missed(state, exam, now)),
                });
            }
            Ok(Some(RoundAnalysis {
                round: round.row.name,
                title: round.row.title,
                tests: (tests + closed.len()) as u32,
                closed_tests: closed.len() as u32,
                questions: questions_in(&service, &grouped(&service, &closed)?),
            }))
        })
        .await?
    }
}

fn grouped(service: &Service, tests: &[ExamId]) -> Result<Vec<Alike>, ServiceError> {
    let mut all = Vec::<Alike>::new();
    for sittings in blocking::map_in_parallel(tests, |exam| analysed(service, *exam)) {
        for mut one in sittings? {
            let is_alike =
                |other: &&mut Alike| other.original == one.original && other.key.items == one.key.items;
            match all.iter_mut().find(is_alike) {
                Some(alike) => alike.analyses.append(&mut one.analyses),
                None => all.push(one),
            }
        }
    }
    Ok(all)
}

/// Analyses each sitting of a test that somebody sat and that was not cancelled, by its newest key.
fn analysed(service: &Service, exam: ExamId) -> Result<Vec<Alike>, ServiceError> {
    let sheets = Sheets::load_uncached(service, exam)?;
    let (inputs, mut all) = (inputs::current(service, &sheets, None)?, Vec::new());
    for (&sitting, facts) in &inputs.decisions.sittings {
        let secret = service
            .centre
            .read(|state| state.sitting(sitting).map(|one| one.order_secret));
        let set = inputs.key(&facts.paper).filter(|_| facts.cancelled.is_empty());
        let Some((set, secret)) = set.zip(secret) else {
            continue;
        };
        let paper = publish::opened(service, lookup::paper_ref(&facts.paper)?)?;
        let order = ItemOrder::of(&paper, secret);
        let (sums, _) = results::analysis::analyse(&sheets.table, &inputs, (sitting, &set.common), &order)
            .map_err(ServiceError::fault)?;
        if sums.candidates() > 0 {
            all.push(Alike {
                exam,
                sitting,
                original: questions::original(service, paper.paper),
                paper,
                key: set.common.clone(),
                analyses: vec![sums],
            });
        }
    }
    Ok(all)
}

fn questions_in(service: &Service, all: &[Alike]) -> Vec<RoundQuestion> {
    let batches = all.iter().map(|one| Batch {
        sitting: one.sitting,
        paper: &one.paper,
        key: &one.key,
        analyses: &one.analyses,
    });
    let findings = doubts::find(&batches.collect::<Vec<_>>());
    let (mut rows, mut cancelled) = (Vec::new(), HashSet::new());
    for one in all {
        let exam = service
            .centre
            .read(|state| state.exam(one.exam).map_or_default(|own| own.name.clone()));
        for item in &one.paper.items {
            let finding = findings
                .iter()
                .find(|own| own.copies[0] == (one.sitting, item.no));
            let row = row(one, &exam, item, finding);
            let is_cancelled = one
                .key
                .items
                .get(&item.no)
                .is_some_and(|key| key.standing != ItemStatus::Counts);
            if finding.is_some() || (is_cancelled && cancelled.insert(row.question.clone())) {
                rows.push(row);
            }
        }
    }
    let share = |row: &RoundQuestion| (u64::from(row.right) * 10_000).checked_div(row.answered.into());
    rows.sort_by_key(|row| (row.doubt.is_none(), share(row).unwrap_or(u64::MAX)));
    rows
}

fn row(one: &Alike, exam: &str, item: &Item, finding: Option<&Finding>) -> RoundQuestion {
    let (languages, evidence) = (&one.paper.languages, finding.map(|own| &own.evidence));
    let wrong = evidence.and_then(|own| own.wrong_answers().first().copied());
    RoundQuestion {
        exam: exam.to_owned(),
        sitting: one.sitting,
        paper: one.paper.paper.to_string(),
        item: item.no,
        question: question_words(item, languages),
        key: one
            .key
            .items
            .get(&item.no)
            .map_or_default(|key| words(item, key, languages)),
        answered: evidence.map_or(0, KeyEvidence::answered),
        right: evidence.map_or(0, KeyEvidence::right),
        most_given_wrong: wrong.map(|(answer, count)| (response_words(item, answer, languages), count)),
        doubt: finding.and_then(|own| own.doubt(own.rival.as_deref())),
        typed_answers: finding.map_or_default(Finding::typed_answers),
    }
}
