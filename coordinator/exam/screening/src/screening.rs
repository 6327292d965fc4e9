//! Divides the accepted number of false positives among the statistical tests of a whole exam, and runs the tests.

use crate::{
    agreement::{ByDistance, Cluster, Groups},
    sitting::Sitting,
    speed::{Fast, Times},
};

/// The default number of false positives ("false leads") accepted per exam. With it, an honest exam has no finding in
/// 19 of 20 cases.
pub const FALSE_LEADS_DEFAULT: f64 = 0.05;

/// The smallest sitting that is screened. Fewer candidates do not show which wrong answers are common.
pub const CANDIDATES_MIN: usize = 100;

/// The fraction of the accepted false positives that goes to pairs within a hall, where copying is likeliest.
const HALL_SHARE: f64 = 0.5;
const VENUE_SHARE: f64 = 0.25;
const SPEED_SHARE: f64 = 0.25;

/// The upper limit on any p-value threshold. A small exam has few tests, so its thresholds could otherwise be loose
/// enough to flag ordinary work.
const THRESHOLD_MAX: f64 = 0.01;

/// What was tested in an exam, and what was found.
#[derive(Debug, Clone)]
pub struct Screening {
    /// The tests of pairs who shared a hall. Each pair is tested twice.
    pub hall: Family,
    /// The tests of pairs who shared only a venue.
    pub venue: Family,
    /// The tests of working times.
    pub speed: Family,
    /// The findings of each sitting, in the order in which the sittings were passed to [`screen`].
    pub sittings: Vec<Findings>,
}

/// Tests that share one threshold.
#[derive(Debug, Clone, Copy)]
pub struct Family {
    /// The number of tests in all sittings.
    pub tests: u64,
    /// The greatest p-value that is flagged.
    pub threshold: f64,
    /// This family's fraction of the accepted false positives.
    share: f64,
}

#[derive(Debug, Clone, Default)]
pub struct Findings {
    /// The number of scripts that were compared with nobody: see [`CANDIDATES_MIN`] and [`crate::GROUP_MAX`].
    pub left_out: usize,
    /// The clusters of candidates with similar answers, the strongest first.
    pub clusters: Vec<Cluster>,
    /// The implausibly fast candidates, with the lowest p-value first.
    pub fast: Vec<Fast>,
}

impl Family {
    fn new(tests: u64, share: f64, false_leads: f64) -> Self {
        let threshold = match tests {
            0 => 0.0,
            _ => (false_leads * share / tests as f64).min(THRESHOLD_MAX),
        };
        Self {
            tests,
            threshold,
            share,
        }
    }

    /// Returns the smallest `false_leads` argument to [`screen`] at which `p_value` would be flagged.
    pub fn false_leads_for(&self, p_value: f64) -> f64 {
        p_value * self.tests as f64 / self.share
    }
}

impl Screening {
    /// Returns an upper bound on the expected number of false positives in an honest exam with the same numbers of
    /// tests.
    pub fn false_leads(&self) -> f64 {
        let families = [self.hall, self.venue, self.speed];
        families.iter().map(|one| one.tests as f64 * one.threshold).sum()
    }
}

/// Screens the sittings of one exam. `false_leads` is the accepted number of false positives, and must be positive.
pub fn screen(sittings: &[Sitting], false_leads: f64) -> Screening {
    let plan =
        |one: &Sitting| (one.scripts.len() >= CANDIDATES_MIN).then(|| (Groups::of(one), Times::of(one)));
    let plans: Vec<_> = sittings.iter().map(plan).collect();
    let (mut pairs, mut timed) = (ByDistance::<u64>::default(), 0);
    for (sitting, plan) in sittings.iter().zip(&plans) {
        if let Some((groups, times)) = plan {
            let own = groups.tests(sitting);
            pairs.hall += own.hall;
            pairs.venue += own.venue;
            timed += times.tests();
        }
    }
    let hall = Family::new(pairs.hall, HALL_SHARE, false_leads);
    let venue = Family::new(pairs.venue, VENUE_SHARE, false_leads);
    let speed = Family::new(timed, SPEED_SHARE, false_leads);
    let thresholds = ByDistance {
        hall: hall.threshold,
        venue: venue.threshold,
    };
    let findings = sittings.iter().zip(plans).map(|(sitting, plan)| match plan {
        Some((groups, times)) => Findings {
            left_out: sitting.scripts.len() - groups.members(),
            clusters: groups.clusters(sitting, thresholds),
            fast: times.fast(speed.threshold),
        },
        None => Findings {
            left_out: sitting.scripts.len(),
            ..Findings::default()
        },
    });
    Screening {
        hall,
        venue,
        speed,
        sittings: findings.collect(),
    }
}
