//! Finds out whether a bank has enough questions for a draw, and changes nothing.

use std::collections::{BTreeMap, BTreeSet};

use exams::blueprint::{self, Blueprint};
use ops_api::prepare::banks::{BankCounts, DrawPreview};
use protocol::{choices::Elective, ids::PaperRef};
use state::examiners::ExaminerId;

use super::{bank::Bank, plan};
use crate::{
    Service, ServiceError, blocking,
    prepare::{
        pools::{self, Pool},
        questions::History,
    },
};

/// Counts the questions that a draw can take. Those that were used count only with `reuse`.
pub(crate) fn counts(bank: &Bank, history: &History, reuse: bool) -> BankCounts {
    let mut all: Vec<_> = bank.groups.iter().flatten().collect();
    all.retain(|one| {
        let decided = bank.decided(history, one);
        !decided.is_faulty && !decided.is_disputed && (reuse || !bank.counts_as_used(history, one))
    });
    let all = all.into_iter();
    let mut tags = BTreeMap::new();
    for (kind, value) in all.clone().flat_map(|one| &one.tags) {
        tags.entry((kind, exams::fold(value)))
            .or_insert_with(|| (kind.clone(), value.clone(), 0))
            .2 += 1;
    }
    BankCounts {
        electives: all.clone().filter_map(|one| one.elective.clone()).collect(),
        units: blueprint::units(all.map(|one| {
            (
                &one.tags,
                one.item.marks.as_str(),
                one.elective.as_ref().map(Elective::as_str),
            )
        })),
        tags: tags.into_values().collect(),
    }
}

pub(crate) fn count_used(bank: &Bank, history: &History) -> usize {
    let all = bank.groups.iter().flatten();
    all.filter(|one| bank.counts_as_used(history, one)).count()
}

/// Refuses a blueprint that a draw from `bank` would refuse.
pub(crate) fn check_enough(
    bank: &Bank,
    history: &History,
    blueprint: &Blueprint,
) -> Result<(), ServiceError> {
    check(&plan::rehearse(bank, history, blueprint)?.0)
}

/// Describes a draw for the second officer to read before approving it.
pub(crate) async fn in_words(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<Option<String>, ServiceError> {
    let found = preview(service, None, sources, blueprint).await?;
    let rows = found
        .rows
        .iter()
        .map(|one| format!("{} of {} ({})", one.row.questions, one.available, one.row));
    let penalty = blueprint
        .penalty
        .as_ref()
        .map_or_default(|marks| format!(" A wrong answer costs {marks}."));
    let reuse = if blueprint.reuse {
        " Used questions may be drawn again."
    } else {
        ""
    };
    Ok(Some(format!(
        "{found}. Each paper takes {}.{penalty}{reuse} The sources can never be sat",
        rows.collect::<Vec<_>>().join("; ")
    )))
}

/// Refuses the approval of a draw if the bank has too few questions for its blueprint.
pub(crate) async fn require_enough(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<(), ServiceError> {
    check(&preview(service, None, sources, blueprint).await?)
}

pub(super) fn check(preview: &DrawPreview) -> Result<(), ServiceError> {
    preview
        .shortage()
        .map_or(Ok(()), |why| Err(ServiceError::conflict(why)))
}

pub(super) async fn preview(
    service: &Service,
    owner: Option<ExaminerId>,
    sources: &BTreeSet<PaperRef>,
    blueprint: &Blueprint,
) -> Result<DrawPreview, ServiceError> {
    service.centre.read(|state| {
        pools::check_takes(state, owner, sources)?;
        Ok::<_, ServiceError>(state.check_paper_draw(sources, blueprint)?)
    })?;
    let (service, sources, blueprint) = (service.clone(), sources.clone(), blueprint.clone());
    blocking::run(move || {
        let bank = Bank::open(&service, owner, &sources)?;
        let history = History::visible(&service, Pool::of_owner(owner), &bank.prints)?;
        Ok(plan::rehearse(&bank, &history, &blueprint)?.0)
    })
    .await?
}

/// Allows used questions if a source is shared, because a shared bank never runs out. Unused ones are still drawn first.
pub(super) fn with_shared_reuse(
    service: &Service,
    sources: &BTreeSet<PaperRef>,
    mut blueprint: Blueprint,
) -> Blueprint {
    blueprint.reuse |= service
        .centre
        .read(|state| sources.iter().any(|paper| state.is_shared(*paper)));
    blueprint
}
