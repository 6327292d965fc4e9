//! Finds the keys that may be wrong. `papers::analysis::KeyEvidence` has the rules. This module counts a question's
//! copies together, and words what was found. It reads nothing but the batches that it is given.

pub(crate) mod question;

use std::collections::HashMap;

use ops_api::mark::doubts::{DoubtfulKey, KeyDoubt, TYPED_ANSWERS_MAX, TypedAnswer};
use papers::{
    AnswerKey, ItemKey, Key,
    analysis::{Analysis, KeyEvidence},
    answer_key::{ItemStatus, question_words, response_words},
};
use protocol::{
    ids::{ItemNo, PaperRef, SittingId},
    paper::{Item, Paper},
    response::Response,
};

use crate::prepare::questions::{KeyedCopy, Translation, fingerprints};

/// One analysed sitting, whose key must be unsealed. It may stand for several that had the same questions and key.
pub(crate) struct Batch<'a> {
    pub(crate) sitting: SittingId,
    pub(crate) paper: &'a Paper,
    pub(crate) key: &'a AnswerKey,
    pub(crate) analyses: &'a [Analysis],
}

/// What the answers say about one question, in all batches that had it with the same key.
pub(crate) struct Finding {
    /// The question's number in each of those batches. It is never empty.
    pub(crate) copies: Vec<(SittingId, ItemNo)>,
    /// The paper of the first copy, to whose options `evidence` refers.
    paper: PaperRef,
    question: String,
    pub(crate) evidence: KeyEvidence,
    /// The number of sittings that `evidence` counts.
    batches: usize,
    /// The answer that has a clear majority against the key, in the question's words.
    pub(crate) rival: Option<String>,
}

/// Returns a finding for each question that a key decides, which leaves out essays and cancelled questions. Copies with
/// different keys stay apart, because only one of those keys may be wrong.
pub(crate) fn find(batches: &[Batch<'_>]) -> Vec<Finding> {
    let mut found = Vec::<(KeyedCopy<'_>, Finding)>::new();
    let mut by_print = HashMap::<u64, Vec<usize>>::new();
    for batch in batches {
        for item in &batch.paper.items {
            let Some((key, evidence)) = batch.evidence(item) else {
                continue;
            };
            let (copy, prints) = (
                (batch.paper, item, key),
                fingerprints::of_question(batch.paper, item),
            );
            let mut alike = prints.iter().filter_map(|print| by_print.get(print)).flatten();
            let earlier = alike.find_map(|index| {
                let (first, finding) = &found[*index];
                // A question that a paper has twice must not count its candidates twice.
                if finding.item_in(batch.sitting).is_some() {
                    return None;
                }
                Some((*index, Translation::between(copy, *first)?))
            });
            let (index, translation) = earlier.unzip();
            let index = index.unwrap_or_else(|| {
                for print in prints {
                    by_print.entry(print).or_default().push(found.len());
                }
                found.push((copy, Finding::new(batch.paper, item)));
                found.len() - 1
            });
            let finding = &mut found[index].1;
            finding.batches += batch.analyses.len();
            finding.copies.push((batch.sitting, item.no));
            finding
                .evidence
                .add(&evidence, |answer| match (answer, &translation) {
                    (Response::Text(text), _) if ignores_case(key) => {
                        Some(Response::Text(text.to_lowercase()))
                    }
                    (_, Some(translation)) => translation.response(answer),
                    (_, None) => Some(answer.clone()),
                });
        }
    }
    let worded = found.into_iter().map(|((paper, item, _), finding)| {
        let majority = finding.evidence.majority();
        let rival = majority.map(|(answer, _)| response_words(item, answer, &paper.languages));
        Finding { rival, ..finding }
    });
    worded.collect()
}

fn ignores_case(key: &ItemKey) -> bool {
    matches!(key.key.itself(), Key::Texts(texts) if !texts.is_case_sensitive)
}

impl<'a> Batch<'a> {
    fn evidence(&self, item: &Item) -> Option<(&'a ItemKey, KeyEvidence)> {
        let key = self.key.items.get(&item.no)?;
        let is_essay = item.is_marked_by_hand || key.key == Key::ByHand;
        if is_essay || key.standing != ItemStatus::Counts {
            return None;
        }
        let mut each = self.analyses.iter().filter_map(|one| one.key_evidence(item.no));
        let mut sum = each.next()?;
        each.for_each(|other| sum.add(&other, |answer| Some(answer.clone())));
        Some((key, sum))
    }
}

impl Finding {
    fn new(paper: &Paper, item: &Item) -> Self {
        Self {
            copies: Vec::new(),
            paper: paper.paper,
            question: question_words(item, &paper.languages),
            evidence: KeyEvidence::default(),
            batches: 0,
            rival: None,
        }
    }

    /// Returns the question's number in the paper of `sitting`, if that sitting had it.
    pub(crate) fn item_in(&self, sitting: SittingId) -> Option<ItemNo> {
        let copy = self.copies.iter().find(|(own, _)| *own == sitting);
        copy.map(|(_, item)| *item)
    }

    /// Says why the key may be wrong, if it may. Pass [`Self::rival`] only for a caller who may read the key.
    pub(crate) fn doubt(&self, rival: Option<&str>) -> Option<KeyDoubt> {
        let (majority, favours_weak) = (self.evidence.majority(), self.evidence.favours_weak());
        let mut why = Vec::new();
        if let Some((_, count)) = majority {
            let answer = rival
                .filter(|words| !words.is_empty())
                .map_or_else(|| "the same answer".to_owned(), |words| format!("“{words}”"));
            let answered = self.evidence.answered();
            why.push(format!(
                "{count} of the {answered} who answered gave {answer}, against the key."
            ));
        }
        if favours_weak {
            why.push("Those with low totals did better on it than those with high totals.".to_owned());
        }
        if why.is_empty() {
            return None;
        }
        if self.batches > 1 {
            why.push(format!("This counts {} batches together.", self.batches));
        }
        Some(KeyDoubt {
            has_majority_against: majority.is_some(),
            favours_weak,
            why: why.join(" "),
        })
    }

    /// Returns the doubt with the question's words, for a caller who may read the key. A key that most candidates gave is
    /// left to the question analysis, because in a class its negative correlation is nearly always chance.
    pub(crate) fn doubtful_key(&self) -> Option<DoubtfulKey> {
        if self.evidence.has_majority_for_key() {
            return None;
        }
        let (sitting, item) = *self.copies.first()?;
        Some(DoubtfulKey {
            sitting,
            paper: self.paper.to_string(),
            item,
            question: self.question.clone(),
            doubt: self.doubt(self.rival.as_deref())?,
        })
    }

    /// Returns the most frequent texts and numbers that the key rejects.
    pub(crate) fn typed_answers(&self) -> Vec<TypedAnswer> {
        let typed = self
            .evidence
            .wrong_answers()
            .into_iter()
            .filter_map(|(answer, candidates)| {
                let (Response::Text(text) | Response::Number(text)) = answer else {
                    return None;
                };
                Some(TypedAnswer {
                    answer: text.clone(),
                    candidates,
                    also: question::accepting(text),
                })
            });
        typed.take(TYPED_ANSWERS_MAX).collect()
    }
}
