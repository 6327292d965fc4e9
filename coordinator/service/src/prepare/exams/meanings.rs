//! Stores the board's mappings for unknown words in applicant lists, such as another spelling of a district, so that an
//! import asks about each word only once.

use ops_api::prepare::registrations::{ListMeanings, SaveMeanings};
use state::exam::ExamCommand;

use super::command;
use crate::{Caller, Handler, Service, ServiceError};

impl Handler for ListMeanings {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let mut all: Vec<_> = service.centre.read(|state| state.meanings().cloned().collect());
        all.sort_by(|a, b| (a.topic, &a.exam, &a.value).cmp(&(b.topic, &b.exam, &b.value)));
        Ok(all)
    }
}

impl Handler for SaveMeanings {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let Some(last) = self.body.last().cloned() else {
            return Ok(());
        };
        service
            .propose(&caller, command(ExamCommand::SetMeanings(self.body)))
            .await?;
        service
            .wait_until_applied(|state| state.meanings().any(|one| *one == last).then_some(()))
            .await
    }
}
