//! Sends tests to a portal. Tests are many, so the leader compares all of them with the portal's only when its loop
//! begins, and when the portal reports a new epoch. Otherwise it looks only at the tests that were revised since.

use std::{collections::VecDeque, time::Duration};

use portal_format::{is_exam_name, wire::TestPage};
use protocol::{exam::ExamId, time::Instant};
use state::{State, portal::Portal};

use super::{alarms, files};
use crate::{Service, ServiceError, cache::PortalTask, publish::portal_client::Client};

const POLL_EVERY: Duration = Duration::from_secs(1);
/// The number of tests that are sent before the loop looks for newer ones, so that those do not wait behind a backlog.
const TESTS_PER_ROUND: usize = 20;
/// The most pages of tests that are read from a portal, which is not trusted to end its list.
const PAGES_MAX: usize = 500;

struct TestSync<'a> {
    service: &'a Service,
    client: Client,
    /// The portal's epoch when all tests were last compared.
    epoch: Option<String>,
    /// Each test up to this revision is on the portal, or in `pending`.
    cursor: Instant,
    /// The tests to send, newest first. A test that fails goes to the end.
    pending: VecDeque<ExamId>,
}

pub(super) async fn run(service: &Service, portal: &Portal) {
    // Errors in creating the client or fetching the status are reported by the task that watches the portal.
    let Ok(client) = Client::new(&service.cluster_key, portal) else {
        return;
    };
    let mut sync = TestSync {
        service,
        client,
        epoch: None,
        cursor: Instant(0),
        pending: VecDeque::new(),
    };
    let mut has_failed = false;
    loop {
        let outcome = sync.round().await;
        // A first failure is routine while a portal restarts.
        let lasting = outcome.as_ref().err().filter(|_| has_failed);
        let problem = lasting.map(|error| format!("a test's marks do not reach it: {}", error.message));
        alarms::note(service, &portal.url, PortalTask::Tests, Vec::from_iter(problem));
        has_failed = outcome.is_err();
        if !matches!(outcome, Ok(TESTS_PER_ROUND)) {
            tokio::time::sleep(POLL_EVERY).await;
        }
    }
}

impl TestSync<'_> {
    /// Returns the number of tests that it sent. A failure in one test does not hold up the others.
    async fn round(&mut self) -> Result<usize, ServiceError> {
        if self.service.centre.read(State::shown_tests).0 == 0 {
            return Ok(0);
        }
        let Some(said) = self.client.status().await.ok().and_then(|status| status.tests) else {
            return Ok(0);
        };
        if self.epoch.as_ref() != Some(&said.epoch) {
            self.compare_all().await?;
            self.epoch = Some(said.epoch);
        }
        let cursor = self.cursor;
        let revised: Vec<_> = self
            .service
            .centre
            .read(|state| state.tests_revised_after(cursor).collect());
        for (revision, exam) in revised {
            self.pending.retain(|one| *one != exam);
            self.pending.push_front(exam);
            self.cursor = revision;
        }
        let count = self.pending.len().min(TESTS_PER_ROUND);
        let (due, mut outcome): (Vec<_>, _) = (self.pending.drain(..count).collect(), Ok(count));
        for exam in due {
            if let Err(error) = self.send(exam).await {
                self.pending.push_back(exam);
                outcome = Err(error);
            }
        }
        outcome
    }

    async fn compare_all(&mut self) -> Result<(), ServiceError> {
        let mut held = TestPage::new();
        for _ in 0..PAGES_MAX {
            let after = held.last_key_value().map(|(name, _)| name.clone());
            let mut page = self.client.tests(&after.unwrap_or_default()).await?;
            page.retain(|name, _| is_exam_name(name));
            if page.is_empty() {
                break;
            }
            held.extend(page);
        }
        (self.cursor, self.pending) = self.service.centre.read(|state| {
            let is_lacking = |(revision, exam): &(Instant, ExamId)| {
                let own = state.exam(*exam).and_then(|exam| held.get(&exam.name));
                own.is_none_or(|own| *own < revision.0)
            };
            let lacking = state.tests_revised_after(Instant(0)).rev().filter(is_lacking);
            (state.shown_tests().1, lacking.map(|(_, exam)| exam).collect())
        });
        Ok(())
    }

    /// Sends all of a test's files. The portal reports the marks file's revision as the test's, so that file is
    /// generated first and sent last: no other file on the portal is then older.
    async fn send(&self, exam: ExamId) -> Result<(), ServiceError> {
        let wanted = || self.service.centre.read(|state| files::of_test(state, exam));
        let Some((last, _)) = wanted().pop_last() else {
            return Ok(());
        };
        let marks = files::make(self.service, last.clone()).await?;
        for name in wanted().into_keys() {
            if name != last {
                let file = files::make(self.service, name.clone()).await?;
                self.client.upload(&name, file).await?;
            }
        }
        Ok(self.client.upload(&last, marks).await?)
    }
}
