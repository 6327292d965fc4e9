//! Operations for subject experts: list the questions that were objected to, give one answer for each, and export the
//! resulting key correction.

use std::{cmp::Reverse, collections::BTreeMap, sync::Arc};

use exams::portal::{Objection, Question, QuestionAnswer};
use ops_api::{
    Document,
    download::CSV,
    mark::analysis::AnalyseItems,
    publish::objections::{
        AnswerQuestion, ExportCorrection, ListObjectedQuestions, MediumObjections, ObjectedQuestion,
        QuestionText,
    },
};
use papers::{
    analysis::ItemReport,
    answer_key::{FileNames, response_words},
};
use protocol::{
    ids::{ItemNo, KeyVersion, PaperRef, SittingId},
    language::Language,
    paper::{Choice, Item, KindOf, Paper},
    response::Response,
};
use state::portal::PortalCommand;

use super::{
    Round, command,
    remedy::{Keys, correction},
};
use crate::{Caller, Handler, Service, ServiceError};

const PROPOSED_LISTED_MAX: usize = 10;

/// The running counts of the objections to one question from one medium.
#[derive(Default)]
struct Tally {
    counts: MediumObjections,
    proposed: BTreeMap<Response, u32>,
}

/// The tallies of one paper, by item and then by medium.
type Tallies = BTreeMap<ItemNo, BTreeMap<String, Tally>>;

impl Handler for ListObjectedQuestions {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let mut all = Vec::new();
        for (paper, version, mut questions) in
            Round::with(&service, (&self.exam, self.number), by_paper).await?
        {
            if let Some(sitting) = largest_sitting(&service, paper) {
                let reports = analysis(&service, &caller, (sitting, version)).await?;
                for question in &mut questions {
                    question.analysis = reports
                        .iter()
                        .find(|one| one.item == question.item)
                        .map(|one| (sitting, one.clone()));
                }
            }
            all.append(&mut questions);
        }
        all.sort_by_key(|one| Reverse(one.objections));
        Ok(all)
    }
}

impl Handler for AnswerQuestion {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (item, number, answer) = (ItemNo(self.item), self.number, normalised(self.body)?);
        let own = answer.clone();
        let (exam, keys) = Round::with(&service, (&self.exam, number), move |round| {
            let keys = Keys::of(round, &self.paper)?;
            keys.check(item, &own)?;
            let question = Some(Question { paper: self.paper, item });
            let is_answered = round.answers.contains_key(&(keys.paper.paper, item));
            if !is_answered && round.key_objections().all(|(_, one)| one.question != question) {
                return Err(ServiceError::not_found(format!(
                    "nobody has objected to question {item} of this paper. A candidate's screen and slip have other numbers; take the \
                     paper's from the list of objections"
                )));
            }
            Ok((round.exam, keys))
        })
        .await?;
        let question = (keys.paper.paper, item);
        let new = PortalCommand::AnswerQuestion(exam, number, question, answer.clone());
        service.propose(&caller, command(new)).await?;
        let stored = service.wait_until_applied(|state| {
            let mut all = state.question_answers(exam, number);
            all.find(|(of, one)| *of == question && one.answer == answer)
                .map(|(_, one)| one.clone())
        });
        Ok(keys.given(item, &stored.await?))
    }
}

impl Handler for ExportCorrection {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Round::with(&service, (&self.exam, self.number), move |round| {
            let awaited = Keys::of(round, &self.paper)?.awaited(round);
            if awaited.is_empty() {
                return Err(ServiceError::conflict(format!(
                    "no accepted objection waits for a key correction of paper {}",
                    self.paper
                )));
            }
            Ok(Document::new(CSV, correction(awaited)?))
        })
        .await
    }
}

/// Normalises an expert's answer: converts its mediums to language codes, and normalises the line endings in its text.
fn normalised(answer: QuestionAnswer) -> Result<QuestionAnswer, ServiceError> {
    let code = |name: &String| match Language::named(name) {
        Some(known) => Ok(known.code.to_owned()),
        None if name.len() <= 3 && name.bytes().all(|byte| byte.is_ascii_lowercase()) => Ok(name.clone()),
        None => Err(ServiceError::bad_request(format!(
            "mediums: `{}` is no language; write its code, such as ur",
            name.escape_debug()
        ))),
    };
    if answer.remedy.is_none() && !answer.mediums.is_empty() {
        return Err(ServiceError::bad_request(
            "mediums say whom a remedy is for; a rejection is for all, so leave them out",
        ));
    }
    let mut mediums = answer.mediums.iter().map(code).collect::<Result<Vec<_>, _>>()?;
    mediums.sort();
    mediums.dedup();
    Ok(QuestionAnswer {
        text: exams::portal::plain_text(&answer.text),
        mediums,
        ..answer
    })
}

