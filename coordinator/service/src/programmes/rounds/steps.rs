//! Carries out what one test of a round lacks. A new test takes two commands: one makes it, and one registers its people.

use std::{collections::BTreeMap, sync::Arc};

use bytes::Bytes;
use cluster::keys::cluster_key::Secret;
use papers::{KeySet, seal};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, PaperRef},
    limits::BLOB_CHUNK_BYTES,
    paper::Paper,
    shares,
};
use state::{
    Act, Change, SittingChange, State,
    examiners::{Side, TEST_NAME_PREFIX},
    rounds::{NewRoundTest, PaperCopy, Round, RoundCommand, TEST_PEOPLE_MAX},
};

use super::{Key, propose, work::Wanted};
use crate::{
    Caller, ErrorKind, Service, ServiceError,
    access::approvals,
    blocking,
    prepare::{
        papers::{answer_key, publish},
        slip_codes::first_code_hash,
    },
};

/// The most letters of a programme's short name that its tests' short names have room for.
const NAME_CHARS_MAX: usize = 18;

/// What all steps of one pass over a round share.
pub(super) struct Steps {
    service: Service,
    caller: Caller,
    key: Key,
    revision: u32,
    /// The questions and keys of each slot that gets a new test.
    sources: BTreeMap<u8, Arc<(Paper, KeySet)>>,
}

impl Steps {
    /// Opens the papers that `tests` need. Blocks the thread.
    pub(super) fn new(
        service: Service,
        caller: Caller,
        (key, round): (Key, &Round),
        tests: &[Wanted],
    ) -> Result<Self, ServiceError> {
        let mut sources = BTreeMap::new();
        for (index, slot) in (0..).zip(&round.slots) {
            if tests.iter().any(|test| test.exam.is_none() && test.slot == index) {
                let content = (
                    publish::opened(&service, slot.paper)?,
                    answer_key::newest(&service, slot.paper)?,
                );
                sources.insert(index, Arc::new(content));
            }
        }
        Ok(Self {
            service,
            caller,
            key,
            revision: round.revision,
            sources,
        })
    }

    async fn propose(&self, command: RoundCommand) -> Result<(), ServiceError> {
        propose(&self.service, &self.caller, command).await
    }

    /// Takes people out. That must be done in all tests before [`Self::complete`] puts them into others.
    pub(super) async fn take_out(&self, test: &Wanted) -> Result<(), ServiceError> {
        if let Some(exam) = test.exam {
            for some in test.leaving.chunks(TEST_PEOPLE_MAX) {
                self.propose(RoundCommand::TakeOut(exam, some.to_vec())).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn complete(&self, test: &Wanted) -> Result<(), ServiceError> {
        let exam = match test.exam {
            Some(exam) if test.is_dropped => return self.cancel(exam).await,
            Some(exam) => exam,
            None => self.make(test).await?,
        };
        if test.is_moved {
            self.propose(RoundCommand::Retime(exam, self.revision, test.opens))
                .await?;
        }
        let outcome = self.enrol(exam, &test.entering).await;
        let is_refused = |error: &ServiceError| error.kind != ErrorKind::Unavailable;
        if test.entering.len() > 1 && outcome.as_ref().is_err_and(is_refused) {
            // One person who has another test at that time must not keep the others out.
            let mut last = Ok(());
            for one in test.entering.chunks(1) {
                last = self.enrol(exam, one).await.and(last);
            }
            return last;
        }
        outcome
    }

    async fn enrol(&self, exam: ExamId, people: &[CandidateId]) -> Result<(), ServiceError> {
        if people.is_empty() {
            return Ok(());
        }
        let with_codes: Option<_> = self.service.centre.read(|state| {
            let with_code = |id: &CandidateId| Some((*id, first_code_hash(&self.service, state, exam, *id)?));
            people.iter().map(with_code).collect()
        });
        let with_codes = with_codes.ok_or_else(|| ServiceError::fault("a test's codes cannot be derived"))?;
        self.propose(RoundCommand::Enrol(exam, with_codes)).await
    }

    /// Cancels a test, unless somebody could not be taken out of it.
    async fn cancel(&self, exam: ExamId) -> Result<(), ServiceError> {
        let change = self.service.centre.read(|state| {
            let terms = state
                .round_terms(exam)
                .filter(|_| state.registration_count(exam) == 0)?;
            Some(SittingChange {
                sitting: terms.original,
                districts: [terms.district].into(),
                change: Change::Cancel,
                reason: "Nobody is left in this test.".into(),
            })
        });
        if let Some(change) = change {
            approvals::decide(&self.service, &self.caller, Act::ChangeSitting(change)).await?;
        }
        Ok(())
    }

    async fn make(&self, test: &Wanted) -> Result<ExamId, ServiceError> {
        let (service, (programme, round)) = (&self.service, self.key);
        service.has_room()?;
        let source = self.sources.get(&test.slot).cloned();
        let source = source.ok_or_else(|| ServiceError::fault("a slot's paper is not open"))?;
        let _turn = service.caches.numbering_paper.lock().await;
        let (paper, name) = service
            .centre
            .read(|state| (state.next_paper(None), free_name(state, self.key)));
        let (worker, paper) = (service.clone(), paper?);
        let mut copy = blocking::run(move || seal_copy(&worker, &source, paper)).await??;
        if copy.bytes.len() > BLOB_CHUNK_BYTES {
            let bytes = std::mem::take(&mut copy.bytes);
            publish::put_blob(service, &self.caller, &bytes, Side::Examiner(programme)).await?;
        }
        let exam = ExamId::of(&name);
        let new = NewRoundTest {
            programme,
            round,
            revision: self.revision,
            group: test.group.clone(),
            earlier: test.earlier,
            name,
            slot: test.slot,
            opens: test.opens,
            order_secret: Hash(rand::random()),
            copy,
        };
        self.propose(RoundCommand::MakeTest(new.into())).await?;
        service
            .wait_until_applied(|state| state.round_test(exam).map(|_| exam))
            .await
    }
}

/// Returns a short name such as `test-fln-2027-2-17`, for the 17th test of round 2.
fn free_name(state: &State, (programme, round): Key) -> String {
    let stem: String = state
        .examiner_name(programme)
        .chars()
        .take(NAME_CHARS_MAX)
        .collect();
    let first = state.tests_of_round(programme, round).count() + 1;
    let mut all = (first..usize::MAX).map(|number| format!("{TEST_NAME_PREFIX}{stem}-{round}-{number}"));
    all.find(|name| state.exam(ExamId::of(name)).is_none())
        .unwrap_or_default()
}

/// Seals a slot's paper under a new number and key. Blocks the thread.
fn seal_copy(
    service: &Service,
    (texts, keys): &(Paper, KeySet),
    paper: PaperRef,
) -> Result<PaperCopy, ServiceError> {
    let key: [u8; 32] = rand::random();
    let texts = Paper {
        paper,
        ..texts.clone()
    };
    let bytes = Bytes::from(seal::seal(&texts, &key).map_err(ServiceError::fault)?);
    let wrapped_key = service.cluster_key.wrap(Secret::Paper(paper), &key);
    Ok(PaperCopy {
        paper,
        blob: Hash::blake3(&bytes),
        bytes,
        wrapped_key: wrapped_key.map_err(ServiceError::fault)?,
        wrapped_answer_key: answer_key::wrap(service, &keys.clone().numbered(paper))?,
        commitment: shares::commitment(paper, &key),
    })
}
