//! Decides which bank a file is for: whose it is, which one it replaces, and under which title.

use std::collections::HashSet;

use ops_api::prepare::test_banks::SaveBank;
use state::{State, examiners::ExaminerId, test_banks::BankFile};

use crate::{
    Caller, Service, ServiceError, lookup,
    prepare::{questions, test_banks},
};

/// Returns the bank's owner, or `None` for a shared bank.
pub(super) fn owner(
    state: &State,
    caller: &Caller,
    asked: &SaveBank,
) -> Result<Option<ExaminerId>, ServiceError> {
    let named = asked
        .bank
        .map(|number| test_banks::find(state, caller, number))
        .transpose()?;
    let is_shared = named.map_or(asked.share, |bank| bank.owner.is_none());
    if asked.share && !is_shared {
        return Err(ServiceError::conflict(
            "a bank of your own cannot become a shared one; share its file as a new bank",
        ));
    }
    match lookup::test_owner(state, caller) {
        _ if is_shared && caller.examiner().is_some() => Err(ServiceError::forbidden(
            "only officers share a bank or replace its file; keep the file as a bank of your own",
        )),
        _ if is_shared => Ok(None),
        Some(owner) => Ok(Some(owner)),
        None => Err(ServiceError::conflict(
            "only an examiner has banks of her own; share the file, or seal it as a paper of the board",
        )),
    }
}

/// Returns the bank of `owner` that has more than half of its questions among `prints`. Of several, it is the one with the
/// most in common, and then the newest. Blocks the thread.
pub(super) fn recognise(service: &Service, owner: Option<ExaminerId>, prints: &HashSet<u64>) -> Option<u32> {
    let banks: Vec<_> = service.centre.read(|state| {
        let all = state.test_banks(owner);
        all.map(|(number, bank)| (number, bank.file.papers.clone()))
            .collect()
    });
    let alike = banks.into_iter().filter_map(|(number, papers)| {
        let (mut all, mut common) = (0, 0);
        for own in papers
            .into_iter()
            .flat_map(|paper| questions::prints_by_item(service, paper).into_values())
        {
            all += 1;
            common += usize::from(own.iter().any(|print| prints.contains(print)));
        }
        (2 * common > all).then_some((common, number))
    });
    alike.max().map(|(_, number)| number)
}

/// Returns the bank's title, and its present file. That is empty for a new bank.
pub(super) fn title_and_file(
    state: &State,
    (owner, number): (Option<ExaminerId>, Option<u32>),
    asked: &SaveBank,
) -> Result<(String, BankFile), ServiceError> {
    let held = number
        .map(|number| state.current_bank(owner, number))
        .transpose()?;
    let held = held.map_or_default(|bank| bank.file.clone());
    let wanted = asked.title.as_deref().unwrap_or_default().trim();
    let title = if number.is_some() && (asked.bank.is_none() || wanted.is_empty() || wanted == held.title) {
        held.title.clone()
    } else {
        let others = state
            .test_banks(owner)
            .filter(|(own, bank)| Some(*own) != number && !bank.file.papers.is_empty());
        let taken: HashSet<_> = others.map(|(_, bank)| exams::fold(&bank.file.title)).collect();
        let numbered = (2..=taken.len() + 1).map(|count| format!("{wanted} ({count})"));
        let mut titles = std::iter::once(wanted.to_owned()).chain(numbered);
        titles
            .find(|title| !taken.contains(&exams::fold(title)))
            .unwrap_or_default()
    };
    state.check_bank_room(owner, &title, number)?;
    Ok((title, held))
}
