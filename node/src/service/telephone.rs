//! Entering a code that the board has read out by telephone.

use protocol::{
    ids::{PaperRef, SittingId},
    telephone::Code,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Caller, Error, Operation, Service};
use crate::{
    attempts::amended::{CodeRefusal, read_code},
    disk_work::disk_work,
};

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CodeForm {
    /// Sixteen digits; spaces and dashes do not matter.
    pub code: String,
}

/// The state of a sitting after a telephone code was applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CodeEntered {
    /// The sitting that the code was made for.
    pub sitting: SittingId,
    pub title: String,
    /// The change that the code makes to the sitting, such as `is cancelled`.
    pub change: String,
    /// Whether this node had already applied that change.
    pub already: bool,
    /// The opening and closing time of the window in which candidates can begin. `None` if the sitting is cancelled or
    /// its paper withdrawn.
    pub window: Option<(Instant, Instant)>,
    /// The sitting's paper, if its key is not on this node, so that officers must release it with their key shares.
    pub sealed: Option<PaperRef>,
    /// Whether somebody must confirm this node's clock before anybody can begin.
    pub clock_unconfirmed: bool,
}

impl Service {
    /// Verifies, logs and applies a telephone code. The log carries it to the site's other nodes, and later to the
    /// centre.
    pub async fn enter_code(&self, caller: &Caller, form: &CodeForm) -> Result<CodeEntered, Error> {
        caller.refuse_test()?;
        self.admit(caller, Operation::EnterCode)?;
        let code = form
            .code
            .parse::<Code>()
            .map_err(|error| Error::Invalid(error.to_string()))?;
        let (feed, attempts) = (self.deps.feed.clone(), &self.deps.attempts);
        let (order, change) = read_code(&feed.catalogue(), code)?;
        let sitting = change.sitting;
        let already = feed.catalogue().amendment(sitting).includes(&change.amendment);
        // Log the code even if this node already has the change, because a peer may not.
        let note = format!("the board's telephone code was entered: sitting {sitting} {order}");
        attempts.note_incident(&note, code.record_id().0).await?;
        disk_work(move || feed.amend(&change))
            .await
            .map_err(Error::Disk)?;
        self.note_for_node(caller, &note).await;
        tracing::info!(%sitting, %order, "a telephone code was entered");
        let catalogue = self.deps.feed.catalogue();
        let selected = catalogue.amendment(sitting).reserve.unwrap_or(sitting);
        let selected = catalogue.sittings.get(&selected).ok_or(CodeRefusal::NoReserve)?;
        Ok(CodeEntered {
            sitting,
            title: selected.title.clone(),
            change: order.to_string(),
            already,
            window: catalogue
                .stopped(selected)
                .is_none()
                .then_some((selected.opens, selected.closes)),
            sealed: Some(selected.paper).filter(|paper| !catalogue.releases.contains_key(paper)),
            clock_unconfirmed: attempts.is_time_in_question(),
        })
    }
}
