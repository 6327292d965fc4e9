//! How likely each candidate was to choose each option on their own: Bock's nominal response model, fitted by the EM algorithm.
//!
//! An option of an item is a **cell**. Its logit is `intercept + slope × ability`, and abilities are standard normal.

use std::{collections::BTreeMap, ops::Range};

use crate::sitting::{Script, Sitting};

/// The number of grid points for abilities from -4 to 4. With 150 items, an ability is known to about one step of this
/// grid.
const POINTS: usize = 40;
const STEP: f32 = 8.0 / (POINTS - 1) as f32;
const EM_ROUNDS: usize = 12;

/// The maximum number of scripts that are sampled for the fit. More hardly change it.
const SAMPLE_MAX: usize = 5_000;

/// The weight of a prior of imaginary candidates who choose at random. It keeps an option that nobody chose from having
/// probability 0.
const UNIFORM_PRIOR: f32 = 1.0;

/// The weight of a prior of imaginary candidates who answer like the whole sitting. It stabilises a medium that has few
/// candidates. With a weight of 30, the model overfitted a weak candidate's own mistakes and rated them weaker still,
/// and 5 of 20 small honest exams gave a false lead.
const MEDIUM_PRIOR: f32 = 150.0;

/// How far the ability in one section may lie from the overall one, as a standard deviation. With one ability for all sections, two
/// candidates who are both good at mathematics and poor at English would seem to have copied.
const SECTION_SPREAD: f32 = 0.8;

type Grid = [f32; POINTS];

/// The models of one sitting, one for each medium.
pub(crate) struct Models<'a> {
    sitting: &'a Sitting,
    /// For each item, the index range of its cells. A cell is one option of one item.
    cells: Vec<Range<usize>>,
    by_medium: BTreeMap<u32, Model>,
}

#[derive(Clone)]
struct Model {
    /// For each cell, its intercept and its slope.
    logits: Vec<(f32, f32)>,
    /// For each cell, the logarithm of its probability at each grid point of ability.
    log_chances: Vec<Grid>,
}

impl<'a> Models<'a> {
    pub(crate) fn fit(sitting: &'a Sitting) -> Self {
        let mut models = Self {
            sitting,
            cells: cells_of(sitting),
            by_medium: BTreeMap::new(),
        };
        let everybody: Vec<_> = sitting.scripts.iter().collect();
        let uniform = Model::uniform(&models.cells);
        let mut common = uniform.clone();
        // The first round estimates abilities from the scores, so the answer key is not needed.
        common.maximise(
            &models.counts((&uniform, UNIFORM_PRIOR), &everybody, by_score(&everybody)),
            &models.cells,
        );
        let common = models.improve(common, (&uniform, UNIFORM_PRIOR), &everybody);
        let mut mediums = BTreeMap::<u32, Vec<&Script>>::new();
        for script in everybody {
            mediums.entry(script.medium).or_default().push(script);
        }
        let is_only_one = mediums.len() == 1;
        for (medium, scripts) in mediums {
            let mut model = common.clone();
            if !is_only_one {
                model = models.improve(model, (&common, MEDIUM_PRIOR), &scripts);
            }
            models.by_medium.insert(medium, model);
        }
        models
    }

    pub(crate) fn cell_count(&self) -> usize {
        self.cells.last().map_or(0, |cells| cells.end)
    }

    /// Returns the cell (the index among all items' options) of each answer in `script`.
    pub(crate) fn chosen(&self, script: &Script) -> impl Iterator<Item = usize> {
        script
            .answers()
            .map(|(item, option)| self.cells[item].start + option)
    }

