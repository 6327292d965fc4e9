//! Imports a paper's file. If it is for an examiner's test, its keys are compared with her rulings.

use ops_api::{PaperImported, prepare::papers::ImportPaper};
use state::examiners::Side;

use super::{papers::publish, questions::rulings};
use crate::{Caller, Handler, Service, ServiceError, lookup};

impl Handler for ImportPaper {
    async fn run(self, service: Service, caller: Caller) -> Result<PaperImported, ServiceError> {
        let owner = service.centre.read(|state| lookup::test_owner(state, &caller));
        let side = owner
            .filter(|_| self.for_test == Some(true))
            .map_or(Side::Board, Side::Examiner);
        let owner = owner.filter(|_| side != Side::Board || caller.examiner().is_some());
        let worker = service.clone();
        publish::import(&service, &caller, self, side, move |parts| {
            owner.map_or(Ok(Vec::new()), |owner| rulings::check_file(&worker, owner, parts))
        })
        .await
    }
}
