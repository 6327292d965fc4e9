//! The banks for tests: those that officers share with all examiners, and each examiner's own.

use std::collections::BTreeSet;

use ops_api::prepare::{
    papers::ImportPaper,
    shared_banks::{BankRow, BankUploaded, ListBanks, ReadBank, ShareBank, UnshareBank, UploadSharedBank},
};
use papers::plural::counted;
use protocol::{ids::PaperRef, time::Instant};
use state::{
    Act, State, SubjectCommand,
    examiners::{ExaminerId, Side, TESTS_LEVEL},
    shared_banks::SharedBankCommand,
};

use super::papers::{publish, unsealed};
use crate::{Caller, Handler, Service, ServiceError, access::approvals, lookup};

impl Handler for ListBanks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let now = service.now();
        Ok(service.centre.read(|state| {
            let shared = state.shared_banks().filter(|(_, bank)| !bank.papers.is_empty());
            let mut all: Vec<_> = shared
                .map(|(number, bank)| BankRow {
                    shared: Some(number),
                    ..row(state, &bank.title, &bank.papers)
                })
                .collect();
            if caller.examiner().is_none() {
                all.extend(waiting(state, now));
            }
            if let Some(owner) = lookup::test_owner(state, &caller) {
                all.extend(own(state, owner));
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
            is_for_officer || state.is_shared(paper) || unsealed::is_own(state, &caller, paper)
        };
        if !service.centre.read(may_read) {
            return Err(lookup::unknown_paper(paper));
        }
        unsealed::export_with_key(service, paper).await
    }
}

impl Handler for UploadSharedBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.require_level(TESTS_LEVEL, "sharing a bank")?;
        let file = ImportPaper {
            for_test: None,
            title: self.title,
            partial: self.partial,
            version_of: None,
            format: self.format,
            language: self.language,
            keep_order: self.keep_order,
            penalty: self.penalty,
            columns: self.columns,
            key_from_emphasis: self.key_from_emphasis,
            body: self.body,
        };
        let imported = publish::import(&service, &caller, file, Side::Shared).await?;
        let parts = [vec![imported.row], imported.further].concat();
        Ok(BankUploaded {
            questions: parts.iter().map(|one| one.items as usize).sum(),
            papers: parts.into_iter().map(|one| one.paper).collect(),
            skipped: imported.skipped,
            warnings: imported.warnings,
        })
    }
}

impl Handler for ShareBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.require_level(TESTS_LEVEL, "sharing a bank")?;
        let papers = self.body.papers.iter().map(|name| lookup::paper_ref(name));
        let papers = papers.collect::<Result<_, _>>()?;
        let share = SharedBankCommand::Share(self.body.title.trim().to_owned(), papers, self.body.replaces);
        approvals::decide(
            &service,
            &caller,
            Act::Subject(SubjectCommand::SharedBanks(share)),
        )
        .await
    }
}

impl Handler for UnshareBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        service.require_level(TESTS_LEVEL, "sharing a bank")?;
        let end = SharedBankCommand::Unshare(self.bank);
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::SharedBanks(end))).await
    }
}

/// Describes what an act does, for the second officer to read before approving it.
pub(crate) fn in_words(state: &State, command: &SharedBankCommand) -> String {
    let SharedBankCommand::Share(title, papers, replaces) = command else {
        return "no new test can use this bank. The tests that were made from it keep their papers".into();
    };
    let replaced = state
        .shared_banks()
        .find(|(number, _)| Some(*number) == *replaces);
    let replaced = replaced.map(|(_, bank)| format!(" It replaces “{}” for later tests.", bank.title));
    format!(
        "every examiner can then read these {} with their answer key, so no exam of the board should ask them.{} Read them first under Papers, Shared banks",
        counted(row(state, title, papers).questions, "question", "questions"),
        replaced.unwrap_or_default()
    )
}