    /// Returns, for each option of each item, the probability that this candidate would choose it. It is 0 for the
    /// items that they did not answer.
    pub(crate) fn chances(&self, script: &Script) -> Vec<f32> {
        let model = &self.by_medium[&script.medium];
        let mut sections = BTreeMap::<u16, Grid>::new();
        for ((item, _), cell) in script.answers().zip(self.chosen(script)) {
            let sum = sections.entry(self.sitting.sections[item]);
            add(sum.or_insert([0.0; POINTS]), &model.log_chances[cell]);
        }
        let mean = |mut likelihood: Grid, prior: Grid| {
            add(&mut likelihood, &prior);
            let weights = normalised(likelihood);
            (0..POINTS).map(|at| weights[at] * ability(at)).sum::<f32>()
        };
        let whole = sum_of(sections.values());
        let around = log_normal(mean(whole, log_normal(0.0, 1.0)), SECTION_SPREAD);
        let abilities: BTreeMap<_, _> = sections
            .into_iter()
            .map(|(section, likelihood)| (section, mean(likelihood, around)))
            .collect();
        let mut chances = vec![0.0; self.cell_count()];
        for (item, _) in script.answers() {
            let (cells, ability) = (&self.cells[item], abilities[&self.sitting.sections[item]]);
            softmax(&model.logits[cells.clone()], ability, &mut chances[cells.clone()]);
        }
        chances
    }

    fn improve(&self, mut model: Model, prior: (&Model, f32), scripts: &[&Script]) -> Model {
        let population = log_normal(0.0, 1.0);
        for _ in 0..EM_ROUNDS {
            let posterior = |script: &Script| {
                let mut sum = population;
                self.chosen(script)
                    .for_each(|cell| add(&mut sum, &model.log_chances[cell]));
                normalised(sum)
            };
            let counts = self.counts(prior, scripts, posterior);
            model.maximise(&counts, &self.cells);
        }
        model
    }

    /// The E step: returns, for each cell, the expected number of candidates of each ability who chose it.
    fn counts(
        &self,
        (prior, prior_count): (&Model, f32),
        scripts: &[&Script],
        abilities: impl Fn(&Script) -> Grid,
    ) -> Vec<Grid> {
        let population = normalised(log_normal(0.0, 1.0));
        let imagined = |row: &Grid| std::array::from_fn(|at| prior_count * population[at] * row[at].exp());
        let mut counts: Vec<Grid> = prior.log_chances.iter().map(imagined).collect();
        for script in scripts.iter().step_by(scripts.len().div_ceil(SAMPLE_MAX).max(1)) {
            let weights = abilities(script);
            self.chosen(script)
                .for_each(|cell| add(&mut counts[cell], &weights));
        }
        counts
    }
}

impl Model {
    fn uniform(cells: &[Range<usize>]) -> Self {
        let rows = cells
            .iter()
            .flat_map(|item| item.clone().map(|_| [-(item.len() as f32).ln(); POINTS]));
        let log_chances: Vec<_> = rows.collect();
        Self {
            logits: vec![(0.0, 0.0); log_chances.len()],
            log_chances,
        }
    }

    /// The M step: a few Newton steps for one option at a time.
    fn maximise(&mut self, counts: &[Grid], cells: &[Range<usize>]) {
        for item in cells {
            let (logits, counts) = (&mut self.logits[item.clone()], &counts[item.clone()]);
            let (totals, mut odds) = (
                sum_of(counts),
                logits.iter().copied().map(odds_of).collect::<Vec<_>>(),
            );
            for option in (0..logits.len()).cycle().take(3 * logits.len()) {
                let all = sum_of(&odds);
                let chances = std::array::from_fn(|at| odds[option][at] / all[at]);
                let (intercept, slope) = newton_step(&chances, &counts[option], &totals);
                logits[option] = (logits[option].0 + intercept, logits[option].1 + slope);
                odds[option] = odds_of(logits[option]);
            }
            let all = sum_of(&odds);
            for (row, odds) in self.log_chances[item.clone()].iter_mut().zip(odds) {
                *row = std::array::from_fn(|at| (odds[at] / all[at]).ln());
            }
        }
    }
}

