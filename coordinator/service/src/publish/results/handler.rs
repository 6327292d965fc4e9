use protocol::exam::ExamId;
use state::{Act, SubjectCommand, results::ResultCommand};

use crate::{Service, ServiceError, blocking, lookup};

pub(super) fn act(command: ResultCommand) -> Act {
    Act::Subject(SubjectCommand::Results(command))
}

/// Looks up the exam called `name`, and runs `work` with it on a thread that may block.
pub(crate) async fn on_exam<T: Send + 'static>(
    service: &Service,
    name: &str,
    work: impl FnOnce(&Service, ExamId) -> Result<T, ServiceError> + Send + 'static,
) -> Result<T, ServiceError> {
    let (exam, service) = (lookup::exam(service, name)?.id(), service.clone());
    blocking::run(move || work(&service, exam)).await?
}
