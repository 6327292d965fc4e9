//! Tells the nodes about a paper's negative marks, so that a test's start screen can warn of them before the paper is opened.

use protocol::{hash::Hash, paper::Paper};
use state::{Command, SubjectCommand, languages::LanguageCommand};

use crate::{Caller, Service, ServiceError};

/// Notes the greatest negative mark of a paper that is about to be published.
pub(super) async fn note(
    service: &Service,
    caller: &Caller,
    (blob, paper): (Hash, &Paper),
) -> Result<(), ServiceError> {
    let all = paper.items.iter().map(|item| &item.penalty);
    let greatest = all
        .filter_map(|text| Some((text.parse::<f64>().ok().filter(|marks| *marks > 0.0)?, text)))
        .max_by(|one, other| one.0.total_cmp(&other.0));
    let Some((_, penalty)) = greatest else {
        return Ok(());
    };
    let note = LanguageCommand::NotePenalty(blob, penalty.clone());
    service
        .propose(caller, Command::Subject(SubjectCommand::Languages(note)))
        .await?;
    Ok(())
}
