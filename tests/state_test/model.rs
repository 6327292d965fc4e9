//! Who sits where and answers what, in the shape of Paper II of Maharashtra's Teacher Eligibility Test of November 2025.
//! Each answer is a pure function of the seed, the candidate and its number, so that neither the load nor the oracle stores any.

use std::{fmt::Write, ops::Range};

use local::demo::plan;
use protocol::{
    digest,
    hash::Hash,
    ids::{CandidateId, ItemNo, OptionId},
    response::Response,
};
use serde::{Deserialize, Serialize};

pub(crate) const DISTRICTS: u32 = 37;

/// Paper II, which is sat and closed.
pub(crate) const EXAM: &str = "tet-2";

/// Paper I, which has the other registrations and no sitting.
pub(crate) const OTHER_EXAM: &str = "tet-1";

/// For each candidate: the common ones, and one elective's.
pub(crate) const QUESTIONS: u32 = 150;
const COMMON_QUESTIONS: u32 = 90;
const ELECTIVE_QUESTIONS: u32 = QUESTIONS - COMMON_QUESTIONS;
const ELECTIVES: [&str; 2] = ["science", "social"];

/// In the paper.
pub(crate) const ITEMS: u32 = QUESTIONS + ELECTIVE_QUESTIONS;

/// Of one candidate, changes included. Any number from [`QUESTIONS`] to this is as likely, which makes 50 million in all.
pub(crate) const ANSWERS_MAX: u32 = 217;

const REGISTERED: u32 = 475_669;
const SITTING: u32 = 272_335;
const LARGEST_DISTRICT: u32 = 25_000;
const FIRST_NUMBER: u32 = 1_000_001;

const WITHHELD: u32 = 6_319;

/// Spreads the withheld over all districts.
const WITHHELD_EVERY: u32 = SITTING / WITHHELD;

/// The numbers of dropped questions are the real ones. The shares are made up.
static MEDIUMS: [Medium; 5] = [
    Medium {
        code: "mr",
        percent: 70,
        dropped: 31..35,
    },
    Medium {
        code: "en",
        percent: 14,
        dropped: 0..0,
    },
    Medium {
        code: "ur",
        percent: 8,
        dropped: 35..43,
    },
    Medium {
        code: "hi",
        percent: 5,
        dropped: 0..0,
    },
    Medium {
        code: "kn",
        percent: 3,
        dropped: 55..67,
    },
];

/// Each with the percentage that it needs by [`RULES`].
const CATEGORIES: [(&str, u32); 4] = [("OPEN", 60), ("OBC", 55), ("SC", 55), ("ST", 55)];

/// Without tie-breaks, so equal shares have one rank.
pub(crate) const RULES: &str = r#"pass = "60%"
rounding = "marks-down"
categories = ["OPEN"]

[[relaxed]]
categories = ["SC", "ST", "OBC"]
disability = true
pass = "55%"
"#;

pub(crate) struct Medium {
    pub code: &'static str,
    /// Of all candidates.
    percent: u32,
    /// The items that the correction drops. All are common ones.
    pub dropped: Range<u16>,
}

