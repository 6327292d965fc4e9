//! The result of a closed exam, and its publications. The crate `results` has the rules; this gathers its inputs from the state.
//!
//! No result is stored. Each request computes one from the parsed sheets, which stay in memory while officers work with them.

mod difference;
mod explain;
mod files;
mod handler;
mod inputs;
mod lists;
mod orders;
mod portal_file;
mod publish;
mod recent;
mod rules;
mod screening;
mod sheets;
mod stored;
mod take_back;
mod trials;
mod view;

use ops_api::operations::approvals::PendingRequest;
use state::publications::PublicationCommand;

pub(crate) use self::sheets::ResultCaches;
pub(super) use self::{
    portal_file::write_portal_file,
    publish::require_current,
    stored::asked_at,
    trials::{analysis, key_effects},
};
use super::{Service, ServiceError, blocking};

/// Adds what the second officer must see of a request.
pub(super) async fn with_preview(
    service: Service,
    command: PublicationCommand,
    mut request: PendingRequest,
) -> Result<PendingRequest, ServiceError> {
    let work = move || {
        match command {
            PublicationCommand::SetRules(exam, json) => {
                let new = serde_json::from_str(&json).map_err(ServiceError::fault)?;
                request.rules = Some(rules::preview(&service, exam, new)?.into());
            }
            PublicationCommand::Order(exam, order) => {
                request.order = Some(orders::preview(&service, exam, order)?);
            }
            PublicationCommand::Publish(exam, new) => {
                request.publication = Some(publish::preview_of_draft(&service, exam, &new)?.into());
            }
            PublicationCommand::Draft { .. }
            | PublicationCommand::TakeBack(..)
            | PublicationCommand::TakeBackKey(..) => {}
        }
        Ok(request)
    };
    blocking::run(work).await?
}
