//! Applies the remedy of an accepted objection to an answer key. A remedy is expressed as a row of a key correction
//! file, so the correction's own parser validates and applies it.

use exams::portal::{KeyRemedy, QuestionAnswer};
use import::{key_correction::correct_set, spreadsheet};
use ops_api::publish::objections::GivenAnswer;
use papers::{
    KeySet,
    answer_key::{ItemStatus, right_answers},
};
use protocol::{
    ids::{ItemNo, KeyVersion},
    paper::{Item, Paper},
};
use state::portal::Answered;

use super::Round;
use crate::{
    ServiceError,
    prepare::papers::{answer_key, publish},
};

const COLUMNS: [&str; 6] = ["item", "key", "also", "dropped", "bonus", "mediums"];

pub(super) struct Keys {
    pub(super) paper: Paper,
    /// The key that candidates objected to.
    pub(super) published: KeySet,
    pub(super) published_version: KeyVersion,
    newest: KeySet,
}

/// Builds a key correction file (CSV) from those `answers` that have a remedy.
pub(super) fn correction<'a>(
    answers: impl IntoIterator<Item = (ItemNo, &'a QuestionAnswer)>,
) -> Result<Vec<u8>, ServiceError> {
    let row = |(item, answer): (ItemNo, &QuestionAnswer)| {
        let [key, also, dropped, bonus] = match answer.remedy.as_ref()? {
            KeyRemedy::Key(key) => [key, "", "", ""],
            KeyRemedy::Also(key) => ["", key, "", ""],
            KeyRemedy::Drop => ["", "", "yes", ""],
            KeyRemedy::Bonus => ["", "", "", "yes"],
            KeyRemedy::Spread => ["", "", "spread", ""],
            KeyRemedy::Attempted => ["", "", "", "attempted"],
        };
        Some(
            [
                &item.to_string(),
                key,
                also,
                dropped,
                bonus,
                &answer.mediums.join(", "),
            ]
            .map(str::to_owned),
        )
    };
    let rows = std::iter::once(COLUMNS.map(str::to_owned)).chain(answers.into_iter().filter_map(row));
    spreadsheet::rows(rows).map_err(ServiceError::fault)
}

/// Returns whether two key sets accept the same answers to `item` in every medium. Unequal keys can be equivalent: one
/// may list the right option twice, or name it directly where the other uses a QTI item's scoring rules.
fn accepts_the_same(item: &Item, one: &KeySet, other: &KeySet) -> bool {
    let mediums = one.mediums.keys().chain(other.mediums.keys());
    mediums.map(String::as_str).chain([""]).all(|medium| {
        let [Some(one), Some(other)] = [one, other].map(|set| set.rules_of(medium).item(item.no)) else {
            return true;
        };
        let [ones, others] = [one, other].map(|rule| right_answers(item, rule.key));
        (one.key.standing, one.cancellation) == (other.key.standing, other.cancellation)
            && ones.iter().all(|answer| others.contains(answer))
            && others.iter().all(|answer| ones.contains(answer))
    })
}

impl Keys {
    /// Decrypts the round's paper called `name`, and its keys. Blocks the thread.
    pub(super) fn of(round: &Round, name: &str) -> Result<Self, ServiceError> {
        let unknown = || {
            ServiceError::not_found(format!(
                "exam {} has no paper {}",
                round.name,
                name.escape_debug()
            ))
        };
        let (service, paper) = (&round.service, *round.papers.get(name).ok_or_else(unknown)?);
        let versions = service.centre.read(|state| {
            let newest = state.paper(paper)?.key_version;
            let was_there = |one: &KeyVersion| {
                state
                    .answer_key(paper, *one)
                    .is_some_and(|row| row.since <= round.published_at)
            };
            Some((
                (1..=newest.0).map(KeyVersion).rfind(was_there).unwrap_or(newest),
                newest,
            ))
        });
        let (published_version, newest) = versions.ok_or_else(unknown)?;
        Ok(Self {
            paper: publish::opened(service, paper)?,
            published: answer_key::set_of_version(service, paper, published_version)?,
            published_version,
            newest: answer_key::set_of_version(service, paper, newest)?,
        })
    }

