//! Compares everybody in a venue with everybody else there, and joins the pairs that agree too well into clusters.

use std::collections::BTreeMap;

use crate::{
    model::Models,
    omega::{Copiers, LANES, upper_tail},
    sitting::{Script, Sitting},
};

/// The most candidates that are compared pairwise as one group, because the work is quadratic. A larger venue is
/// compared hall by hall, and a larger hall not at all.
pub const GROUP_MAX: usize = 5_000;

/// Candidates who are connected by suspicious pairs. Most clusters are one pair. If answers were dictated to a hall,
/// the whole hall is one cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct Cluster {
    /// The members' script indices, in ascending order. There are at least two.
    pub scripts: Vec<usize>,
    /// Each member's strongest pair, without duplicates and with the strongest first.
    pub pairs: Vec<Pair>,
}

/// Two candidates whose answers agree too well. The figures do not say who copied from whom.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Pair {
    /// The indices of the two scripts. The first is the one whose ability explains the agreement less.
    pub scripts: [usize; 2],
    /// Whether the two shared a hall. Otherwise they shared only the venue.
    pub is_same_hall: bool,
    /// The number of questions that both answered.
    pub compared: usize,
    /// The number of questions to which both gave the same answer.
    pub equal: usize,
    /// The expected value of `equal` if the first candidate had worked alone.
    pub expected: f64,
    /// Wollack's index ω: the excess of `equal` over `expected`, in standard deviations.
    pub omega: f32,
    /// The probability that one honest pair agrees at least this well.
    pub p_value: f64,
}

/// A value for the pairs who share a hall, and one for those who share only the venue.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ByDistance<T> {
    pub(crate) hall: T,
    pub(crate) venue: T,
}

/// Groups of script indices. Scripts are compared only within their group.
pub(crate) struct Groups(Vec<Vec<usize>>);

/// The suspicious pairs found so far in one group. Both vectors are indexed by a member's position in the group.
struct Links {
    /// A disjoint-set forest.
    parents: Vec<usize>,
    strongest: Vec<Option<Pair>>,
}

impl Groups {
    pub(crate) fn of(sitting: &Sitting) -> Self {
        let mut venues = BTreeMap::<u32, BTreeMap<u32, Vec<usize>>>::new();
        for (index, script) in sitting.scripts.iter().enumerate() {
            let halls = venues.entry(script.venue).or_default();
            halls.entry(script.hall).or_default().push(index);
        }
        let mut groups = Vec::new();
        for halls in venues.into_values() {
            if halls.values().map(Vec::len).sum::<usize>() <= GROUP_MAX {
                groups.push(halls.into_values().flatten().collect());
            } else {
                groups.extend(halls.into_values().filter(|hall| hall.len() <= GROUP_MAX));
            }
        }
        Self(groups)
    }

    pub(crate) fn members(&self) -> usize {
        self.0.iter().map(Vec::len).sum()
    }

    /// Counts the statistical tests. Each pair is tested twice, once with each member as the copier.
    pub(crate) fn tests(&self, sitting: &Sitting) -> ByDistance<u64> {
        let tests = |members: &[usize]| (members.len() * (members.len() - 1)) as u64;
        let mut all = ByDistance::default();
        for group in &self.0 {
            let halls =
                group.chunk_by(|one, other| sitting.scripts[*one].hall == sitting.scripts[*other].hall);
            let in_halls: u64 = halls.map(tests).sum();
            all.hall += in_halls;
            all.venue += tests(group) - in_halls;
        }
        all
    }

    /// Returns the clusters of the pairs whose p-value is at most their threshold, the strongest first.
    pub(crate) fn clusters(&self, sitting: &Sitting, thresholds: ByDistance<f64>) -> Vec<Cluster> {
        let models = Models::fit(sitting);
        let found = self
            .0
            .iter()
            .flat_map(|group| compare(sitting, &models, group, thresholds).clusters(group));
        let mut clusters: Vec<_> = found.collect();
        clusters.sort_by(|one, other| other.pairs[0].omega.total_cmp(&one.pairs[0].omega));
        clusters
    }
}