/// Returns a sitting's item analysis, without the breakdown by district. It is cached until another edition of answer
/// sheets is signed.
async fn analysis(
    service: &Service,
    caller: &Caller,
    (sitting, version): (SittingId, KeyVersion),
) -> Result<Arc<Vec<ItemReport>>, ServiceError> {
    let editions = service.centre.read(|state| {
        state
            .all_editions()
            .filter(|(_, row)| row.signature().is_some())
            .count()
    });
    let compute = async {
        let request = AnalyseItems {
            sitting,
            key_version: Some(version.0),
            item: None,
            whole_test: false,
        };
        let mut reports = request.run(service.clone(), caller.clone()).await?.items;
        for one in &mut reports {
            one.districts.clear();
        }
        Ok(reports)
    };
    service
        .caches
        .objected_items
        .get((sitting, version), (0, editions as u64), compute)
        .await
}

fn largest_sitting(service: &Service, paper: PaperRef) -> Option<SittingId> {
    service.centre.read(|state| {
        let own = state.sittings_on(paper).filter(|one| state.is_closed(one.id));
        own.max_by_key(|one| (one.districts.len(), Reverse(one.id)))
            .map(|one| one.id)
    })
}

fn by_paper(round: &Round) -> Result<Vec<(PaperRef, KeyVersion, Vec<ObjectedQuestion>)>, ServiceError> {
    let mut papers = BTreeMap::<String, Tallies>::new();
    // List answered questions too, because an answer still counts after all its objections were withdrawn.
    for (paper, item) in round.answers.keys() {
        papers
            .entry(paper.to_string())
            .or_default()
            .entry(*item)
            .or_default();
    }
    for (_, mut one) in round.key_objections() {
        if let Some(question) = one.question.take() {
            let mediums = papers
                .entry(question.paper)
                .or_default()
                .entry(question.item)
                .or_default();
            mediums.entry(one.medium.clone()).or_default().add(one);
        }
    }
    let of_paper = |(name, tallies): (String, Tallies)| {
        let keys = Keys::of(round, &name)?;
        let questions = tallies
            .into_iter()
            .filter_map(|(no, mediums)| Some(question(round, &keys, keys.item(no).ok()?, mediums)));
        Ok((keys.paper.paper, keys.published_version, questions.collect()))
    };
    papers.into_iter().map(of_paper).collect()
}

fn question(round: &Round, keys: &Keys, item: &Item, mediums: BTreeMap<String, Tally>) -> ObjectedQuestion {
    let mut mediums: Vec<_> = mediums
        .into_iter()
        .map(|(medium, tally)| tally.finish(medium, &keys.paper, item))
        .collect();
    mediums.sort_by_key(|one| Reverse(one.objections));
    let names = keys
        .published
        .common
        .items
        .get(&item.no)
        .and_then(|one| one.key.names());
    let answer = round.answers.get(&(keys.paper.paper, item.no));
    ObjectedQuestion {
        paper: keys.paper.paper.to_string(),
        item: item.no,
        texts: keys
            .paper
            .languages
            .iter()
            .filter_map(|language| text(item, names.as_ref(), language))
            .collect(),
        key: keys.words(&keys.published, item, ""),
        objections: mediums.iter().map(|one| one.objections).sum(),
        mediums,
        analysis: None,
        answer: answer.map(|one| keys.given(item.no, one)),
    }
}

fn text(item: &Item, names: Option<&FileNames>, language: &str) -> Option<QuestionText> {
    let is_choice = matches!(
        item.kind,
        KindOf::Choice(_) | KindOf::Choices(_) | KindOf::Select(_) | KindOf::Dropdown(_)
    );
    let option = |(choice, letter): (&Choice, char)| {
        // Label an option by its QTI identifier if it has one. A key correction reads a letter as a position in the QTI
        // file, but the import may have shuffled the options.
        let name = names.and_then(|names| names.first.get(usize::from(choice.id.0).checked_sub(1)?));
        let words = choice.text.get(language).or_else(|| choice.text.values().next());
        (
            name.map_or_else(|| letter.into(), |name| name.identifier.clone()),
            words.cloned().unwrap_or_default(),
        )
    };
    Some(QuestionText {
        language: language.to_owned(),
        stem: item.stem.get(language)?.clone(),
        options: item
            .kind
            .options()
            .iter()
            .filter(|_| is_choice)
            .zip('A'..)
            .map(option)
            .collect(),
    })
}

impl Tally {
    fn add(&mut self, one: Objection) {
        self.counts.objections += 1;
        self.counts.with_evidence += u32::from(one.evidence.is_some());
        *self.counts.grounds.entry(one.ground).or_default() += 1;
        if let Some(proposed) = one.proposed {
            *self.proposed.entry(proposed).or_default() += 1;
        }
    }

    fn finish(self, medium: String, paper: &Paper, item: &Item) -> MediumObjections {
        let mut proposed: Vec<_> = self.proposed.into_iter().collect();
        proposed.sort_by_key(|(_, count)| Reverse(*count));
        let most = proposed.into_iter().take(PROPOSED_LISTED_MAX);
        MediumObjections {
            medium,
            proposed: most
                .map(|(one, count)| (response_words(item, &one, &paper.languages), count))
                .collect(),
            ..self.counts
        }
    }
}
