//! An exam's answer sheets as of one signed edition, parsed and with the candidates' names.

pub(super) mod left_out;

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use exams::{sheet::Sheet, tlog::Tree, tree::Proof};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    site::Site,
};
use results::{
    FixingResult, Inputs, Table, TableBuilder, keys::KeyVersion, leads::Screened, normalisation::FixedScale,
    publication::Publication,
};
use serde::Deserialize;
use state::{State, closings::StoredSheet};

use self::left_out::AllLeftOut;
use super::recent::Recent;
use crate::{Service, ServiceError, mark::doubts::Finding};

/// The number of sheets that are copied while holding the state's lock.
const READ_AT_ONCE: usize = 256;
const THREADS: usize = 2;

/// The attempts for which the centre has answers that are not on the sheets, each with the site that delivered them.
pub(super) type Unadmitted = BTreeMap<(SittingId, CandidateId), Site>;

/// A fixed normalisation scale, and the published results that fixed it.
pub(super) type Fixed = (Option<FixedScale>, Vec<FixingResult>);

/// Caches of values that are slow to compute and never change. Most are keyed by a root hash.
#[derive(Default)]
pub(crate) struct ResultCaches {
    /// The cache holds three sets of sheets, because two exams are usually worked on together, and a publication is
    /// compared with an older edition.
    sheets: Recent<Hash, Sheets, 3>,
    pub(super) publications: Recent<Hash, Publication, 4>,
    pub(super) trees: Recent<Hash, Tree, 1>,
    /// Keyed by the number of editions, and the ids of the irregularities that report late records.
    pub(super) unadmitted: Recent<(usize, Vec<u64>), Unadmitted, 4>,
    /// Keyed like `unadmitted`, and by the test.
    pub(super) left_out: Recent<(ExamId, usize, Vec<u64>), AllLeftOut, 16>,
    /// Keyed by the root of the latest final or revised result, and the answer keys.
    pub(super) scales: Recent<(Hash, Vec<KeyVersion>), Fixed, 4>,
    /// Screenings for copying, keyed by the sheets' root hash, the inputs that score them, and the accepted number of
    /// false positives.
    pub(crate) screenings: Recent<(Hash, Inputs, Option<u32>), Screened, 2>,
    /// What a class test's answers say about its keys, keyed by the exam and the state's version.
    pub(super) findings: Recent<(ExamId, u64), Vec<Finding>, 8>,
}

pub(crate) struct Sheets {
    pub(crate) exam: ExamId,
    /// The signed editions, starting with the closing. Never empty.
    pub(crate) editions: Vec<Proof>,
    pub(crate) table: Table,
    /// The candidates' names, in the same order as the table's entries.
    pub(crate) names: Vec<Person>,
}

/// The fields of an [`exams::sheet::Identity`] that lists show.
#[derive(Clone, Deserialize)]
pub(crate) struct Person {
    pub(crate) name: Box<str>,
    roll: Box<str>,
    application: Box<str>,
}

impl ResultCaches {
    /// Drops the values that have not been used for a while. Call it once a minute.
    pub(crate) fn evict_idle(&self) {
        self.sheets.evict_idle();
        self.publications.evict_idle();
        self.trees.evict_idle();
        self.scales.evict_idle();
        self.unadmitted.evict_idle();
        self.left_out.evict_idle();
        self.screenings.evict_idle();
        self.findings.evict_idle();
    }
}

impl Person {
    pub(crate) fn roll(&self) -> &str {
        if self.roll.is_empty() {
            &self.application
        } else {
            &self.roll
        }
    }
}

impl Sheets {
    /// Loads the sheets as of the first `editions` editions, or of all signed ones if it is `None`. Blocks the thread.
    pub(crate) fn load(
        service: &Service,
        exam: ExamId,
        editions: Option<usize>,
    ) -> Result<Arc<Self>, ServiceError> {
        let (root, read) = Self::reader(service, exam, editions)?;
        service.result_caches.sheets.get(root, read)
    }

    /// Like [`Self::load`] for all editions, but evicts nothing from the cache.
    pub(super) fn load_uncached(service: &Service, exam: ExamId) -> Result<Arc<Self>, ServiceError> {
        let (_, read) = Self::reader(service, exam, None)?;
        read().map(Arc::new)
    }

