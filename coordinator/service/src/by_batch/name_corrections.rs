//! Corrects names and roll numbers in the results of a past sitting, which changes to the roster no longer affect.

use import::spreadsheet;
use ops_api::{CorrectNames, NameChange, NamesCorrected, ShownName, mark::stored_scores::CorrectResultNames};
use protocol::{ids::AttemptKey, limits::ROSTER_PAGE_MAX};
use state::{Command, CorrectedName};

use crate::{Caller, Handler, Service, ServiceError, lookup::known_sitting, query::halls::has_only_entries};

impl Handler for CorrectResultNames {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let request = self.body;
        let sitting = known_sitting(&service, self.sitting)?;
        check(&request)?;
        let attempts = service.centre.load(sitting).await?;
        let (mut done, mut names) = (NamesCorrected::default(), Vec::new());
        attempts.read(|state, _| {
            for wanted in request.candidates {
                let candidate = wanted.candidate;
                let has_sat = state
                    .progress(AttemptKey { sitting, candidate })
                    .is_some_and(|attempt| !has_only_entries(&attempt));
                let Some(person) = state.person(sitting, candidate).filter(|_| has_sat) else {
                    done.absent += 1;
                    continue;
                };
                let shown = |name: &str, roll: &str| ShownName {
                    name: name.trim().to_owned(),
                    roll: roll.trim().to_owned(),
                };
                let from = shown(person.name, person.roll);
                let to = shown(
                    wanted.name.as_deref().unwrap_or(person.name),
                    wanted.roll.as_deref().unwrap_or(person.roll),
                );
                if to == from {
                    done.unchanged += 1;
                } else if wanted.was.is_some_and(|was| shown(&was.name, &was.roll) != from) {
                    done.skipped.push(NameChange { candidate, from, to });
                } else {
                    let ShownName { name, roll } = to.clone();
                    names.push((candidate, CorrectedName { name, roll }));
                    done.corrected.push(NameChange { candidate, from, to });
                }
            }
        });
        if let Some((candidate, last)) = names.last().cloned() {
            service
                .propose(&caller, Command::CorrectNames { sitting, names })
                .await?;
            service
                .wait_until_applied(|state| {
                    let person = state.person(sitting, candidate)?;
                    (person.name == last.name && person.roll == last.roll).then_some(())
                })
                .await?;
        }
        Ok(done)
    }
}

fn check(request: &CorrectNames) -> Result<(), ServiceError> {
    if request.candidates.len() > ROSTER_PAGE_MAX {
        return Err(ServiceError::bad_request(format!(
            "at most {ROSTER_PAGE_MAX} candidates a request; send it in chunks"
        )));
    }
    let formula = request.candidates.iter().find(|wanted| {
        let mut texts = wanted.name.iter().chain(&wanted.roll);
        texts.any(|text| spreadsheet::is_formula(text.trim()))
    });
    formula.map_or(Ok(()), |wanted| {
        Err(ServiceError::bad_request(format!(
            "candidate {}: a spreadsheet would take this for a formula; take the sign at its beginning out",
            wanted.candidate
        )))
    })
}
