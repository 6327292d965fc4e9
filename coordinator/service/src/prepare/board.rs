//! The board's name, telephone, e-mail and privacy notice.

use exams::{board::BoardDetails, portal::plain_text};
use ops_api::prepare::board::{BoardChange, BoardChanged, GetBoard, SetBoard};
use state::{
    Command, State, SubjectCommand,
    exam::{Exam, ExamCommand, ExamSettings},
    portal::PortalCommand,
};

use crate::{Caller, Handler, Service, ServiceError};

impl Handler for GetBoard {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(State::board_details))
    }
}

impl Handler for SetBoard {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let held = service.centre.read(State::board_details);
        let board = changed(held.clone(), self.body);
        let command = SubjectCommand::Portal(PortalCommand::SetBoard(board.clone()));
        service.propose(&caller, Command::Subject(command)).await?;
        let followers = service.wait_until_applied(|state| {
            (state.board_details() == board).then(|| exams_to_rename(state, &held.name, &board.name))
        });
        let mut exams = Vec::new();
        for exam in followers.await? {
            let id = exam.id();
            let settings = ExamSettings {
                board: board.name.clone(),
                ..exam.settings
            };
            let command = SubjectCommand::Exam(ExamCommand::Update(id, settings));
            service.propose(&caller, Command::Subject(command)).await?;
            service
                .wait_until_applied(|state| (state.exam(id)?.settings.board == board.name).then_some(()))
                .await?;
            exams.push(exam.name);
        }
        Ok(BoardChanged { board, exams })
    }
}

/// Returns a warning if some of the board's details are missing. It is shown to staff who make admit cards or schedule
/// a publication.
pub(crate) fn warning(state: &State) -> Option<String> {
    let missing = state.board_details().missing()?;
    Some(format!(
        "candidates need the board's {missing}; complete the board's details"
    ))
}

fn changed(mut board: BoardDetails, change: BoardChange) -> BoardDetails {
    let contact = &mut board.contact;
    for (held, given) in [
        (&mut board.name, change.name),
        (&mut contact.telephone, change.telephone),
        (&mut contact.email, change.email),
    ] {
        if let Some(given) = given {
            given.trim().clone_into(held);
        }
    }
    let notices = change.privacy.into_iter();
    contact
        .privacy
        .extend(notices.map(|(code, text)| (code, plain_text(&text))));
    contact.privacy.retain(|_, text| !text.is_empty());
    board
}

/// Returns the exams that should take the board's new name. It leaves out exams that were given a board name of their
/// own, and closed exams, whose board name is signed.
fn exams_to_rename(state: &State, former: &str, new: &str) -> Vec<Exam> {
    let follows = |exam: &&Exam| {
        let name = &exam.settings.board;
        let is_default = name == former || state.cluster().is_some_and(|cluster| cluster.name == *name);
        is_default && name != new && state.editions(exam.id()).next().is_none()
    };
    state.exams().into_iter().filter(follows).cloned().collect()
}
