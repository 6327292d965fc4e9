//! Scores attempts from the table. What each option of each item brings is asked of `papers::scoring` once, so a sheet of choices is a sum
//! of lookups. Every other answer goes to `papers::scoring` itself.

use std::{borrow::Cow, collections::HashMap, rc::Rc, sync::Arc};

use papers::{AnswerKey, ItemKey, ItemScore, Verdict, scoring::score_answers};
use protocol::{
    choices::Electives,
    ids::{ItemNo, SittingId},
    response::Response,
};

use crate::{
    Attempt, Entry, Error, Inputs, Mark, OutOf, Points, Ruling,
    points::fine,
    table::{NO_CHOICE, answers_of},
};

/// One item as a lookup.
struct Worths {
    /// What each choice brings, and at [`NO_CHOICE`] what none does.
    marks: [i128; NO_CHOICE as usize + 1],
    /// A bit for each choice that waits for a person.
    waiting: u64,
}

/// Scores the attempts of one exam by its newest keys.
pub struct Scorer<'a> {
    inputs: &'a Inputs,
    /// By the addresses of the table's shared medium and electives. Equal values at two addresses only make a form twice.
    forms: HashMap<(SittingId, *const u8, *const Electives), Rc<Form<'a>>>,
    worths: HashMap<*const AnswerKey, Rc<[Worths]>>,
    sections: Vec<String>,
}

/// The paper as it is for one medium and one choice of electives.
pub(crate) struct Form<'a> {
    pub(crate) key: &'a AnswerKey,
    /// In the order of the key's items.
    worths: Rc<[Worths]>,
    pub(crate) parts: Vec<Part>,
    /// The items for which some choices wait for a person, each with [`Worths::waiting`].
    doubtful: Vec<(ItemNo, u64)>,
    max: Points,
}

/// A section, or the items that are in none.
pub(crate) struct Part {
    /// Its place in [`Scorer::sections`].
    section: Option<u16>,
    /// In ascending order, each with its place in the key.
    pub(crate) items: Vec<(ItemNo, u16)>,
    max: Points,
    minimum: Option<Points>,
}

/// What one attempt brought.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Score {
    /// Whose paper it is on.
    pub sitting: SittingId,
    /// Out of the candidate's own maximum.
    pub marks: OutOf,
    /// Those that they had, in the paper's order.
    pub sections: Vec<SectionScore>,
    /// How many answers wait for a person. They bring nothing meanwhile.
    pub undecided: u16,
}

/// What one section brought.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SectionScore {
    /// Its place in [`Scorer::sections`].
    pub section: u16,
    /// Rounded once, like the whole.
    pub marks: OutOf,
    /// The minimum that the total has missed.
    pub missed: Option<Points>,
}

/// One question of one attempt.
#[derive(Debug, Clone)]
pub struct ScoredItem<'a> {
    /// The question's number in the paper.
    pub item: ItemNo,
    /// For the sheet's medium.
    pub key: &'a ItemKey,
    /// One, unless none was given, or devices disagree and nobody has decided.
    pub answers: Vec<Option<Response>>,
    /// What people decided about it.
    pub ruling: Ruling,
    /// Its marks and its verdict.
    pub score: ItemScore,
}

impl<'a> Scorer<'a> {
    /// The table whose entries it gets must outlive it.
    pub fn new(inputs: &'a Inputs) -> Self {
        let mut sections = Vec::new();
        for section in inputs.keys.iter().flat_map(|one| &one.set.common.sections) {
            if !sections.contains(&section.name) {
                sections.push(section.name.clone());
            }
        }
        Self {
            inputs,
            forms: HashMap::new(),
            worths: HashMap::new(),
            sections,
        }
    }

    /// The names of the sections of all papers. Sections of one name in two papers are one.
    pub fn sections(&self) -> &[String] {
        &self.sections
    }

    /// Fails if the inputs lack the sitting or its key.
    pub fn score(&mut self, entry: &'a Entry, attempt: &'a Attempt) -> Result<Score, Error> {
        let form = self.form(entry, attempt)?;
        let marks = self.inputs.marks_of(entry.candidate, attempt.sitting);
        let special = form.special_items(attempt, marks);
        let (mut total, mut undecided, mut sections) = (0, 0, Vec::with_capacity(form.parts.len()));
        for part in &form.parts {
            let worth = |(no, row): (ItemNo, u16)| {
                form.worths[usize::from(row)].marks[usize::from(attempt.choice(no))]
            };
            let mut sum: i128 = part.items.iter().copied().map(worth).sum();
            for no in &special {
                if let Ok(place) = part.items.binary_search_by_key(no, |(no, _)| *no) {
                    let (_, _, score) = form.score_item(*no, attempt, marks);
                    sum += fine(score.marks) - worth(part.items[place]);
                    undecided = u16::from(is_undecided(score)).saturating_add(undecided);
                }
            }
            total += sum;
            if let Some(section) = part.section {
                let total = Points::of_fine(sum);
                sections.push(SectionScore {
                    section,
                    marks: OutOf { total, max: part.max },
                    missed: part.minimum.filter(|least| total < *least),
                });
            }
        }
        Ok(Score {
            sitting: attempt.sitting,
            marks: OutOf {
                total: Points::of_fine(total),
                max: form.max,
            },
            sections,
            undecided,
        })
    }

