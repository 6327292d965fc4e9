//! Scores attempts from the table. `papers::scoring` is called once for each option of each item, and the marks are
//! cached, so a sheet of choices is a sum of lookups. Every other kind of answer is passed to `papers::scoring`
//! directly.

use std::{borrow::Cow, collections::HashMap, rc::Rc, sync::Arc};

use papers::{AnswerKey, ItemRule, ItemScore, KeyRules, Verdict};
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

/// The precomputed scores of one item, indexed by the chosen option.
struct Worths {
    /// The marks for each choice, in the units of [`fine`]. The index [`NO_CHOICE`] has the marks for an omitted
    /// answer.
    marks: [i128; NO_CHOICE as usize + 1],
    /// A bit mask of the choices that a person must mark or decide.
    waiting: u64,
    /// A bit mask of the choices whose verdict is wrong.
    wrong: u64,
}

/// Scores the attempts of one exam by its newest keys.
pub struct Scorer<'a> {
    inputs: &'a Inputs,
    /// A cache keyed by the sitting and the addresses of the table's interned medium and electives. Equal values at two
    /// addresses are harmless: the form is just built twice.
    forms: HashMap<(SittingId, *const u8, *const Electives), Rc<Form<'a>>>,
    worths: HashMap<*const AnswerKey, Rc<[Worths]>>,
    sections: Vec<String>,
}

/// The paper as it is for one medium and one choice of electives.
pub(crate) struct Form<'a> {
    pub(crate) rules: KeyRules<'a>,
    /// The lookup table of each item, in the order of the key's items.
    worths: Rc<[Worths]>,
    pub(crate) parts: Vec<Part>,
    /// The items in which some options need manual marking or review, each with its [`Worths::waiting`] mask.
    doubtful: Vec<(ItemNo, u64)>,
    max: Points,
}

/// A section, or the items that are in none.
pub(crate) struct Part {
    /// The section's index in [`Scorer::sections`], or `None` for the items that are in no section.
    pub(crate) section: Option<u16>,
    /// The items in ascending order, each with its index in the key.
    pub(crate) items: Vec<(ItemNo, u16)>,
    /// The items' total worth, including the marks of dropped items that are spread over them.
    max: Points,
    /// The total worth of the items that are not dropped.
    unspread_max: Points,
    minimum: Option<Points>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Score {
    /// The attempt's sitting, which determines the paper.
    pub sitting: SittingId,
    /// The total, out of the candidate's own maximum.
    pub marks: OutOf,
    /// The scores of the sections that the candidate had, in the paper's order.
    pub sections: Vec<SectionScore>,
    /// The number of answers that still need manual marking or a manual decision. Until then they earn no marks.
    pub undecided: u16,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SectionScore {
    /// The section's index in [`Scorer::sections`].
    pub section: u16,
    /// The section's marks. Like the attempt's total, they are rounded only once, after summing.
    pub marks: OutOf,
    /// The section's minimum, if the marks fall below it.
    pub missed: Option<Points>,
}

/// A section over which the marks of a dropped question are spread.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScaledSection {
    /// The section's name, or `None` for the questions that are in no section.
    pub name: Option<String>,
    /// The total worth of the section's remaining questions.
    pub from: Points,
    /// The maximum to which the section is scaled up.
    pub to: Points,
}

#[derive(Debug, Clone)]
pub struct ScoredItem<'a> {
    /// The question's number in the paper.
    pub item: ItemNo,
    /// The item's scoring rule for the sheet's medium.
    pub rule: ItemRule<'a>,
    /// The candidate's answers. There is exactly one, unless none was given, or devices disagree and nobody has
    /// decided.
    pub answers: Vec<Option<Response>>,
    /// The manual ruling on the answer, which is empty if there is none.
    pub ruling: Ruling,
    pub score: ItemScore,
}

impl<'a> Scorer<'a> {
    /// Creates a scorer. The table whose entries it scores must outlive it.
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

