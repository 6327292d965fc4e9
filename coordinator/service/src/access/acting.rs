//! The one rule of who acts for a programme (decision 70): a request acts for the programme that its parameters name, if
//! its caller is a manager or trainer of that programme. The gate then checks every parameter against that programme.

use ops_api::{Parameters, access::named::Named};
use protocol::{exam::ExamId, ids::PaperRef};
use state::{
    Profile, State,
    access::Grant,
    examiners::{ExaminerId, Side},
    programmes::Duty,
};

use crate::{Caller, Service, ServiceError, caller::Acting};

/// What an examiner works on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    /// She acts for no programme.
    Own,
    /// She acts for a programme, and has no paper of her own so far.
    Programmes,
    Both,
    /// Her account is only a trainer's.
    Training,
}

impl Service {
    /// Returns `caller` as she acts in a request with these parameters. A caller who already acts for a programme stays
    /// with it, so that all calls of one console page agree.
    pub fn acting(&self, caller: &Caller, parameters: &Parameters) -> Result<Caller, ServiceError> {
        let (person, profile) = match caller {
            Caller::Examiner(person, profile) => (*person, profile),
            Caller::Acting(acting) if acting.programme.is_none() => (acting.person, &acting.profile),
            _ => return Ok(caller.clone()),
        };
        self.centre.read(|state| {
            let mut named = parameters.0.iter();
            let named = named.find_map(|(name, value)| programme_in(state, name, value));
            let acting = match named.and_then(|id| Some((id, state.duty_in(id, person)?))) {
                Some((programme, duty)) => for_programme(state, programme, (person, profile), duty)?,
                None if state.is_only_trainer(person) => Acting {
                    owner: person,
                    programme: None,
                    person,
                    duty: Duty::Trainer,
                    profile: profile.clone(),
                },
                None => return Ok(caller.clone()),
            };
            Ok(Caller::Acting(Box::new(acting)))
        })
    }

    /// Returns what an examiner works on, whichever programme she acts for now. The console's menu follows it.
    pub fn work_of(&self, caller: &Caller) -> Work {
        let Some(person) = caller.person() else {
            return Work::Own;
        };
        self.centre.read(|state| {
            if state.is_only_trainer(person) {
                Work::Training
            } else if state.duties_of(person).next().is_none() {
                Work::Own
            } else if state.papers_of_examiner(person).next().is_none() {
                Work::Programmes
            } else {
                Work::Both
            }
        })
    }
}

fn for_programme(
    state: &State,
    owner: ExaminerId,
    (person, own): (ExaminerId, &Profile),
    duty: Duty,
) -> Result<Acting, ServiceError> {
    let name = state.examiner_name(owner);
    if state.is_suspended(&Grant::Account(owner.0)) {
        return Err(ServiceError::forbidden(format!(
            "one person alone approved the programme {name}; ask two officers to confirm it under People"
        )));
    }
    let districts = state.examiner(owner).map(|one| one.profile.districts.clone());
    Ok(Acting {
        owner,
        programme: Some(name.to_owned()),
        person,
        duty,
        profile: Profile {
            districts: districts.unwrap_or_default(),
            ..own.clone()
        },
    })
}

/// Returns the programme that a parameter names, itself or by something that it owns.
fn programme_in(state: &State, name: &str, value: &str) -> Option<ExaminerId> {
    let of_paper = |paper| match state.side_of_paper(paper) {
        Side::Examiner(owner) => Some(owner),
        Side::Board | Side::Shared => None,
    };
    let owner = |part: &str| match (Named::by_parameter(name)?, name) {
        (Named::Programme, _) => state.programme_named(part).ok(),
        (Named::Exam, _) | (_, "exams") => state.programme_of(ExamId::of(&part.to_ascii_lowercase())),
        (Named::Sittings, _) => Some(state.test_of_sitting(part.parse().ok()?)?.owner),
        (Named::Paper | Named::Sources, _) => of_paper(part.parse::<PaperRef>().ok()?),
        (Named::Candidate, _) => state.programme_of_number(part.parse().ok()?),
        (_, "bank") => state.test_bank(part.parse().ok()?)?.owner,
        (Named::PaperNumber | Named::Nothing, _) => None,
    };
    let mut owners = value.split(',').filter_map(|part| owner(part.trim()));
    owners.find(|id| state.programme(*id).is_some())
}
