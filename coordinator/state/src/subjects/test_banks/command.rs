//! The commands that create a bank of tests, replace its file, and end its sharing.

use std::collections::BTreeSet;

use exams::blueprint::SOURCES_MAX;
use numbered::numbered;
use protocol::{ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

use super::{BankFile, TestBank};
use crate::{
    model::{
        bounds::{TITLE_BYTES_MAX, count_within, room, text},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    subjects::examiners::{ExaminerId, Side, TESTS_LEVEL},
};

/// The maximum number of banks that are ever shared, and of one examiner's own. A replacement takes no new one.
const BANKS_MAX: usize = 1_000;

/// The maximum number of one bank's replaced papers.
const FORMER_MAX: usize = 1_000;

/// The bytes that the titles of a bank's papers need for their ending, such as `, part 2 of 3`.
const PART_BYTES: usize = 20;

/// The maximum number of one file's rewordings, and of its overruled key corrections. A file has fewer questions.
const LINKS_MAX: usize = 10_000;

/// The commands about banks of tests. Where one has a bank's number, its file replaces that bank's.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TestBankCommand {
    /// Shares a file with all examiners. It is an act.
    Share(Box<BankFile>, Option<u32>) = 0,
    /// Ends the sharing of the bank with this number. It is an act.
    Unshare(u32) = 1,
    /// Keeps a file as an examiner's own bank, and withdraws its papers so that nobody sits them.
    Keep(ExaminerId, Box<BankFile>, Option<u32>) = 2,
}

impl TestBankCommand {
    /// Returns the examiner and the papers of her own bank, unless the command is about a shared one.
    pub(crate) fn kept(&self) -> Option<(ExaminerId, &BTreeSet<PaperRef>)> {
        match self {
            Self::Keep(owner, file, _) => Some((*owner, &file.papers)),
            Self::Share(..) | Self::Unshare(_) => None,
        }
    }
}

impl Rules for TestBankCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::Share(..) => "share bank",
            Self::Unshare(_) => "stop sharing bank",
            Self::Keep(..) => "keep bank",
        };
        CommandSpec::new(name, TESTS_LEVEL, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Share(..) | Self::Unshare(_) => true,
            Self::Keep(..) => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Share(file, replaces) => check_file(state, None, file, *replaces),
            Self::Unshare(number) => state.current_bank(None, *number).map(drop),
            Self::Keep(owner, file, replaces) => {
                state.check_owner(*owner)?;
                check_file(state, Some(*owner), file, *replaces)?;
                state.check_sources(&file.papers)
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Share(file, replaces) => state.put_bank_file((None, *replaces), (**file).clone(), changes),
            Self::Unshare(number) => {
                let none = BankFile {
                    title: state.current_bank(None, *number)?.file.title.clone(),
                    ..BankFile::default()
                };
                state.put_bank_file((None, Some(*number)), none, changes);
            }
            Self::Keep(owner, file, replaces) => {
                state.withdraw_sources(&file.papers, 0, (by, at), changes)?;
                state.put_bank_file((Some(*owner), *replaces), (**file).clone(), changes);
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Share(file, replaces) | Self::Keep(_, file, replaces) => {
                let replaced = replaces.map(|number| format!(", in place of bank {number}"));
                let (title, papers) = (&file.title, list(&file.papers));
                format!("{title}, sealed as {papers}{}", replaced.unwrap_or_default())
            }
            Self::Unshare(number) => {
                let title = state.test_bank(*number).map_or("", |bank| &bank.file.title);
                format!("{title} (bank {number})")
            }
        }
    }
}

impl State {
    /// Returns a bank of `owner`, or for `None` one that is shared now. Any other is refused like one that does not exist.
    pub fn current_bank(&self, owner: Option<ExaminerId>, number: u32) -> Result<&TestBank, Rejection> {
        self.test_bank(number)
            .filter(|bank| bank.owner == owner && !bank.file.papers.is_empty())
            .ok_or_else(|| {
                Rejection::NotFound(format!("there is no bank {number}; look at the list of banks"))
            })
    }

    /// Checks what can be known before a bank's file is sealed: its title, and that there is room for it.
    pub fn check_bank_room(
        &self,
        owner: Option<ExaminerId>,
        title: &str,
        replaces: Option<u32>,
    ) -> Result<(), Rejection> {
        text("the bank's title", title, TITLE_BYTES_MAX - PART_BYTES)?;
        match replaces {
            Some(number) => {
                let former = self.current_bank(owner, number)?.former.len();
                room("replaced papers of a bank", former, FORMER_MAX)
            }
            None => room("banks", self.test_banks(owner).count(), BANKS_MAX),
        }
    }
}

fn check_file(
    state: &State,
    owner: Option<ExaminerId>,
    file: &BankFile,
    replaces: Option<u32>,
) -> Result<(), Rejection> {
    state.check_bank_room(owner, &file.title, replaces)?;
    count_within("former wordings of a bank", file.reworded.len(), LINKS_MAX)?;
    count_within("overruled key corrections", file.overruled.len(), LINKS_MAX)?;
    if !(1..=SOURCES_MAX).contains(&file.papers.len()) {
        return Err(Rejection::Invalid(format!(
            "a bank has 1 to {SOURCES_MAX} sealed papers"
        )));
    }
    // The papers stay if only the title or the overruled corrections change.
    let held = replaces.and_then(|number| state.test_bank(number));
    if held.is_some_and(|bank| bank.file.papers == file.papers) {
        return Ok(());
    }
    for &paper in &file.papers {
        state.registry.known_paper(paper)?;
        let why = if state.side_of_paper(paper) != owner.map_or(Side::Shared, Side::Examiner) {
            "was not uploaded for this bank"
        } else if state.test_bank_of(paper).is_some() {
            "is part of a bank already"
        } else {
            continue;
        };
        return Err(Rejection::NotPossible(format!(
            "paper {paper} {why}; upload the bank's file"
        )));
    }
    Ok(())
}