    pub(super) fn item(&self, no: ItemNo) -> Result<&Item, ServiceError> {
        let found = self.paper.items.iter().find(|item| item.no == no);
        found.ok_or_else(|| {
            ServiceError::not_found(format!("paper {} has no question {no}", self.paper.paper))
        })
    }

    /// Describes the right answer to `item` for one medium of `set`, in the paper's main language.
    pub(super) fn words(&self, set: &KeySet, item: &Item, medium: &str) -> String {
        match set.rules_of(medium).item(item.no) {
            Some(rule) => rule.words(item, &self.paper.languages),
            None => String::new(),
        }
    }

    /// Refuses a remedy that a key correction would refuse, or that changes nothing.
    pub(super) fn check(&self, no: ItemNo, answer: &QuestionAnswer) -> Result<(), ServiceError> {
        let item = self.item(no)?;
        if answer.remedy.is_some()
            && accepts_the_same(
                item,
                &self.published,
                &self.corrected(&self.published, no, answer)?,
            )
        {
            return Err(ServiceError::bad_request(format!(
                "the published key already has that for question {no}; to keep it, reject the objections"
            )));
        }
        Ok(())
    }

    pub(super) fn given(
        &self,
        no: ItemNo,
        Answered { answer, by, at }: &Answered<QuestionAnswer>,
    ) -> GivenAnswer {
        let new_key = answer.remedy.as_ref().and_then(|_| {
            let set = self.corrected(&self.published, no, answer).ok()?;
            Some(self.words(
                &set,
                self.item(no).ok()?,
                answer.mediums.first().map_or("", String::as_str),
            ))
        });
        GivenAnswer {
            answer: answer.clone(),
            by: by.clone(),
            at: at.0,
            new_key,
            awaits_correction: self.awaits_correction(no, answer),
        }
    }

    /// Returns the experts' answers about this paper whose remedy has not been applied to its latest key.
    pub(super) fn awaited<'a>(&self, round: &'a Round) -> Vec<(ItemNo, &'a QuestionAnswer)> {
        let own = round
            .answers
            .iter()
            .filter(|((paper, _), _)| *paper == self.paper.paper);
        own.map(|((_, no), one)| (*no, &one.answer))
            .filter(|(no, answer)| self.awaits_correction(*no, answer))
            .collect()
    }

    /// Returns this paper's questions whose objections were rejected, although the latest key differs from the one that
    /// was objected to.
    pub(super) fn rejected_but_changed(&self, round: &Round) -> Vec<ItemNo> {
        let rejected = round
            .answers
            .iter()
            .filter(|((paper, _), one)| *paper == self.paper.paper && one.answer.remedy.is_none());
        let has_changed = |no: &ItemNo| {
            self.item(*no)
                .is_ok_and(|item| !accepts_the_same(item, &self.published, &self.newest))
        };
        rejected.map(|((_, no), _)| *no).filter(has_changed).collect()
    }

    /// Returns whether the answer's remedy has still to be applied to the latest key. A question that is already
    /// dropped or a bonus in all mediums needs no new right answer.
    fn awaits_correction(&self, no: ItemNo, answer: &QuestionAnswer) -> bool {
        let mut keys = self.newest.mediums.values().chain([&self.newest.common]);
        let counts = keys.any(|key| {
            key.items
                .get(&no)
                .is_some_and(|item| item.standing == ItemStatus::Counts)
        });
        match answer.remedy {
            None => false,
            Some(KeyRemedy::Key(_) | KeyRemedy::Also(_)) if !counts => false,
            Some(_) => self
                .corrected(&self.newest, no, answer)
                .is_ok_and(|set| set != self.newest),
        }
    }

    fn corrected(&self, set: &KeySet, no: ItemNo, answer: &QuestionAnswer) -> Result<KeySet, ServiceError> {
        let made = correct_set(set, &self.paper, &correction([(no, answer)])?).map_err(|errors| {
            // Report only the messages. The expert wrote no file, so lines and columns would mean nothing to them.
            let problems: Vec<_> = errors.errors.iter().map(|one| one.problem.as_str()).collect();
            ServiceError::bad_request(format!("question {no}: {}", problems.join("; ")))
        })?;
        Ok(made.set)
    }
}