/// All that a run's data follows from.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct Model {
    pub scale: f64,
    pub seed: u64,
    pub answers_per_frame: u32,
    /// Each further exam on one cluster has its own million of candidate numbers.
    #[serde(default)]
    pub earlier_exams: u32,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Candidate {
    /// The row in the list of applicants, from 0.
    pub index: u32,
    id: CandidateId,
    /// Random bits, from which all their answers follow.
    pub seed: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Answer {
    /// Its number among the candidate's answers, from 1.
    pub seq: u32,
    pub item: ItemNo,
    /// From 1; `None` clears the question.
    pub choice: Option<u8>,
}

/// The last answer to each of a candidate's questions, in the paper's order.
pub(crate) struct Sheet(pub [Answer; QUESTIONS as usize]);

/// A court annuls the attempts of one candidate in 50.
pub(crate) fn is_annulled(index: u32) -> bool {
    index % 50 == 7
}

/// A court awards a mark to one candidate in 10, none of whom is annulled.
pub(crate) fn is_awarded(index: u32) -> bool {
    index % 10 == 3
}

// === impl Model ===

impl Model {
    pub(crate) fn tenth(self) -> Self {
        // Rounded, to equal the number that a person types.
        Self {
            scale: (self.scale * 1e7).round() / 1e8,
            ..self
        }
    }

    pub(crate) fn scaled(self, count: u32) -> u32 {
        (f64::from(count) * self.scale).round() as u32
    }

    fn first_number(self) -> u32 {
        FIRST_NUMBER + self.earlier_exams * 1_000_000
    }

    pub(crate) fn registered(self) -> u32 {
        self.scaled(REGISTERED)
    }

    /// The indexes of those who sit.
    pub(crate) fn everybody(self) -> Range<u32> {
        0..self.scaled(SITTING)
    }

    /// District 0 is the largest. The others grow evenly, from 2,500 to 11,200 candidates.
    pub(crate) fn district(self, district: u32) -> Range<u32> {
        let largest = self.scaled(LARGEST_DISTRICT);
        let weight_up_to = |district: u32| district * (district + 19) / 2;
        let end = |district| {
            largest + (self.everybody().end - largest) * weight_up_to(district) / weight_up_to(DISTRICTS - 1)
        };
        district.checked_sub(1).map_or(0, end)..end(district)
    }

    pub(crate) fn candidate(self, index: u32) -> Candidate {
        Candidate {
            index,
            id: CandidateId(self.first_number() + index),
            seed: split_mix(self.seed, index),
        }
    }

    /// `None` for a number that does not sit.
    pub(crate) fn find(self, id: CandidateId) -> Option<Candidate> {
        let index = id.0.checked_sub(self.first_number())?;
        self.everybody().contains(&index).then(|| self.candidate(index))
    }

    pub(crate) fn answers(self, candidates: Range<u32>) -> u64 {
        candidates
            .map(|index| u64::from(self.candidate(index).answers()))
            .sum()
    }

    pub(crate) fn is_withheld(self, index: u32) -> bool {
        index.is_multiple_of(WITHHELD_EVERY) && index / WITHHELD_EVERY < self.scaled(WITHHELD)
    }

    /// The file of an order for the candidates whose index `is_named` accepts.
    pub(crate) fn order_csv(self, is_named: impl Fn(u32) -> bool) -> Result<String, std::fmt::Error> {
        let mut csv = String::from("number\n");
        for index in self.everybody().filter(|index| is_named(*index)) {
            writeln!(csv, "{}", self.candidate(index).id())?;
        }
        Ok(csv)
    }

    /// One list for both exams.
    pub(crate) fn applicants_csv(self) -> Result<String, std::fmt::Error> {
        let sitting = (0..DISTRICTS)
            .flat_map(|district| self.district(district).map(move |index| (index, district, EXAM)));
        let others =
            (self.everybody().end..self.registered()).map(|index| (index, index % DISTRICTS, OTHER_EXAM));
        let mut csv = String::from("number,name,application,district,exam,electives,medium,category\n");
        for (index, district, exam) in sitting.chain(others) {
            let (candidate, district) = (self.candidate(index), district_name(district));
            let (number, elective) = (candidate.id(), candidate.elective_name());
            let (medium, category) = (candidate.medium().code, candidate.category());
            writeln!(
                csv,
                "{number},Sunita Deshmukh {number},TET{number},{district},{exam},{elective},{medium},{category}"
            )?;
        }
        Ok(csv)
    }
}

/// The first ones are those that the local system has already.
pub(crate) fn district_name(district: u32) -> String {
    plan::DISTRICTS.get(district as usize).map_or_else(
        || format!("district-{:02}", district + 1),
        |(name, _)| (*name).to_owned(),
    )
}

/// One mark for each question, and no penalty.
pub(crate) fn paper_csv() -> Result<String, std::fmt::Error> {
    let common = ["Pedagogy", "Language I", "Language II"].map(|section| (section, "", COMMON_QUESTIONS / 3));
    let electives = ELECTIVES.map(|elective| ("Subject", elective, ELECTIVE_QUESTIONS));
    let mut csv = String::from("item,section,elective,key,stem,a,b,c,d\n");
    let mut item = 0;
    for (section, elective, questions) in common.into_iter().chain(electives) {
        for number in 1..=questions {
            item += 1;
            let key = char::from(b'A' + key(ItemNo(item)) - 1);
            writeln!(
                csv,
                "{number},{section},{elective},{key},Where does road {item} lead?,north,east,south,west"
            )?;
        }
    }
    Ok(csv)
}

pub(crate) fn correction_csv() -> Result<String, std::fmt::Error> {
    let mut csv = String::from("item,dropped,mediums\n");
    for medium in &MEDIUMS {
        for item in medium.dropped.clone() {
            writeln!(csv, "{item},yes,{}", medium.code)?;
        }
    }
    Ok(csv)
}

/// The paper's number for one of a candidate's questions, which count from 0.
pub(crate) fn item(question: u32, elective: u32) -> ItemNo {
    let skipped = if question < COMMON_QUESTIONS {
        0
    } else {
        elective * ELECTIVE_QUESTIONS
    };
    ItemNo((question + skipped + 1) as u16)
}

pub(crate) fn key(item: ItemNo) -> u8 {
    (split_mix(0, item.0.into()) % 4) as u8 + 1
}

/// The output of SplitMix64 at any position, without those before it.
fn split_mix(seed: u64, position: u32) -> u64 {
    let mut bits = seed.wrapping_add((u64::from(position) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

/// Four independent numbers.
fn draws(bits: u64) -> [u32; 4] {
    [0, 16, 32, 48].map(|shift| u32::from((bits >> shift) as u16))
}

// === impl Candidate ===

impl Candidate {
    pub(crate) fn id(self) -> CandidateId {
        self.id
    }

    pub(crate) fn elective(self) -> u32 {
        draws(self.seed)[0] % 2
    }

    pub(crate) fn elective_name(self) -> &'static str {
        ELECTIVES[self.elective() as usize]
    }

    /// Its place in [`MEDIUMS`]. Answers count from 1, so the draws at 0 are free.
    fn medium_number(self) -> usize {
        let (drawn, mut below) = (draws(split_mix(self.seed, 0))[0] % 100, 0);
        let is_before = |medium: &&Medium| {
            below += medium.percent;
            below <= drawn
        };
        MEDIUMS.iter().take_while(is_before).count()
    }

    pub(crate) fn medium(self) -> &'static Medium {
        &MEDIUMS[self.medium_number()]
    }

    fn category_row(self) -> (&'static str, u32) {
        CATEGORIES[draws(split_mix(self.seed, 0))[1] as usize % CATEGORIES.len()]
    }

    pub(crate) fn category(self) -> &'static str {
        self.category_row().0
    }

    pub(crate) fn pass_percent(self) -> u32 {
        self.category_row().1
    }

    pub(crate) fn answers(self) -> u32 {
        QUESTIONS + draws(self.seed)[1] % (ANSWERS_MAX - QUESTIONS + 1)
    }

    /// First each question once, in a shuffled order. Then changes, of which one in twenty clears a question.
    pub(crate) fn answer(self, seq: u32) -> Answer {
        /// Has no factor in common with [`QUESTIONS`].
        const STRIDE: u32 = 67;
        let [_, _, first, ability] = draws(self.seed);
        let [changed, knows, guess, clears] = draws(split_mix(self.seed, seq));
        let is_change = seq > QUESTIONS;
        let question = if is_change { changed } else { first + seq * STRIDE } % QUESTIONS;
        let item = item(question, self.elective());
        let choice = if knows % 100 < ability % 80 {
            key(item)
        } else {
            (guess % 4) as u8 + 1
        };
        Answer {
            seq,
            item,
            choice: (!is_change || clears % 20 > 0).then_some(choice),
        }
    }

    pub(crate) fn sheet(self) -> Sheet {
        let mut last = [Answer::default(); QUESTIONS as usize];
        for answer in (1..=self.answers()).map(|seq| self.answer(seq)) {
            let item = u32::from(answer.item.0);
            let number = if item > QUESTIONS {
                item - ELECTIVE_QUESTIONS
            } else {
                item
            };
            last[number as usize - 1] = answer;
        }
        Sheet(last)
    }
}

// === impl Answer ===

impl Answer {
    pub(crate) fn response(self) -> Option<Response> {
        self.choice.map(|choice| Response::Choice(OptionId(choice)))
    }

    /// As requests and exports have the response.
    pub(crate) fn json(self) -> Option<&'static str> {
        const CHOICES: [&str; 4] = [
            r#"{"choice":1}"#,
            r#"{"choice":2}"#,
            r#"{"choice":3}"#,
            r#"{"choice":4}"#,
        ];
        self.choice.map(|choice| CHOICES[usize::from(choice) - 1])
    }

    pub(crate) fn is_right(self) -> bool {
        self.choice == Some(key(self.item))
    }
}