fn odds_of((intercept, slope): (f32, f32)) -> Grid {
    std::array::from_fn(|at| (intercept + slope * ability(at)).clamp(-15.0, 15.0).exp())
}

fn sum_of<'a>(rows: impl IntoIterator<Item = &'a Grid>) -> Grid {
    let mut sum = [0.0; POINTS];
    rows.into_iter().for_each(|row| add(&mut sum, row));
    sum
}

/// Returns one Newton step for an option's intercept and slope. It is damped and bounded, because the curvature
/// vanishes for a rare option.
fn newton_step(chances: &Grid, chosen: &Grid, totals: &Grid) -> (f32, f32) {
    const DAMPING: f32 = 0.1;
    let (mut gradient, mut curvature) = ([0.0; 2], [DAMPING, 0.0, DAMPING]);
    for at in 0..POINTS {
        let (chance, ability) = (chances[at], ability(at));
        let residual = chosen[at] - totals[at] * chance;
        let weight = totals[at] * chance * (1.0 - chance);
        gradient = [gradient[0] + residual, gradient[1] + residual * ability];
        for (sum, power) in curvature.iter_mut().zip([1.0, ability, ability * ability]) {
            *sum += weight * power;
        }
    }
    let determinant = (curvature[0] * curvature[2] - curvature[1] * curvature[1]).max(DAMPING * DAMPING);
    let intercept = (curvature[2] * gradient[0] - curvature[1] * gradient[1]) / determinant;
    let slope = (curvature[0] * gradient[1] - curvature[1] * gradient[0]) / determinant;
    let scale = intercept.abs().max(slope.abs()).max(1.0);
    (intercept / scale, slope / scale)
}

/// Assigns each item a range of cells, with one cell for each option up to the highest that anybody chose.
fn cells_of(sitting: &Sitting) -> Vec<Range<usize>> {
    let mut options = vec![0; sitting.sections.len()];
    for (item, option) in sitting.scripts.iter().flat_map(Script::answers) {
        options[item] = options[item].max(option + 1);
    }
    let mut end = 0;
    let range = |count: usize| {
        end += count;
        end - count..end
    };
    options.into_iter().map(range).collect()
}

fn by_score(scripts: &[&Script]) -> impl Fn(&Script) -> Grid + use<> {
    let scores = || scripts.iter().map(|one| f64::from(one.score));
    let mean = scores().sum::<f64>() / scripts.len() as f64;
    let variance = scores().map(|score| (score - mean).powi(2)).sum::<f64>() / scripts.len() as f64;
    move |script| {
        let standard = (f64::from(script.score) - mean) / variance.sqrt().max(f64::EPSILON);
        normalised(log_normal(standard as f32, 2.0 * STEP))
    }
}

fn ability(at: usize) -> f32 {
    at as f32 * STEP - 4.0
}

fn log_normal(mean: f32, deviation: f32) -> Grid {
    std::array::from_fn(|at| -0.5 * ((ability(at) - mean) / deviation).powi(2))
}

fn add(sum: &mut Grid, row: &Grid) {
    sum.iter_mut().zip(row).for_each(|(sum, one)| *sum += one);
}

/// Converts logarithms to weights that add up to 1.
fn normalised(mut row: Grid) -> Grid {
    exponentiate(&mut row);
    row
}

fn softmax(logits: &[(f32, f32)], ability: f32, chances: &mut [f32]) {
    for (chance, (intercept, slope)) in chances.iter_mut().zip(logits) {
        *chance = intercept + slope * ability;
    }
    exponentiate(chances);
}

fn exponentiate(values: &mut [f32]) {
    let greatest = values.iter().copied().fold(f32::MIN, f32::max);
    for value in &mut *values {
        // The floor avoids subnormal numbers, on which processors are a hundred times slower.
        *value = (*value - greatest).max(-30.0).exp();
    }
    let sum: f32 = values.iter().sum();
    for value in values {
        *value /= sum;
    }
}