    /// Each question that the candidate had, by number. Their sum is [`Self::score`].
    pub fn items(&mut self, entry: &'a Entry, attempt: &'a Attempt) -> Result<Vec<ScoredItem<'a>>, Error> {
        let form = self.form(entry, attempt)?;
        let marks = self.inputs.marks_of(entry.candidate, attempt.sitting);
        let scored = form.items().map(|(item, _)| {
            let (answers, ruling, score) = form.score_item(item, attempt, marks);
            ScoredItem {
                item,
                key: &form.key.items[&item],
                answers: answers.into_owned(),
                ruling,
                score,
            }
        });
        let mut all: Vec<_> = scored.collect();
        all.sort_by_key(|one| one.item);
        Ok(all)
    }

    pub(crate) fn form(&mut self, entry: &'a Entry, attempt: &'a Attempt) -> Result<Rc<Form<'a>>, Error> {
        let id = (
            attempt.sitting,
            entry.medium.as_ptr(),
            Arc::as_ptr(&attempt.electives),
        );
        if let Some(form) = self.forms.get(&id) {
            return Ok(form.clone());
        }
        let facts = self.inputs.decisions.sittings.get(&attempt.sitting);
        let set = facts.and_then(|facts| self.inputs.key(&facts.paper));
        let missing = || {
            Error(format!(
                "the answer key of sitting {} is missing",
                attempt.sitting
            ))
        };
        let key = set.ok_or_else(missing)?.of_medium(&entry.medium);
        let worths = self
            .worths
            .entry(key)
            .or_insert_with(|| key.items.values().map(worths_of).collect());
        let form = Rc::new(Form::new(key, worths.clone(), &attempt.electives, &self.sections));
        self.forms.insert(id, form.clone());
        Ok(form)
    }
}

impl<'a> Form<'a> {
    fn new(key: &'a AnswerKey, worths: Rc<[Worths]>, chosen: &Electives, names: &[String]) -> Self {
        let own = key.items.keys().copied().zip(0..=u16::MAX);
        let mut rest: Vec<_> = own
            .filter(|(no, _)| key.electives.includes(chosen, *no))
            .collect();
        let waiting = rest
            .iter()
            .map(|(no, row)| (*no, worths[usize::from(*row)].waiting));
        let doubtful = waiting.filter(|(_, choices)| *choices != 0).collect();
        let max_of = |items: &[(ItemNo, u16)]| Points::of(key.max_of(items.iter().map(|(no, _)| no)));
        let max = max_of(&rest);
        let mut parts = Vec::new();
        for section in &key.sections {
            let items: Vec<_> = rest
                .extract_if(.., |(no, _)| section.items.contains(no))
                .collect();
            parts.push(Part {
                section: names
                    .iter()
                    .position(|name| *name == section.name)
                    .map(|place| place as u16),
                max: max_of(&items),
                minimum: section.minimum.map(|least| Points::of(least.decimal())),
                items,
            });
        }
        parts.push(Part {
            section: None,
            max: max_of(&rest),
            minimum: None,
            items: rest,
        });
        parts.retain(|part| !part.items.is_empty());
        Self {
            key,
            worths,
            parts,
            doubtful,
            max,
        }
    }

    /// Section by section, each with its place in the key.
    pub(crate) fn items(&self) -> impl DoubleEndedIterator<Item = (ItemNo, u16)> {
        self.parts.iter().flat_map(|part| &part.items).copied()
    }

    /// The items that a lookup cannot score, in ascending order. Most sheets have none.
    pub(crate) fn special_items(&self, attempt: &Attempt, marks: &[Mark]) -> Vec<ItemNo> {
        let chosen = self
            .doubtful
            .iter()
            .filter(|(no, choices)| (choices >> attempt.choice(*no)) & 1 == 1);
        let named = attempt.other.keys().chain(marks.iter().map(|one| &one.item));
        let mut special: Vec<_> = chosen.map(|(no, _)| no).chain(named).copied().collect();
        special.sort_unstable();
        special.dedup();
        special
    }

    /// The item must be one of the key's.
    pub(crate) fn score_item<'s>(
        &self,
        no: ItemNo,
        attempt: &'s Attempt,
        marks: &[Mark],
    ) -> (Cow<'s, [Option<Response>]>, Ruling, ItemScore) {
        let found = marks.binary_search_by_key(&no, |one| one.item);
        let ruling = found.map(|place| marks[place].ruling).unwrap_or_default();
        let mut answers = attempt.answers(no);
        if let Some(chosen) = ruling.answer.and_then(|place| answers.get(usize::from(place))) {
            answers = vec![chosen.clone()].into();
        }
        let score = score_answers(&self.key.items[&no], &answers, ruling.marks);
        (answers, ruling, score)
    }
}

fn worths_of(item: &ItemKey) -> Worths {
    let mut waiting = 0;
    let marks = std::array::from_fn(|choice| {
        let score = score_answers(item, &answers_of(choice as u8), None);
        waiting |= u64::from(is_undecided(score)) << choice;
        fine(score.marks)
    });
    Worths { marks, waiting }
}

fn is_undecided(score: ItemScore) -> bool {
    matches!(score.verdict, Verdict::Review | Verdict::Unmarked)
}
