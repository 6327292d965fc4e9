//! Candidates' objections, and the board's answers to them. Objections arrive encrypted from a portal or a USB drive,
//! and are then stored through Raft.
//!
//! A portal faces the internet, so nothing here trusts the paper that an objection names: only papers of the exam's
//! closed sittings are ever decrypted.

mod collect;
mod lists;
mod new_codes;
mod questions;
mod remedy;
mod round;

use papers::plural;
use protocol::exam::ExamId;
use state::{Command, SubjectCommand, portal::PortalCommand};

pub(crate) use self::{collect::collect, round::Round};
use crate::{Service, ServiceError};

pub(crate) fn command(command: PortalCommand) -> Command {
    Command::Subject(SubjectCommand::Portal(command))
}

/// Returns warnings about an exam's objections, for officers who are about to publish again. Blocks the thread.
pub(crate) fn warnings(service: &Service, exam: ExamId) -> Result<Vec<String>, ServiceError> {
    let (mut found, now) = (new_codes::since_last_publication(service, exam), service.now());
    let timings: Vec<_> = service.centre.read(|state| state.timings_at(exam, now).collect());
    for (number, timing) in timings {
        if timing.objections_until.is_some_and(|until| until > now) {
            found.push(format!(
                "publication {number} still takes objections, and stops when the next one goes live"
            ));
        }
        let round = Round::of(service, exam, number)?;
        found.extend(new_codes::doubtful_changes(&round));
        let unanswered = round.counts().unanswered;
        if unanswered > 0 {
            found.push(format!(
                "{unanswered} of the objections to publication {number} {} no answer",
                plural::form(unanswered, "has", "have")
            ));
        }
        for paper in round.answered_papers() {
            let keys = remedy::Keys::of(&round, &paper.to_string())?;
            let awaited: Vec<_> = keys.awaited(&round).into_iter().map(|(item, _)| item).collect();
            for (items, verdict, key) in [
                (awaited, "accepted", "is not corrected"),
                (keys.rejected_but_changed(&round), "rejected", "was changed"),
            ] {
                let items: Vec<_> = items.iter().map(ToString::to_string).collect();
                if !items.is_empty() {
                    found.push(format!(
                        "objections to publication {number} were {verdict}, but the key of paper {paper} {key} for them: question {}",
                        items.join(", ")
                    ));
                }
            }
        }
    }
    Ok(found)
}
