//! The errors for a withdrawn paper, a cancelled sitting, a day of the board, and a candidate with another exam open.

use axum::http::StatusCode;
use protocol::{ids::PaperRef, sitting::Sitting, time::Instant};

use super::{Extensions, Problem};

impl Problem {
    pub fn withdrawn(paper: PaperRef, reason: &str) -> Self {
        let detail = format!(
            "paper {paper} was withdrawn by the board: {reason}; answers that were given are kept, ask the invigilator"
        );
        Self::new("withdrawn", "The paper was withdrawn", StatusCode::GONE, detail)
    }

    /// Returns the 410 for a cancelled sitting. It has the slug of a withdrawn paper, so that clients treat both alike.
    pub fn cancelled(reason: &str) -> Self {
        let detail = format!(
            "this exam does not take place: {reason}; answers that were given are kept, ask the invigilator"
        );
        Self::new("withdrawn", "The exam was cancelled", StatusCode::GONE, detail)
    }

    /// Returns the 409 for an examiner's test on a day of the board. It does not name the board's exam. An unsupervised
    /// test is only paused, and has `paused_until`.
    pub fn board_day(paused_until: Option<Instant>) -> Self {
        let remedy = paused_until.map_or("ask the examiner for another day", |_| "come back after it");
        let detail = format!("this exam server is kept for another exam at this time; {remedy}");
        Self::new("board-day", "No test is held now", StatusCode::CONFLICT, detail).with(&Extensions {
            paused_until,
            ..Extensions::default()
        })
    }

    /// Returns the 409 for a start while the candidate has a running attempt in `other`.
    pub fn other_exam_open(other: Option<&Sitting>) -> Self {
        let named = other.map_or("other exam".into(), |other| format!("exam \"{}\"", other.title));
        let detail = format!("your {named} is still open; hand it in first, or go on with it");
        Self::new(
            "other-exam-open",
            "Another exam is open",
            StatusCode::CONFLICT,
            detail,
        )
    }
}