fn row(state: &State, title: &str, papers: &BTreeSet<PaperRef>) -> BankRow {
    let parts = papers.iter().filter_map(|paper| state.paper(*paper));
    BankRow {
        title: title.to_owned(),
        papers: papers.iter().map(ToString::to_string).collect(),
        questions: parts.map(|one| one.outline.items.len()).sum(),
        shared: None,
        request: None,
        is_secret: false,
    }
}

fn waiting(state: &State, now: Instant) -> impl Iterator<Item = BankRow> {
    state.pending_requests(now).filter_map(move |request| {
        let Act::Subject(SubjectCommand::SharedBanks(SharedBankCommand::Share(title, papers, _))) =
            &request.act
        else {
            return None;
        };
        Some(BankRow {
            request: Some(request.id()),
            ..row(state, title, papers)
        })
    })
}

/// Returns the titles and papers of the banks that are or were shared, and of the caller's own. None is a secret of the board.
pub(crate) fn readable(state: &State, caller: &Caller) -> Vec<(String, BTreeSet<PaperRef>)> {
    let shared = state
        .shared_banks()
        .map(|(_, bank)| (bank.title.clone(), &bank.papers | &bank.former));
    let owner = lookup::test_owner(state, caller)
        .filter(|_| caller.may_call(<ListBanks as ops_api::Operation>::SPEC));
    let own = owner.into_iter().flat_map(|owner| own_papers(state, owner));
    shared
        .chain(own.map(|(title, papers)| (title.to_owned(), papers)))
        .collect()
}

fn own(state: &State, owner: ExaminerId) -> Vec<BankRow> {
    let all = own_papers(state, owner).into_iter();
    all.map(|(title, papers)| row(state, title, &papers)).collect()
}

/// Returns an examiner's own banks, the newest first: her papers from which questions can be drawn. The parts of one file are
/// recognised by their titles.
fn own_papers(state: &State, owner: ExaminerId) -> Vec<(&str, BTreeSet<PaperRef>)> {
    let mut banks: Vec<(&str, BTreeSet<PaperRef>)> = Vec::new();
    for paper in state.papers_of_examiner(owner) {
        let is_source = state.check_sources(&BTreeSet::from([paper])).is_ok();
        let Some(held) = state.paper(paper).filter(|_| is_source) else {
            continue;
        };
        let (title, part) = split_title(&held.title);
        match banks.last_mut() {
            Some((last, papers)) if *last == title && part == papers.len() + 1 => {
                papers.insert(paper);
            }
            Some(_) | None => banks.push((title, BTreeSet::from([paper]))),
        }
    }
    banks.reverse();
    banks
}

/// Returns the board's banks, which one PC's sole officer can use for her tests too.
fn of_the_board(state: &State) -> Vec<BankRow> {
    let draws = state.paper_draws().filter(|(_, draw)| {
        draw.sources
            .iter()
            .all(|paper| state.side_of_paper(*paper) == Side::Board)
    });
    let banks: BTreeSet<_> = draws.map(|(_, draw)| &draw.sources).collect();
    let each = banks.into_iter().rev().filter_map(|papers| {
        let first = state.paper(*papers.first()?)?;
        Some(BankRow {
            is_secret: true,
            ..row(state, split_title(&first.title).0, papers)
        })
    });
    each.collect()
}

/// Splits `Science, part 2 of 3` into `Science` and 2. Any other title is part 1.
fn split_title(title: &str) -> (&str, usize) {
    let split = || {
        let (name, rest) = title.rsplit_once(", part ")?;
        Some((name, rest.split_once(" of ")?.0.parse().ok()?))
    };
    split().unwrap_or((title, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_numbered_part_is_split_from_a_title() {
        assert_eq!(split_title("Science, part 2 of 3"), ("Science", 2));
        assert_eq!(
            split_title("Verbs, part one of two"),
            ("Verbs, part one of two", 1)
        );
    }
}
