//! Builds the view of a candidate's answers beside the key. It uses the same scorer as the centre, and the same
//! function for the order of questions as the node.

use std::collections::BTreeMap;

use protocol::{ids::ItemNo, order, outline::ItemOutline};
use results::{Decisions, Inputs, Points, Scorer, SittingFacts, Table, keys::KeyVersion};

use super::{
    key_of, key_view,
    signed_in::{Declaration, SignedIn},
};
use crate::{
    api::{MyQuestion, MySection, MySheet, QuestionChange, Refusal},
    error::Error,
};

impl SignedIn<'_> {
    pub(crate) fn my_sheet(&self) -> Result<MySheet, Error> {
        let (newest, mut sheet) = (&self.newest, self.scored(&self.newest)?);
        let oldest_first = self.shown_before(newest.live).into_iter().rev();
        let first = self.first_of(oldest_first, |record| record.sitting == newest.record.sitting)?;
        if let Some(first) = first.filter(|first| !scores_alike(first, newest)) {
            let mut earlier = self.scored(&first)?.questions;
            for now in &mut sheet.questions {
                if let Ok(place) = earlier.binary_search_by_key(&now.key.item, |one| one.key.item) {
                    let MyQuestion { key, marks, .. } = earlier.remove(place);
                    now.change =
                        (key != now.key || marks != now.marks).then_some(QuestionChange { key, marks });
                }
            }
        }
        if let Some(test) = &self.exam.marks {
            let mut explanations = test.explanations(sheet.publication, &sheet.paper)?;
            for one in &mut sheet.questions {
                one.explanation = explanations.texts.remove(&one.key.item).unwrap_or_default();
                one.explanation_body = explanations.bodies.remove(&one.key.item).unwrap_or_default();
            }
        }
        let sitting = newest
            .record
            .sitting
            .and_then(|id| newest.live.file.head.sittings.get(&id));
        let secret = sitting.ok_or(Refusal::NotFound)?.order_secret;
        let questions = self
            .snapshot
            .catalogue
            .contents
            .questions(newest.live.file, &sheet.paper)?;
        sheet.order = order::of_candidate(&secret, self.candidate, &questions.outline);
        // Drop the electives that the candidate did not have, as the node did. The scorer has already omitted them from
        // `questions`.
        sheet.order.retain(|place| {
            sheet
                .questions
                .binary_search_by_key(&place.item, |one| one.key.item)
                .is_ok()
        });
        Ok(sheet)
    }

    /// Returns the form of response that `item` accepts, or `None` if the candidate did not have that question.
    pub(crate) fn outline_of(&self, item: ItemNo) -> Result<Option<ItemOutline>, Error> {
        let (newest, contents) = (&self.newest, &self.snapshot.catalogue.contents);
        let (sitting, paper) = newest
            .record
            .sitting
            .zip(newest.paper())
            .ok_or(Refusal::NotFound)?;
        let (sheet, keys) = (newest.sheet()?, contents.keys(newest.live.file)?);
        let key = key_of(&keys, paper, &sheet.medium)
            .ok_or(Error::Content("key"))?
            .key;
        let chosen = &sheet.attempt(sitting).ok_or(Error::Content("sheet"))?.electives;
        let questions = contents.questions(newest.live.file, paper)?;
        let outline = questions.outline.items.get(&item);
        Ok(outline.filter(|_| key.electives.includes(chosen, item)).cloned())
    }

    /// Scores the candidate's sheet as an exam with one candidate. The caller fills in `order`, and each question's
    /// `change` and `explanation`.
    fn scored(&self, declaration: &Declaration<'_>) -> Result<MySheet, Error> {
        let (Declaration { live, record }, contents) = (declaration, &self.snapshot.catalogue.contents);
        let (sitting, paper) = record.sitting.zip(declaration.paper()).ok_or(Refusal::NotFound)?;
        let (keys, questions) = (contents.keys(live.file)?, contents.questions(live.file, paper)?);
        let unusable = |_| Error::Content("sheet");
        let table = Table::from_lines([record.sheet.as_bytes()]).map_err(unusable)?;
        let entry = table.entries().first().ok_or(Error::Content("sheet"))?;
        let attempt = entry.attempt(sitting).ok_or(Error::Content("sheet"))?;
        let rules = key_of(&keys, paper, &entry.medium).ok_or(Error::Content("key"))?;
        let key = KeyVersion {
            paper: paper.into(),
            version: 0,
            at: live.timing.live_at,
            line: String::new(),
            set: papers::KeySet {
                cancellations: rules.cancellations.clone(),
                ..rules.key.clone().into()
            },
        };
        let facts = SittingFacts {
            paper: paper.into(),
            ..SittingFacts::default()
        };
        let inputs = Inputs {
            rules: Vec::new(),
            keys: vec![key],
            decisions: Decisions {
                sittings: [(sitting, facts)].into(),
                ..Decisions::default()
            },
            marks: record.marks.clone(),
        };
        let mut scorer = Scorer::new(&inputs);
        let score = scorer.score(entry, attempt).map_err(unusable)?;
        let own = scorer
            .items(entry, attempt)
            .map_err(unusable)?
            .into_iter()
            .map(|one| {
                Ok(MyQuestion {
                    key: key_view(
                        questions.items.get(&one.item).ok_or(Error::Content("paper"))?,
                        one.rule,
                    ),
                    answers: one.answers,
                    verdict: one.score.verdict,
                    marks: Points::of(one.score.marks),
                    change: None,
                    explanation: BTreeMap::new(),
                    explanation_body: BTreeMap::new(),
                })
            });
        let sections = score.sections.iter().map(|one| MySection {
            name: scorer.sections()[usize::from(one.section)].clone(),
            titles: BTreeMap::new(),
            marks: one.marks,
            missed: one.missed,
        });
        Ok(MySheet {
            publication: live.number(),
            paper: paper.into(),
            order: Vec::new(),
            questions: own.collect::<Result<_, Error>>()?,
            marks: record.hold.is_none().then_some(score.marks),
            sections: sections.filter(|_| record.hold.is_none()).collect(),
        })
    }
}

/// Returns whether the two publications have the same answer keys, sheet and manual marks, so that scoring them would
/// show no change.
fn scores_alike(one: &Declaration<'_>, other: &Declaration<'_>) -> bool {
    one.live.file.manifest.keys == other.live.file.manifest.keys
        && (&one.record.sheet, &one.record.marks) == (&other.record.sheet, &other.record.marks)
}
