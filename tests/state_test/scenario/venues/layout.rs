//! Which venues there are, and who is seated where.

use std::{fmt::Write, ops::Range, time::Duration};

use anyhow::Result;
use local::demo::plan;
use rand::{RngExt, SeedableRng, distr::Alphanumeric, rngs::SmallRng};

use crate::{
    centre::Centre,
    model::{EXAM, Model, OTHER_EXAM, district_name},
};

pub(super) const VENUES: u32 = 852;

/// The first venues have real nodes.
pub(super) const REAL_VENUES: u32 = 2;

const VENUES_MIN: u32 = 8;
const DISTRICTS: u32 = 36;
const CUT_OFF: u32 = 200;
const HALL_SEATS: u32 = 40;

#[derive(Debug, Clone, Copy)]
pub(super) struct Layout {
    pub model: Model,
    pub venues: u32,
    pub districts: u32,
}

pub(in crate::scenario) fn introduction(model: Model) -> String {
    let layout = Layout::of(model);
    format!(
        "{} sit at {} venues in {} districts. {REAL_VENUES} venues have real nodes, and the others two simulated ones each.",
        model.everybody().len(),
        layout.venues,
        layout.districts
    )
}

impl Layout {
    pub(super) fn of(model: Model) -> Self {
        let venues = model.scaled(VENUES).max(VENUES_MIN);
        Self {
            model,
            venues,
            districts: DISTRICTS.min(venues / 4),
        }
    }

    /// How long something is watched.
    pub(super) fn period(self) -> Duration {
        Duration::from_secs(self.model.scaled(20).max(2).into())
    }

    pub(super) fn name(venue: u32) -> String {
        format!("School {}", venue + 1)
    }

    pub(super) fn district(self, venue: u32) -> String {
        district_name(venue * self.districts / self.venues)
    }

    /// The indexes of those who are seated there.
    pub(super) fn candidates(self, venue: u32) -> Range<u32> {
        let first = |venue| {
            (u64::from(self.model.everybody().end) * u64::from(venue) / u64::from(self.venues)) as u32
        };
        first(venue)..first(venue + 1)
    }

    pub(super) fn real_candidates(self) -> Range<u32> {
        0..self.candidates(REAL_VENUES).start
    }

    /// The venues that lose their line for a while: the last ones.
    pub(super) fn cut_off(self) -> Range<u32> {
        self.venues - (self.venues * CUT_OFF).div_ceil(VENUES)..self.venues
    }

    /// Adds the districts that the local system lacks, and all venues.
    pub(super) async fn import(self, centre: &Centre) -> Result<()> {
        for district in plan::DISTRICTS.len() as u32..self.districts {
            centre.ctl(&["district", "add", &district_name(district)]).await?;
        }
        let mut csv = String::from("district,venue,hall,seats\n");
        for venue in 0..self.venues {
            for hall in 0..(self.candidates(venue).len() as u32).div_ceil(HALL_SEATS) {
                writeln!(
                    csv,
                    "{},{},Lab {},{HALL_SEATS}",
                    self.district(venue),
                    Self::name(venue),
                    hall + 1
                )?;
            }
        }
        centre
            .ctl(&["venue", "import", &centre.cluster.file("venues.csv", csv)?])
            .await
            .map(drop)
    }

    /// The list with its seats, and how many people it has. Each venue's first also has the other exam there, whose paper is large.
    pub(super) fn applicants_csv(self) -> Result<(String, u32)> {
        let mut csv = String::from("number,name,district,exam,electives,venue,hall,seat\n");
        for venue in 0..self.venues {
            let (district, name) = (self.district(venue), Self::name(venue));
            for (place, index) in (0..).zip(self.candidates(venue)) {
                let (one, hall, seat) = (
                    self.model.candidate(index),
                    place / HALL_SEATS + 1,
                    place % HALL_SEATS + 1,
                );
                let other = (place == 0).then_some((OTHER_EXAM, ""));
                for (exam, elective) in [(EXAM, one.elective_name())].into_iter().chain(other) {
                    let number = one.id();
                    writeln!(
                        csv,
                        "{number},Sunita Deshmukh {number},{district},{exam},{elective},{name},Lab {hall},{seat}"
                    )?;
                }
            }
        }
        Ok((csv, self.model.everybody().end))
    }

    /// At the full size, nearly as long as a sealed paper may be.
    pub(super) fn large_paper_csv(self) -> String {
        let mut random = SmallRng::seed_from_u64(self.model.seed);
        let mut text = |chars: usize| -> String {
            let sign = |at: usize| {
                if at % 40 == 20 {
                    ' '
                } else {
                    char::from(random.sample(Alphanumeric))
                }
            };
            // Random text in ASCII alone would be refused as typed for a font such as Kruti Dev.
            (0..chars).map(sign).chain(['…']).collect()
        };
        let row = |item| {
            format!(
                "{item},A,{},{}\n",
                text(7_900),
                [(); 7].map(|()| text(1_880)).join(",")
            )
        };
        let rows = (1..=self.model.scaled(1_000).max(20)).map(row);
        rows.fold(String::from("item,key,stem,a,b,c,d,e,f,g\n"), |csv, row| {
            csv + &row
        })
    }
}