    /// Returns the root of the last of the editions, and a function that reads their sheets.
    fn reader(
        service: &Service,
        exam: ExamId,
        editions: Option<usize>,
    ) -> Result<(Hash, impl FnOnce() -> Result<Self, ServiceError>), ServiceError> {
        let (name, signed) = service.centre.read(|state| {
            let signed = state.editions(exam).filter_map(|row| row.signature().cloned());
            let signed: Vec<_> = signed.take(editions.unwrap_or(usize::MAX)).collect();
            (state.exam(exam).map_or_default(|one| one.name.clone()), signed)
        });
        let Some(root) = signed.last().map(|last| last.root) else {
            return Err(ServiceError::conflict(service.centre.read(|state| {
                if state.is_examiners_exam(Some(exam)) {
                    format!("test {name} has no marks until it is closed")
                } else {
                    format!(
                        "exam {name} has no result until {} have closed it",
                        state.approvers()
                    )
                }
            })));
        };
        Ok((root, move || {
            let editions = signed.iter().map(|one| Proof::verify(&one.proof));
            let editions = editions
                .collect::<Result<Vec<_>, _>>()
                .map_err(ServiceError::fault)?;
            Self::read(service, exam, editions)
        }))
    }

    fn read(service: &Service, exam: ExamId, editions: Vec<Proof>) -> Result<Self, ServiceError> {
        let mut newest: Vec<(CandidateId, u32)> = service.centre.read(|state| {
            let rows: Vec<_> = state.editions(exam).take(editions.len()).collect();
            let holders = rows
                .into_iter()
                .rev()
                .flat_map(|row| row.candidates().map(|id| (id, row.edition.number)));
            holders.collect()
        });
        // The sort is stable, so each candidate's newest edition stays first.
        newest.sort_by_key(|(id, _)| *id);
        newest.dedup_by_key(|(id, _)| *id);
        let parts: Vec<_> = std::thread::scope(|scope| {
            let shares = newest.chunks(newest.len().div_ceil(THREADS).max(READ_AT_ONCE));
            let threads: Vec<_> = shares
                .map(|some| scope.spawn(move || parse(service, exam, some)))
                .collect();
            let joined = threads.into_iter().map(std::thread::ScopedJoinHandle::join);
            joined
                .map(|part| part.unwrap_or_else(|_| Err(ServiceError::fault("reading the sheets failed"))))
                .collect::<Result<_, _>>()
        })?;
        let (builders, names): (Vec<_>, Vec<_>) = parts.into_iter().unzip();
        let table = Table::new(builders).map_err(ServiceError::fault)?;
        Ok(Self {
            exam,
            table: table.with_titles(&editions[editions.len() - 1].manifest),
            editions,
            names: names.into_iter().flatten().collect(),
        })
    }

    pub(crate) fn manifest(&self) -> &exams::edition::Manifest {
        &self
            .editions
            .last()
            .expect("`load` refuses an exam without one")
            .manifest
    }

    pub(crate) fn place_of(&self, id: CandidateId) -> Result<usize, ServiceError> {
        let missing =
            || ServiceError::not_found(format!("exam {} has no candidate {id}", self.manifest().exam));
        self.table.place_of(id).ok_or_else(missing)
    }

    /// Returns a candidate's stored sheet as of these editions.
    pub(super) fn stored(&self, state: &State, id: CandidateId) -> Option<StoredSheet> {
        let rows: Vec<_> = state.editions(self.exam).take(self.editions.len()).collect();
        let row = rows.into_iter().rfind(|row| row.has(id))?;
        state.sheet_in(self.exam, row.edition.number, id)
    }

    /// Returns one candidate's full sheet. The table contains only what scoring needs.
    pub(crate) fn sheet(&self, service: &Service, id: CandidateId) -> Result<Sheet, ServiceError> {
        let stored = service.centre.read(|state| self.stored(state, id));
        let stored = stored.ok_or_else(|| ServiceError::fault("an answer sheet is missing"))?;
        serde_json::from_slice(stored.lines().0).map_err(ServiceError::fault)
    }
}

fn parse(
    service: &Service,
    exam: ExamId,
    all: &[(CandidateId, u32)],
) -> Result<(TableBuilder, Vec<Person>), ServiceError> {
    let (mut builder, mut names) = (TableBuilder::default(), Vec::with_capacity(all.len()));
    for some in all.chunks(READ_AT_ONCE) {
        let stored: Option<Vec<_>> = service.centre.read(|state| {
            some.iter()
                .map(|(id, edition)| state.sheet_in(exam, *edition, *id))
                .collect()
        });
        for one in stored.ok_or_else(|| ServiceError::fault("an answer sheet is missing"))? {
            let (sheet, name) = one.lines();
            builder.push(sheet).map_err(ServiceError::fault)?;
            names.push(serde_json::from_slice(name).map_err(ServiceError::fault)?);
        }
    }
    Ok((builder, names))
}

const SIGNED_WITHIN: Duration = Duration::from_secs(20);
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Waits until the test's last edition is signed. A timeout is no error, because the leader goes on writing the sheets.
pub(crate) async fn await_sheets(service: &Service, exam: ExamId) {
    let signed = async {
        while service
            .centre
            .read(|state| state.editions(exam).any(|row| row.signature().is_none()))
        {
            tokio::time::sleep(LOOK_EVERY).await;
        }
    };
    let _ = tokio::time::timeout(SIGNED_WITHIN, signed).await;
}
