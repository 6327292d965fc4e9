//! The portal's operations, independent of HTTP. Each is a blocking function from a caller and a request to a result or
//! an error.

mod completions;
mod objecting;
mod shown_tests;

use std::{cmp::Reverse, io, sync::Arc};

use daemon::Clock;
use portal_format::{Invitation, certificate::CertificateId, wire::Status};
use protocol::{ids::CandidateId, time::Instant};

pub(crate) use self::objecting::Subject;
use crate::{
    api::{CertificateCheck, CertificateQuery, MyExam, Refusal},
    data::DataDirectory,
    disk::Disk,
    error::Error,
    guessing::{Guess, Guessing, Visitor},
    library::{Library, TestIndex, TestShelf, Uploads},
    metrics::{Outcomes, PortalMetrics},
    objections::{Objections, Owner},
    settings::PortalSettings,
    views::{SignedIn, Snapshot},
};

pub(crate) struct Portal {
    pub(crate) invitation: Arc<Invitation>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) library: Library,
    pub(crate) tests: TestIndex,
    pub(crate) uploads: Uploads,
    pub(crate) objections: Objections,
    pub(crate) metrics: PortalMetrics,
    pub(crate) disk: Disk,
    guessing: Guessing,
}

/// The credentials of a request under `/me`. The type has no `Debug`, because it contains the access code.
#[derive(Clone)]
pub(crate) struct Credentials {
    pub(crate) visitor: Visitor,
    pub(crate) candidate: CandidateId,
    /// The normalised access code.
    pub(crate) code: String,
}

impl Portal {
    pub(crate) fn open(
        data: &DataDirectory,
        invitation: Invitation,
        settings: &PortalSettings,
        clock: Arc<dyn Clock>,
    ) -> io::Result<Self> {
        let disk = Disk::new(data, &settings.disk);
        Ok(Self {
            library: Library::open(data, &invitation.board_key)?,
            tests: TestIndex::open(TestShelf::new(data, &invitation.board_key))?,
            uploads: Uploads::new(data, disk.clone()),
            objections: Objections::open(data, disk.clone(), rand::random())?,
            metrics: PortalMetrics::new(),
            guessing: Guessing::new(&settings.guessing),
            invitation: invitation.into(),
            clock,
            disk,
        })
    }

    pub(crate) fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    /// Returns the current files and time. It does not block.
    pub(crate) fn snapshot(&self) -> Snapshot {
        Snapshot {
            catalogue: self.library.catalogue(),
            invitation: self.invitation.clone(),
            now: self.now(),
        }
    }

    /// Signs a candidate in, and returns their exams, newest first. An exam with a damaged file is left out, so that
    /// the others can still be shown, and those say so.
    pub(crate) fn my_exams(&self, credentials: &Credentials) -> Result<Vec<MyExam>, Error> {
        let snapshot = self.snapshot();
        let look = || {
            let mut all = Vec::new();
            let mut failure = self.tests.has_unreadable().then_some(Error::Content("file"));
            let exams = snapshot.catalogue.exams.values().map(|exam| {
                let signed_in = snapshot.sign_in(exam, credentials.candidate, &credentials.code)?;
                signed_in.map(|one| self.my_exam(&one)).transpose()
            });
            let tests = self.tests.tests_of(credentials.candidate);
            let tests = tests.iter().map(|name| {
                self.my_test(name, credentials)
                    .inspect_err(|error| self.check_test(name, error))
            });
            for found in exams.chain(tests) {
                match found {
                    Ok(mine) => all.extend(mine),
                    Err(error) => failure = Some(error),
                }
            }
            all.sort_by_key(|one| Reverse(one.publication.live_at));
            failure = self.add_completion(credentials, &mut all).err().or(failure);
            match failure {
                Some(error) if all.is_empty() => return Err(error),
                Some(error) => {
                    self.report(&error);
                    for one in &mut all {
                        one.may_lack_others = true;
                    }
                }
                None => {}
            }
            Ok(Some(all).filter(|all| !all.is_empty()))
        };
        let all = self.as_candidate(credentials, look)?;
        self.metrics.sign_ins.count("opened");
        Ok(all)
    }

