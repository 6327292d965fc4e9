//! What the test knows by itself: what nodes acknowledged, what one account changed, and what officers approved.

use std::collections::{BTreeMap, BTreeSet};

use super::{super::board::RIGHT, bank::Bank, scale::Scale, steps::District};

/// The key of a dropped question. No answer equals it.
pub(super) const DROPPED: u8 = 0;

#[derive(Default)]
pub(super) struct Model {
    pub(super) names: BTreeMap<u32, String>,
    /// The sittings that officers planned, even if they have not opened. A class's test has none.
    pub(super) plans: Vec<Plan>,
    /// The original sittings and the resits that have opened, the oldest first.
    pub(super) sittings: Vec<Sitting>,
    /// The name of each paper that was meant for a sitting.
    pub(super) papers: Vec<String>,
    /// The right options of each of those papers.
    pub(super) keys: Vec<[u8; 3]>,
    /// For each number that an order names, the name that the first officer saw.
    pub(super) ordered: BTreeMap<u32, String>,
    /// One entry for each numbered order. A standing annulment has its sitting and its candidate.
    pub(super) annulments: Vec<Option<(u32, u32)>>,
    /// What the second officer must be shown before the next signature.
    pub(super) unseen: Vec<LoneChange>,
    pub(super) ever_cut: BTreeSet<District>,
    pub(super) publications: u32,
    /// Those who qualify in the latest final or revised result.
    pub(super) certified: BTreeSet<u32>,
    /// Each normalised total of a final or revised result, by its paper, that paper's key and the marks on it.
    pub(super) worth: BTreeMap<(usize, [u8; 3], usize), results::OutOf>,
    /// Those whose shift a seat draw chose, and who have not been unseated or moved since.
    pub(super) drawn: BTreeSet<u32>,
    pub(super) has_drawn_seats: bool,
    pub(super) scale: Scale,
    pub(super) bank: Bank,
}

#[derive(Debug, Clone)]
pub(super) struct Plan {
    pub(super) id: u32,
    pub(super) paper: String,
    pub(super) opens: i64,
    /// The districts in which a shift still has this paper. A resit has none.
    pub(super) districts: BTreeSet<District>,
    pub(super) purpose: Purpose,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Shift,
    /// The centre takes it for a shift, but no hall holds it.
    Nobody,
    Resit,
}

pub(super) struct Sitting {
    pub(super) id: u32,
    pub(super) people: BTreeSet<u32>,
    /// The sitting or reserve that each district's node starts, with the index of its paper.
    pub(super) served: [(u32, usize); 2],
    pub(super) attempts: BTreeMap<u32, Attempt>,
    pub(super) is_running: bool,
    pub(super) is_closed: bool,
}

/// An attempt as its node has acknowledged it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Attempt {
    pub(super) sitting: u32,
    pub(super) paper: usize,
    pub(super) answers: [u8; 3],
    pub(super) is_handed_in: bool,
    /// Whether it was reopened behind a line that is still cut. No centre can know that its hand-in is not the last word.
    pub(super) has_unsent_reopening: bool,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct LoneChange {
    pub(super) candidate: u32,
    pub(super) field: &'static str,
    pub(super) by: &'static str,
    /// The original sitting of a hall's act.
    pub(super) sitting: Option<u32>,
}

/// Answers of which the first `right` are right by the imported key.
pub(super) fn answers_with(right: usize) -> [u8; 3] {
    std::array::from_fn(|index| if index < right { RIGHT[index] } else { 2 })
}

impl Model {
    pub(super) fn index_of(&self, paper: &str) -> usize {
        self.papers.iter().position(|own| own == paper).unwrap()
    }

    pub(super) fn running(&mut self) -> Option<&mut Sitting> {
        self.sittings.last_mut().filter(|one| one.is_running)
    }

    pub(super) fn is_closed(&self) -> bool {
        self.sittings.iter().any(|one| one.is_closed)
    }

    pub(super) fn last_sitting_of(&self, id: u32) -> Option<u32> {
        Some(self.sittings.iter().rfind(|one| one.people.contains(&id))?.id)
    }

    /// Whether the exam was planned with several shifts' papers, so that it has a scale to choose.
    pub(super) fn has_several_shifts(&self) -> bool {
        let shifts = self.plans.iter().filter(|one| one.purpose != Purpose::Resit);
        shifts.map(|one| &one.paper).collect::<BTreeSet<_>>().len() > 1
    }

    /// The papers of the shifts, without those that were replaced everywhere.
    pub(super) fn shift_papers(&self) -> BTreeSet<String> {
        let held = self.plans.iter().filter(|one| !one.districts.is_empty());
        held.map(|one| one.paper.clone()).collect()
    }

    /// Those who have begun no sitting.
    pub(super) fn yet_to_sit(&self) -> impl Iterator<Item = u32> {
        let has_sat = |id: &u32| self.sittings.iter().any(|one| one.attempts.contains_key(id));
        self.names.keys().copied().filter(move |id| !has_sat(id))
    }

    /// Finds somebody whom no draw placed, and of whom the centre knows that they sat a shift's paper.
    pub(super) fn sat_without_lot(&self) -> Option<(u32, String)> {
        let mut attempts = self.sittings.iter().flat_map(|one| &one.attempts);
        attempts.find_map(|(id, attempt)| {
            let plan = self.plans.iter().find(|one| one.id == attempt.sitting)?;
            let district = District::of(*id);
            let is_counted = plan.districts.contains(&district) && !self.ever_cut.contains(&district);
            (is_counted && !self.drawn.contains(id)).then(|| (*id, plan.paper.clone()))
        })
    }

    /// A candidate's last attempt in a closed sitting that is not annulled.
    pub(super) fn counting(&self, id: u32) -> Option<Attempt> {
        let counts = |one: &&Sitting| one.is_closed && !self.annulments.contains(&Some((one.id, id)));
        self.sittings
            .iter()
            .rev()
            .filter(counts)
            .find_map(|one| one.attempts.get(&id).copied())
    }

    pub(super) fn marks(&self, attempt: Attempt) -> usize {
        (0..3)
            .filter(|index| attempt.answers[*index] == self.keys[attempt.paper][*index])
            .count()
    }

    /// Notes what the first officer has changed alone.
    pub(super) fn note_change(&mut self, candidate: u32, field: &'static str) {
        if !self.sittings.is_empty() || self.ordered.contains_key(&candidate) {
            self.unseen.push(LoneChange {
                candidate,
                field,
                by: "asha",
                sitting: None,
            });
        }
    }
}
