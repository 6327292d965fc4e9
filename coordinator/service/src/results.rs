//! The result of a closed exam, and its publications. The crate `results` has the rules; this gathers its inputs from the state.
//!
//! No result is stored. Each request computes one from the parsed sheets, which stay in memory while officers work with them.

mod difference;
mod explain;
mod handler;
mod inputs;
mod lists;
mod orders;
mod publications;
mod recent;
mod rules;
mod screening;
mod sheets;
mod stored;
mod trials;
mod undelivered;
mod view;

use ops_api::operations::approvals::PendingRequest;
use state::results::ResultCommand;

pub(crate) use self::{
    publications::{portal_file::write_portal_file, publish::require_current},
    sheets::ResultCaches,
    stored::asked_at,
    trials::{analysis, key_effects},
};
use crate::{Service, ServiceError, blocking};

/// Adds what the second officer must see of a request.
pub(crate) async fn with_preview(
    service: Service,
    command: ResultCommand,
    mut request: PendingRequest,
) -> Result<PendingRequest, ServiceError> {
    let work = move || {
        match command {
            ResultCommand::SetRules(exam, json) => {
                let new = serde_json::from_str(&json).map_err(ServiceError::fault)?;
                request.rules = Some(rules::preview(&service, exam, new)?.into());
            }
            ResultCommand::Order(exam, order) => {
                request.order = Some(orders::preview(&service, exam, order)?);
            }
            ResultCommand::Publish(exam, new) => {
                request.publication =
                    Some(publications::publish::preview_of_draft(&service, exam, &new)?.into());
            }
            ResultCommand::Draft { .. } | ResultCommand::TakeBack(..) | ResultCommand::TakeBackKey(..) => {}
        }
        Ok(request)
    };
    blocking::run(work).await?
}
