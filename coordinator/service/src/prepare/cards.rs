//! Admit cards: who gets one, and its current contents. Access codes pass through here in plain text, under TLS, and
//! are only compared with their hashes.

mod contact;
mod content;
mod plan;

use ops_api::prepare::cards::{
    CARDS_NOTED_MAX, CARDS_READ_MAX, CODES_TRIED_MAX, CardCodes, NoteCards, PlanCards, ReadCards,
};
use protocol::roster::{access_code_hash, normal_access_code};
use state::{Command, State, SubjectCommand, exam::ExamCommand};

use self::content::Reader;
use crate::{Caller, Handler, Service, ServiceError, blocking};

const _: () = assert!(CARDS_NOTED_MAX <= state::bounds::SEATS_PER_COMMAND_MAX);

impl Handler for PlanCards {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || plan::make(&service, &self.body)).await?
    }
}

impl Handler for ReadCards {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (wanted, now) = (self.body, service.now());
        let has_too_many_codes = |person: &CardCodes| person.codes.len() > CODES_TRIED_MAX;
        if wanted.people.len() > CARDS_READ_MAX || wanted.people.iter().any(has_too_many_codes) {
            return Err(ServiceError::bad_request(format!(
                "ask for at most {CARDS_READ_MAX} cards at once, with at most {CODES_TRIED_MAX} codes for each"
            )));
        }
        blocking::run(move || {
            service.centre.read(|state| {
                let reader = Reader::new(state, now);
                let rows = wanted
                    .people
                    .iter()
                    .map(|person| reader.row(person.number, working_code(state, person)));
                rows.collect()
            })
        })
        .await?
    }
}

impl Handler for NoteCards {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = service
            .centre
            .read(|state| state.exam_named(&self.exam).map(state::exam::Exam::id))?;
        let Some(last) = self.body.last().copied() else {
            return Ok(());
        };
        let cards = self
            .body
            .iter()
            .map(|card| (card.number, card.fingerprint))
            .collect();
        let command = SubjectCommand::Exam(ExamCommand::NoteCards(exam, cards));
        service.propose(&caller, Command::Subject(command)).await?;
        let is_noted = |state: &State| {
            state.registered(exam, last.number).is_none()
                || state.card(exam, last.number) == Some(last.fingerprint)
        };
        service
            .wait_until_applied(|state| is_noted(state).then_some(()))
            .await
    }
}

fn working_code(state: &State, person: &CardCodes) -> Option<usize> {
    let (key, held) = (state.cluster()?.code_key, state.code_hash(person.number)?);
    let hash = |code: &String| Some(access_code_hash(&key, person.number, &normal_access_code(code)?));
    person.codes.iter().position(|code| hash(code) == Some(held))
}