// === impl Sheet ===

impl Sheet {
    pub(crate) fn total(&self) -> u32 {
        self.0.iter().map(|answer| u32::from(answer.is_right())).sum()
    }

    pub(crate) fn answered(&self) -> u32 {
        self.0
            .iter()
            .map(|answer| u32::from(answer.choice.is_some()))
            .sum()
    }

    pub(crate) fn digest(&self) -> Hash {
        let given: Vec<_> = self
            .0
            .iter()
            .filter_map(|answer| Some((answer.item, answer.response()?)))
            .collect();
        digest::of_responses(given.iter().map(|(item, response)| (*item, response)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_full_size_is_the_real_test() {
        let model = Model {
            scale: 1.0,
            seed: 1,
            answers_per_frame: 2,
            earlier_exams: 0,
        };
        let districts = (0..DISTRICTS).map(|district| model.district(district));
        assert_eq!(
            districts.clone().map(|district| district.len()).max(),
            Some(25_000)
        );
        assert!(districts.flatten().eq(0..272_335));
        assert_eq!(model.registered(), 475_669);
        assert_eq!(
            model
                .order_csv(|index| model.is_withheld(index))
                .unwrap()
                .lines()
                .skip(1)
                .count(),
            6_319
        );
        assert_eq!(MEDIUMS.iter().map(|medium| medium.percent).sum::<u32>(), 100);
        assert!(model.answers(model.everybody()).abs_diff(50_000_000) < 100_000);
    }
}
