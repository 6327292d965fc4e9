//! The operations on certificates of completion.

use portal_format::completions::CompletionId;

use super::{Credentials, Portal};
use crate::{
    api::{
        CertificateQuery, CompletionCheck, CompletionHeading, CompletionStatus, MyCompletion, MyExam, Refusal,
    },
    error::Error,
    guessing::{Guess, Visitor},
};

impl Portal {
    pub(crate) fn check_completion(
        &self,
        visitor: &Visitor,
        query: &CertificateQuery,
    ) -> Result<CompletionCheck, Error> {
        let id = CompletionId::parse(&query.number, &query.check_code).ok_or(Refusal::NotFound)?;
        let (number, outcomes) = (id.number(), &self.metrics.certificate_checks);
        let guess = Guess {
            visitor,
            number: &number,
            code: &id.check_code,
        };
        let check = self.guarded(&guess, outcomes, || self.snapshot().check_completion(&id))?;
        let check = check.ok_or(Refusal::NotFound)?;
        outcomes.count("opened");
        Ok(check)
    }

    /// Returns a person's certificate while it is valid. A slip that opens none is refused like a wrong code.
    pub(crate) fn my_completion(
        &self,
        credentials: &Credentials,
        origin: Option<&str>,
    ) -> Result<MyCompletion, Error> {
        let snapshot = self.snapshot();
        let look = || snapshot.completion_of(credentials.candidate, &credentials.code);
        let (id, check) = self.as_candidate(credentials, look)?;
        if check.status == CompletionStatus::Withdrawn {
            return Err(Refusal::NotFound.into());
        }
        Ok(snapshot.printable(id, check, origin))
    }

    /// Tells a person who has signed in to a test about their certificate, in the first of their `exams`.
    pub(super) fn add_completion(
        &self,
        credentials: &Credentials,
        exams: &mut [MyExam],
    ) -> Result<(), Error> {
        if exams.iter().any(|one| one.is_test) {
            let found = self
                .snapshot()
                .completion_of(credentials.candidate, &credentials.code)?;
            exams[0].completion = found.map(|(_, check)| CompletionHeading {
                status: check.status,
                title: check.title,
            });
        }
        Ok(())
    }
}
