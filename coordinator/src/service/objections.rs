//! Candidates' objections, and the board's answers to them. They come encrypted from a portal or a stick, and then go through Raft.
//!
//! A portal faces the internet, so nothing here trusts the paper that an objection names: only papers of the exam's closed sittings are
//! ever opened.

mod collect;
mod lists;
mod questions;
mod remedy;
mod round;

use protocol::exam::ExamId;
use state::{Command, SubjectCommand, portal::PortalCommand};

pub(super) use self::{collect::collect, round::Round};
use super::{Service, ServiceError};

pub(super) fn command(command: PortalCommand) -> Command {
    Command::Subject(SubjectCommand::Portal(command))
}

/// What officers should know of the objections before they publish again. Blocks.
pub(super) fn warnings(service: &Service, exam: ExamId) -> Result<Vec<String>, ServiceError> {
    let (mut found, now) = (Vec::new(), service.now());
    let timings: Vec<_> = service.centre.read(|state| state.timings(exam).collect());
    for &(number, timing) in &timings {
        let is_replaced = timings
            .iter()
            .any(|(other, one)| *other > number && one.live_at <= now);
        if !is_replaced && timing.objections_until.is_some_and(|until| until > now) {
            found.push(format!(
                "publication {number} still takes objections, and stops when the next one goes live"
            ));
        }
        let round = Round::of(service, exam, number)?;
        let unanswered = round.counts().unanswered;
        if unanswered > 0 {
            found.push(format!(
                "{unanswered} of the objections to publication {number} have no answer"
            ));
        }
        for paper in round.answered_papers() {
            let awaited = remedy::Keys::of(&round, &paper.to_string())?.awaited(&round);
            if !awaited.is_empty() {
                let items: Vec<_> = awaited.iter().map(|(item, _)| item.to_string()).collect();
                found.push(format!(
                    "objections to publication {number} were accepted, but the key of paper {paper} is not corrected for them: question {}",
                    items.join(", ")
                ));
            }
        }
    }
    Ok(found)
}
