//! Makes room for people whose districts are all full, by moving others to another district that they asked for.
//!
//! This is the augmenting path method of bipartite matching, over districts. People with the same [`Demand`] can take
//! over each other's seats, so only one person in a chain needs free seats. Nobody who has a seat loses it without
//! getting another, and those drawn last are moved first. Only a joint draw does this: a single exam's draw moves
//! nobody.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};

use super::{Day, Paper, Person};

/// Everything except the district that decides whether a seat suits a person's registration for one exam.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Demand {
    exam_rank: usize,
    sitting: Option<SittingId>,
    extra_permille: u16,
    needs_access: bool,
    has_scribe: bool,
    busy: Vec<(Instant, Instant)>,
}

/// People with the same [`Demand`]s, in the order in which they were drawn.
struct Group<'p, 'a> {
    people: Vec<&'p mut Person<'a>>,
    /// The indices of the people who could move, by their current district and then by another district that they asked
    /// for.
    movers: BTreeMap<DistrictId, BTreeMap<DistrictId, BTreeSet<usize>>>,
    /// The districts from which no chain of moves leads to a free seat.
    exhausted: BTreeSet<DistrictId>,
}

/// Moves seated people to make room for unseated ones. `people` must all have the same priority class and be in draw
/// order. All their district choices must have been tried.
pub(super) fn make(day: &mut Day<'_>, people: &mut [Person<'_>]) {
    let mut groups = BTreeMap::<Vec<Demand>, Vec<_>>::new();
    for one in people {
        let [is_unbound, ..] = one.class;
        if is_unbound
            && one
                .papers
                .iter()
                .any(|paper| !paper.applicant.preferences.is_empty())
        {
            groups
                .entry(one.papers.iter().map(Demand::of).collect())
                .or_default()
                .push(one);
        }
    }
    for people in groups.into_values() {
        let (waiting, seated): (Vec<_>, Vec<_>) =
            (0..people.len()).partition(|index| people[*index].seats.is_empty());
        let mut group = Group {
            people,
            movers: BTreeMap::new(),
            exhausted: BTreeSet::new(),
        };
        for index in seated {
            group.list(day, index);
        }
        for index in waiting {
            if let Some(chain) = group.chain(day, index) {
                group.shift(day, &chain);
            }
        }
    }
}

impl Demand {
    fn of(paper: &Paper<'_>) -> Self {
        let one = paper.applicant;
        Self {
            exam_rank: paper.rank,
            sitting: one.sitting,
            extra_permille: one.extra_permille,
            needs_access: one.needs_access,
            has_scribe: one.has_scribe,
            busy: one
                .other_papers
                .iter()
                .map(|(stay, _)| (stay.from, stay.until))
                .collect(),
        }
    }
}

impl Group<'_, '_> {
    fn district(&self, day: &Day<'_>, index: usize) -> Option<DistrictId> {
        Some(day.merged.venues[self.people[index].seats.first()?.hall.venue].district)
    }

    /// Adds the person at `index` to `movers`, if they are seated.
    fn list(&mut self, day: &Day<'_>, index: usize) {
        let Some(own) = self.district(day, index) else {
            return;
        };
        let movers = self.movers.entry(own).or_default();
        for other in self.people[index]
            .choices
            .iter()
            .filter(|choice| choice.start != own)
        {
            movers.entry(other.start).or_default().insert(index);
        }
    }

    /// Finds the shortest chain of moves that seats `waiting`, by breadth-first search. The chain starts with a person
    /// for whom seats are free elsewhere, and ends with `waiting`.
    fn chain(&mut self, day: &mut Day<'_>, waiting: usize) -> Option<Vec<usize>> {
        let wanted = self.people[waiting].choices.iter().map(|choice| choice.start);
        let mut queue: VecDeque<_> = wanted
            .filter(|district| !self.exhausted.contains(district))
            .collect();
        let mut entering: BTreeMap<_, _> = queue.iter().map(|district| (*district, waiting)).collect();
        while let Some(from) = queue.pop_front() {
            for (to, movers) in self.movers.get(&from).into_iter().flatten() {
                let is_new = !entering.contains_key(to) && !self.exhausted.contains(to);
                let Some(&mover) = movers.last().filter(|_| is_new) else {
                    continue;
                };
                if day
                    .find(&self.people[mover].papers, &(*to..DistrictId(to.0 + 1)))
                    .is_some()
                {
                    let follower = |index: &usize| entering.get(&self.district(day, *index)?).copied();
                    return Some(std::iter::successors(Some(mover), follower).collect());
                }
                entering.insert(*to, mover);
                queue.push_back(*to);
            }
        }
        self.exhausted.extend(entering.keys());
        None
    }

    /// Applies a chain of moves: the first person gets free seats, and each of the others takes the previous person's
    /// old seats.
    fn shift(&mut self, day: &mut Day<'_>, chain: &[usize]) {
        let first = &self.people[chain[0]];
        let Some(mut seats) = first
            .choices
            .iter()
            .find_map(|choice| day.seat(&first.papers, choice))
        else {
            return;
        };
        for index in chain {
            let listed = self
                .district(day, *index)
                .and_then(|own| self.movers.get_mut(&own));
            for movers in listed.into_iter().flat_map(BTreeMap::values_mut) {
                movers.remove(index);
            }
            std::mem::swap(&mut seats, &mut self.people[*index].seats);
            self.list(day, *index);
        }
    }
}
