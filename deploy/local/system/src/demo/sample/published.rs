//! The sample's closed exams, with their candidates and answers. One is waiting to be marked, and the portal shows the
//! other two.
//!
//! They have different candidates, because the centre lets nobody sit two exams within the same hours.

use std::{fmt::Write, path::PathBuf};

use protocol::{
    ids::{CandidateId, ItemNo, OptionId},
    response::Response,
    roster::access_code,
};

use super::essays;
use crate::demo::plan::{DISTRICTS, Plan};

pub(crate) struct Exam {
    pub(crate) name: &'static str,
    pub(crate) title: &'static str,
    pub(crate) paper: fn() -> String,
    /// Returns the answers of each candidate, in the order of their numbers.
    pub(crate) answers: fn() -> Vec<Vec<(ItemNo, Response)>>,
    /// The paper's languages, which are assigned to the candidates in turn.
    mediums: &'static [&'static str],
    /// The exam's candidate numbers start just after this number.
    numbers_after: u32,
}

/// The two exams on the portal. The first has its final result, and the second its provisional key.
pub(crate) const EXAMS: [Exam; 2] = [
    Exam {
        name: "spring",
        title: "Teacher Eligibility Test, spring",
        paper,
        answers: || KNOWN.map(answers).into(),
        mediums: &["en", "mr", "hi"],
        numbers_after: 810_000,
    },
    Exam {
        name: "autumn",
        title: "Teacher Eligibility Test, autumn",
        paper,
        answers: || KNOWN.map(answers).into(),
        mediums: &["en", "mr", "hi"],
        numbers_after: 820_000,
    },
];

/// The exam that is left for the user to mark and publish. It has 50 candidates, because the item analysis needs that
/// many to find its wrong key.
pub(crate) const ESSAY: Exam = Exam {
    name: "essay",
    title: "Head Teachers' Essay Exam",
    paper: || essays::PAPER.to_owned(),
    answers: || (0..50).map(essays::answers).collect(),
    mediums: &["en"],
    numbers_after: 830_000,
};

/// The exams' rules. The pass mark is 18 of the sample paper's 30 marks.
pub(crate) const RULES: &str = "pass = \"60%\"\nrounding = \"exact\"\n";

/// The question whose key is wrong on purpose: the key names the Krishna, but the Godavari is correct.
pub(crate) const DISPUTED: ItemNo = ItemNo(8);
pub(crate) const RIGHT_OPTION: (&str, OptionId) = ("B", OptionId(2));

/// For each candidate, how many questions at the start of the paper they answer correctly. The first candidate passes
/// only once the key is corrected.
const KNOWN: [u16; 12] = [19, 27, 12, 22, 16, 30, 21, 9, 25, 19, 14, 23];

/// The exams' districts, as indexes into [`DISTRICTS`]. Mumbai is left out, because new users cut its line.
const PLACES: [usize; 2] = [1, 2];

#[derive(serde::Deserialize)]
struct Row {
    item: u16,
    kind: String,
    key: String,
}

// === impl Exam ===

impl Exam {
    /// Returns the candidate whose sign-in the welcome message prints.
    pub(crate) fn first_candidate(&self) -> CandidateId {
        CandidateId(self.numbers_after + 1)
    }

    fn candidates(&self) -> impl Iterator<Item = CandidateId> + use<> {
        (self.first_candidate().0..)
            .map(CandidateId)
            .take((self.answers)().len())
    }
}

pub(crate) fn closed_exams() -> impl Iterator<Item = &'static Exam> {
    EXAMS.iter().chain([&ESSAY])
}

/// Returns the path of the marker file that exists until both exams are on the portal.
pub(crate) fn unfinished(plan: &Plan) -> PathBuf {
    plan.data.join("publications.unfinished")
}

/// Returns whether the sample's closed exams have yet to be held and published.
pub(crate) fn is_unfinished(plan: &Plan) -> bool {
    plan.sample_mark().exists() && unfinished(plan).exists()
}

/// Returns the sample paper, with the wrong key for [`DISPUTED`].
fn paper() -> String {
    let row = |key| format!("\n{DISPUTED},Aptitude,choice,1,0.25,{key},");
    super::PAPER.replacen(&row(RIGHT_OPTION.0), &row("A"), 1)
}

/// Returns the closed exams' applicants as CSV for `candidate import`, with new access codes.
pub(crate) fn applicants() -> String {
    let mut csv = String::from("number,application,name,district,exam,medium,category,access_code\n");
    let all = closed_exams().flat_map(|exam| exam.candidates().map(move |number| (exam, number)));
    for (index, (exam, number)) in all.enumerate() {
        let place = PLACES[index % PLACES.len()];
        let (name, district) = (super::name(place, 21 + index / PLACES.len()), DISTRICTS[place].0);
        let (medium, category) = (
            exam.mediums[index % exam.mediums.len()],
            ["OPEN", "OBC", "SC", "ST"][index % 4],
        );
        let (exam, code) = (exam.name, access_code(rand::random()));
        // Writing to a string cannot fail.
        let _ = writeln!(
            csv,
            "{number},A{number},{name},{district},{exam},{medium},{category},{code}"
        );
    }
    csv
}

/// Returns correct answers to the first `known` questions. Of the rest, the odd-numbered questions are answered wrongly
/// and the others are left blank.
pub(crate) fn answers(known: u16) -> Vec<(ItemNo, Response)> {
    let rows = csv::Reader::from_reader(super::PAPER.as_bytes()).into_deserialize::<Row>();
    let answered = rows
        .flatten()
        .filter(|row| row.item <= known || row.item % 2 == 1);
    answered
        .map(|row| {
            (
                ItemNo(row.item),
                if row.item <= known {
                    right(&row)
                } else {
                    wrong(&row)
                },
            )
        })
        .collect()
}

fn options(key: &str) -> impl Iterator<Item = u8> {
    key.bytes()
        .filter(u8::is_ascii_uppercase)
        .map(|letter| letter - b'A' + 1)
}

fn right(row: &Row) -> Response {
    let mut options = options(&row.key).map(OptionId);
    match row.kind.as_str() {
        "choices" => Response::Choices(options.collect()),
        "choice" => Response::Choice(options.next().unwrap_or(OptionId(1))),
        _ => Response::Number(row.key.split("..").next().unwrap_or_default().to_owned()),
    }
}

fn wrong(row: &Row) -> Response {
    let other = OptionId(options(&row.key).next().unwrap_or(0) % 4 + 1);
    match row.kind.as_str() {
        "choices" => Response::Choices([other].into()),
        "choice" => Response::Choice(other),
        _ => Response::Number("7".to_owned()),
    }
}