    /// Signs the candidate in to `exam`, and then calls `then`.
    pub(crate) fn in_exam<T>(
        &self,
        credentials: &Credentials,
        exam: &str,
        then: impl FnOnce(&SignedIn<'_>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let tests = self.tests.tests_of(credentials.candidate);
        if !tests.iter().any(|name| **name == *exam) {
            return self.in_snapshot(&self.snapshot(), credentials, exam, then);
        }
        self.test_snapshot(exam)
            .and_then(|snapshot| self.in_snapshot(&snapshot, credentials, exam, then))
            .inspect_err(|error| self.check_test(exam, error))
    }

    fn in_snapshot<T>(
        &self,
        snapshot: &Snapshot,
        credentials: &Credentials,
        exam: &str,
        then: impl FnOnce(&SignedIn<'_>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let look = || match snapshot.catalogue.exams.get(exam) {
            Some(exam) => snapshot.sign_in(exam, credentials.candidate, &credentials.code),
            None => Ok(None),
        };
        let signed_in = self.as_candidate(credentials, look)?;
        if signed_in.is_being_checked()? {
            return Err(Refusal::NotFound.into());
        }
        then(&signed_in)
    }

    pub(crate) fn check_certificate(
        &self,
        visitor: &Visitor,
        query: &CertificateQuery,
    ) -> Result<CertificateCheck, Error> {
        let id = CertificateId::parse(&query.number, &query.check_code).ok_or(Refusal::NotFound)?;
        let (number, outcomes) = (id.number(), &self.metrics.certificate_checks);
        let guess = Guess {
            visitor,
            number: &number,
            code: &id.check_code,
        };
        let check = self
            .guarded(&guess, outcomes, || self.snapshot().check(&id))?
            .ok_or(Refusal::NotFound)?;
        outcomes.count("opened");
        Ok(check)
    }

    pub(crate) fn status(&self) -> Status {
        Status {
            version: env!("CARGO_PKG_VERSION").into(),
            now: self.now().0,
            files: self.library.catalogue().sound.clone(),
            refused: self.uploads.refused(),
            objections: self.objections.cursors(),
            is_disk_full: self.disk.is_full(),
            instance: Some(self.objections.instance()),
            tests: Some(self.tests.status()),
        }
    }

    /// Picks up the changes that `import` and `doctor` made to the files, discards idle uploads, and updates the
    /// metrics. It is called once a second.
    pub(crate) fn tend(&self) {
        if let Err(error) = self.library.refresh().and(self.tests.refresh()) {
            tracing::warn!(%error, "the folder of files cannot be read; the open ones stay in use");
        }
        self.uploads.discard_idle(self.clock.monotonic_ms());
        let (metrics, Snapshot { catalogue, now, .. }) = (&self.metrics, self.snapshot());
        metrics
            .disk_free_bytes
            .set(self.disk.free_bytes().unwrap_or_default() as i64);
        let is_full = self.disk.is_full();
        match (metrics.disk_full.set(is_full.into()), is_full) {
            (0, true) => {
                tracing::error!("the disk is nearly full, and objections are refused; make room on it");
            }
            (1, false) => tracing::info!("the disk has room again"),
            _ => {}
        }
        metrics.files_damaged.set(catalogue.damaged.len() as i64);
        for (name, exam) in &catalogue.exams {
            let number = exam.live(now).next().map_or(0, |one| i64::from(one.number()));
            if metrics
                .live_publication
                .get_or_create(&[("exam", name.clone())])
                .set(number)
                < number
            {
                tracing::info!(exam = name, number, "a publication is live");
            }
        }
    }

    /// Logs and counts a failure that the visitor did not cause.
    pub(crate) fn report(&self, error: &Error) {
        self.metrics.storage_errors.inc();
        tracing::error!(%error, "a request met a fault of the disk or of a file");
    }

    /// Builds the view of one exam. If the list of objections cannot be read, the result is still shown, without them.
    fn my_exam(&self, signed_in: &SignedIn<'_>) -> Result<MyExam, Error> {
        let objections = self.objections.list(owner(signed_in));
        signed_in.my_exam(
            objections
                .inspect_err(|error| self.report(error))
                .unwrap_or_default(),
        )
    }

    fn as_candidate<T>(
        &self,
        credentials: &Credentials,
        look: impl FnOnce() -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let Credentials {
            visitor,
            candidate,
            code,
        } = credentials;
        let number = candidate.to_string();
        let found = self.guarded(
            &Guess {
                visitor,
                number: &number,
                code,
            },
            &self.metrics.sign_ins,
            look,
        )?;
        Ok(found.ok_or(Refusal::SignIn)?)
    }

    /// Runs `look` under the limits on guessing. Every code that a visitor types must be tried through this. `look`
    /// returns `None` for a wrong code.
    fn guarded<T>(
        &self,
        guess: &Guess<'_>,
        outcomes: &Outcomes,
        look: impl FnOnce() -> Result<Option<T>, Error>,
    ) -> Result<Option<T>, Error> {
        let now_ms = self.clock.monotonic_ms();
        self.guessing
            .admit(guess, now_ms)
            .inspect_err(|_| outcomes.count("throttled"))?;
        // A fault counts as a failed guess, because the right code might have opened another exam.
        let found = look().inspect_err(|_| self.guessing.count_failure(guess, now_ms))?;
        if found.is_none() {
            self.guessing.count_failure(guess, now_ms);
            outcomes.count("refused");
        }
        Ok(found)
    }
}

fn owner<'a>(signed_in: &'a SignedIn<'_>) -> Owner<'a> {
    Owner {
        exam: &signed_in.exam.name,
        candidate: signed_in.candidate,
        key: &signed_in.key,
    }
}
