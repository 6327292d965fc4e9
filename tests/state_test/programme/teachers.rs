//! The oracle of the programme: each teacher's group and marks in each round, which follow from the teacher's ID alone.

use std::fmt::Write;

use anyhow::{Context, Result, ensure};
use local::demo::plan::DISTRICTS;

use crate::pc::QUESTIONS;

pub(super) const BATCHES: [&str; 3] = ["Morning", "Afternoon", "Evening"];

#[derive(Debug, Clone, Copy)]
pub(super) struct Teachers {
    pub(super) count: u32,
    pub(super) trainers: u32,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Teacher(u32);

impl Teacher {
    pub(super) fn with_id(id: &str) -> Result<Self> {
        let number = id.strip_prefix('S').and_then(|number| number.parse().ok());
        number
            .map(Self)
            .with_context(|| format!("`{id}` is no teacher's ID"))
    }

    /// Returns how many questions the teacher answers correctly.
    pub(super) fn known(self, round: u16) -> u16 {
        let gain = if round == 1 { 0 } else { 3 + self.0 % 7 };
        (self.0 % 11 + gain) as u16
    }

    /// Before the second round, every 23rd teacher goes to the next trainer, who is in another district.
    pub(super) fn has_moved(self, round: u16) -> bool {
        round > 1 && self.0.is_multiple_of(23)
    }
}

impl Teachers {
    /// There are 335 trainers for 40,000 teachers, and at least one in each district.
    pub(super) fn new(count: u32) -> Result<Self> {
        ensure!(
            (30..=100_000).contains(&count),
            "--programme takes from 30 to 100,000 teachers"
        );
        let trainers = (count * 335).div_ceil(40_000).max(DISTRICTS.len() as u32);
        Ok(Self { count, trainers })
    }

    pub(super) fn all(self) -> impl Iterator<Item = Teacher> {
        (0..self.count).map(Teacher)
    }

    pub(super) fn groups(self) -> u32 {
        self.trainers * BATCHES.len() as u32
    }

    /// Returns a teacher's district, trainer and batch.
    pub(super) fn group(self, teacher: Teacher, round: u16) -> [String; 3] {
        let (group, batches) = ((teacher.0 % self.groups()) as usize, BATCHES.len());
        let trainer = (group / batches + usize::from(teacher.has_moved(round))) % self.trainers as usize;
        let district = DISTRICTS[trainer % DISTRICTS.len()].0;
        [
            district.into(),
            format!("trainer{trainer}"),
            BATCHES[group % batches].into(),
        ]
    }

    pub(super) fn list(self, round: u16) -> Result<String> {
        let mut list = "ID,Name,District,Trainer,Batch,Block\n".to_owned();
        for teacher @ Teacher(number) in self.all() {
            let group = self.group(teacher, round).join(",");
            writeln!(list, "S{number},Teacher {number},{group},Block {}", number % 12)?;
        }
        Ok(list)
    }

    /// Returns everybody's mean share of the marks.
    pub(super) fn percent(self, round: u16) -> f64 {
        let sum: f64 = self.all().map(|one| f64::from(one.known(round))).sum();
        100.0 * sum / f64::from(self.count) / f64::from(QUESTIONS)
    }

    /// Checks that the programme's file of marks has each teacher once, with the right marks in both rounds.
    pub(super) fn check_marks(self, file: &str) -> Result<()> {
        let mut reader = csv::Reader::from_reader(file.as_bytes());
        let header = reader.headers()?.clone();
        let mut seen = vec![0; self.count as usize];
        for row in reader.records() {
            let row = row?;
            let teacher = Teacher::with_id(&row[0])?;
            *seen
                .get_mut(teacher.0 as usize)
                .context("the file has a stranger")? += 1;
            for round in [1, 2] {
                let column = header
                    .iter()
                    .position(|name| name.starts_with(&format!("Round {round}:")));
                let (found, known) = (
                    column.map(|column| &row[column]),
                    teacher.known(round).to_string(),
                );
                ensure!(
                    found == Some(known.as_str()),
                    "{row:?} lacks {known} marks in round {round}"
                );
            }
        }
        ensure!(
            seen.iter().all(|count| *count == 1),
            "a teacher is missing, or is listed twice"
        );
        Ok(())
    }
}
