//! Scores a response to a QTI item by the item's own rules. Full marks are right, some marks are partial, and zero or
//! less is wrong. A response that the rules cannot judge goes to review.

use protocol::response::Response;
use qti::ProgramKey;
use rust_decimal::Decimal;

use super::{ItemScore, Verdict};
use crate::answer_key::ItemKey;

pub(super) fn of_program(item: &ItemKey, rules: &ProgramKey, response: &Response) -> ItemScore {
    let Ok(marks) = rules.marks(response) else {
        return ItemScore::none(Verdict::Review);
    };
    let verdict = if marks >= item.marks.decimal() {
        Verdict::Right
    } else if marks <= Decimal::ZERO {
        Verdict::Wrong
    } else {
        Verdict::Partial
    };
    ItemScore { marks, verdict }
}
