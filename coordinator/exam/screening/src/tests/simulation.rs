//! Makes exams. On purpose, its candidates do not follow the model that screening fits: they guess, have strong and weak subjects, skip
//! questions, and are misled by their medium's translation.

use rand::{RngExt, SeedableRng, rngs::StdRng};

use crate::{Script, Sitting};

const ITEMS: usize = 150;
const SECTION_ITEMS: usize = 30;
const OPTIONS: usize = 4;
const SECONDS: f64 = 9_000.0;
pub(super) const HALL_SEATS: usize = 30;

/// Out of 100 candidates, how many have one of the first mediums.
const MEDIUMS: [u32; 4] = [78, 92, 99, 100];

struct Item {
    discrimination: f64,
    difficulty: f64,
    /// How attractive each wrong option is. Option 0 is right.
    lures: [f64; OPTIONS - 1],
}

pub(super) struct Exam {
    pub(super) sitting: Sitting,
    random: StdRng,
}

fn normal(random: &mut StdRng) -> f64 {
    let radius = (-2.0 * (1.0 - random.random::<f64>()).ln()).sqrt();
    radius * (std::f64::consts::TAU * random.random::<f64>()).cos()
}

impl Item {
    fn new(random: &mut StdRng) -> Self {
        Self {
            discrimination: (0.3 * normal(random)).exp(),
            difficulty: 0.2 + normal(random),
            lures: std::array::from_fn(|_| (0.7 * normal(random)).exp()),
        }
    }

    fn translated(&self, random: &mut StdRng) -> Self {
        Self {
            discrimination: self.discrimination,
            difficulty: self.difficulty + 0.4 * normal(random),
            lures: self.lures.map(|lure| lure * (0.4 * normal(random)).exp()),
        }
    }

    fn answer(&self, ability: f64, random: &mut StdRng) -> u8 {
        let knows = 1.0 / (1.0 + (self.discrimination * (self.difficulty - ability)).exp());
        if random.random_bool(0.2 + 0.8 * knows) {
            return 0;
        }
        let mut left = random.random::<f64>() * self.lures.iter().sum::<f64>();
        let lure = self.lures.iter().position(|lure| {
            left -= lure;
            left <= 0.0
        });
        1 + lure.unwrap_or_default() as u8
    }
}

fn score(choices: &[u8]) -> f32 {
    choices.iter().map(|choice| f32::from(*choice == 0)).sum::<f32>() / ITEMS as f32
}

impl Exam {
    pub(super) fn honest(seed: u64, candidates: usize, halls_per_venue: usize) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let original: Vec<_> = (0..ITEMS).map(|_| Item::new(&mut random)).collect();
        let papers = MEDIUMS.map(|_| {
            let items = original.iter().map(|item| item.translated(&mut random));
            items.collect::<Vec<_>>()
        });
        let script = |index: usize| {
            let drawn = random.random_range(0..100);
            let medium = MEDIUMS.partition_point(|below| *below <= drawn);
            let (general, skips) = (normal(&mut random), random.random::<f64>().powi(8) / 3.0);
            let mut choices = Vec::with_capacity(ITEMS);
            for section in papers[medium].chunks(SECTION_ITEMS) {
                let ability = 0.8 * general + 0.6 * normal(&mut random);
                for item in section {
                    let answer = item.answer(ability, &mut random);
                    choices.push(if random.random_bool(skips) {
                        Script::NO_CHOICE
                    } else {
                        answer
                    });
                }
            }
            let pace = 0.1 * medium as f64 - 0.05 * general + 0.25 * normal(&mut random);
            Script {
                score: score(&choices),
                choices: choices.into(),
                medium: medium as u32,
                venue: (index / HALL_SEATS / halls_per_venue) as u32,
                hall: (index / HALL_SEATS) as u32,
                working_seconds: Some((0.85 * SECONDS * pace.exp()).min(SECONDS) as u32),
            }
        };
        let sitting = Sitting {
            sections: (0..ITEMS).map(|item| (item / SECTION_ITEMS) as u16).collect(),
            scripts: (0..candidates).map(script).collect(),
        };
        Self { sitting, random }
    }

    /// One candidate takes this share of their answers from another, whether that one is able or not.
    pub(super) fn copy(&mut self, copier: usize, source: usize, share: f64) {
        let source = self.sitting.scripts[source].choices.clone();
        let copier = &mut self.sitting.scripts[copier];
        for item in rand::seq::index::sample(&mut self.random, ITEMS, (share * ITEMS as f64) as usize) {
            if source[item] != Script::NO_CHOICE {
                copier.choices[item] = source[item];
            }
        }
        copier.score = score(&copier.choices);
    }
}