fn compare(sitting: &Sitting, models: &Models<'_>, group: &[usize], thresholds: ByDistance<f64>) -> Links {
    let scripts: Vec<_> = group.iter().map(|index| &sitting.scripts[*index]).collect();
    let chosen: Vec<Vec<_>> = scripts.iter().map(|one| models.chosen(one).collect()).collect();
    // In the normal approximation, reaching a p-value p needs an ω² of about -2 ln p. The exact tail sum is computed
    // only for pairs that come near that.
    let omega_min = (-0.7 * thresholds.hall.max(thresholds.venue).ln()).sqrt() as f32;
    let mut links = Links::new(group.len());
    for (first, block) in (0..).step_by(LANES).zip(scripts.chunks(LANES)) {
        let copiers = Copiers::new(models, block.iter().copied());
        for (source, cells) in chosen.iter().enumerate() {
            for (lane, omega) in copiers.omegas(cells).into_iter().enumerate().take(block.len()) {
                let copier = first + lane;
                if omega < omega_min || copier == source || links.is_redundant([copier, source], omega) {
                    continue;
                }
                let (trials, equal) = (copiers.trials(lane, cells), equal(block[lane], scripts[source]));
                let p_value = upper_tail(&trials, equal);
                let is_same_hall = block[lane].hall == scripts[source].hall;
                if p_value
                    <= if is_same_hall {
                        thresholds.hall
                    } else {
                        thresholds.venue
                    }
                {
                    let pair = Pair {
                        scripts: [group[copier], group[source]],
                        is_same_hall,
                        compared: trials.len(),
                        equal,
                        expected: trials.iter().sum(),
                        omega,
                        p_value,
                    };
                    links.add([copier, source], pair);
                }
            }
        }
    }
    links
}

fn equal(one: &Script, other: &Script) -> usize {
    let both = one.choices.iter().zip(&other.choices);
    both.filter(|(one, other)| one == other && **one != Script::NO_CHOICE)
        .count()
}

impl Links {
    fn new(members: usize) -> Self {
        Self {
            parents: (0..members).collect(),
            strongest: vec![None; members],
        }
    }

    fn root(&mut self, mut member: usize) -> usize {
        while self.parents[member] != member {
            self.parents[member] = self.parents[self.parents[member]];
            member = self.parents[member];
        }
        member
    }

    fn has_stronger(&self, member: usize, omega: f32) -> bool {
        self.strongest[member].is_some_and(|pair| pair.omega >= omega)
    }

    /// Returns whether adding this pair would change nothing: its members are already linked, and each has a pair at
    /// least as strong.
    fn is_redundant(&mut self, members: [usize; 2], omega: f32) -> bool {
        members.iter().all(|member| self.has_stronger(*member, omega))
            && self.root(members[0]) == self.root(members[1])
    }

    fn add(&mut self, members: [usize; 2], pair: Pair) {
        let [one, other] = members.map(|member| self.root(member));
        self.parents[one] = other;
        for member in members {
            if !self.has_stronger(member, pair.omega) {
                self.strongest[member] = Some(pair);
            }
        }
    }

    fn clusters(mut self, group: &[usize]) -> Vec<Cluster> {
        let mut by_root = BTreeMap::<usize, (Vec<usize>, Vec<Pair>)>::new();
        for (member, script) in group.iter().enumerate() {
            if let Some(pair) = self.strongest[member] {
                let (scripts, pairs) = by_root.entry(self.root(member)).or_default();
                scripts.push(*script);
                pairs.push(pair);
            }
        }
        let cluster = |(mut scripts, mut pairs): (Vec<usize>, Vec<Pair>)| {
            scripts.sort_unstable();
            pairs.sort_by(|one, other| {
                other
                    .omega
                    .total_cmp(&one.omega)
                    .then(one.scripts.cmp(&other.scripts))
            });
            pairs.dedup();
            Cluster { scripts, pairs }
        };
        by_root.into_values().map(cluster).collect()
    }
}
