//! Screens the attempts that count for signs of copying. The `screening` crate implements the method, and this module
//! converts the sheets for it. Its findings ("leads") affect no result.

use std::{
    collections::{BTreeMap, HashMap},
    hash::Hash,
};

use protocol::ids::{CandidateId, SittingId};
pub use screening::{CANDIDATES_MIN, Cluster, FALSE_LEADS_DEFAULT, Fast, GROUP_MAX, Pair, Screening};
use screening::{Script, Sitting};

use crate::{Error, Inputs, Scorer, Table, table::NO_CHOICE};

/// A screening, with the sittings and candidates that its indices refer to.
#[derive(Debug, Clone)]
pub struct Screened {
    pub screening: Screening,
    /// For each sitting in the screening, in order: the sitting's id, and the candidates in the order of its answer
    /// scripts.
    pub sittings: Vec<(SittingId, Vec<CandidateId>)>,
}

/// Interns values: equal values get the same small number.
struct Labels<T>(HashMap<T, u32>);

impl<T: Eq + Hash> Labels<T> {
    fn of(&mut self, value: T) -> u32 {
        let next = self.0.len() as u32;
        *self.0.entry(value).or_insert(next)
    }
}

/// Screens the attempts that count. `is_timed` selects the candidates whose working time may be compared. Fails only if
/// `inputs` lack a sitting or a key that a sheet needs.
pub fn screen(
    table: &Table,
    inputs: &Inputs,
    is_timed: impl Fn(CandidateId) -> bool,
    false_leads: f64,
) -> Result<Screened, Error> {
    let mut scorer = Scorer::new(inputs);
    let (mut words, mut venues) = (Labels(HashMap::new()), Labels(HashMap::new()));
    let mut by_sitting = BTreeMap::<SittingId, (Sitting, Vec<CandidateId>)>::new();
    for entry in table.entries() {
        let Some(attempt) = inputs.decisions.counting(entry) else {
            continue;
        };
        let (form, marks) = (scorer.form(entry, attempt)?, scorer.score(entry, attempt)?.marks);
        let (sitting, candidates) = by_sitting.entry(attempt.sitting).or_default();
        if candidates.is_empty() {
            let section = |item| {
                form.rules
                    .key
                    .sections
                    .iter()
                    .position(|one| one.items.contains(item))
            };
            let sections = form.rules.key.items.keys().map(section);
            sitting.sections = sections
                .map(|place| place.map_or(u16::MAX, |place| place as u16))
                .collect();
        }
        let mut choices = vec![Script::NO_CHOICE; sitting.sections.len()];
        for (item, row) in form.items() {
            let option = attempt.choice(item);
            if option != NO_CHOICE {
                choices[usize::from(row)] = option;
            }
        }
        candidates.push(entry.candidate);
        let place = entry.location(Some(attempt.sitting));
        sitting.scripts.push(Script {
            choices: choices.into(),
            score: marks.total.0 as f32 / marks.max.0.max(1) as f32,
            medium: words.of(&*entry.medium),
            venue: venues.of((place.district, &*place.venue)),
            hall: words.of(&*place.hall),
            working_seconds: attempt.working_seconds.filter(|_| is_timed(entry.candidate)),
        });
    }
    let split = |(id, (sitting, candidates))| (sitting, (id, candidates));
    let (all, sittings): (Vec<Sitting>, Vec<_>) = by_sitting.into_iter().map(split).unzip();
    Ok(Screened {
        screening: screening::screen(&all, false_leads),
        sittings,
    })
}
