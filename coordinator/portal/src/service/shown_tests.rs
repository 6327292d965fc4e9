//! The operations on tests, whose files are opened only for a request that needs them.

use portal_format::FileName;

use super::{Credentials, Portal};
use crate::{api::MyExam, error::Error, library::InstallError, views::Snapshot};

impl Portal {
    /// Verifies a finished upload, and installs it among the portal's own files or those of its test.
    pub(crate) fn install(&self, name: &FileName) -> Result<(), InstallError> {
        let FileName::Test(exam, _) = name else {
            return self.uploads.install(name, &self.library, self.now()).map(drop);
        };
        let library = self.tests.shelf.library(exam)?;
        self.uploads.install(name, &library, self.now())?;
        self.tests.note(exam, &library);
        Ok(())
    }

    /// Has the centre send a test again if `error`, which a request met in it, comes from its files.
    pub(super) fn check_test(&self, name: &str, error: &Error) {
        if !matches!(error, Error::Refused(_))
            && let Err(error) = self.tests.check(name)
        {
            tracing::error!(exam = name, %error, "a test's files cannot be checked");
        }
    }

    /// Returns a snapshot whose only exam is this test.
    pub(super) fn test_snapshot(&self, name: &str) -> Result<Snapshot, Error> {
        let main = self.snapshot();
        let library = self.tests.shelf.library(name)?;
        let catalogue = library.catalogue_with(main.catalogue.board.clone());
        // Without its marks file, a test would be shown like any exam, with ranks.
        if catalogue.exams.get(name).is_none_or(|exam| exam.marks.is_none()) {
            return Err(Error::Content("file"));
        }
        Ok(Snapshot {
            catalogue: catalogue.into(),
            ..main
        })
    }

    /// Returns what was shown last to the candidate: the marks only, or a publication. Returns `None` for a wrong code.
    pub(super) fn my_test(&self, name: &str, credentials: &Credentials) -> Result<Option<MyExam>, Error> {
        let (snapshot, candidate) = (self.test_snapshot(name)?, credentials.candidate);
        let exam = snapshot.catalogue.exams.get(name).ok_or(Error::Content("file"))?;
        let marks_only = snapshot.marks_only(exam, candidate, &credentials.code)?;
        let result = marks_only.as_ref().and_then(|one| one.result.as_ref());
        if result.is_some_and(|result| result.is_being_checked) {
            return Ok(marks_only);
        }
        let signed_in = snapshot.sign_in(exam, candidate, &credentials.code)?;
        let published = signed_in.map(|one| self.my_exam(&one)).transpose()?;
        let both = marks_only.into_iter().chain(published);
        Ok(both.max_by_key(|one| one.publication.live_at))
    }
}
