//! Lists the questions whose keys disagree between an owner's tests, and lets her say which copy has the right one.

use std::collections::BTreeSet;

use ops_api::{
    KeyChange, KeyPreview,
    mark::corrections::{
        ChooseKey, DISAGREEMENTS_LISTED_MAX, Disagreement, Disagreements, KeyChoice, KeyInUse,
        ListDisagreements, PreviewKeyChoice,
    },
};
use papers::answer_key::question_words;
use protocol::ids::{ItemNo, PaperRef};
use state::rulings::Ruling;

use super::{Draft, Source};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::{
        papers::{answer_key, publish},
        questions::{
            disagreements::{self, QuestionCopy},
            rulings,
        },
    },
};

impl Handler for ListDisagreements {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || {
            let owner = lookup::corrections_owner(&caller, self.programme.as_deref())?;
            let mut all = disagreements::of_owner(&service, owner)?;
            // An examiner who has lost a district no longer reads her tests there.
            service.centre.read(|state| {
                let is_hers = |copy: &QuestionCopy| {
                    caller
                        .examiner()
                        .zip(copy.test)
                        .is_none_or(|(her, exam)| state.runs_test(her, exam))
                };
                for one in &mut all {
                    one.keys.iter_mut().for_each(|copies| copies.retain(is_hers));
                    one.keys.retain(|copies| !copies.is_empty());
                }
            });
            all.retain(|one| !one.keys.is_empty());
            let mut questions = Vec::new();
            for one in all.iter().take(DISAGREEMENTS_LISTED_MAX) {
                let keys = one.keys.iter().map(|copies| key_in_use(&service, copies));
                let (mut texts, keys): (Vec<_>, _) = keys.collect::<Result<_, _>>()?;
                let text = texts.pop().unwrap_or_default();
                questions.push(Disagreement { text, keys });
            }
            Ok(Disagreements {
                total: all.len(),
                questions,
            })
        })
        .await?
    }
}

/// Returns the question's text, and the key that all these copies have. Blocks the thread.
fn key_in_use(service: &Service, copies: &[QuestionCopy]) -> Result<(String, KeyInUse), ServiceError> {
    let QuestionCopy { paper, item, .. } = copies[0];
    let (text, key) = in_words(service, paper, item)?;
    let mut found = KeyInUse {
        paper: paper.to_string(),
        item,
        key,
        ..KeyInUse::default()
    };
    service.centre.read(|state| {
        let mut seen = BTreeSet::new();
        for copy in copies.iter().filter(|one| seen.insert(one.test.ok_or(one.paper))) {
            match copy.test {
                Some(exam) => match super::reach::round_of(state, exam) {
                    Some((_, title)) if found.tests.contains(&title) => {}
                    Some((_, title)) => found.tests.push(title),
                    None => found
                        .tests
                        .extend(state.exam(exam).map(|one| one.settings.title.clone())),
                },
                None => found
                    .banks
                    .extend(state.test_bank_of(copy.paper).map(|one| one.file.title.clone())),
            }
        }
    });
    Ok((text, found))
}

/// Returns the beginning of a question's text, and its present key. Blocks the thread.
fn in_words(service: &Service, paper: PaperRef, no: ItemNo) -> Result<(String, String), ServiceError> {
    let (texts, keys) = (
        publish::opened(service, paper)?,
        answer_key::newest(service, paper)?,
    );
    let item = texts.items.iter().find(|item| item.no == no);
    let (item, rule) = item
        .zip(keys.common_rules().item(no))
        .ok_or_else(|| ServiceError::not_found(format!("paper {paper} has no question {no}")))?;
    Ok((
        question_words(item, &texts.languages),
        rule.words(item, &texts.languages),
    ))
}

impl Handler for PreviewKeyChoice {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let draft = draft(&service, &caller, self.body).await?;
        blocking::run(move || preview_choice(&service, &caller, draft.ruling)).await?
    }
}

impl Handler for ChooseKey {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let draft = draft(&service, &caller, self.body).await?;
        draft.submit(&service, &caller, None).await
    }
}

async fn draft(service: &Service, caller: &Caller, choice: KeyChoice) -> Result<Draft, ServiceError> {
    let paper = lookup::paper_ref(&choice.paper)?;
    let test = service.centre.read(|state| {
        if caller
            .examiner()
            .is_some_and(|her| !state.may_copy_paper(her, paper))
        {
            return Err(lookup::unknown_paper(paper));
        }
        super::owner_of(state, caller, paper).map(|_| state.closed_test_of(paper))
    })?;
    if let Some(exam) = test {
        rulings::write_keys(service, exam).await?;
    }
    let (service, caller) = (service.clone(), caller.clone());
    blocking::run(move || {
        in_words(&service, paper, choice.item)?;
        let version = service.centre.read(|state| Some(state.paper(paper)?.key_version));
        let version = version.ok_or_else(|| lookup::unknown_paper(paper))?;
        let keys = answer_key::set_of_version(&service, paper, version)?;
        let source = Source {
            texts: &publish::opened(&service, paper)?,
            before: &keys,
            after: &keys,
        };
        let items = ([choice.item].into(), [choice.item].into());
        let leave_out: Vec<_> = choice.leave_out.iter().map(String::as_str).collect();
        Draft::new(&service, &caller, (&source, version), items, &leave_out)
    })
    .await?
}

/// Previews a ruling that a key is right as it is. Blocks the thread.
pub(crate) fn preview_choice(
    service: &Service,
    caller: &Caller,
    ruling: Ruling,
) -> Result<KeyPreview, ServiceError> {
    let paper = ruling.paper;
    let mut preview = KeyPreview {
        paper: paper.to_string(),
        key_version: ruling.before.0,
        ..KeyPreview::default()
    };
    for &item in &ruling.answers {
        let (question, after) = in_words(service, paper, item)?;
        preview.changes.push(KeyChange {
            what: format!("question {item}"),
            question,
            before: "in doubt".into(),
            after,
        });
    }
    let keys = answer_key::set_of_version(service, paper, ruling.before)?;
    let source = Source {
        texts: &publish::opened(service, paper)?,
        before: &keys,
        after: &keys,
    };
    Draft::of_ruling(service, caller, ruling, &source).describe(service, &mut preview)?;
    Ok(preview)
}
