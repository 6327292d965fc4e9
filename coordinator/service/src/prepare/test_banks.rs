//! The banks for tests: those that officers share with all examiners, and each examiner's own.
//!
//! `content` lists a bank's questions. `save` gives a bank its file, after `comparison` has paired the file's questions with
//! the bank's, and `doubts` has compared their keys with the corrected ones.

mod comparison;
mod content;
mod doubts;
mod rewording;
mod save;

use std::collections::BTreeSet;

use ops_api::prepare::test_banks::{BankRow, ListBanks, ReadBank, UnshareBank};
use papers::plural::counted;
use protocol::{ids::PaperRef, time::Instant};
use state::{
    Act, State, SubjectCommand,
    examiners::{ExaminerId, Side},
    test_banks::{TestBank, TestBankCommand, without_part},
};

pub(crate) use self::{content::corrections, save::is_sealed_as};
use super::papers::unsealed;
use crate::{Caller, Handler, Service, ServiceError, access::approvals, lookup};

impl Handler for ListBanks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let now = service.now();
        check_manager(&caller, self.programme.as_deref())?;
        Ok(service.centre.read(|state| {
            let shared = state
                .test_banks(None)
                .filter(|(_, bank)| !bank.file.papers.is_empty());
            let mut all: Vec<_> = shared.map(|(number, bank)| listed(state, number, bank)).collect();
            if caller.examiner().is_none() {
                all.extend(waiting(state, now));
            }
            if let Some(owner) = lookup::test_owner(state, &caller) {
                let own = state.test_banks(Some(owner)).rev();
                all.extend(own.map(|(number, bank)| listed(state, number, bank)));
                if owner == ExaminerId::OFFICER {
                    all.extend(of_the_board(state));
                }
            }
            all
        }))
    }
}

impl Handler for ReadBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.part)?;
        let may_read = |state: &State| {
            // The second officer reads a file before she approves its sharing.
            let is_for_officer = caller.examiner().is_none() && state.side_of_paper(paper) == Side::Shared;
            let bank = state
                .test_bank_number(paper)
                .and_then(|number| find(state, &caller, number).ok());
            is_for_officer || bank.is_some_and(|bank| bank.file.papers.contains(&paper))
        };
        if !service.centre.read(may_read) {
            return Err(lookup::unknown_paper(paper));
        }
        unsealed::export_with_key(service, paper).await
    }
}

impl Handler for UnshareBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let end = TestBankCommand::Unshare(self.bank);
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::TestBanks(end))).await
    }
}

/// Refuses an officer who names a programme, because no examiner's bank is open to officers.
fn check_manager(caller: &Caller, programme: Option<&str>) -> Result<(), ServiceError> {
    if programme.is_some() && caller.examiner().is_none() {
        return Err(ServiceError::forbidden(
            "only a programme's managers read and change its banks",
        ));
    }
    Ok(())
}

/// Returns a bank that is shared, or the caller's own. Any other is refused like one that does not exist.
fn find<'a>(state: &'a State, caller: &Caller, number: u32) -> Result<&'a TestBank, ServiceError> {
    let own = state.current_bank(lookup::test_owner(state, caller), number);
    Ok(own.or_else(|_| state.current_bank(None, number))?)
}

/// Describes what an act does, for the second officer to read before approving it.
pub(crate) fn in_words(state: &State, command: &TestBankCommand) -> Option<String> {
    let (file, replaces) = match command {
        TestBankCommand::Share(file, replaces) => (file, replaces),
        TestBankCommand::Unshare(_) => {
            return Some(
                "no new test can use this bank. The tests that were made from it keep their papers".into(),
            );
        }
        TestBankCommand::Keep(..) => return None,
    };
    let replaced = replaces.and_then(|number| state.test_bank(number));
    let replaced = replaced.map(|bank| format!(" It replaces “{}” for later tests.", bank.file.title));
    Some(format!(
        "every examiner can then read these {} with their answer key, so no exam of the board should ask them.{} Read them first under Papers, Shared banks",
        counted(
            row(state, &file.title, &file.papers).questions,
            "question",
            "questions"
        ),
        replaced.unwrap_or_default()
    ))
}

fn row(state: &State, title: &str, papers: &BTreeSet<PaperRef>) -> BankRow {
    let parts = papers.iter().filter_map(|paper| state.paper(*paper));
    BankRow {
        title: title.to_owned(),
        papers: papers.iter().map(ToString::to_string).collect(),
        questions: parts.map(|one| one.outline.items.len()).sum(),
        ..BankRow::default()
    }
}

fn listed(state: &State, number: u32, bank: &TestBank) -> BankRow {
    BankRow {
        bank: Some(number),
        is_shared: bank.owner.is_none(),
        ..row(state, &bank.file.title, &bank.file.papers)
    }
}

fn waiting(state: &State, now: Instant) -> impl Iterator<Item = BankRow> {
    state.pending_requests(now).filter_map(move |request| {
        let Act::Subject(SubjectCommand::TestBanks(TestBankCommand::Share(file, _))) = &request.act else {
            return None;
        };
        Some(BankRow {
            request: Some(request.id()),
            ..row(state, &file.title, &file.papers)
        })
    })
}

/// Returns the titles and papers of the banks that are or were shared, and of the caller's own. None is a secret of the board.
pub(crate) fn readable(state: &State, caller: &Caller) -> Vec<(String, BTreeSet<PaperRef>)> {
    let owner = lookup::test_owner(state, caller)
        .filter(|_| caller.may_call(<ListBanks as ops_api::Operation>::SPEC));
    let own = owner.into_iter().flat_map(|owner| state.test_banks(Some(owner)));
    let all = state.test_banks(None).chain(own);
    all.map(|(_, bank)| (bank.file.title.clone(), bank.all_papers()))
        .collect()
}

/// Returns the board's banks, which one PC's sole officer can use for her tests too.
fn of_the_board(state: &State) -> Vec<BankRow> {
    let draws = state.paper_draws().filter(|(_, draw)| {
        let mut sources = draw.sources.iter();
        sources
            .clone()
            .all(|paper| state.side_of_paper(*paper) == Side::Board)
            && sources.any(|paper| state.test_bank_of(*paper).is_none())
    });
    let banks: BTreeSet<_> = draws.map(|(_, draw)| &draw.sources).collect();
    let each = banks.into_iter().rev().filter_map(|papers| {
        let first = state.paper(*papers.first()?)?;
        Some(BankRow {
            is_secret: true,
            ..row(state, without_part(&first.title), papers)
        })
    });
    each.collect()
}