    /// Returns the section names of all papers. Sections with the same name in different papers share one entry.
    pub fn sections(&self) -> &[String] {
        &self.sections
    }

    /// Scores one attempt. Fails if the inputs lack the sitting or its key.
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
            let sum = part.spread(sum);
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

    /// Counts the questions with the verdict wrong. Only a tie-break needs that, so [`Self::score`] does not spend time on it.
    pub fn wrong_answers(&mut self, entry: &'a Entry, attempt: &'a Attempt) -> Result<u32, Error> {
        let form = self.form(entry, attempt)?;
        let marks = self.inputs.marks_of(entry.candidate, attempt.sitting);
        let special = form.special_items(attempt, marks);
        let is_wrong = |(no, row): (ItemNo, u16)| {
            if special.binary_search(&no).is_ok() {
                return form.score_item(no, attempt, marks).2.verdict == Verdict::Wrong;
            }
            (form.worths[usize::from(row)].wrong >> attempt.choice(no)) & 1 == 1
        };
        Ok(form.items().map(is_wrong).map(u32::from).sum())
    }

    /// Returns the candidate's sections that are scaled up because a dropped question's marks are spread over them.
    pub fn scaled_sections(
        &mut self,
        entry: &'a Entry,
        attempt: &'a Attempt,
    ) -> Result<Vec<ScaledSection>, Error> {
        let form = self.form(entry, attempt)?;
        let scaled = form.parts.iter().filter(|part| part.is_scaled());
        let describe = |part: &Part| ScaledSection {
            name: part
                .section
                .map(|place| self.sections[usize::from(place)].clone()),
            from: part.unspread_max,
            to: part.max,
        };
        Ok(scaled.map(describe).collect())
    }

