//! The sample's essay paper. Simulated teachers of unequal skill sit it, so that there are essays to mark and results to read.

use protocol::{
    ids::{ItemNo, OptionId},
    response::Response,
};
use rand::{RngExt, SeedableRng, rngs::StdRng};

pub(crate) const PAPER: &str = include_str!("../../../../sample/essay-paper.csv");

/// The essay question, which is marked manually.
pub(crate) const ESSAY: ItemNo = ItemNo(11);

/// The correct option of each question. The paper's key for question 5 is wrong on purpose, for the item analysis to
/// find.
const RIGHT: [u8; 10] = [2, 1, 4, 3, 2, 2, 3, 1, 4, 2];

/// The sentences from which essays are made. A more skilled teacher writes more of them.
const SENTENCES: [&str; 9] = [
    "I would give the pupil more attention.",
    "First I would sit with the child alone, to find out which letters and sounds she already knows.",
    "I would also have her eyes and ears checked, and ask which language is spoken at home.",
    "Every day we would practise for ten minutes with letter cards while the others write.",
    "In the second week we would join the letters into words from her own life: her village, her family, her games.",
    "A patient classmate would read picture books with her.",
    "I would not make her read aloud before the class until she wants to.",
    "I would meet her parents and lend them a book each week.",
    "Each Friday I would note how many words she reads in a minute, and change the plan if that does not grow.",
];

/// Returns all answers of one simulated teacher, determined by `seed`.
pub(crate) fn answers(seed: u32) -> Vec<(ItemNo, Response)> {
    let mut random = StdRng::seed_from_u64(seed.into());
    let skill: f64 = random.random_range(0.1..1.0);
    let essay: Vec<_> = SENTENCES[..1]
        .iter()
        .chain(SENTENCES[1..].iter().filter(|_| random.random_bool(skill)))
        .copied()
        .collect();
    // A teacher who does not know the answer chooses the option before the correct one.
    let choices = RIGHT.map(|right| {
        Response::Choice(OptionId(if random.random_bool(skill) {
            right
        } else {
            (right + 2) % 4 + 1
        }))
    });
    let responses = choices.into_iter().chain([Response::Text(essay.join(" "))]);
    (1..).map(ItemNo).zip(responses).collect()
}

/// Returns the marks that a simulated marker gives an essay: one for each sentence, so 1 to 9 out of 10.
pub(crate) fn worth(essay: &str) -> usize {
    SENTENCES
        .iter()
        .filter(|sentence| essay.contains(**sentence))
        .count()
}
