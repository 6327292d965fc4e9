//! Finds why a candidate's raw marks differ between two publications. If only one scoring input changed, that is the
//! cause. Otherwise the sheet is rescored with one input replaced at a time, so that an input with no effect on this
//! candidate is not blamed.

use exams::sheet::Sheet;
use results::{Decisions, Inputs, Mark, OutOf, Scorer, SittingFacts, Table};

use super::{
    side::{Marks, Side},
    status,
};
use crate::{api::Cause, error::Error, library::Catalogue};

/// The effect of one cause on the raw marks.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) cause: Cause,
    pub(super) from: Scored,
    pub(super) to: Scored,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Scored {
    pub(super) marks: OutOf,
    pub(super) misses_minimum: bool,
}

pub(super) fn steps(
    catalogue: &Catalogue,
    (was, old): (&Side<'_>, Marks<'_>),
    (is, new): (&Side<'_>, Marks<'_>),
) -> Result<Vec<Step>, Error> {
    let scored = |side: &Side<'_>, marks| Scored {
        marks,
        misses_minimum: !side.record.missed_sections.is_empty(),
    };
    let (mut from, last) = (scored(was, old.raw), scored(is, new.raw));
    if old.sitting != new.sitting {
        let causes = status::other_attempt(was, is).into_iter();
        return Ok(causes
            .map(|cause| Step {
                cause,
                from,
                to: last,
            })
            .collect());
    }
    let mut steps = Vec::new();
    if from == last {
        return Ok(steps);
    }
    let changed = changed_inputs(was, is, new);
    for (place, cause) in changed.iter().copied().enumerate() {
        let pending = &changed[place + 1..];
        let to = if pending.is_empty() {
            last
        } else {
            score(
                catalogue,
                new,
                |input| if pending.contains(&input) { was } else { is },
            )?
        };
        if from != to {
            steps.push(Step { cause, from, to });
        }
        from = to;
    }
    Ok(steps)
}

pub(super) fn changed_inputs(was: &Side<'_>, is: &Side<'_>, marks: Marks<'_>) -> Vec<Cause> {
    let [old, new] = [&was.sheet, &is.sheet].map(|sheet| {
        sheet
            .attempt(marks.sitting)
            .map(|one| (&one.choices, &one.other, &one.electives))
    });
    let ruling = |one: &Mark| (one.item, one.ruling);
    let inputs = [
        (Cause::Answers, old != new),
        (Cause::Key, was.key_hash(marks.paper) != is.key_hash(marks.paper)),
        (Cause::Medium, was.sheet.medium != is.sheet.medium),
        (
            Cause::Marking,
            was.record
                .marks
                .iter()
                .map(ruling)
                .ne(is.record.marks.iter().map(ruling)),
        ),
    ];
    inputs
        .into_iter()
        .filter_map(|(cause, differs)| differs.then_some(cause))
        .collect()
}

/// Scores the attempt, taking each input from the [`Side`] that `source` returns for it.
fn score<'a>(
    catalogue: &Catalogue,
    Marks { sitting, paper, .. }: Marks<'_>,
    source: impl Fn(Cause) -> &'a Side<'a>,
) -> Result<Scored, Error> {
    let key_of = |side: &Side<'_>| -> Result<_, Error> {
        let keys = catalogue.contents.keys(side.live.file)?;
        keys.iter()
            .rfind(|one| one.paper == paper)
            .cloned()
            .ok_or(Error::Content("key"))
    };
    let sheet = Sheet {
        medium: source(Cause::Medium).sheet.medium.clone(),
        ..source(Cause::Answers).sheet.clone()
    };
    let (key, marked) = (key_of(source(Cause::Key))?, source(Cause::Marking));
    // Manual marks are relative to a question's maximum, so scale them if a key correction changed that maximum.
    let (marked_by, mut marks) = (key_of(marked)?, marked.record.marks.clone());
    for Mark { item, ruling, .. } in &mut marks {
        let [old, new] = [(&marked_by, &marked.sheet), (&key, &sheet)].map(|(key, sheet)| {
            Some(
                key.set
                    .of_medium(&sheet.medium)
                    .items
                    .get(&*item)?
                    .marks
                    .decimal(),
            )
        });
        ruling.marks = ruling
            .marks
            .and_then(|given| given.checked_mul(new?)?.checked_div(old?));
    }
    let facts = SittingFacts {
        paper: paper.into(),
        ..SittingFacts::default()
    };
    let decisions = Decisions {
        sittings: [(sitting, facts)].into(),
        ..Decisions::default()
    };
    let inputs = Inputs {
        rules: Vec::new(),
        keys: vec![key],
        decisions,
        marks,
    };
    let score = || {
        let table = Table::from_lines([serde_json::to_vec(&sheet).ok()?.as_slice()]).ok()?;
        let entry = table.entries().first()?;
        Scorer::new(&inputs).score(entry, entry.attempt(sitting)?).ok()
    };
    let score = score().ok_or(Error::Content("sheet"))?;
    Ok(Scored {
        marks: score.marks,
        misses_minimum: score.sections.iter().any(|one| one.missed.is_some()),
    })
}