    /// Scores each question that the candidate had, in the order of their numbers. The marks add up to [`Self::score`],
    /// unless a section is scaled up.
    pub fn items(&mut self, entry: &'a Entry, attempt: &'a Attempt) -> Result<Vec<ScoredItem<'a>>, Error> {
        let form = self.form(entry, attempt)?;
        let marks = self.inputs.marks_of(entry.candidate, attempt.sitting);
        let scored = form.items().map(|(item, _)| {
            let (answers, ruling, score) = form.score_item(item, attempt, marks);
            ScoredItem {
                item,
                rule: form.rule(item),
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
        let rules = set.ok_or_else(missing)?.rules_of(&entry.medium);
        let worths = self
            .worths
            .entry(rules.key)
            .or_insert_with(|| rules.items().map(|(_, rule)| worths_of(rule)).collect());
        let form = Rc::new(Form::new(
            rules,
            worths.clone(),
            &attempt.electives,
            &self.sections,
        ));
        self.forms.insert(id, form.clone());
        Ok(form)
    }
}

impl Part {
    fn new(rules: KeyRules<'_>, items: Vec<(ItemNo, u16)>) -> Self {
        let numbers = || items.iter().map(|(no, _)| no);
        Self {
            section: None,
            max: Points::of(rules.section_max(numbers())),
            unspread_max: Points::of(rules.key.max_of(numbers())),
            minimum: None,
            items,
        }
    }

    /// Whether the marks of a dropped question are spread over the others.
    pub(crate) fn is_scaled(&self) -> bool {
        self.max != self.unspread_max
    }

    /// Scales `sum`, in the units of [`fine`], from `unspread_max` up to `max`, and rounds halves away from zero.
    /// Scaling each question instead would add up their rounding errors.
    fn spread(&self, sum: i128) -> i128 {
        if !self.is_scaled() {
            return sum;
        }
        let (to, from) = (i128::from(self.max.0), i128::from(self.unspread_max.0));
        // The remainder is scaled separately, so that the product cannot overflow.
        (sum / from)
            .saturating_mul(to)
            .saturating_add((sum % from * to + sum.signum() * (from / 2)) / from)
    }
}

impl<'a> Form<'a> {
    fn new(rules: KeyRules<'a>, worths: Rc<[Worths]>, chosen: &Electives, names: &[String]) -> Self {
        let key = rules.key;
        let own = key.items.keys().copied().zip(0..=u16::MAX);
        let mut rest: Vec<_> = own
            .filter(|(no, _)| key.electives.includes(chosen, *no))
            .collect();
        let waiting = rest
            .iter()
            .map(|(no, row)| (*no, worths[usize::from(*row)].waiting));
        let doubtful = waiting.filter(|(_, choices)| *choices != 0).collect();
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
                minimum: section.minimum.map(|least| Points::of(least.decimal())),
                ..Part::new(rules, items)
            });
        }
        parts.push(Part::new(rules, rest));
        parts.retain(|part| !part.items.is_empty());
        let max = Points(parts.iter().map(|part| part.max.0).sum());
        Self {
            rules,
            worths,
            parts,
            doubtful,
            max,
        }
    }

    /// Returns the scoring rule of item `no`. Panics if the key lacks that item.
    fn rule(&self, no: ItemNo) -> ItemRule<'a> {
        self.rules.cancellations.rule(no, &self.rules.key.items[&no])
    }

    /// Returns the form's items section by section, each with its index in the key.
    pub(crate) fn items(&self) -> impl DoubleEndedIterator<Item = (ItemNo, u16)> {
        self.parts.iter().flat_map(|part| &part.items).copied()
    }

    /// Returns the items in the order of [`Self::items`], each with the index of its section.
    pub(crate) fn items_with_sections(&self) -> impl Iterator<Item = (usize, ItemNo)> {
        let sections = self.parts.iter().enumerate();
        sections.flat_map(|(index, part)| part.items.iter().map(move |(no, _)| (index, *no)))
    }

    /// Returns the marks of each of [`Self::items`], in the units of [`fine`]. No section is scaled up.
    pub(crate) fn item_marks(&self, attempt: &Attempt, marks: &[Mark]) -> impl Iterator<Item = i128> {
        let special = self.special_items(attempt, marks);
        self.items().map(move |(no, row)| {
            if special.binary_search(&no).is_ok() {
                return fine(self.score_item(no, attempt, marks).2.marks);
            }
            self.worths[usize::from(row)].marks[usize::from(attempt.choice(no))]
        })
    }

    /// Returns the items that a table lookup cannot score, in ascending order. Most sheets have none.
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

    /// Scores item `no` without the lookup table, and returns its answers, its ruling and its score. Panics if the key
    /// lacks that item.
    pub(crate) fn score_item<'s>(
        &self,
        no: ItemNo,
        attempt: &'s Attempt,
        marks: &[Mark],
    ) -> (Cow<'s, [Option<Response>]>, Ruling, ItemScore) {
        let found = marks.binary_search_by_key(&no, |one| one.item);
        let ruling = found.map_or_default(|place| marks[place].ruling);
        let mut answers = attempt.answers(no);
        if let Some(chosen) = ruling.answer.and_then(|place| answers.get(usize::from(place))) {
            answers = vec![chosen.clone()].into();
        }
        let score = self.rule(no).score(&answers, ruling.marks);
        (answers, ruling, score)
    }
}

fn worths_of(rule: ItemRule<'_>) -> Worths {
    let (mut waiting, mut wrong) = (0, 0);
    let marks = std::array::from_fn(|choice| {
        let score = rule.score(&answers_of(choice as u8), None);
        waiting |= u64::from(is_undecided(score)) << choice;
        wrong |= u64::from(score.verdict == Verdict::Wrong) << choice;
        fine(score.marks)
    });
    Worths {
        marks,
        waiting,
        wrong,
    }
}

fn is_undecided(score: ItemScore) -> bool {
    matches!(score.verdict, Verdict::Review | Verdict::Unmarked)
}
