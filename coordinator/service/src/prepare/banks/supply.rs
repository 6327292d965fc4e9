//! Finds out whether a bank has enough questions for a draw, and changes nothing.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use ops_api::prepare::banks::DrawPreview;
use protocol::ids::PaperRef;
use state::examiners::ExaminerId;

use super::{bank::Bank, plan};
use crate::{
    Service, ServiceError, blocking,
    prepare::{
        pools::{self, Pool},
        questions::History,
    },
};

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
        .map(|marks| format!(" A wrong answer costs {marks}."))
        .unwrap_or_default();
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
    service.require_level(11, "drawing papers")?;
    service.centre.read(|state| {
        pools::check_takes(state, owner, sources)?;
        Ok::<_, ServiceError>(state.check_paper_draw(sources, blueprint)?)
    })?;
    let (service, sources, blueprint) = (service.clone(), sources.clone(), blueprint.clone());
    blocking::run(move || {
        let bank = Bank::open(&service, &sources)?;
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
