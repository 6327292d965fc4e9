//! The acts by which officers share a bank, replace its file, and end its sharing.

use std::collections::BTreeSet;

use exams::blueprint::SOURCES_MAX;
use numbered::numbered;
use protocol::{ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

use super::SharedBank;
use crate::{
    model::{
        bounds::{TITLE_BYTES_MAX, room, text},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::row::Offset,
    subjects::examiners::{Side, TESTS_LEVEL},
};

/// The maximum number of banks that are ever shared. A replacement takes no new one.
const BANKS_MAX: usize = 1_000;

/// The maximum number of one bank's replaced papers.
const FORMER_MAX: usize = 1_000;

/// The acts about shared banks.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SharedBankCommand {
    /// Shares these papers under this title. With a bank's number, they replace that bank's papers.
    Share(String, BTreeSet<PaperRef>, Option<u32>) = 0,
    /// Ends the sharing of the bank with this number.
    Unshare(u32) = 1,
}

impl Rules for SharedBankCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::Share(..) => "share bank",
            Self::Unshare(_) => "stop sharing bank",
        };
        CommandSpec::new(name, TESTS_LEVEL, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Share(..) | Self::Unshare(_) => true,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Share(title, papers, replaces) => {
                text("the bank's title", title, TITLE_BYTES_MAX)?;
                check_papers(state, papers)?;
                match replaces {
                    Some(number) => {
                        let former = shared(state, *number)?.former.len();
                        room("replaced papers of a bank", former, FORMER_MAX)
                    }
                    None => room("shared banks", state.subjects.shared_banks.banks.len(), BANKS_MAX),
                }
            }
            Self::Unshare(number) => shared(state, *number).map(drop),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let banks = &mut state.subjects.shared_banks.banks;
        let number = Offset(match self {
            Self::Share(_, _, None) => banks.len() as u32 + 1,
            Self::Share(_, _, Some(number)) | Self::Unshare(number) => *number,
        });
        let mut bank = banks.get(&number).cloned().unwrap_or_default();
        bank.former.append(&mut bank.papers);
        if let Self::Share(title, papers, _) = self {
            bank.title.clone_from(title);
            bank.papers.clone_from(papers);
        }
        banks.put(changes, number, bank);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Share(title, papers, None) => format!("{title}, sealed as {}", list(papers)),
            Self::Share(title, papers, Some(number)) => {
                format!("{title}, sealed as {}, in place of bank {number}", list(papers))
            }
            Self::Unshare(number) => {
                let bank = state.subjects.shared_banks.banks.get(&Offset(*number));
                format!("{} (bank {number})", bank.map_or("", |bank| &bank.title))
            }
        }
    }
}

fn shared(state: &State, number: u32) -> Result<&SharedBank, Rejection> {
    let bank = state.subjects.shared_banks.banks.get(&Offset(number));
    bank.filter(|bank| !bank.papers.is_empty())
        .ok_or_else(|| Rejection::NotFound(format!("no bank {number} is shared; look at the list of banks")))
}

fn check_papers(state: &State, papers: &BTreeSet<PaperRef>) -> Result<(), Rejection> {
    if !(1..=SOURCES_MAX).contains(&papers.len()) {
        return Err(Rejection::Invalid(format!(
            "a bank has 1 to {SOURCES_MAX} sealed papers"
        )));
    }
    for &paper in papers {
        state.registry.known_paper(paper)?;
        let why = if state.side_of_paper(paper) != Side::Shared {
            "was not uploaded for sharing"
        } else if state.shared_bank_of(paper).is_some() {
            "was shared before"
        } else {
            continue;
        };
        return Err(Rejection::NotPossible(format!(
            "paper {paper} {why}; upload the bank's file as a shared bank"
        )));
    }
    Ok(())
}
